#include "src/kubectl/steering/steer.hpp"

#include <type_traits>

#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/world.hpp"
#include "src/kubectl/steering/effects.hpp"
#include "src/kubectl/steering/verbs.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code;

constexpr int max_tries = 8;  // the status of a set changes every second during a rollout, so a write may conflict and is tried again
constexpr std::chrono::milliseconds unseen_look_period{250};

struct SentRequest {
  WriteDecision decision;
  LookAtEffect look{};
};

// Steers one MachineSet, Cluster or ReleaseChannel. All other objects are only read for a better answer: the user may have no right to do
// so.
template <class T>
class Steering {
 public:
  Steering(Session session, const RolloutArgs& args, std::string name) : s_(std::move(session)), args_(args), name_(std::move(name)) {}

  Result<SentRequest> send(reconcile::MonoTime deadline) const {
    std::string refused_version;
    for (int tries = 1;;) {
      const auto text = s_.client.send({.resource = &reconcile::resource_of<T>, .name_space = s_.name_space, .name = name_});
      if (!text) return reconcile::fail(text.error());
      auto object = s_.client.template read<T>(*text);
      if (!object) return reconcile::fail(object.error());
      auto decision = decide_about(**object, field_owners(*text), deadline);
      if (!decision) return reconcile::fail(decision.error());
      if (!*decision) {
        s_.client.sleep(unseen_look_period);
        continue;
      }
      const bool json_patch = (*decision)->json_patch;
      const auto version = (*object)->metadata.resource_version.str();
      if ((*decision)->what == WriteDecision::What::write && args_.dry_run != DryRun::client) object = patch(**decision);
      if (object) return SentRequest{std::move(**decision), [self = *this, asked = *object] { return self.look(*asked); }};
      // Another write may have happened in between. A merge patch then fails with a conflict, a JSON patch with an invalid request because
      // its test failed (k8s.io/apiserver's patch.go doesn't say which test). If the same version is rejected twice, that is a real error.
      const auto code = object.error().code;
      const bool moved = code == Code::conflict || (json_patch && code == Code::invalid && version != refused_version);
      refused_version = version;
      if (!moved || tries >= max_tries) return reconcile::fail(object.error());
      s_.client.sleep(std::chrono::milliseconds(50 * tries++));
    }
  }

 private:
  static constexpr bool is_set = std::is_same_v<T, api::MachineSet>;

  Ref<api::Cluster> cluster_of(const api::MachineSet& set) const {
    if (args_.verb == RolloutVerb::pause) return nullptr;
    return s_.client.template get<api::Cluster>(s_.name_space, set.spec.cluster_name).value_or(nullptr);
  }

  // Returns nullopt while it is worth waiting for the operator to see the last edit.
  Result<std::optional<WriteDecision>> decide_about(const T& object, const FieldOwners& owners, reconcile::MonoTime deadline) const {
    if constexpr (is_set) {
      const auto verb = args_.verb;
      const bool names_revision = verb == RolloutVerb::promote || verb == RolloutVerb::retry || verb == RolloutVerb::abort;
      std::vector<Recorded> revisions;
      if (verb == RolloutVerb::undo || (names_revision && !is_template_seen(object, {}))) {
        auto all = revisions_of(s_, object);
        if (!all && verb == RolloutVerb::undo) return reconcile::fail(all.error());
        if (all) revisions = std::move(*all);
      }
      if (names_revision && !object.metadata.deleting() && !is_template_seen(object, revisions) && s_.client.mono() < deadline)
        return std::optional<WriteDecision>();
      return std::optional(decide(args_, object, revisions, cluster_of(object).get(), owners));
    } else {
      return std::optional(decide(args_.verb, object, owners));
    }
  }

  Result<Ref<T>> patch(const WriteDecision& decision) const {
    const auto reply = s_.client.send(
        {.verb = decision.json_patch ? reconcile::Verb::json_patch : reconcile::Verb::merge_patch,
         .resource = &reconcile::resource_of<T>,
         .name_space = s_.name_space,
         .name = name_,
         .query = reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", args_.dry_run == DryRun::server ? "All" : ""}}),
         .body = decision.body});
    if (!reply) return reconcile::fail(reply.error());
    return s_.client.template read<T>(*reply);
  }

