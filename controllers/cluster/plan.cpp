#include "controllers/cluster/plan.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/keys.hpp"
#include "apis/v1alpha1/reasons/release.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/cluster/addons/settings.hpp"
#include "controllers/cluster/admins.hpp"
#include "controllers/cluster/blind.hpp"
#include "controllers/cluster/break_glass.hpp"
#include "controllers/cluster/credentials.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/plan_upkeep.hpp"
#include "controllers/cluster/members/upgrade.hpp"
#include "controllers/cluster/operations.hpp"
#include "controllers/cluster/plan_delete.hpp"
#include "controllers/cluster/resolution.hpp"
#include "controllers/cluster/rights.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/cluster_size.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/pki/certificates.hpp"
#include "reconcile/cache/excess.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

using api::ConditionStatus;
using namespace std::chrono_literals;

struct ConditionLine {  // the changing part of a condition
  ConditionStatus status{};
  Text reason;
  std::string message;
};
ConditionLine yes(std::string_view reason, std::string message = {}) { return {ConditionStatus::true_, reason, std::move(message)}; }
ConditionLine no(std::string_view reason, std::string message = {}) { return {ConditionStatus::false_, reason, std::move(message)}; }

// This loop runs no pods for it. Of a control plane on machines it holds the gates of an upgrade (members/upgrade.hpp).
bool is_external(const api::Cluster& c) {
  return c.spec.control_plane.type == api::ControlPlaneType::external || c.spec.control_plane.type == api::ControlPlaneType::machines;
}

api::ClusterMachines count(const ClusterSnapshot& s) {
  api::ClusterMachines out;
  out.replicas = static_cast<std::int64_t>(s.machines.size());
  for (const auto& m : s.machines) {
    out.ready_replicas += verdict_of(*m).is_ready();
    out.failed_replicas += m->status.phase == api::MachinePhase::failed;
    if (m->status.revision.empty()) continue;
    out.up_to_date_replicas += m->status.revision == desired_revision(*m);
  }
  return out;
}

ConditionLine connected(const ClusterSnapshot& s) {
  const auto& connection = s.connection;
  if (reconcile::has_too_many_objects(s.sight)) return no(api::reason::too_many_objects, s.sight.why);
  switch (connection.reachable) {
    case ConditionStatus::true_: return yes(api::reason::connected, connection.version.empty() ? "" : "Kubernetes " + connection.version);
    case ConditionStatus::false_: return no(api::reason::connection_lost, connection.message);
    case ConditionStatus::unknown: break;
  }
  // Until the first connection exists, the message is about the Secret. The runtime reads that Secret and doesn't show it to a loop.
  if (!connection.known && !connection.message.empty())
    return no(connection.secret_missing ? api::reason::secret_not_found : api::reason::secret_not_usable, connection.message);
  return {ConditionStatus::unknown, api::reason::connecting, connection.message.empty() ? "no answer yet" : connection.message};
}

bool is_off(const ClusterSnapshot& s) { return !is_external(*s.cluster) && !s.hosted_on; }
constexpr std::string_view off_text =
    "this operator doesn't run Hosted control planes: start it with --hosted-control-planes and give it the rights of "
    "manifests/rbac/operator-hosted.yaml (the chart's value hostedControlPlanes.enabled does both)";

bool was_connected(const api::Cluster& c) { return !c.status.control_plane.version.empty(); }

api::ClusterPhase phase(const ClusterSnapshot& s, const ConditionLine& link, const HostedPlan* hosted) {
  if (s.cluster->metadata.deleting()) return api::ClusterPhase::deleting;
  if (hosted) return hosted->phase;
  if (const auto* members = members_among(s.sets, *s.cluster); members && control_plane_of(*s.cluster, members).is_changing)
    return api::ClusterPhase::updating;
  if (link.status == ConditionStatus::true_) return api::ClusterPhase::running;
  if (!was_connected(*s.cluster)) return api::ClusterPhase::provisioning;
  return link.status == ConditionStatus::false_ ? api::ClusterPhase::failed : api::ClusterPhase::running;
}

