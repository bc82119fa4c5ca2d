#include "src/agent/identity/agent_lease.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/log_request.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/agent/types/backoff.hpp"

namespace endstate::agent {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Level, reconcile::Result, reconcile::Verb;

namespace {

struct LeaseWrite {
  Text manager;
  std::optional<reconcile::WallTime> time;
};
consteval auto describe(const LeaseWrite*) {
  return object("An entry of managedFields.", field<&LeaseWrite::manager>("manager", "Who."),
                field<&LeaseWrite::time>("time", "When last."));
}
struct LeaseWrites {
  std::vector<LeaseWrite> managed_fields;
};
consteval auto describe(const LeaseWrites*) {
  return object("Its metadata.", field<&LeaseWrites::managed_fields>("managedFields", "Who wrote it, and when."));
}
struct WrittenLease {
  LeaseWrites metadata;
};
consteval auto describe(const WrittenLease*) {
  return object("A Lease, by who wrote it.", field<&WrittenLease::metadata>("metadata", "Its metadata."));
}

}  // namespace

std::optional<std::chrono::milliseconds> clock_ahead(std::string_view answer, reconcile::WallTime sent, reconcile::WallTime received) {
  if (received < sent || received - sent > 5s) return std::nullopt;  // or the clock was changed meanwhile
  reconcile::Pool pool;
  const auto lease = reconcile::decode<WrittenLease>(answer, pool);
  if (!lease) return std::nullopt;
  std::optional<reconcile::WallTime> written;
  for (const auto& w : lease->metadata.managed_fields)
    if (w.manager == field_manager && w.time) written = std::max(written.value_or(*w.time), *w.time);
  if (!written) return std::nullopt;
  // The server cuts off fractions of a second: assume the middle.
  return std::chrono::floor<std::chrono::milliseconds>(sent + (received - sent) / 2 - (*written + 500ms));
}

std::chrono::nanoseconds jitter(reconcile::Env& env, std::chrono::nanoseconds low, std::chrono::nanoseconds high) {
  return low + std::chrono::nanoseconds(env.random() % static_cast<std::uint64_t>((high - low).count() + 1));
}

AgentLease::AgentLease(reconcile::Env& env, AgentLeaseOptions options, reconcile::Log log)
    : env_(env), options_(std::move(options)), log_(std::move(log)) {}

void AgentLease::hold(const Text& assignment_uid, bool exists) {
  assignment_uid_ = assignment_uid;
  known_ = exists;
  renew();
}

void AgentLease::let_go() {
  timer_.reset();
  call_.reset();
  known_ = false;
}

void AgentLease::report(const std::string& text) {
  if (std::exchange(report_, text) != text && timer_ && failures_ == 0) renew();
}

void AgentLease::answer_logs(const std::string& text) {
  if (std::exchange(logs_, text) != text && timer_ && failures_ == 0) renew();
}

void AgentLease::renew() {
  if (call_) return;
  const auto now = env_.now().wall;
  reconcile::Lease lease;
  const bool is_free = !options_.meta.empty();
  lease.metadata.name = Text((is_free ? api::free_lease_name : api::agent_lease_name)(options_.host_uid));
  lease.metadata.name_space = api::system_namespace;
  if (!is_free) lease.metadata.owner_references = {{"endstate.dev/v1alpha1", "HostAssignment", options_.host_uid, assignment_uid_, {}, {}}};
  sent_report_ = report_;
  if (!report_.empty()) lease.metadata.annotations.set(api::annotation::host_report, report_);
  sent_logs_ = logs_;
  if (logs_) lease.metadata.annotations.set(api::logs::answer, *logs_);
  lease.spec.holder_identity = Text(options_.identity);
  lease.spec.lease_duration = options_.period * 3;
  lease.spec.renew_time = {now};
  Call call{.verb = known_ ? Verb::merge_patch : Verb::create,
            .resource = &reconcile::resource_of<reconcile::Lease>,
            .name_space = std::string(api::system_namespace),
            .query = "fieldManager=" + std::string(field_manager)};
  call.cluster = options_.meta;
  if (known_) {
    call.name = lease.metadata.name.str();
    call.body = reconcile::encode(lease);
  } else {
    lease.spec.acquire_time = {now};
    call.body = reconcile::encode_object("coordination.k8s.io/v1", "Lease", reconcile::type_of<reconcile::Lease>, &lease);
  }
  answer_.clear();
  call_ = env_.call(
      std::move(call), [this](std::string_view frame) { answer_ = frame; },
      [this, now](const Result<void>& result) { renewed(result, now); });
}

void AgentLease::renewed(const Result<void>& result, reconcile::WallTime sent) {
  const auto done = std::move(call_);
  if (const auto ahead = result ? clock_ahead(answer_, sent, env_.now().wall) : std::nullopt; ahead && options_.measured_clock)
    options_.measured_clock(*ahead);
  std::chrono::nanoseconds wait =
      jitter(env_, std::chrono::nanoseconds(options_.period) * 9 / 10, std::chrono::nanoseconds(options_.period) * 11 / 10);
  if (result) {
    known_ = true;
    failures_ = 0;
    if (sent_report_ != report_ || sent_logs_ != logs_) wait = 0ns;
  } else {
    ++failures_;
    const auto code = result.error().code;
    const bool other =
        (code == reconcile::Code::exists) != known_ && (code == reconcile::Code::exists || code == reconcile::Code::not_found);
    if (code == reconcile::Code::exists) known_ = true;
    if (code == reconcile::Code::not_found) known_ = false;
    const auto soon = backoff(failures_, 1s, 60s);
    wait = other && failures_ == 1 ? 0ns : jitter(env_, soon, soon * 5 / 4);
    if (!other && failures_ == 1) log_(Level::warning, "the Lease was not renewed", {{"error", result.error().message}});
  }
  timer_ = env_.at(env_.now().mono + wait, [this] {
    const auto over = std::move(timer_);
    renew();
  });
}

}  // namespace endstate::agent
