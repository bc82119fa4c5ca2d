#include "src/kubectl/helm/release.hpp"

#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/helm/call.hpp"
#include "src/kubectl/helm/embedded.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr const char* release_name = "endstate";
// Of the system namespace: the revision that this plugin has last begun.
constexpr std::string_view begun_revision = "endstate.dev/helm-revision";

Result<std::string> kubeconfig_for_helm(const reconcile::Credentials& credentials) {
  const auto secrets = reconcile::load_secrets(credentials);
  if (!secrets) return fail(secrets.error());
  const Json cluster{{"server", credentials.server},
                     {"proxy-url", credentials.proxy_url},
                     {"tls-server-name", credentials.tls_server_name},
                     {"insecure-skip-tls-verify", credentials.insecure},
                     {"certificate-authority-data", reconcile::to_base64(secrets->ca_pem)}};
  const Json user{{"client-certificate-data", reconcile::to_base64(secrets->certificate_pem)},
                  {"client-key-data", reconcile::to_base64(secrets->key_pem)},
                  {"token", secrets->token},
                  {"as", credentials.as.user},
                  {"as-groups", credentials.as.groups}};
  Json config{{"apiVersion", "v1"}, {"kind", "Config"}, {"current-context", "meta"}};
  config["clusters"].push_back({{"name", "meta"}, {"cluster", cluster}});
  config["users"].push_back({{"name", "meta"}, {"user", user}});
  config["contexts"].push_back({{"name", "meta"}, {"context", {{"cluster", "meta"}, {"user", "meta"}}}});
  return config.dump();
}

Result<void> add_own_chart(HelmCall& call, const ChartValues& values) {
  if (auto added = call.add_chart_folder(chart_files()); !added) return added;
  for (const auto* layer : {&values.defaults, &values.earlier}) call.add_file("--values", layer->dump());
  for (const auto& content : values.files) call.add_file("--values", content);
  for (const auto& set : values.sets) call.add_word("--set=" + set);
  const auto tag = values.image.rfind(':');
  call.add_word("--set-string=image.digest=,image.repository=" + values.image.substr(0, tag) +
                ",image.tag=" + values.image.substr(tag + 1));
  return {};
}

// Helm keeps each revision in a Secret.
using Revisions = std::map<int, Json>;
Result<Revisions> release_revisions(Client& client) {
  auto secrets =
      list_json(client, core_resource::secret, std::string(v1alpha1::system_namespace), std::string("owner=helm,name=") + release_name);
  if (!secrets) return fail(secrets.error());
  Revisions out;
  for (auto& secret : *secrets) out[leading_number(dig_text(secret, "metadata.labels.version"))].swap(secret);
  return out;
}

int deployed_revision(const Revisions& revisions) {  // 0: none
  int out = 0;
  for (const auto& [number, secret] : revisions)
    if (dig_text(secret, "metadata.labels.status") == "deployed") out = number;
  return out;
}

// A Helm that was killed leaves a pending revision, and none starts after it. One that this plugin has begun is dropped, if it doesn't end
// in the time that a living Helm needs.
Result<void> drop_pending(Client& client, int number, const Json& secret) {
  constexpr std::chrono::seconds longest_upgrade{120};
  const std::string system(v1alpha1::system_namespace);
  const auto name_space = get_json(client, core_resource::name_space, "", system);
  if (!name_space) return fail(name_space.error());
  if (annotation_in(*name_space, begun_revision) != std::to_string(number))
    return fail(Code::conflict, "Helm is at work on the release. If it was interrupted, run: helm rollback endstate -n " + system);
  const auto another = [] { return fail(Code::conflict, "another command has changed the Helm release meanwhile"); };
  for (const auto end = client.mono() + longest_upgrade; client.mono() < end; client.sleep(std::chrono::seconds(2))) {
    const auto now = get_json(client, core_resource::secret, system, dig_text(secret, "metadata.name"));
    if (!now) return fail(now.error());
    if (dig(*now, "metadata.resourceVersion") != dig(secret, "metadata.resourceVersion")) return another();
  }
  auto gone = delete_unchanged(client, core_resource::secret, secret);
  return gone || gone.error().code != Code::conflict ? gone : another();
}

