#include "src/console/actions/actions.hpp"

#include <sstream>

#include "reconcile/json/untrusted.hpp"
#include "reconcile/transport/url.hpp"
#include "src/console/actions/commands.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/servers.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/maintenance/run.hpp"
#include "src/kubectl/previews/release.hpp"
#include "src/kubectl/release/requests.hpp"
#include "src/kubectl/release/run.hpp"
#include "src/kubectl/repair/run.hpp"
#include "src/kubectl/rollout/run.hpp"
#include "src/kubectl/servers/run.hpp"
#include "src/kubectl/steering/steer.hpp"
#include "src/kubectl/steering/verbs.hpp"
#include "src/kubectl/text/preview_text.hpp"

namespace endstate::console {
namespace {

using namespace std::chrono_literals;
namespace exit_code = kubectl::exit_code;

constexpr auto request_timeout = 15s;
constexpr ViewerRight action_rights[] = {
    {"patch", "machinesets"}, {"patch", "machinesets", "scale"}, {"patch", "clusters"},        {"patch", "machines"},  {"patch", "repairs"},
    {"patch", "hosts"},       {"patch", "hosts", "status"},      {"patch", "releasechannels"}, {"create", "approvals"}};

struct CommandOutput {
  int code = exit_code::good;
  std::string out{}, err{};
  bool is_held = false;
  // A command prints its result only if the write was accepted. What it reads after that may still fail.
  bool is_accepted() const { return code == exit_code::good || is_held || !out.empty(); }
};

int run_words(const kubectl::Session& s, std::vector<std::string> words) {
  words.insert(words.begin(), "kubectl-endstate");
  std::vector<const char*> argv;
  argv.reserve(words.size());
  for (const auto& word : words) argv.push_back(word.c_str());
  auto parsed = kubectl::parse_args(static_cast<int>(argv.size()), argv.data());
  if (std::holds_alternative<int>(parsed)) return s.fail("the plugin doesn't take this command line", exit_code::usage);
  if (const auto named = use_own_names(s, std::get<kubectl::Args>(parsed)); !named) return s.fail(named.error());
  const auto& command = std::get<kubectl::Args>(parsed).command;
  if (const auto* rollout = std::get_if<kubectl::RolloutArgs>(&command)) return run_rollout(s, *rollout);
  if (const auto* release = std::get_if<kubectl::ReleaseArgs>(&command)) return run_release(s, *release);
  if (const auto* repair = std::get_if<kubectl::RepairArgs>(&command)) return run_repair(s, *repair);
  if (const auto* maintenance = std::get_if<kubectl::MaintenanceArgs>(&command)) return run_maintenance(s, *maintenance);
  if (const auto* reboot = std::get_if<kubectl::RebootArgs>(&command)) return run_reboot(s, *reboot);
  std::istringstream nothing;
  return run_diff(s, std::get<kubectl::DiffArgs>(command), nothing);
}

// As `kubectl scale`, for which the plugin has no command.
int scale_set(const kubectl::Session& s, const ActionCommand& c) {
  const auto set = s.client.get<api::MachineSet>(c.name_space, c.name);
  if (!set) return s.fail(set.error());
  const auto reply = s.client.send({.verb = reconcile::Verb::merge_patch,
                                    .resource = &reconcile::resource_of<api::MachineSet>,
                                    .name_space = c.name_space,
                                    .name = c.name,
                                    .subresource = "scale",
                                    .query = reconcile::encode_query({{"fieldManager", kubectl::field_manager}}),
                                    .body = json{{"spec", {{"replicas", c.replicas}}}}.dump()});
  if (!reply) return s.fail(reply.error());
  s.out << "machineset/" << c.name << " scaled from " << api::replicas(**set) << " to " << c.replicas << " machines"
        << (s.client.is_dry_run() ? " (server dry run: nothing is stored)\n" : "\n");
  return exit_code::good;
}

template <class Run>
CommandOutput output_of(kubectl::Client& client, const ActionCommand& c, const Run& run) {
  std::ostringstream out, err;
  bool is_held = false;
  const int code = run(kubectl::Session{client, c.name_space, out, err, &is_held});
  return {code, out.str(), err.str(), is_held};
}

CommandOutput run_command(kubectl::Client& client, const ActionCommand& c) {
  return output_of(client, c, [&](const kubectl::Session& s) {
    auto words = c.words;
    words.emplace_back(client.is_dry_run() ? "--dry-run=server" : "--timeout=10s");
    return c.action == "scale" ? scale_set(s, c) : run_words(s, std::move(words));
  });
}

int preview_scaling(const kubectl::Session& s, const ActionCommand& c) {
  const auto set = s.client.get<api::MachineSet>(c.name_space, c.name);
  if (!set) return s.fail(set.error());
  auto scaled = std::make_shared<api::MachineSet>(**set);
  scaled->spec.replicas = c.replicas;
  const auto in = kubectl::World(s.client, {}).input(scaled, true);
  if (!in) return s.fail(in.error());
  s.out << kubectl::preview_text(machine_set::preview(*in), false);
  return exit_code::good;
}

// Plays the way to the revision that the command restores, if it restores one.
int preview_undo(const kubectl::Session& s, const ActionCommand& c) {
  const auto set = s.client.get<api::MachineSet>(c.name_space, c.name);
  const auto revisions = set ? kubectl::revisions_of(s, **set) : reconcile::fail(set.error());
  if (!revisions) return s.fail(revisions.error());
  kubectl::RolloutArgs args;
  args.verb = kubectl::RolloutVerb::undo;
  if (!c.to.empty()) args.revision = std::stoll(c.to);
  const auto to = kubectl::undo_target(**set, *revisions, args.revision);
  if (!to || kubectl::decide(args, **set, *revisions).what != kubectl::WriteDecision::What::write) return exit_code::good;
  return run_words(s, {"diff", "machineset/" + c.name, "--to-revision=" + std::to_string((*to)->number)});
}

// Plays the rest of the release or, for an undo, the way back.
int preview_channel(const kubectl::Session& s, const ActionCommand& c) {
  const auto stored = s.client.get<api::ReleaseChannel>("", c.name);
  if (!stored) return s.fail(stored.error());
  auto wanted = std::make_shared<api::ReleaseChannel>(**stored);
  const auto* to = c.action == "undo" ? kubectl::completion_to_restore(*wanted, c.to) : nullptr;
  if (to != nullptr) wanted->spec.release = kubectl::restoring_release(**stored, *to, "");
  if (c.action == "resume") wanted->spec.paused.reset(), wanted->metadata.annotations.erase(api::annotation::paused);
  std::vector<std::string> notes;
  const auto preview = kubectl::preview_release(s.client, wanted, {}, std::nullopt, notes);
  if (!preview) return s.fail(preview.error());
  s.out << kubectl::release_preview_text(*preview, false);
  return exit_code::good;
}

// What `kubectl endstate diff` would print, for the actions that edit a spec or let a release go on.
std::string consequences_of(kubectl::Client& client, const ActionCommand& c) {
  const auto output = output_of(client, c, [&](const kubectl::Session& s) {
    if (c.action == "scale") return preview_scaling(s, c);
    if (c.kind == "ReleaseChannel" && c.action != "pause" && c.action != "reject") return preview_channel(s, c);
    return c.action == "undo" ? preview_undo(s, c) : exit_code::good;
  });
  return output.out + output.err;
}

// Returns the uid and the generation of the action's object, which change with its spec.
std::string spec_version(kubectl::Client& client, const ActionCommand& c) {
  std::string out;
  Shown kinds;
  each_list(kinds, [&]<class T>(const Refs<T>&) {
    if (reconcile::resource_of<T>.kind != c.kind) return;
    if (const auto o = client.get<T>(c.name_space, c.name))
      out = (*o)->metadata.uid.str() + std::to_string((*o)->metadata.generation.value_or(0));
  });
  return out;
}

struct DryRunResult {
  CommandOutput output;
  std::string digest;
};
// The first line names the revision, the step or the gate. Later ones may have times in them.
DryRunResult try_command(const Viewer& viewer, const ActionCommand& c) {
  const auto client = viewer.connect(request_timeout, true);  // it stores nothing, whatever the command makes of its flag
  const auto version = spec_version(*client, c);
  auto output = run_command(*client, c);
  auto digest = reconcile::hash_of(version + " " + std::to_string(output.code) + output.out.substr(0, output.out.find('\n')));
  return {std::move(output), std::move(digest)};
}

json outcome_json(const ActionCommand& c, const CommandOutput& output) {
  return {{"command", c.text()},
          {"accepted", output.is_accepted() || output.code == exit_code::pending},
          {"exitCode", output.code},
          {"output", output.out},
          {"notes", output.err}};
}

json preview_json(kubectl::Client& client, const ActionCommand& c, const DryRunResult& dry) {
  auto out = outcome_json(c, dry.output);
  out.update({{"digest", dry.digest}, {"consequences", dry.output.is_accepted() ? consequences_of(client, c) : ""}});
  return out;
}

}  // namespace

ApiReply preview_action(Viewer& viewer, const json& request) {
  const auto command = command_for(request);
  if (!command) return refusal(400, command.error().message);
  const auto client = viewer.connect(request_timeout);
  return reply_with(preview_json(*client, *command, try_command(viewer, *command)));
}

ApiReply run_action(Viewer& viewer, const json& request) {
  const auto command = command_for(request);
  if (!command) return refusal(400, command.error().message);
  const auto client = viewer.connect(request_timeout);
  if (const auto seen = reconcile::text_at(request, "digest"); !seen.empty())
    if (const auto dry = try_command(viewer, *command); dry.digest != seen) return reply_with(preview_json(*client, *command, dry), 409);
  const auto output = run_command(*client, *command);
  const bool is_stored = output.code == exit_code::pending || output.is_held;
  return reply_with(outcome_json(*command, output), output.code == exit_code::good ? 200 : is_stored ? 202 : 422);
}

ApiReply rights_of(Viewer& viewer, const std::string& name_space) {
  if (name_space.size() > 63) return refusal(400, "namespace is no name of a namespace.");
  auto rights = json::object();
  for (const auto& right : action_rights) {
    const bool is_global = right.resource == "releasechannels" || right.resource == "approvals";
    const auto may = viewer.may(right, is_global ? Text() : Text(name_space));
    if (!may) return rights_unknown();
    rights[right.text()] = *may;
  }
  return reply_with({{"rights", rights}});
}

}  // namespace endstate::console
