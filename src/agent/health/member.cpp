#include "src/agent/health/member.hpp"

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/kubeadm.hpp"
#include "src/agent/kubeadm/static_pod.hpp"

namespace endstate::agent {
namespace {

constexpr std::chrono::seconds member_period{5}, member_timeout{4};
constexpr std::size_t longest_manifest = 1 << 20;

}  // namespace

std::string MemberWatch::trouble(const std::string& etcd_manifest) {
  const auto metrics = kubeadm::StaticPod(etcd_manifest).first_of("listen-metrics-urls", "http://127.0.0.1:2381");
  const auto etcd = host_.http_status(metrics + "/health", member_timeout);
  if (!etcd || *etcd != 200) return etcd ? "etcd says that it isn't healthy" : "etcd doesn't answer";
  const auto manifest = host_.read("/etc/kubernetes/manifests/kube-apiserver.yaml", longest_manifest);
  const auto server = host_.http_status(local_url_of(kubeadm::StaticPod(manifest.value_or(""))) + "/readyz", member_timeout);
  if (!server) return "the API server doesn't answer";
  return *server < 500 ? "" : "the API server isn't ready";  // it may refuse anonymous requests
}

const std::optional<v1alpha1::Condition>& MemberWatch::look(reconcile::MonoTime now, bool has_changed) {
  using Status = reconcile::ConditionStatus;
  if (looked_ && now - *looked_ < member_period && !(has_changed && condition_)) return condition_;
  looked_ = now;
  const auto manifest = host_.read("/etc/kubernetes/manifests/etcd.yaml", longest_manifest);
  if (!manifest) {
    condition_.reset();
    return condition_;
  }
  const auto why = trouble(*manifest);
  const bool has_failed_before = condition_ && condition_->status != Status::true_;
  auto& c = condition_.emplace();
  c.type = v1alpha1::kubeadm::member_healthy;
  c.status = why.empty() ? Status::true_ : has_failed_before ? Status::false_ : Status::unknown;
  c.reason = why.empty() ? v1alpha1::reason::ready : v1alpha1::reason::member_unhealthy;
  c.message = why;
  return condition_;
}

}  // namespace endstate::agent
