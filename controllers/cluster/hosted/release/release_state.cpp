#include "controllers/cluster/hosted/release/release_state.hpp"

#include <algorithm>
#include <cstdlib>
#include <initializer_list>

namespace endstate::cluster {

std::size_t part_of(const v1alpha1::UpgradeStep& step) {
  for (std::size_t i = 0; i < std::size(all_parts); ++i)
    if (step.component == component_name(all_parts[i])) return i;
  return std::size(all_parts);
}
bool is_done(const v1alpha1::UpgradeStep& step) { return step.state == v1alpha1::PlanStepState::done; }

const VersionFacts* ReleaseState::version(std::string_view name) const {
  const auto it = in_.versions.find(name);
  return it == in_.versions.end() ? nullptr : &it->second;
}

bool ReleaseState::all_at(const Packages& targets) const {
  for (std::size_t i = 0; i < parts; ++i)
    if (!part(i).exists || !part(i).settled || part(i).package != targets[i]) return false;
  return true;
}

bool ReleaseState::under_way() const { return !std::all_of(in_.steps.begin(), in_.steps.end(), is_done); }

bool ReleaseState::going_back() const {
  // Only the steps of a rollback lead to the current version while they are unfinished.
  return std::any_of(in_.steps.begin(), in_.steps.end(), [&](const auto& s) { return !is_done(s) && s.to == in_.current; });
}

bool ReleaseState::has_become_ready(const v1alpha1::UpgradeStep& step) const {
  const auto& now = part(part_of(step));
  return step.state == v1alpha1::PlanStepState::running && step.to == now.package && now.settled;
}

std::string ReleaseState::last_step() const {
  for (const auto& s : in_.steps)
    if (going_back() && s.from != s.to) return s.from.str();
  return in_.steps.empty() ? std::string() : in_.steps.back().to.str();
}

bool ReleaseState::is_far_from(const std::string& hop) const {
  const auto& to = version(hop)->kubernetes;
  return std::any_of(in_.parts.begin() + api_server, in_.parts.end(), [&](const PartNow& p) {
    const auto* now = version(p.package);
    return now && now->kubernetes && std::abs(now->kubernetes->minor - to->minor) > 1;
  });
}

std::string ReleaseState::good(std::size_t i) const {
  if (part(i).package == in_.current || going_back()) return in_.current;
  std::string out;
  for (const auto& s : in_.steps) {
    if (part_of(s) != i) continue;
    if (out.empty()) out = s.from.str();
    if (is_done(s) || has_become_ready(s)) out = s.to.str();
  }
  return version(out) ? out : in_.current;
}

std::string ReleaseState::resting(std::size_t i) const {
  if (i == etcd) return for_etcd(good(i));
  const auto *own = version(good(i)), *server = version(good(api_server)), *last = version(in_.current);
  const bool apart = own && ((server && own->kubernetes > server->kubernetes) || (last && own->kubernetes < last->kubernetes));
  return apart ? in_.current : good(i);
}

bool ReleaseState::is_committed() const {
  const auto *now = version(good(api_server)), *before = version(in_.current);
  return now && before && behaves_as(*now) > behaves_as(*before);
}

std::string ReleaseState::for_etcd(const std::string& target) const {
  const auto *now = version(part(etcd).package), *next = version(target);
  if (!now || !next || !now->etcd || !next->etcd || *now->etcd <= *next->etcd) return target;
  const bool half_way = std::any_of(in_.steps.begin(), in_.steps.end(), [&](const auto& s) {
    const bool up = s.to == part(etcd).package && !part(etcd).settled, down = s.from == part(etcd).package && s.to == target;
    return part_of(s) == etcd && !is_done(s) && (up || down);
  });
  if (half_way) return target;
  const auto& own = part(etcd).package;  // it keeps its version, and gets the target's settings (settings_release.hpp)
  return own.substr(0, own.find(' ')) + target.substr(std::min(target.find(' '), target.size()));
}

bool ReleaseState::is_older(std::string_view a, std::string_view b) const {
  const auto *x = version(a), *y = version(b);
  return x && y && older(x->full, y->full);
}

std::vector<std::size_t> ReleaseState::order(const Packages& now, const std::string& to) const {
  constexpr auto manager = static_cast<std::size_t>(ControlPlanePart::controller_manager),
                 scheduler = static_cast<std::size_t>(ControlPlanePart::scheduler);
  std::vector<std::size_t> out;
  const auto add = [&](std::initializer_list<std::size_t> some, bool newer) {
    for (const auto i : some)
      if (is_older(to, now[i]) == newer) out.push_back(i);
  };
  add({scheduler, manager}, true);
  out.push_back(api_server);
  add({manager, scheduler}, false);
  const bool down = std::any_of(now.begin() + api_server, now.end(), [&](const auto& p) { return is_older(to, p); });
  out.insert(down ? out.end() : out.begin(), etcd);
  return out;
}

}  // namespace endstate::cluster
