#include "src/kubectl/reset/run.hpp"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "src/common/architecture.hpp"
#include "src/kubectl/client/kubeconfig.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/inventory/input.hpp"
#include "src/kubectl/kubeadm/embedded.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/kubeconfig_file.hpp"
#include "src/kubectl/reset/embedded.hpp"
#include "src/kubectl/reset/plan.hpp"
#include "src/kubectl/ssh/bundle.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/versions/lock.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

Result<std::vector<RemoteJob>> servers_to_reset(const ResetArgs& args) {
  const auto all = hosts_in_file(args.inventory, args.groups);
  if (!all) return fail(all.error());
  for (const auto& name : args.hosts)
    if (std::ranges::count(*all, name, &InventoryHost::name) == 0) return fail(Code::invalid, args.inventory + " has no host " + name);
  std::vector<RemoteJob> out;
  for (const auto& host : *all)
    if (args.hosts.empty() || std::ranges::count(args.hosts, host.name) > 0) out.push_back({host.name, host.address, ""});
  return out;
}

// A bootstrap may have ended before it installed the CRDs.
AskedMeta ask_meta(Client& client, bool is_bootstrapped_here) {
  AskedMeta out;
  for (auto [resource, into] :
       {std::pair{&resource_of<api::Cluster>, &out.clusters}, {&resource_of<api::Host>, &out.hosts}, {&core_resource::node, &out.nodes}}) {
    if (into == &out.nodes && !is_bootstrapped_here) continue;
    auto listed = list_json(client, *resource, "");
    if (listed)
      *into = std::move(*listed);
    else if (listed.error().code != Code::not_found || !is_bootstrapped_here)
      return {.silence = explain_error(listed.error())};
  }
  return out;
}

class Resetter {
 public:
  Resetter(const ResetArgs& args, const Common& common, std::vector<RemoteJob> servers, std::ostream& out, std::ostream& err)
      : args_(args), common_(common), servers_(std::move(servers)), out_(out), err_(err) {}

  int run(std::istream& answers) {
    const int code =
        run_phases({{"check", "looks at the servers, and at what depends on them", [&] { return ended(check(answers)); }, false},
                    {"mark", "notes the reset on each server", [this] { return ended(on_servers("begin")); }},
                    {"forget", "deletes their Hosts, or the meta cluster's kubeconfig", [this] { return forget(); }},
                    {"remove", "removes all that endstate has installed", [this] { return ended(on_servers("reset_host")); }}},
                   args_.dry_run, out_, err_);
    if (code != exit_code::good || args_.dry_run) return code;
    out_ << "endstate is removed from " << counted(std::ssize(servers_), "server") << (has_skipped_ ? ", except for the above.\n" : ".\n");
    return has_skipped_ ? exit_code::no : exit_code::good;
  }

 private:
  int ended(const Result<void>& done) const { return done ? exit_code::good : report_catalog_error(done.error(), err_); }

  std::string script(const RemoteJob& server, const char* step, const AgentBundle& bundle = {}) const {
    auto work = sh_assignment("depth", fact_of(server.facts, "depth"));
    work.append(script_body(inspect_source())).append(script_body(reset_source())).append(step);
    return setup_script({server.name, "none", "", {}, {}, server.address}, args_.setup, bundle, work);
  }

  // A member knows its own cluster better than the user's kubeconfig does.
  Result<ResetPlan> judge() {
    std::vector<Result<reconcile::Credentials>> ways;
    for (const auto& server : servers_)
      if (server.facts.contains("admin"))
        ways.push_back(reconcile::parse_kubeconfig(fact_of(server.facts, "admin"), "", "", "admin.conf of " + server.name));
    const bool has_member = !ways.empty();
    if (!has_member) ways.push_back(user_credentials(common_, [](const char* name) { return std::getenv(name); }));
    AskedMeta meta;
    for (const auto& way : ways) {
      if (way) client_ = std::make_unique<Client>(*way, Client::Options{.timeout = common_.request_timeout});
      meta = way ? ask_meta(*client_, has_member) : AskedMeta{.silence = way.error().message};
      if (meta.silence.empty()) break;
    }
    auto plan = plan_reset(servers_, meta, args_.force);
    if (plan.refusals.empty()) return plan;
    if (!meta.silence.empty()) plan.refusals.push_back("the meta cluster: " + meta.silence);
    return fail(Code::conflict, "nothing was changed:\n- " + join_with(plan.refusals, "\n- "));
  }

  // Only the agent can remove packages and folders, and the one on the host may be older than these commands.
  Result<void> load_bundles() {
    for (const auto& server : servers_) {
      const auto machine = fact_of(server.facts, "machine");
      if (bundles_.contains(machine)) continue;
      auto setup = args_.setup;
      setup.arch = architecture_of(machine);
      auto bundle = load_agent_bundle(setup);
      if (!bundle) return fail(Code::invalid, bundle.error().message);
      bundles_[machine] = std::move(*bundle);
    }
    return {};
  }

