#include "src/agent/health/health.hpp"

#include <algorithm>
#include <charconv>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "src/agent/health/hardware.hpp"
#include "src/agent/health/mounts.hpp"
#include "src/agent/health/parts.hpp"
#include "src/agent/health/smart.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t max_mount_list = std::size_t{8} << 20U;  // a container's line has up to 4 KiB
constexpr std::size_t max_named = 5;
constexpr auto remembers_kill = 10min;
constexpr auto clock_begins = 30s, clock_ends = 10s;

// Returns the number after `key` in lines like "oom_kill 3".
std::optional<std::int64_t> number_of(std::string_view text, std::string_view key) {
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!line.starts_with(key) || line.substr(key.size(), 1) != " ") continue;
    line.remove_prefix(key.size() + 1);
    std::int64_t number = 0;
    if (std::from_chars(line.data(), line.data() + line.size(), number).ec == std::errc()) return number;
  }
  return std::nullopt;
}

// `names` are strings or Texts.
std::string first_names(const auto& names, const char* separator = ", ") {
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), max_named); ++i) text.append(i == 0 ? "" : separator).append(names[i]);
  return names.size() > max_named ? text + " and " + std::to_string(names.size() - max_named) + " more" : text;
}

// Returns false for units of containers and pods, which the kubelet reports, and for those in which the agent runs hooks.
bool is_of_host(std::string_view unit) {
  if (unit.ends_with(".service")) return !unit.starts_with("endstate-");
  return unit.ends_with(".mount") && !unit.starts_with("run-") && unit.find("-kubelet-p") == std::string_view::npos;
}

bool is_listed(const std::vector<reconcile::Text>& paths, std::string_view path) {
  return std::any_of(paths.begin(), paths.end(), [&](const reconcile::Text& p) { return p == path; });
}

// The share of the disk that must be free is higher for the end of the condition than for its beginning.
bool is_almost_full(const DiskSpace& disk, bool was) { return disk.free < disk.size / 100 * (was ? 15 : 10); }

}  // namespace

const std::vector<v1alpha1::Condition>& HealthMonitor::look(const std::vector<std::string>& own_units, reconcile::Now now) {
  if (const bool is_news = has_new_smart_verdict(); looked_ && !is_news && now.mono - *looked_ < health_period) return conditions_;
  if (!looked_) memory_ = stored_ = read_health_memory(host_);
  looked_ = now.mono;
  conditions_.clear();
  look_at_units(own_units);
  look_at_disks();
  look_at_memory(now.mono);
  look_at_clock();
  look_at_hardware();
  if (!(memory_ == stored_) && write_health_memory(host_, memory_)) stored_ = memory_;
  std::sort(conditions_.begin(), conditions_.end(), [](const auto& a, const auto& b) { return a.type < b.type; });
  return conditions_;
}

void HealthMonitor::add(std::string_view type, const std::string& message) {
  v1alpha1::Condition c;
  c.type = type;
  c.status = v1alpha1::ConditionStatus::true_;
  c.reason = type;
  c.message = reconcile::Text(message);
  conditions_.push_back(std::move(c));
}

void HealthMonitor::look_at_units(const std::vector<std::string>& own_units) {
  auto failed = host_.failed_units();
  if (!failed) return;
  std::erase_if(*failed, [&](const std::string& unit) {
    return !is_of_host(unit) || std::find(own_units.begin(), own_units.end(), unit) != own_units.end();
  });
  std::sort(failed->begin(), failed->end());
  const auto first = failed->empty() ? "" : failed->front();
  if (std::exchange(quoted_unit_, first) != first) quoted_ = first.empty() ? "" : host_.unit_output(first);
  if (!failed->empty()) add(reason::unit_failed, "failed: " + first_names(*failed) + (quoted_.empty() ? "" : "; " + quoted_));
}

