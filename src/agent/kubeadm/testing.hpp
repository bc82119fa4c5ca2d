// Hosts in folders, each with a real etcd on a loopback address of its own. kubeadm, the kubelet and the API server are played.
#pragma once
#include <httplib.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <filesystem>
#include <format>
#include <fstream>
#include <list>
#include <nlohmann/json.hpp>
#include <thread>

#include "reconcile/sim/seeds.hpp"
#include "src/agent/kubeadm/actor.hpp"
#include "src/agent/kubeadm/steps.hpp"
#include "src/common/programs.hpp"

namespace endstate::agent::kubeadm::testing {

using nlohmann::json;
namespace fs = std::filesystem;

enum class Fault : std::uint8_t { killed, without_power, failed };
struct Killed {};

inline std::string etcd_program(const char* name) {
  const char* folder = std::getenv("ENDSTATE_KUBE_BIN_DIR");  // NOLINT(concurrency-mt-unsafe): nothing sets one
  return (folder != nullptr && *folder != '\0' ? folder : own_folder() / "../../.cache/kubernetes/bin") / name;
}

inline bool eventually(const std::function<bool()>& holds) {
  for (const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(2); std::chrono::steady_clock::now() < end;) {
    if (holds()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return false;
}

// The steps see URLs with https, but etcd runs without TLS, whose handshakes would take most of the time.
inline std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (auto place = text.find(from); place != std::string::npos; place = text.find(from, place + to.size()))
    text.replace(place, from.size(), to);
  return text;
}
inline std::string in_plain(const std::string& text) { return replaced(text, "https://", "http://"); }

// Not by curl, which would take half of the time.
inline Result<NodeReply> call_etcd(const std::string& url, const std::string& body) {
  const auto plain = in_plain(url), path = plain.substr(plain.find(":2379/") + 5);
  httplib::Client client(plain.substr(0, plain.size() - path.size()));
  if (path.starts_with("/v3/kv/")) client.set_read_timeout(1);  // a member that has just joined may drop it, and it can be repeated
  const auto reply = body.empty() ? client.Get(path) : client.Post(path, in_plain(body), "application/json");
  if (!reply) return fail(Code::unavailable, url + " doesn't answer");
  return NodeReply{reply->status, replaced(reply->body, "http://", "https://")};
}

// Returns null unless etcd has done it.
inline json ask_etcd(const std::string& address, const std::string& path, const json& body) {
  const auto reply = call_etcd(url_of(address, "2379") + "/v3" + path, body.dump());
  return reply && reply->status == 200 ? json::parse(reply->body) : json();
}

struct World;

class PlayedHost : public KubeadmNode {
 public:
  PlayedHost(World& all, const std::string& folder, int number);

  const std::string name;
  std::string address;
  const std::string data = "/data/etcd";
  bool has_kubelet = false;
  bool has_begun_empty = false;  // etcd was started without data, and not by kubeadm
  int days_left = 365, renewals = 0, renewals_at_restart = 0;
  int pace = 100;  // how many milliseconds a second of a short pause takes
  Steps steps{*this, [this](const Change& change) { return perform(change); }};

  // The fault strikes once, at the point with this number.
  void arm(Fault fault, int point) { fault_ = fault, points_left_ = point; }
  bool has_struck() const { return points_left_ < 0; }

  void put(const std::string& path, const std::string& content) {
    fs::create_directories(fs::path(outside(path)).parent_path());
    std::ofstream(outside(path)) << content;
  }
  std::string get(const std::string& path) const { return read(path)->value_or(""); }
  void prepare();  // as its packages do, with a new address: etcd's log has all former members, and is slow if they have the same
  void tend_pods();
  void reinstall() {
    etcd_.reset();
    has_kubelet = false;
    fs::remove_all(outside(""));
  }
  Words secrets() const;  // the keys and databases that it has

  Result<Exit> run(const Words& words, const std::string& log = {}) override;
  Result<NodeReply> call(const NodeRequest& request) override;
  std::vector<int> processes_with(const std::string& word) override {
    const bool runs = word == "--data-dir=" + data ? runs_etcd() : word.ends_with("scheduler.conf");
    return runs ? std::vector{1} : std::vector<int>();
  }
  bool runs(const Words& command) override {
    const auto has_it = [&](const char* file) { return StaticPod(get(in(at::manifests, file))).words() == command; };
    return has_kubelet && !std::ranges::contains(command, "--unknown") && std::ranges::any_of(component_files, has_it) &&
           (command[0] != "etcd" || runs_etcd());
  }
  void terminate(int /*process*/) override { renewals_at_restart = renewals; }
  void sleep(std::chrono::seconds time) override {
    tend_pods();
    std::this_thread::sleep_for(std::chrono::milliseconds(time < std::chrono::seconds(15) ? pace : 1) * time.count());
  }
  bool runs_etcd() { return etcd_ && !etcd_->ended(); }

 private:
  bool fails_here() {
    if (points_left_-- != 0) return false;
    if (fault_ == Fault::failed) return true;
    if (fault_ == Fault::without_power) {
      etcd_.reset();
      has_kubelet = false;
      fs::remove_all(outside("/run"));
    }
    throw Killed();
  }
  Result<void> perform(const Change& change) {
    if (fault_ == Fault::failed && fails_here()) return fail(Code::unavailable, "it fails");
    auto done = carry_out(*this, change);
    tend_pods();
    if (fault_ != Fault::failed) fails_here();
    return done;
  }
  bool in_phases(std::initializer_list<std::function<bool()>> phases) {
    return std::ranges::all_of(phases, [&](const auto& phase) { return phase() && (tend_pods(), !fails_here()); });
  }

  void run_restore_pod();
  bool kubeadm(const Words& words);
  bool init_phase(const Words& words);
  bool render();
  bool write_keys();
  bool write_control_plane(const std::string& version);
  bool write_etcd(const std::string& peers);
  bool start_kubelet();
  bool join(const json& config);
  bool upgrade(const Words& words);
  bool reset();

  World& world_;
  std::unique_ptr<ChildProcess> etcd_;
  std::string etcd_manifest_;
  std::chrono::steady_clock::time_point started_{};
  bool may_begin_empty_ = false;
  Fault fault_{};
  int points_left_ = -1;
};

struct World {
  World() { REQUIRE(fs::exists(etcd_program("etcd"))); }
  World(const World&) = delete;
  World& operator=(const World&) = delete;
  ~World() {
    hosts.clear();
    fs::remove_all(folder);
  }

  const std::string folder = fs::temp_directory_path() / std::format("endstate-members-{}", ::getpid());
  std::list<PlayedHost> hosts;
  std::set<std::string> nodes, tokens;
  std::string version = "v1.35.1";  // in kubeadm-config
  int addresses = 0;
  int writes = 0;  // that were acknowledged

  PlayedHost& add_host() { return hosts.emplace_back(*this, folder, static_cast<int>(hosts.size()) + 1); }
  PlayedHost& first() { return hosts.front(); }
  PlayedHost& add_member() {
    auto& host = add_host();
    host.prepare();
    if (hosts.size() == 1) host.put(in(at::journal, entry::first_config), "{}");
    REQUIRE(host.steps.join());
    return host;
  }
  void tend_pods() {
    for (auto& host : hosts) host.tend_pods();
  }
  json ask(const PlayedHost& host, const std::string& path, const json& body = json::object()) {
    json out;
    REQUIRE(eventually([&] { return tend_pods(), !(out = ask_etcd(host.address, path, body)).is_null(); }));
    return out;
  }
  // It needs a quorum.
  void write(const PlayedHost& host) { ask(host, "/kv/put", {{"key", reconcile::to_base64(std::format("w{}", writes++))}}); }
  int writes_in(const PlayedHost& host) {
    const json all{{"key", reconcile::to_base64("w")}, {"range_end", reconcile::to_base64("x")}, {"count_only", true}};
    return std::stoi(ask(host, "/kv/range", all).value("count", "0"));
  }
  std::multiset<std::string> members(const PlayedHost& host) {
    std::multiset<std::string> out;
    const auto list = ask(host, "/cluster/member/list", {{"linearizable", true}});
    for (const auto& member : list["members"]) out.insert(member.value("isLearner", false) ? "learner" : member.value("name", ""));
    return out;
  }
};

inline constexpr auto played_settings =
    "PATH='/usr/bin'\nignored=''\nendpoint='cluster:6443'\nport='6443'\nname='{}'\naddress='{}'\ntaints='[]'\nshared=''\n";
inline constexpr auto played_keys =
    "644 /etc/kubernetes/pki/ca.crt Y2E=\n600 /etc/kubernetes/pki/ca.key a2V5\n600 /etc/kubernetes/pki/etcd/ca.key a2V5\n"
    "600 /etc/kubernetes/encryption/config.key a2V5\n644 /etc/kubernetes/manifests/vip.yaml e30=\n";

// Runs `work` once for each point at which the fault can strike, and `after` each time. RECONCILE_SEED_PERCENT leaves some out.
inline void at_each_point(const std::string& what, PlayedHost& host, Fault fault, const std::function<void()>& before,
                          const std::function<bool()>& work, const std::function<void(bool has_ended)>& after) {
  constexpr const char* faults[] = {"killed", "without power", "failed"};
  const int stride = 100 / static_cast<int>(std::min<std::uint64_t>(reconcile::seeds(100), 100));
  for (int point = std::to_underlying(fault) % stride;; point += stride) {
    INFO(what << ", " << faults[std::to_underlying(fault)] << " at point " << point);
    before();
    host.arm(fault, point);
    bool has_ended = false;
    try {
      has_ended = work();
    } catch (const Killed&) {
      has_ended = false;
    }
    const bool has_struck = host.has_struck();
    host.arm(fault, -1);
    REQUIRE((has_struck || has_ended));
    after(has_ended);
    if (has_struck) continue;
    REQUIRE(point > 2);
    if (stride == 1) std::puts(std::format("{}, {}: {} points", what, faults[std::to_underlying(fault)], point).c_str());
    return;
  }
}

}  // namespace endstate::agent::kubeadm::testing