RightsPlan rights(const ClusterSnapshot& s) {
  return plan_rights(*s.cluster, connected(s).status == ConditionStatus::true_, s.rights ? &*s.rights : nullptr, s.now);
}

// It counts the Machines that the sets want, so the warning comes before they exist.
std::string lack_of_size(const ClusterSnapshot& s) {
  std::int64_t nodes = 0;
  for (const auto& set : s.sets) nodes += api::replicas(*set);
  const auto package = s.hosted.packages.find(s.cluster->status.control_plane.package_version.view());
  std::string out;
  for (const auto& lack : sizing::outgrown(*s.cluster, package == s.hosted.packages.end() ? nullptr : package->second.get(), nodes))
    out += (out.empty() ? "for " + std::to_string(nodes) + " nodes and a quarter more, " : "; ") + lack;
  return out;
}

class ClusterStatusWriter {
 public:
  ClusterStatusWriter(const ClusterSnapshot& s, const ClusterDeletionPlan& deletion, const HostedPlan* hosted, const RightsPlan& rights,
                      const MemberUpgradePlan* members = nullptr, const addons::SettingsPlan* addons = nullptr, bool wants_permit = false)
      : s_(s),
        deletion_(deletion),
        hosted_(hosted),
        members_(members),
        rights_(rights),
        addons_(addons),
        wants_permit_(wants_permit),
        admins_(plan_admins(s).line) {}

  api::ClusterStatus run() {
    const auto link = connected(s_);
    status_ = s_.cluster->status;
    status_.conditions.clear();
    status_.addons.clear();
    status_.suspects.clear();
    status_.channel.reset();
    status_.resolved.reset();
    status_.observed_generation = s_.cluster->metadata.generation;
    if (addons_) status_.operations = under_way(s_.cluster->status.operations, unsettled(), s_.now);
    status_.phase = phase(s_, link, hosted_);
    status_.break_glass = plan_break_glass(*s_.cluster, s_.now).status;
    if (hosted_) {
      status_.control_plane = hosted_->status;
      status_.history = hosted_->history;
      set(api::condition::control_plane_ready, line(hosted_->control_plane));
      set(api::condition::certificates_ready, line(hosted_->certificates));
      if (hosted_->backed_up) set(api::condition::etcd_backed_up, line(*hosted_->backed_up));
      warn(hosted_->space_low, hosted_->encrypted, hosted_->safeguards_off);
      undersized();
    } else if (members_) {
      status_.control_plane = members_->status;
      status_.history = members_->history;
      hold_ = members_->problem;
      const auto& upkeep = members_->upkeep;
      if (upkeep.problem) hold_ = upkeep.problem;
      warn(upkeep.space_low, upkeep.encrypted, upkeep.safeguards_off);
    }
    if (addons_) {
      status_.control_plane.addons = addons_->addons;
      status_.control_plane.addon_rollouts = addons_->rollouts;
    }
    if (!s_.connection.version.empty()) status_.control_plane.version = s_.connection.version;
    status_.machines = count(s_);
    if (was_connected(*s_.cluster)) status_.blind = note_blind(s_.cluster->status.blind, s_.sight, s_.now);
    status_.blocked_by = blocked_by(link);
    if (const auto* p = unresolved(); p != nullptr && !status_.blocked_by) status_.blocked_by = *p;
    set(api::condition::connected, link);
    backup_proven();
    rights_complete();
    if (admins_) set(api::condition::admins_bound, line(*admins_));
    machines();
    summary(link);
    pause();
    return std::move(status_);
  }

 private:
  bool deleting() const { return s_.cluster->metadata.deleting(); }
  const api::BlockedBy* unresolved() const {
    const auto& resolved = s_.cluster->status.resolved;
    return resolved && resolved->problem && !deleting() ? &*resolved->problem : nullptr;
  }

  std::set<std::string, std::less<>> unsettled() const {
    auto out = hosted_ ? hosted_->unsettled : std::set<std::string, std::less<>>();
    if (addons::is_rolling_out(*s_.cluster)) out.emplace(addons::settings_component);
    if (members_ && members_->upkeep.holds_members) out.emplace(suffix(ControlPlanePart::etcd));
    return out;
  }

