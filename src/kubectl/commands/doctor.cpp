#include "src/kubectl/commands/doctor.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/backups.hpp"
#include "reconcile/base/describe.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/text/problems.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;

constexpr int oldest_minor = 30;  // ValidatingAdmissionPolicy is stable since 1.30

class Doctor {
 public:
  explicit Doctor(const DoctorFacts& facts) : f_(facts) {}

  std::vector<Finding> run() {
    server();
    policies();
    clusters();
    for (const auto& c : f_.clusters) {
      backups(*c);
      encryption(*c);
    }
    problems();
    hosts();
    budgets();
    people();
    std::stable_sort(out_.begin(), out_.end(), [](const auto& a, const auto& b) { return a.severity < b.severity; });
    return std::move(out_);
  }

 private:
  void add(Severity severity, std::string what, std::string remedy) { out_.push_back({severity, std::move(what), std::move(remedy)}); }

  void server() {
    const auto dot = f_.server_version.find('.');
    int minor = 0;
    if (dot != std::string::npos)
      std::from_chars(f_.server_version.data() + dot + 1, f_.server_version.data() + f_.server_version.size(), minor);
    if (minor > 0 && minor < oldest_minor)
      add(Severity::danger,
          "the API server is " + f_.server_version + ": it knows no ValidatingAdmissionPolicy, so nothing in docs/security.md is enforced",
          "use Kubernetes 1.30 or newer");
  }

  void policies() {
    const auto has = [](const std::vector<PolicyFact>& all, const std::string& name) {
      return std::find_if(all.begin(), all.end(), [&](const auto& p) { return p.name == name; });
    };
    for (const auto& name : f_.expected) {
      const auto binding = has(f_.bindings, name);
      if (has(f_.policies, name) == f_.policies.end() || binding == f_.bindings.end())
        add(Severity::danger, "the admission policy " + name + " or its binding is missing: what it forbids can be done",
            "kubectl apply -f manifests/policies, or helm upgrade");
      else if (!binding->denies)
        add(Severity::danger, "the binding of the admission policy " + name + " doesn't deny", "set its validationActions to [Deny]");
    }
  }

  void clusters() {
    for (const auto& c : f_.clusters) {
      const auto name = c->metadata.key().str();
      if (connection_of(*c).empty() && !c->spec.control_plane.machine_set_ref)  // `bootstrap` makes one with members
        add(Severity::note, "Cluster " + name + " is the meta cluster itself: its Machines become Nodes of it",
            "if this isn't intended, delete it; the verb join-meta decides who may join the meta cluster (docs/security.md)");
      if (const auto& network = c->spec.cluster_network;
          network && (network->pods.cidr_blocks.size() > 1 || network->services.cidr_blocks.size() > 1))
        add(Severity::note, "Cluster " + name + " names two ranges, of which the first alone is used",
            "create another Cluster with one range");
    }
  }

  // A Cluster says that it has no backups only when it has run, and while an operator does.
  void backups(const api::Cluster& c) {
    const auto* proof = reconcile::find_condition(c.status.conditions, api::condition::backup_proven);
    const bool had_no_target = proof && proof->reason == api::reason::no_backup_target;
    const auto selects = [&](const auto& target) { return !target->metadata.deleting() && backup::selects(*target, c); };
    if (backup::needs_backups(c) && (f_.targets ? std::ranges::none_of(*f_.targets, selects) : had_no_target))
      add(Severity::danger, "Cluster " + c.metadata.key().str() + " has no backups: it would be lost with its disks",
          backup::how_to_get_backups(c));
    else if (proof && proof->reason == api::reason::backup_pending)
      add(Severity::note, "Cluster " + c.metadata.key().str() + " has no proven backup yet",
          "wait, or run: kubectl endstate backup now --drill");
  }

  // Of the fleet's problems, those that put data or the budgets at risk.
  void problems() {
    for (const auto& p : problems_of({.clusters = f_.clusters}, f_.now))
      if ((p.layer == ProblemLayer::backups && p.reason != api::reason::no_backup_target) || p.reason == api::reason::break_glass)
        add(Severity::danger, problem_line(p, f_.now), "see docs/runbook/" + plain(p.reason) + ".md");
  }

