#include "controllers/cluster/etcd/space.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/etcd.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/reports.hpp"
#include "controllers/cluster/etcd/steps.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;
using api::ConditionStatus, api::EtcdMember;
using reconcile::Job;
using namespace std::chrono_literals;

namespace {

constexpr auto sizes_max_age = 1h;        // older sizes aren't used
constexpr auto defragment_again = 1800s;  // per member, unless etcd is full
constexpr auto defragment_limit = 1800s;  // the member continues even if the Job ends
constexpr std::string_view no_space = "NOSPACE", corrupt = "CORRUPT";

bool has(const EtcdMember& m, std::string_view alarm) {
  return std::any_of(m.alarms.begin(), m.alarms.end(), [&](const auto& a) { return a == alarm; });
}
const EtcdMember* with_alarm(const std::vector<EtcdMember>& members, std::string_view alarm) {
  const auto found = std::find_if(members.begin(), members.end(), [&](const auto& m) { return has(m, alarm); });
  return found == members.end() ? nullptr : &*found;
}
// Returns how much of the quota is in use, without the space that a defragmentation would free.
std::int64_t percent(const EtcdMember& m) { return m.quota_bytes > 0 ? m.database_bytes_in_use * 100 / m.quota_bytes : 0; }
const EtcdMember* fullest(const std::vector<EtcdMember>& members) {
  const auto found = std::max_element(members.begin(), members.end(), [](const auto& a, const auto& b) { return percent(a) < percent(b); });
  return found == members.end() || found->quota_bytes <= 0 ? nullptr : &*found;
}

std::string size_text(std::int64_t bytes) { return std::to_string((bytes + (1 << 19)) >> 20) + " MiB"; }
std::string in_use(const EtcdMember& m) {
  return m.name.str() + " has " + size_text(m.database_bytes_in_use) + " in use of a quota of " + size_text(m.quota_bytes) + " (" +
         std::to_string(percent(m)) + "%)";
}
constexpr std::string_view make_room =
    "Delete unneeded objects, or give etcd a larger --quota-backend-bytes in controlPlane.components, if its disk has the space";

// Returns when a controller manager or a scheduler has ended last. Both end if they can't renew their Leases.
WallTime last_lost_lease(const HostedFacts& facts) {
  WallTime out{};
  for (const auto& pod : facts.pods) {
    const auto component = pod->metadata.labels.get(api::label::component);
    if (component != suffix(ControlPlanePart::controller_manager) && component != suffix(ControlPlanePart::scheduler)) continue;
    for (const auto& c : pod->status.container_statuses)
      for (const auto* end : {&c.state.terminated, &c.last_state.terminated})
        if (*end) out = std::max(out, (*end)->finished_at);
  }
  return out;
}

const Job* newest_compaction(const EtcdSteps& steps) {
  const Job* newest = nullptr;
  for (const auto step : compaction_steps) {
    const auto* j = steps.job(step);
    if (j && (!newest || EtcdSteps::created(*newest) <= EtcdSteps::created(*j))) newest = j;
  }
  return newest;
}
bool is_complete_after(const Job* job, WallTime time) {
  return job && EtcdSteps::created(*job) > time && state_of(*job) == JobState::complete;
}
bool is_defragmented_after(const EtcdSteps& steps, const EtcdEndpoint& member, const Job& compaction) {
  return is_complete_after(steps.job(defragment_step(member)), EtcdSteps::created(compaction));
}

class SpacePlanner {
 public:
  SpacePlanner(const SpaceInput& in, MembersPlan& out) : in_(in), out_(out), steps_(in.etcd, in.facts, in.image) {}

  void run() {
    act();
    describe();
  }

 private:
  static WallTime created(const Job& j) { return EtcdSteps::created(j); }
  std::vector<std::string> ctl(std::vector<std::string> words) const {
    std::string urls;
    for (const auto i : in_.running) urls.append(urls.empty() ? "" : ",").append(in_.etcd.members[static_cast<std::size_t>(i)].url);
    return etcdctl_at(urls, std::move(words));
  }
  std::vector<JobStep> status() const { return {{"status", ctl({"endpoint", "status", "--write-out=json"})}}; }
  bool all_run() const { return in_.running.size() == in_.etcd.members.size(); }
  // Returns whether all members run but aren't ready. A survey may show the reason.
  bool is_strange() const { return !in_.settled && all_run(); }

