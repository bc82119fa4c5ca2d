#include "controllers/machine_set/checks/preflight.hpp"

#include <algorithm>
#include <array>
#include <unordered_set>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/minor.hpp"
#include "controllers/common/quantity.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/guard/unreadable.hpp"
#include "controllers/model/skew.hpp"

namespace endstate::machine_set {
namespace {

using api::PreflightCheck, api::PreflightResult;

constexpr std::array all_checks{PreflightCheck::artifacts_reachable, PreflightCheck::version_skew, PreflightCheck::cluster_healthy,
                                PreflightCheck::budget_open,         PreflightCheck::disk_room,    PreflightCheck::boot_once};
constexpr std::int64_t room_factor = 3;  // the download, the unpacked files and the old version are on the disk at the same time
constexpr std::size_t max_named = 3;     // hosts in a message
constexpr std::string_view free_disk = "endstate.dev/free-disk";

// ---- text ----

std::string_view trimmed(std::string_view s) {
  const auto begin = s.find_first_not_of(" \t");
  if (begin == std::string_view::npos) return {};
  return s.substr(begin, s.find_last_not_of(" \t") - begin + 1);
}

// ---- the checks ----

struct Found {
  PreflightResult result = PreflightResult::passed;
  std::string message;
  Text kind, name;           // of the object that blocks the release
  bool needs_person = true;  // of a failure: it doesn't end by itself
};
Found skipped(std::string why) { return {.result = PreflightResult::skipped, .message = std::move(why)}; }
Found pending(std::string why) { return {.result = PreflightResult::pending, .message = std::move(why), .needs_person = false}; }
Found failed(std::string why, std::string_view kind, const Text& name) {
  return {.result = PreflightResult::failed, .message = std::move(why), .kind = kind, .name = name};
}

using cluster::has_skew_policy;

std::string named_package(const api::MachinePackageVersion& p) {
  return "MachinePackageVersion " + p.metadata.name.str() + " (" + p.spec.package_name.str() + " " + p.spec.version.str() + ")";
}

// Returns the end of a sentence about a package, or nothing if it fits.
std::string_view newest_api_server(const MachineSetSnapshot& s) {
  const auto& newest = s.cluster.control_plane.newest;
  return newest.empty() ? s.cluster.version.view() : std::string_view(newest);
}

std::string skew_text(cluster::Minor ours, std::string_view server_version) {
  const auto theirs = cluster::facts_of_version(server_version);
  const auto skew = theirs.kubernetes ? skew_of(ours, theirs) : cluster::Skew::fits;
  const std::string server = "the API server (" + theirs.full + ")";
  if (skew == cluster::Skew::fits) return {};
  if (skew == cluster::Skew::newer) return "is newer than " + server + ": upgrade the control plane first";
  return "is more than " + std::to_string(theirs.kubernetes->minor - oldest_kubelet(theirs).minor) + " minor versions older than " +
         server + ": take a newer one";
}

class Checker {
 public:
  Checker(const MachineSetSnapshot& s, const Revision* from, const Revision& to) : s_(s), in_(*s.preflight), to_(to) {
    for (const auto& p : in_.packages)
      if (names(to, p->metadata.name) && !(from && names(*from, p->metadata.name))) new_.push_back(p.get());
  }

  Found run(PreflightCheck check) {
    switch (check) {
      case PreflightCheck::artifacts_reachable: return artifacts_reachable();
      case PreflightCheck::version_skew: return version_skew();
      case PreflightCheck::cluster_healthy: return cluster_healthy();
      case PreflightCheck::budget_open: return budget_open();
      case PreflightCheck::disk_room: return disk_room();
      case PreflightCheck::boot_once: return boot_once();
    }
    return {};
  }
  std::vector<reconcile::Query> queries;
  std::optional<reconcile::Refused> refusal;
  std::chrono::milliseconds again = preflight_again;

 private:
  static bool names(const Revision& r, const Text& package) {
    const auto& slots = r.template_.spec.packages;
    return std::any_of(slots.begin(), slots.end(), [&](const api::TemplateSlot& slot) { return slot.version_ref.name == package; });
  }

