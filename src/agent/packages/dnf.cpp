#include <map>

#include "src/agent/packages/patches.hpp"
#include "src/agent/packages/system_packages.hpp"

namespace endstate::agent {
namespace {

using DnfVersions = std::map<std::string, std::string>;  // by name

// By default dnf waits for its lock for ever, and may take a repository that doesn't answer for an empty one.
std::vector<std::string> dnf_command(std::vector<std::string> words) {
  words.insert(words.begin(), {"dnf", "-q", "-y", "--setopt=exit_on_lock=True", "--setopt=*.skip_if_unavailable=False"});
  return words;
}

Result<DnfVersions> newest_in_repositories(HostSystem& host, std::vector<std::string> words) {
  words.insert(words.begin(), {"repoquery", "--latest-limit=1", "--queryformat", ">%{name} %{evr}\\n"});
  const auto said = run_package_manager(host, dnf_command(std::move(words)));
  if (!said) return fail(said.error());
  DnfVersions found;
  for (const auto& line : answers_of(*said)) found[line.substr(0, line.find(' '))] = line.substr(line.find(' ') + 1);
  return found;
}

}  // namespace

std::vector<std::string> dnf_install(const PatchPlan& plan) {
  auto words = dnf_command({"--setopt=install_weak_deps=False", "install"});
  for (const auto& argument : plan.arguments) words.push_back(argument.str());
  return words;
}

Result<PatchPlan> plan_with_dnf(HostSystem& host, const api::Install& wanted, const PackageNames& left_alone) {
  if (auto fresh = run_package_manager(host, dnf_command({"makecache", "--refresh"})); !fresh) return fail(fresh.error());
  DnfVersions versions;
  if (const auto upgrade = wanted.upgrade.value_or(api::Upgrade::none); upgrade != api::Upgrade::none) {
    std::vector<std::string> words{"--upgrades"};
    if (upgrade == api::Upgrade::security) words.emplace_back("--security");
    auto upgrades = newest_in_repositories(host, std::move(words));
    if (!upgrades) return fail(upgrades.error());
    versions = std::move(*upgrades);
  }
  for (const auto& package : wanted.packages) {
    const auto name = package.name.str(), asked = name + (package.version.empty() ? "" : "-" + package.version.str());
    const auto found = newest_in_repositories(host, {asked});
    if (!found) return fail(found.error());
    if (!found->contains(name)) return fail(patch_error("no repository of the host has " + asked));
    versions[name] = found->at(name);
    if (run_package_manager(host, {"rpm", "-q", name + "-" + versions[name]})) versions.erase(name);
  }
  PatchPlan plan{.format = PackageFormat::rpm};
  for (const auto& [name, version] : versions) {
    if (left_alone.contains(name)) {
      plan.left.emplace_back(name);
      continue;
    }
    plan.changes.emplace_back(std::string(name).append(" ").append(version));
    plan.arguments.emplace_back(std::string(name).append("-").append(version));
  }
  if (!plan.arguments.empty())  // not as a dependency either
    for (const auto& name : left_alone) plan.arguments.emplace_back("--exclude=" + name);
  return plan;
}

}  // namespace endstate::agent
