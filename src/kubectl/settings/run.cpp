#include "src/kubectl/settings/run.hpp"

#include <random>

#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "reconcile/kube/secret.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/hosts/input.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/settings/earlier.hpp"

namespace endstate::kubectl {
namespace {

class SettingsCommand {
 public:
  SettingsCommand(const Session& s, const SettingsArgs& args, Json set)
      : s_(s), args_(args), set_(std::move(set)), slot_(slot_of_setting(args)) {}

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
      s_.err << "Add to the packages of the set, before the kubelet: {name: " << slot_ << ", versionRef: {name: " << name << "}}\n";
      return exit_code::good;
    }
    if (const auto made = create_missing(s_.client, package, args_.delivery, s_.out); !made) return s_.fail(made.error());
    if (const auto made = create_secret(secret); !made) return s_.fail(made.error());
    return write_slots(with_slot(slots(), slot_, name));
  }

 private:
  const Json& slots() const { return dig_items(set_, "spec.template.spec.packages"); }
  Json present_slot() const {
    for (const auto& slot : slots())
      if (dig_text(slot, "name") == slot_) return slot;
    return {};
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
    if (name.empty()) return Result<Json>(tl::in_place);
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
    input.cluster = *cluster;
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
    const auto made = args_.delivery == Delivery::dry_run_client ? Result<Json>(tl::in_place)
                                                                 : create_json(s_.client, reconcile::resource_of<reconcile::SecretData>,
                                                                               secret, args_.delivery == Delivery::dry_run_server);
    if (!made && made.error().code != reconcile::Code::exists) return reconcile::fail(made.error());
    s_.out << "secret/" << dig_text(secret, "metadata.name") << (made ? " created" : " unchanged") << how();
    return {};
  }

  int remove() const {
    auto rest = Json::array();
    std::vector<std::string> names;
    for (const auto& slot : slots()) {
      names.push_back(dig_text(slot, "name"));
      if (names.back() != slot_) rest.push_back(slot);
    }
    if (rest.size() == names.size()) return s_.fail("the set has no slot " + slot_ + "; it has " + join_with(names, ", "), exit_code::no);
    const auto present = present_package();
    if (!present) return s_.fail(present.error());
    if (!is_slot_of_setting(slot_) || !dig(*present, "spec.install.artifacts").is_null())
      return s_.fail(slot_ + " is no setting that this command makes, and the nodes may need it: nothing was changed", exit_code::no);
    for (const auto& part : removed_by({.present = dig(*present, "spec")}, {.spec = {}})) s_.err << "note: this removes " << part << "\n";
    return write_slots(rest);
  }

  // The set's status changes all the time, so the patch tests the list and not the resourceVersion.
  int write_slots(const Json& wanted) const {
    const auto name = "machineset.endstate.dev/" + args_.set;
    if (wanted == slots()) {
      s_.out << name << " unchanged" << how();
      return exit_code::good;
    }
    const char* path = "/spec/template/spec/packages";
    auto patch = Json::array();
    if (!slots().empty()) patch.push_back({{"op", "test"}, {"path", path}, {"value", slots()}});
    patch.push_back({{"op", "add"}, {"path", path}, {"value", wanted}});
    if (args_.delivery != Delivery::dry_run_client) {
      const auto done =
          s_.client.send({.verb = reconcile::Verb::json_patch,
                          .resource = &reconcile::resource_of<v1alpha1::MachineSet>,
                          .name_space = s_.name_space,
                          .name = args_.set,
                          .query = reconcile::encode_query(
                              {{"fieldManager", field_manager}, {"dryRun", args_.delivery == Delivery::dry_run_server ? "All" : ""}}),
                          .body = patch.dump()});
      if (!done && done.error().cause == reconcile::Cause::failed_test)
        return s_.fail("somebody has just edited the set's packages: run this again", exit_code::no);
      if (!done) return s_.fail(done.error());
    }
    s_.out << name << " configured" << how();
    if (args_.delivery == Delivery::create)
      s_.err << "To follow it: kubectl endstate rollout status -n " << s_.name_space << " machineset/" << args_.set << "\n";
    return exit_code::good;
  }

  const Session& s_;
  const SettingsArgs& args_;
  const Json set_;
  const std::string slot_;
};

}  // namespace

int run_settings(const Session& s, const SettingsArgs& args, std::istream& in) {
  auto set = get_json(s.client, reconcile::resource_of<v1alpha1::MachineSet>, s.name_space, args.set);
  if (!set) return s.fail(set.error());
  if (set->is_null()) return s.fail("namespace " + s.name_space + " has no MachineSet " + args.set, exit_code::no);
  return SettingsCommand(s, args, *set).run(in);
}

}  // namespace endstate::kubectl