Result<void> begin_revision(Client& client, const Revisions& revisions) {
  int next = revisions.empty() ? 1 : revisions.rbegin()->first + 1;
  if (!revisions.empty() && dig_text(revisions.rbegin()->second, "metadata.labels.status").starts_with("pending"))
    if (auto dropped = drop_pending(client, --next, revisions.rbegin()->second); !dropped) return dropped;
  const auto noted = patch_json(client, core_resource::name_space, "", std::string(v1alpha1::system_namespace),
                                annotating(begun_revision, std::to_string(next)));
  return noted ? Result<void>() : fail(noted.error());
}

}  // namespace

Result<std::vector<Json>> render_chart(const ChartValues& values) {
  if (const auto helm = usable_helm(); !helm) return fail(helm.error());
  HelmCall call(v1alpha1::system_namespace, {"template", release_name});
  if (const auto added = add_own_chart(call, values); !added) return fail(added.error());
  const auto text = call.run();
  const auto documents = text ? reconcile::yaml_documents_to_json(*text) : fail(text.error());
  if (!documents) return fail(Code::invalid, documents.error().message);
  std::vector<Json> out;
  for (const auto& document : *documents)
    if (auto object = parse_object(document); object.is_object()) out.push_back(std::move(object));
  return out;
}

void mark_for_release(Json& object) {
  object["metadata"]["labels"]["app.kubernetes.io/managed-by"] = "Helm";
  object["metadata"]["annotations"]["meta.helm.sh/release-name"] = release_name;
  object["metadata"]["annotations"]["meta.helm.sh/release-namespace"] = v1alpha1::system_namespace;
}

Result<Json> deployed_values(Client& client, const reconcile::Credentials& credentials) {
  const auto revisions = release_revisions(client);
  const auto kubeconfig = revisions ? kubeconfig_for_helm(credentials) : fail(revisions.error());
  if (!kubeconfig) return fail(kubeconfig.error());
  const int deployed = deployed_revision(*revisions);
  if (deployed == 0) return Result<Json>(std::in_place, Json::object());
  HelmCall call(v1alpha1::system_namespace, {"get", "values", release_name, "--output=json", "--revision=" + std::to_string(deployed)});
  call.add_file("--kubeconfig", *kubeconfig);
  const auto text = call.run();
  if (!text) return fail(text.error());
  auto values = parse_object(*text);
  if (!values.is_object() && !text->starts_with("null")) return fail(Code::unavailable, "helm has printed values that can't be read");
  return Result<Json>(std::in_place, values.is_object() ? std::move(values) : Json::object());
}

Result<void> upgrade_release(Client& client, const reconcile::Credentials& credentials, const ChartValues& values) {
  const auto major = usable_helm();
  const auto kubeconfig = major ? kubeconfig_for_helm(credentials) : fail(major.error());
  if (!kubeconfig) return fail(kubeconfig.error());
  const auto revisions = release_revisions(client);
  if (!revisions) return fail(revisions.error());
  std::vector<std::string> words{"upgrade", "--install", "--reset-values", release_name};
  if (deployed_revision(*revisions) == 0) words.emplace_back("--take-ownership");
  if (*major > 3) words.emplace_back("--server-side=false");  // which would conflict with the fields that this plugin has applied
  HelmCall call(v1alpha1::system_namespace, std::move(words));
  call.add_file("--kubeconfig", *kubeconfig);
  if (auto added = add_own_chart(call, values); !added) return added;
  if (auto begun = begin_revision(client, *revisions); !begun) return begun;
  const auto done = call.run();
  return done ? Result<void>() : fail(done.error());
}

}  // namespace endstate::kubectl