void HealthMonitor::look_at_disks() {
  const auto list = host_.read("/proc/self/mountinfo", max_mount_list);
  if (!list) return;
  std::vector<reconcile::Text> writable, full, lost;
  for (const auto& m : local_mounts(*list)) {
    const bool was_writable = is_listed(memory_.writable, m.path);
    if (m.writable || was_writable) writable.emplace_back(m.path);
    if (!m.writable) {
      if (was_writable) lost.emplace_back(m.path);
      continue;
    }
    const auto space = host_.disk_space(m.path);
    if (space && is_almost_full(*space, is_listed(memory_.almost_full, m.path))) full.emplace_back(m.path);
  }
  memory_.writable = std::move(writable);
  memory_.almost_full = std::move(full);
  if (!memory_.almost_full.empty()) add(reason::disk_almost_full, "almost full: " + first_names(memory_.almost_full));
  if (!lost.empty()) add(reason::filesystem_read_only, "read-only now, and writable before: " + first_names(lost));
}

// Returns how often a process was killed, or might have been, because its own cgroup had reached its limit. nullopt: not known.
std::optional<std::int64_t> HealthMonitor::limits_reached() {
  const std::string folder = "/sys/fs/cgroup";
  const auto names = host_.list(folder);
  std::optional<std::int64_t> sum;
  for (const auto& name : names ? *names : std::vector<std::string>()) {
    if (!name.ends_with(".slice") && name.find('.') != std::string::npos) continue;  // a file, or a cgroup without limits
    const auto path = std::string(folder).append("/").append(name).append("/memory.events");
    const auto events = host_.read(path, 4096);  // also counts all cgroups below it
    if (const auto reached = events ? number_of(*events, "oom") : std::nullopt) sum = sum.value_or(0) + *reached;
  }
  return sum;
}

void HealthMonitor::look_at_memory(reconcile::MonoTime now) {
  const auto text = host_.read("/proc/vmstat", 65'536);
  const auto kills = text ? number_of(*text, "oom_kill") : std::nullopt;
  const auto limits = limits_reached();  // read later: a limit is counted before the kill that follows from it
  const auto time = std::chrono::floor<std::chrono::seconds>(now.time_since_epoch());
  auto& m = memory_;
  if (kills && m.kills && *kills > *m.kills && limits && limits == m.limits) m.killed = time;
  m.kills = kills;
  m.limits = limits;
  if (m.killed && time - *m.killed >= remembers_kill) m.killed.reset();
  if (m.killed) add(reason::out_of_memory, "the host ran out of memory within the last 10 minutes, and the kernel killed a process");
}

// smartctl answers a moment after the look that has started it.
bool HealthMonitor::has_new_smart_verdict() {
  HardwareFaults faults;
  read_smart(host_, faults);
  if (!faults.unknown.empty()) return false;
  faults.failed.merge(faults.degraded);
  return std::exchange(smart_faults_, faults.failed) != faults.failed;
}

void HealthMonitor::look_at_hardware() {
  const auto faults = find_hardware_faults(host_);
  ask_next_disk(host_);
  parts_ = find_parts(host_);
  const auto listed = [](const std::set<std::string>& texts) { return first_names(std::vector(texts.begin(), texts.end()), "; "); };
  const auto tell = [&](std::string_view type, const std::string& prefix, const std::set<std::string>& found, bool is_sure) {
    if (!found.empty()) return add(type, prefix + listed(found));
    if (is_sure) return;
    add(type, listed(faults.unknown));
    conditions_.back().status = v1alpha1::ConditionStatus::unknown;
  };
  tell(v1alpha1::reason::hardware_failed, "", faults.failed, faults.unknown.empty());
  tell(v1alpha1::reason::hardware_degraded, "", faults.degraded, faults.unknown.empty());
  tell(reason::task_hung, "blocked in the kernel for minutes: ", faults.hung, faults.has_whole_log);
}

v1alpha1::HostReport HealthMonitor::report() const {
  v1alpha1::HostReport out{.parts = parts_};
  for (const auto& c : conditions_)
    if (std::ranges::contains(v1alpha1::hardware_conditions, c.type.view())) out.conditions.push_back(c);
  return out;
}

// An agent that has just started hasn't measured the clock yet. Until then it counts as an earlier agent has found it.
void HealthMonitor::look_at_clock() {
  if (const auto ahead = clock_offset_()) {
    const bool is_off = std::chrono::abs(*ahead) > (memory_.clock.empty() ? clock_begins : clock_ends);
    memory_.clock = !is_off ? "" : *ahead > 0ms ? "ahead of" : "behind";
  }
  if (!memory_.clock.empty()) add(reason::clock_off, "the clock is " + memory_.clock.str() + " the API server's");
}

}  // namespace endstate::agent
