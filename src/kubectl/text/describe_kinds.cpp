#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/text/describe.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::name_of, reconcile::WallTime;

constexpr std::size_t longest_setting = 200;  // columns; files and manifests are longer

std::string setting_text(const nlohmann::ordered_json& value) {
  auto text = value.is_string() ? value.get<std::string>() : value.dump();
  if (const auto lines = std::ranges::count(text, '\n'); lines > 1) return "(" + counted(lines, "line") + ")";
  return text.size() > longest_setting ? clip(text, longest_setting) + "..." : text;
}

// Shows all fields as they are in the manifest. What has only a few plain fields gets one line.
void add_settings(const std::string& name, const nlohmann::ordered_json& value, TextTree& root) {
  constexpr std::size_t most_in_a_line = 3;
  const bool is_flat = std::ranges::none_of(value, [](const auto& part) { return part.is_structured(); });
  if (is_flat && (!value.is_object() || value.size() <= most_in_a_line)) {
    std::string text;
    for (const auto& part : value.items())
      text += (text.empty() ? "" : ", ") + (value.is_object() ? part.key() + " " : "") + setting_text(part.value());
    if (!text.empty()) root.add(name + ": " + text);
    return;
  }
  auto& node = root.add(name);
  for (const auto& part : value.items()) {
    auto below = part.value();
    const bool is_named = value.is_array() && below.is_object() && below.size() > 1 && below.contains("name");
    const auto title = is_named ? setting_text(below["name"]) : value.is_array() ? std::to_string(node.below.size() + 1) : part.key();
    if (is_named) below.erase("name");
    add_settings(title, below, node);
  }
}

template <class T>
void add_encoded(const std::string& name, const T& value, TextTree& root) {
  add_settings(name, nlohmann::ordered_json::parse(reconcile::encode(value)), root);
}

template <class T>
TextTree with_spec_and_conditions(const T& object, TextTree root, WallTime now) {
  root.text = std::string(reconcile::resource_of<T>.kind) + " " +
              (object.metadata.name_space.empty() ? "" : object.metadata.name_space.str() + "/") + object.metadata.name.str() + ": " +
              root.text;
  add_all_conditions(object.metadata, object.status.conditions, now, root);
  add_encoded("spec", object.spec, root);
  add_encoded("labels", object.metadata.labels, root);
  return root;
}

template <class T>
TextTree tree_of_package(const T& package, const std::string& title, WallTime now) {
  TextTree root{title};
  const auto& st = package.status;
  auto& users = root.add(st.observed_generation.value_or(-1) < 1 ? "the operator hasn't seen it yet"
                         : st.in_use_count == 0                  ? "is not in use"
                                                                 : "is used by " + counted(st.in_use_count, "object"));
  for (const auto& user : st.in_use_by)
    if (users.below.size() < max_machines) users.add(user.kind.str() + " " + user.name_space.str() + "/" + user.name.str());
  return with_spec_and_conditions(package, std::move(root), now);
}

}  // namespace

TextTree tree_of(const api::Host& host, WallTime now) {
  const auto& st = host.status;
  TextTree root{std::string(name_of(st.phase)) + ", " + host.spec.address.str()};
  root.add(host.spec.consumer_ref ? "is claimed by Machine " + host.spec.consumer_ref->name.str() : "no Machine has claimed it");
  if (is_in_maintenance(host)) root.add("in maintenance: " + maintenance_reasons(host));
  if (const auto waits = host.metadata.annotations.get(api::annotation::hardware_repair); !waits.empty())
    root.add("Repair " + std::string(waits) + " waits for its hardware");
  if (st.agent) add_encoded("agent", *st.agent, root);
  if (st.bmc) add_encoded("BMC", *st.bmc, root);
  add_encoded("capacity", st.capacity, root);
  if (st.parts) add_encoded("parts", *st.parts, root);
  if (!st.history.empty()) {
    auto& history = root.add("history");
    for (const auto& event : st.history)
      history.add(reconcile::format_rfc3339(event.time) + " " + event.type.str() + ": " + event.message.str());
  }
  return with_spec_and_conditions(host, std::move(root), now);
}

TextTree tree_of(const api::ChangeBudget& budget, WallTime now) {
  std::set<std::string> clusters;
  for (const auto& u : budget.status.usage) clusters.insert(u.cluster.str());
  for (const auto& b : budget.status.breakers) clusters.insert(b.cluster.str());
  for (const auto& c : budget.status.checks) clusters.insert(c.cluster.str());
  TextTree root{"used by " + counted(std::ssize(clusters), "cluster")};
  if (clusters.empty()) root.below = tree_of_budget(budget, "", now).below;
  for (const auto& cluster : clusters) root.below.push_back({"Cluster " + cluster, tree_of_budget(budget, cluster, now).below});
  return with_spec_and_conditions(budget, std::move(root), now);
}