  Found artifacts_reachable() {
    auto checked = check_artifacts(new_, in_, to_.hash);
    queries = std::move(checked.queries);
    if (checked.result == PreflightResult::failed) return failed(std::move(checked.message), "MachinePackageVersion", checked.package);
    if (checked.result == PreflightResult::pending) return pending(std::move(checked.message));
    return {.result = checked.result, .message = std::move(checked.message)};
  }

  // ---- versions ----

  Found version_skew() const {
    if (auto no = foreign_kubelet()) return *no;
    if (s_.cluster.member_set == s_.set->metadata.name) return skew_of_members();
    std::size_t checked = 0;
    for (const auto* p : new_) {
      if (!has_skew_policy(*p)) continue;
      ++checked;
      if (auto no = skew(*p)) return *no;
    }
    return {.message = checked == 0 ? "no new kubelet or kube-proxy" : "fits the API server's version " + s_.cluster.version.str()};
  }
  // A channel has one version for the slot kubelet, whatever kind of node has that slot.
  std::optional<Found> foreign_kubelet() const {
    const auto is_kubeadm = [](const auto& p) {
      return p->spec.package_name == api::kubeadm::package && p->metadata.labels.has(api::kubeadm::layout_label);
    };
    for (const auto* p : new_)
      if (p->spec.package_name == "kubelet" && p->metadata.labels.has(api::label::catalog) && std::ranges::any_of(in_.packages, is_kubeadm))
        return failed(named_package(*p) + " isn't for kubeadm's nodes: take one from `kubectl endstate catalog add --layout kubeadm`",
                      "MachinePackageVersion", p->metadata.name);
    return std::nullopt;
  }
  // On a member, kubeadm upgrades the API server that its kubelet talks to before the kubelet changes.
  Found skew_of_members() const {
    const auto kubeadm = std::ranges::find_if(
        in_.packages, [&](const auto& p) { return p->spec.package_name == api::kubeadm::package && names(to_, p->metadata.name); });
    if (kubeadm == in_.packages.end())
      return failed("the set of a control plane needs the package kubeadm", "MachineSet", s_.set->metadata.name);
    const auto no = [](const api::MachinePackageVersion& p, const std::string& why) {
      return failed(named_package(p) + " " + why, "MachinePackageVersion", p.metadata.name);
    };
    const auto& version = (*kubeadm)->spec.version;
    const auto next = cluster::minor_of(version);
    if (!next) return no(**kubeadm, "has a version that doesn't begin with two numbers: give it Kubernetes' own");
    if (const auto why = why_no_step(s_.cluster.version, newest_api_server(s_), *next); !why.empty())
      return no(**kubeadm, "doesn't follow the control plane's " + s_.cluster.version.str() + ": " + why);
    for (const auto* p : new_)
      if (const auto ours = has_skew_policy(*p) ? cluster::minor_of(p->spec.version) : std::nullopt)
        if (const auto why = skew_text(*ours, version); !why.empty()) return no(*p, why);
    return {.message = "fits the control plane's version " + s_.cluster.version.str()};
  }
  Found failed_control_plane() const {
    const std::string why = "the upgrade of the control plane has failed, and comes first: ";
    const auto &members = s_.cluster.member_set, &name = s_.set->spec.cluster_name;
    return members.empty() ? failed(why + "edit or revert spec.packageVersion of Cluster " + name.str(), "Cluster", name)
                           : failed(why + "retry or revert MachineSet " + members.str(), "MachineSet", members);
  }
  std::optional<Found> skew(const api::MachinePackageVersion& p) const {
    const auto no = [&](const std::string& why) { return failed(named_package(p) + " " + why, "MachinePackageVersion", p.metadata.name); };
    const auto ours = cluster::minor_of(p.spec.version);
    if (!ours) return no("has a version that doesn't begin with two numbers: give it Kubernetes' own, or skip the check VersionSkew");
    if (s_.cluster.control_plane.has_failed) return failed_control_plane();
    if (s_.cluster.is_upgrading) return pending("waits for the upgrade of the control plane of Cluster " + s_.set->spec.cluster_name.str());
    if (s_.cluster.version.empty())
      return pending("waits for Cluster " + s_.set->spec.cluster_name.str() + " to say the version of its API server");
    const auto theirs = cluster::minor_of(s_.cluster.version);
    if (!theirs) return no("can't be compared with the API server's version " + s_.cluster.version.str() + ": skip the check VersionSkew");
    if (const auto why = skew_text(*ours, s_.cluster.version); !why.empty()) return no(why);
    return std::nullopt;
  }

