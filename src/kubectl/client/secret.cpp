#include "src/kubectl/client/secret.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/common/signals.hpp"

namespace endstate::kubectl {

namespace api = v1alpha1;
using reconcile::Code, reconcile::Result;

namespace {

// If it fails, errno says why.
bool write_and_close(const std::string& file, int flags, std::string_view text) {
  const int fd = open(file.c_str(), O_WRONLY | O_CLOEXEC | flags, 0600);  // NOLINT(cppcoreguidelines-pro-type-vararg)
  if (fd < 0) return false;
  while (!text.empty()) {
    const auto n = ::write(fd, text.data(), text.size());
    if (n < 0 && errno != EINTR) break;
    if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
  }
  return close(fd) == 0 && text.empty();
}

}  // namespace

Result<std::string> kubeconfig_secret(const api::Cluster& cluster) {
  const auto& plane = cluster.spec.control_plane;
  if (plane.type == api::ControlPlaneType::hosted) return cluster.metadata.name.str() + "-kubeconfig";
  if (plane.kubeconfig_secret) return plane.kubeconfig_secret->name.str();
  return reconcile::fail(Code::not_found, "Cluster " + cluster.metadata.name.str() +
                                              " is the cluster that you are speaking to (type External, without a kubeconfigSecret): "
                                              "use the kubeconfig that you have");
}

std::string why_no_kubeconfig(const api::Cluster& cluster) {
  std::string out = "Cluster " + cluster.metadata.name.str() + " has no kubeconfig yet";
  for (const auto type : {api::condition::stalled, api::condition::ready})
    if (const auto* c = reconcile::find_condition(cluster.status.conditions, type);
        c && (type == api::condition::stalled) == (c->status == api::ConditionStatus::true_))
      return out + ": " + c->reason.str() + (c->message.empty() ? "" : ": " + c->message.str());
  return out + ": its conditions don't say why; perhaps no operator runs";
}

Result<std::string> kubeconfig_of(std::string_view secret) {
  const auto object = nlohmann::json::parse(secret, nullptr, false);
  const auto data = object.is_object() ? object.value("data", nlohmann::json::object()) : nlohmann::json::object();
  if (!data.is_object() || !data.contains("value") || !data["value"].is_string())
    return reconcile::fail(Code::invalid, "the Secret has no data.value");
  auto text = reconcile::from_base64(data["value"].get<std::string>());
  if (!text) return reconcile::fail(Code::invalid, "the Secret's data.value is no base64");
  return *text;
}

Result<void> write_private(const std::string& file, std::string_view text) {
  const auto failure = [&](const char* what) { return reconcile::fail(Code::invalid, what + (" " + file) + ": " + std::strerror(errno)); };
  if (file.starts_with("/dev/") && !file.starts_with("/dev/shm/")) {  // such as /dev/stdout, which must not be replaced
    if (write_and_close(file, O_APPEND, text)) return {};
    return failure("can't write");
  }
  const SignalsHeld held;
  const auto part = file + ".part-" + std::to_string(getpid());
  const bool is_written = write_and_close(part, O_CREAT | O_EXCL | O_NOFOLLOW, text);
  if (is_written && rename(part.c_str(), file.c_str()) == 0) return {};
  auto error = failure(is_written ? "can't create" : "can't write");
  unlink(part.c_str());
  return error;
}

}  // namespace endstate::kubectl