  std::optional<ConditionLine> stalled(const ConditionLine& link) const {
    if (deleting() && deletion_.stalled) return yes(deletion_.reason, deletion_.message);
    if (deleting()) return std::nullopt;
    if (is_off(s_)) return yes(api::reason::hosted_control_planes_off, std::string(off_text));
    if (hosted_ && hosted_->problem) return yes(hosted_->problem->reason, hosted_->problem->message);
    if (const auto* p = unresolved()) return yes(p->reason, p->message.str());
    if (hosted_) return std::nullopt;
    if (link.reason == api::reason::secret_not_found || link.reason == api::reason::secret_not_usable)
      return yes(link.reason, link.message);
    if (hold_ && hold_->serious) return yes(hold_->reason, hold_->message);
    if (!s_.renewal_failure.empty())
      return yes(api::reason::secret_not_usable, "the operator's token can't be renewed: " + s_.renewal_failure);
    return std::nullopt;
  }

  // A rotation needs the time at which the last pause ended (controllers/pki/rotation_audience.cpp).
  void pause() {
    const std::string but = status_.control_plane.aborted_in_pause ? "; only the aborted upgrade is rolled back" : "";
    if (is_paused(*s_.cluster))
      set(api::condition::paused, yes(api::reason::paused, "spec.paused or the annotation endstate.dev/paused says so" + but));
    else if (!status_.control_plane.rotations.empty() && reconcile::find_condition(s_.cluster->status.conditions, api::condition::paused))
      set(api::condition::paused, no(api::reason::progressing));
  }

  bool waits_for_admins() const { return admins_ && admins_->status != ConditionStatus::true_; }
  // Returns whether the last edit of the spec isn't carried out yet. Repairs and renewals that come later don't count.
  bool is_edit_open() const {
    const auto& c = *s_.cluster;
    const auto* before = reconcile::find_condition(c.status.conditions, api::condition::reconciling);
    const bool was_done = c.status.observed_generation == c.metadata.generation && !(before && before->status == ConditionStatus::true_);
    if (!addons_ || (was_done && !is_class_rolling_out(c))) return false;
    const auto* applied = reconcile::find_condition(c.status.conditions, api::condition::addons_ready);
    const bool applying = applied && applied->reason == api::reason::applying_addons;
    return (hosted_ ? hosted_->differs : members_ && members_->upkeep.differs) || !unsettled().empty() || !addons::settings_in_force(c) ||
           applying;
  }

  void machines() {
    const auto& m = *status_.machines;
    const auto text = std::to_string(m.ready_replicas) + " of " + std::to_string(m.replicas) + " machines are Ready";
    set(api::condition::machines_ready, m.ready_replicas == m.replicas ? yes(api::reason::ready, text) : no(api::reason::not_ready, text));
  }

  void warn(const std::optional<HostedLine>& space_low, const std::optional<HostedLine>& encrypted, const std::string& safeguards_off) {
    if (space_low) set(api::condition::etcd_space_low, line(*space_low));
    if (encrypted) set(api::condition::encrypted, line(*encrypted));
    if (!safeguards_off.empty()) set(api::condition::safeguards_off, yes(api::reason::flag_replaced, safeguards_off));
  }

  void undersized() {
    const auto& room = hosted_->lacks_room;
    if (const auto text = lack_of_size(s_); !text.empty())
      set(api::condition::undersized, yes(api::reason::cluster_outgrown, room.empty() ? text : text + "; " + room));
    else if (!room.empty())
      set(api::condition::undersized, yes(api::reason::quota_does_not_fit, room));
  }

