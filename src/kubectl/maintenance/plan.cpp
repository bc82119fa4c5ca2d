#include "src/kubectl/maintenance/plan.hpp"

#include <set>

#include "apis/v1alpha1/kubeadm.hpp"
#include "controllers/common/maintenances.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/plain.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::MergePatch, reconcile::Ref, reconcile::Result;
using Maintenances = std::vector<api::Maintenance>;

std::string title_of_host(const api::Host& host) { return "host/" + host.metadata.name.str(); }

std::string maintenances_text(const Maintenances& all) {
  std::vector<std::string> out;
  for (const auto& one : all) {
    const auto& who = one.owner.empty() ? one.started_by : one.owner;
    out.push_back("'" + plain(one.reason.str()) + "'" + (who.empty() ? "" : " by " + plain(who.str())));
  }
  return join_with(out, ", ");
}

std::string patch_of_host(MergePatch changes, const api::Host& host) {
  return changes.set({"metadata", "uid"}, host.metadata.uid).set({"metadata", "resourceVersion"}, host.metadata.resource_version).json();
}

Result<MaintenanceWrite> plan_start(const api::Host& host, const MaintenanceRequest& r) {
  const auto& args = r.args;
  if (const auto why = why_not_drainable(host, args); !why.empty() && !args.hosts.empty()) return fail(Code::invalid, why);
  auto others = maintenances_of(host);
  if (const auto same = std::ranges::find(others, reconcile::Text(args.reason), &api::Maintenance::reason); same != others.end()) {
    if (!(same->started_by == r.user) || !(same->owner == args.owner))
      return fail(Code::invalid, title_of_host(host) + " is in the maintenance " + maintenances_text({*same}) +
                                     " already, whose end would end yours, too: give another --reason");
    others.erase(same);
  }
  const bool is_stored = r.time != reconcile::WallTime{};
  MergePatch changes;
  put_maintenance(
      changes, host,
      {.reason = args.reason, .owner = args.owner, .drain = args.drain, .started_by = is_stored ? r.user : "", .request_time = r.time});
  return MaintenanceWrite{patch_of_host(std::move(changes), host),
                          title_of_host(host) + " goes into maintenance" + (others.empty() ? "" : ", beside " + maintenances_text(others))};
}

// Without the mark of a node that was given back, a Machine would claim and wipe it. Another user's maintenance is ended only by whoever
// names both its Host and its reason.
bool is_ended_by(const api::Maintenance& one, const MaintenanceRequest& r) {
  const auto& reason = r.args.reason;
  if (one.reason == api::kubeadm::given_back || (!reason.empty() && !(one.reason == reason))) return false;
  return one.started_by.empty() || one.started_by == r.user || (!reason.empty() && !r.args.hosts.empty());
}

std::set<std::string> reasons_ended_by(const api::Host& host, const MaintenanceRequest& r) {
  std::set<std::string> out;
  for (const auto& one : maintenances_of(host))
    if (is_ended_by(one, r)) out.insert("'" + plain(one.reason.str()) + "'");
  return out;
}
std::string which_reason(const std::set<std::string>& reasons) {
  return "give --reason with one of " + join_with({reasons.begin(), reasons.end()}, ", ");
}

std::string why_not_ended(const api::Host& host) {
  const auto all = maintenances_of(host);
  if (all.size() == 1 && has_maintenance(host, api::kubeadm::given_back))
    return title_of_host(host) + " stays in maintenance, because " + std::string(api::kubeadm::given_back) +
           ". A Machine would claim and wipe it";
  return title_of_host(host) + " is in maintenance for " + maintenances_text(all) +
         ". To end that of another user, name the Host and give its --reason";
}