  // ---- the cluster ----

  Found cluster_healthy() const {
    const auto& name = s_.set->spec.cluster_name;
    const auto why = s_.cluster.why_not_ready.empty() ? std::string() : ": " + s_.cluster.why_not_ready.str();
    switch (s_.cluster.ready) {
      case api::ConditionStatus::true_: return {.message = "Cluster " + name.str() + " is Ready"};
      case api::ConditionStatus::false_: return failed("Cluster " + name.str() + " isn't Ready" + why, "Cluster", name);
      case api::ConditionStatus::unknown: break;
    }
    return pending("whether Cluster " + name.str() + " is Ready isn't known" + why);
  }

  // ---- the budget ----

  // Says whether such a refusal may last long. Others end soon, when an operation ends.
  static bool is_lasting(const Text& reason) {
    static constexpr std::array lasting{api::reason::window_full,      api::reason::breaker_open,    api::reason::schedule_closed,
                                        api::reason::schedule_invalid, api::reason::metrics_unknown, api::reason::budget_unreadable};
    return std::any_of(lasting.begin(), lasting.end(), [&](std::string_view r) { return reason == r; });
  }
  Found budget_open() {
    if (in_.budgets.empty()) return {.message = "no ChangeBudget selects the Cluster"};
    if (!in_.ledger) return {.message = "the Cluster has no account yet: the guard decides machine by machine"};
    const auto requests = permit_requests();
    if (requests.empty()) return {.message = "no machine is there to disturb"};
    guard::GuardSnapshot dry{.cluster = {s_.set->metadata.name_space, s_.set->spec.cluster_name},
                             .budgets = in_.budgets,
                             .machines = in_.cluster_machines,
                             .ledger = in_.ledger->status,
                             .zones = in_.zones,
                             .own = true,  // whether the ledger can be trusted, the guard finds out when it is asked
                             .break_glass = s_.cluster.break_glass,
                             .now = s_.now};
    guard::set_unreadable_apart(dry);
    const auto decision = guard::decide(dry, requests);
    const reconcile::Refused* no = nullptr;
    for (const auto& verdict : decision.verdicts) {
      const auto* refused = std::get_if<reconcile::Refused>(&verdict);
      if (!refused || !is_lasting(refused->reason)) return {.message = "a permit would be given"};
      if (!no) no = refused;
    }
    again = std::min(again, std::max<std::chrono::milliseconds>(no->retry_after, std::chrono::seconds(1)));
    auto found = failed(no->kind.str() + " " + no->name.str() + " refuses (" + no->reason.str() + "): " + no->message, no->kind, no->name);
    found.needs_person = no->reason != api::reason::window_full && no->reason != api::reason::schedule_closed;
    refusal = *no;
    return found;
  }
  // Asks for one machine of each failure domain, because a limit may apply to one domain only.
  std::vector<reconcile::PermitRequest> permit_requests() const {
    std::vector<reconcile::PermitRequest> out;
    std::unordered_set<std::string_view> domains;
    for (const auto& m : s_.machines) {
      if (m->metadata.deleting() || out.size() >= max_domains || !domains.insert(m->status.failure_domain.view()).second) continue;
      out.push_back({.cluster = {s_.set->metadata.name_space, s_.set->spec.cluster_name},
                     .operation = api::operation::machine_update,
                     .subject = m->metadata.key(),
                     .subject_uid = api::identity_of(m->metadata),
                     .revision = to_.hash,
                     .domain = m->status.failure_domain});
    }
    return out;
  }

  // ---- disks ----

