#include "src/kubectl/restore/hosts.hpp"

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "reconcile/kube/core.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/enrolment/enrol.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/restore/expectation.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::fail, reconcile::resource_of;
using v1alpha1::HostAssignment, v1alpha1::identity_of;

constexpr std::chrono::minutes wait_for_next_host{2};
constexpr std::size_t hosts_at_once = 50;  // each restarts its kubelet

struct HostMove {
  Ref<v1alpha1::Host> host;  // as it was saved
  std::string request{};     // for a token; empty: none was made yet
  bool has_token = false;
  reconcile::MonoTime deadline{};
};

class HostReturn {
 public:
  HostReturn(const Session& s, const SavedState& state, std::string cluster, const NewHome& home, Client& there)
      : s_(s), state_(state), cluster_(std::move(cluster)), home_(home), there_(there), began_(s.client.now()) {}

  Result<std::vector<std::string>> run() {
    if (const auto read = read_saved(); !read) return fail(read.error());
    if (const auto read = read_assignments(); !read) return fail(read.error());
    if (const auto moved = move_hosts(); !moved) return fail(moved.error());
    if (const auto resumed = resume(); !resumed) return fail(resumed.error());
    return std::move(left_);
  }

 private:
  bool is_here(const Json& object) const {
    return dig_text(object, "metadata.namespace") == s_.name_space && dig_text(object, "spec.clusterName") == cluster_;
  }
  template <class T>
  Result<std::vector<Ref<T>>> saved() const {
    std::vector<Ref<T>> out;
    const auto own = s_.name_space + "/" + cluster_;
    for (const auto& entry : state_.entries(resource_of<T>.kind)) {
      if (entry.cluster != own) continue;
      auto object = s_.client.read<T>(entry.text);
      if (!object) return fail(object.error());
      out.push_back(std::move(*object));
    }
    return out;
  }
  Result<void> read_saved() {
    auto machines = saved<v1alpha1::Machine>();
    const auto hosts = machines ? saved<v1alpha1::Host>() : fail(machines.error());
    if (!hosts) return fail(hosts.error());
    machines_ = std::move(*machines);
    for (const auto& host : *hosts)
      if (is_enrolled(*host)) waiting_.push_back({host});
    return {};
  }
  Result<void> read_assignments() {
    const auto all = there_.list<HostAssignment>("");
    if (!all) return fail(all.error());
    assignments_.clear();
    for (const auto& one : *all) assignments_[one->metadata.name] = one;
    return {};
  }

  // ---- the new enrolment ----

