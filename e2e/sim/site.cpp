#include "e2e/sim/site.hpp"

#include <utility>

#include "reconcile/kube/workloads.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/url.hpp"
#include "src/operator/wiring.hpp"

namespace endstate::sim {

using nlohmann::json;
using reconcile::Call, reconcile::Code, reconcile::HttpAnswer, reconcile::HttpCall, reconcile::Resource, reconcile::Result, reconcile::Verb;

namespace {

constexpr std::string_view lease_name = "endstate-operator";

const std::string& own_kubeconfig() {
  static const std::string text =
      R"({"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],)"
      R"("clusters":[{"name":"c","cluster":{"server":"https://blue:6443","certificate-authority-data":"Q0E="}}],)"
      R"("users":[{"name":"u","user":{"token":"operators"}}]})";
  return text;
}

std::unique_ptr<fleet::Fleet> make_fleet(reconcile::SimEnv& env, const Setup& setup) {
  fleet::FleetOptions options;
  options.hosts = setup.hosts();
  options.inventory.racks = setup.racks;
  options.settings.free_leases = setup.hardware;
  options.tick = std::chrono::hours(1);
  if (setup.own_cluster) options.business = "business";
  return std::make_unique<fleet::Fleet>(env, options, fleet::FleetHooks{}, reconcile::no_log());
}

}  // namespace

// An API server as one operator reaches it: it notes who writes, and applies the blindfold.
class Site::Door final : public reconcile::SimServer {
 public:
  Door(Site& site, reconcile::SimServer& server, std::string who) : site_(site), server_(server), who_(std::move(who)) {}

  Reply serve(const Call& call) override {
    site_.writer = who_;
    auto reply = server_.serve(call);
    site_.writer.clear();
    if (reply.result && call.path == "/version" && !call.cluster.empty() && site_.server_version)
      reply.frames = {json{{"gitVersion", site_.server_version(call.cluster)}}.dump()};
    const bool writes_lease = call.resource != nullptr && call.resource->plural == "leases" && !reconcile::is_read(call.verb);
    if (reply.result && writes_lease) site_.holder = who_;
    if (site_.blindfold_ != nullptr)
      for (auto& frame : reply.frames) frame = site_.blindfold_->apply(std::move(frame));
    return reply;
  }
  Result<reconcile::Handle> serve_watch(const Call& call, Push push, End end) override {
    if (const auto* blindfold = site_.blindfold_)
      push = [blindfold, seen = std::move(push)](std::string frame) { seen(blindfold->apply(std::move(frame))); };
    return server_.serve_watch(call, std::move(push), std::move(end));
  }

 private:
  Site& site_;
  reconcile::SimServer& server_;
  std::string who_;
};

// An API server as the hosts reach it. The kubelets' Leases would be a third of all writes, and nothing reads them: kubernetes.cpp knows
// which kubelets run.
class Site::HostsDoor final : public reconcile::SimServer {
 public:
  explicit HostsDoor(reconcile::SimServer& server) : server_(server) {}

  Reply serve(const Call& call) override { return call.name_space == "kube-node-lease" ? Reply{} : server_.serve(call); }
  Result<reconcile::Handle> serve_watch(const Call& call, Push push, End end) override {
    return server_.serve_watch(call, std::move(push), std::move(end));
  }

 private:
  reconcile::SimServer& server_;
};

// A process of the operator, wired as in src/operator/main.cpp.
struct Site::Replica {
  std::string name;
  reconcile::SimEnv env;
  reconcile::Metrics metrics{"endstate"};
  reconcile::Leadership leadership;
  Wiring wiring;

  Replica(reconcile::SimWorld& world, const WiringOptions& options, const reconcile::Log& log)
      : name(options.identity),
        env(world, name),
        leadership(env,
                   {.name_space = std::string(v1alpha1::system_namespace),
                    .name = std::string(lease_name),
                    .identity = name,
                    .fence = fence_options(name, name + ":8080")},
                   log),
        wiring(env, leadership, options, metrics, log) {}

  void start() {
    env.follow_server_time();
    env.clock_jumped = [this](auto before, auto after) { wiring.clock_jumped(before, after); };
    wiring.start();
    leadership.start([this](bool leading) { wiring.lead(leading, without_leader_since(leadership, env.now().wall)); });
  }
};

Site::Site(const Story& story, const Blindfold* blindfold, reconcile::Log log)
    : world(story.seed),
      setup_(story.setup),
      blindfold_(blindfold),
      log_(std::move(log)),
      fence_(world, meta, fence_options({}, {})),
      hosts_(make_fleet(hosts_env_, setup_)),
      bmcs_(world, *hosts_) {
  if (setup_.pools)
    for (const auto name : neighbours) of_neighbours_.try_emplace(name, world, reconcile::SimApiOptions{.history = 300});
  create(reconcile::resource_of<reconcile::Secret>,
         {{"metadata", {{"name", "kubeconfig"}}}, {"data", {{"value", reconcile::to_base64(own_kubeconfig())}}}});
  business().evict = [this](const std::string& pod) -> std::optional<reconcile::Error> {
    if (!is_protected(pod)) return std::nullopt;
    return reconcile::Error{Code::throttled, "Cannot evict pod as it would violate the pod's disruption budget."};
  };
  hosts_env_.serve("", *doors_.emplace_back(std::make_unique<HostsDoor>(meta)));
  hosts_env_.serve("business", *doors_.emplace_back(std::make_unique<HostsDoor>(own_)));
  hosts_->start();
}

Site::~Site() = default;