  void act() {
    if (in_.image.empty() || in_.running.empty() || steps_.any_runs()) return;
    const auto due = when_due();
    if (due <= in_.now && (!in_.busy || is_urgent())) return survey("how large its members are");
    if (due > in_.now) out_.again = std::chrono::ceil<std::chrono::seconds>(due - in_.now);
    const auto* newest = newest_report();
    if (newest && created(*newest) > out_.members_time && !take(*newest)) return;
    if (!in_.settled || !all_run() || with_alarm(out_.members, corrupt)) return;
    if (with_alarm(out_.members, no_space))
      heal();
    else if (!in_.busy && in_.wipe_since != WallTime{})
      wipe();
    else if (!in_.busy && in_.now - out_.members_time < sizes_max_age)
      defragment([this](const EtcdEndpoint& at, const EtcdMember& m) { return is_worth_it(at, m); }, "much of its database is empty");
  }

  // ---- what is known ----

  WallTime last_asked() const {
    const auto* job = steps_.job("status");
    return job ? std::max(created(*job), out_.members_time) : out_.members_time;
  }
  bool is_filling() const {
    const auto* m = fullest(out_.members);
    return with_alarm(out_.members, no_space) || (m && percent(*m) >= 60);
  }
  bool is_urgent() const { return is_filling() || is_strange() || in_.suspected > last_asked(); }
  WallTime when_due() const {
    if (in_.suspected > last_asked()) return last_asked() + survey_hint;
    const auto at_rest = std::min(in_.interval, survey_at_rest);
    return last_asked() + (is_filling() || is_strange() ? std::min(at_rest, survey_filling) : at_rest);
  }
  void survey(std::string why) {
    steps_.start({.step = "status", .subject = "all", .first = {}, .then = status(), .why = std::move(why), .guarded = false}, out_);
  }

  // Surveys, defragmentations and disarming all end with a report of the members.
  const Job* newest_report() const {
    const Job* newest = nullptr;
    const auto look = [&](const Job* j) {
      if (j && state_of(*j) == JobState::complete && (!newest || created(*newest) <= created(*j))) newest = j;
    };
    look(steps_.job("status"));
    look(steps_.job("disarm"));
    for (const auto& member : in_.etcd.members) look(steps_.job(defragment_step(member)));
    return newest;
  }
  std::optional<EtcdReport> report() {
    const auto* newest = newest_report();
    if (!newest) return std::nullopt;
    const auto* log = log_of(in_.facts, *newest, "status", out_.queries);
    return log ? read_status(in_.etcd, *log) : std::nullopt;
  }
  bool take(const Job& newest) {
    auto found = report();
    if (!found) return false;
    for (auto& m : found->members)
      if (m.quota_bytes == 0) m.quota_bytes = in_.quota;  // etcd 3.5 doesn't report it
    out_.members = std::move(found->members);
    out_.members_time = created(newest);
    return true;
  }

  // ---- defragmentation ----

  bool is_worth_it(const EtcdEndpoint& at, const EtcdMember& m) const {
    const auto* done = steps_.job(defragment_step(at));
    const auto* asked = steps_.job("status");
    if (done && ((asked && created(*done) >= created(*asked)) || in_.now - created(*done) < defragment_again)) return false;
    if (!in_.patient && m.database_bytes_in_use > former_limit) return false;
    const auto empty = m.database_bytes - m.database_bytes_in_use;
    // etcd compares the size of its file with the quota, not the space in use.
    const bool near = m.quota_bytes > 0 && m.database_bytes >= m.quota_bytes / 5 * 4 && empty >= m.quota_bytes / 10;
    return near || (m.database_bytes >= worth_defragmenting && empty > m.database_bytes / 2);
  }

