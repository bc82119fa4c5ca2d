#include "reconcile/sim/sim_fence.hpp"

#include <nlohmann/json.hpp>
#include <utility>

namespace reconcile {

// Records the sender of each call to the API server.
class SimFence::Front final : public SimServer {
 public:
  Front(SimFence& fence, std::string who) : fence_(fence), who_(std::move(who)) {}
  Reply serve(const Call& call) override {
    fence_.note();
    fence_.asking_ = who_;
    auto reply = fence_.api_.serve(call);
    fence_.asking_.clear();
    fence_.note();
    return reply;
  }
  Result<Handle> serve_watch(const Call& call, Push push, End end) override {
    return fence_.api_.serve_watch(call, std::move(push), std::move(end));
  }

 private:
  SimFence& fence_;
  const std::string who_;
};

SimFence::SimFence(SimWorld& world, SimApi& api, FenceOptions names) : world_(world), api_(api), names_(std::move(names)) {
  api_.admit = [this](const Call& call, const std::string& object) { return admit(call, object); };
}
SimFence::~SimFence() { api_.admit = nullptr; }

SimServer& SimFence::as(const std::string& who) {
  auto& front = fronts_[who];
  if (!front) front = std::make_unique<Front>(*this, who);
  return *front;
}

void SimFence::note() {
  if (auto text = api_.get(*names_.resource, "", names_.name).value_or("{}"); text != noted_) {
    const auto spec = nlohmann::json::parse(text).value("spec", nlohmann::json::object());
    Seen now{.at = world_.now(), .holder = spec.value("holder", ""), .generation = spec.value("generation", std::int64_t{0})};
    if (seen_.empty() || seen_.back().holder != now.holder || seen_.back().generation != now.generation) seen_.push_back(std::move(now));
    noted_ = std::move(text);
  }
  while (seen_.size() > 1 && seen_[1].at + lag <= world_.now()) seen_.pop_front();
}

Error SimFence::refusal(const Call& call, const std::string& why) const {
  const auto name = "'" + names_.policy + "'";
  return {Code::forbidden,
          std::string(call.resource->plural) + " \"" + call.name + "\" is forbidden: ValidatingAdmissionPolicy " + name + " with binding " +
              name + " denied request: " + why,
          std::chrono::milliseconds(0), "Forbidden"};
}

std::optional<Error> SimFence::admit(const Call& call, const std::string& object) {
  const auto& plural = call.resource->plural;
  if (plural == names_.resource->plural && policy == Policy::no_kind)
    return Error{Code::not_found, "the server could not find the requested resource", std::chrono::milliseconds(0), "NotFound"};
  const bool excluded = plural == names_.resource->plural || plural == "leases" || plural == "events";
  if (asking_.empty() || excluded || policy == Policy::missing || policy == Policy::no_kind) return std::nullopt;
  const bool probe = plural == "controllerrevisions" && object.find("\"" + names_.word + "-probe\"") != std::string::npos;
  const auto why = objection(probe);
  if (why.empty()) return std::nullopt;
  if (!probe) ++refused;
  return refusal(call, why);
}

// Returns the policy's message, or "" if it permits the write.
std::string SimFence::objection(bool probe) const {
  if (policy == Policy::unready) return "failed to configure binding: paramKind kind `Fence` not yet synced to use for admission";
  const auto& fence = seen_.front();
  if (fence.holder.empty()) return {};
  const auto state = fence.holder + " has generation " + std::to_string(fence.generation);
  if (fence.holder != asking_) return names_.word + ": not the leader: " + state + ", and " + asking_ + " asks";
  return probe ? names_.word + ": in force: " + state : std::string();
}

}  // namespace reconcile
