#include "src/kubectl/complete.hpp"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <optional>

#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "apis/v1alpha1/restore.hpp"
#include "controllers/common/indexes.hpp"
#include "reconcile/base/strings.hpp"
#include "src/kubectl/client/client.hpp"
#include "src/kubectl/client/kubeconfig.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;

constexpr std::chrono::seconds completion_patience{3};  // the user is waiting for the completion
constexpr std::size_t most_names = 1'000;
constexpr int no_files = 4;  // cobra's ShellCompDirectiveNoFileComp

bool has(const std::vector<std::string>& all, const std::string& one) { return std::find(all.begin(), all.end(), one) != all.end(); }

void offer(const std::string& word, const std::string& what, std::string_view typed, Completion& out) {
  if (std::string_view(word).substr(0, typed.size()) == typed) out.words.push_back(what.empty() ? word : word + "\t" + what);
}

// Offers the names of the objects of a kind, or only of those for which `is_meant` is true.
template <class T>
void add_names(Client& client, const std::string& name_space, const std::string& before, std::string_view typed, Completion& out,
               bool (*is_meant)(const T&) = nullptr) {
  const auto all = client.list<T>(reconcile::resource_of<T>.namespaced ? name_space : "");
  if (!all) return;
  for (const auto& o : *all)
    if (out.words.size() < most_names && (is_meant == nullptr || is_meant(*o)))
      offer(before + plain(o->metadata.name.view()), {}, typed, out);
}

void add_objects(const std::string& typed, Completion& out) {
  // Don't run a plugin: it may open a browser, which no one expects when pressing the tab key.
  auto credentials = user_credentials(
      out.common, [](const char* name) { return std::getenv(name); }, false);
  if (!credentials) return;
  std::string name_space = out.common.name_space.empty() ? credentials->name_space : out.common.name_space;
  if (name_space.empty()) name_space = "default";
  Client client(std::move(*credentials), {.timeout = completion_patience});
  for (const auto& kind : out.kinds) {
    const auto before = out.with_kind ? reconcile::lower(kind) + "/" : std::string();
    if (kind == "MachineSet") add_names<api::MachineSet>(client, name_space, before, typed, out);
    if (kind == "Cluster") add_names<api::Cluster>(client, name_space, before, typed, out);
    if (kind == "Machine") add_names<api::Machine>(client, name_space, before, typed, out);
    if (kind == "ChangeBudget") add_names<api::ChangeBudget>(client, name_space, before, typed, out);
    if (kind == "ReleaseChannel") add_names<api::ReleaseChannel>(client, name_space, before, typed, out);
    if (kind == "Approval") add_names<api::Approval>(client, name_space, before, typed, out);
    if (kind == "RepairPolicy") add_names<api::RepairPolicy>(client, name_space, before, typed, out);
    if (kind == "BackupTarget") add_names<api::BackupTarget>(client, name_space, before, typed, out);
    if (kind == "ClusterRestore") add_names<api::ClusterRestore>(client, name_space, before, typed, out);
    if (kind == "AddonVersion") add_names<api::AddonVersion>(client, name_space, before, typed, out);
    if (kind == "ClusterClass") add_names<api::ClusterClass>(client, name_space, before, typed, out);
    if (kind == "MetricSource") add_names<api::MetricSource>(client, name_space, before, typed, out);
    if (kind == "MachinePackageVersion") add_names<api::MachinePackageVersion>(client, name_space, before, typed, out);
    if (kind == "ClusterPackageVersion") add_names<api::ClusterPackageVersion>(client, name_space, before, typed, out);
    if (kind == "Repair")
      add_names<api::Repair>(client, name_space, before, typed, out, [](const api::Repair& r) { return !is_final(r.status.phase); });
    if (kind == "Host")  // `release` takes only those in quarantine
      add_names<api::Host>(client, name_space, before, typed, out,
                           has(out.kinds, "Repair") && !out.with_kind ? +[](const api::Host& h) { return is_quarantined(h); } : nullptr);
  }
}

