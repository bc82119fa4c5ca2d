// Pass is the working state of one plan() call; all parts of the plan share it. Its base, MachineDraft, is what the pass will write and
// report. This header is private to controllers/machine/.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "controllers/common/machine_state.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/machine/input.hpp"

namespace endstate::machine {

namespace reason = api::reason;

struct Gate {
  Text type;
  ConditionStatus status{};
  Text reason, message;
};

inline constexpr std::chrono::seconds node_retry{10};  // after the API server refused a write to the Node

enum class NodeIs : std::uint8_t { absent, ours, foreign };

// How far the host is with its assignment.
struct PackageFacts {
  bool observed = false;  // the agent has seen the newest spec
  bool ready = false;     // and every package is Ready
  Text failed, waiting;   // the first slot that failed; the first that isn't Ready yet
  Text failed_reason, failed_message;
  bool drifted = false;
};

// MachineDraft is what a pass will write and report about its machine: the new status, and the plan.
struct MachineDraft {
  MachineDraft(const api::Machine& of, WallTime time);

  const api::Machine& machine;
  const WallTime now;         // in whole seconds, as the API stores times
  api::MachineStatus status;  // begins as the stored status, but without conditions and blockedBy
  reconcile::Plan out;

  void condition(std::string_view type, ConditionStatus value, std::string_view why, std::string_view message = {});
  void keep_conditions();  // takes over the stored conditions, for a pass that judges few of them
  void block(std::string_view kind, std::string_view name, std::string_view why, std::string_view message);  // sets blockedBy
  void again(std::chrono::nanoseconds wait);  // looks at the machine again after this time; the soonest wins
  void warn(std::string_view why, std::string_view action, const std::string& text);  // adds a Warning event
  void note(std::string_view why, std::string_view action, const std::string& text);  // adds a Normal event
};

struct Pass : MachineDraft {
  explicit Pass(const MachineInput& input);

  const MachineInput& in;
  bool lock_written = false;  // the draft is written as a guarded action, so there is no StatusWrite
  bool is_last = false;       // this pass removes the finalizer, so there will be no object to write a status to
  bool refused_wait = false;  // the guard has refused a moment ago, and isn't asked in this pass
  bool write_now = false;     // the status is written at once, whatever has changed in it
  bool cordons = false;       // a drain wants to cordon the Node, and the status records that
  bool withdraws = false;     // its patch of the assignment only takes requests back
  bool node_kept = false;     // the labels and taints of the Node have been looked at

  // ---- facts (facts.cpp) ----
  std::string revision;                             // the desired one
  const api::HostAssignment* assignment = nullptr;  // the one of this machine
  bool outdated = false;                            // a restore has brought it back, and the host has had a later one
  NodeIs node_is = NodeIs::absent;
  bool in_service = false;  // the Node has been open for pods at least once
  bool orphans = false;     // its deletion gives the node back
  bool resolved = true;     // every package of the spec exists, and has the values of its variables
  std::string_view unresolved_reason;
  std::string unresolved_message;
  bool differs = false;                                // the assignment isn't what the spec asks for
  bool readdresses = false;                            // it differs only by the Host's new address
  api::Disruption disruption = api::Disruption::none;  // of the packages that differ
  bool retry = false;                                  // a user asks to try the failed revision again (annotation endstate.dev/retry)
  PackageFacts packages;
  std::vector<Gate> gates;                                  // plan_gates.cpp
  ConditionStatus gates_status = ConditionStatus::unknown;  // False if one is; else Unknown if one is; else True
  std::size_t worst_gate = 0;                               // index of the worst gate, unless gates_status is True

