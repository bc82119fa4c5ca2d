#include "src/kubectl/release/run.hpp"

#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/scope.hpp"
#include "src/kubectl/client/who.hpp"
#include "src/kubectl/release/fleet.hpp"
#include "src/kubectl/release/requests.hpp"
#include "src/kubectl/release/texts.hpp"
#include "src/kubectl/steering/steer.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/wait/operator_pulse.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Code, reconcile::resource_of;

constexpr auto channel_look_period = 500ms;
constexpr auto api_patience = 30s;  // for an API server that can't be reached, or whose policies don't know the channel yet

// What `status -o json` and `history -o json` print.
struct ReleaseReport {
  Progress::Verdict verdict{};
  std::string message;
  api::ReleaseChannelStatus status;
};
consteval auto describe(const ReleaseReport*) {
  using S = ReleaseReport;
  return reconcile::object("The state of a release.", reconcile::field<&S::verdict>("verdict", "The verdict."),
                           reconcile::field<&S::message>("message", "The same for people.", {.required = true}),
                           reconcile::field<&S::status>("status", "The channel's status.", {.required = true}));
}
struct ReleaseList {
  std::vector<api::ReleaseRecord> releases;
};
consteval auto describe(const ReleaseList*) {
  return reconcile::object("The history of a channel.",
                           reconcile::field<&ReleaseList::releases>("releases", "The newest last.", {.required = true}));
}

int follow_release(const Session& s, const ReleaseArgs& args) {
  const auto began = s.client.mono();
  auto answered = began;
  std::string last;
  OperatorPulse pulse(s.client);
  for (;; s.client.sleep(channel_look_period)) {
    const auto channel = s.client.get<api::ReleaseChannel>("", args.channel);
    if (!channel) {
      const bool may_come_back = channel.error().code == Code::unavailable || channel.error().code == Code::throttled;
      if (!args.watch || !may_come_back || s.client.mono() - answered > api_patience) return s.fail(channel.error());
      continue;
    }
    answered = s.client.mono();
    const auto p = pulse.confirmed(progress_of(**channel));
    if (p.line != last && args.output.empty()) s.out << "releasechannel/" << args.channel << " " << plain(p.line) << std::endl;
    last = p.line;
    const bool is_over = p.verdict == Progress::Verdict::complete ||
                         (p.verdict == Progress::Verdict::failed && (*channel)->status.phase != api::ChannelPhase::rolling_back);
    const bool is_late = args.timeout > 0s && answered - began >= args.timeout;
    if (!is_over && !is_late && args.watch) continue;
    if (args.output.empty())
      s.out << "\n" << waves_text(**channel, s.client.now());
    else
      s.out << reconcile::encode(ReleaseReport{p.verdict, p.line, (*channel)->status}) << "\n";
    if (is_over || !args.watch) return exit_code_of(p.verdict);
    return s.fail("not over after " + reconcile::format_duration(args.timeout) + " (--timeout)", exit_code::pending);
  }
}

int list_releases(const Session& s, const ReleaseArgs& args) {
  const auto channel = s.client.get<api::ReleaseChannel>("", args.channel);
  if (!channel) return s.fail(channel.error());
  s.out << (args.output.empty() ? releases_text(**channel) : reconcile::encode(ReleaseList{(*channel)->status.history}) + "\n");
  return exit_code::good;
}

std::string query_of_write(const ReleaseArgs& args) {
  return reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", args.dry_run == DryRun::server ? "All" : ""}});
}

template <class Effect>
int report_request(const Session& s, const ReleaseArgs& args, const WriteDecision& decision, const Effect& effect) {
  const int code = report_decision(s, decision, args.dry_run, args.wait, s.client.mono(), [&]() -> Result<RequestEffect> {
    const auto now = s.client.get<api::ReleaseChannel>("", args.channel);
    if (!now) return reconcile::fail(now.error());
    return effect(**now);
  });
  if (args.dry_run == DryRun::client && decision.what == WriteDecision::What::write) s.out << decision.body << "\n";
  return code;
}

// The policy judges by the API server's own copy of the channel, which may be a moment behind.
Result<std::string> create_approval(const Session& s, const ReleaseArgs& args, const std::string& body) {
  for (const auto began = s.client.mono();; s.client.sleep(channel_look_period)) {
    auto reply = s.client.send(
        {.verb = reconcile::Verb::create, .resource = &resource_of<api::Approval>, .query = query_of_write(args), .body = body});
    const auto says = [&](const char* words) { return !reply && reply.error().message.find(words) != std::string::npos; };
    const auto patience = says("failed to configure") ? api_patience : says("try again") ? 3s : 0s;
    if (s.client.mono() - began >= patience) return reply;
  }
}

