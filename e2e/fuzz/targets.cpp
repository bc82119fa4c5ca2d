#include "e2e/fuzz/targets.hpp"

#include <cstdio>
#include <cstdlib>
#include <map>

#include "apis/v1alpha1/machine_set.hpp"
#include "controllers/bmc/redfish.hpp"
#include "controllers/guard/schedule/cron.hpp"
#include "controllers/metric_source/metric_answer.hpp"
#include "controllers/repair/alerts.hpp"
#include "reconcile/facts/http_answers.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/transport/api_error.hpp"
#include "reconcile/transport/frames.hpp"
#include "src/agent/state/journal_file.hpp"
#include "src/kubectl/inventory/inventory.hpp"

namespace endstate::fuzz {
namespace {

namespace api = v1alpha1;

void expect(bool holds, const char* promise) {
  if (holds) return;
  std::fprintf(stderr, "broken promise: %s\n", promise);
  std::abort();
}

// ---- what API servers send ----

struct Split {
  std::vector<std::string> frames;
  bool ok = true;
};

template <class Splitter>
Split split(std::string_view input, std::size_t chunk) {
  constexpr std::size_t limit = 512;
  Split out;
  Splitter splitter(limit);
  const reconcile::FrameSink sink = [&](std::string_view frame) { out.frames.emplace_back(frame); };
  for (std::size_t at = 0; at < input.size() && out.ok; at += chunk) out.ok = splitter.feed(input.substr(at, chunk), sink).has_value();
  if constexpr (std::is_same_v<Splitter, reconcile::ListSplitter>)
    out.ok = out.ok && splitter.finish(sink).has_value();
  else
    out.ok = out.ok && splitter.finish().has_value();
  return out;
}

template <class Splitter>
void split_in_all_ways(std::string_view input) {
  const auto whole = split<Splitter>(input, input.size());
  for (const std::size_t chunk : {1U, 7U}) {
    const auto parts = split<Splitter>(input, chunk);
    expect(!whole.ok || !parts.ok || whole.frames == parts.frames, "the frames don't depend on how the network cuts the stream");
  }
}

void frames(std::string_view input) {
  split_in_all_ways<reconcile::WatchSplitter>(input);
  split_in_all_ways<reconcile::ListSplitter>(input);
  (void)reconcile::watch_error(input);
  for (const int status : {0, 403, 404, 409, 422, 429, 500})
    expect(reconcile::api_error(status, input, true).message.size() <= 2'048, "an API server's error has at most 2 KiB");
}

template <class T>
void decode_as(std::string_view input) {
  reconcile::Pool pool;
  (void)reconcile::decode<T>(input, pool, reconcile::UnknownWords::kept);
  const auto value = reconcile::decode<T>(input, pool);
  if (!value) return;
  const auto text = reconcile::encode(*value);
  const auto again = reconcile::decode<T>(text, pool, reconcile::UnknownWords::kept);
  expect(again && reconcile::encode(*again) == text, "what was decoded can be encoded and read again");
}

void decoder(std::string_view input) {
  decode_as<api::MachineSet>(input);
  decode_as<api::HostAssignment>(input);
  decode_as<reconcile::Node>(input);
  decode_as<reconcile::Lease>(input);
}

// ---- what other servers send ----

void bmc(std::string_view input) {
  constexpr std::string_view address = "https://bmc.example:8443";
  api::Host host;
  host.spec.hardware.serial_number = input.size() % 2 == 0 ? "S1" : "";
  host.spec.bmc.emplace().address = address;
  host.status.agent = api::Agent{.system_uuid = "00112233-4455-6677-8899-aabbccddeeff"};
  const auto stays = [&](const std::string& url) {
    expect(url.empty() || reconcile::authority_of(url) == reconcile::authority_of(address), "no answer leads to another server");
  };
  const auto action_stays = [&](const reconcile::Action& action) { stays(action.get<reconcile::write::HttpRequest>()->to.url); };
  for (const int status : {200, 400, 401, 503}) {
    const reconcile::Fact fact{.body = std::string(input), .status = status};
    for (const auto& path : bmc::read_members(fact).value_or(std::vector<std::string>())) stays(bmc::request(host, "GET", path).url);
    const auto system = bmc::read_system(fact);
    if (!system) continue;
    (void)bmc::mismatch(*system, host);
    if (const auto off = bmc::reset(host, *system, bmc::force_off, "fuzz")) action_stays(*off);
    if (const auto boot = bmc::read_settings(fact, *system).value_or(system->boot); !boot.path.empty())
      action_stays(bmc::override_boot(host, boot, true, true));
  }
  const auto url = std::string(address) + "/redfish/v1/Systems";
  const reconcile::HttpAnswer moved{301, "", {{"location", std::string(input)}}};
  stays(reconcile::redirect_of(moved, "POST", url));
  stays(reconcile::redirect_of(moved, "GET", url));
  stays(reconcile::session_in(moved, url));
  stays(reconcile::session_in({201, std::string(input), {}}, url));
  (void)reconcile::says_no_free_session(input);
  (void)reconcile::complaint_in(input);
}

void prometheus(std::string_view input) {
  for (const int status : {200, 302, 400, 401, 404, 503}) {
    const reconcile::Fact fact{.body = std::string(input), .status = status};
    const auto answer = metrics::read_answer(fact);
    expect(answer.text.size() <= 64 && answer.message.size() <= 300, "an answer's texts are bounded");
    expect(answer.kind != metrics::MetricAnswer::Kind::number || (status == 200 && answer.value == answer.value),
           "a number comes from a good answer, and isn't NaN");
    auto firing = repair::read_alerts({.name = "p"}, fact);
    expect(firing.error.empty() || firing.alerts.empty(), "an error has no alerts");
    repair::choose_alerts(
        firing, [](const std::string&) { return nullptr; }, "");
  }
  (void)metrics::query_url("http://p/", metrics::expand(input, {.name_space = "n", .revision = "r"}));
}

// ---- what is on disks, and what users write ----

void journal(std::string_view input) {
  const auto read = agent::parse_journal(input);
  if (!read) return;
  const auto text = reconcile::encode(*read);
  const auto again = agent::parse_journal(text);
  expect(again && reconcile::encode(*again) == text, "a journal that was read can be written and read again");
}

void cron(std::string_view input) {
  using namespace std::chrono;
  const auto parsed = guard::parse_cron(input);
  if (!parsed) return;
  const local_seconds from = local_days(year(2026) / 1 / 1);
  auto last = from - seconds(1);
  int found = 0;
  guard::each_match(*parsed, from, from + days(366 * 30), [&](local_seconds at) {
    expect(at > last && parsed->on(year_month_day(floor<days>(at))), "matches come in order, on days that the expression has");
    last = at;
    return ++found < 20;
  });
  expect(found > 0, "an expression that is accepted matches some time");
}

void csv(std::string_view input) {
  const auto file = kubectl::read_inventory(input);
  expect(!file.problems.empty() || !file.hosts.empty(), "a file has hosts or problems");
  if (!file.problems.empty()) return;
  for (const auto& host : file.hosts) expect(!host.name.empty() && host.name.size() <= 63, "each host has a name that a Host can have");
}

}  // namespace

Target find_target(std::string_view name) {
  static const std::map<std::string_view, Target> all{{"frames", frames},   {"decoder", decoder}, {"bmc", bmc}, {"prometheus", prometheus},
                                                      {"journal", journal}, {"cron", cron},       {"csv", csv}};
  const auto found = all.find(name);
  return found == all.end() ? nullptr : found->second;
}

}  // namespace endstate::fuzz
