#include <optional>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/kube/secret.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/hosts/run.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/inventory/import.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

std::string inventory_name(const ImportArgs& args) { return args.file == "-" ? "standard input" : args.file; }

int refuse_inventory(const ImportArgs& args, const std::vector<std::string>& problems, std::ostream& err) {
  constexpr std::size_t most = 50;
  for (std::size_t i = 0; i < std::min(problems.size(), most); ++i) err << inventory_name(args) << ": " << problems[i] << "\n";
  err << "kubectl-endstate: " << counted(static_cast<std::int64_t>(problems.size()), "problem")
      << (problems.size() > most ? ", of which these are the first" : "") << "; nothing was written\n";
  return exit_code::usage;
}

// Prints the notes, and the problems if there are any: then there is no result.
std::optional<std::vector<InventoryHost>> load_inventory(const ImportArgs& args, std::istream& standard_input, std::ostream& err) {
  const auto bytes = args.file == "-" ? read_whole_input(standard_input) : read_whole_file(args.file);
  auto file = bytes ? read_inventory(*bytes, args.groups) : InventoryFile{.problems = {bytes.error().message}};
  for (const auto& note : file.notes) err << "note: " << note << "\n";
  if (file.problems.empty()) return std::move(file.hosts);
  refuse_inventory(args, file.problems, err);
  return std::nullopt;
}

Result<std::string> send_import(const Session& s, const ImportWrite& write, bool dry_run) {
  return s.client.send({.verb = write.creates ? reconcile::Verb::create : reconcile::Verb::merge_patch,
                        .resource = &reconcile::resource_of<v1alpha1::Host>,
                        .name_space = s.name_space,
                        .name = write.creates ? "" : write.name,
                        .query = "fieldManager=" + std::string(field_manager) + "&fieldValidation=Strict" + (dry_run ? "&dryRun=All" : ""),
                        .body = write.body});
}

// Lets the API server check each write, and adds what it refuses to the plan's problems. Fails if the cause isn't in the row.
Result<void> check_import(const Session& s, ImportPlan& plan) {
  for (const auto& write : plan.writes) {
    if (write.body.empty()) continue;
    const auto checked = send_import(s, write, true);
    if (checked) continue;
    const auto& error = checked.error();
    if (error.code != reconcile::Code::invalid && error.cause != reconcile::Cause::admission) return reconcile::fail(error);
    plan.problems.push_back("row " + std::to_string(write.row) + ": " + plain(error.message));
  }
  return {};
}

// If the user may not see them, it is left to the operator to find a second Host of a server.
Result<std::vector<Ref<v1alpha1::Host>>> foreign_hosts(const Session& s) {
  auto all = s.client.list<v1alpha1::Host>("");
  if (!all && all.error().code == reconcile::Code::forbidden) return std::vector<Ref<v1alpha1::Host>>();
  if (all) std::erase_if(*all, [&](const auto& host) { return host->metadata.name_space == s.name_space; });
  return all;
}

void note_missing_bmc_secret(const Session& s, const std::string& name) {
  if (name.empty()) return;
  const auto secret = s.client.get<reconcile::SecretData>(s.name_space, name);
  if (!secret && secret.error().code == reconcile::Code::not_found)
    s.err << "note: there is no Secret " << name << " in namespace " << s.name_space
          << " yet: create it with the keys username and password\n";
}

}  // namespace

int print_import(const ImportArgs& args, const std::string& name_space, std::istream& standard_input, std::ostream& out,
                 std::ostream& err) {
  const auto hosts = load_inventory(args, standard_input, err);
  if (!hosts) return exit_code::usage;
  const bool as_yaml = args.output == "yaml";
  if (!as_yaml)
    out << R"({"apiVersion":"v1","kind":"List","items":[)"
        << "\n";
  for (const auto& host : *hosts) {
    const auto manifest = host_manifest(host, name_space, args.bmc_secret, args.network);
    if (as_yaml)
      out << (&host == &hosts->front() ? "" : "---\n") << reconcile::json_to_yaml(manifest).value();
    else
      out << manifest << (&host == &hosts->back() ? "\n]}\n" : ",\n");
  }
  return exit_code::good;
}

int run_import(const Session& s, const ImportArgs& args, std::istream& standard_input) {
  const auto hosts = load_inventory(args, standard_input, s.err);
  if (!hosts) return exit_code::usage;
  std::vector<std::string> existing;
  const auto listed =
      s.client.each({.verb = reconcile::Verb::list, .resource = &reconcile::resource_of<v1alpha1::Host>, .name_space = s.name_space},
                    [&](std::string_view item) -> Result<void> {
                      existing.emplace_back(item);
                      return {};
                    });
  if (!listed) return s.fail(listed.error());
  const auto foreign = foreign_hosts(s);
  if (!foreign) return s.fail(foreign.error());
  auto plan = plan_import(*hosts, existing, args, *foreign);
  if (plan.problems.empty() && args.dry_run != "client")
    if (const auto checked = check_import(s, plan); !checked) return s.fail(checked.error());
  if (!plan.problems.empty()) return refuse_inventory(args, plan.problems, s.err);
  note_missing_bmc_secret(s, args.bmc_secret);

  const std::string dry = args.dry_run == "none" ? "" : args.dry_run == "client" ? " (dry run)" : " (server dry run)";
  for (const auto& write : plan.writes) {
    if (dry.empty() && !write.body.empty())
      if (const auto sent = send_import(s, write, false); !sent)
        return s.fail("row " + std::to_string(write.row) + ": " + sent.error().message + "; run the command again to import the rest",
                      exit_code::server);
    s.out << "host.endstate.dev/" << write.name << " "
          << (write.creates              ? "created"
              : !write.elsewhere.empty() ? "skipped: this server is Host " + write.elsewhere
              : write.body.empty()       ? "unchanged"
                                         : "configured: " + write.changes)
          << dry << "\n";
  }
  if (plan.others > 0)
    s.err << "note: not in the file, and left alone: " << counted(static_cast<std::int64_t>(plan.others), "Host") << "\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