  Result<void> put_home(const HostMove& move, const Json& text) {
    const auto done = patch_json(there_, resource_of<HostAssignment>, "", identity_of(move.host->metadata).str(),
                                 annotating(v1alpha1::annotation::home, text));
    if (!done && done.error().code != reconcile::Code::not_found) return fail(done.error());
    return {};
  }
  // Returns whether it has enrolled.
  Result<bool> advance(HostMove& move) {
    const auto host = s_.client.get<v1alpha1::Host>(s_.name_space, move.host->metadata.name.view());
    if (!host) return host.error().code == reconcile::Code::not_found ? Result<bool>(true) : fail(host.error());
    if ((*host)->status.identity.value_or(0) > move.host->status.identity.value_or(0)) return true;
    if (move.request.empty()) {
      move.request = reconcile::format_rfc3339_micro(s_.client.now());
      move.deadline = s_.client.mono() + wait_for_next_host;
      const auto asked = patch_json(s_.client, resource_of<v1alpha1::Host>, s_.name_space, (*host)->metadata.name.str(),
                                    Json::parse(request_token(**host, move.request)));
      if (!asked) return fail(asked.error());
    }
    if (move.has_token) return false;
    const auto secret =
        s_.client.get<reconcile::SecretData>(s_.name_space, v1alpha1::enrolment::token_secret(identity_of((*host)->metadata)));
    const auto token = secret ? token_for(**secret, move.request) : std::nullopt;
    if (!token) return false;
    if (const auto put = put_home(move, enrolment_text(**host, *token, home_.address, home_.credentials, home_.ca).value()); !put)
      return fail(put.error());
    move.has_token = true;
    return false;
  }
  Result<void> move_hosts() {
    std::vector<reconcile::Text> late;
    const auto all = std::ssize(waiting_);
    while (!waiting_.empty()) {
      for (std::size_t i = 0; i < std::min(waiting_.size(), hosts_at_once);) {
        auto& move = waiting_[i];
        const auto moved = advance(move);
        if (!moved) return fail(moved.error());
        if (!*moved && s_.client.mono() < move.deadline) {
          ++i;
          continue;
        }
        // The token of one that is late stays: it may still come back while that is valid.
        if (!*moved) late.push_back(move.host->metadata.name);
        if (auto cleared = *moved ? put_home(move, nullptr) : Result<void>(); !cleared) return cleared;
        waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(i));
      }
      if (!waiting_.empty()) s_.client.sleep(std::chrono::seconds(1));
    }
    s_.out << "Cluster " << cluster_ << ": " << all - std::ssize(late) << " of " << counted(all, "host") << " enrolled here" << std::endl;
    if (!late.empty())
      left_.push_back(late_hosts + some_of(late, 10) +
                      ". Run this again when they are up; an older agent needs `kubectl endstate enrol HOST --ssh`");
    return {};
  }

  // ---- the sets ----

  // An agent renews its Lease once a minute.
  Result<std::set<std::string>> heard_hosts() {
    const auto leases = there_.list<reconcile::Lease>(v1alpha1::system_namespace);
    if (!leases) return fail(leases.error());
    std::set<std::string> out;
    for (const auto& lease : *leases)
      if (lease->spec.renew_time.time >= began_) out.insert(lease->metadata.name.str());
    return out;
  }
  // Returns why each set, or Machine without one, must stay paused.
  std::map<StateReference, std::string> differences(const std::set<std::string>& heard) const {
    std::map<StateReference, std::string> out;
    for (const auto& m : machines_) {
      const auto host = m->status.host_ref ? m->status.host_ref->uid : reconcile::Text();
      const auto assignment = assignments_.find(host);
      const auto how = how_host_differs(*m, assignment == assignments_.end() ? nullptr : assignment->second.get(),
                                        heard.contains(v1alpha1::agent_lease_name(host.view())));
      const auto* set = m->metadata.controller();
      if (!how.empty())
        out.try_emplace({set ? "MachineSet" : "Machine", s_.name_space, (set ? set->name : m->metadata.name).str()},
                        "Machine " + m->metadata.name.str() + ": " + how);
    }
    return out;
  }
  // Several Clusters may share an API server.
  std::string stranger() const {
    for (const auto& [name, a] : assignments_)
      if (a->spec.state == v1alpha1::AssignmentState::active && !state_.machines().contains(a->spec.machine_uid.str()))
        return "the host " + a->spec.node_name.str() + " runs a Machine that the backup doesn't know";
    return {};
  }
  Result<std::map<StateReference, std::string>> await_reports() {
    for (const auto end = s_.client.mono() + wait_for_next_host;; s_.client.sleep(std::chrono::seconds(2))) {
      const auto heard = heard_hosts();
      if (!heard) return fail(heard.error());
      if (const auto read = read_assignments(); !read) return fail(read.error());
      auto out = differences(*heard);
      std::set<std::string> all;
      for (const auto& entry : assignments_) all.insert(v1alpha1::agent_lease_name(entry.first.view()));
      if (out == differences(all) || s_.client.mono() >= end) return out;
    }
  }
  Result<void> resume() {
    const auto held = await_reports();
    if (!held) return fail(held.error());
    const auto for_all = stranger();
    for (const char* kind : {"MachineSet", "Machine"}) {
      const auto all = list_json(s_.client, *state_resource(kind), s_.name_space);
      if (!all) return fail(all.error());
      for (const auto& object : *all) {
        const auto pause = is_here(object) ? annotation_in(object, v1alpha1::annotation::paused) : std::string();
        const auto own = reference_to(object);
        if (pause == paused_for_person) left_.push_back(own.str() + " stays paused: it was being changed");
        if (pause != paused_for_hosts) continue;
        const auto found = held->find(own);
        if (found != held->end() || !for_all.empty()) {
          left_.push_back(own.str() + " stays paused: " + (found != held->end() ? found->second : for_all));
          continue;
        }
        const auto done =
            patch_json(s_.client, *state_resource(kind), own.name_space, own.name, annotating(v1alpha1::annotation::paused, nullptr));
        if (!done) return fail(done.error());
        s_.out << own.str() << " is resumed" << std::endl;
      }
    }
    return {};
  }

  const Session& s_;
  const SavedState& state_;
  const std::string cluster_;
  const NewHome& home_;
  Client& there_;
  const reconcile::WallTime began_;
  std::vector<Ref<v1alpha1::Machine>> machines_;  // as they were saved
  std::map<reconcile::Text, Ref<HostAssignment>> assignments_;
  std::vector<HostMove> waiting_;
  std::vector<std::string> left_;
};

}  // namespace

Result<reconcile::Credentials> admin_of(const Session& s, const Json& saved) {
  const auto cluster = s.client.read<v1alpha1::Cluster>(saved.dump());
  if (!cluster) return fail(cluster.error());
  const auto name = kubeconfig_secret(**cluster);
  if (!name) return fail(name.error());
  const auto text = read_secret_key(s.client, s.name_space, *name, "value");
  if (!text) return fail(text.error());
  return reconcile::parse_kubeconfig(*text, "", "", "Secret " + s.name_space + "/" + *name);
}

Result<std::vector<std::string>> take_back_hosts(const Session& session, const SavedState& state, const Json& cluster,
                                                 const NewHome& home) {
  const auto s = session.in(dig_text(cluster, "metadata.namespace"));
  const auto admin = admin_of(s, cluster);
  if (!admin) return fail(admin.error());
  Client there(*admin, {});
  return HostReturn(s, state, dig_text(cluster, "metadata.name"), home, there).run();
}

}  // namespace endstate::kubectl