  // A cache that is behind doesn't prove that there is no BackupTarget.
  void backup_proven() {
    const auto* old = reconcile::find_condition(s_.cluster->status.conditions, api::condition::backup_proven);
    if (!s_.hosted.backups.proof && !s_.are_members_known) {
      if (old) set(api::condition::backup_proven, {old->status, old->reason, old->message.str()});
    } else if (const auto proof = backup::proof_of(*s_.cluster, s_.hosted.backups)) {
      set(api::condition::backup_proven, proof->holds ? yes(proof->reason, proof->message) : no(proof->reason, proof->message));
    }
  }

  // The condition stays as it is while the API server can't be queried.
  void rights_complete() {
    if (!s_.cluster->spec.control_plane.kubeconfig_secret) return;
    const auto* old = reconcile::find_condition(s_.cluster->status.conditions, api::condition::rights_complete);
    if (rights_.line)
      set(api::condition::rights_complete, line(*rights_.line));
    else if (old)
      set(api::condition::rights_complete, {old->status, old->reason, old->message.str()});
  }

  static ConditionLine line(const HostedLine& from) { return {from.status, from.reason, from.message}; }
  // A Hosted cluster is ready if its components are ready, it can be reached, and there is no serious problem.
  bool is_ready(const ConditionLine& link) const {
    if (deleting() || is_off(s_) || link.status != ConditionStatus::true_ || waits_for_admins()) return false;
    return !hosted_ || (hosted_->control_plane.status == ConditionStatus::true_ && !(hosted_->problem && hosted_->problem->serious));
  }

  void summary(const ConditionLine& link) {
    const auto problem = stalled(link);
    const bool ready = is_ready(link);
    ConditionLine why = link;
    if (link.status == ConditionStatus::true_ && waits_for_admins()) why = line(*admins_);
    if (hosted_ && hosted_->control_plane.status != ConditionStatus::true_) why = line(hosted_->control_plane);
    if (deleting()) why = no(deletion_.reason, deletion_.message);
    if (problem) why = no(problem->reason, problem->message);
    if (ready)
      set(api::condition::ready, yes(api::reason::ready, link.message));
    else
      set(api::condition::ready, {why.status == ConditionStatus::true_ ? ConditionStatus::false_ : why.status, why.reason, why.message});
    const bool moving = hosted_ ? status_.phase == api::ClusterPhase::updating || status_.phase == api::ClusterPhase::rolling_back
                                : !status_.control_plane.wanted_version.empty() && !problem;
    const bool edited = ready && !problem && is_edit_open();
    const auto pools = ready && !problem ? progress_of_pools(s_) : "";
    const bool works = (!ready && !problem) || moving || edited || !pools.empty();
    if (!pools.empty()) why = yes(api::reason::progressing, pools);
    if (edited) why = yes(api::reason::progressing, "the control plane or its add-ons aren't yet as the spec says");
    if (moving) why = yes(api::reason::progressing, "an upgrade is under way: see status.controlPlane.upgradePlan");
    if ((edited || moving) && is_paused(*s_.cluster) && !status_.control_plane.aborted_in_pause)
      why = yes(api::reason::paused, "the Cluster is paused, and the control plane isn't yet as the spec says");
    set(api::condition::reconciling, works ? yes(why.reason, why.message) : no(ready ? Text(api::reason::ready) : why.reason));
    const bool has_rejected = addons_ && !addons_->rejection.empty();
    const bool are_settings_rejected =
        (addons_ && addons_->blames_settings) || (problem && problem->reason == api::reason::settings_rejected);
    status_.class_rollout = class_rollout_of(*s_.cluster, are_settings_rejected, ready && !moving && !is_edit_open(), s_.now);
    set(api::condition::stalled, problem        ? *problem
                                 : has_rejected ? yes(api::reason::addon_rejected, addons_->rejection)
                                 : addons_ && !addons_->unconfirmed.empty()
                                     ? yes(api::reason::addon_deletion_unconfirmed, addons_->unconfirmed)
                                     : no(api::reason::not_stalled));
    if (deleting()) set(api::condition::deleting, yes(deletion_.reason, deletion_.message));
  }