// Returns the kinds of the one name that a command takes without its kind (none: it takes no name), or nullopt if it needs the kind.
std::optional<std::vector<std::string>> kinds_of_only_name(const std::string& parent, const std::string& command) {
  using Kinds = std::vector<std::string>;
  if (parent == "release") return Kinds{"ReleaseChannel"};
  if (parent == "upgrade" || parent == "export" || parent == "delete") return Kinds{"Cluster"};
  if (parent == "backup") return command == "setup" || command == "step" ? Kinds{} : Kinds{"Cluster"};
  if (parent == "restore") return Kinds{"Cluster"};
  if (command == "fleet") return Kinds{};
  if (command == "kubeconfig" || command == "rights" || command == "verify") return Kinds{"Cluster"};
  if (command == "top" || command == "doctor" || command == "leader" || command == "list" || command == "version") return Kinds{};
  if (command == "add" || command == "sources" || command == "lock" || command == "export" || command == "cluster") return Kinds{};
  if (command == "enrol") return Kinds{"Host"};
  if (command == "start") return Kinds{"Machine"};
  if (command == "ack" || command == "cancel") return Kinds{"Repair"};
  if (command == "release") return Kinds{"Repair", "Host"};
  return std::nullopt;
}

}  // namespace

Completion complete(const std::vector<std::string>& words, const CommandNames& commands) {
  Completion out;
  if (words.empty()) return out;
  const auto* at = &commands;
  std::vector<std::string> positional;
  std::string parent;
  std::string open;  // a flag whose value is the next word
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    const auto& word = words[i];
    if (!open.empty()) {
      read_global_flag(open, word, out.common);
      open.clear();
    } else if (word.size() > 1 && word[0] == '-') {
      const auto equals = word.find('=');
      if (equals != std::string::npos)
        read_global_flag(word.substr(0, equals), word.substr(equals + 1), out.common);
      else if (has(at->values, word))
        open = word;
    } else {
      const auto sub = std::find_if(at->below.begin(), at->below.end(), [&](const CommandNames& c) { return c.name == word; });
      if (sub != at->below.end())
        parent = std::exchange(at, &*sub)->name;
      else
        positional.push_back(word);
    }
  }
  const auto& typed = words.back();
  if (open == "--lock" || open == "--ca-file" || open == "--kubeconfig-out") {
    out.files = true;
  } else if (!open.empty()) {
    out.files = open == "-f" || open == "--filename" || open == "--kubeconfig" || (open == "--output" && at->name == "kubeconfig");
    out.files = out.files || open == "--agent" || open == "--output-dir";
  } else if (!typed.empty() && typed[0] == '-') {
    for (const auto& flag : at->flags) offer(flag, {}, typed, out);
  } else if (!at->below.empty()) {
    for (const auto& sub : at->below) offer(sub.name, sub.what, typed, out);
  } else if (at->name == "import") {
    out.files = positional.empty();
  } else if (const auto kinds = kinds_of_only_name(parent, at->name)) {
    out.with_kind = false;
    out.files = at->name == "export" && positional.empty();
    if (positional.empty()) out.kinds = *kinds;
  } else if (positional.size() < 2) {
    out.kinds = at->name == "describe" ? kinds_of_users() : std::vector<std::string>{"MachineSet"};
    if (at->name == "pause" || at->name == "resume" || at->name == "abort") out.kinds.emplace_back("Cluster");
    out.with_kind = positional.empty();
    if (positional.empty()) return out;
    const auto target = parse_target({positional[0], "any"}, out.kinds);  // "machineset NAME"
    out.kinds = target ? std::vector<std::string>{target->kind} : std::vector<std::string>();
  }
  return out;
}

int run_complete(const std::vector<std::string>& words) {
  auto found = complete(words, command_names());
  if (!found.kinds.empty()) add_objects(words.back(), found);
  for (const auto& word : found.words) std::cout << word << "\n";
  std::cout << ":" << (found.files ? 0 : no_files) << "\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