  // Defragments the first member for which `wanted` returns true, the leader last. Returns false if there is none.
  template <class Wanted>
  bool defragment(const Wanted& wanted, const char* why) {
    const EtcdEndpoint* best = nullptr;
    for (const auto& at : in_.etcd.members) {
      const auto e = std::find_if(out_.members.begin(), out_.members.end(), [&](const auto& m) { return m.name == at.name; });
      if (e == out_.members.end() || !wanted(at, *e)) continue;
      const bool leads = e->leader.value_or(false);
      if (!best || !leads) best = &at;
      if (!leads) break;
    }
    if (!best) return false;
    if (const auto known = report()) start_defragmentation(*best, *known, why);
    return true;
  }
  // A member doesn't respond while it is defragmented, so a leader would block all of etcd. The first step therefore makes another member
  // the leader; that is a no-op if it already is.
  void start_defragmentation(const EtcdEndpoint& at, const EtcdReport& known, const char* why) {
    std::vector<JobStep> first;
    std::string heir;
    for (std::size_t j = 0; j < known.members.size(); ++j)
      if (const auto& m = known.members[j]; m.name != at.name && (heir.empty() || m.leader.value_or(false))) heir = known.ids[j];
    if (in_.etcd.members.size() > 1 && heir.empty()) return;
    if (!heir.empty()) first.push_back({"move-leader", ctl({"move-leader", heir})});
    first.push_back({"defragment", etcdctl_at(at.url, {"--command-timeout=" + std::to_string(defragment_limit.count()) + "s", "defrag"})});
    steps_.start({.step = defragment_step(at),
                  .subject = at.name,
                  .first = std::move(first),
                  .then = status(),
                  .why = why,
                  .limit = defragment_limit + 60s},
                 out_);
  }

  // The revision of the compaction must come from a survey that is newer than the last write, and than a compaction that has failed.
  void wipe() {
    constexpr auto why = "its objects are encrypted now";
    const auto* compaction = newest_compaction(steps_);
    if (is_complete_after(compaction, in_.wipe_since)) {
      defragment([&](const EtcdEndpoint& at, const EtcdMember&) { return !is_defragmented_after(steps_, at, *compaction); }, why);
    } else if (out_.members_time > std::max(in_.wipe_since, compaction ? created(*compaction) : WallTime{})) {
      compact(compaction, why);
    } else {
      survey("its revision after the encryption");
    }
  }

  // ---- full ----
  // Returns whether the known sizes are from after a compaction.
  bool is_compacted() const {
    return std::any_of(std::begin(compaction_steps), std::end(compaction_steps), [this](std::string_view step) {
      const auto* j = steps_.job(step);
      return j && state_of(*j) != JobState::running && ended_at(*j) <= out_.members_time;
    });
  }
  bool has_room() const {
    return std::all_of(out_.members.begin(), out_.members.end(), [](const auto& m) { return m.database_bytes < m.quota_bytes / 20 * 19; });
  }

  void heal() {
    const auto* compaction = newest_compaction(steps_);
    if (!compaction || in_.now - created(*compaction) >= heal_again) return compact(compaction, "etcd is full");
    // Each member compacts on its own, a little later than it reports, so the sizes must be queried again.
    if (out_.members_time < ended_at(*compaction)) {
      const auto* asked = steps_.job("status");
      if (!asked || created(*asked) < ended_at(*compaction)) survey("how large its members are after the compaction");
      return;
    }
    const auto gives = [&](const EtcdEndpoint& at, const EtcdMember& m) {
      const auto* done = steps_.job(defragment_step(at));
      return (!done || created(*done) < created(*compaction)) && m.database_bytes - m.database_bytes_in_use >= m.quota_bytes / 50;
    };
    if (defragment(gives, "etcd is full") || !has_room()) return;
    if (const auto* done = steps_.job("disarm"); done && created(*done) >= created(*compaction)) return;
    steps_.start({.step = "disarm",
                  .subject = "all",
                  .first = {{"disarm", ctl({"alarm", "disarm"})}},
                  .then = status(),
                  .why = "there is space again: it may take writes"},
                 out_);
  }
  // Compacts up to the revision of the last survey, so that newer reads and watches aren't affected. If the history was already compacted
  // further, the Job fails, which does no harm.
  void compact(const Job* last, const std::string& why) {
    const auto known = report();
    if (!known || known->revision <= 0) return;
    const bool second = last && last == steps_.job(compaction_steps[0]);
    steps_.start({.step = std::string(compaction_steps[second ? 1 : 0]),
                  .subject = "all",
                  .first = {},
                  .then = {{"compact", ctl({"--command-timeout=100s", "compaction", std::to_string(known->revision), "--physical"})}},
                  .why = why + ": its history is compacted"},
                 out_);
  }

