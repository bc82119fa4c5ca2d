// How the hosts of testing.hpp play the kubelet, the API server and kubeadm. kubeadm's phases are in the order of cmd/kubeadm/app/cmd.
#pragma once
#include "src/agent/kubeadm/testing.hpp"

namespace endstate::agent::kubeadm::testing {

inline PlayedHost::PlayedHost(World& all, const std::string& folder, int number)
    : KubeadmNode(std::format("{}/h{}", folder, number)), name(std::format("h{}", number)), world_(all) {}

inline void PlayedHost::prepare() {
  address = std::format("127.{}.{}.{}", 64 + (::getpid() / 256 % 128), ::getpid() % 256, ++world_.addresses);
  put(std::string(given::settings_file), std::format(played_settings, name, address));
  put(std::string(given::keys_file), played_keys);
  REQUIRE(steps.note("1.35.1"));
}

inline Words PlayedHost::secrets() const {
  Words out;
  for (const auto& file : fs::recursive_directory_iterator(outside("")))
    if (const auto& path = file.path(); path.extension() == ".key" || path.filename() == "db" || path.filename() == "admin.conf")
      out.push_back(path);
  return out;
}

// ---- the kubelet ----

inline void PlayedHost::tend_pods() {
  if (!has_kubelet) return;
  run_restore_pod();
  const auto manifest = get(in(at::manifests, etcd_file));
  const auto now = std::chrono::steady_clock::now();
  if (std::exchange(etcd_manifest_, manifest) != manifest) etcd_.reset();
  if (manifest.empty() || runs_etcd() || (etcd_ && now - started_ < std::chrono::seconds(1))) return;
  if (!*has(in(data, "member")) && !may_begin_empty_) has_begun_empty = true;
  Words words = json::parse(in_plain(manifest))["spec"]["containers"][0]["command"];
  words.append_range(json::parse(manifest)["spec"]["containers"][0].value("args", Words()));
  words[0] = etcd_program("etcd");
  words[1] = "--data-dir=" + outside(data);
  const auto output = OpenFile::in_memory();
  etcd_ = std::make_unique<ChildProcess>(ProcessStart{.words = words, .output = output.descriptor(), .errors = output.descriptor()});
  started_ = now;
}

inline void PlayedHost::run_restore_pod() {
  const auto manifest = get(in(at::manifests, "endstate-restore.yaml"));
  if (manifest.empty()) return;
  const auto pod = json::parse(in_plain(manifest))["spec"];
  const auto folder = outside(pod["volumes"][0]["hostPath"]["path"]);
  if (fs::exists(folder + "/done") || !fs::exists(folder + "/etcd.db")) return;
  Words words = pod["initContainers"][0]["command"];
  const auto mounted = in(folder, "");
  for (auto& word : words) word = replaced(word, "/work/", mounted);
  words[0] = etcd_program("etcdutl");
  const auto ended = KubeadmNode::run(words).value();
  INFO(ended.errors);
  REQUIRE(ended.code == 0);
  fs::create_directory(folder + "/done");
}

// ---- the API server ----

inline Result<NodeReply> PlayedHost::call(const NodeRequest& request) {
  if (request.url.contains(":2379/")) {
    const auto reply = call_etcd(request.url, request.body);
    return request.url.ends_with("/remove") && fails_here() ? fail(Code::unavailable, "the answer is lost") : reply;
  }
  const auto path = request.url.substr(request.url.find(":6443") + 5), last = path.substr(path.rfind('/') + 1);
  const auto serves = [](PlayedHost& host) { return *host.has(in(at::manifests, api_server_file)) && host.runs_etcd(); };
  if (request.url.contains("127.0.0.1") ? !serves(*this) : std::ranges::none_of(world_.hosts, serves))
    return fail(Code::unavailable, "connection refused");
  json out = json::object();
  if (last.starts_with("pods?")) {
    for (const auto& host : world_.hosts)
      out["items"].emplace_back()["metadata"]["annotations"]["kubeadm.kubernetes.io/etcd.advertise-client-urls"] =
          url_of(host.address, "2379");
  } else if (path.starts_with("/api/v1/nodes/")) {
    if ((request.method == "DELETE" ? world_.nodes.erase(last) : world_.nodes.count(last)) == 0)
      return NodeReply{404, R"({"reason":"NotFound"})"};
  } else if (last == "secrets") {
    const auto token = json::parse(request.body)["stringData"];
    world_.tokens.insert(token.value("token-id", "") + "." + token.value("token-secret", ""));
  } else if (last == "kubeadm-config" && request.method == "PUT") {
    const std::string text = json::parse(request.body)["data"]["ClusterConfiguration"];
    world_.version = text.substr(text.rfind(' ') + 1);
  } else if (last == "kubeadm-config") {
    out["data"]["ClusterConfiguration"] = "kind: ClusterConfiguration\nkubernetesVersion: " + world_.version;
  }
  return NodeReply{200, out.dump()};
}

// ---- kubeadm ----

inline Result<Exit> PlayedHost::run(const Words& words, const std::string& /*log*/) {
  const auto says = [&](const char* word) { return std::ranges::contains(words, word); };
  if (says("check-expiration"))
    return Exit{0, json{{"certificates", {{{"residualTime", days_left * 86'400}}, {{"residualTime", 0}}}}}.dump()};
  if (words[0] == "kubeadm" && !says("version")) return kubeadm(words) ? Exit{} : Exit{1, "error: it fails\n"};
  if (words[0] != "systemctl") return Exit{0, "v1.35.1\n"};
  if (says("is-active")) return Exit{says("kubelet.service") && !has_kubelet ? 3 : 0};
  if (!says("enable")) has_kubelet = !says("stop");
  return Exit{};
}

inline bool PlayedHost::kubeadm(const Words& words) {
  if (words[1] == "reset") return reset();
  if (words[1] == "upgrade") return upgrade(words);
  if (words[1] == "join") return join(json::parse(get(words[3]).substr(4)));
  if (words[1] == "certs") return in_phases({[&] { return ++renewals, true; }, [&] { return days_left = 365, true; }});
  if (std::ranges::contains(words, "--dry-run")) return render();
  if (words[2] == "phase") return init_phase(words);
  may_begin_empty_ = true;
  return !*has(at::kubelet_conf) && !*has(in(data, "member")) &&
         in_phases({[&] { return write_keys(); }, [&] { return write_etcd(""); }, [&] { return write_control_plane("v1.35.1"); },
                    [&] { return start_kubelet(); },
                    [&] {
                      return world_.ask(*this, "/kv/put", {{"key", "YQ=="}}), true;
                    },
                    [&] { return may_begin_empty_ = false, true; }});
}

inline constexpr auto played_kubeconfig = R"({"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],
  "clusters":[{"name":"c","cluster":{"server":"https://cluster:6443"}}],"users":[{"name":"u","user":{}}]})";

inline bool PlayedHost::init_phase(const Words& words) {
  const auto& phase = words[3];
  if (phase == "kubeconfig" && words[4] == "admin") put(in(at::work, "admin.conf"), played_kubeconfig);
  if (phase == "certs")
    for (const char* file : {"etcd/healthcheck-client.crt", "etcd/healthcheck-client.key"}) put(in(at::pki, file), "pem");
  if (phase == "kubeconfig" && words[4] == "all") write_keys();
  if (phase == "etcd") write_etcd("");
  if (phase == "control-plane") write_control_plane("v1.35.1");
  if (phase == "kubelet-start") start_kubelet();
  return get(in(at::pki, "ca.key")) == "key" && *has(words.back().starts_with('/') ? words.back() : at::work);
}

inline bool PlayedHost::render() {
  for (const auto* file : component_files) {
    const auto patch = [&](const char* ending) {
      return json::parse(get(in(at::work, "patches/" + component_of(file) + ending)), nullptr, false);
    };
    json pod{{"metadata", {}}, {"spec", {}}};
    if (const auto first = patch("0+json.json"); first.is_array()) pod.patch_inplace(first);
    if (auto second = patch("1+strategic.json"); second.is_object()) {
      pod["spec"]["containers"][0].update(second["spec"]["containers"][0]);
      pod["spec"]["containers"][0].erase("name");
      second["spec"].erase("containers");
      pod.merge_patch(second);
    }
    put(in(at::dry_run, file), pod.dump(2));
  }
  return true;
}

inline bool PlayedHost::write_keys() {
  for (const char* file : {"ca.key", "apiserver.key", "etcd/healthcheck-client.crt", "etcd/healthcheck-client.key"})
    put(in(at::pki, file), "key");
  put(in(at::pki, "ca.crt"), "ca");
  put(at::admin_conf, played_kubeconfig);
  return true;
}

inline json pod_with(const std::string& image, const Words& command) {
  return {{"metadata", {{"name", "pod"}}}, {"spec", {{"containers", json::array({json{{"image", image}, {"command", command}}})}}}};
}

inline bool PlayedHost::write_control_plane(const std::string& version) {
  for (const auto* file : std::span(component_files).subspan(1))
    put(in(at::manifests, file), pod_with("registry:5000/kube:" + version, {component_of(file), "--etcd-servers=here"}).dump(2));
  return true;
}

// etcd's own check of changes would make each wait for five seconds. Without it, nothing but the steps keeps the quorum.
inline bool PlayedHost::write_etcd(const std::string& peers) {
  const auto peer = url_of(address, "2380"), client = url_of(address, "2379");
  put(in(at::manifests, etcd_file),
      pod_with("etcd:3",
               {"etcd", "--data-dir=" + data, "--name=" + name, "--initial-advertise-peer-urls=" + peer, "--listen-peer-urls=" + peer,
                "--advertise-client-urls=" + client, "--listen-client-urls=" + client,
                "--initial-cluster=" + (peers.empty() ? name + "=" + peer : peers),
                peers.empty() ? "--initial-cluster-state=new" : "--initial-cluster-state=existing", "--strict-reconfig-check=false",
                "--unsafe-no-fsync", "--heartbeat-interval=30", "--election-timeout=300", "--log-level=error"})
          .dump(2));
  return true;
}

inline bool PlayedHost::start_kubelet() {
  for (const auto* file : kubelet_files) put(in(at::kubelet, file), "v1.35.1");
  put(at::kubelet_conf, "kubelet");
  world_.nodes.insert(name);
  return has_kubelet = true;
}

inline bool PlayedHost::join(const json& config) {
  if (*has(at::kubelet_conf) || *has(in(data, "member")) || !list(at::manifests)->empty() || world_.nodes.contains(name) ||
      !world_.tokens.contains(config["discovery"]["tlsBootstrapToken"]))
    return false;
  const auto own = url_of(config["controlPlane"]["localAPIEndpoint"]["advertiseAddress"], "2380");
  json added;
  const auto start_etcd = [&] {
    std::string peers;
    for (const auto& member : added["members"])
      peers += std::format("{}{}={}", peers.empty() ? "" : ",", member.value("name", name), member["peerURLs"][0].get<std::string>());
    may_begin_empty_ = true;
    return write_etcd(peers);
  };
  const auto promote = [&] {
    world_.ask(world_.first(), "/cluster/member/promote", {{"ID", added["member"]["ID"]}});
    may_begin_empty_ = false;
    return true;
  };
  return in_phases({[&] { return write_keys() && write_control_plane(world_.version); }, [&] { return start_kubelet(); },
                    [&] {
                      return added = world_.ask(world_.first(), "/cluster/member/add", {{"peerURLs", {own}}, {"isLearner", true}}), true;
                    },
                    start_etcd, promote});
}

inline bool PlayedHost::upgrade(const Words& words) {
  const auto to = words[2] == "apply" ? words[3] : world_.version;
  Files before;
  for (const auto* file : component_files) before[file] = get(in(at::manifests, file));
  const auto keep_copy = [&] {
    return put(std::format("{}/kubeadm-backup-etcd-{}/db", at::kubeadm_copies, std::chrono::system_clock::now()), ""), true;
  };
  const auto change_etcd = [&] { return put(in(at::manifests, etcd_file), before[etcd_file] + "\n"), true; };
  const bool is_upgraded = in_phases({keep_copy, change_etcd, [&] { return write_control_plane(to); }});
  if (!is_upgraded)
    for (const auto& [file, text] : before) put(in(at::manifests, file), text);
  return is_upgraded &&
         in_phases({[&] { return world_.version = to, true; }, [&] { return put(in(at::kubelet, "config.yaml"), to), true; }});
}

inline bool PlayedHost::reset() {
  const auto remove = [&] {
    for (const auto* path : {at::admin_conf, at::kubelet_conf}) fs::remove(outside(path));
    return true;
  };
  REQUIRE(list(at::manifests)->empty());  // it would delete them, and etcd's data, through links and mounts
  REQUIRE(list(at::pki)->empty());
  return in_phases({[&] { return has_kubelet = false, etcd_.reset(), true; }, remove});
}

}  // namespace endstate::agent::kubeadm::testing
