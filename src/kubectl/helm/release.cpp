#include "src/kubectl/helm/release.hpp"

#include <charconv>
#include <cstdlib>
#include <filesystem>

#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/backup/programs.hpp"
#include "src/kubectl/backup/state.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/helm/embedded.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr const char* release_name = "endstate";
// Of the system namespace: the revision that this plugin has last begun.
constexpr std::string_view begun_revision = "endstate.dev/helm-revision";

int number_at_start(std::string_view text) {
  int out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

// Returns the major version.
Result<int> usable_helm() {
  constexpr int oldest_minor = 17;  // has --take-ownership
  const auto version = output_of({{"helm", "version", "--template", "{{.Version}}"}});
  const auto parts = split_at(version.value_or("v").substr(1), '.');
  const int major = parts.size() < 2 ? 0 : number_at_start(parts[0]);
  if (major > 3 || (major == 3 && number_at_start(parts[1]) >= oldest_minor)) return major;
  return fail(Code::invalid, "this needs Helm 3.17 or newer, which the plugin's tarball has: " +
                                 (version ? "the program helm is " + *version : version.error().message));
}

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

// One call of helm. Values and credentials are files in memory.
class HelmCall {
 public:
  explicit HelmCall(std::vector<std::string> words) : words_(std::move(words)) {
    words_.insert(words_.begin(), {"helm", "--namespace", std::string(v1alpha1::system_namespace)});
  }
  HelmCall(const HelmCall&) = delete;
  HelmCall& operator=(const HelmCall&) = delete;
  ~HelmCall() {
    if (std::error_code ignored; !folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }

  void add_file(const char* flag, std::string_view content) {
    files_.push_back(OpenFile::in_memory(content));
    words_.insert(words_.end(), {flag, files_.back().path()});
  }
  Result<void> add_chart(const ChartValues& values) {
    std::error_code ignored;  // the next step then fails
    auto folder = (std::filesystem::temp_directory_path(ignored) / "endstate-chart-XXXXXX").string();
    if (::mkdtemp(folder.data()) == nullptr) return fail(Code::invalid, "no folder can be made like " + folder + ": set TMPDIR");
    folder_ = folder;
    // In kubectl's cache, Helm would leave a list of resources from before the CRDs.
    environment_.push_back("KUBECACHEDIR=" + folder + "/cache");
    const auto chart = folder_ / "chart";
    for (const auto& [path, content] : chart_files()) {
      std::filesystem::create_directories((chart / path).parent_path(), ignored);
      if (auto written = write_private(chart / path, content); !written) return written;
    }
    words_.push_back(chart);
    for (const auto* layer : {&values.defaults, &values.earlier}) add_file("--values", layer->dump());
    for (const auto& content : values.files) add_file("--values", content);
    for (const auto& set : values.sets) words_.push_back("--set=" + set);
    const auto tag = values.image.rfind(':');
    words_.push_back("--set-string=image.digest=,image.repository=" + values.image.substr(0, tag) +
                     ",image.tag=" + values.image.substr(tag + 1));
    return {};
  }
  Result<std::string> run() const {
    auto out = output_of({words_, environment_});
    if (!out) out.error().message = "helm: " + out.error().message;
    return out;
  }

 private:
  std::vector<std::string> words_, environment_;
  std::vector<OpenFile> files_;
  std::filesystem::path folder_;
};

// Helm keeps each revision in a Secret. Returns their statuses.
Result<std::map<int, std::string>> release_revisions(Client& client) {
  const auto secrets =
      list_json(client, core_resource::secret, std::string(v1alpha1::system_namespace), std::string("owner=helm,name=") + release_name);
  if (!secrets) return fail(secrets.error());
  std::map<int, std::string> out;
  for (const auto& secret : *secrets)
    out[number_at_start(dig_text(secret, "metadata.labels.version"))] = dig_text(secret, "metadata.labels.status");
  return out;
}

// A Helm that was killed leaves a pending revision, and none starts after it. Only one that this plugin has begun is dropped.
Result<void> begin_revision(Client& client) {
  const std::string system(v1alpha1::system_namespace);
  const auto revisions = release_revisions(client);
  const auto name_space = revisions ? get_json(client, core_resource::name_space, "", system) : fail(revisions.error());
  if (!name_space) return fail(name_space.error());
  int next = revisions->empty() ? 1 : revisions->rbegin()->first + 1;
  if (!revisions->empty() && revisions->rbegin()->second.starts_with("pending")) {
    const auto last = std::to_string(--next);
    if (annotation_in(*name_space, begun_revision) != last)
      return fail(Code::conflict, "Helm is at work on the release. If it was interrupted, run: helm rollback endstate -n " + system);
    if (auto gone = delete_object(client, core_resource::secret, system, "sh.helm.release.v1." + std::string(release_name) + ".v" + last);
        !gone)
      return gone;
  }
  const auto noted = patch_json(client, core_resource::name_space, "", system, annotating(begun_revision, std::to_string(next)));
  return noted ? Result<void>() : fail(noted.error());
}

}  // namespace

Result<std::vector<Json>> render_chart(const ChartValues& values) {
  if (const auto helm = usable_helm(); !helm) return fail(helm.error());
  HelmCall call({"template", release_name});
  if (const auto added = call.add_chart(values); !added) return fail(added.error());
  const auto text = call.run();
  const auto documents = text ? reconcile::yaml_documents_to_json(*text) : fail(text.error());
  if (!documents) return fail(Code::invalid, documents.error().message);
  std::vector<Json> out;
  for (const auto& document : *documents)
    if (auto object = parse_object(document); object.is_object()) out.push_back(std::move(object));
  return out;
}

Result<Json> deployed_values(Client& client, const reconcile::Credentials& credentials) {
  const auto revisions = release_revisions(client);
  const auto kubeconfig = revisions ? kubeconfig_for_helm(credentials) : fail(revisions.error());
  if (!kubeconfig) return fail(kubeconfig.error());
  int deployed = 0;
  for (const auto& [number, status] : *revisions)
    if (status == "deployed") deployed = number;
  if (deployed == 0) return Result<Json>(tl::in_place, Json::object());
  HelmCall call({"get", "values", release_name, "--output=json", "--revision=" + std::to_string(deployed)});
  call.add_file("--kubeconfig", *kubeconfig);
  const auto text = call.run();
  if (!text) return fail(text.error());
  auto values = parse_object(*text);
  if (!values.is_object() && !text->starts_with("null")) return fail(Code::unavailable, "helm has printed values that can't be read");
  return Result<Json>(tl::in_place, values.is_object() ? std::move(values) : Json::object());
}

Result<void> upgrade_release(Client& client, const reconcile::Credentials& credentials, const ChartValues& values) {
  const auto major = usable_helm();
  const auto kubeconfig = major ? kubeconfig_for_helm(credentials) : fail(major.error());
  if (!kubeconfig) return fail(kubeconfig.error());
  std::vector<std::string> words{"upgrade", "--install", "--take-ownership", "--reset-values", release_name};
  if (*major > 3) words.emplace_back("--server-side=false");  // which would conflict with the fields that this plugin has applied
  HelmCall call(std::move(words));
  call.add_file("--kubeconfig", *kubeconfig);
  if (auto added = call.add_chart(values); !added) return added;
  if (auto begun = begin_revision(client); !begun) return begun;
  const auto done = call.run();
  return done ? Result<void>() : fail(done.error());
}

}  // namespace endstate::kubectl
