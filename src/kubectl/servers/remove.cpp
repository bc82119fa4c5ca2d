// A maintenance keeps the Host from being claimed again, from before its Machine is deleted until the Host is.
#include "controllers/common/indexes.hpp"
#include "controllers/common/maintenances.hpp"
#include "controllers/model/verdict.hpp"
#include "src/kubectl/client/confirm.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/servers/run.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

using v1alpha1::Host, v1alpha1::Machine;

Result<void> keep_host_from_claims(const Session& s, const Host& host) {
  constexpr std::string_view why = "it is being removed";
  if (has_maintenance(host, why)) return {};
  reconcile::MergePatch changes;
  put_maintenance(changes, host, {.reason = why, .drain = false});
  changes.set({"metadata", "resourceVersion"}, host.metadata.resource_version);
  const auto patched =
      patch_json(s.client, reconcile::resource_of<Host>, s.name_space, host.metadata.name.str(), Json::parse(changes.json()));
  return patched ? Result<void>() : reconcile::fail(patched.error());
}

Result<Awaited> look_at_removal(const Session& s, const std::string& name) {
  const auto host = s.client.get<Host>(s.name_space, name);
  if (!host) return reconcile::fail(host.error());
  const auto& claim = (*host)->spec.consumer_ref;
  if (!claim) return Awaited{.lines = {}, .is_done = true};
  const auto machine = s.client.get<Machine>(s.name_space, claim->name.view());
  const auto* deleting = machine ? reconcile::find_condition((*machine)->status.conditions, v1alpha1::condition::deleting) : nullptr;
  Awaited out;
  out.lines.emplace_back("machine/" + claim->name.str(),
                         deleting && !deleting->message.empty() ? deleting->message.str() : "is being deleted");
  if (machine && reconcile::is_true((*machine)->status.conditions, v1alpha1::condition::stalled))
    out.trouble = reconcile::find_condition((*machine)->status.conditions, v1alpha1::condition::stalled)->message.str();
  return out;
}

int delete_machine_of(const Session& s, const Host& host, const RemoveHostArgs& args, std::istream& answers) {
  const auto& claim = *host.spec.consumer_ref;
  const auto machine = s.client.get<Machine>(s.name_space, claim.name.view());
  if (!machine && machine.error().code != reconcile::Code::not_found) return s.fail(machine.error());
  if (!machine || !belongs_to(host, **machine))
    return s.fail("the Machine of host/" + args.host + " is gone, and it may still run pods: see its condition Orphaned", exit_code::no);
  if (!args.is_forced && verdict_of(**machine).causes.has(MachineCause::agent_silent))
    return s.fail("nothing was changed: host/" + args.host + " doesn't answer, and may still run pods, which would then run twice. " +
                      "Make sure that it is off, and add --force",
                  exit_code::no);
  s.out << "machine/" << claim.name.view() << " of the Cluster " << (*machine)->spec.cluster_name.view()
        << " is drained and deleted. The server is wiped, and its local volumes are given up.\n"
        << ((*machine)->metadata.controller() ? "Its set keeps its size, and takes a free Host instead.\n" : "") << std::flush;
  if (!args.confirmed && !s.client.is_dry_run() && !(*machine)->metadata.deleting() && !confirms_by_name(s, "host", args.host, answers))
    return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  const auto remove = [&](Json options) {
    options["preconditions"]["uid"] = (*machine)->metadata.uid.view();
    return delete_object(s.client, reconcile::resource_of<Machine>, s.name_space, claim.name.str(), options);
  };
  // A Machine that is protected leaves no maintenance behind.
  auto done = remove({{"dryRun", Json::array({"All"})}});
  if (done && s.client.is_dry_run()) return exit_code::good;
  if (done) done = keep_host_from_claims(s, host);
  if (done) done = remove(Json::object());
  if (!done) return s.fail(done.error());
  return GroundWatch(s, args.timeout).until([&] { return look_at_removal(s, args.host); });
}

}  // namespace

int run_remove_host(const Session& s, const RemoveHostArgs& args, std::istream& answers) {
  auto host = s.client.get<Host>(s.name_space, args.host);
  if (!host) return s.fail(host.error());
  if (!(*host)->spec.consumer_ref) {
    s.out << "host/" << args.host << " is free. Its history and its identity are lost.\n" << std::flush;
    if (!args.confirmed && !s.client.is_dry_run() && !confirms_by_name(s, "host", args.host, answers))
      return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  } else {
    if (const int code = delete_machine_of(s, **host, args, answers); code != exit_code::good) return code;
    host = s.client.get<Host>(s.name_space, args.host);
    if (!host) return s.fail(host.error());
  }
  if (const auto* wiped = reconcile::find_condition((*host)->status.conditions, v1alpha1::condition::wiped);
      !args.is_forced && wiped != nullptr && wiped->status == reconcile::ConditionStatus::false_)
    return s.fail("host/" + args.host + " stays, because it isn't wiped: " + plain(wiped->message.str()) +
                      ". To delete it with what is on its disks, add --force",
                  exit_code::no);
  // At the version that was read: a Machine may be claiming it.
  const Json unchanged{{"preconditions", {{"resourceVersion", (*host)->metadata.resource_version.view()}}}};
  if (const auto gone = s.client.is_dry_run() ? Result<void>()
                                              : delete_object(s.client, reconcile::resource_of<Host>, s.name_space, args.host, unchanged);
      !gone)
    return s.fail(gone.error());
  s.out << "host/" << args.host << " deleted" << (s.client.is_dry_run() ? " (dry run)" : "") << "\n";
  s.err << "note: take it out of your inventory, or the next import brings it back\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
