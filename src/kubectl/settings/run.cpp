#include "src/kubectl/settings/run.hpp"

#include <random>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "reconcile/kube/secret.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/settings/earlier.hpp"

namespace endstate::kubectl {
namespace {

// The set of a pool may not have the pool's last edit yet.
Json slots_of(const Json& set, const std::optional<StoredPool>& pool) {
  if (!pool) return dig_items(set, "spec.template.spec.packages");
  Json out = dig_items(pool->effective(), "packages");
  for (const auto& slot : dig_items(set, "spec.template.spec.packages"))
    if (const auto name = dig_text(slot, "name"); !is_slot_of_setting(name) && element_named(out, name) == nullptr) out.push_back(slot);
  return out;
}

Json without_slot(const Json& slots, const std::string& name) {
  auto rest = Json::array();
  for (const auto& slot : slots)
    if (dig_text(slot, "name") != name) rest.push_back(slot);
  return rest;
}

class SettingsCommand {
 public:
  SettingsCommand(const Session& s, const SettingsArgs& args, Json set, std::optional<StoredPool> pool)
      : s_(s), args_(args), set_(std::move(set)), pool_(std::move(pool)), slots_(slots_of(set_, pool_)), slot_(slot_of_setting(args)) {}

  int run(std::istream& in) {
    if (dig(present_slot(), "fromChannel") == true)
      return s_.fail("the slot " + slot_ + " follows a ReleaseChannel: create the package with -o yaml, and release it there",
                     exit_code::no);
    if (args_.what == Setting::remove) return remove();
    SettingInput input{.now = s_.client.now()};
    if (const auto read = read_files(in, input); !read) return s_.fail(read.error().message, exit_code::usage);
    if (const auto read = read_objects(input); !read) return s_.fail(read.error());
    auto setting = amended_package(args_, input);
    if (!setting) return s_.fail(setting.error().message, exit_code::usage);
    for (const auto& note : setting->notes) s_.err << "note: " << note << "\n";
    for (const auto& part : removed_by(input, *setting)) s_.err << "note: this removes " << part << "\n";
    if (const auto kept = dig_text(setting->spec, "install.upgrade"); args_.upgrade.empty() && !kept.empty())
      s_.err << "note: --upgrade stays " << kept << "\n";
    const auto secret = secret_for(*setting, input.present);
    const auto name = slot_ + "-" + reconcile::hash_of(setting->spec.dump());
    const Json package{{"apiVersion", "endstate.dev/v1alpha1"},
                       {"kind", "MachinePackageVersion"},
                       {"metadata", {{"name", name}}},
                       {"spec", setting->spec}};
    if (args_.what == Setting::patches)
      s_.err << "Warning: what this installs can't be rolled back. A host is drained and rebooted only if it has to be.\n";
    if (args_.delivery == Delivery::yaml) {
      s_.out << yaml_stream(secret.is_null() ? std::vector<Json>{package} : std::vector<Json>{secret, package});
      s_.err << "Add to the packages of " << (pool_ ? pool_->title() : "the set, before the kubelet") << ": {name: " << slot_
             << ", versionRef: {name: " << name << "}}\n";
      return exit_code::good;
    }
    if (const auto made = create_missing(s_.client, package, args_.delivery, s_.out); !made) return s_.fail(made.error());
    if (const auto made = create_secret(secret); !made) return s_.fail(made.error());
    return write_slots(with_slot(written_slots(), slot_, name), name);
  }

 private:
  const Json& written_slots() const { return pool_ ? dig_items(pool_->written(), "packages") : slots_; }
  Json present_slot() const {
    const auto* slot = element_named(slots_, slot_);
    return slot != nullptr ? *slot : Json();
  }
  const char* how() const {
    return args_.delivery == Delivery::dry_run_client   ? " (dry run)\n"
           : args_.delivery == Delivery::dry_run_server ? " (server dry run)\n"
                                                        : "\n";
  }

