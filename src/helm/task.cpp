#include "src/helm/task.hpp"

#include <cstdlib>

#include "controllers/cluster/addons/pass.hpp"
#include "controllers/cluster/addons/reader/object.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/helm/command.hpp"
#include "src/helm/objects.hpp"
#include "src/helm/values.hpp"

namespace endstate {
namespace {

using addons::HelmVerb, addons::HelmContent, addons::WantedObject, reconcile::Code, reconcile::fail;

constexpr std::size_t most_helm_output = 48U << 20;
constexpr std::chrono::seconds helm_without_hooks{300};
constexpr int most_timeouts = 3;  // each hook has its own

class HelmWork {
 public:
  HelmWork(const addons::HelmTask& task, const std::string& kubeconfig, std::size_t memory, std::stop_token stop)
      : task_(task), kubeconfig_(kubeconfig), memory_(memory), stop_(std::move(stop)) {}

  Result<HelmContent> inspect() const {
    HelmContent out, earlier;
    Json given = Json::object();
    auto done = task_.last > 0 ? read(stored(task_.last, &given), out.last, out) : Result<void>();
    if (done && task_.deployed > 0 && task_.deployed != task_.last) done = read(stored(task_.deployed), out.deployed, earlier);
    if (done && task_.chart) done = render(out);
    if (done && task_.chart) done = forget_random_sources(out);
    if (done && task_.chart) out.dropped_values = keys_lacking(given, all_values());
    if (done && task_.target > 0 && task_.target != task_.last) done = read(stored(task_.target), out.wanted, earlier);
    if (task_.target > 0 && task_.target == task_.last) out.wanted = out.last;
    if (!done) return fail(done.error());
    return out;
  }

  Result<std::string> change() const {
    const std::string hooks = task_.skips_hooks || task_.verb == HelmVerb::stand_in ? "--no-hooks" : "--no-hooks=false";
    if (task_.verb == HelmVerb::uninstall) return command({"uninstall", task_.release, timeout(), hooks}).run();
    if (task_.verb == HelmVerb::roll_back)
      return command({"rollback", task_.release, std::to_string(task_.target), timeout(), hooks}).run();
    auto call = upgrade();
    call.add_word(hooks);
    const auto added = task_.verb == HelmVerb::stand_in ? add_stand_in(call) : call.add_chart(*task_.chart);
    return added ? call.run() : fail(added.error());
  }

 private:
  std::string timeout() const { return "--timeout=" + std::to_string(task_.timeout.count()) + "s"; }
  HelmCommand command(std::vector<std::string> words) const {
    HelmCommand out(task_.name_space, std::move(words));
    out.add_file("--kubeconfig", kubeconfig_);
    for (const char* name : {"HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy", "SSL_CERT_FILE"})
      if (const char* value = std::getenv(name)) out.add_variable(std::string(name) + "=" + value);
    for (const auto& values : task_.secret_values) out.hide(values);
    out.add_variable("HOME=/proc/none");  // nothing is cached, because one cluster's APIs aren't another's
    out.add_variable("GOMAXPROCS=2");
    out.add_variable("GOMEMLIMIT=" + std::to_string(memory_ / 2));
    out.confine({memory_, most_helm_output, most_timeouts * task_.timeout + helm_without_hooks, stop_});
    return out;
  }
  HelmCommand upgrade() const {
    auto out = command({"upgrade", "--install", "--create-namespace", "--reset-values", timeout(), task_.release});
    if (!task_.label.empty()) out.add_word("--labels=" + std::string(addons::helm_revision_label) + "=" + task_.label);
    if (task_.takes_ownership) out.add_word("--take-ownership");
    return out;
  }