int decide_about_gate(const Session& s, const ReleaseArgs& args, const std::string& user) {
  const auto deadline = s.client.mono() + args.wait.timeout;
  auto channel = s.client.get<api::ReleaseChannel>("", args.channel);
  while (channel && !is_spec_seen(**channel) && s.client.mono() < deadline) {
    s.client.sleep(channel_look_period);
    channel = s.client.get<api::ReleaseChannel>("", args.channel);
  }
  if (!channel) return s.fail(channel.error());
  auto decision = decide_gate(args, **channel, user);
  if (decision.write.what == WriteDecision::What::write && args.dry_run != DryRun::client) {
    const auto reply = create_approval(s, args, decision.write.body);
    if (!reply && reply.error().code != Code::exists) return s.fail(reply.error());
    if (!reply) decision.write.what = WriteDecision::What::nothing;
  }
  return report_request(s, args, decision.write, [&](const auto& now) { return effect_of_decision(decision.spec, now); });
}

int undo_release(const Session& s, const ReleaseArgs& args, const std::string& user) {
  const auto text = s.client.send({.resource = &resource_of<api::ReleaseChannel>, .name = args.channel});
  if (!text) return s.fail(text.error());
  auto channel = s.client.read<api::ReleaseChannel>(*text);
  if (!channel) return s.fail(channel.error());
  const auto decision = decide_undo(args, **channel, user, field_owners(*text));
  if (decision.what == WriteDecision::What::write && args.dry_run != DryRun::client) {
    const auto reply = s.client.send({.verb = reconcile::Verb::json_patch,
                                      .resource = &resource_of<api::ReleaseChannel>,
                                      .name = args.channel,
                                      .query = query_of_write(args),
                                      .body = decision.body});
    channel = reply ? s.client.read<api::ReleaseChannel>(*reply) : reconcile::fail(reply.error());
    if (!channel) return s.fail(channel.error());
  }
  return report_request(s, args, decision, [&](const auto& now) { return effect_of_undo(**channel, now); });
}

int run_on_channel(const Session& s, const ReleaseArgs& args) {
  if (args.verb == ReleaseVerb::status) return follow_release(s, args);
  if (args.verb == ReleaseVerb::history) return list_releases(s, args);
  if (args.verb == ReleaseVerb::pause || args.verb == ReleaseVerb::resume)
    return steer_rollouts(
        s, {.verb = args.verb == ReleaseVerb::pause ? RolloutVerb::pause : RolloutVerb::resume, .wait = args.wait, .dry_run = args.dry_run},
        {{"ReleaseChannel", "", args.channel}});
  const auto user = own_user_name(s.client);
  if (!user) return s.fail(user.error());
  return args.verb == ReleaseVerb::undo ? undo_release(s, args, *user) : decide_about_gate(s, args, *user);
}

}  // namespace

int run_release(const Session& s, const ReleaseArgs& args) {
  if (!args.channel.empty()) return run_on_channel(s, args);
  const auto all = s.client.list<api::ReleaseChannel>("");
  if (!all) return s.fail(all.error());
  std::vector<reconcile::Text> names;
  for (const auto& channel : *all) names.push_back(channel->metadata.name);
  if (names.size() != 1) return s.fail("name a ReleaseChannel; there are: " + some_of(names, 20), exit_code::usage);
  auto named = args;
  named.channel = names.front().str();
  return run_on_channel(s, named);
}

int run_fleet(const Session& s, const FleetArgs& args, bool everywhere) {
  const auto name_space = everywhere ? std::string() : s.name_space;
  const auto clusters = s.client.list<api::Cluster>(name_space, reconcile::encode_query({{"labelSelector", args.selector}}));
  if (!clusters && everywhere && clusters.error().code == Code::forbidden) {
    s.err << "note: you may not list the Clusters of all namespaces, so only those of " << s.name_space << " are shown\n";
    return run_fleet(s, args, false);
  }
  if (!clusters) return fail_to_list(s, {.selector = args.selector}, clusters.error());
  const auto sets = s.client.list<api::MachineSet>(name_space);
  if (!sets) return s.fail(sets.error());
  const auto machines = s.client.list<api::Machine>(name_space);
  if (!machines) return s.fail(machines.error());
  const auto fleet = fleet_of(*clusters, *sets, *machines);
  if (clusters->empty())
    s.err << "No Cluster was found" << scope_text(s, {.all_namespaces = everywhere, .selector = args.selector}) << ".\n";
  s.out << (args.output == "json" ? reconcile::encode(fleet) + "\n" : args.output == "csv" ? fleet_csv(fleet) : fleet_table(fleet));
  return exit_code::good;
}

}  // namespace endstate::kubectl