  std::optional<api::BlockedBy> blocked_by(const ConditionLine& link) const {
    api::BlockedBy out;
    if (deleting() && deletion_.stalled) {
      out.kind = deletion_.reason == api::reason::machines_remain ? "Machine" : "Cluster";
      out.name = deletion_.reason == api::reason::machines_remain && !s_.machines.empty() ? s_.machines.front()->metadata.name
                                                                                          : s_.cluster->metadata.name;
      out.reason = deletion_.reason;
      out.message = deletion_.message;
    } else if (!deleting() && is_off(s_)) {
      out.kind = "Cluster";
      out.name = s_.cluster->metadata.name;
      out.reason = api::reason::hosted_control_planes_off;
      out.message = off_text;
    } else if (!deleting() && (hosted_ || hold_ || (wants_permit_ && s_.refused))) {
      if (!hosted_blocked(out)) return std::nullopt;
    } else if (!deleting() && (link.reason == api::reason::secret_not_found || link.reason == api::reason::secret_not_usable)) {
      out.kind = "Secret";
      out.name = s_.cluster->spec.control_plane.kubeconfig_secret->name;
      out.reason = link.reason;
      out.message = cut(link.message, 1024);
    } else {
      return std::nullopt;
    }
    const auto& old = s_.cluster->status.blocked_by;
    const bool same = old && old->kind == out.kind && old->reason == out.reason;
    out.since = same ? old->since : s_.now;
    return out;
  }

  bool hosted_blocked(api::BlockedBy& out) const {
    if (const auto& p = hosted_ ? hosted_->problem : hold_) {
      out.kind = p->kind;
      out.name = p->name;
      out.reason = p->reason;
      out.message = cut(p->message, 1024);
      return true;
    }
    if (!s_.refused || !wants_permit_) return false;
    out.kind = s_.refused->kind;
    out.name = s_.refused->name;
    out.reason = s_.refused->reason;
    out.message = cut(s_.refused->message, 1024);
    return true;
  }

  void set(std::string_view type, const ConditionLine& line) {
    const auto* old = reconcile::find_condition(s_.cluster->status.conditions, type);
    api::Condition c{.type = type,
                     .status = line.status,
                     .reason = line.reason,
                     .message = cut(line.message, 4096),
                     .last_transition_time = old && old->status == line.status ? old->last_transition_time : s_.now,
                     .observed_generation = s_.cluster->metadata.generation};
    reconcile::set_condition(status_.conditions, std::move(c), s_.now);
  }

  const ClusterSnapshot& s_;
  const ClusterDeletionPlan& deletion_;
  const HostedPlan* hosted_;          // null: External, or it is deleted
  const MemberUpgradePlan* members_;  // null: Hosted
  const RightsPlan& rights_;
  const addons::SettingsPlan* addons_;  // null: it is deleted
  const bool wants_permit_;
  const std::optional<HostedLine> admins_;
  std::optional<HostedProblem> hold_;  // of a control plane on machines
  api::ClusterStatus status_;
};

// Returns whether the statuses differ only in counters of machines. Such a change may be written later; everything else is written at once,
// because users and other loops act on it. The admission policies act on whether there are any machines.
bool only_counters(const api::ClusterStatus& a, const api::ClusterStatus& b) {
  const auto has_machines = [](const api::ClusterStatus& s) { return s.machines && s.machines->replicas > 0; };
  if (has_machines(a) != has_machines(b)) return false;
  const auto without_counters = [](const api::ClusterStatus& s) {
    auto copy = s;
    copy.machines.reset();
    std::erase_if(copy.conditions, [](const api::Condition& c) { return c.type == api::condition::machines_ready; });
    return copy;
  };
  return without_counters(a) == without_counters(b);
}

// Returns the part of the status that belongs to this loop. The add-ons, the suspected groups, the turn and what was resolved belong to
// others (controllers/cluster/addons/, controllers/repair/, controllers/channel/ and controllers/topology/).
api::ClusterStatus own_part(api::ClusterStatus status) {
  status.addons.clear();
  status.suspects.clear();
  status.channel.reset();
  status.resolved.reset();
  for (const auto type : {api::condition::addons_ready, api::condition::addons_available, api::condition::addons_restarted,
                          api::condition::kubernetes_service_ready, api::condition::common_fault, api::condition::subscribed})
    std::erase_if(status.conditions, [&](const api::Condition& c) { return c.type == type; });
  // The API server merges the lists of two field managers, possibly in a different order.
  std::sort(status.conditions.begin(), status.conditions.end(), [](const auto& a, const auto& b) { return a.type.view() < b.type.view(); });
  return status;
}

