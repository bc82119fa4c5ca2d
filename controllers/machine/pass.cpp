#include "controllers/machine/pass.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/prefetch.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_permit.hpp"
#include "controllers/common/maintenances.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/kubeadm_layout.hpp"

namespace endstate::machine {

using reconcile::Action, reconcile::encode, reconcile::Kind, reconcile::kind_of, reconcile::MergePatch;
namespace write = reconcile::write;

// ---- the draft ----

MachineDraft::MachineDraft(const api::Machine& of, WallTime time) : machine(of), now(time), status(of.status) {
  status.conditions.clear();
  status.blocked_by.reset();
  status.observed_generation = machine.metadata.generation;
}

void MachineDraft::condition(std::string_view type, ConditionStatus value, std::string_view why, std::string_view message) {
  Condition c{.type = type, .status = value, .reason = why, .message = message, .last_transition_time = now, .observed_generation = {}};
  c.observed_generation = machine.metadata.generation;
  // It is no transition that the cluster couldn't be seen for a while: a machine that was Ready before that and is Ready after it has been
  // Ready all the time.
  const auto unseen = [](ConditionStatus s, std::string_view r) { return s == ConditionStatus::unknown && r == reason::connection_lost; };
  if (const auto* old = find_condition(machine.status.conditions, type);
      old && (old->status == value || unseen(value, why) || (unseen(old->status, old->reason) && value == ConditionStatus::true_)))
    c.last_transition_time = old->last_transition_time;
  auto& all = status.conditions;
  const auto at = std::lower_bound(all.begin(), all.end(), type, [](const Condition& a, std::string_view b) { return a.type.view() < b; });
  if (at != all.end() && at->type == type)
    *at = std::move(c);
  else if (all.size() < max_conditions)
    all.insert(at, std::move(c));
}

void MachineDraft::keep_conditions() { status.conditions = machine.status.conditions; }

void MachineDraft::block(std::string_view kind, std::string_view name, std::string_view why, std::string_view message) {
  api::BlockedBy b{.kind = kind, .name = name, .reason = why, .message = cut(message, 1024), .since = now};
  if (const auto& old = machine.status.blocked_by; old && old->kind == b.kind && old->name == b.name && old->reason == b.reason)
    b.since = old->since;
  status.blocked_by = std::move(b);
}

void MachineDraft::again(std::chrono::nanoseconds wait) {
  reconcile::look_again(out.again, std::max(std::chrono::ceil<std::chrono::milliseconds>(wait), std::chrono::milliseconds(10)));
}

void MachineDraft::warn(std::string_view why, std::string_view action, const std::string& text) {
  out.events.push_back({.warning = true, .reason = why, .action = action, .note = text, .regarding = {}});
}
void MachineDraft::note(std::string_view why, std::string_view action, const std::string& text) {
  out.events.push_back({.warning = false, .reason = why, .action = action, .note = text, .regarding = {}});
}

// ---- the guard ----

Pass::Pass(const MachineInput& input) : MachineDraft(*input.machine, std::chrono::floor<std::chrono::seconds>(input.now.wall)), in(input) {
  if (in.refused) refused_wait = in.now.mono < in.refused_at + in.refused->retry_after;
}

reconcile::PermitRequest Pass::request(std::string_view operation, std::string_view to_revision, std::int64_t attempt) const {
  const auto& host = in.host ? in.host : in.candidate;
  auto permit = machine_permit(machine, host.get(), operation, to_revision, attempt, now);
  permit.forced = !forced().empty() && machine.metadata.deleting();
  if (in.set && operation == api::operation::machine_delete) permit.way_back = deletes_on_way_back(*in.set, machine);
  if (in.set && operation == api::operation::machine_create && !in_service) permit.way_back = is_created_on_way_back(machine);
  permit.lasts = timeout() + drain_timeout(machine.spec.deletion) + std::chrono::seconds(600);
  if (disruption >= api::Disruption::reboot_if_needed) permit.lasts += timeout();
  return permit;
}

reconcile::PermitRequest Pass::creation_request() const { return request(api::operation::machine_create, {}, creation_attempt(*this)); }

// Such an error is in no Memory::refused, only among the failures of the last pass.
const reconcile::Error* guard_failure(const MachineInput& in) {
  for (const auto& f : in.failures)
    if (!f.resource) return &f.error;
  return nullptr;
}

bool Pass::ask(reconcile::PermitRequest wanted) {
  if (const auto* error = guard_failure(in)) {
    block("GuardLedger", machine.spec.cluster_name, reason::unknown, "the guard can't answer: " + error->message);
    const auto& shown = machine.status.blocked_by;
    if (!shown || !(shown->kind == "GuardLedger") || !(shown->reason == reason::unknown)) {
      write_now = true;  // this pass only reports it, since a pass that asks for a permit writes its status together with what is granted
      again(refusal_settle);
      return false;
    }
  }
  // The last refusal is shown as long as the plan still needs a permit, so that users see what a machine waits for.
  if (in.refused) block(in.refused->kind, in.refused->name, in.refused->reason, in.refused->message);
  if (refused_wait) {
    again(in.refused_at + in.refused->retry_after - in.now.mono);
    return false;
  }
  out.permit = std::move(wanted);
  return true;
}

void Pass::lock() {
  lock_written = true;
  status.blocked_by.reset();
}

// ---- writes ----

namespace {

api::ResolvedPackage resolve(const Package& package, const MachineInput& in) {
  api::ResolvedPackage r;
  r.name = package.slot;
  r.spec.raw = encode(package.version->spec);
  r.version = {package.name, api::identity_of(package.version->metadata), reconcile::hash_of(r.spec.raw)};
  if (const auto* settings = kubeadm_settings_of(in)) r.spec.raw = encode(fitted_to_node(*package.version, settings));
  return r;
}

}  // namespace

void Pass::check_namespace(const api::Host& host) const {
  const auto& own = machine.metadata;
  const bool mine = host.spec.consumer_ref ? belongs_to(host, machine) : host.metadata.name_space == own.name_space;
  if (!mine) throw std::logic_error("Host " + host.metadata.key().str() + " is no Host for Machine " + own.key().str());
}

void Pass::assign(std::uint8_t stage, std::string_view grant, std::optional<std::int64_t> sequence) {
  const api::Host& host = *(in.host ? in.host : in.candidate);
  check_namespace(host);
  api::HostAssignment a;
  if (assignment) a = *assignment;
  if ((!assignment || outdated) && in.cluster_info) a.spec.cluster_info = *in.cluster_info;  // otherwise plan_info.cpp changes it
  if (outdated) a.spec.requests.clear();
  if (!assignment && !in_service && !is_for_adoption(*this)) a.metadata.annotations.set(api::validation::annotation, "as a new host");
  std::erase_if(a.spec.requests.edit(), [&](const auto& r) { return r.id == a.spec.grant_id; });  // the reboot for the former packages
  a.spec.state = api::AssignmentState::active;
  a.spec.node_name = node_name_of(host);
  a.spec.revision = revision;
  a.spec.grant_id = grant;
  a.spec.packages.clear();
  for (const Package& package : in.packages) a.spec.packages.push_back(resolve(package, in));
  a.spec.values = package_values(in).value();  // assess() has found them: the packages are `resolved`
  put_assignment(std::move(a), stage, "assign revision " + revision + " to host " + host.metadata.name.str(),
                 sequence.value_or(next_sequence()));
}

// The Host on which the machine runs or ran: the claimed one, else the one in its status.
namespace {
Text host_uid_of(const MachineInput& in) {
  if (in.host) return api::identity_of(in.host->metadata);
  return in.candidate ? api::identity_of(in.candidate->metadata) : in.machine->status.host_ref ? in.machine->status.host_ref->uid : Text();
}
}  // namespace

void Pass::release(std::uint8_t stage) {
  api::HostAssignment a;
  if (assignment) a = *assignment;
  a.spec.state = orphans ? api::AssignmentState::orphaned : api::AssignmentState::released;
  a.spec.packages.clear();
  a.spec.files.clear();
  a.spec.values = {};
  a.spec.requests.clear();
  if (!assignment) {
    a.spec.node_name = in.host ? node_name_of(*in.host) : status.host_ref->name;
    a.spec.revision = revision;
  }
  const std::string why =
      (orphans ? "stop managing " : "undo what was installed on ") + (in.host ? in.host->metadata.name.str() : a.spec.node_name.str());
  put_assignment(std::move(a), stage, why, next_sequence());
}

std::int64_t Pass::next_sequence() const {
  auto highest = machine.status.assignment_sequence.value_or(0);
  if (assignment) highest = std::max(highest, highest_sequence(*assignment));
  return std::max(highest + 1, std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count());
}

void Pass::put_assignment(api::HostAssignment a, std::uint8_t stage, std::string why, std::int64_t sequence) {
  a.status = {};
  a.spec.sequence = sequence;
  if (!assignment) a.metadata.name = host_uid_of(in);
  a.metadata.labels.set(api::label::cluster_name, machine.spec.cluster_name);
  a.metadata.annotations.set(api::annotation::machine, key());
  a.metadata.annotations.erase(api::prefetch::annotation);  // the host fetches what it is assigned anyway
  a.spec.machine_uid = api::identity_of(machine.metadata);
  if (const auto& host = in.host ? in.host : in.candidate; host) a.spec.identity = host->status.identity;  // who may report
  // Its name is the host's uid. So if a create is repeated, the object that exists is the one of the first try.
  write::Operation operation = assignment ? write::Operation(write::Update{a}) : write::Create{a, true};
  Action action = write::on(kind_of<api::HostAssignment>, a.metadata, std::move(operation), std::move(why));
  action.cluster = in.connection;
  action.stage = stage;
  action.guarded = true;  // what a host may do is never changed without a permit
  out.actions.push_back(std::move(action));
}

void Pass::remove(const Kind& kind, std::string connection, const reconcile::ObjectMeta& meta, std::uint8_t stage, std::string why) {
  Action action = write::remove(kind, meta, std::move(why));
  action.cluster = std::move(connection);
  action.stage = stage;
  out.actions.push_back(std::move(action));
}

void Pass::free_host(const api::Host& host, std::uint8_t stage) {
  check_namespace(host);
  std::vector<Text> finalizers = host.metadata.finalizers;
  std::erase(finalizers, Text(api::finalizer::claimed));
  MergePatch changes;
  changes.remove({"metadata", "labels", std::string(api::label::cluster_name)})
      .remove({"metadata", "labels", std::string(api::label::set_name)})
      .remove({"metadata", "annotations", std::string(api::annotation::grant)})
      .set({"metadata", "finalizers"}, std::move(finalizers))
      .remove({"spec", "consumerRef"});
  if (orphans) put_maintenance(changes, host, {.reason = api::kubeadm::given_back, .owner = "endstate", .drain = false});
  Action action = write::patch(kind_of<api::Host>, host.metadata, std::move(changes), "free host " + host.metadata.name.str());
  action.stage = stage;
  out.actions.push_back(std::move(action));
}

void Pass::keep_claim(std::uint8_t stage, std::string_view grant) {
  if (!in.host) return;
  const auto& meta = in.host->metadata;
  check_namespace(*in.host);
  // The API server accepts no new finalizers for an object that is being deleted.
  const bool unheld = !meta.has_finalizer(api::finalizer::claimed) && !meta.deleting();
  const bool unnamed = !grant.empty() && !(meta.annotations.get(api::annotation::grant) == grant);
  if (!unheld && !unnamed) return;
  MergePatch changes;
  if (unheld) {
    auto finalizers = meta.finalizers;
    finalizers.push_back(api::finalizer::claimed);
    changes.set({"metadata", "finalizers"}, std::move(finalizers));
  }
  if (unnamed) changes.set({"metadata", "annotations", std::string(api::annotation::grant)}, grant);
  Action action = write::patch(kind_of<api::Host>, meta, std::move(changes), "hold host " + meta.name.str() + " while it is claimed");
  action.stage = stage;
  action.guarded = unnamed;  // with the name of the grant it is a lock
  out.actions.push_back(std::move(action));
}

void Pass::add_finalizer() {
  out.actions.push_back(
      write::add_finalizer(kind_of<api::Machine>, machine.metadata, api::finalizer::machine, "clean up before it is deleted"));
}

void Pass::accept_retry(std::uint8_t stage) {
  if (!retry) return;
  Action action = write::annotate(kind_of<api::Machine>, machine.metadata, api::annotation::retry, {}, "the retry is accepted");
  action.resource_version = {};  // the lock, which is written before it, changes the version
  action.stage = stage;
  action.guarded = true;
  out.actions.push_back(std::move(action));
}

void Pass::drop_finalizer(std::uint8_t stage) {
  if (!machine.metadata.has_finalizer(api::finalizer::machine)) return;
  is_last = true;
  out.actions.push_back(write::remove_finalizer(kind_of<api::Machine>, machine.metadata, api::finalizer::machine, "nothing of it is left"));
  out.actions.back().stage = stage;
}

// The agent's number is bounded, so that a wrong report can't overflow the next one.
std::int64_t highest_sequence(const api::HostAssignment& a) {
  constexpr std::int64_t max_sequence = std::int64_t{1} << 52;
  return std::max(a.spec.sequence.value_or(0), a.status.kept ? std::min(a.status.kept->sequence, max_sequence) : 0);
}

// ---- questions ----

const api::Operation* Pass::operation(api::OperationType type) const {
  const auto& op = machine.status.operation;
  return op && op->type == type ? &*op : nullptr;
}

std::chrono::seconds Pass::timeout() const {
  const auto text = machine.metadata.annotations.get(api::annotation::operation_timeout);
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (!text.empty() && error == std::errc() && end == text.data() + text.size())
    return std::chrono::seconds(std::clamp<std::int64_t>(value, 30, 604'800));  // the bounds of machineTimeoutSeconds
  return in.set ? machine_timeout(in.set->spec.rollout) : default_timeout;
}

const api::Deletion& Pass::limits() const {
  return status.operation && status.operation->limits ? *status.operation->limits : machine.spec.deletion;
}

std::chrono::microseconds Pass::left_of_settling(std::chrono::microseconds left) const {
  if (!in.sight.seen || in.sight.since == WallTime{}) return left;
  return std::max<std::chrono::microseconds>(left, sight_settle - (now - std::min(in.sight.since, now)));
}
std::chrono::microseconds Pass::left(const api::Operation& stored) const {
  const auto& op = status.operation && status.operation->id == stored.id ? *status.operation : stored;  // the draft has present timeouts
  return left_of_settling(left(op.start_time, op.deadline - op.start_time));
}

// This process knows since when it can't see the cluster, or an earlier one has stored it. If the cluster was never seen, its condition
// Connected has the time.
WallTime Pass::blind_since() const {
  if (!in.cluster) return now;
  if (in.sight.since != WallTime{}) return in.sight.since;
  for (const auto& gap : in.cluster->status.blind)
    if (gap.end_time == WallTime{}) return gap.start_time;
  const auto* connected = find_condition(in.cluster->status.conditions, api::condition::connected);
  return connected && connected->status != ConditionStatus::true_ ? connected->last_transition_time : now;
}

bool Pass::is_abandoned() const {
  if (!machine.metadata.deleting() || seen()) return false;
  if (!forced().empty()) return true;
  if (in.cluster && !in.cluster->metadata.deleting()) return false;
  WallTime since = *machine.metadata.deletion_timestamp;
  if (in.cluster) since = std::max(since, *in.cluster->metadata.deletion_timestamp);
  return now >= since + abandon_after;  // by the wall clock, since elapsed() stands still while the cluster can't be seen
}

std::string_view Pass::forced() const {
  const auto own = machine.metadata.annotations.get(api::annotation::force_delete);
  return own.empty() && in.cluster ? in.cluster->metadata.annotations.get(api::annotation::force_delete) : own;
}

}  // namespace endstate::machine