TextTree tree_of(const api::RepairPolicy& policy, WallTime now) {
  const auto& st = policy.status;
  TextTree root{"mode " + std::string(name_of(api::mode(policy.spec)))};
  if (policy.metadata.annotations.has(api::annotation::paused)) root.add("is paused by hand");
  root.add("selects " + counted(st.machines, "machine") + ": " + std::to_string(st.unhealthy) + " unhealthy, " + std::to_string(st.active) +
           " being repaired, " + std::to_string(st.needs_human) + " waiting for a person");
  return with_spec_and_conditions(policy, std::move(root), now);
}

TextTree tree_of(const api::ReleaseChannel& channel, WallTime now) {
  const auto& st = channel.status;
  TextTree root{"release " + channel.spec.release.id.str() + ", " + std::string(name_of(st.phase))};
  for (const auto& wave : st.waves) {
    auto& line = root.add("wave " + wave.name.str() + ": " + std::string(name_of(wave.phase)) + ", " + std::to_string(wave.updated) +
                          " of " + counted(wave.clusters, "cluster") + " done");
    for (const auto& c : st.clusters)
      if (c.wave == wave.name)
        line.add("Cluster " + c.name_space.str() + "/" + c.name.str() + ": " + std::string(name_of(c.state)) +
                 (c.message.empty() ? "" : ": " + c.message.str()));
  }
  for (const auto& c : st.clusters)
    if (c.wave.empty()) root.add("Cluster " + c.name_space.str() + "/" + c.name.str() + " is left out: " + c.message.str());
  return with_spec_and_conditions(channel, std::move(root), now);
}

TextTree tree_of(const api::Approval& approval, WallTime now) {
  TextTree root{"Approval " + approval.metadata.name.str() + ": " + std::string(name_of(approval.spec.decision)) + " by " +
                approval.spec.approved_by.str() + ", " + age(approval.metadata.creation_timestamp.value_or(WallTime{}), now) + " ago"};
  add_encoded("spec", approval.spec, root);
  return root;
}

TextTree tree_of(const api::BackupTarget& target, WallTime now) {
  TextTree root{"s3://" + target.spec.s3.bucket.str() + "/" + target.spec.s3.prefix.str()};
  const auto old = [&](const std::optional<api::StoredBackup>& b) {
    return b ? b->name.str() + " (" + age(b->time, now) + " old)" : "none";
  };
  for (const auto& subject : target.status.subjects) {
    auto& line = root.add(subject.name.str() + ": newest " + old(subject.latest) + ", proven " + old(subject.proven));
    for (const auto* failure : {&subject.backup_failure, &subject.drill_failure})
      if (*failure) line.add((*failure)->message.str());
    if (!subject.note.empty()) line.add(subject.note.str());
  }
  const auto verified = reconcile::parse_rfc3339(target.metadata.annotations.get(api::annotation::key_verified));
  root.add(verified ? "a private key has opened its backups " + age(*verified, now) + " ago"
                    : "no private key was tried yet: kubectl endstate backup verify --key FILE");
  return with_spec_and_conditions(target, std::move(root), now);
}

TextTree tree_of(const api::ClusterRestore& restore, WallTime now) {
  return with_spec_and_conditions(restore, {std::string(name_of(restore.status.phase)) + " for " + age(restore.status.phase_time, now)},
                                  now);
}

TextTree tree_of(const api::MetricSource& source, WallTime now) {
  return with_spec_and_conditions(source, {source.spec.prometheus.address.str()}, now);
}

TextTree tree_of(const api::MachinePackageVersion& package, WallTime now) {
  return tree_of_package(package, package.spec.package_name.str() + " " + package.spec.version.str(), now);
}

TextTree tree_of(const api::AddonVersion& version, WallTime now) {
  auto shown = version;
  shown.spec.manifest = shown.spec.compressed_manifest = {};
  return tree_of_package(shown, "add-on " + version.spec.addon_name.str(), now);
}

TextTree tree_of(const api::ClusterPackageVersion& package, WallTime now) {
  return tree_of_package(package, "Kubernetes " + package.spec.kubernetes_version.str(), now);
}

}  // namespace endstate::kubectl
