#include "reconcile/tls/server_info.hpp"

#include <openssl/err.h>

#include <algorithm>
#include <array>

#include "reconcile/tls/openssl.hpp"

namespace reconcile {
namespace {

std::vector<openssl::Certificate> read_all(std::string_view pem) {
  std::vector<openssl::Certificate> all;
  const auto text = openssl::reader(pem);
  while (auto* next = PEM_read_bio_X509(text.get(), nullptr, openssl::no_passphrase, nullptr)) all.emplace_back(next);
  ERR_clear_error();  // OpenSSL reports the end of the text as an error
  return all;
}

std::string fingerprint(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned int size = 0;
  if (X509_digest(certificate, EVP_sha256(), digest.data(), &size) != 1) return {};
  std::string out;
  for (unsigned int i = 0; i < size; ++i) {
    out += "0123456789abcdef"[digest[i] >> 4U];
    out += "0123456789abcdef"[digest[i] & 15U];
  }
  return out;
}

}  // namespace

std::vector<std::string> fingerprints_of(std::string_view pem) {
  std::vector<std::string> out;
  for (const auto& certificate : read_all(pem)) out.push_back(fingerprint(certificate.get()));
  return out;
}

WallTime end_of_trust(std::string_view ca_pem) {
  WallTime out{};
  for (const auto& ca : read_all(ca_pem)) out = std::max(out, openssl::time_of(X509_get0_notAfter(ca.get())));
  return out;
}

// Checks the signature, not the name: two CAs of one cluster may have the same name.
std::string issuer_of(std::string_view certificate_pem, std::string_view ca_pem) {
  const auto certificate = openssl::read_certificate(certificate_pem);
  std::string out;
  if (certificate)
    for (const auto& ca : read_all(ca_pem))
      if (out.empty() && X509_verify(certificate.get(), X509_get0_pubkey(ca.get())) == 1) out = fingerprint(ca.get());
  ERR_clear_error();
  return out;
}

ServerInfo server_info(const Credentials& c) {
  return {.server = c.server,
          .ca = c.ca.text,
          .tls_server_name = c.tls_server_name,
          .proxy = c.proxy_url,
          .cas = fingerprints_of(c.ca.text),
          .issuer = issuer_of(c.client_certificate.text, c.ca.text),
          .ca_end = end_of_trust(c.ca.text)};
}

}  // namespace reconcile
