#include "controllers/machine/loop/kubelet.hpp"

#include <algorithm>

#include "reconcile/parse/decode.hpp"

namespace endstate::machine {
namespace {

constexpr std::chrono::seconds kubelet_lasts{40};  // the Lease of a kubelet, unless it says more

std::optional<reconcile::Lease> renewed_lease(const reconcile::Fact& fact) {
  if (!fact.body) return std::nullopt;
  reconcile::Pool pool;
  auto lease = reconcile::decode<reconcile::Lease>(*fact.body, pool);
  if (!lease || lease->spec.renew_time.time == WallTime{}) return std::nullopt;
  return std::move(*lease);
}

bool can_tell_nothing(const reconcile::Fact& fact) {
  return fact.body ? !renewed_lease(fact)
                   : fact.body.error().code == reconcile::Code::not_found || fact.body.error().code == reconcile::Code::forbidden;
}

bool shows_same_work(const api::HostAssignment& a, const api::HostAssignment& b) {
  return a.metadata.uid == b.metadata.uid && a.metadata.generation == b.metadata.generation && a.status.packages == b.status.packages;
}

bool has_ended_its_work(const api::MachineStatus& status) {
  return !status.operation && (!status.last_operation || status.last_operation->result == api::OperationResult::succeeded);
}

bool is_package(const Package& package, std::string_view name) { return package.version && package.version->spec.package_name == name; }

const Package* find_package(const MachineInput& in, std::string_view name) {
  const auto found = std::ranges::find_if(in.packages, [&](const Package& one) { return is_package(one, name); });
  return found == in.packages.end() ? nullptr : &*found;
}

// A script of a Deb or an Rpm may start it before its files are in place, and a later hook may restart it.
bool is_started_once(const api::MachinePackageVersionSpec& kubelet) {
  return kubelet.install &&
         (kubelet.install->method == api::InstallMethod::file || kubelet.install->method == api::InstallMethod::archive) &&
         !std::ranges::contains(kubelet.hooks, api::HookPoint::post_update, &api::Hook::point);
}

// The agent is through with a package's direct requirements when it starts it. Anything else could restart the kubelet again.
bool ends_with_kubelet(const MachineInput& in, const api::HostAssignmentSpec& from) {
  const auto& to = in.assignment->spec;
  const auto* kubelet = find_package(in, "kubelet");
  if (kubelet == nullptr || !is_started_once(kubelet->version->spec)) return false;
  const auto comes_first = [&](const Text& slot) {
    return std::ranges::any_of(kubelet->version->spec.requires_, [&](const auto& required) {
      const auto* package = find_package(in, required.package_name);
      return package != nullptr && package->slot == slot;
    });
  };
  return from.files == to.files && from.values == to.values && from.requests == to.requests && from.cluster_info == to.cluster_info &&
         std::ranges::equal(from.packages, to.packages, [&](const auto& a, const auto& b) {
           return a == b || (a.name == b.name && (b.name == kubelet->slot || comes_first(b.name)));
         });
}

bool is_next(const reconcile::ObjectMeta& from, const reconcile::ObjectMeta& to) {
  return from.uid == to.uid && to.generation <= from.generation.value_or(0) + 1;
}

}  // namespace

// While the API server is away, no Lease can be renewed.
void KubeletLeases::read_beside_silent_agent(const reconcile::Snapshot& s, MachineInput& in) {
  const auto key = in.machine->metadata.key();
  if (!in.agent_silence || *in.agent_silence <= in.agent_lasts) {
    renewals_.erase(key);
    return;
  }
  const auto fact = s.memory.facts.find(kubelet_query);
  const auto lease = fact == s.memory.facts.end() ? std::nullopt : renewed_lease(fact->second);
  if (!lease) return;
  const Renewal read{.renewed = lease->spec.renew_time.time, .found = fact->second.at};
  auto& last = renewals_.try_emplace(key, read).first->second;
  if (last.renewed != read.renewed) last = read;
  std::chrono::nanoseconds unchanged = read.found - last.found;
  if (in.sight.since != WallTime{}) unchanged = std::min<std::chrono::nanoseconds>(unchanged, fact->second.time - in.sight.since);
  const auto lasts = std::max(lease->spec.lease_duration.value_or(kubelet_lasts), kubelet_lasts);
  in.kubelet_lease = {.renewed = read.renewed, .is_expired = unchanged >= 2 * lasts};
}

// Only a host whose last operation has succeeded is known to run the kubelet that its Node shows.
void KubeletLeases::note_before_update(const MachineInput& in) {
  const auto key = in.machine->metadata.key();
  const auto& status = in.machine->status;
  const bool is_settled = has_ended_its_work(status);
  if (!is_settled) {
    const auto known = befores_.find(key);
    if (known == befores_.end()) return;
    const auto& before = *known->second.assignment;
    if (!in.assignment || !is_next(before.metadata, in.assignment->metadata)) return void(befores_.erase(known));
    if (before.spec.packages != in.assignment->spec.packages) return;
  }
  const auto* kubelet = find_package(in, "kubelet");
  if (kubelet != nullptr && !kubelet->replaces.empty() && in.assignment && in.node)
    befores_[key] = {in.assignment, in.node->status.node_info.kubelet_version};
  else
    befores_.erase(key);
}

bool KubeletLeases::has_new_kubelet_reported(const MachineInput& in) const {
  const auto known = befores_.find(in.machine->metadata.key());
  const auto& operation = in.machine->status.operation;
  if (known == befores_.end() || !in.node || !operation || operation->reboot.value_or(false)) return false;
  const auto& [before, version] = known->second;
  return !version.empty() && in.node->status.node_info.kubelet_version != version && ends_with_kubelet(in, before->spec);
}

// Both reads must be younger than the agent's last report of a package, because the kubelet before the update has renewed the Lease, too.
void KubeletLeases::read_after_update(const reconcile::Snapshot& s, MachineInput& in) {
  const auto key = in.machine->metadata.key();
  const auto& status = in.machine->status;
  if (!in.assignment || has_ended_its_work(status)) {
    hearings_.erase(key);
    return;
  }
  auto& hearing = hearings_[key];
  if (!hearing.of || !shows_same_work(*hearing.of, *in.assignment)) hearing = {.of = in.assignment, .since = s.now.mono};
  if (const auto fact = s.memory.facts.find(renewal_query); fact != s.memory.facts.end() && fact->second.at >= hearing.since) {
    const auto lease = renewed_lease(fact->second);
    if (lease && !hearing.first) hearing.first = lease->spec.renew_time.time;
    if (can_tell_nothing(fact->second) || (lease && lease->spec.renew_time.time != hearing.first)) hearing.is_over = true;
  }
  if (!hearing.is_over && !has_new_kubelet_reported(in)) in.kubelet_unheard = s.now.mono - hearing.since;
}

}  // namespace endstate::machine
