// Downloads from publishers, mirrors and registries with libcurl. Blocking.
//
// Up to 10 redirects are followed, but never from https to http, and a token is sent to the first host only. The proxies of the environment
// are used, but never for loopback. A transfer is given up if the server sends less than 1 KiB/s for 30 s.
#pragma once
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"

namespace endstate {

struct WebAnswer {
  long status = 0;
  std::string body{};
  std::string url{};        // after all redirects
  std::string challenge{};  // WWW-Authenticate
};

// Errors: Code::unavailable if there is no answer; those of download() also Code::not_found, forbidden and invalid (the file).
class Web {
 public:
  // `ca` has certificates in PEM. Without it and `ca_file`, the CAs are those of $SSL_CERT_FILE, else the system's.
  explicit Web(std::string ca_file, std::string ca = {});

  // Returns an answer of any status, with a body of at most 4 MiB. A server's error is tried three times.
  reconcile::Result<WebAnswer> get(const std::string& url, const std::vector<std::string>& headers = {}) const;
  // Returns the SHA-256 of what is at the URL, without keeping it.
  reconcile::Result<std::string> sha256(const std::string& url) const;
  // Completes the file: what it already has isn't downloaded again if the server supports ranges.
  reconcile::Result<void> download(const std::string& url, const std::filesystem::path& file) const;

 private:
  using Sink = std::function<bool(long status, std::string_view bytes)>;  // false ends the transfer
  reconcile::Result<WebAnswer> transfer(const std::string& url, const std::vector<std::string>& headers, const Sink& sink) const;

  std::string ca_file_, ca_, no_proxy_;
};

// Returns the error for an answer whose status isn't 200.
reconcile::Error refusal_of(const std::string& url, long status);

std::string sha256_of_text(std::string_view bytes);
std::string sha256_of_file(const std::filesystem::path& file);  // that of no bytes if it can't be read

}  // namespace endstate