  Found disk_room() const {
    std::int64_t size = 0;
    for (const auto* p : new_) {
      std::int64_t largest = 0;  // of its architectures, because the hosts' architecture isn't known here
      for (const auto& a : artifacts_of(p->spec)) largest = std::max(largest, a.size.value_or(0));
      size += largest;
    }
    if (size == 0)
      return new_.empty() ? Found{.message = "nothing new to store"} : skipped("no new artifact says its sizeBytes: not looked at");
    const auto need = size * room_factor;
    std::size_t unreported = 0, looked_at = 0, small = 0;
    Text first;
    std::string names;
    for (const auto& [revision, host, assignment] : in_.hosts) {
      if (revision == to_.hash) continue;  // it has them already
      const bool by_agent = assignment && assignment->status.capacity.has(free_disk);
      const auto free = host ? parse_bytes((by_agent ? assignment->status.capacity : host->status.capacity).get(free_disk)) : std::nullopt;
      unreported += !free;
      looked_at += free.has_value();
      if (!free || *free >= need) continue;
      if (small == 0) first = host->metadata.name;
      if (++small <= max_named)
        names.append(names.empty() ? "" : ", ").append(host->metadata.name.view()).append(" (").append(std::to_string(*free)).append(")");
    }
    const std::string unknown =
        unreported == 0 ? "" : "; " + std::to_string(unreported) + " hosts don't report " + std::string(free_disk) + ": not looked at";
    if (small > 0) {
      if (small > max_named) names += " and " + std::to_string(small - max_named) + " more";
      return failed(
          "hosts have less than the " + std::to_string(need) + " bytes free that the new packages need: " + names + "; make room on them",
          "Host", first);
    }
    if (looked_at == 0 && unreported > 0) return skipped(unknown.substr(2));
    return {.message = std::to_string(looked_at) + " hosts have " + std::to_string(need) + " bytes free" + unknown};
  }

  // Whether a package brings a kernel shows only on the hosts. Such hosts need their kernels patched, too, so this holds nothing up.
  Found boot_once() const {
    if (std::ranges::none_of(new_, [](const auto* p) { return p->spec.disruption == api::Disruption::reboot; }))
      return {.message = "no new package reboots a host"};
    std::size_t unable = 0;
    std::string first;
    for (const auto& [revision, host, assignment] : in_.hosts)
      if (revision != to_.hash && host && !host->status.no_boot_once.empty() && unable++ == 0)
        first = host->metadata.name.str() + ": " + host->status.no_boot_once.str();
    if (unable == 0) return {.message = "no host reports that it can't boot a kernel once"};
    return skipped(std::to_string(unable) + " hosts wouldn't return from a kernel that doesn't boot, such as " + first);
  }