// Reports and locks are parts of the same status. A lock is written under its permit, so other changes of the status are written first, in
// a pass without a permit. Counters wait. The count of a repair is written with its lock, so only repairs that are permitted count.
// So are the settings of add-ons.
void write_status(const ClusterSnapshot& s, api::ClusterStatus status, ClusterPlan& out) {
  const auto& c = *s.cluster;
  const auto before = own_part(c.status);
  const bool locks = !c.metadata.deleting();  // a Teardown ends with its Cluster
  auto uncounted = status;
  uncounted.control_plane.repairs = before.control_plane.repairs;
  if (out.plan.permit && out.plan.permit->component == addons::settings_component)
    uncounted.control_plane.addons = before.control_plane.addons;
  if (locks && out.plan.permit && !only_counters(uncounted, before)) {
    status = std::move(uncounted);
    out.plan.permit.reset();
    std::erase_if(out.plan.actions, [](const reconcile::Action& a) { return a.guarded; });
    // These events are about the actions that have just been dropped.
    std::erase_if(out.plan.events, [](const reconcile::EventNote& e) { return e.action == "Repair" || e.action == "Replace"; });
    reconcile::look_again(out.plan.again, 1s);
  }
  const bool locked = locks && lock_first(c, status, s.now, out.plan);
  const bool changed = !locked && !(status == before);
  out.plan.status = reconcile::new_status(reconcile::kind_of<api::Cluster>, c.metadata, status, changed);
  if (changed && only_counters(status, before)) out.plan.status->settle = settle;
  out.status = std::move(status);
}

// An operator that doesn't run Hosted control planes doesn't watch their Secrets, so the status is the only source.
bool had_kubeconfig(const api::Cluster& c, std::string_view name = "kubeconfig") {
  const auto& all = c.status.control_plane.certificates;
  return std::any_of(all.begin(), all.end(), [&](const api::CertificateStatus& one) { return one.name == name; });
}

// The meta cluster is always connected, so an External Cluster that names no Secret has no connection of its own. A Hosted cluster is
// connected as soon as its kubeconfig exists. It stays connected if that Secret is deleted first (with its namespace), because its machines
// still need the connection. `inner`: it is exposed, and is reached by its inner Service (controllers/cluster/hosted/reach/endpoint.hpp).
reconcile::ConnectionRequest connection_request(const api::Cluster& c, bool has_kubeconfig, bool inner, bool wanted) {
  if (!is_external(c))
    return {.cluster = c.metadata.key().str(),
            .connected = wanted && has_kubeconfig,
            .secret_namespace = c.metadata.name_space,
            .secret_name = c.metadata.name.str() + "-" + std::string(inner ? inner_kubeconfig : "kubeconfig"),
            .issuer_name = c.metadata.name.str() + "-" + std::string(secret_suffix(CaName::cluster))};
  const auto& secret = c.spec.control_plane.kubeconfig_secret;
  return {.cluster = c.metadata.key().str(),
          .connected = wanted && secret.has_value(),
          .secret_namespace = secret ? c.metadata.name_space : Text(),
          .secret_name = secret ? secret->name : Text()};
}
reconcile::ConnectionRequest connection_request(const ClusterSnapshot& s, bool wanted) {
  const bool made = s.hosted_on ? s.hosted.leaves.contains("kubeconfig") : had_kubeconfig(*s.cluster);
  const bool inner = had_kubeconfig(*s.cluster, inner_kubeconfig) ||
                     (s.cluster->spec.control_plane.exposure && s.hosted.leaves.contains(inner_kubeconfig));
  return connection_request(*s.cluster, s.connection.known || made, inner, wanted);
}

