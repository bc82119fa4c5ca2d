#include "src/kubectl/previews/release.hpp"

#include <memory>

#include "controllers/channel/number.hpp"
#include "controllers/model/control_plane.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using machine_set::PreviewEnd, reconcile::WallTime, std::chrono::seconds;

// Each pod of the four components is replaced and soaks, one after the other.
seconds least_time_of_control_plane(const api::ControlPlane& plane) {
  return api::soak(plane.rollout.value_or(api::ControlPlaneRollout{})) *
         (3 * api::replicas(plane) + api::replicas(plane.etcd.value_or(api::Etcd{})));
}

void add_hold(std::string text, channel::ClusterWork& work) {
  if (std::ranges::count(work.holds, text) == 0) work.holds.emplace_back(text);
}

class WorkEstimator {
 public:
  WorkEstimator(World& world, const channel::ChannelSnapshot& s, std::optional<seconds> machine_time)
      : world_(world), control_planes_(s.control_planes), machine_time_(machine_time) {}

  channel::ClusterWork operator()(const api::Cluster& given, const std::vector<Ref<api::MachineSet>>& sets, WallTime start) const {
    const auto& turn = *channel::turn_of(given);
    const auto of_control_plane = channel::has_control_plane(given) ? seconds(0) : least_time_of_control_plane(given.spec.control_plane);
    const bool is_first = of_control_plane.count() > 0 && turn.control_plane == api::ControlPlaneOrder::first;
    auto cluster = std::make_shared<api::Cluster>(given);
    for (const auto& version : control_planes_)
      if (is_first && version->metadata.name == turn.release.control_plane)
        cluster->status.control_plane.version = version->spec.kubernetes_version;
    world_.assume(cluster);
    channel::ClusterWork work{.duration = seconds(0)};
    const auto* members = members_among(sets, given);
    for (const auto& set : sets)
      if (set.get() == members && !channel::has_turn(given, *set)) add_set(set, start, work);
    const auto of_members = work.duration ? std::exchange(*work.duration, seconds(0)) : seconds(0);
    for (const auto& set : sets)
      if (set.get() != members && !channel::has_turn(given, *set)) add_set(set, start + (is_first ? of_control_plane : of_members), work);
    if (work.duration) *work.duration += of_control_plane + of_members;
    return work;
  }

 private:
  void add_set(const Ref<api::MachineSet>& set, WallTime start, channel::ClusterWork& work) const {
    const auto title = "MachineSet " + set->metadata.name.str() + ": ";
    auto in = world_.input(set, !set->metadata.uid.empty());
    if (!in) return add_hold(title + "it isn't counted: " + in.error().message, work);
    in->now = start;
    in->machine_time = machine_time_;
    const auto preview = machine_set::preview(*in);
    work.machines += preview.touched;
    for (const auto& step : preview.steps) {
      for (const auto& limit : step.limits)
        if (limit.kind == "ChangeBudget") add_hold("ChangeBudget " + limit.name.str() + " (" + limit.reason.str() + ")", work);
      if (step.then.view().find("promot") != std::string_view::npos) add_hold(title + "a promotion after step " + step.name.str(), work);
    }
    if (preview.end == PreviewEnd::complete || preview.end == PreviewEnd::nothing) {
      if (work.duration) work.duration = std::max(*work.duration, preview.duration);
      return;
    }
    work.duration.reset();
    add_hold(title + (!preview.why.empty()        ? preview.why.str()
                      : !preview.problems.empty() ? preview.problems.front().str()
                                                  : "it ends as " + std::string(reconcile::name_of(preview.end))),
             work);
  }

  World& world_;
  const std::vector<Ref<api::ClusterPackageVersion>> control_planes_;
  const std::optional<seconds> machine_time_;
};

template <class T>
Result<void> read_all(Client& client, const Overrides& files, std::vector<Ref<T>>& out) {
  auto all = client.list<T>("");
  if (!all) return reconcile::fail(std::move(all.error()));
  out = std::move(*all);
  files.put_into(out);
  return {};
}

// Objects that subscribe with these very files have no status about it yet. Their loops would write one at once.
void assume_observed(World& world, channel::ChannelSnapshot& s) {
  for (auto& cluster : s.clusters) {
    if (cluster->status.observed_generation.value_or(-1) >= 0) continue;
    auto copy = std::make_shared<api::Cluster>(*cluster);
    copy->status.observed_generation = 0;
    copy->status.conditions = {{.type = api::condition::connected, .status = api::ConditionStatus::true_}};
    cluster = std::move(copy);
  }
  for (auto& set : s.sets) {
    const bool is_observed = set->status.channel && set->status.observed_generation == set->metadata.generation;
    if (!channel::follows(*set) || is_observed) continue;
    auto copy = std::make_shared<api::MachineSet>(*set);
    const auto in = world.input(set, !set->metadata.uid.empty());
    const auto has = in && in->channel ? in->channel->packages : std::vector<api::PackageSlot>();
    copy->status.channel = {.packages = has, .current_packages = has, .reached = true};
    copy->status.observed_generation = copy->metadata.generation;
    copy->status.replicas = copy->status.ready_replicas = api::replicas(*set);
    set = std::move(copy);
  }
}