  // ---- writes ----
  // Asks the guard for a permit. Returns false if it refused a moment ago: blockedBy shows that, and it is asked again later.
  bool ask(reconcile::PermitRequest request);
  // Asks for the permit of an operation that is in progress. It gets the same grant again, which costs nothing.
  bool hold(const api::Operation& op) { return ask(request(operation_name(op), op.revision, permit_number(op))); }
  reconcile::PermitRequest request(std::string_view operation, std::string_view to_revision, std::int64_t attempt) const;
  reconcile::PermitRequest creation_request() const;  // for the next attempt
  void lock();  // writes the draft as the first, guarded action; the actions that the grant permits follow at stage 1
  // Guarded: creates or updates the assignment as the spec asks for.
  void assign(std::uint8_t stage, std::string_view grant, std::optional<std::int64_t> sequence = std::nullopt);
  void release(std::uint8_t stage);  // guarded: ends the assignment, as Released or Orphaned; creates it in that state if it is missing
  void put_assignment(api::HostAssignment a, std::uint8_t stage, std::string why, std::int64_t sequence);
  // Returns a spec.sequence above all known ones. It is the time at least, because nothing else outlives the assignments of a host.
  std::int64_t next_sequence() const;
  void remove(const reconcile::Kind& kind, std::string connection, const reconcile::ObjectMeta& meta, std::uint8_t stage, std::string why);
  void free_host(const api::Host& host, std::uint8_t stage);
  // Makes sure that the claimed Host has our finalizer, and names the grant by which it was claimed. A Host that an older version claimed
  // has no finalizer: it gets one with the next write that touches it. A creation that is tried again has a new grant.
  void keep_claim(std::uint8_t stage, std::string_view grant);
  // Throws if the Host isn't of the machine's namespace, whatever the caches' indexes say: that would be a bug. Called before each write to
  // a Host, and before each write that depends on one.
  void check_namespace(const api::Host& host) const;
  void add_finalizer();
  void accept_retry(std::uint8_t stage);  // removes the annotation when the new attempt is granted, so that it asks for one attempt only
  void drop_finalizer(std::uint8_t stage);