reconcile::Action add_finalizer(const api::Cluster& c) {
  return reconcile::write::add_finalizer(reconcile::kind_of<api::Cluster>, c.metadata, api::finalizer::cluster,
                                         "it must not be deleted before what belongs to it");
}

// Its machines need the control plane that a restore has stopped.
ClusterDeletionPlan end_restore_first(const ClusterSnapshot& s) {
  auto held = plan_hosted({.cluster = *s.cluster, .facts = s.hosted, .connection = s.connection, .now = s.now});
  ClusterDeletionPlan out{.actions = std::move(held.actions), .reason = api::reason::restoring, .message = held.control_plane.message};
  out.permit = std::move(held.permit);
  out.waits = true;
  return out;
}

// Schedules the pass in which the current gap is long enough to be written, because no watch event will trigger it. Emits an event if the
// gap is a jump of the clock.
void look_for_gap(const ClusterSnapshot& s, ClusterPlan& out) {
  if (!was_connected(*s.cluster)) return;
  if (const auto wait = until_noted(s.cluster->status.blind, s.sight, s.now))
    reconcile::look_again(out.plan.again, std::chrono::ceil<std::chrono::milliseconds>(*wait) + 1s);  // `now` is in whole seconds
  const bool noted = out.status && out.status->blind.size() != s.cluster->status.blind.size() && !s.sight.seen;
  if (noted && s.sight.cause == reconcile::Sight::Cause::clock_jump)
    out.plan.events.push_back({.warning = true, .reason = api::reason::clock_jump, .action = "Look", .note = Text(s.sight.why)});
}

void plan_while_unresolved(const ClusterSnapshot& s, ClusterPlan& out) {
  const auto& c = *s.cluster;
  auto status = status_while_unresolved(c, c.status, s.now);
  if (!is_external(c) && !s.hosted.synced) out.plan.again = 1s;
  if (!is_external(c) && s.hosted.synced) {
    auto upkeep = plan_upkeep({.cluster = c, .facts = s.hosted, .paused = is_paused(c), .connection = s.connection, .now = s.now});
    out.plan.actions = std::move(upkeep.actions);
    out.plan.queries = std::move(upkeep.queries);
    out.plan.again = upkeep.again;
    status.control_plane = std::move(upkeep.status);
    if (upkeep.backed_up) show_line(c, api::condition::etcd_backed_up, *upkeep.backed_up, s.now, status);
  }
  write_status(s, own_part(std::move(status)), out);
}

}  // namespace

reconcile::ConnectionRequest standby_connection(const api::Cluster& c) {
  // Like the leader, which disconnects a deleted Cluster when it removes its finalizer.
  return connection_request(c, had_kubeconfig(c), had_kubeconfig(c, inner_kubeconfig),
                            !c.metadata.deleting() || c.metadata.has_finalizer(api::finalizer::cluster));
}

