#include "src/fleet/host/pod.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::fleet {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Code, reconcile::ConditionStatus, reconcile::Verb;

PodModel::PodModel(const SimulatedHostFacts& host, std::uint32_t number, std::shared_ptr<const Settings> settings)
    : host_(host.index), number_(number), host_address_(host.address), random_(host.seed + number + 1), settings_(std::move(settings)) {}

void PodModel::saw(const KubeletPod& pod) {
  name_space_ = pod.metadata.name_space;
  name_ = pod.metadata.name;
  uid_ = pod.metadata.uid;
  spec_ = pod.spec;
  deleting_ = pod.metadata.deleting();
  const auto* owner = pod.metadata.controller();
  of_job_ = owner != nullptr && owner->kind == "Job";
  const auto code = pod.metadata.annotations.get(exit_code_annotation);
  if (std::from_chars(code.data(), code.data() + code.size(), exit_code_).ec != std::errc{}) exit_code_ = 0;
  // The phase of a pod only moves forward, so an outdated object can't undo what is already known.
  const auto* const seen = std::find(std::begin(pod_phase_names), std::end(pod_phase_names), pod.status.phase.view());
  if (seen == std::end(pod_phase_names)) return;
  const auto phase = static_cast<PodPhase>(seen - std::begin(pod_phase_names));
  reported_ = std::max(reported_, phase);
  if (phase > phase_) {
    phase_ = phase;
    due_.reset();
  }
}

void PodModel::advance(Now now) {
  const auto scale = settings_->pace.scale;
  if (deleting_) {
    const auto grace = std::chrono::seconds(std::clamp<std::int64_t>(spec_.termination_grace_period_seconds.value_or(30), 0, 3600));
    if (!end_) end_ = now.mono + std::min<std::chrono::nanoseconds>(finished() ? 0s : random_.between(1s, 5s, scale), grace);
    ended_ = *end_ <= now.mono;
    return;
  }
  if (phase_ == PodPhase::pending) {
    if (!due_) due_ = now.mono + random_.between(1s, 3s, scale);
    if (*due_ > now.mono) return;
    phase_ = PodPhase::running;
    started_ = now.wall;
    due_.reset();
  }
  if (phase_ == PodPhase::running && of_job_) {
    // The status Running must be written before the pod ends, because a Job's controller counts pods that it saw running.
    if (reported_ != PodPhase::running) return;
    if (!due_) due_ = now.mono + random_.between(2s, 6s, scale);
    if (*due_ > now.mono) return;
    phase_ = exit_code_ == 0 ? PodPhase::succeeded : PodPhase::failed;
    due_.reset();
  }
}

MonoTime PodModel::next(MonoTime now) const {
  auto first = MonoTime::max();
  for (const auto& at : {due_, end_, due() && !busy_ ? std::optional(not_before_) : std::nullopt})
    if (at && *at > now) first = std::min(first, *at);
  return first;
}

bool PodModel::wants(MonoTime now) const { return !busy_ && due() && not_before_ <= now; }

Call PodModel::take(Now now) {
  busy_ = true;
  sent_ = phase_;
  return ended_ ? remove_call() : status_call(now);
}

Call PodModel::remove_call() const {
  return {.verb = Verb::remove,
          .resource = &reconcile::resource_of<KubeletPod>,
          .name_space = name_space_.str(),
          .name = name_.str(),
          .body = reconcile::delete_options(uid_, {}, {}, 0s)};
}

Call PodModel::status_call(Now now) const {
  const auto address = spec_.host_network.value_or(false) ? host_address_ : pod_address(host_, number_);
  const auto started = started_ == WallTime{} ? now.wall : started_;
  const bool runs = phase_ == PodPhase::running;
  const auto since = runs ? started : now.wall;
  PodReport report;
  report.metadata.name = name_;
  report.metadata.name_space = name_space_;
  report.metadata.uid = uid_;
  auto& s = report.status;
  s.phase = pod_phase_names[static_cast<std::size_t>(phase_)];
  s.host_ip = host_address_;
  s.pod_ip = address;
  s.pod_ips = {{address}};
  s.start_time = started;
  const auto ready = runs ? ConditionStatus::true_ : ConditionStatus::false_;
  s.conditions.push_back({.type = "Initialized", .status = ConditionStatus::true_, .last_transition_time = started});
  s.conditions.push_back({.type = "Ready", .status = ready, .last_transition_time = since});
  s.conditions.push_back({.type = "ContainersReady", .status = ready, .last_transition_time = since});
  for (const auto& c : spec_.containers) {
    KubeletContainerStatus status{.name = c.name,
                                  .image = c.image,
                                  .image_id = Text("sim://" + c.image.str()),
                                  .container_id = Text("containerd://" + uuid_of(host_ + 1, uid_.str() + c.name.str(), number_)),
                                  .ready = runs,
                                  .started = runs};
    if (runs)
      status.state.running = Running{started};
    else
      status.state.terminated = TerminatedState{phase_ == PodPhase::succeeded ? 0 : exit_code_,
                                                phase_ == PodPhase::succeeded ? "Completed" : "Error", started, now.wall};
    s.container_statuses.push_back(std::move(status));
  }
  return {.verb = Verb::apply,
          .resource = &reconcile::resource_of<KubeletPod>,
          .name_space = name_space_.str(),
          .name = name_.str(),
          .subresource = "status",
          .query = reconcile::apply_query("kubelet"),
          .body = reconcile::encode_object("v1", "Pod", reconcile::type_of<PodReport>, &report)};
}

void PodModel::done(const reconcile::Result<void>& result, Now now) {
  busy_ = false;
  // The pod was deleted, or another one has its name. The watch will show which.
  const bool over = result || result.error().code == Code::not_found || result.error().code == Code::conflict;
  if (over) {
    failures_ = 0;
    if (ended_) removed_ = true;
    reported_ = std::max(reported_, sent_);
    return;
  }
  failures_ = static_cast<std::uint8_t>(std::min(failures_ + 1, 7));
  not_before_ = now.mono + random_.between(1s, 1250ms) * (1U << (failures_ - 1U));
}

}  // namespace endstate::fleet