  Result<void> check(std::istream& answers) {
    for (auto& server : servers_) server.script = script(server, "look");
    run_remotely(servers_, args_.setup, "is looked at", out_);
    auto plan = judge();
    if (!plan) return fail(plan.error());
    for (const auto& line : plan->lines) out_ << plain(line) << std::endl;
    if (!args_.dry_run && !args_.confirmed && std::ranges::any_of(servers_, has_endstate)) {
      if (!is_confirmed(answers)) return fail(Code::conflict, "nothing was changed: confirm it, or add --yes");
      plan = judge();  // the question may have waited for long
      if (!plan) return fail(plan.error());
    }
    plan_ = std::move(*plan);
    std::erase_if(servers_, std::not_fn(has_endstate));
    return load_bundles();
  }
  static bool has_endstate(const RemoteJob& server) { return !fact_of(server.facts, "depth").empty(); }
  bool is_confirmed(std::istream& answers) const {
    if (::isatty(STDIN_FILENO) != 1) return false;
    const auto number = std::to_string(std::ranges::count_if(servers_, has_endstate));
    err_ << "This can't be undone. Type the number of these servers, " << number << ", to go on: " << std::flush;
    std::string answer;
    return std::getline(answers, answer) && answer == number;
  }

  // Returns the Host as it was before; null if it is gone. It is deleted only in a version in which it is free.
  Result<Json> delete_if_free(const Json& host) const {
    const auto& hosts = resource_of<api::Host>;
    auto found = get_json(*client_, hosts, dig_text(host, "metadata.namespace"), dig_text(host, "metadata.name"));
    if (!found) return found;
    if (dig(*found, "metadata.uid") != dig(host, "metadata.uid")) return Result<Json>(std::in_place);
    if (!dig(*found, "spec.consumerRef").is_null() || !dig(*found, "metadata.deletionTimestamp").is_null()) return found;
    const auto gone = delete_unchanged(*client_, hosts, *found);
    return gone || gone.error().code == Code::conflict ? found : fail(gone.error());
  }
  int forget() const {
    if (plan_.ends_meta) remove_kubeconfigs();
    if (plan_.hosts.empty()) return exit_code::good;
    const Session s{*client_, "", out_, err_};
    std::string claimed;
    Result<void> permitted;
    const int code = GroundWatch(s, {}).until([&]() -> Result<Awaited> {
      Awaited out{{{"Hosts", "are deleted"}}, true};
      for (const auto& host : plan_.hosts) {
        const auto found = delete_if_free(host);
        if (!found && (found.error().code == Code::forbidden || found.error().code == Code::invalid)) {
          permitted = fail(found.error());
          return Awaited{{{dig_text(host, "metadata.name"), "can't be deleted"}}, true};
        }
        if (!found) return fail(found.error());
        if (!dig(*found, "spec.consumerRef").is_null()) {
          claimed = dig_text(host, "metadata.name");
          return Awaited{{{claimed, "is in use"}}, true};
        }
        if (!found->is_null()) out = {{{"Hosts", "are being deleted"}}, false, "the Hosts stay: does the operator run?"};
      }
      return out;
    });
    if (!permitted) return s.fail(permitted.error());
    return claimed.empty() ? code : s.fail("a Machine has just claimed Host " + claimed + ", so no server was reset", exit_code::no);
  }
  // The next bootstrap would take it for another cluster's.
  void remove_kubeconfigs() const {
    for (const auto& server : servers_)
      for (const auto& path : saved_kubeconfigs(fact_of(server.facts, "admin"), common_))
        if (std::error_code ignored; std::filesystem::remove(path, ignored)) out_ << "removed " << path << std::endl;
  }

  // A script with the agent is large, so only those are made that run at once.
  Result<void> on_servers(const std::string& step) {
    std::vector<RemoteJob> all;
    for (auto next = servers_.begin(); next != servers_.end();) {
      std::vector<RemoteJob> jobs;
      for (; next != servers_.end() && std::ssize(jobs) < args_.setup.parallel; ++next) {
        const auto bundle = step == "begin" ? AgentBundle{} : bundles_.at(fact_of(next->facts, "machine"));
        jobs.push_back({next->name, next->address, script(*next, step.c_str(), bundle)});
      }
      run_remotely(jobs, args_.setup, "is reset", out_);
      for (const auto& job : jobs) {
        all.push_back({.name = job.name, .failure = job.failure});
        for (const auto& hook : split_at(fact_of(job.facts, "skipped"), '\n')) {
          err_ << job.name << ": remove by hand what this hook hasn't: " << plain(hook) << "\n";
          has_skipped_ = true;
        }
      }
    }
    return all_ended(all);
  }

  const ResetArgs& args_;
  const Common& common_;
  std::vector<RemoteJob> servers_;  // with what was found on them
  std::ostream &out_, &err_;
  std::unique_ptr<Client> client_;
  ResetPlan plan_;
  bool has_skipped_ = false;                    // an uninstall hook
  std::map<std::string, AgentBundle> bundles_;  // by what `uname -m` prints
};

}  // namespace

int run_reset(const ResetArgs& args, const Common& common, std::istream& answers, std::ostream& out, std::ostream& err) {
  auto servers = servers_to_reset(args);
  if (!servers) return report_catalog_error(servers.error(), err);
  return Resetter(args, common, std::move(*servers), out, err).run(answers);
}

}  // namespace endstate::kubectl