ClusterPlan plan_in_full(const ClusterSnapshot& s) {
  ClusterPlan out;
  const auto& meta = s.cluster->metadata;
  const bool ours = meta.has_finalizer(api::finalizer::cluster);
  // Nothing was created yet, and nothing would remove the finalizer.
  if (is_off(s) && !ours && !meta.deleting()) {
    write_status(s, ClusterStatusWriter(s, {}, nullptr, {}).run(), out);
    return out;
  }
  if (!meta.deleting() && !ours) {
    out.plan.actions.push_back(add_finalizer(*s.cluster));
    out.plan.connections.push_back(connection_request(s, true));
    return out;
  }
  if (meta.deleting() && !ours) {  // only another controller's finalizer is left
    out.plan.connections.push_back(connection_request(s, false));
    return out;
  }
  if (!meta.deleting() && !is_off(s) && !is_resolved(*s.cluster)) {
    const auto& resolved = s.cluster->status.resolved;
    if (resolved && resolved->observed_generation == meta.generation) plan_while_unresolved(s, out);
    out.plan.connections.push_back(connection_request(s, true));
    return out;
  }
  if (!is_external(*s.cluster) && s.hosted_on && !s.hosted.synced) {  // the state is unknown, so nothing is changed or reported
    out.plan.again = 1s;
    return out;
  }
  ClusterDeletionPlan deletion;
  if (meta.deleting()) {
    if (!s.fresh) {
      out.plan.again = 1s;
      return out;
    }
    if (is_off(s))
      deletion = {.actions = {}, .reason = api::reason::hosted_control_planes_off, .message = std::string(off_text), .stalled = true};
    else if (!is_paused(*s.cluster))
      deletion = is_held_by_restore(s.hosted) ? end_restore_first(s) : plan_delete(s);
    else
      deletion = {.actions = {}, .reason = api::reason::paused, .message = "it is paused: nothing of it is deleted", .stalled = true};
  }
  out.plan.actions = std::move(deletion.actions);
  out.plan.permit = std::move(deletion.permit);
  if (deletion.waits) out.plan.again = hosted_poll;
  out.plan.connections.push_back(connection_request(s, !deletion.done));
  std::optional<HostedPlan> hosted;
  if (!meta.deleting() && !is_external(*s.cluster) && s.hosted_on) {
    hosted =
        plan_hosted({.cluster = *s.cluster, .facts = s.hosted, .paused = is_paused(*s.cluster), .connection = s.connection, .now = s.now});
    out.plan.actions = std::move(hosted->actions);
    out.plan.permit = hosted->permit;
    out.plan.events = std::move(hosted->events);
    out.plan.queries = std::move(hosted->queries);
    out.plan.again = hosted->again;
    auto admins = plan_admins(s);
    if (admins.action) out.plan.actions.push_back(std::move(*admins.action));
    if (!admins.queries.empty()) reconcile::look_again(out.plan.again, is_paused(*s.cluster) ? hosted_poll : 1000ms);
    for (auto& query : admins.queries) out.plan.queries.push_back(std::move(query));
  }
  std::optional<addons::SettingsPlan> settings;
  if (!meta.deleting() && !is_off(s))
    settings = addons::plan_settings(s, hosted ? hosted->status : s.cluster->status.control_plane, out.plan);
  if (!meta.deleting()) plan_credentials(s, out.plan);
  // No watch event reports changed kubelets, or that a cache is live again.
  if (s.cluster->spec.control_plane.machine_set_ref && (s.cluster->status.phase == api::ClusterPhase::updating || !s.are_members_known))
    reconcile::look_again(out.plan.again, hosted_poll);
  auto asked = rights(s);
  if (asked.query) out.plan.queries.push_back(std::move(*asked.query));
  if (asked.again) reconcile::look_again(out.plan.again, *asked.again);
  auto glass = plan_break_glass(*s.cluster, s.now);
  for (auto& event : glass.events) out.plan.events.push_back(std::move(event));
  if (glass.again) reconcile::look_again(out.plan.again, *glass.again);
  if (!deletion.done) {
    auto members = is_external(*s.cluster) ? std::optional(plan_members(s)) : std::nullopt;
    if (members && s.cluster->spec.control_plane.machine_set_ref && !meta.deleting())
      members->upkeep = plan_member_upkeep(s, members->status, out.plan);
    auto status = ClusterStatusWriter(s, deletion, hosted ? &*hosted : nullptr, asked, members ? &*members : nullptr,
                                      settings ? &*settings : nullptr, out.plan.permit.has_value())
                      .run();
    if (s.rehearse && !meta.deleting()) s.rehearse(s, status.control_plane, out.plan);
    write_status(s, std::move(status), out);
  }
  if (const auto& ends = s.hosted.backups.ends)
    reconcile::look_again(out.plan.again, std::chrono::ceil<std::chrono::milliseconds>(*ends - s.now));
  look_for_gap(s, out);
  return out;
}

reconcile::Plan plan(const ClusterSnapshot& snapshot) {
  auto out = plan_in_full(snapshot).plan;
  out.rest = reconcile::rest_after(snapshot.machines.size());
  return out;
}

}  // namespace endstate::cluster
