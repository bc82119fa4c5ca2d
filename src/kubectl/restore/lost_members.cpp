#include "src/kubectl/restore/lost_members.hpp"

#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/common/maintenances.hpp"
#include "controllers/model/members.hpp"
#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/kubeadm/members.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/maintenances.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

constexpr std::string_view host_note = "endstate.dev/revived-host";

Result<void> unless_gone(const Result<Json>& done) {
  return done || done.error().code == Code::not_found ? Result<void>() : fail(done.error());
}

Result<void> delete_at_once(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name) {
  return then(
      unless_gone(patch_json(client, resource, name_space, name, annotating("endstate.dev/confirm-delete", "true"))),
      [&] { return delete_object(client, resource, name_space, name); },
      [&] {
        return unless_gone(patch_json(client, resource, name_space, name, {{"metadata", {{"finalizers", nullptr}}}}));
      });
}

// Returns the Host as it must be created, unless it exists. While it doesn't, the set keeps that in an annotation.
Result<Json> renewed_host(const Session& s, const std::string& set, const RevivedServer& server) {
  const auto host = get_json(s.client, resource_of<api::Host>, s.name_space, server.host);
  if (!host) return fail(host.error());
  const bool is_older = reconcile::parse_rfc3339(dig_text(*host, "metadata.creationTimestamp")).value_or(server.time) < server.time;
  if (is_older && (!server.has_agent || !dig(*host, "spec.consumerRef").is_null() || !maintenance_reasons_in(*host).empty())) {
    Json kept{{"metadata", {{"labels", dig(*host, "metadata.labels")}}}, {"spec", dig(*host, "spec")}};
    kept.merge_patch({{"metadata", {{"labels", {{api::label::cluster_name, nullptr}, {api::label::set_name, nullptr}}}}},
                      {"spec", {{"consumerRef", nullptr}, {"maintenance", nullptr}, {"maintenances", nullptr}}}});
    const auto done =
        then(unless_gone(patch_json(s.client, resource_of<api::MachineSet>, s.name_space, set, annotating(host_note, kept.dump()))),
             [&] { return delete_at_once(s.client, resource_of<api::Host>, s.name_space, server.host); });
    if (!done) return fail(done.error());
  }
  const auto noted = get_json(s.client, resource_of<api::MachineSet>, s.name_space, set);
  if (!noted) return fail(noted.error());
  auto out = parse_object(annotation_in(*noted, host_note));
  if (dig_text(out, "spec.address") != server.address) out = {{"spec", {{"address", server.address}}}};
  out.merge_patch(
      {{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "Host"}, {"metadata", {{"name", server.host}, {"namespace", s.name_space}}}});
  if (server.host != server.node) out["spec"]["nodeName"] = server.node;
  return Result<Json>(std::in_place, std::move(out));
}

Result<void> mark_lost_member(const Session& s, const std::string& name, const api::Cluster& cluster) {
  const auto host = s.client.get<api::Host>(s.name_space, name);
  if (!host) return host.error().code == Code::not_found ? Result<void>() : fail(host.error());
  reconcile::MergePatch changes;
  put_maintenance(changes, **host,
                  {.reason = "a lost member of Cluster " + cluster.metadata.name.str() + ": reinstall it", .drain = false});
  return unless_gone(patch_json(s.client, resource_of<api::Host>, s.name_space, name, Json::parse(changes.json())));
}

}  // namespace

Result<void> forget_lost_members(const Session& s, Client& there, const api::Cluster& cluster, const RevivedServer& server) {
  const auto machines = s.client.list<api::Machine>(s.name_space);
  if (!machines) return fail(machines.error());
  for (const auto& m : *machines) {
    if (!is_member(*m, &cluster) || m->metadata.creation_timestamp >= server.time || !m->status.host_ref) continue;
    const auto host = *m->status.host_ref;
    auto done = then(
        mark_lost_member(s, host.name.str(), cluster),
        [&] { return delete_at_once(s.client, resource_of<api::Machine>, s.name_space, m->metadata.name.str()); },
        [&] { return delete_object(there, resource_of<api::HostAssignment>, "", host.uid.str()); });
    if (!done) return done;
    s.out << "machine/" << m->metadata.name.view() << " deleted"
          << (host.name == server.host ? "" : ", and its Host " + host.name.str() + " is in maintenance") << std::endl;
  }
  return {};
}

Result<void> offer_server(const Session& s, Client& there, const api::Cluster& cluster, const RevivedServer& server) {
  const auto node = get_json(there, core_resource::node, "", server.node);
  if (!node) return fail(node.error());
  if (node->is_null()) return fail(Code::conflict, "the Node " + server.node + " hasn't registered");
  const auto set = member_set_of(cluster.spec.control_plane).str();
  auto host = renewed_host(s, set, server);
  if (!host) return fail(host.error());
  host->merge_patch(reserving(set, *node));
  auto done = create_json(s.client, resource_of<api::Host>, *host);
  if (!done && done.error().code == Code::exists)
    done = patch_json(s.client, resource_of<api::Host>, s.name_space, server.host, reserving(set, *node));
  if (done) done = patch_json(s.client, resource_of<api::MachineSet>, s.name_space, set, annotating(host_note, nullptr));
  return done ? Result<void>() : fail(done.error());
}

}  // namespace endstate::kubectl
