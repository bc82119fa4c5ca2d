#include "src/fleet/model_runner.hpp"

#include <utility>

#include "reconcile/parse/decode.hpp"

namespace endstate::fleet {
namespace {

using reconcile::Call, reconcile::Error, reconcile::Level, reconcile::Result;

constexpr std::string_view topic_resources[] = {"hosts",  "hosts/status", "hostassignments/status", "leases", "nodes", "nodes/status",
                                                "leases", "leases"};

Ticket ticket_of(std::uint32_t id, std::size_t topic) { return static_cast<Ticket>(id) << 8U | topic; }
std::uint32_t id_of(Ticket ticket) { return static_cast<std::uint32_t>(ticket >> 8U); }
Topic topic_of(Ticket ticket) { return static_cast<Topic>(ticket & 0xffU); }

struct Stored {  // the part of a reply that is read
  reconcile::ObjectMeta metadata;
};
consteval auto describe(const Stored*) {
  return reconcile::object("A stored object.", reconcile::field<&Stored::metadata>("metadata", "Standard object metadata."));
}

}  // namespace

ModelRunner::ModelRunner(reconcile::Env& env, ModelRunnerOptions options, Models& models, reconcile::Pool& pool, reconcile::Log log)
    : env_(env),
      options_(std::move(options)),
      models_(models),
      pool_(pool),
      log_(std::move(log)),
      writes_(env, options_.writes,
              {.make = [this](Ticket t) { return make(t); },
               .answered = [this](Ticket t, const Result<void>& r, std::string_view body) { answered(t, r, body); },
               .unanswered = [this](Ticket t, const Error& e) { unanswered(t, e); }}),
      alarms_(env, [this](std::uint32_t id) { kick(id); }) {}

void ModelRunner::kick(std::uint32_t id) {
  const auto now = env_.now();
  if (id < first_pod_id) {
    auto& host = models_.hosts[id];
    const bool ran_pods = host.runs_pods();
    host.advance(now);
    for (std::size_t t = 0; t < topic_count; ++t)
      if (host.wants(static_cast<Topic>(t), now.mono))
        writes_.add(ticket_of(id, t), host.can_wait(static_cast<Topic>(t)) ? Lane::patient : Lane::prompt);
    alarms_.set(id, host.next(now.mono));
    if (!ran_pods && host.runs_pods()) kick_pods(id);
    return;
  }
  const auto found = models_.pods.find(id);
  if (found == models_.pods.end()) return;
  auto& pod = found->second;
  if (!models_.hosts[pod.host()].runs_pods()) return;  // kick_pods() calls again when it runs
  pod.advance(now);
  if (pod.wants(now.mono)) writes_.add(ticket_of(id, 0));
  alarms_.set(id, pod.next(now.mono));
}

void ModelRunner::kick_pods(std::uint32_t index) {
  for (const auto id : std::vector(models_.pods_of[index])) kick(id);
}

// Hosts and the Leases of free ones are written to the meta cluster, everything else to the business cluster.
Call ModelRunner::placed(Call call) const {
  if (call.resource != &reconcile::resource_of<v1alpha1::Host>) call.cluster = options_.business;
  return call;
}

std::optional<Call> ModelRunner::make(Ticket ticket) {
  const auto now = env_.now();
  const auto id = id_of(ticket);
  if (id < first_pod_id) {
    auto& host = models_.hosts[id];
    const auto topic = topic_of(ticket);
    if (!host.wants(topic, now.mono)) return std::nullopt;
    return topic == Topic::free_lease ? host.take(topic, now) : placed(host.take(topic, now));
  }
  const auto pod = models_.pods.find(id);
  if (pod == models_.pods.end() || !models_.hosts[pod->second.host()].runs_pods() || !pod->second.wants(now.mono)) return std::nullopt;
  return placed(pod->second.take(now));
}

void ModelRunner::answered(Ticket ticket, const Result<void>& result, std::string_view body) {
  const auto now = env_.now();
  const auto id = id_of(ticket);
  count(ticket, result ? "done" : reconcile::code_name(result.error().code));
  if (!result && result.error().code != reconcile::Code::exists && result.error().code != reconcile::Code::not_found)
    log_(Level::warning, "a write was refused",
         {{"host", id < first_pod_id ? models_.hosts[id].facts().name : std::string()},
          {"resource", id < first_pod_id ? std::string(topic_resources[ticket & 0xffU]) : "pods"},
          {"error", result.error().message}});
  if (id < first_pod_id) {
    auto& host = models_.hosts[id];
    Reply reply;
    const auto topic = topic_of(ticket);
    if (result && (topic == Topic::enrolment || topic == Topic::node || topic == Topic::node_status)) {
      if (auto stored = reconcile::decode<Stored>(body, pool_)) reply = {stored->metadata.uid, stored->metadata.resource_version};
    }
    host.done(topic, result, reply, now);
    const bool runs = host.runs_pods();
    kick(id);
    if (runs && topic == Topic::node) kick_pods(id);  // there may be pods that were bound to an earlier Node with this name
    return;
  }
  if (const auto pod = models_.pods.find(id); pod != models_.pods.end()) {
    pod->second.done(result, now);
    kick(id);
  }
}

void ModelRunner::unanswered(Ticket ticket, const Error& error) {
  const auto id = id_of(ticket);
  count(ticket, reconcile::code_name(error.code));
  log_(Level::debug, "a write was not answered", {{"error", error.message}});
  if (id < first_pod_id)
    models_.hosts[id].put_back(topic_of(ticket));
  else if (const auto pod = models_.pods.find(id); pod != models_.pods.end())
    pod->second.put_back();
}

void ModelRunner::count(Ticket ticket, std::string_view result) {
  if (options_.wrote) options_.wrote(id_of(ticket) < first_pod_id ? topic_resources[ticket & 0xffU] : std::string_view("pods"), result);
}

}  // namespace endstate::fleet
