#include "reconcile/tls/sealed.hpp"

#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include "reconcile/tls/base64.hpp"

namespace reconcile {
namespace {

// A sealed text is the wrapped key, the counter's first value, and the ciphertext, which is as long as the text.
constexpr int seal_key_bytes = 256, seal_head_bytes = seal_key_bytes + 16;
using SealContext = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

unsigned char* sealed_bytes(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

}  // namespace

Result<SealKey> SealKey::make() {
  SealKey out;
  out.key_.reset(EVP_RSA_gen(8 * seal_key_bytes), EVP_PKEY_free);
  if (!out.key_) return fail(Code::unavailable, "OpenSSL can't make a key");
  return out;
}

std::string SealKey::public_text() const {
  std::string der(static_cast<std::size_t>(i2d_PUBKEY(key_.get(), nullptr)), '\0');
  auto* at = sealed_bytes(der);
  i2d_PUBKEY(key_.get(), &at);
  return to_base64(der);
}

Result<std::string> SealKey::open(std::string_view sealed) const {
  auto in = from_base64(sealed).value_or("");
  if (in.size() < seal_head_bytes) return fail(Code::invalid, "it is no sealed text");
  std::string out(in.size() - seal_head_bytes, '\0');
  const SealContext context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  const auto* head = sealed_bytes(in);
  int size = 0;
  if (!context || EVP_OpenInit(context.get(), EVP_aes_256_ctr(), head, seal_key_bytes, head + seal_key_bytes, key_.get()) <= 0 ||
      EVP_DecryptUpdate(context.get(), sealed_bytes(out), &size, head + seal_head_bytes, static_cast<int>(out.size())) != 1)
    return fail(Code::invalid, "it is sealed for another key");
  return out;
}

Result<std::string> seal(std::string_view text, std::string_view public_text) {
  auto der = from_base64(public_text).value_or("");
  const unsigned char* at = sealed_bytes(der);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(d2i_PUBKEY(nullptr, &at, static_cast<long>(der.size())), EVP_PKEY_free);
  if (!key || EVP_PKEY_is_a(key.get(), "RSA") != 1 || EVP_PKEY_get_size(key.get()) != seal_key_bytes)
    return fail(Code::invalid, "the key is no public key of RSA with 2048 bits");
  auto out = std::string(seal_head_bytes, '\0').append(text);
  const SealContext context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  auto* head = sealed_bytes(out);
  auto* reader = key.get();
  int size = 0;
  if (!context || EVP_SealInit(context.get(), EVP_aes_256_ctr(), &head, &size, head + seal_key_bytes, &reader, 1) != 1 ||
      EVP_EncryptUpdate(context.get(), head + seal_head_bytes, &size, head + seal_head_bytes, static_cast<int>(text.size())) != 1)
    return fail(Code::unavailable, "OpenSSL can't encrypt it");
  return to_base64(out);
}

}  // namespace reconcile
