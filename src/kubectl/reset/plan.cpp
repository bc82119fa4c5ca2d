#include "src/kubectl/reset/plan.hpp"

#include <algorithm>
#include <set>

#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

bool has_meta_data(const RemoteJob& server) { return fact_of(server.facts, "depth") == "cluster"; }

std::string loss_of(const RemoteJob& server) {
  const auto depth = fact_of(server.facts, "depth");
  const auto listed = [&](const char* fact) { return join_with(split_at(fact_of(server.facts, fact), '\n'), ", "); };
  const auto packages = listed("packages"), volumes = listed("volumes");
  if (depth.empty()) return "has nothing of endstate";
  if (depth == "agent" && !packages.empty()) return "loses the agent, and goes on running as a node of kubeadm";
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

  // A server that has lost its identity, or whose agent has a kubeconfig instead, may still be a node.
  bool is_unused(const RemoteJob& server) const {
    if (!fact_of(server.facts, "uid").empty()) return false;
    if (!has_meta_data(server)) return fact_of(server.facts, "packages").empty();
    return !server.facts.contains("joined") || (!meta_.nodes.empty() && may_be_node(server));
  }
  bool would_stay(const std::string& name) const {
    const auto its = std::ranges::find(servers_, name, &RemoteJob::name);
    return its == servers_.end() || fact_of(its->facts, "depth") == "agent";
  }

  void judge(const RemoteJob& server) {
    const auto refuse = [&](const std::string& why) { out_.refusals.push_back(server.name + ": " + why); };
    if (!server.failure.empty()) return refuse(server.failure + ". To leave it out, name the other servers");
    out_.lines.push_back(server.name + " " + loss_of(server));
    if (server.facts.contains("packaged"))
      out_.lines.push_back(server.name + " keeps the Debian package endstate-agent, which is disabled");
    for (const auto& link : split_at(fact_of(server.facts, "links"), '\n'))
      refuse(link + " is a link, and its target may have files of others. If all of them may go, replace the link by a bind mount");
    const auto enrolled_as = fact_of(server.facts, "host");
    if (!enrolled_as.empty() && enrolled_as != server.name) return refuse("the server at " + server.address + " is Host " + enrolled_as);
    const auto* host = fact_of(server.facts, "uid").empty() ? nullptr : host_of(server);
    if (host == nullptr) {
      if (force_ || server.facts.contains("begun") || is_unused(server)) return;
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
    std::map<std::string, bool> lives;  // by the word of Kubernetes or of etcd
    for (const auto& node : meta_.nodes)
      lives[dig_text(node, "metadata.name")] = dig_text(dig_condition(node, "Ready"), "status") == "True";
    for (const auto& server : servers_)
      for (const auto& member : split_at(fact_of(server.facts, "members"), '\n')) lives[member] = true;
    for (const auto& [name, is_alive] : lives)
      if (would_stay(name) && (is_alive || !force_))
        out_.refusals.push_back("the meta cluster is reset only as a whole, and its node " + name + " would stay" +
                                (is_alive ? "" : ". If that server is lost, add --force"));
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
