#include "src/agent/secret_files.hpp"

#include "apis/v1alpha1/secret_files.hpp"
#include "reconcile/kube/secret.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/agent/types/backoff.hpp"

namespace endstate::agent {

void SecretFiles::follow(const api::HostAssignmentSpec& spec) {
  auto wanted = api::secret_files::keys_for(spec.packages, [](std::string_view text) {
    reconcile::Pool pool;
    return reconcile::decode<api::MachinePackageVersionSpec>(text, pool, reconcile::UnknownWords::kept);
  });
  if (wanted == wanted_) return;
  wanted_ = std::move(wanted);
  contents_ = std::make_shared<SecretContents>();
  tries_ = 0;
  call_.reset();
  timer_.reset();
  if (!wanted_.empty()) ask();
}

// The operator makes the copy after it has written the assignment, so the first answers may lack something.
void SecretFiles::ask() {
  call_ = env_.call(
      {.resource = &reconcile::resource_of<reconcile::SecretData>,
       .name_space = std::string(api::secret_files::name_space),
       .name = api::secret_files::name(host_uid_)},
      [this](std::string_view secret) { take(secret); },
      [this](const Result<void>&) {
        const auto done = std::move(call_);
        if (contents_->size() == wanted_.size()) return arrived_();
        timer_ = env_.at(env_.now().mono + backoff(++tries_, std::chrono::seconds(1), std::chrono::seconds(30)), [this] { ask(); });
      });
}

void SecretFiles::take(std::string_view secret) {
  reconcile::Pool pool;
  const auto read = reconcile::decode<reconcile::SecretData>(secret, pool);
  if (!read) return;
  SecretContents contents;
  for (const auto& key : wanted_)
    if (auto content = reconcile::from_base64(read->data.get(key)); content && read->data.has(key)) contents[key] = std::move(*content);
  contents_ = std::make_shared<SecretContents>(std::move(contents));
}

}  // namespace endstate::agent