  // ---- reports ----

  void describe() {
    if (const auto* m = with_alarm(out_.members, corrupt)) {
      out_.problem = HostedProblem{api::reason::etcd_corrupt,
                                   {},
                                   m->name.str(),
                                   "etcd has found that the data of " + m->name.str() +
                                       " differs from that of the other members (alarm CORRUPT), and doesn't respond until a user decides"};
      return;
    }
    const auto* m = with_alarm(out_.members, no_space);
    if (!m) return;
    const auto* worst = fullest(out_.members);
    const auto figures = worst ? in_use(*worst) : m->name.str() + " has reached its quota";
    out_.full = "etcd takes no more writes (alarm NOSPACE): " + figures;
    if (is_compacted() && worst && worst->database_bytes_in_use >= worst->quota_bytes / 20 * 19)
      out_.problem = HostedProblem{
          api::reason::etcd_full, {}, worst->name.str(), out_.full + ", and no history is left to compact. " + std::string(make_room)};
    else
      out_.full += ". Its history is compacted, its members are defragmented, and then it takes writes again";
  }

  const SpaceInput& in_;
  MembersPlan& out_;
  EtcdSteps steps_;
};

}  // namespace

void plan_space(const SpaceInput& input, MembersPlan& out) { SpacePlanner(input, out).run(); }

void plan_hosted_space(const MembersInput& in, std::vector<std::int64_t> running, MembersPlan& out) {
  plan_space({.etcd = access_to(in.site),
              .facts = in.facts,
              .image = in.image,
              .running = std::move(running),
              .busy = in.busy,
              .settled = in.settled,
              .patient = in.patient,
              .quota = in.quota,
              .interval = in.site.snapshots.interval,
              .now = in.now,
              .wipe_since = in.wipe_since,
              .suspected = last_lost_lease(in.facts)},
             out);
  if (!out.problem || !out.problem->kind.empty()) return;
  const bool is_full = out.problem->reason == api::reason::etcd_full;
  out.problem->kind = is_full ? "StatefulSet" : "Pod";
  out.problem->name = in.site.name_space + "/" + (is_full ? in.site.child("etcd") : out.problem->name);
}

bool is_wiped(const EtcdAccess& etcd, const HostedFacts& facts, WallTime since) {
  const EtcdSteps steps(etcd, facts);
  const auto* compaction = newest_compaction(steps);
  return is_complete_after(compaction, since) && !etcd.members.empty() &&
         std::ranges::all_of(etcd.members, [&](const auto& member) { return is_defragmented_after(steps, member, *compaction); });
}

std::optional<HostedLine> space_line(const std::vector<EtcdMember>& members) {
  const auto* worst = fullest(members);
  const auto figures = worst ? in_use(*worst) : std::string();
  if (with_alarm(members, no_space))
    return HostedLine{ConditionStatus::true_, api::reason::etcd_full, "it takes no more writes" + (worst ? ": " + figures : "")};
  if (!worst) return std::nullopt;
  if (percent(*worst) < 80) return HostedLine{ConditionStatus::false_, api::reason::etcd_space_enough, figures};
  return HostedLine{
      ConditionStatus::true_, api::reason::etcd_space_low,
      figures + ", not counting what a defragmentation frees; when it is full it takes no more writes. " + std::string(make_room)};
}

std::int64_t quota_of(const Site& site, const api::Component& etcd) {
  const auto out = quota_in(etcd.args, etcd_quota(site));
  return out > 0 ? out : usual_etcd_quota;
}

}  // namespace endstate::cluster