  Result<RequestEffect> look(const T& asked) const {
    const auto now = s_.client.template get<T>(s_.name_space, name_);
    if (now ? !((*now)->metadata.uid == asked.metadata.uid) : now.error().code == Code::not_found)
      return RequestEffect{args_.verb == RolloutVerb::resume ? RequestEffect::Is::reached : RequestEffect::Is::missed,
                           "it has been deleted"};
    if (!now) return reconcile::fail(now.error());
    RequestEffect effect;
    if constexpr (is_set)
      effect = effect_of(args_.verb, asked, **now, cluster_of(**now).get());
    else
      effect = effect_of(args_.verb, asked, **now);
    if (effect.is == RequestEffect::Is::reached && args_.verb == RolloutVerb::pause) effect.why = running_in(**now);
    return effect;
  }

  static std::string running_in(const api::ReleaseChannel& channel) {
    const auto is_changing = [](const api::WaveStatus& wave) { return wave.updating > 0; };
    return std::ranges::any_of(channel.status.waves, is_changing) ? "machines and control planes that have begun finish their change" : "";
  }
  template <class Owner>
  std::string running_in(const Owner& object) const {
    const auto selector = is_set ? std::string(api::label::set_name) + "=" + name_ : std::string();
    auto machines = s_.client.template list<api::Machine>(s_.name_space, reconcile::encode_query({{"labelSelector", selector}}));
    if (!machines) return "operations that have begun may still be running; its machines can't be listed";
    if constexpr (is_set) {
      return still_running(*machines, nullptr);
    } else {
      std::erase_if(*machines, [&](const auto& m) { return !(m->spec.cluster_name == name_); });
      return still_running(*machines, &object);
    }
  }

  Session s_;
  const RolloutArgs& args_;
  std::string name_;
};

// The upgrade of a control plane on machines is the rollout of its members' set.
Result<SentRequest> steer_cluster(const Session& s, const RolloutArgs& args, const std::string& name, reconcile::MonoTime deadline) {
  const auto cluster = args.verb == RolloutVerb::abort ? s.client.get<api::Cluster>(s.name_space, name).value_or(nullptr) : nullptr;
  if (!cluster || !cluster->spec.control_plane.machine_set_ref) return Steering<api::Cluster>(s, args, name).send(deadline);
  return Steering<api::MachineSet>(s, args, member_set_of(cluster->spec.control_plane).str()).send(deadline);
}

}  // namespace

Result<std::vector<Recorded>> revisions_of(const Session& s, const api::MachineSet& set) {
  auto objects = World(s.client, {}).revisions(set);
  if (!objects) return reconcile::fail(std::move(objects.error()));
  return recorded(set, *objects);
}

int steer_rollouts(const Session& s, const RolloutArgs& args, const std::vector<ScopedObject>& objects) {
  const auto deadline = s.client.mono() + (args.wait.wanted ? args.wait.timeout : std::chrono::seconds(0));
  int code = exit_code::good;
  std::vector<SentRequest> all;
  for (const auto& o : objects) {
    auto sent = o.kind == "ReleaseChannel" ? Steering<api::ReleaseChannel>(s.in(""), args, o.name).send(deadline)
                : o.kind == "Cluster"      ? steer_cluster(s.in(o.name_space), args, o.name, deadline)
                                           : Steering<api::MachineSet>(s.in(o.name_space), args, o.name).send(deadline);
    if (!sent) {
      code = worse_exit_code(code, s.fail(sent.error()));
      continue;
    }
    // Among several objects, each line must say which one it is about.
    if (auto& message = sent->decision.message;
        args.scope.all_namespaces || (objects.size() > 1 && message.find("/" + o.name) == std::string::npos))
      message.insert(0, o.name_space + "/" + o.name + ": ");
    all.push_back(std::move(*sent));
  }
  const auto began = s.client.mono();
  for (const auto& [decision, look] : all) {
    code = worse_exit_code(code, report_decision(s, decision, args.dry_run, args.wait, began, look));
    if (args.dry_run == DryRun::client && decision.what == WriteDecision::What::write) s.out << decision.body << "\n";
  }
  return code;
}

}  // namespace endstate::kubectl
