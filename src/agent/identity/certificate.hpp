// Certificate requests and stores one client certificate of this host, and renews it after 30 days, or at two thirds of a shorter
// life. To be used on the Env's thread only.
//
// The key is stored before a certificate is requested for it, and the request is named after the key. So an agent that was killed at any
// point finds its own request again. If a request is denied, its key is deleted. Failures are retried forever, after 1 s to 5 min. Each new
// failure is logged once, and a long wait every 10 min.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "src/agent/identity/identity.hpp"
#include "src/agent/identity/keys.hpp"

namespace endstate::agent {

struct CertificateOptions {
  std::string name;  // of its files: "host", "agent"
  std::string common_name;
  std::vector<std::string> organizations;
  std::string request_prefix;   // of its requests' names
  std::chrono::seconds life{};  // the requested lifetime; the signer may grant less
};

class Certificate {
 public:
  // `by` returns the connection for the next request: that of a token while there is no certificate, and that of the certificate to renew
  // it; nullopt: there is none now. `changed` is called when there is a new certificate.
  Certificate(reconcile::Env& env, Identity& identity, CertificateOptions options, std::function<std::optional<std::string>()> by,
              std::function<void()> changed, reconcile::Log log);
  Certificate(const Certificate&) = delete;
  Certificate& operator=(const Certificate&) = delete;

  Result<void> load();                             // reads the certificate from the disk; one that can't be used is ignored
  void start();                                    // requests a certificate now if there is none, otherwise when it must be renewed
  void renew();                                    // requests a new certificate now
  const std::string& pem() const { return pem_; }  // certificate and key; empty: there is no valid one
  const std::optional<Validity>& validity() const { return validity_; }
  const std::string& problem() const { return problem_; }  // why there is no certificate yet, for users; empty: no failure is known

 private:
  void plan();
  void ask();
  void asked(Result<void> end);
  void look();
  void looked(Result<void> end, const std::string& body);
  void take(const std::string& certificate_base64);
  void refused(const std::string& why);
  void failed(const std::string& doing, const std::string& why);
  void again(std::chrono::nanoseconds wait, void (Certificate::*then)());

  reconcile::Env& env_;
  Identity& identity_;
  CertificateOptions options_;
  std::function<std::optional<std::string>()> by_;
  std::function<void()> changed_;
  reconcile::Log log_;

  std::string pem_;
  std::optional<Validity> validity_;
  std::string key_, request_;  // the key for which a certificate is requested; the request's name
  std::optional<reconcile::MonoTime> waiting_since_, logged_;
  int failures_ = 0;
  bool early_ = false;  // renew() was called
  std::string problem_;
  reconcile::Handle call_, timer_;
};

}  // namespace endstate::agent
