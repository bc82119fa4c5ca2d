#include "src/console/model/mirror.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/common/version.hpp"

namespace endstate::console {
namespace {

using namespace std::chrono_literals;

constexpr auto probe_period = 2s, probe_timeout = 4s;
constexpr auto tolerated_lag = 3s;         // a watch that has ended is opened again at once
constexpr auto oldest_picture = 15s;       // pages also depend on the time
constexpr std::size_t max_samples = 600;   // of one set
constexpr std::size_t large_fleet = 2000;  // machines, whose problems are then found anew only once in this time:
constexpr auto problems_last = 2s;

}  // namespace

Mirror::Mirror(const reconcile::Credentials& credentials, std::vector<reconcile::Watched> watched)
    : env_({.user_agent = "endstate-console/" + std::string(version)}, credentials), caches_(env_, reconcile::no_log()) {
  caches_.on_change([this](std::string_view, const reconcile::Kind& kind, const Ref<void>& before, const Ref<void>& after) {
    changed_ = true;
    if (&kind == &reconcile::kind_of<api::MachineSet>)
      remember_answers(static_cast<const api::MachineSet*>(before.get()), static_cast<const api::MachineSet*>(after.get()));
  });
  env_.post([this, watched = std::move(watched)] {
    for (const auto& one : watched) caches_.watch("", one);
    answered_ = env_.now().wall;
    probe();
    read_lease();
    tick();
  });
  thread_ = std::thread([this] { env_.run(); });
}

Mirror::~Mirror() {
  env_.post([this] { env_.stop(); });
  thread_.join();
}

Ref<FleetPicture> Mirror::picture() const { return next(nullptr, 0ms); }

Ref<FleetPicture> Mirror::next(const Ref<FleetPicture>& known, std::chrono::milliseconds time) const {
  std::unique_lock lock(mutex_);
  published_.wait_for(lock, time, [&] { return picture_ != known; });
  return picture_;
}

// A watch on a connection that has died silently would notice that only after a minute.
void Mirror::probe() {
  prober_ = env_.call(
      {.path = "/version", .timeout = probe_timeout}, [](std::string_view) {},
      [this](reconcile::Result<void> end) {
        const bool is_expired = !end && is_refused(end.error());
        unanswered_ = end ? "" : is_expired ? "the API server refuses the console's credentials" : "the API server doesn't answer";
        if (end) answered_ = env_.now().wall;
        probe_timer_ = env_.at(env_.now().mono + probe_period, [this] { probe(); });
      });
}

// A read that fails changes nothing of what is known, unless the right is missing.
void Mirror::read_lease() {
  lease_reader_ = env_.call(
      {.resource = &reconcile::resource_of<reconcile::Lease>,
       .name_space = std::string(api::system_namespace),
       .name = std::string(api::operator_lease),
       .timeout = probe_timeout},
      [this](std::string_view body) {
        reconcile::Pool pool;
        if (const auto lease = reconcile::decode<reconcile::Lease>(body, pool)) leader_.saw(*lease, env_.now());
      },
      [this](reconcile::Result<void> end) {
        if (!end && end.error().code == reconcile::Code::not_found) leader_.saw({}, env_.now());
        if (end || end.error().code == reconcile::Code::forbidden) is_lease_hidden_ = !end;
        if (is_lease_hidden_) leader_ = {};
        lease_timer_ = env_.at(env_.now().mono + (is_lease_hidden_ ? 60s : probe_period), [this] { read_lease(); });
      });
}

void Mirror::remember_answers(const api::MachineSet* before, const api::MachineSet* after) {
  if (after == nullptr) {
    samples_.erase(before->metadata.key());
    return;
  }
  const auto& rollout = after->status.rollout;
  if (!rollout || !rollout->analysis) return;
  auto& known = samples_[after->metadata.key()];
  auto all = known ? *known : std::vector<CheckSample>();
  std::erase_if(all, [&](const CheckSample& s) { return !(s.revision == rollout->revision); });
  for (const auto& check : rollout->analysis->checks) {
    const auto is_it = [&](const CheckSample& s) { return s.check == check.name && s.time == check.time; };
    if (!check.value.empty() && std::ranges::none_of(all, is_it))
      all.push_back({rollout->revision, rollout->analysis->step, check.name, check.value, check.time});
  }
  if (all.size() > max_samples) all.erase(all.begin(), all.end() - max_samples);
  known = std::make_shared<const std::vector<CheckSample>>(std::move(all));
}

// An error of a watch may name a namespace, so viewers are told only the kind.
Staleness Mirror::staleness() const {
  const auto whole_seconds = [](WallTime t) { return std::chrono::floor<std::chrono::seconds>(t); };
  Staleness out;
  if (!unanswered_.empty()) out = {whole_seconds(answered_), unanswered_};
  for (const auto& watch : caches_.states())
    if (out.why.empty() && (!watch.synced || watch.lag > tolerated_lag))
      out = {whole_seconds(env_.now().wall - std::chrono::ceil<std::chrono::seconds>(std::min<std::chrono::nanoseconds>(watch.lag, 24h))),
             "the watch of " + std::string(watch.kind->resource->plural) + " is interrupted"};
  if (const auto since = leader_.absent_since(); since && out.why.empty()) out = {whole_seconds(*since), "no operator leads"};
  if (!out.why.empty() && picture_ && !picture_->stale.why.empty()) out.since = picture_->stale.since;
  return out;
}

void Mirror::tick() {
  ticker_ = env_.at(env_.now().mono + picture_period, [this] { tick(); });
  const auto is_awaited = [](const reconcile::WatchState& watch) { return !watch.synced && watch.error.empty(); };
  if (!picture_ && std::ranges::any_of(caches_.states(), is_awaited)) return;
  auto stale = staleness();
  const bool are_problems_due = are_problems_older_ && env_.now().mono >= problems_end_;
  if (changed_ || are_problems_due || !picture_ || stale != picture_->stale || env_.now().wall - picture_->now > oldest_picture)
    publish(std::move(stale));
}

void Mirror::publish(Staleness stale) {
  auto picture = std::make_shared<FleetPicture>();
  each_list(picture->objects, [&]<class T>(Refs<T>& list) {
    list = caches_.list<T>("");
    const Text* last = nullptr;
    for (const auto& o : list)
      if (const auto& name_space = o->metadata.name_space; !name_space.empty() && (last == nullptr || !(*last == name_space)))
        last = &*picture->namespaces.insert(name_space).first;
  });
  picture->samples = samples_;
  if (is_lease_hidden_) picture->hidden = {"Lease"};
  if (const auto since = leader_.absent_since()) picture->leaderless_since = std::chrono::floor<std::chrono::seconds>(*since);
  are_problems_older_ =
      picture_ && stale == picture_->stale && picture->all<api::Machine>().size() >= large_fleet && env_.now().mono < problems_end_;
  if (are_problems_older_)
    picture->lasting = picture_->lasting;
  else
    problems_end_ = env_.now().mono + problems_last;
  picture->stale = std::move(stale);
  picture->now = std::chrono::floor<std::chrono::seconds>(env_.now().wall);
  changed_ = false;
  {
    const std::lock_guard lock(mutex_);
    picture_ = std::move(picture);
  }
  published_.notify_all();
}

}  // namespace endstate::console