Result<MaintenanceWrite> plan_end(const api::Host& host, const MaintenanceRequest& r) {
  const auto title = title_of_host(host);
  if (const auto reasons = reasons_ended_by(host, r); reasons.size() > 1)
    return fail(Code::invalid, title + " is in several maintenances: " + which_reason(reasons));
  auto others = maintenances_of(host);
  if (others.empty()) return MaintenanceWrite{"", title + " wasn't in maintenance"};
  const auto at = std::ranges::find_if(others, [&](const auto& one) { return is_ended_by(one, r); });
  if (at == others.end()) return MaintenanceWrite{"", title + " stays in maintenance for " + maintenances_text(others)};
  const auto ended = *at;  // NOLINT(performance-unnecessary-copy-initialization): the original is erased
  others.erase(at);
  MergePatch changes;
  remove_maintenance(changes, host, ended);
  return MaintenanceWrite{patch_of_host(std::move(changes), host),
                          title + " leaves the maintenance " + maintenances_text({ended}) +
                              (others.empty() ? "" : ", and stays in maintenance for " + maintenances_text(others))};
}

// A rack may have hosts that somebody else is still working on. But a command that would leave all as it is, or a Host that it names
// without a reason, has failed.
Result<void> check_end(const std::vector<Ref<api::Host>>& hosts, const MaintenanceRequest& r) {
  std::set<std::string> reasons;
  const api::Host* left = nullptr;
  for (const auto& host : hosts) {
    auto its = reasons_ended_by(*host, r);
    if (its.empty() && is_in_maintenance(*host) && left == nullptr) left = host.get();
    reasons.merge(its);
  }
  const bool names_hosts = !r.args.hosts.empty();
  if (left != nullptr && (reasons.empty() || (names_hosts && r.args.reason.empty()))) return fail(Code::invalid, why_not_ended(*left));
  if (reasons.empty() && !r.args.reason.empty()) return fail(Code::invalid, "none of these Hosts is in maintenance for that reason");
  if (reasons.size() > 1 && !names_hosts) return fail(Code::invalid, which_reason(reasons));
  return {};
}

Result<std::vector<Ref<api::Host>>> named_or_in_rack(const std::vector<Ref<api::Host>>& all, const MaintenanceArgs& args) {
  std::vector<Ref<api::Host>> out;
  std::set<std::string> missing(args.hosts.begin(), args.hosts.end()), racks;
  for (const auto& host : all) {
    const auto domain = api::failure_domain(host->spec.hardware);
    if (!args.hosts.empty() && missing.erase(host->metadata.name.str()) == 0) continue;
    if (!args.rack.empty() && !(host->spec.hardware.rack == args.rack) && (host->spec.hardware.rack.empty() || domain != args.rack))
      continue;
    racks.insert(domain);
    out.push_back(host);
  }
  if (!missing.empty()) return fail(Code::invalid, "there is no Host " + *missing.begin());
  if (out.empty()) return fail(Code::invalid, "no Host matches");
  if (!args.rack.empty() && racks.size() > 1)
    return fail(Code::invalid, "--rack: give one of " + join_with({racks.begin(), racks.end()}, ", "));
  return out;
}

}  // namespace

Result<std::vector<Ref<api::Host>>> hosts_to_maintain(const std::vector<Ref<api::Host>>& listed, const MaintenanceRequest& request) {
  auto hosts = named_or_in_rack(listed, request.args);
  if (!hosts) return hosts;
  if (const auto checked = request.args.starts ? Result<void>() : check_end(*hosts, request); !checked) return fail(checked.error());
  for (const auto& host : *hosts)
    if (const auto planned = plan_maintenance(*host, request); !planned) return fail(planned.error());
  return hosts;
}

Result<MaintenanceWrite> plan_maintenance(const api::Host& host, const MaintenanceRequest& request) {
  return request.args.starts ? plan_start(host, request) : plan_end(host, request);
}

std::string why_not_drainable(const api::Host& host, const MaintenanceArgs& args) {
  if (!args.starts || !args.drain || !has_maintenance(host, api::kubeadm::given_back)) return {};
  return title_of_host(host) + " can't be drained by endstate, because " + std::string(api::kubeadm::given_back) +
         ": use kubectl drain in its cluster";
}

}  // namespace endstate::kubectl
