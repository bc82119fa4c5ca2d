#include "src/agent/kubeadm/versions.hpp"

#include <algorithm>
#include <format>

#include "controllers/common/minor.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/common/lines.hpp"

namespace endstate::agent::kubeadm {
namespace {

bool goes_down(const NodeFacts& facts, const std::string& version) {
  return cluster::minor_of(version) < cluster::minor_of(facts.journal.version);
}

// Returns the first lines that only one of them has.
std::string difference(const std::string& before, const std::string& now) {
  constexpr int most_lines = 4;
  const auto old_lines = lines_of(before), new_lines = lines_of(now);
  std::string out;
  int count = 0;
  for (const auto& [sign, these, others] : {std::tuple('<', &old_lines, &new_lines), std::tuple('>', &new_lines, &old_lines)})
    for (const auto& line : *these)
      if (!std::ranges::contains(*others, line) && ++count <= most_lines)
        out += std::format(" {} {}", sign, line.substr(std::min(line.find_first_not_of(' '), line.size())));
  return out;
}

std::string saved_kubelet(const std::string& version) { return in(at::journal, entry::kubelet_of + version); }

Changes copy_kubelet_files(const std::string& from, const std::string& to) {
  Changes out;
  for (const auto* name : kubelet_files) out.emplace_back(Copy{in(from, name), in(to, name)});
  return out;
}

// The newest of each kind stays.
Remove older_copies(const NodeFacts& facts) {
  Remove out;
  for (const char* kind : {"kubeadm-backup-etcd-", "kubeadm-backup-manifests-"}) {
    const auto before = out.paths.size();
    for (const auto& name : facts.in_copies)
      if (name.starts_with(kind)) out.paths.push_back(in(at::kubeadm_copies, name));
    if (out.paths.size() > before) out.paths.pop_back();
  }
  return out;
}

// kubeadm puts the manifests back after a failure, but not if it is killed.
bool is_of_killed_upgrade(const NodeFacts& facts, const std::string& manifest) {
  return !facts.journal.runs_upgrade_to.empty() && !facts.edited_after_upgrade.contains(manifest);
}

Changes accept_manifest(const NodeFacts& facts, const std::string& name) {
  const auto copy = in(in(at::journal, entry::manifests), name);
  if (const auto manifest = facts.manifest(name)) return {WriteFile{copy, *manifest}};
  return facts.journal.manifests.contains(name) ? Changes{Remove{{copy}}} : Changes();
}

}  // namespace

Changes plan_acceptance(const NodeFacts& facts) {
  Changes out;
  for (const auto* name : component_files) out.append_range(accept_manifest(facts, name));
  return out;
}

Changes plan_note(const NodeFacts& facts, const std::string& version) {
  auto out = plan_acceptance(facts);
  if (facts.journal.left) out.emplace_back(Remove{{in(at::journal, entry::left)}});  // of an earlier life
  out.emplace_back(WriteFile{in(at::journal, entry::version), version + "\n"});
  return out;
}

Result<void> check_no_restore(const NodeFacts& facts) {
  if (facts.stopped.empty()) return {};
  return fail(Code::conflict, "a restore of this member hasn't ended: run kubectl endstate restore again");
}

reconcile::Error edited_by_hand(const NodeFacts& facts, const std::string& manifest) {
  return {Code::invalid,
          std::format("{} was edited by hand, and an upgrade would lose that:{} Put it into the ConfigMap kubeadm-config or a "
                      "patch, and run: sh /etc/endstate/kubeadm/steps.sh accept",
                      manifest, difference(facts.journal.manifests.at(manifest), facts.manifest(manifest).value_or("")))};
}

Result<void> check_upgrade(const NodeFacts& facts, const std::string& version) {
  const auto& journal = facts.journal;
  if (!facts.is_member() || journal.version == version) return {};
  if (facts.settings.endpoint.empty())
    return fail(Code::invalid, "this node runs a control plane, which wasn't adopted: run kubectl endstate adopt --control-plane");
  if (goes_down(facts, version))
    return fail(Code::invalid, std::format("a control plane can't go down from {} to {}: go on with the upgrade (kubectl endstate "
                                           "rollout retry)",
                                           journal.version, version));
  if (auto ended = check_no_restore(facts); !ended) return ended;
  for (const auto& [name, accepted] : journal.manifests)
    if (facts.manifest(name) != accepted && !is_of_killed_upgrade(facts, name)) return fail(edited_by_hand(facts, name));
  if (facts.free_bytes / 3 <= facts.data_bytes)
    return fail(Code::unavailable,
                std::format("kubeadm copies etcd's data into {}, and that disk needs three times their size free", at::kubeadm_copies));
  return {};
}

bool needs_upgrade(const NodeFacts& facts, const std::string& version) {
  return facts.has_kubelet_conf && !facts.journal.version.empty() && facts.journal.version != version;
}

Changes plan_upgrade(const NodeFacts& facts, const std::string& version, bool is_first) {
  const auto& journal = facts.journal;
  Changes out;
  if (!journal.is_upgrading || !journal.saved_kubelets.contains(journal.version)) {
    out.emplace_back(MakeFolder{saved_kubelet(journal.version)});
    out.append_range(copy_kubelet_files(at::kubelet, saved_kubelet(journal.version)));
    out.emplace_back(Flush{});
  }
  out.emplace_back(WriteFile{in(at::journal, entry::upgrading), version});
  // The cluster's configuration may have fields that the older kubelet doesn't know.
  if (!facts.is_member() && goes_down(facts, version) && journal.saved_kubelets.contains(version)) {
    out.append_range(copy_kubelet_files(saved_kubelet(version), at::kubelet));
    return out;
  }
  auto words = is_first ? Words{"upgrade", "apply", "v" + version, "--yes"} : Words{"upgrade", "node"};
  words.append_range(Words{"--patches", std::string(given::patches_folder), "--ignore-preflight-errors", facts.settings.ignored_checks});
  out.emplace_back(RunKubeadm{words});
  return out;
}

Changes plan_end_of_upgrade(const NodeFacts& facts, const std::string& version) {
  const auto& journal = facts.journal;
  Changes out;
  if (journal.version != version || !facts.has_kubelet_conf) {
    out = {older_copies(facts), Flush{}};
    out.append_range(plan_note(facts, version));
  } else {
    out = plan_after_failed_upgrade(facts);  // of one that was killed, and is rolled back
  }
  if (journal.is_upgrading) out.emplace_back(Remove{{in(at::journal, entry::upgrading)}});
  return out;
}

// The kubelet that runs must find its own configuration at its next start.
Changes plan_after_failed_upgrade(const NodeFacts& facts) {
  if (facts.journal.runs_upgrade_to.empty() || facts.journal.runs_upgrade_to == facts.journal.version) return {};
  auto out = copy_kubelet_files(saved_kubelet(facts.journal.version), at::kubelet);
  for (const auto* name : component_files)
    if (is_of_killed_upgrade(facts, name)) out.append_range(accept_manifest(facts, name));
  out.append_range(Changes{older_copies(facts), Flush{}, WriteFile{in(at::journal, entry::upgrading)}});
  return out;
}

// etcd and the API server read their certificates again by themselves. The two others have theirs in kubeconfigs, and are restarted; the
// other members stand in for them.
Changes plan_renewal(const NodeFacts& facts, std::string_view expiry, std::chrono::days before) {
  constexpr int deepest_report = 8;
  const auto report = reconcile::parse_untrusted(expiry, deepest_report);
  std::vector<std::chrono::seconds> left;
  for (const auto& one : reconcile::list_at(report, "/certificates"))
    if (const auto& time = reconcile::value_at(one, "/residualTime"); time.is_number() && time != 0)  // 0: this member doesn't have it
      left.emplace_back(time.get<std::int64_t>());
  if (!left.empty() && std::ranges::min(left) >= before && !facts.journal.is_renewing) return {};
  return {WriteFile{in(at::journal, entry::renewing)}, RunKubeadm{{"certs", "renew", "all"}},
          Terminate{"--kubeconfig=" + in(at::kubernetes, "controller-manager.conf")},
          Terminate{"--kubeconfig=" + in(at::kubernetes, "scheduler.conf")}, Remove{{in(at::journal, entry::renewing)}}};
}

}  // namespace endstate::agent::kubeadm
