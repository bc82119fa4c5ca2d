#include "reconcile/sim/sim_api.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "reconcile/kube/selector.hpp"
#include "reconcile/sim/sim_storage.hpp"
#include "reconcile/sim/sim_writer.hpp"

namespace reconcile {

struct SimApi::Saved {
  SimStorage::Saved objects;
};

struct SimApi::Impl {
  SimApiOptions options;
  SimStorage storage;
  SimWriter writer;
  bool down = false;

  Impl(const SimApi& api, SimWorld& world, SimApiOptions o)
      : options(std::move(o)), storage(world, options), writer(world, storage, options, api.admit, api.evict) {}
};

SimApi::SimApi(SimWorld& world, SimApiOptions options) : impl_(std::make_unique<Impl>(*this, world, std::move(options))) {}
SimApi::~SimApi() = default;

SimServer::Reply SimApi::serve(const Call& call) {
  if (impl_->down) return {fail(Code::unavailable, "connection refused"), {}};
  if (!call.resource) {
    if (call.path == "/version") return {{}, {nlohmann::json{{"gitVersion", impl_->options.version}}.dump()}};
    if (const auto found = paths.find(call.path); found != paths.end()) return {{}, {found->second}};
    if (call.path == "/readyz" || call.path == "/livez") return {{}, {"ok"}};
    return {fail(Code::not_found, "the server could not find the requested resource"), {}};
  }
  if (call.verb == Verb::list) return impl_->storage.list(call);
  if (call.verb == Verb::get) {
    const auto object = get(*call.resource, call.name_space, call.name);
    return object ? Reply{{}, {*object}} : Reply{fail(not_found(call)), {}};
  }
  if (call.verb == Verb::create && call.resource->group == "authorization.k8s.io") {
    auto answer = review ? review(call)
                         : Result<std::string>(R"({"status":{"resourceRules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]}})");
    return answer ? Reply{{}, {std::move(*answer)}} : Reply{fail(std::move(answer.error())), {}};
  }
  auto done = impl_->writer.write(call);
  if (!done) return {fail(std::move(done.error())), {}};
  if (is_dry_run(call)) return {{}, {std::move(*done)}};
  const auto query = parse_query(call.query);
  const auto manager = query.find("fieldManager");
  ++writes[std::string(verb_name(call.verb)) + " " + std::string(call.resource->plural) +
           (call.subresource.empty() ? "" : "/" + call.subresource)];
  if (written) written(call, manager == query.end() ? std::string_view() : std::string_view(manager->second));
  Reply reply;
  reply.frames.push_back(std::move(*done));
  return reply;
}

Result<Handle> SimApi::serve_watch(const Call& call, Push push, End end) {
  if (impl_->down) return fail(Code::unavailable, "connection refused");
  return impl_->storage.watch(call, std::move(push), std::move(end));
}

Result<std::string> SimApi::request(Call call) {
  const bool list = call.verb == Verb::list;
  auto reply = serve(call);
  if (!reply.result) return fail(std::move(reply.result.error()));
  if (!list) return reply.frames.empty() ? std::string() : reply.frames.front();
  std::string out = "{\"items\":[";
  for (std::size_t i = 0; i + 1 < reply.frames.size(); ++i) out += (i ? "," : "") + reply.frames[i];
  return out + "]}";
}

std::optional<std::string> SimApi::get(const Resource& resource, std::string_view name_space, std::string_view name) const {
  const auto& s = impl_->storage.shelf(resource);
  const auto it = s.objects.find({resource.namespaced ? std::string(name_space) : "", std::string(name)});
  return it == s.objects.end() ? std::nullopt : std::optional(*it->second->text);
}

std::vector<std::string> SimApi::list(const Resource& resource, std::string_view name_space) const {
  std::vector<std::string> out;
  for (const auto& [key, object] : impl_->storage.shelf(resource).objects)
    if (name_space.empty() || key.first == name_space) out.push_back(*object->text);
  return out;
}

std::size_t SimApi::count(const Resource& resource) const { return impl_->storage.shelf(resource).objects.size(); }
std::uint64_t SimApi::version() const { return impl_->storage.version(); }

void SimApi::cut_watches() { impl_->storage.cut_watches(); }
void SimApi::forget_history() { impl_->storage.forget_history(); }
std::shared_ptr<const SimApi::Saved> SimApi::save() const { return std::make_shared<Saved>(Saved{impl_->storage.save()}); }
void SimApi::restore(const std::shared_ptr<const Saved>& saved) { impl_->storage.restore(saved->objects); }

void SimApi::stop() {
  impl_->down = true;
  cut_watches();
}

void SimApi::start() { impl_->down = false; }

}  // namespace reconcile
