#include "src/agent/kubeadm/etcd_members.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::agent {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result, reconcile::text_at, reconcile::value_at;

struct ListedMember {
  std::string id, name, client_url;
  bool is_own = false;
};

nlohmann::json answer_of(const Result<std::string>& text) {
  constexpr int deepest = 64;
  return reconcile::parse_untrusted(text.value_or("null"), deepest);
}

// Fails if this host's own member has answered.
Result<std::vector<ListedMember>> members_at(const EtcdCalls& calls, const std::string& url, const std::string& own_peer_url) {
  const auto list = answer_of(calls.etcd(url + "/v3/cluster/member/list", R"({"linearizable":true})"));
  std::vector<ListedMember> out;
  for (const auto& member : value_at(list, "/members")) {
    const auto &peers = value_at(member, "/peerURLs"), &clients = value_at(member, "/clientURLs");
    const bool has_client = clients.is_array() && !clients.empty() && clients[0].is_string();
    out.push_back({text_at(member, "ID"), text_at(member, "name"), has_client ? clients[0].get<std::string>() : "",
                   std::find(peers.begin(), peers.end(), own_peer_url) != peers.end()});
  }
  const auto asked = std::ranges::find(out, text_at(value_at(list, "/header"), "member_id"), &ListedMember::id);
  if (asked == out.end() || asked->is_own) return fail(Code::unavailable, "no other member of etcd is healthy");
  return out;
}

// An API server that doesn't answer says nothing about a Node.
bool is_lost(const EtcdCalls& calls, const ListedMember& member) {
  if (member.name.empty()) return true;
  return !calls.etcd(member.client_url + "/version", "") &&
         text_at(answer_of(calls.api("/api/v1/nodes/" + member.name)), "reason") == "NotFound";
}

Result<void> remove_at(const EtcdCalls& calls, const std::string& url, std::vector<ListedMember> members, const std::string& own_peer_url) {
  std::ranges::stable_sort(members, {}, &ListedMember::is_own);
  for (const auto& member : members)
    if (member.is_own || is_lost(calls, member))
      if (const auto removed = calls.etcd(url + "/v3/cluster/member/remove", nlohmann::json{{"ID", member.id}}.dump()); !removed)
        return fail(Code::unavailable, "etcd doesn't remove the member " + member.name + ": " + removed.error().message);
  const auto left = members_at(calls, url, own_peer_url);
  if (!left) return fail(left.error());
  if (std::ranges::any_of(*left, &ListedMember::is_own)) return fail(Code::unavailable, "etcd still lists a member at " + own_peer_url);
  return {};
}

}  // namespace

Result<void> remove_from_etcd(const EtcdCalls& calls, const std::string& own_peer_url) {
  if (!own_peer_url.starts_with("https://")) return fail(Code::invalid, "'" + own_peer_url + "' is no peer URL of etcd");
  const auto listed = calls.api("/api/v1/namespaces/kube-system/pods?labelSelector=component%3Detcd");
  if (!listed) return fail(listed.error());
  const auto pods = answer_of(listed);
  for (const auto& pod : value_at(pods, "/items")) {
    const auto urls = text_at(value_at(pod, "/metadata/annotations"), "kubeadm.kubernetes.io/etcd.advertise-client-urls");
    const auto url = urls.substr(0, urls.find(','));
    if (!url.starts_with("https://") || !calls.etcd(url + "/health", "")) continue;
    if (auto members = members_at(calls, url, own_peer_url)) return remove_at(calls, url, std::move(*members), own_peer_url);
  }
  return fail(Code::unavailable, "no other member of etcd is healthy");
}

}  // namespace endstate::agent
