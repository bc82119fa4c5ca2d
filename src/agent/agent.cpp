#include "src/agent/agent.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "apis/v1alpha1/log_request.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/agent/types/backoff.hpp"

namespace endstate::agent {
namespace {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Level, reconcile::Verb;

constexpr std::string_view free_disk_key = "endstate.dev/free-disk";
constexpr auto echo_lasts = 10s;          // from a report until the watch has shown it
constexpr int max_rounds_in_a_row = 500;  // an assignment of 32 packages needs far fewer rounds without a pause

reconcile::ReflectorOptions own_assignment(const Text& uid) {
  return {.selector = "fieldSelector=" + reconcile::percent_encode("metadata.name=" + uid.str())};
}

// If the annotation can't be read, it is ignored: prefetching is a hint, and without it a change is delayed by some minutes at most.
std::optional<api::Prefetch> prefetch_of(const api::HostAssignment& assignment) {
  const auto text = assignment.metadata.annotations.get(api::prefetch::annotation);
  if (text.empty()) return std::nullopt;
  reconcile::Pool pool;
  auto prefetch = reconcile::decode<api::Prefetch>(text, pool);
  return prefetch ? std::optional(std::move(*prefetch)) : std::nullopt;
}

Order order_in(const api::HostAssignment& assignment) {
  return {.uid = assignment.metadata.uid,
          .generation = assignment.metadata.generation.value_or(0),
          .spec = assignment.spec,
          .prefetch = prefetch_of(assignment),
          .created = assignment.metadata.creation_timestamp.value_or(WallTime()),
          .host = assignment.metadata.name,
          .validation = assignment.metadata.annotations.get(api::validation::annotation)};
}

reconcile::Condition not_workable(const Error& error) {
  return {.type = "HostWorkable",
          .status = reconcile::ConditionStatus::false_,
          .reason = "HostNotWorkable",
          .message = reconcile::cut(error.message, 1000)};
}

}  // namespace

HostAgent::HostAgent(reconcile::Env& env, Engine& engine, AgentOptions options, reconcile::Log log, Emit emit)
    : env_(env),
      engine_(engine),
      options_(std::move(options)),
      log_(std::move(log)),
      emit_(std::move(emit)),
      store_(reconcile::kind_of<api::HostAssignment>, pool_,
             [this](const reconcile::Ref<void>&, const reconcile::Ref<void>& after) {
               on_assignment(static_cast<const api::HostAssignment*>(after.get()));
             }),
      left_(env.now().mono),
      lease_(env,
             {.host_uid = options_.host_uid,
              .identity = options_.identity,
              .period = options_.lease_period,
              .measured_clock = [this](auto ahead) { engine_.measured_clock(ahead); }},
             log_) {}

void HostAgent::start() { work(); }

void HostAgent::follow() {
  reconcile::ReflectorHooks hooks;
  hooks.relisted = [this] {
    if (!assigned_) withdraw();
  };
  reflector_ = std::make_unique<reconcile::Reflector>(env_, store_, pool_, own_assignment(options_.host_uid), std::move(hooks), log_);
  reflector_->start();
}

void HostAgent::leave() {
  if (reflector_) left_ = env_.now().mono;
  reflector_.reset();
  store_.replace(reconcile::Store::Batch(store_));
  report_call_.reset();
  report_timer_.reset();
}

std::chrono::nanoseconds HostAgent::silence() const {
  const auto now = env_.now().mono;
  return reflector_ ? reflector_->lag(now) : now - left_;
}

// ---- the HostAssignment ----

void HostAgent::on_assignment(const api::HostAssignment* assignment) {
  if (assignment == nullptr) {  // there is nothing to report to; the host stays as it is
    log_(Level::warning, "the HostAssignment is gone: the host is kept as it is", {});
    assigned_ = false;
    not_passed_.reset();
    reported_.clear();
    lease_.let_go();
    if (reflector_) withdraw();  // leave() learns nothing about it
    return;
  }
  if (assignment->metadata.name != options_.host_uid) return;
  const bool fresh = !assigned_ || assignment->metadata.uid != assignment_uid_;
  assigned_ = true;
  assignment_uid_ = assignment->metadata.uid;
  auto order = order_in(*assignment);
  // A restore of etcd brings back an earlier report, too, even if the spec is the same.
  const bool went_back = order_ && precedes(order, *order_);
  if (fresh || went_back || (!report_call_ && env_.now().mono >= echoes_until_)) reported_ = reconcile::encode(assignment->status);
  if (fresh) {
    if (!has_status_) take_up(assignment->status);
    lease_.hold(assignment_uid_, assignment->status.agent.has_value());
  }
  logs_.follow(assignment->metadata.annotations.get(api::logs::request));
  const bool is_known = !std::exchange(withdrawn_, false) && order_ == order;
  order_ = std::move(order);
  pass_on(*assignment);
  if (is_known) return;
  secrets_.follow(order_->spec);
  log_(Level::info, "ordered",
       {{"revision", order_->spec.revision.str()},
        {"generation", std::to_string(order_->generation)},
        {"state", std::string(reconcile::name_of(order_->spec.state))},
        {"packages", std::to_string(order_->spec.packages.size())}});
  work();
}

void HostAgent::withdraw() {
  if (!std::exchange(withdrawn_, true)) work();
}

// An earlier HostAssignment has an earlier address and CA of the cluster. Only the journal says whether it is one, and the engine's first
// round reads that.
void HostAgent::pass_on(const api::HostAssignment& assignment) {
  if (rounds_ == 0)
    not_passed_ = assignment;
  else if (options_.assigned && !(followed_ && precedes(*order_, *followed_)))
    options_.assigned(assignment);
}

// Continues with the status that an earlier agent has reported, until this agent has a report of its own.
void HostAgent::take_up(const api::HostAssignmentStatus& status) {
  status_ = status;
  const auto free = status.capacity.get(free_disk_key);
  std::from_chars(free.data(), free.data() + free.size(), reported_free_);
}

// ---- the work ----

void HostAgent::work() {
  if (working_) {
    work_again_ = true;
    return;
  }
  working_ = true;
  work_again_ = false;
  next_round_.reset();
  // Only the worker may use the engine until on_round() is called.
  job_ = env_.compute(
      [this, order = order_, now = env_.now(), secrets = secrets_.contents(), withdrawn = withdrawn_]() -> std::function<void()> {
        auto round = std::make_shared<Round>(engine_.round(order, now, *secrets, withdrawn));
        return [this, round] { on_round(std::move(*round)); };
      });
}

void HostAgent::on_round(Round round) {
  const auto done = std::move(job_);  // on_round() may be running inside this job: it must live until the end
  working_ = false;
  ++rounds_;
  if (round.order) followed_ = round.order;
  if (const auto waiting = std::exchange(not_passed_, std::nullopt)) pass_on(*waiting);
  if (round.error) {
    if (last_error_ != round.error->message) log_(Level::error, "the host can't be worked on", {{"error", round.error->message}});
    last_error_ = round.error->message;
  } else {
    last_error_.clear();
  }
  if (round.did && round.plan.step)
    log_(Level::info, "did",
         {{"step", std::to_string(static_cast<int>(round.plan.step->what))},
          {"slot", round.plan.step->slot.str()},
          {"why", round.plan.step->why}});
  for (const auto& event : round.events) {
    log_(event.warning ? Level::warning : Level::info, event.note, {{"reason", event.reason}});
    if (emit_ && assigned_) emit_(event, assignment_uid_);
  }
  if (round.ignored && !status_.kept)
    log_(Level::warning, "the HostAssignment is older than the one that was followed, as after a restore: the host is kept as it is", {});
  if (round.begin_again && options_.begin_again) {
    log_(Level::info, "another version of the agent takes over", {});
    return options_.begin_again();
  }
  if (round.health) {
    round.health->crashes = options_.crashes;
    health_ = reconcile::encode(*round.health);
    lease_.report(health_);
  }
  make_report(round);
  const bool rests = !round.did && (rounds_in_a_row_ > 0 || !rested_);
  rounds_in_a_row_ = round.did ? rounds_in_a_row_ + 1 : 0;
  const bool restless = rounds_in_a_row_ >= max_rounds_in_a_row;
  if (work_again_ || (round.did && !restless)) return work();
  if (restless) round.plan.again = env_.now().mono + 1s;  // a loop without progress must not use up a CPU
  if (rests && options_.watch) options_.watch(engine_.owned_paths());
  if (rests && options_.idle) options_.idle();
  rested_ = rested_ || rests;
  next_round_ = env_.at(std::max(round.plan.again, env_.now().mono + 100ms), [this] { work(); });
}

// ---- the report ----

// Returns the free space to report. The value changes only when the free space has changed by an eighth: otherwise every container that
// writes a log would cause a report.
std::string HostAgent::free_disk(std::uint64_t bytes) {
  const auto changed = bytes > reported_free_ ? bytes - reported_free_ : reported_free_ - bytes;
  if (changed > reported_free_ / 8) reported_free_ = bytes;
  return std::to_string(reported_free_);
}

void HostAgent::make_report(const Round& round) {
  const auto now = env_.now().wall;
  if (round.error) {
    // The reported states of packages stay as they are last known. The condition says that the agent can't work on the host.
    has_status_ = has_status_ || assigned_;
    reconcile::set_condition(status_.conditions, not_workable(*round.error), now);
    return send_report();
  }
  if (!round.order) return;
  const auto types = [&](std::string_view type) {
    return std::any_of(round.plan.conditions.begin(), round.plan.conditions.end(), [&](const auto& c) { return c.type == type; });
  };
  std::erase_if(status_.conditions, [&](const auto& c) { return !types(c.type); });
  for (auto c : round.plan.conditions) reconcile::set_condition(status_.conditions, std::move(c), now);
  const Order& read = round.ignored ? *round.ignored : *round.order;
  status_.observed_generation = read.generation;
  status_.kept.reset();
  if (round.ignored)
    status_.kept = {.sequence = std::max(round.order->spec.sequence.value_or(0), read.spec.sequence.value_or(0)),
                    .machine_uid = round.machine_uid};
  status_.observed_revision = round.order->spec.revision;
  status_.observed_prefetch = round.order->prefetch ? round.order->prefetch->id : Text();
  status_.packages = round.plan.packages;
  status_.requests = round.plan.requests;
  status_.agent = api::Agent{.version = Text(options_.version),
                             .boot_id = Text(round.boot_id),
                             .system_uuid = Text(options_.system.uuid),
                             .kernel_version = Text(options_.system.kernel)};
  if (options_.first_to_expire) status_.agent->certificate = options_.first_to_expire();
  status_.capacity = options_.capacity;
  status_.capacity.set(free_disk_key, Text(free_disk(round.free_bytes)));
  has_status_ = read.uid == assignment_uid_;
  send_report();
}

void HostAgent::report_cluster_info(const api::ClusterInfoReport& info) {
  status_.cluster_info = info;
  send_report();
}

void HostAgent::send_report() {
  if (!assigned_ || !has_status_ || report_call_ || report_timer_) return;
  // The text is compared, and kept as what the API server then has.
  auto status = reconcile::encode(status_);
  if (status == reported_) return engine_.confirm();
  api::HostAssignment report;
  report.metadata.name = options_.host_uid;
  report.metadata.uid = assignment_uid_;
  report.status = status_;
  Call call{.verb = Verb::apply,
            .resource = &reconcile::resource_of<api::HostAssignment>,
            .name = options_.host_uid.str(),
            .subresource = "status",
            .query = reconcile::apply_query(field_manager),
            .body = reconcile::encode_object("endstate.dev/v1alpha1", "HostAssignment", reconcile::type_of<api::HostAssignment>, &report,
                                             "spec")};
  sending_ = std::move(status);
  report_call_ = env_.call(
      std::move(call), [](std::string_view) {},
      [this](const Result<void>& result) {
        const auto done = std::move(report_call_);
        if (result) {
          engine_.confirm();  // the agent can read its HostAssignment and report, which is all that a new version must prove
          reported_ = sending_;
          echoes_until_ = env_.now().mono + echo_lasts;
          report_failures_ = 0;
          return send_report();
        }
        ++report_failures_;
        if (report_failures_ == 1) log_(Level::warning, "the report was not accepted", {{"error", result.error().message}});
        const auto wait = backoff(report_failures_, 1s, 60s);
        report_timer_ = env_.at(env_.now().mono + jitter(env_, wait, wait * 5 / 4), [this] {
          const auto over = std::move(report_timer_);
          send_report();
        });
      });
}

}  // namespace endstate::agent
