#include "e2e/sim/members/judge.hpp"

#include <algorithm>

#include "e2e/sim/members/team.hpp"

namespace endstate::sim {
namespace {

std::string assigned_in(const api::HostAssignment* a, std::string_view slot) {
  if (a != nullptr)
    for (const auto& package : a->spec.packages)
      if (package.name == slot) return package.version.name.str();
  return {};
}

}  // namespace

MemberJudge::MemberJudge(Stage& stage) : stage_(stage) {
  stage.records.assignments.changed = std::bind_front(&MemberJudge::saw_assignment, this);
}

void MemberJudge::fail(std::string_view invariant, std::string text) {
  // Without machineSetRef, the operator would break the order of an upgrade before it comes to the quorum.
  if (const auto* blindfold = stage_.site.blindfold(); blindfold != nullptr && blindfold->invariant != invariant) return;
  if (!violation_) violation_ = Violation{std::string(invariant), std::move(text), stage_.time()};
}

std::vector<std::string> MemberJudge::voters_beside(const std::string& host) const {
  std::vector<std::string> out;
  for (const auto& [name, a] : stage_.records.assignments.all)
    if (a.spec.node_name != host && !assigned_in(&a, "etcd").empty() && !installed_on(stage_, a.spec.node_name, "kubelet").empty())
      out.push_back(a.spec.node_name.str());
  return out;
}

void MemberJudge::saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after) {
  if (after == nullptr) return;
  const auto host = after->spec.node_name.str(), kubeadm = assigned_in(after, "kubeadm");
  const bool was_member = !assigned_in(before, "etcd").empty() && !installed_on(stage_, host, "kubelet").empty();
  const bool changes = kubeadm != assigned_in(before, "kubeadm");
  const bool is_repaired = before != nullptr && !after->spec.requests.empty() && before->spec.requests != after->spec.requests;
  if (!changes && !is_repaired) return;
  const bool is_member = was_member || !assigned_in(after, "etcd").empty();
  const auto what = (is_member ? "member " : "worker ") + host +
                    (!changes          ? " is restarted"
                     : kubeadm.empty() ? " is wiped"
                                       : " gets " + kubeadm);
  stage_.tell("    " + what);
  const auto others = voters_beside(host);
  if (was_member && kubeadm.empty() && others.empty()) fail("no-etcd-lost", what + ", and no other has etcd's data");
  if (was_member) check_quorum(host, what);
  if (!changes || kubeadm.empty()) return;
  if (is_member) check_kubeadm(host, kubeadm, what);
  for (const auto& other : others) {
    const auto runs = installed_on(stage_, other, "kubeadm");
    const int ahead = minor_in(kubeadm) - minor_in(runs);
    if (is_member ? std::abs(ahead) > 1 : ahead > 0 || ahead < -3)
      fail("skew", std::string(what).append(", but a member has ").append(runs));
  }
}

// A member that is down itself costs no vote. A silent host is noticed when its Node and its agent's Lease have timed out.
void MemberJudge::check_quorum(const std::string& host, const std::string& what) {
  constexpr seconds noticed_within{120};
  const auto& truth = stage_.truth;
  if (stage_.now() - truth.host(host)->last_unheard < noticed_within) return;
  const auto is_installing = [](const auto& slot) { return slot.state == api::PackageState::applying; };
  for (const auto& other : voters_beside(host)) {
    const auto& model = stage_.host(other);
    const bool is_news = stage_.now() - std::max(truth.host(other)->last_heard, truth.last_disturbed) < noticed_within;
    if (model.has(fleet::FaultKind::host_down) ? !stage_.excuses(Excuse::late_node, is_news)
                                               : std::ranges::any_of(model.packages().slots(), is_installing))
      fail("quorum", std::string(what).append(" while ").append(other).append(" is down or being changed"));
  }
}

void MemberJudge::check_kubeadm(const std::string& host, const std::string& package, const std::string& what) {
  const auto has = installed_on(stage_, host, "kubeadm");
  const bool has_joined = !installed_on(stage_, host, "kubelet").empty();  // as in voters_beside
  if (has_joined && !has.empty() && minor_in(package) < minor_in(has)) fail("skew", what + ", but has " + has);
  const auto& truth = stage_.truth;
  if (truth.released.at(package) >= stage_.began && stage_.began != MonoTime{} && truth.backed_up + seconds(1) < truth.released.at(package))
    fail("backup-first", what + ", but no backup was taken since its release");
}

std::optional<Violation> MemberJudge::unfinished() const {
  const auto ends = [&](const std::string& text) { return Violation{"ends", text, stage_.time()}; };
  for (const auto& [name, m] : stage_.records.machines.all) {
    const auto& by = m.status.blocked_by;
    if (!m.status.host_ref || m.metadata.deleting() || !reconcile::is_true(m.status.conditions, api::condition::ready))
      return ends(named(m) + " isn't in service" + (by ? ": " + by->message.str() : ""));
    for (const auto& [slot, package] : stage_.truth.wanted)
      if (installed_on(stage_, m.status.host_ref->name, slot) != package) return ends(named(m) + " lacks " + package);
  }
  if (stage_.records.machines.all.size() != stage_.setup.machines) return ends("a machine is missing");
  const auto& status = stage_.records.cluster().status;
  if (status.phase != api::ClusterPhase::running || status.blocked_by) return ends("the Cluster's upgrade hasn't ended");
  return std::nullopt;
}

}  // namespace endstate::sim