  void encryption(const api::Cluster& c) {
    const auto& plane = c.status.control_plane;
    const auto has_secrets = [](const auto& resources) { return std::ranges::count(resources, reconcile::Text("secrets")) > 0; };
    if (c.spec.control_plane.type != api::ControlPlaneType::hosted || plane.package_version.empty() ||
        (plane.encryption && has_secrets(plane.encryption->resources)))
      return;
    const auto what = "Cluster " + c.metadata.key().str() + " doesn't encrypt its Secrets: whoever gets a volume or a snapshot reads them";
    if (c.spec.control_plane.encryption)
      add(Severity::note, what, "nothing, if spec.controlPlane.encryption says what you want");
    else
      add(Severity::danger, what, "set spec.controlPlane.encryption to {}, or to {enabled: false} if that is intended (docs/access.md)");
  }

  void hosts() {
    std::size_t unnumbered = 0, unmarked = 0;
    for (const auto& h : f_.hosts) {
      const auto& ready = reconcile::find_condition(h->status.conditions, "Enrolled");
      unnumbered += ready && ready->status == api::ConditionStatus::true_ && h->status.identity.value_or(0) == 0;
      unmarked += h->spec.consumer_ref && !h->metadata.has_finalizer(api::finalizer::claimed);
    }
    if (unnumbered > 0)
      add(Severity::note,
          std::to_string(unnumbered) + " Hosts have certificates without a number: a stolen key of theirs is valid until they enrol again",
          "kubectl endstate enrol HOST, for each of them in time");
    if (unmarked > 0)
      add(Severity::note, std::to_string(unmarked) + " claimed Hosts lack the finalizer " + std::string(api::finalizer::claimed) + " yet",
          "nothing: it comes with the next change of each");
    for (const auto& secret : f_.old_hand_overs)
      add(Severity::danger, "Secret " + secret + " hands a host its cluster where people of its namespace can read it",
          "it is for a host that enrolled before identities had a number: enrol it again (kubectl endstate enrol HOST), then it is handed "
          "over in " +
              std::string(api::system_namespace));
  }

  void budgets() {
    for (const auto& b : f_.budgets)
      if (const auto unknown = reconcile::find_unknown_word(b->spec); !unknown.empty())
        add(Severity::note,
            "ChangeBudget " + b->metadata.name.str() + " has a value that this version doesn't know (" + unknown +
                "): forward changes of what it selects are refused",
            "upgrade endstate, or edit the budget");
    for (const auto& c : f_.clusters) {
      const auto selects = [&](const auto& b) { return api::matches(b->spec.cluster_selector, c->metadata.labels); };
      if (std::none_of(f_.budgets.begin(), f_.budgets.end(), selects))
        add(Severity::note,
            "no ChangeBudget selects Cluster " + c->metadata.key().str() +
                ": only its sets' maxUnavailable and the default limit on deletions hold",
            "kubectl explain changebudget.spec");
    }
  }

  void people() {
    std::map<std::string, std::set<std::string>> by_namespace;
    for (const auto& h : f_.holders) by_namespace[h.name_space].insert(h.subject + " (" + h.role + ")");
    for (const auto& [name_space, subjects] : by_namespace) {
      std::string who;
      for (const auto& s : subjects) who.append(who.empty() ? "" : ", ").append(s);
      std::string what = "who reads Secrets in namespace ";
      what.append(name_space).append(" is administrator of its clusters and root on their hosts: ").append(who);
      add(Severity::note, std::move(what), "bind endstate's own roles instead, if one of them should not be (docs/security.md)");
    }
  }

  const DoctorFacts& f_;
  std::vector<Finding> out_;
};

}  // namespace

std::vector<Finding> diagnose(const DoctorFacts& facts) { return Doctor(facts).run(); }

std::string doctor_text(const std::vector<Finding>& findings) {
  std::string out;
  for (const auto& f : findings)
    out.append(f.severity == Severity::danger ? "DANGER  " : "note    ")
        .append(f.what)
        .append("\n        -> ")
        .append(f.remedy)
        .append("\n");
  return out;
}

}  // namespace endstate::kubectl
