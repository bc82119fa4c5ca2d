// Encrypts a text for one reader, with OpenSSL's envelopes: AES-256 with a key of its own, which RSA wraps. It doesn't prove the sender.
#pragma once
#include <memory>
#include <string>
#include <string_view>

#include "reconcile/base/result.hpp"

struct evp_pkey_st;

namespace reconcile {

// A key that exists only in memory.
class SealKey {
 public:
  static Result<SealKey> make();
  std::string public_text() const;  // in base64
  Result<std::string> open(std::string_view sealed) const;

 private:
  std::shared_ptr<evp_pkey_st> key_;
};

Result<std::string> seal(std::string_view text, std::string_view public_text);  // in base64

}  // namespace reconcile