  Result<void> read_files(std::istream& in, SettingInput& input) const {
    for (const auto& [path, text] : {std::pair{args_.ca_file, &input.ca}, {args_.from, &input.content}}) {
      auto read = path.empty() ? Result<std::string>() : read_whole_file(path);
      if (!read) return reconcile::fail(reconcile::Code::invalid, path + ": " + read.error().message);
      *text = std::move(*read);
    }
    if (!args_.username.empty()) input.password.assign(std::istreambuf_iterator<char>(in), {});  // a key in JSON has many lines
    if (input.password.ends_with('\n')) input.password.pop_back();
    if (input.password.ends_with('\r')) input.password.pop_back();
    return {};
  }

  Result<Json> present_package() const {
    const auto name = dig_text(present_slot(), "versionRef.name");
    if (name.empty()) return Result<Json>(std::in_place);
    return get_json(s_.client, reconcile::resource_of<v1alpha1::MachinePackageVersion>, "", name);
  }

  Result<void> read_objects(SettingInput& input) const {
    const auto present = present_package();
    if (!present) return reconcile::fail(present.error());
    input.present = dig(*present, "spec");
    if (args_.what != Setting::proxy) return {};
    for (const auto& file : dig_items(input.present, "files")) {
      if (!file.contains("secretRef")) continue;
      const auto secret =
          get_json(s_.client, reconcile::resource_of<reconcile::SecretData>, s_.name_space, dig_text(file, "secretRef.name"));
      if (!secret) return reconcile::fail(secret.error());
      input.present_secret = reconcile::from_base64(dig_text(dig(*secret, "data"), setting_secret_key)).value_or("");
    }
    const auto cluster = get_json(s_.client, reconcile::resource_of<v1alpha1::Cluster>, s_.name_space, dig_text(set_, "spec.clusterName"));
    if (!cluster) return reconcile::fail(cluster.error());
    input.cluster = with_effective_spec(*cluster);
    return {};
  }

  // Completes the package's secretRef, and returns the Secret, or null if there is none. Its name is random: a hash of the content would
  // let anyone who may read packages guess the password. If the slot's present Secret has this content, it is used again.
  Json secret_for(SettingPackage& setting, const Json& present) const {
    if (setting.secret.empty()) return {};
    const Json data{{setting_secret_key, reconcile::to_base64(setting.secret)}};
    auto name = slot_ + "-" + reconcile::hash_of(std::to_string(std::random_device()()));
    for (const auto& file : dig_items(present, "files")) {
      const auto known = dig_text(file, "secretRef.name");
      if (known.empty()) continue;
      if (const auto old = get_json(s_.client, reconcile::resource_of<reconcile::SecretData>, s_.name_space, known);
          old && dig(*old, "data") == data)
        name = known;
    }
    for (auto& file : setting.spec["files"])
      if (file.contains("secretRef") && !file["secretRef"].contains("name")) file["secretRef"]["name"] = name;
    Json secret{{"apiVersion", "v1"},
                {"kind", "Secret"},
                {"metadata", {{"name", name}, {"namespace", s_.name_space}}},
                {"immutable", true},
                {"data", data}};
    secret["metadata"]["labels"][std::string(v1alpha1::secret_files::label)] = "true";
    return secret;
  }

  Result<void> create_secret(const Json& secret) const {
    if (secret.is_null()) return {};
    const auto made = args_.delivery == Delivery::dry_run_client ? Result<Json>(std::in_place)
                                                                 : create_json(s_.client, reconcile::resource_of<reconcile::SecretData>,
                                                                               secret, args_.delivery == Delivery::dry_run_server);
    if (!made && made.error().code != reconcile::Code::exists) return reconcile::fail(made.error());
    s_.out << "secret/" << dig_text(secret, "metadata.name") << (made ? " created" : " unchanged") << how();
    return {};
  }