// A slow pod needs less time than a drain has, or more.
bool Site::is_protected(const std::string& pod) {
  if (troubles.pods_protected > 0 || !setup_.slow_pods) return troubles.pods_protected > 0;
  const auto metadata = json::parse(pod)["metadata"];
  const int digit = metadata.value("name", "0").back() - '0';
  const seconds needs{digit == 1 ? 300 : digit % 3 == 2 ? 100 : 0};
  return world.now() - first_evicted_.try_emplace(metadata.value("uid", ""), world.now()).first->second < needs;
}

// ---- the operators ----

void Site::start_operator(std::size_t replica) {
  const WiringOptions options{.identity = "operator-" + std::to_string(++started_),
                              .hosted_control_planes = setup_.pools,
                              .bmc_ranges = {std::string(bmc_range)},
                              .catalog = catalog,
                              .jobs = {.image = setup_.members ? "endstate" : ""}};
  auto& r = replicas_.at(replica) = std::make_unique<Replica>(world, options, log_);
  r->env.serve("", *doors_.emplace_back(std::make_unique<Door>(*this, fence_.as(r->name), r->name)));
  r->env.reachable(own_kubeconfig(), *doors_.emplace_back(std::make_unique<Door>(*this, business(), r->name)));
  if (setup_.pools) {  // the kubeconfig of a Hosted control plane has new keys, so these are found by the names of their connections
    const auto in_namespace = std::string(the_namespace) + "/";
    r->env.reachable(in_namespace + std::string(the_cluster), *doors_.back());
    for (auto& [name, server] : of_neighbours_)
      r->env.reachable(in_namespace + std::string(name), *doors_.emplace_back(std::make_unique<Door>(*this, server, r->name)));
  }
  r->env.on_http = [this](const HttpCall& call) { return answer_http(call); };
  apply_troubles();
  r->start();
}

std::optional<std::size_t> Site::leader() const {
  for (std::size_t i = 0; i < replicas_.size(); ++i)
    if (replicas_[i] && replicas_[i]->name == holder) return i;
  return std::nullopt;
}

void Site::kill_operator(std::size_t replica) {
  replicas_.at(replica)->env.kill();
  replicas_.at(replica).reset();
}

void Site::freeze_operator(std::size_t replica, seconds time) { replicas_.at(replica)->env.pause(time); }

void Site::apply_troubles() {
  const reconcile::SimFaults lossy{
      .refused = 30, .reply_lost = 60, .request_lost = 30, .throttled = 20, .watch_cut = 5, .watch_lag = std::chrono::milliseconds(800)};
  for (const auto& r : replicas_) {
    if (!r) continue;
    r->env.set_faults(troubles.lossy > 0 ? lossy : reconcile::SimFaults{});
    r->env.cut(setup_.own_cluster ? std::string(the_namespace) + "/" + std::string(the_cluster) : "", troubles.out_of_sight > 0);
    for (const auto& [name, count] : troubles.unseen) r->env.cut(std::string(the_namespace) + "/" + name, count > 0);
  }
  if (std::exchange(api_is_down_, troubles.api_down > 0) == (troubles.api_down > 0)) return;
  if (api_is_down_)
    business().stop();
  else
    business().start();
}

// ---- plain HTTP ----

Result<HttpAnswer> Site::answer_http(const HttpCall& call) {
  auto answer = call.url.find("/redfish/") != std::string::npos ? bmcs_.answer(call) : answer_query(call);
  if (answer && blindfold_ != nullptr) answer->body = blindfold_->apply(std::move(answer->body));
  return answer;
}

// The share of failing requests among the hosts that serve the revision which the query names; no data if there are none.
Result<HttpAnswer> Site::answer_query(const HttpCall& call) const {
  if (troubles.prometheus_down > 0) return reconcile::fail(Code::unavailable, "connection refused");
  const std::string asked = call.url + call.body;
  json samples = json::array();
  const auto add = [&](const char* value) { samples.push_back({{"metric", json::object()}, {"value", {0, value}}}); };
  if (asked.find("vector") != std::string::npos) add("1");
  if (fails_requests && asked.find("errors") != std::string::npos) add(fails_requests(asked) ? "0.5" : "0");
  for (const auto& serving : hosts_->figures().serving)
    if (asked.find(serving.revision.view()) != std::string::npos) add(serving.failing > 0 ? "0.5" : "0");
  return HttpAnswer{200, json{{"status", "success"}, {"data", {{"resultType", "vector"}, {"result", samples}}}}.dump(), {}};
}

// ---- writes of users ----

bool Site::request(Call call) {
  const auto kind = call.resource->kind;
  auto& server = kind == "Node" || kind == "Pod" || kind == "HostAssignment" ? business() : meta;
  if (call.resource->namespaced) call.name_space = the_namespace;
  return server.request(std::move(call)).has_value();
}

bool Site::create(const Resource& resource, const json& object) {
  return request({.verb = Verb::create, .resource = &resource, .body = object.dump()});
}

bool Site::apply(const Resource& resource, const json& object) {
  return request(
      {.verb = Verb::apply, .resource = &resource, .name = object["metadata"]["name"], .query = "fieldManager=git", .body = object.dump()});
}

bool Site::patch(const Resource& resource, std::string_view name, const json& changes, std::string subresource) {
  return request({.verb = Verb::merge_patch,
                  .resource = &resource,
                  .name = std::string(name),
                  .subresource = std::move(subresource),
                  .body = changes.dump()});
}

bool Site::remove(const Resource& resource, std::string_view name) {
  return request({.verb = Verb::remove, .resource = &resource, .name = std::string(name)});
}

}  // namespace endstate::sim