  // ---- questions ----
  const api::Operation* operation(api::OperationType type) const;  // the operation in progress if it is of that type, else null
  bool updating() const { return operation(api::OperationType::update) || operation(api::OperationType::rollback); }
  std::chrono::seconds timeout() const;
  const api::Deletion& limits() const;  // those of the operation in progress if it has any, else those of the spec
  // The one clock of machines (common/elapsed.hpp). Stored times are subtracted nowhere else; hack/checks/seams.sh looks for that.
  std::chrono::microseconds elapsed(WallTime start) const { return endstate::elapsed(start, now, in.gaps); }
  std::chrono::microseconds left(WallTime start, std::chrono::microseconds wait) const { return wait - elapsed(start); }
  // Returns how long the operation still has; 0 or less means that it is late. It is never late in the first 90 s after its cluster came
  // into sight.
  std::chrono::microseconds left(const api::Operation& stored) const;
  std::chrono::microseconds left_of_settling(std::chrono::microseconds left) const;  // `left`, or the rest of these 90 s if that is more
  WallTime blind_since() const;
  // Returns whether the machine is deleted without undoing anything in its cluster, because that is gone or can't be seen. The deletion
  // must be forced, or the Cluster must be gone or being deleted for long enough.
  bool is_abandoned() const;
  // Returns why the deletion is forced (annotation endstate.dev/force-delete of the Machine or of its Cluster), or "" if it isn't.
  std::string_view forced() const;
  bool silent() const { return !in.agent_silence || *in.agent_silence > in.agent_lasts; }
  bool seen() const { return in.cluster && in.sight.seen; }
  // Every machine has these gates, in the order in which judge_gates() adds them. They must not be read before it has run.
  const Gate& packages_ready() const { return gates[1]; }
  const Gate& node_ready() const { return gates[2]; }
  const Gate& worst() const { return gates[worst_gate]; }
  std::string key() const { return machine.metadata.key().str(); }
};

// Returns the error if the guard neither granted nor refused the last request, because it couldn't answer; else null.
const reconcile::Error* guard_failure(const MachineInput& in);

std::int64_t highest_sequence(const api::HostAssignment& a);  // that of its spec, or the one that its agent keeps

// ---- the parts, in the order in which plan() calls them ----

bool has_opened_node(const Pass& p);  // by the Node's mark, even if the status doesn't say so yet
void assess(Pass& p);                 // facts.cpp
void judge_gates(Pass& p);            // plan_gates.cpp: judges the gates, and sets the conditions that other components report
void judge_signs(Pass& p);            // repair/signs.cpp: what is wrong with a machine in service, for its repair
bool same_signs(const std::vector<api::MachineSign>& a, const std::vector<api::MachineSign>& b);

const api::MachinePackageVersion* kubeadm_settings_of(const MachineInput& in);  // null: it has none
bool has_kubeadm(const Pass& p);                                                // facts.cpp: kubeadm has made its node
bool is_adopted(const Pass& p);                                                 // its Node was there before it
bool is_for_adoption(const Pass& p);                                            // the same, or an annotation names such a Node

// facts.cpp: returns HostAssignment.spec.values for the desired packages. Fails if the Cluster doesn't say a value that they use.
Result<reconcile::Labels> package_values(const MachineInput& in);

// validation.cpp
std::optional<Gate> validation_gate(Pass& p);               // after the other gates. nullopt: no check is due
Gate validation_by_job(Pass& p, const std::string& check);  // validation_job.cpp: when the host has passed its own part of that check
void ask_for_validation(Pass& p);                           // when a Repair has ended

// plan_claim.cpp
void plan_claim(Pass& p);
void plan_assign(Pass& p);        // for a host that has no assignment of this machine
bool leave_silent_host(Pass& p);  // returns whether the machine gives its claim up, because no agent has seen it

// plan_update.cpp
bool plan_update(Pass& p);  // returns whether an update is in progress or begins
void end_operation(Pass& p, const api::Operation& op, api::OperationResult result, std::string_view why, std::string_view message);
bool is_late_for_node(const Pass& p, const api::Operation& op);  // the deadline is over, and the Node isn't as desired
void fail_for_node(Pass& p, const api::Operation& op);
bool wants_rollback(const Pass& p);  // the host has another revision than is wanted, and its set takes it back

// reboot/reboot.cpp
bool change_needs_reboot(const Pass& p);  // a package that needs one goes, or the host still owes one
// The host has installed its packages only after their operation had ended. So the reboot needs another one.
bool resumes_reboot(const Pass& p);
bool package_needs_boot(const api::HostAssignment& a);
bool includes_reboot(const Pass& p);  // the work on the present assignment
void assess_reboot(Pass& p);          // a reboot that the agent has given up counts as a package that has failed
void judge_reboot(const Pass& p, Gate& packages);
bool is_reboot_due(const Pass& p);
void ask_for_reboot(Pass& p);              // guarded
bool is_node_of_this_boot(const Pass& p);  // until the kubelet of this boot has reported, the Node shows how it was before

// repair/orders.cpp: carries out the order of the machine's Repair
bool continue_repair(Pass& p);                     // returns whether an order is in progress
bool begin_repair(Pass& p);                        // returns whether an order begins, or ends at once because nobody can carry it out
const api::RepairOrder* due_order(const Pass& p);  // the one that is carried out next, or null
void report_replacement(Pass& p);                  // ReplacementWanted: its Repair asks its set for a machine on another host
void restore_trace(Pass& p);                       // status.repairs gets the open Repair again, if the status was lost
void end_quarantine(Pass& p);                      // takes the Host out of quarantine if the machine isn't replaced after all
// For a machine that is being deleted: quarantines its Host if its Repair suspects that. Returns whether this pass does it.
bool quarantine_on_delete(Pass& p, std::uint8_t stage);
// Guarded; `op` is the machine's lock. If the host hasn't done yet what an order has asked for, it must not do it any more.
void withdraw_requests(Pass& p, const api::Operation& op, std::uint8_t stage);

// plan_info.cpp: informs the host how it reaches its cluster
bool continue_info(Pass& p);  // returns whether such a change is in progress
bool begin_info(Pass& p);     // returns whether such a change begins
void inform_idle(Pass& p);    // informs the host of a machine that does no work: at once, and beside everything else

bool prefetched(Pass& p);  // plan_prefetch.cpp: returns whether the host has the desired artifacts, or has had long enough to fetch them
// As its spec says, but less for patches that change nothing on this host.
api::Disruption disruption_for(const Pass& p, const Package& package);
void plan_settle(Pass& p);  // plan_settle.cpp: no operation but perhaps the creation is in progress: opens and closes the Node
// The same file: while an update or a deletion waits, this opens a Node whose gates are all True.
void open_while_waiting(Pass& p);
void follow_gates_while_waiting(Pass& p);  // opens or closes
bool has_failed(const Pass& p);            // the last operation has left the machine broken at the revision that its host has
std::optional<api::Operation> running_creation(const Pass& p);  // nothing if the host has no assignment yet, or the creation has ended

// plan_delete.cpp
void plan_delete(Pass& p);
void report_deleting(Pass& p, std::string_view waits_for = {});  // sets the phase and the condition of a machine that is being deleted

// plan_drain.cpp, plan_volumes.cpp
bool carries_operator_alone(const Pass& p);  // it is the only member of the meta cluster, so an evicted operator might not come back
bool is_drain_skipped(const Pass& p);        // an annotation asks for that
bool holds_drain(const Pass& p, const api::Operation& op);  // that operation never goes on under pods
bool drain(Pass& p, const api::Operation& op);              // returns whether the drain is over
// Looks once, outside of an operation, with a query of that id. nullopt: the answer isn't there yet.
std::optional<bool> has_pods_to_evict(Pass& p, std::string_view query);
// Returns the beginning of Action::mark for evictions of pods that came back to the node during that operation.
std::string comeback_mark(std::string_view operation, std::string_view controller);
std::optional<api::OnDrainTimeout> on_drain_timeout(const Pass& p);  // the Machine's own, or else its set's
bool goes_with_cluster(const Pass& p);                               // a user deletes its Cluster with all machines
// Names the pods that a drain would have to wait for: "" if there are none, nullopt if they aren't listed yet.
std::optional<std::string> pods_in_the_way(Pass& p, bool unless_evicted);
bool volumes_detached(Pass& p);  // after the drain: returns whether there are no more volumes to wait for

// Returns whether the Host may be freed in this pass: its local volumes are known, and it is marked if it has any.
bool local_volumes_recorded(Pass& p);
// Returns which local volume the host has or may have, in words, or "" if it has none. nullopt: they have been asked for.
std::optional<std::string> local_volume_on_host(Pass& p);

// silence.cpp
inline constexpr std::string_view out_of_service_taint = "node.kubernetes.io/out-of-service";
bool is_switched_off(const Pass& p);  // its BMC has proved that
bool is_known_dead(const Pass& p);    // its Node can't be reached, and that proof or a person says that nothing runs there
bool waits_for_silent_host(Pass& p);  // returns whether its Node must stay, because pods may still run there

// plan_node.cpp
bool unmark_node(Pass& p);  // takes all that is endstate's off a Node that is given back; returns whether there was anything
// Guarded: gives the Node what it lacks of our taint and our cordon.
void close_for_drain(Pass& p, std::uint8_t stage);
void isolate(Pass& p, std::uint8_t stage);                                                    // guarded
void add_taint(Pass& p, const reconcile::Taint& taint, std::uint8_t stage, std::string why);  // guarded
// Removes the taints with that key that are ours. Returns whether this pass does it: not if there are none, or if the API server refused a
// write to the Node a moment ago.
bool remove_taint(Pass& p, std::string_view key, std::string why);
bool has_taint(const Node& node, std::string_view key);
bool isolated_by_us(const Node& node);
bool isolated_by_other(const Node& node);
bool is_open(const Pass& p);  // the Node is ours, marked as this machine's, and has neither our taints nor our cordon
// Brings the Node to the desired state step by step, and reports what the API server refuses. Returns whether pods can come. A Node that is
// isolated for a repair counts as open here, and stays isolated.
bool keep_node(Pass& p);
// Does the same, but returns true only when the Node is completely as desired. An operation ends by that.
bool complete_node(Pass& p);
// Sets the labels and taints of the spec, and a missing providerID, whatever else the machine does or waits for. It opens nothing.
void keep_node_spec(Pass& p);
bool node_follows_spec(const Pass& p);  // the Node has the labels and taints of the spec; true if there is no Node
void close_node(Pass& p);               // guarded
bool node_waits(Pass& p);  // returns whether the API server refused a write to the Node a moment ago; reports it until it is tried again
// Returns why the Node can't be brought to the desired state: the API server refuses it, or another component has set such a taint. Returns
// null if neither is known. Call it after complete_node() or node_waits().
const api::BlockedBy* node_refusal(const Pass& p);

// repair/fence.cpp
bool is_isolated_for_repair(const Pass& p);  // the machine's Repair wants no new pods on the Node, or has just had them evicted
bool isolate_for_repair(Pass& p);            // guarded; returns whether this pass closes the Node
void report_isolation(Pass& p);              // the condition Isolated, by which the step Isolate ends
// By the taint node.kubernetes.io/out-of-service, Kubernetes deletes the pods of a host that is off and detaches their volumes.
bool enter_out_of_service(Pass& p, const api::Operation& op);  // guarded; returns whether the Node has the taint
bool leave_out_of_service(Pass& p);                            // returns whether this pass removes it, because the host isn't off for long

// node_owned.cpp
api::OwnedNodeParts owned_parts(const Pass& p);        // the labels and taints on the Node that are recorded as ours
bool record_owned(Pass& p);                            // records them in the draft; returns whether the stored status has the same record
bool keep_record(Pass& p, api::OwnedNodeParts parts);  // the same for these parts
// The same for one more taint, which isn't in the spec.
bool record_taint(Pass& p, std::string_view key, api::TaintEffect effect);
bool owns_taint(const Pass& p, std::string_view key, std::string_view effect);  // whether the stored status records it as ours
reconcile::Labels wanted_labels(const Pass& p);
const api::NodeTaint* wanted_taint(const Pass& p, std::string_view key, std::string_view effect);
std::vector<const reconcile::Taint*> contested_taints(const Pass& p);  // taints that the spec has with another value, and that aren't ours

// outside/cordon.cpp
bool cordoned_by_us(const Node& node);
bool has_cordon_mark(const Node& node);  // we have cordoned it, but somebody may have uncordoned it since
// Adds our cordon to the patch if the Node has none. Until that is recorded in the status, it only asks for the record.
void put_cordon(Pass& p, reconcile::JsonPatch& patch);
void put_uncordon(const Node& node, reconcile::JsonPatch& patch);  // adds the removal of our cordon and its mark, if there are any
void show_cordon(Pass& p);                                         // sets status.owned.cordon and the condition Cordoned

// outside/maintenance.cpp
std::string maintenance_of(const MachineInput& in);  // returns a message; "" if there is none, or the machine is being deleted
// Returns a write to the Host that must come before any other of the machine, also during a pause; usually there is none.
std::optional<reconcile::Action> note_maintenance(const MachineInput& in);
bool wants_maintenance_drain(const Pass& p);
bool continue_maintenance(Pass& p);  // returns whether its drain is in progress
bool begin_maintenance(Pass& p);     // returns whether its drain begins, or waits for a permit
void show_maintenance(Pass& p);      // sets the condition Maintenance
inline bool stays_isolated(const Pass& p) { return is_isolated_for_repair(p) || wants_maintenance_drain(p); }

// outside/edits.cpp
void assess_address(Pass& p);  // a new address of the Host makes the assignment differ
void show_edits(Pass& p);      // sets the condition EditApplied

// outside/pause.cpp
bool is_withheld(Pass& p, api::OperationType type);  // its set or its Host doesn't allow that operation now; blockedBy says why
std::string who_pauses(const MachineInput& in);      // returns a message; "" if the machine isn't paused
void show_paused_work(Pass& p);                      // keeps the conditions, but doesn't show work as done that waits for the pause
// The clocks of an operation stand still during a pause. After one, this returns an input in which its times are moved by that much.
std::optional<MachineInput> after_pause(const MachineInput& in);

// outside/timeouts.cpp
void set_deadline(const Pass& p, api::Operation& op);  // of an update, a rollback or a deletion that begins
void follow_timeouts(Pass& p);                         // moves that deadline in the draft if a timeout has changed

// outside/restore.cpp
bool is_outdated(const Pass& p);
bool can_restore(const Pass& p);        // what the host has is known and can be assigned again, and no update is about to replace it
void restore_assignment(Pass& p);       // guarded
bool has_restored_node(const Pass& p);  // that of an earlier machine of its host
void remove_restored_node(Pass& p);     // guarded; only if the pass does nothing else, because it has one permit
void number_patches(Pass& p);           // raises spec.sequence in the patches that this pass has planned for the assignment

// plan_status.cpp
void finish_status(Pass& p);                          // sets Ready, Reconciling, Stalled and the packages
std::chrono::milliseconds settle_for(const Pass& p);  // how long a changed status must stay the same before it is written

inline constexpr std::string_view isolated_value = "machine";  // value of our taint endstate.dev/isolated: it names who closed the node

// ---- numbers.cpp ----
// Returns an operation that begins now, with an id that this Machine has never had.
api::Operation next_operation(const Pass& p, api::OperationType type, std::string_view owner, std::string_view revision);
std::int64_t creation_attempt(const Pass& p);  // of the creation that runs, or of the next one if that has ended

}  // namespace endstate::machine