  int remove() const {
    std::vector<std::string> names;
    for (const auto& slot : slots_) names.push_back(dig_text(slot, "name"));
    if (present_slot().is_null()) return s_.fail("the set has no slot " + slot_ + "; it has " + join_with(names, ", "), exit_code::no);
    if (pool_ && element_named(dig_items(pool_->cluster, "status.resolved.classSpec.workers.packages"), slot_) != nullptr)
      return s_.fail("ClusterClass " + dig_text(pool_->cluster, "status.resolved.class") + " gives " + slot_ +
                         " to all pools: give the Cluster a class without it",
                     exit_code::no);
    const auto present = present_package();
    if (!present) return s_.fail(present.error());
    if (!is_slot_of_setting(slot_) || !dig(*present, "spec.install.artifacts").is_null())
      return s_.fail(slot_ + " is no setting that this command makes, and the nodes may need it: nothing was changed", exit_code::no);
    for (const auto& part : removed_by({.present = dig(*present, "spec")}, {.spec = {}})) s_.err << "note: this removes " << part << "\n";
    return write_slots(without_slot(written_slots(), slot_), "");
  }

  // The status changes all the time, so the patches test the list and not the resourceVersion.
  Result<void> store_slots(const Json& wanted) const {
    const bool is_dry = args_.delivery == Delivery::dry_run_server;
    if (pool_) return write_pool_field(s_.client, *pool_, "packages", wanted.empty() ? Json() : wanted, is_dry);
    const char* path = "/spec/template/spec/packages";
    auto patch = Json::array();
    if (!slots_.empty()) patch.push_back({{"op", "test"}, {"path", path}, {"value", slots_}});
    patch.push_back({{"op", "add"}, {"path", path}, {"value", wanted}});
    const auto done = s_.client.send({.verb = reconcile::Verb::json_patch,
                                      .resource = &reconcile::resource_of<v1alpha1::MachineSet>,
                                      .name_space = s_.name_space,
                                      .name = args_.set,
                                      .query = reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", is_dry ? "All" : ""}}),
                                      .body = patch.dump()});
    return done ? Result<void>() : reconcile::fail(done.error());
  }

  // `version` is what the slot is to have; empty: it is removed.
  int write_slots(const Json& wanted, const std::string& version) const {
    const bool changes = wanted != written_slots();
    const auto done = changes && args_.delivery != Delivery::dry_run_client ? store_slots(wanted) : Result<void>();
    if (!done && done.error().cause == reconcile::Cause::failed_test)
      return s_.fail("somebody has just edited " + (pool_ ? pool_->title() : "the set's packages") + ": run this again", exit_code::no);
    if (!done) return s_.fail(done.error());
    s_.out << kubectl_name(pool_ ? pool_->cluster : set_) << (changes ? " configured" : " unchanged") << how() << std::flush;
    if (args_.delivery != Delivery::create) return exit_code::good;
    const auto has_edit = [&](const Json& set) {
      const auto* slot = element_named(dig_items(set, "spec.template.spec.packages"), slot_);
      return (slot != nullptr ? dig_text(*slot, "versionRef.name") : "") == version;
    };
    if (const auto passed_on = pool_ ? await_set_of_pool(s_.client, set_, has_edit) : Result<void>(); !passed_on)
      return s_.fail(passed_on.error().message, exit_code::pending);
    if (changes) s_.err << "To follow it: kubectl endstate rollout status -n " << s_.name_space << " machineset/" << args_.set << "\n";
    return exit_code::good;
  }

  const Session& s_;
  const SettingsArgs& args_;
  const Json set_;
  const std::optional<StoredPool> pool_;
  const Json slots_;
  const std::string slot_;
};

}  // namespace

int run_settings(const Session& s, const SettingsArgs& args, std::istream& in) {
  auto set = get_json(s.client, reconcile::resource_of<v1alpha1::MachineSet>, s.name_space, args.set);
  if (!set) return s.fail(set.error());
  if (set->is_null()) return s.fail("namespace " + s.name_space + " has no MachineSet " + args.set, exit_code::no);
  const auto pool = pool_of_set(s.client, *set);
  if (!pool) return s.fail(pool.error());
  return SettingsCommand(s, args, *set, *pool).run(in);
}

}  // namespace endstate::kubectl
