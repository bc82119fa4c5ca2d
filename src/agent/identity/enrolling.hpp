// The steps of `endstate-agent --enrol` on the disk (identity.hpp). A host with a valid certificate 1 keeps it, and everything else, until
// it has the new one: the token may have expired, or be another host's. But as soon as the new certificate is issued, the old one loses its
// rights. So the new enrolment is on the disk before anything is requested, and if the command ends too early, the service goes on with it
// (NewEnrolment). A host without a valid certificate gets the new enrolment at once, and the service goes on with that, too (Enrolment). A
// command that was interrupted at any step can be repeated with the same token.
#pragma once
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "src/agent/identity/certificate.hpp"
#include "src/agent/identity/identity.hpp"
#include "src/agent/identity/keys.hpp"

namespace endstate::agent {

// Returns whether this host has a valid certificate 1 that it got with the token in `brought`. That token can't become another one.
bool has_used(const Identity& identity, const EnrolmentFile& brought, WallTime now);

// Returns the enrolment that a HostAssignment brings after the meta cluster was restored elsewhere (annotation::home), if it is a later
// one of the same Host. Whoever may write the assignment decides what runs on this host anyway.
std::optional<EnrolmentFile> new_home(const reconcile::ObjectMeta& assignment, const EnrolmentFile& present);

// Returns the name for the files of the new certificate (CertificateOptions::name): "new" if the host keeps the one that it has, or "host".
Result<std::string> begin_enrolment(Identity& identity, const EnrolmentFile& brought, WallTime now);
// If there is a certificate by that name, it replaces the old one. Returns whether the host has enrolled. The command and the service may
// both call this, and after a failure or a crash it can be called again.
Result<bool> end_enrolment(Identity& identity, EnrolmentFile brought, const std::string& name, WallTime now);

// The service's part: requests the certificate of a new enrolment that the command has begun, and ends the enrolment. Then the service must
// start again. An enrolment is given up after an hour, because its token has expired by then. To be used on the Env's thread only.
class NewEnrolment {
 public:
  NewEnrolment(reconcile::Env& env, Identity& identity, std::chrono::seconds life, reconcile::Log log);  // life: of the certificate
  NewEnrolment(const NewEnrolment&) = delete;
  NewEnrolment& operator=(const NewEnrolment&) = delete;

  void look();  // to be called every few seconds

 private:
  void request();
  void give_up();

  reconcile::Env& env_;
  Identity& identity_;
  std::chrono::seconds life_;
  reconcile::Log log_;
  std::optional<EnrolmentFile> file_;         // as on the disk; nullopt: there is none
  reconcile::MonoTime since_{};               // when it was first seen
  std::unique_ptr<Certificate> certificate_;  // null: not requested yet
  std::string last_error_;
};

}  // namespace endstate::agent
