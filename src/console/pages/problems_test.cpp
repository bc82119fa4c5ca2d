// Every reason has a page in the runbook, which says where it appears and whether it heals by itself. The cases here are made from those
// pages.
#include "src/kubectl/text/problems.hpp"

#include <catch2/catch.hpp>
#include <ranges>
#include <regex>

#include "controllers/observe/problem_metrics.hpp"
#include "src/console/model/testing.hpp"
#include "src/console/pages/pages.hpp"
#include "src/console/pages/testing.hpp"

using namespace endstate;
using namespace endstate::console;

namespace {

// What a person has asked for, and endstate does.
constexpr std::string_view planned_reasons[] = {"InMaintenance"};
// These come with another problem: the symptom of a Repair's machine, or RevisionRejected.
constexpr std::string_view reasons_beside_others[] = {"ObserveOnly", "RemediationSkipped", "RolledBack"};
// Their places have another form. controllers/observe/loop/problems_test.cpp raises them.
constexpr std::string_view reasons_raised_by_hand[] = {"BreakGlassRefused", "CertificateExpiring", "NotKubeadmNode"};

std::string runbook_line(std::string_view page, std::string_view begin) {
  const auto at = page.find(begin);
  return at == std::string_view::npos ? "" : std::string(page.substr(at + begin.size(), page.find('\n', at) - at - begin.size()));
}

struct RaisedReason {
  std::string kind;
  json status;
};

std::vector<RaisedReason> places_of_reason(const std::string& reason, const std::string& where) {
  static const std::regex condition(R"(`(\w+)=(True|False|Unknown)`|onditions? (?:Ready and )?(Stalled))"),
      kind(
          R"(\bof (?:an?|its|the) (?:\w+ ){0,2}?(Cluster|MachineSet|Machine|Host|Repair|ReleaseChannel|BackupTarget|ClusterRestore|ChangeBudget|object)\b)");
  const json cause{{"reason", reason}, {"message", "the cause of " + reason}};
  const auto with = [&](json more) { return more.update(cause), more; };
  std::vector<RaisedReason> out;
  if (where.contains("`status.signs`"))
    out.push_back({"Machine", {{"signs", {with({{"type", reason}, {"source", "Agent"}, {"status", "True"}})}}}});
  if (where.contains("`status.bmc.check.reason`")) out.push_back({"Host", {{"bmc", {{"check", cause}}}}});
  for (const auto part : std::views::split(where, ';')) {
    const std::string clause(std::from_range, part);
    auto conditions = json::array();
    for (auto c = std::sregex_iterator(clause.begin(), clause.end(), condition); c != std::sregex_iterator(); ++c)
      conditions.push_back(with({{"type", (*c)[(*c)[3].matched ? 3 : 1].str()}, {"status", (*c)[3].matched ? "True" : (*c)[2].str()}}));
    for (auto of = std::sregex_iterator(clause.begin(), clause.end(), kind); !conditions.empty() && of != std::sregex_iterator(); ++of)
      out.push_back({(*of)[1] == "object" ? "Cluster" : (*of)[1].str(), {{"conditions", conditions}}});
  }
  return out;
}

// An event answers a request, the result of a step lets its Repair go on, and the others are in the message of a problem.
bool is_told_otherwise(const std::string& where) {
  static const std::regex only_event(R"(^an? (Warning )?event of|^the reason of a denied CertificateSigningRequest)"),
      detail(R"(message of \[PackageFailed\]|rejectedRevisions\[\]|`status.lastOperation.reason`|packages and the condition)");
  return std::regex_search(where, only_event) || std::regex_search(where, detail);
}

bool is_shown_everywhere(const std::string& reason, const RaisedReason& raised) {
  FleetPicture p;
  p.now = WallTime{std::chrono::hours(1)};
  FleetRecords records;
  records.each([&]<class T>(Refs<T>& list) {
    if (reconcile::resource_of<T>.kind != raised.kind) return;
    add_object<T>(p, reconcile::resource_of<T>.namespaced ? "shop" : "", "it", R"("spec":{"bmc":{}},"status":)" + raised.status.dump());
    list = p.all<T>();
  });
  const auto problems = problems_of(records, p.now);
  if (problems.empty()) return false;
  const auto first = json::parse(page_of(p, {{"overview"}})->body)["attention"]["first"][0];
  CHECK(first["reason"] == reason);
  CHECK(first["message"] == "the cause of " + reason);
  CHECK_THAT(kubectl::problems_text(problems, p.now), Catch::Contains(std::format("{0}: the cause of {0}\n", reason)));
  CHECK(observe::problem_metrics(problems).series.at(0).values.back() == reason);
  return true;
}

}  // namespace

TEST_CASE("a reason that needs a person is a problem, with the same cause in the page, in status and in the metrics", "[console]") {
  int shown = 0;
  for (const auto& [path, page] : runbook_files()) {
    const std::string reason(path.substr(0, path.find('.')));
    const auto heals = runbook_line(page, "**Does it heal by itself?** "), where = runbook_line(page, "*Where:* ");
    if (path.contains('/') || !std::regex_search(heals, std::regex(R"(^(No|Only)\b)"))) continue;
    if (std::ranges::contains(planned_reasons, reason) || std::ranges::contains(reasons_beside_others, reason) ||
        std::ranges::contains(reasons_raised_by_hand, reason))
      continue;
    INFO(reason << ": " << where);
    const auto places = places_of_reason(reason, where);
    const auto found = std::ranges::count_if(places, [&](const auto& one) { return is_shown_everywhere(reason, one); });
    CHECK((found > 0 || (places.empty() && is_told_otherwise(where))));
    shown += static_cast<int>(found > 0);
  }
  CHECK(shown > 60);
}
