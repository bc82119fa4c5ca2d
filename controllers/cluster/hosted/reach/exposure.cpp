#include "controllers/cluster/hosted/reach/exposure.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/exposure.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/reach/endpoint.hpp"
#include "controllers/cluster/hosted/reach/exposure_facts.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
using api::ExposureType;

constexpr std::chrono::seconds look_at_move{10};  // no watch of this loop reports what hosts do

std::string refusal_by_flags(const api::Exposure& exposure, const HostedNetwork& network) {
  const auto type = std::string(reconcile::name_of(exposure.type));
  if (std::find(network.exposure_types.begin(), network.exposure_types.end(), type) == network.exposure_types.end())
    return "the type " + type +
           " isn't allowed here: choose another one, or have it added to the chart's value hostedControlPlanes.exposure.types";
  for (const auto& [key, value] : exposure.annotations)
    if (!allows_annotation(network, key.view()))
      return "the annotation " + key.str() +
             " isn't allowed here: remove it, or have it added to the chart's value hostedControlPlanes.exposure.annotations";
  return {};
}

// The API server's messages are those of pkg/registry/core/service/portallocator.
std::string advice_for(const std::string& refusal) {
  if (refusal.find("already allocated") != std::string::npos)
    return "another Service has this node port: choose a free one in controlPlane.endpoint.port or controlPlane.tunnel.port. ";
  if (refusal.find("not in the valid range") != std::string::npos)
    return "this is no node port of the meta cluster: choose one of its range in controlPlane.endpoint.port or controlPlane.tunnel.port. ";
  return "the meta cluster refuses its Service: correct controlPlane.exposure, or ask an administrator. ";
}

class ExposurePlanner {
 public:
  ExposurePlanner(const HostedInput& in, const Site& site) : in_(in), site_(site) {}

  ExposurePlan run() {
    const bool usable = !site_.exposure || expose(*site_.exposure);
    if (usable && site_.offered) follow_hosts();
    return std::move(out_);
  }

 private:
  void problem(std::string_view reason, const std::string& service, std::string message, bool serious) {
    if (!out_.problem) out_.problem = HostedProblem{reason, "Service", site_.name_space + "/" + service, std::move(message), serious};
  }

  // Returns whether the Service exists and has an address.
  bool expose(const api::Exposure& exposure) {
    const auto name = exposure_name(site_, exposure.type);
    const auto* there = find_exposure(in_.facts, site_, exposure.type);
    const bool serious = !there && !site_.created;  // a running cluster works as it did before the edit
    if (const auto why = refusal_by_flags(exposure, in_.facts.network); !why.empty())
      problem(api::reason::exposure_refused, name, "controlPlane.exposure: " + why, serious);
    else
      out_.service = exposure_service(site_, exposure, there);
    for (const auto& w : in_.facts.refused_writes)
      if (w.resource == reconcile::kind_of<reconcile::Service>.resource && w.name == name)
        problem(api::reason::exposure_refused, name, "controlPlane.exposure: " + advice_for(w.message) + w.message, serious);
    if (exposure.type == ExposureType::node_port || !in_.facts.balancer.empty()) return there != nullptr;
    wait_for_balancer(name, there);
    return false;
  }
  void wait_for_balancer(const std::string& name, const ChildObject* there) {
    out_.waiting = "the load balancer of Service " + name + " has no address. `kubectl describe service -n " + site_.name_space + " " +
                   name +
                   "` may say why. If the meta cluster has no load balancer (a cloud's, or MetalLB), install one, or use the exposure "
                   "NodePort with an endpoint";
    if (!there) return;
    const auto left = there->metadata.creation_timestamp.value_or(in_.now) + balancer_limit - in_.now;
    if (left > std::chrono::seconds::zero())
      out_.again = std::chrono::ceil<std::chrono::seconds>(left);
    else
      problem(api::reason::waiting_for_load_balancer, name, out_.waiting, site_.awaits_balancer);
  }

  void follow_hosts() {
    const auto former = former_exposures(in_.facts, site_);
    const auto& recorded = in_.cluster.status.control_plane.endpoint;
    const bool arrived = recorded && recorded->host == site_.client_endpoint() && api::port(*recorded) == site_.port;
    if (arrived && former.empty()) return;
    out_.again = look_at_move;
    // No host can have joined a control plane that has no API server.
    const auto hosts = find_workload(in_.facts, site_, ControlPlanePart::api_server) ? hosts_moved(in_, site_) : HostsMoved{};
    if (!hosts) return;
    if (arrived && hosts->waiting == 0 && !former.front()->metadata.deleting()) out_.unused = former.front();
    if (hosts->refusing == 0 || out_.problem) return;
    out_.problem = HostedProblem{api::reason::endpoint_not_reached, "Cluster", site_.name,
                                 std::to_string(hosts->refusing) + " of the hosts can't use " + site_.server_url(site_.client_endpoint()) +
                                     ", e.g. " + hosts->example +
                                     ": let them reach it, or correct controlPlane.endpoint and controlPlane.exposure. They keep the "
                                     "former endpoint" +
                                     (former.empty() ? "" : ", and Service " + former.front()->metadata.name.str() + " stays for them"),
                                 false};
  }

  const HostedInput& in_;
  const Site& site_;
  ExposurePlan out_;
};

}  // namespace

ExposurePlan plan_exposure(const HostedInput& in, const Site& site) { return ExposurePlanner(in, site).run(); }

}  // namespace endstate::cluster
