#include <map>
#include <sstream>

#include "src/agent/packages/patches.hpp"
#include "src/agent/packages/system_packages.hpp"

namespace endstate::agent {
namespace {

struct AptChange {
  std::string name, version;
  bool is_upgrade = false, is_security = false;
};

std::vector<std::string> apt_get(std::vector<std::string> words) {
  words.insert(words.begin(), {"apt-get", "-q", "-y"});
  return words;
}

// A line is like "Inst libc6 [2.36-9] (2.36-9+deb12u4 Debian-Security:12/stable-security [amd64])". A new package has no first bracket.
Result<std::vector<AptChange>> simulate_apt(HostSystem& host, std::vector<std::string> words) {
  words.emplace_back("--simulate");
  const auto said = run_package_manager(host, apt_get(std::move(words)));
  if (!said) return fail(said.error());
  std::vector<AptChange> changes;
  for (const auto& line : lines_of(*said)) {
    std::istringstream in(line);
    std::string verb, origins;
    AptChange change;
    in >> verb >> change.name >> change.version;
    if (verb == "Remv" || verb == "Purg") return fail(patch_error("apt would remove " + change.name + ", which is left to a person"));
    if (verb != "Inst") continue;
    change.is_upgrade = change.version.starts_with('[');
    if (change.is_upgrade) in >> change.version;
    change.version.erase(0, 1);
    std::getline(in, origins, ')');
    change.is_security = origins.find("-security") != std::string::npos || origins.find("-Security") != std::string::npos;
    changes.push_back(std::move(change));
  }
  return changes;
}

struct AptFix {
  std::string version;
  bool is_pinned_away = false;  // apt's preferences choose a version before it
};

// Returns the newest version in a security suite of each package that has an older one. An upgrade doesn't show it if another suite has
// a still newer one, or if it is kept back. `apt-cache policy` lists versions from the newest down, and marks the installed one with ***.
Result<std::map<std::string, AptFix>> security_fixes(HostSystem& host) {
  const auto said = run_package_manager(host, {"apt-cache", "policy", "?installed"});
  if (!said) return fail(said.error());
  std::map<std::string, AptFix> fixes;
  std::string name, candidate, version;
  bool is_offered = false;
  for (const auto& line : lines_of(*said)) {
    std::string first, second, suite;
    std::istringstream(line) >> first >> second >> suite;
    if (!line.starts_with(' ') && first.ends_with(':')) {
      name = first.substr(0, first.size() - 1);
      is_offered = false;
    } else if (first == "Candidate:") {
      candidate = second;
    } else if (first == "***") {
      name.clear();
    } else if (suite.empty() || suite == "(phased") {
      version = first;
      is_offered = is_offered || version == candidate;
    } else if (!name.empty() && suite.find("-security") != std::string::npos) {
      fixes.emplace(name, AptFix{version, !is_offered});
    }
  }
  return fixes;
}

// Returns NAME=VERSION of what an upgrade installs, and adds to `left` what belongs to other slots.
Result<std::vector<std::string>> apt_upgrades(HostSystem& host, api::Upgrade upgrade, const PackageNames& named,
                                              const PackageNames& left_alone, std::vector<Text>& left) {
  const auto upgrades = simulate_apt(host, {"upgrade", "--with-new-pkgs"});
  auto wanted = upgrades ? security_fixes(host) : fail(upgrades.error());
  const auto holds = wanted ? run_package_manager(host, {"apt-mark", "showhold"}) : fail(wanted.error());
  if (!holds) return fail(holds.error());
  for (const auto& c : *upgrades)
    if (c.is_upgrade && (c.is_security || upgrade == api::Upgrade::all || wanted->contains(c.name))) (*wanted)[c.name].version = c.version;
  const auto held = lines_of(*holds);
  std::vector<std::string> words;
  for (const auto& [name, fix] : *wanted) {
    if (named.contains(name)) continue;
    if (left_alone.contains(name))
      left.emplace_back(name);
    else if (fix.is_pinned_away || std::ranges::count(held, name) > 0)
      return fail(
          patch_error(name + " has a security fix, but is held or pinned: unhold it, or list it with the version that it shall keep"));
    else
      words.push_back(name + "=" + fix.version);
  }
  return words;
}

Result<void> refresh_apt(HostSystem& host) {
  const auto unfinished = run_package_manager(host, {"dpkg", "--audit"});
  if (unfinished && unfinished->find("dpkg --configure") != std::string::npos)
    return fail(patch_error("dpkg has packages that aren't configured: see 'dpkg --audit', and run 'dpkg --configure -a'"));
  for (auto words : {std::vector<std::string>{"check", "-o", "DPkg::Lock::Timeout=10"}, {"update", "-o", "APT::Update::Error-Mode=any"}})
    if (auto done = run_package_manager(host, apt_get(std::move(words))); !done) return fail(done.error());
  return {};
}

}  // namespace

std::vector<std::string> apt_install(const PatchPlan& plan) {
  auto words = apt_get({"install", "--no-remove", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300", "-o",
                        "Dpkg::Options::=--force-confdef", "-o", "Dpkg::Options::=--force-confold"});
  for (const auto& argument : plan.arguments) words.push_back(argument.str());
  return words;
}

// New dependencies aren't among the arguments, so that apt knows them as automatic, and can remove old kernels later.
Result<PatchPlan> plan_with_apt(HostSystem& host, const api::Install& wanted, const PackageNames& left_alone) {
  if (auto fresh = refresh_apt(host); !fresh) return fail(fresh.error());
  PackageNames named;
  std::vector<std::string> words{"install", "--no-install-recommends"};
  for (const auto& package : wanted.packages) {
    named.insert(package.name.str());
    words.push_back(package.name.str() + (package.version.empty() ? "" : "=" + package.version.str()));
  }
  PatchPlan plan{.format = PackageFormat::deb};
  if (const auto upgrade = wanted.upgrade.value_or(api::Upgrade::none); upgrade != api::Upgrade::none) {
    const auto upgrades = apt_upgrades(host, upgrade, named, left_alone, plan.left);
    if (!upgrades) return fail(upgrades.error());
    words.insert(words.end(), upgrades->begin(), upgrades->end());
  }
  const auto changes = simulate_apt(host, std::move(words));
  if (!changes) return fail(changes.error());
  for (const auto& c : *changes) {
    if (left_alone.contains(c.name)) return fail(patch_error("apt would change " + c.name + ", which belongs to another slot"));
    plan.changes.emplace_back(c.name + " " + c.version);
    if (c.is_upgrade || named.contains(c.name)) plan.arguments.emplace_back(c.name + "=" + c.version);
  }
  if (plan.arguments.empty() && !changes->empty())
    return fail(patch_error("a name stands for another package, such as " + changes->back().name + ": name that one"));
  return plan;
}

}  // namespace endstate::agent
