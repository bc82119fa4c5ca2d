#include "src/kubectl/kubeadm/lost_members.hpp"

#include "controllers/model/members.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/kubeadm/members.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

template <class Value>
Result<void> unless_gone(const Result<Value>& done) {
  return done || done.error().code == Code::not_found ? Result<void>() : fail(done.error());
}

Result<void> delete_at_once(Client& client, const reconcile::Resource& resource, const std::string& name_space, const std::string& name) {
  return then(
      unless_gone(patch_json(client, resource, name_space, name, annotating("endstate.dev/confirm-delete", "true"))),
      [&] {
        return unless_gone(client.send({.verb = reconcile::Verb::remove, .resource = &resource, .name_space = name_space, .name = name}));
      },
      [&] {
        return unless_gone(patch_json(client, resource, name_space, name, {{"metadata", {{"finalizers", nullptr}}}}));
      });
}

}  // namespace

Result<Json> forget_lost_members(const Session& s, Client& there, const api::Cluster& cluster, const RevivedServer& server) {
  const auto machines = s.client.list<api::Machine>(s.name_space);
  if (!machines) return fail(machines.error());
  Json spec{{"address", server.address}};
  for (const auto& m : *machines) {
    if (!is_member(*m, &cluster) || m->metadata.creation_timestamp >= server.time || !m->status.host_ref) continue;
    const auto& [name, uid] = *m->status.host_ref;
    const auto host = get_json(s.client, resource_of<api::Host>, s.name_space, name.str());
    if (!host) return host;
    const bool is_reused = dig_text(*host, "spec.address") == server.address;
    if (is_reused) spec = dig(*host, "spec");
    const Json maintenance{
        {"spec", {{"maintenance", {{"reason", "a lost member of Cluster " + cluster.metadata.name.str() + ": reinstall it"}}}}}};
    const auto done = then(
        unless_gone(patch_json(s.client, resource_of<api::Host>, s.name_space, name.str(), maintenance)),
        [&] { return is_reused ? delete_at_once(s.client, resource_of<api::Host>, s.name_space, name.str()) : Result<void>(); },
        [&] { return delete_at_once(s.client, resource_of<api::Machine>, s.name_space, m->metadata.name.str()); },
        [&] {
          return unless_gone(
              there.send({.verb = reconcile::Verb::remove, .resource = &resource_of<api::HostAssignment>, .name = uid.str()}));
        });
    if (!done) return fail(done.error());
    s.out << "machine/" << m->metadata.name.view() << " deleted" << (is_reused ? "" : ", and its Host " + name.str() + " is in maintenance")
          << std::endl;
  }
  for (const char* field : {"consumerRef", "maintenance"}) spec.erase(field);
  return Result<Json>(tl::in_place, std::move(spec));
}

Result<void> offer_server(const Session& s, Client& there, const api::Cluster& cluster, const RevivedServer& server, const Json& spec) {
  const auto node = get_json(there, core_resource::node, "", server.node);
  if (!node) return fail(node.error());
  if (node->is_null()) return fail(Code::conflict, "the Node " + server.node + " hasn't registered");
  auto host = reserving(member_set_of(cluster.spec.control_plane).str(), *node);
  auto done = patch_json(s.client, resource_of<api::Host>, s.name_space, server.host, host);
  if (!done && done.error().code == Code::not_found) {
    host.merge_patch({{"apiVersion", "endstate.dev/v1alpha1"},
                      {"kind", "Host"},
                      {"metadata", {{"name", server.host}, {"namespace", s.name_space}}},
                      {"spec", spec}});
    if (server.host != server.node) host["spec"]["nodeName"] = server.node;
    done = create_json(s.client, resource_of<api::Host>, host);
  }
  return done ? Result<void>() : fail(done.error());
}

}  // namespace endstate::kubectl
