#include "src/kubectl/maintenance/run.hpp"

#include "apis/v1alpha1/reasons/host.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/maintenances.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/who.hpp"
#include "src/kubectl/maintenance/plan.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::find_condition;
using ChosenHosts = std::vector<Ref<api::Host>>;

bool has_stored_request(const api::Host& host, const MaintenanceArgs& args) {
  return std::ranges::any_of(maintenances_of(host),
                             [&](const auto& one) { return one.reason == args.reason && one.request_time != reconcile::WallTime{}; });
}

// Returns the Host as it is afterwards. If somebody else writes it at the same time, the decision is made again.
Result<Ref<api::Host>> write_maintenance(const Session& s, Ref<api::Host> host, const MaintenanceRequest& request) {
  constexpr int most_tries = 20;
  const auto name = host->metadata.name.str();
  for (int tries = 1;; ++tries) {
    const auto write = plan_maintenance(*host, request);
    if (!write) return fail(write.error());
    if (!write->patch.empty()) {
      const auto reply = s.client.send({.verb = reconcile::Verb::merge_patch,
                                        .resource = &reconcile::resource_of<api::Host>,
                                        .name_space = s.name_space,
                                        .name = name,
                                        .query = reconcile::encode_query({{"fieldManager", field_manager}}),
                                        .body = write->patch});
      if (!reply && (reply.error().code != Code::conflict || tries == most_tries)) return fail(reply.error());
      auto stored = reply ? s.client.read<api::Host>(*reply) : s.client.get<api::Host>(s.name_space, name);
      if (!stored) return stored;
      host = std::move(*stored);
      if (!reply) continue;
    }
    if (request.args.starts && !s.client.is_dry_run() && !has_stored_request(*host, request.args))
      return fail(Code::invalid, "the installed endstate is older than this plugin, and doesn't confirm a maintenance: upgrade it");
    s.out << write->said << (s.client.is_dry_run() ? " (dry run)" : "") << std::endl;
    return host;
  }
}

// `written` is the Host as the command has left it.
bool has_followed_maintenance(const api::Machine& m, const api::Host& written, const MaintenanceArgs& args) {
  if (args.starts) return is_ready_for_work(m, written);
  const auto* shown = find_condition(m.status.conditions, api::condition::maintenance);
  const auto* edit = find_condition(m.status.conditions, api::condition::edit_applied);
  return shown == nullptr && verdict_of(m).is_ready() && m.status.revision == desired_revision(m) &&
         (edit == nullptr || edit->reason != api::reason::address_pending);
}

void add_maintained(const std::string& title, const api::Machine& m, const api::Host& written, const MaintenanceArgs& args, Awaited& out) {
  if (has_followed_maintenance(m, written, args)) {
    const auto* shown = find_condition(m.status.conditions, api::condition::maintenance);
    out.lines.emplace_back(title, !args.starts                                   ? "is back in service"
                                  : shown->reason == api::reason::pods_come_back ? "is in maintenance, with " + shown->message.str()
                                  : args.drain                                   ? "is drained, and in maintenance"
                                                                                 : "is in maintenance");
    return;
  }
  const auto& conditions = m.status.conditions;
  const auto* shown = find_condition(conditions, args.starts ? api::condition::maintenance : api::condition::ready);
  const bool is_open = shown != nullptr && shown->status != api::ConditionStatus::true_;
  auto why = m.status.blocked_by ? m.status.blocked_by->message.str() : is_open ? shown->message.str() : "";
  if (args.starts && shown != nullptr && !is_open) why.clear();  // it is True for an earlier request
  bool needs_person = shown != nullptr && shown->reason == api::reason::drain_skipped;
  for (const auto type : {api::condition::stalled, api::condition::paused})
    if (reconcile::is_true(conditions, type)) {
      why = find_condition(conditions, type)->message.str();
      needs_person = true;
    }
  out.is_done = false;
  out.lines.emplace_back(title, why.empty() ? "waits for the operator" : "waits: " + why);
  if (needs_person) out.trouble = title + ": " + why;
}

Result<Awaited> look_at_maintenance(const Session& s, const ChosenHosts& hosts, const MaintenanceArgs& args) {
  Awaited out{.lines = {}, .is_done = true};
  for (const auto& chosen : hosts) {
    const auto host = s.client.get<api::Host>(s.name_space, chosen->metadata.name.view());
    if (!host) return fail(host.error());
    const auto title = "host/" + chosen->metadata.name.str();
    const auto& spec = (*host)->spec;
    if (args.starts && !has_maintenance(**host, args.reason)) return fail(Code::conflict, "somebody has ended the maintenance of " + title);
    if (!spec.consumer_ref || (!args.starts && is_in_maintenance(**host))) continue;
    const auto machine = s.client.get<api::Machine>(s.name_space, spec.consumer_ref->name.view());
    if (!machine) return fail(machine.error());
    add_maintained(title, **machine, *chosen, args, out);
  }
  return out;
}

}  // namespace

int run_maintenance(const Session& s, const MaintenanceArgs& args) {
  const auto all = s.client.list<api::Host>(s.name_space, reconcile::encode_query({{"labelSelector", args.selector}}));
  if (!all) return s.fail(all.error());
  const auto user = own_user_name(s.client);
  if (!user && user.error().code != Code::forbidden) return s.fail(user.error());
  const MaintenanceRequest request{args, user.value_or(""), s.client.is_dry_run() ? reconcile::WallTime{} : s.client.now()};
  auto hosts = hosts_to_maintain(*all, request);
  if (!hosts) return s.fail("nothing was changed in namespace " + s.name_space + ": " + hosts.error().message, exit_code::no);
  if (args.starts && !args.drain)
    s.err << "Warning: without a drain, neither the budgets nor etcd's quorum are asked whether these hosts may be switched off.\n";
  for (auto& host : *hosts) {
    auto written = write_maintenance(s, host, request);
    if (!written) return s.fail(written.error());
    host = std::move(*written);
  }
  int code = exit_code::good;
  if (args.wait && !s.client.is_dry_run()) code = GroundWatch(s, args.timeout).until([&] { return look_at_maintenance(s, *hosts, args); });
  for (const auto& host : *hosts)
    if (const auto why = why_not_drainable(*host, args); !why.empty()) code = s.fail(why, exit_code::no);
  return code;
}

}  // namespace endstate::kubectl
