#include "src/kubectl/reset/plan.hpp"

#include <algorithm>
#include <set>

#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/restore/saved_state.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

bool has_meta_data(const RemoteJob& server) { return fact_of(server.facts, "depth") == "cluster"; }

std::string loss_of(const RemoteJob& server) {
  const auto depth = fact_of(server.facts, "depth");
  const auto listed = [&](const char* fact) { return join_with(split_at(fact_of(server.facts, fact), '\n'), ", "); };
  const auto packages = listed("packages"), volumes = listed("volumes");
  if (depth.empty()) return "has nothing of endstate";
  if (depth == "agent") return packages.empty() ? "loses the agent" : "loses the agent, and goes on running as a node of kubeadm";
  return "loses the agent" + (packages.empty() ? "" : ", all pods, and the packages " + packages) +
         (depth == "cluster" ? "; the meta cluster's etcd and keys" : "") + (volumes.empty() ? "" : "; the volumes " + volumes);
}

class ResetPlanner {
 public:
  ResetPlanner(const std::vector<RemoteJob>& servers, const AskedMeta& meta, bool force) : servers_(servers), meta_(meta), force_(force) {}

  ResetPlan run() {
    out_.ends_meta = std::ranges::any_of(servers_, [&](const RemoteJob& one) { return has_meta_data(one) && may_be_node(one); });
    for (const auto& server : servers_) judge(server);
    if (out_.ends_meta) judge_meta();
    return out_;
  }

 private:
  // A former member may still have its data.
  bool may_be_node(const RemoteJob& server) const {
    return meta_.nodes.empty() || std::ranges::any_of(meta_.nodes, [&](const Json& node) { return is_node(server, node); });
  }
  static bool is_node(const RemoteJob& server, const Json& node) { return dig_text(node, "metadata.name") == server.name; }
  const Json* host_of(const RemoteJob& server) const {
    const auto found = std::ranges::find(meta_.hosts, fact_of(server.facts, "uid"), identity_in);
    return found == meta_.hosts.end() ? nullptr : &*found;
  }

  void judge(const RemoteJob& server) {
    const auto refuse = [&](const std::string& why) { out_.refusals.push_back(server.name + ": " + why); };
    if (!server.failure.empty()) return refuse(server.failure + ". To leave it out, name the other servers");
    out_.lines.push_back(server.name + " " + loss_of(server));
    const auto enrolled_as = fact_of(server.facts, "host");
    if (!enrolled_as.empty() && enrolled_as != server.name) return refuse("the server at " + server.address + " is Host " + enrolled_as);
    if (fact_of(server.facts, "uid").empty()) return;
    const auto* host = host_of(server);
    if (host == nullptr) {
      if (force_ || server.facts.contains("begun")) return;
      return refuse((meta_.silence.empty() ? "the meta cluster that was asked doesn't know it" : "no meta cluster can be asked about it") +
                    std::string(". If nothing depends on it, add --force"));
    }
    if (out_.ends_meta) return;
    if (const auto machine = dig_text(*host, "spec.consumerRef.name"); !machine.empty())
      return refuse("Machine " + dig_text(*host, "metadata.namespace") + "/" + machine +
                    " runs on it. Remove that from its cluster first, or give an adopted node back with `adopt --undo`");
    out_.hosts.push_back(*host);
  }

  void judge_meta() {
    std::set<std::string> endpoints;
    for (const auto& server : servers_)
      if (auto endpoint = fact_of(server.facts, "endpoint"); !endpoint.empty()) endpoints.insert(std::move(endpoint));
    if (endpoints.size() > 1)
      out_.refusals.push_back("the servers are members of several meta clusters, at " +
                              join_with({endpoints.begin(), endpoints.end()}, " and ") + ": name those of one");
    for (const auto& cluster : meta_.clusters)
      if (!is_of_bootstrap(cluster))
        out_.refusals.push_back(reference_to(cluster).str() + " depends on the meta cluster: delete it first, and wait until it is gone");
    for (const auto& node : meta_.nodes) {
      const auto its = std::ranges::find_if(servers_, [&](const RemoteJob& server) { return is_node(server, node); });
      if (its != servers_.end() && fact_of(its->facts, "depth") != "agent") continue;
      const bool is_dead = dig_text(dig_condition(node, "Ready"), "status") != "True";
      if (!is_dead || !force_)
        out_.refusals.push_back("the meta cluster is reset only as a whole, and its node " + dig_text(node, "metadata.name") +
                                " would stay" + (is_dead ? ". If that server is lost, add --force" : ""));
    }
    const auto left = std::ranges::count_if(meta_.hosts, [&](const Json& host) {
      return std::ranges::none_of(servers_, [&](const RemoteJob& server) { return server.name == dig_text(host, "metadata.name"); });
    });
    out_.lines.push_back("The meta cluster ends, with all its objects" +
                         (left == 0 ? "" : ". " + counted(left, "Host") + " that you don't name can then be reset only with --force"));
  }

  const std::vector<RemoteJob>& servers_;
  const AskedMeta& meta_;
  const bool force_;
  ResetPlan out_;
};

}  // namespace

ResetPlan plan_reset(const std::vector<RemoteJob>& servers, const AskedMeta& meta, bool force) {
  return ResetPlanner(servers, meta, force).run();
}

}  // namespace endstate::kubectl