// Looks up what the release's number stands for, as the operator would. Returns why that isn't possible, or "".
std::string assume_resolved(channel::ChannelSnapshot& s) {
  const auto number = channel::unresolved_number(*s.channel);
  if (number.empty()) return {};
  reconcile::Plan unused;
  auto found = channel::resolve_number(s, unused);
  if (found.problem) return found.problem->message;
  if (!found.release)
    return "Kubernetes " + number +
           " isn't stored yet. endstate adds it before the release begins; to do that now: kubectl endstate catalog add " + number;
  auto copy = std::make_shared<api::ReleaseChannel>(*s.channel);
  copy->status.resolved = std::move(found.release);
  complete(*copy);
  s.channel = std::move(copy);
  return {};
}

std::string time_text(const std::optional<seconds>& time) {
  return !time ? "-" : time->count() == 0 ? "now" : "+" + reconcile::format_duration(*time);
}

}  // namespace

Result<channel::ChannelPreview> preview_release(Client& client, const Ref<api::ReleaseChannel>& wanted, const Overrides& files,
                                                std::optional<seconds> machine_time, std::vector<std::string>& notes) {
  channel::ChannelSnapshot s{.name = wanted->metadata.name, .channel = wanted, .now = std::chrono::floor<seconds>(client.now())};
  for (const auto& read :
       {read_all(client, files, s.clusters), read_all(client, files, s.sets), read_all(client, files, s.packages),
        read_all(client, files, s.control_planes), wanted->spec.release.class_ref ? read_all(client, files, s.classes) : Result<void>(),
        wanted->spec.release.addons.empty() ? Result<void>() : read_all(client, files, s.addons)})
    if (!read) return reconcile::fail(read.error());
  std::erase_if(s.clusters, [&](const auto& c) { return !c->spec.channel_ref || !(c->spec.channel_ref->name == s.name); });
  if (const auto why = assume_resolved(s); !why.empty())
    return channel::ChannelPreview{.channel = s.name, .release = wanted->spec.release.id, .why = why};
  if (wanted->spec.release.class_ref) notes.emplace_back("what the release's class changes, and the time that this takes, isn't counted");
  auto assumed = files;
  auto& channels = std::get<std::vector<Ref<api::ReleaseChannel>>>(assumed.lists);
  std::ranges::replace(channels, wanted, s.channel);
  World observer(client, assumed), world(client, assumed);
  assume_observed(observer, s);
  auto out = channel::preview_channel(s, WorkEstimator(world, s, machine_time));
  notes.insert(notes.end(), world.notes().begin(), world.notes().end());
  return out;
}

std::string release_preview_text(const channel::ChannelPreview& p, bool all) {
  std::string out = "ReleaseChannel " + p.channel.str() + ", release " + p.release.str() + (p.way_back ? ", a rollback" : "") + "\n";
  if (p.waves.empty() && !p.completes) return out + "It can't be previewed: " + plain(p.why) + "\n";
  std::vector<std::vector<std::string>> waves{{"WAVE", "BEGINS", "ENDS", "APPROVALS"}};
  for (const auto& w : p.waves) waves.push_back({w.name.str(), time_text(w.begin), time_text(w.end), plain(w.approvals)});
  std::vector<std::vector<std::string>> clusters{{"CLUSTER", "WAVE", "BEGINS", "HAS IT", "MACHINES", "HELD BY"}};
  std::int64_t changed = 0, machines = 0;
  for (const auto& c : p.clusters) {
    changed += c.begin ? 1 : 0;
    machines += c.machines;
    if (!all && !c.begin && c.end) continue;
    clusters.push_back({c.name_space.str() + "/" + c.name.str(), c.wave.empty() ? "-" : c.wave.str(), time_text(c.begin), time_text(c.end),
                        std::to_string(c.machines), c.holds.empty() ? "" : plain(some_of(c.holds, all ? c.holds.size() : 3))});
  }
  if (p.completes && changed == 0 && clusters.size() == 1) return out + "No cluster would change.\n";
  out += "\n" + table(waves) + (clusters.size() > 1 ? "\n" + table(clusters) : "") + "\n";
  out += counted(changed, "cluster") + " with " + counted(machines, "machine") + " would be updated. ";
  if (!p.completes) return out + "The release would not complete: " + plain(p.why) + "\n";
  return out + "The release would take about " + reconcile::format_duration(p.duration) +
         ", if every approval comes at once and nothing fails.\n";
}

}  // namespace endstate::kubectl
