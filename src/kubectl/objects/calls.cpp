#include "src/kubectl/objects/calls.hpp"

#include <stdexcept>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/addons/kinds.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/input/kinds.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

constexpr int deepest_api_object = 100;

Result<Json> object_of_answer(const Result<std::string>& answer) {
  if (!answer) return reconcile::fail(answer.error());
  auto object = reconcile::parse_untrusted(*answer, deepest_api_object);
  if (!object.is_object()) return reconcile::fail(reconcile::Code::unavailable, "the API server's answer is no JSON object");
  return Result<Json>(std::in_place, std::move(object));
}

}  // namespace

Result<Json> get_json(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name) {
  auto object = object_of_answer(client.send({.resource = &resource, .name_space = name_space, .name = name}));
  if (!object && object.error().code == reconcile::Code::not_found && !object.error().reason.empty()) return Result<Json>(std::in_place);
  return object;
}

Result<std::vector<Json>> list_json(Client& client, const reconcile::Resource& resource, const std::string& name_space,
                                    const std::string& label_selector) {
  std::vector<Json> out;
  const auto done = client.each({.verb = reconcile::Verb::list,
                                 .resource = &resource,
                                 .name_space = name_space,
                                 .query = reconcile::encode_query({{"labelSelector", label_selector}})},
                                [&](std::string_view item) -> Result<void> {
                                  out.push_back(reconcile::parse_untrusted(item, deepest_api_object));
                                  return {};
                                });
  if (!done) return reconcile::fail(done.error());
  return out;
}

Result<Json> create_json(Client& client, const reconcile::Resource& resource, const Json& object, bool dry_run) {
  // Strict: CRDs that are older than the plugin would silently drop the fields that they don't know.
  return object_of_answer(client.send(
      {.verb = reconcile::Verb::create,
       .resource = &resource,
       .name_space = dig_text(object, "metadata.namespace"),
       .query = reconcile::encode_query({{"fieldManager", field_manager}, {"fieldValidation", "Strict"}, {"dryRun", dry_run ? "All" : ""}}),
       .body = object.dump()}));
}

Result<void> apply_json(Client& client, const Json& object, bool dry_run) {
  const auto api = split_at(dig_text(object, "apiVersion"), '/');
  const auto kind = dig_text(object, "kind"), group = api_group_of(object);
  const auto place = addons::builtin_place(group, kind);
  const auto resource =
      place ? reconcile::Resource{group, api.back(), place->plural, kind, place->namespaced} : resource_of_manifest(object);
  const auto applied =
      client.send({.verb = reconcile::Verb::apply,
                   .resource = &resource,
                   .name_space = dig_text(object, "metadata.namespace"),
                   .name = dig_text(object, "metadata.name"),
                   .query = reconcile::encode_query({{"fieldManager", field_manager}, {"force", "true"}, {"dryRun", dry_run ? "All" : ""}}),
                   .body = object.dump()});
  if (!applied) return reconcile::fail(applied.error());
  return {};
}

Result<Json> patch_json(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name,
                        const Json& merge_patch) {
  return object_of_answer(client.send({.verb = reconcile::Verb::merge_patch,
                                       .resource = &resource,
                                       .name_space = name_space,
                                       .name = name,
                                       .query = reconcile::encode_query({{"fieldManager", field_manager}}),
                                       .body = merge_patch.dump()}));
}

Result<void> delete_object(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name,
                           const Json& options) {
  const auto done =
      client.send({.verb = reconcile::Verb::remove, .resource = &resource, .name_space = name_space, .name = name, .body = options.dump()});
  return done || done.error().code == reconcile::Code::not_found ? Result<void>() : reconcile::fail(done.error());
}

Result<void> delete_unchanged(Client& client, const reconcile::Resource& resource, const Json& object) {
  return delete_object(
      client, resource, dig_text(object, "metadata.namespace"), dig_text(object, "metadata.name"),
      {{"preconditions", {{"uid", dig(object, "metadata.uid")}, {"resourceVersion", dig(object, "metadata.resourceVersion")}}}});
}

Json annotating(std::string_view key, const Json& value) {
  Json out;
  out["metadata"]["annotations"][std::string(key)] = value;
  return out;
}

const reconcile::Resource& resource_of_manifest(const Json& object) {
  if (dig_text(object, "kind") == core_resource::config_map.kind) return core_resource::config_map;
  if (dig_text(object, "kind") == core_resource::secret.kind) return core_resource::secret;
  const auto* kind = kind_named(dig_text(object, "apiVersion"), dig_text(object, "kind"));
  if (kind == nullptr) throw std::logic_error("not a kind of endstate: " + dig_text(object, "kind"));
  return *kind->resource;
}

void print_unstored(Client& client, std::ostream& out) {
  std::vector<Json> manifests;
  for (const auto& text : client.unstored()) {
    auto object = reconcile::parse_untrusted(text, deepest_api_object);
    if (dig_text(object, "metadata.name").empty() || dig_text(object, "kind") == "Secret") continue;
    object.erase("status");
    if (object.contains("spec")) object["spec"].erase("consumerRef");
    auto& meta = object["metadata"];
    for (const char* key : {"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "finalizers"}) meta.erase(key);
    if (meta.contains("annotations")) meta["annotations"].erase("kubectl.kubernetes.io/last-applied-configuration");
    if (meta.contains("annotations")) meta["annotations"].erase(std::string(v1alpha1::annotation::resolved));
    manifests.push_back(std::move(object));
  }
  out << yaml_stream(manifests);
}

std::string kubectl_name(const Json& object) {
  return reconcile::lower(dig_text(object, "kind")) + (dig_text(object, "apiVersion") == "v1" ? "/" : ".endstate.dev/") +
         dig_text(object, "metadata.name");
}

Result<void> create_missing(Client& client, const Json& object, Delivery delivery, std::ostream& out) {
  const auto& resource = resource_of_manifest(object);
  const auto found = get_json(client, resource, dig_text(object, "metadata.namespace"), dig_text(object, "metadata.name"));
  if (!found) return reconcile::fail(found.error());
  if (!dig(*found, "metadata.deletionTimestamp").is_null())
    return reconcile::fail(reconcile::Code::conflict, kubectl_name(object) + " is being deleted: run this again when it is gone");
  bool is_new = found->is_null();
  if (is_new && delivery != Delivery::dry_run_client) {
    auto made = create_json(client, resource, object, delivery == Delivery::dry_run_server);
    if (!made && made.error().message.find("unknown field") != std::string::npos)
      made.error().message += "; the installed endstate is older than this plugin: upgrade its chart";
    if (!made && made.error().code != reconcile::Code::exists) return reconcile::fail(made.error());
    is_new = made.has_value();
  }
  const auto* how = delivery == Delivery::dry_run_client ? " (dry run)" : delivery == Delivery::dry_run_server ? " (server dry run)" : "";
  out << kubectl_name(object) << (is_new ? " created" : " unchanged") << how << "\n" << std::flush;
  return {};
}

}  // namespace endstate::kubectl