  const MachineSetSnapshot& s_;
  const PreflightInput& in_;
  const Revision& to_;
  std::vector<const api::MachinePackageVersion*> new_;
};

// Reads the annotation that skips checks.
void read_skips(const MachineSetSnapshot& s, Preflight& out) {
  auto rest = s.set->metadata.annotations.get(api::annotation::skip_preflight);
  while (!rest.empty()) {
    const auto comma = rest.find(',');
    const auto name = trimmed(rest.substr(0, comma));
    rest = comma == std::string_view::npos ? std::string_view() : rest.substr(comma + 1);
    if (name.empty()) continue;
    bool known = name == "all";
    for (const auto check : all_checks)
      if (name == "all" || name == reconcile::name_of(check)) {
        known = true;
        if (std::find(out.skipped.begin(), out.skipped.end(), check) == out.skipped.end()) out.skipped.push_back(check);
      }
    if (!known) out.unknown.emplace_back(name);
  }
  std::sort(out.skipped.begin(), out.skipped.end());
}

// Names the object of the first failed check, or if none has failed, of the first pending one.
Problem problem_of(const std::vector<std::pair<PreflightCheck, Found>>& found) {
  const Found* worst = nullptr;
  std::string text;
  bool any_failed = false;
  for (const auto& [check, f] : found) {
    const bool bad = f.result == PreflightResult::failed;
    if (!bad && f.result != PreflightResult::pending) continue;
    if (bad && !any_failed) {
      any_failed = true;
      worst = &f;
      text.clear();
    }
    if (!worst) worst = &f;
    if (bad == any_failed) text.append(text.empty() ? "" : "; ").append(reconcile::name_of(check)).append(": ").append(f.message);
  }
  std::string remedy = any_failed
                           ? ". It is looked at again every " + std::to_string(preflight_again.count()) +
                                 " s; to go on without, annotate " + std::string(api::annotation::skip_preflight) + " with the check's name"
                           : "";
  return {any_failed ? api::reason::preflight_failed : api::reason::preflight_pending, std::string(cut(text, 800)) + remedy, worst->kind,
          worst->name};
}

}  // namespace

Preflight plan_preflight(const MachineSetSnapshot& s, const Revision* from, const Revision& to) {
  Preflight out;
  read_skips(s, out);
  std::optional<Checker> checker;
  if (s.preflight && s.preflight->known) checker.emplace(s, from, to);
  std::vector<std::pair<PreflightCheck, Found>> found;
  bool open = false;
  for (const auto check : all_checks) {
    const bool skip = std::find(out.skipped.begin(), out.skipped.end(), check) != out.skipped.end();
    auto f = skip      ? skipped("the annotation " + std::string(api::annotation::skip_preflight) + " says so")
             : checker ? checker->run(check)
                       : pending("not looked at yet");
    open = open || f.result == PreflightResult::failed || f.result == PreflightResult::pending;
    out.needs_person = out.needs_person || (f.result == PreflightResult::failed && f.needs_person);
    out.checks.push_back({.check = check, .result = f.result, .message = cut(f.message, 512)});
    found.emplace_back(check, std::move(f));
  }
  if (checker) {
    out.queries = std::move(checker->queries);
    out.refusal = std::move(checker->refusal);
    out.again = checker->again;
  }
  if (!open) return out;
  out.problem = problem_of(found);
  if (!checker) out.again = std::chrono::seconds(1);  // the next snapshot has it
  return out;
}

std::optional<Problem> skew_of_first_machine(const MachineSetSnapshot& s, const Facts& facts, const Revision& revision) {
  // A member's kubelet talks to its own API server, which joins with the version of the members that are upgraded already.
  const auto server = s.cluster.member_set == s.set->metadata.name ? newest_api_server(s) : s.cluster.version.view();
  for (const auto& slot : revision.template_.spec.packages) {
    const auto p = std::ranges::find(s.packages, slot.version_ref.name, [](const auto& one) { return one->metadata.name; });
    const auto ours = p != s.packages.end() && has_skew_policy(**p) ? cluster::minor_of((*p)->spec.version) : std::nullopt;
    const auto why = ours ? skew_text(*ours, server) : std::string();
    if (why.empty()) continue;
    Preflight asked;
    read_skips(s, asked);
    const auto has_served = [&](const MachineFact& f) { return f.has_node && f.revision == revision.hash; };
    if (std::ranges::count(asked.skipped, PreflightCheck::version_skew) > 0 || std::ranges::any_of(facts.live, has_served)) break;
    return Problem{api::reason::version_skew, "no machine is created, because " + named_package(**p) + " " + why, "MachinePackageVersion",
                   slot.version_ref.name};
  }
  return std::nullopt;
}

std::string preflight_check_names() {
  std::string out;
  for (const auto check : all_checks) out.append(out.empty() ? "" : ", ").append(reconcile::name_of(check));
  return out;
}

std::optional<std::int64_t> parse_bytes(std::string_view quantity) {
  const auto read = parse_quantity(quantity);
  if (!read || read->nanos < 0) return std::nullopt;
  return read->whole();
}

bool preflight_is_near(const api::MachineSet& set) {
  const auto& st = set.status.rollout;
  if (!st || set.status.observed_generation != set.metadata.generation) return true;
  if (set.metadata.annotations.has(api::annotation::retry)) return true;
  return st->step.empty() && !(set.status.current_revision == set.status.update_revision) &&
         (st->phase == api::RolloutPhase::paused || st->phase == api::RolloutPhase::progressing);
}

}  // namespace endstate::machine_set