  // Returns the manifest and the hooks of a release that Helm has printed as JSON.
  static Result<std::string> documents_of(const Result<std::string>& printed, Json* values = nullptr) {
    if (!printed) return printed;
    const auto skips_chart = [](int depth, Json::parse_event_t event, const Json& value) {
      return depth != 1 || event != Json::parse_event_t::key || value == "manifest" || value == "hooks" || value == "config";
    };
    const auto release = Json::parse(*printed, skips_chart, false);
    if (!release.is_object()) return fail(Code::invalid, "helm has printed a release that can't be read");
    if (values != nullptr && dig(release, "config").is_object()) *values = release["config"];
    auto out = dig_text(release, "manifest");
    for (const auto& hook : dig_items(release, "hooks")) out += "\n---\n" + dig_text(hook, "manifest");
    return out;
  }
  Result<std::string> stored(std::int64_t revision, Json* values = nullptr) const {
    return documents_of(command({"status", task_.release, "--revision=" + std::to_string(revision), "--output=json"}).run(), values);
  }
  Result<std::string> dry_run(HelmCommand call) const {
    call.add_word("--dry-run=server");
    const auto added = call.add_chart(*task_.chart);
    return added ? call.run() : fail(added.error());
  }
  // A dry run fails at objects whose kinds the chart itself brings, and `template` doesn't see the cluster's APIs.
  Result<void> render(HelmContent& out) const {
    auto call = upgrade();
    call.add_word("--output=json");
    const auto printed = dry_run(std::move(call));
    if (printed || printed.error().message.find(addons::helm_lacks_kind) == std::string::npos)
      return read(documents_of(printed), out.wanted, out);
    const auto yaml = dry_run(
        command({"template", "--kube-version=" + task_.kubernetes, task_.last > 0 ? "--is-upgrade" : "--is-upgrade=false", task_.release}));
    const auto done = read(yaml, out.wanted, out);
    return done ? for_each_object(*yaml, [&](Json object) { return add_if_early_crd(std::move(object), out); }) : done;
  }
  Result<void> add_if_early_crd(Json object, HelmContent& out) const {
    const addons::GroupKind defined{dig_text(object, "spec.group"), dig_text(object, "spec.names.kind")};
    const auto is_of_it = [&](const WantedObject& o) { return o.group_kind() == defined; };
    if (dig_text(object, "kind") != "CustomResourceDefinition" || is_hook(object) || std::ranges::none_of(out.wanted, is_of_it)) return {};
    object["metadata"]["labels"]["app.kubernetes.io/managed-by"] = "Helm";
    object["metadata"]["annotations"].update(
        {{addons::release_annotation, task_.release}, {addons::release_namespace_annotation, task_.name_space}});
    WantedObject crd{.body = object.dump()};
    if (addons::identify(crd.body, crd).empty()) out.early_crds.push_back(std::move(crd));
    return {};
  }
  Json all_values() const {
    auto out = Json::object();
    for (const auto& values : task_.chart->values) merge_chart_values(out, parse_chart_values(values.yaml).value());
    return out;
  }
  // A certificate that each rendering makes anew is no reason to restart the pods that read it.
  Result<void> forget_random_sources(HelmContent& content) const {
    const auto differs = [](const WantedObject& o, const std::vector<WantedObject>& others) {
      const auto* other = o.group.empty() ? addons::counterpart(o, others) : nullptr;
      return other != nullptr && other->content != o.content;
    };
    if (std::ranges::none_of(content.wanted, [&](const WantedObject& o) { return differs(o, content.last); })) return {};
    HelmContent again;
    auto done = render(again);
    for (auto& o : content.wanted) {
      const auto* last = addons::counterpart(o, content.last);
      if (differs(o, again.wanted) && (last == nullptr || differs_only_at_random(*last, o, *addons::counterpart(o, again.wanted))))
        o.content.clear();
    }
    return done;
  }

  Result<void> read(const Result<std::string>& yaml, std::vector<WantedObject>& objects, HelmContent& hooks) const {
    if (!yaml) return fail(yaml.error());
    return for_each_object(*yaml, [&](const Json& object) -> Result<void> {
      WantedObject one{.home = task_.name_space};
      const auto text = object.dump();
      const auto why = addons::identify(text, one);
      if (const auto policy = annotation_in(object, "helm.sh/hook-delete-policy"); is_hook(object)) {
        hooks.has_delete_hook = hooks.has_delete_hook || annotation_in(object, "helm.sh/hook").find("pre-delete") != std::string::npos;
        const bool is_brief = policy.find("hook-succeeded") != std::string::npos && policy.find("before-hook") == std::string::npos;
        if (why.empty() && is_brief) hooks.brief_hooks.push_back(std::move(one));
        return {};
      }
      if (objects.size() >= v1alpha1::max_addon_objects)
        return fail(Code::invalid, "the chart makes more than " + std::to_string(v1alpha1::max_addon_objects) + " objects");
      if (why.empty()) objects.push_back(std::move(one));
      return {};
    });
  }

  Result<void> add_stand_in(HelmCommand& call) const {
    Json values{{"documents", task_.documents}};
    const auto yaml = task_.target > 0 ? stored(task_.target) : Result<std::string>();
    if (!yaml) return fail(yaml.error());
    auto taken = for_each_object(*yaml, [&](const Json& object) {
      if (!task_.leaves_out_data || is_hook(object) || !addons::holds_data(dig_text(object, "kind")))
        values["documents"].push_back(object.dump());
      return Result<void>();
    });
    call.add_archive(archive_with_template("{{ range .Values.documents }}\n---\n{{ . }}\n{{ end }}"));
    call.add_file("--values", values.dump());
    call.add_word("--disable-openapi-validation");
    return taken;
  }

  const addons::HelmTask& task_;
  const std::string& kubeconfig_;
  const std::size_t memory_;
  const std::stop_token stop_;
};

void put_material(Json& into, const std::string& key, const reconcile::Material& material) {
  if (!material.file.empty())
    into[key] = material.file;
  else if (!material.text.empty())
    into[key + "-data"] = reconcile::to_base64(material.text);
}

}  // namespace

std::string kubeconfig_for(const reconcile::Credentials& c) {
  Json cluster{
      {"server", c.server}, {"proxy-url", c.proxy_url}, {"tls-server-name", c.tls_server_name}, {"insecure-skip-tls-verify", c.insecure}};
  Json user{{"tokenFile", c.token.file}, {"token", c.token.text}};
  put_material(cluster, "certificate-authority", c.ca);
  put_material(user, "client-certificate", c.client_certificate);
  put_material(user, "client-key", c.client_key);
  Json out{{"apiVersion", "v1"}, {"kind", "Config"}, {"current-context", "own"}};
  out["clusters"][0] = {{"name", "own"}, {"cluster", cluster}};
  out["users"][0] = {{"name", "own"}, {"user", user}};
  out["contexts"][0] = {{"name", "own"}, {"context", {{"cluster", "own"}, {"user", "own"}}}};
  return out.dump();
}

Result<HelmContent> carry_out(const addons::HelmTask& task, const std::string& kubeconfig, std::size_t memory,
                              const std::stop_token& stop) {
  const HelmWork work(task, kubeconfig, memory, stop);
  if (task.verb == HelmVerb::inspect) return work.inspect();
  if (const auto changed = work.change(); !changed) return fail(changed.error());
  return HelmContent();
}

}  // namespace endstate
