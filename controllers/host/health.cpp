#include "controllers/host/health.hpp"

#include <algorithm>
#include <format>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/host/parts.hpp"
#include "controllers/model/problems.hpp"

namespace endstate::host {
namespace {

class HealthPlanner {
 public:
  explicit HealthPlanner(const HealthSnapshot& s) : s_(s), host_(*s.host), status_(host_.status) {}

  reconcile::Plan run() {
    const bool is_accepted = host_.metadata.annotations.has(v1alpha1::annotation::accept_hardware);
    if (is_accepted) accept(cut(host_.metadata.annotations.get(v1alpha1::annotation::accept_hardware), longest_message));
    if (s_.report) follow(*s_.report);
    if (s_.repair) note_repair(*s_.repair);
    count_failures();
    show_problem();
    auto& history = status_.history;
    if (history.size() > v1alpha1::max_host_events) history.erase(history.begin(), history.end() - v1alpha1::max_host_events);
    if (status_ != host_.status) {
      write_status();
    } else if (is_accepted) {
      out_.actions.push_back(reconcile::write::annotate(reconcile::kind_of<v1alpha1::Host>, host_.metadata,
                                                        v1alpha1::annotation::accept_hardware, {}, "its hardware is accepted"));
    }
    return std::move(out_);
  }

 private:
  static constexpr std::string_view crash = "Crash", repair = "Repair", accepted = "Accepted";
  static constexpr std::size_t longest_message = 512;

  void remember(std::string_view type, std::string_view message) {
    status_.history.push_back({.type = type, .message = cut(message, longest_message), .time = s_.now});
  }
  // An empty message ends the condition.
  void show(std::string_view type, std::string_view message) {
    if (message.empty()) return (void)std::erase_if(status_.conditions, [&](const auto& c) { return c.type == type; });
    const reconcile::Text text = cut(message, longest_message);
    if (!reconcile::find_condition(status_.conditions, type)) {
      out_.events.push_back({.warning = true, .reason = type, .action = "CheckHardware", .note = text, .regarding = {}});
      if (type != v1alpha1::reason::repeated_failures) remember(type, text);
    }
    reconcile::set_condition(status_.conditions,
                             {.type = type, .status = reconcile::ConditionStatus::true_, .reason = type, .message = text}, s_.now);
  }

  // Each text counts once, so that an annotation which comes back from Git hides no later loss. What the agent still finds stays.
  void accept(std::string_view text) {
    if (std::ranges::any_of(status_.history, [&](const auto& event) { return event.type == accepted && event.message == text; })) return;
    status_.parts.reset();
    if (!s_.report)
      for (const auto type : v1alpha1::hardware_conditions) show(type, {});
    remember(accepted, text);
  }

  void follow(const v1alpha1::HostReport& report) {
    const bool is_worked_on = is_in_maintenance(host_);
    const auto crashes = is_worked_on ? 0 : report.crashes - status_.crashes.value_or(report.crashes);
    for (std::int64_t i = 0; i < std::min<std::int64_t>(crashes, repeated_after); ++i) remember(crash, "it has booted without a shutdown");
    status_.crashes = report.crashes;
    status_.no_boot_once = cut(report.no_boot_once, 256);
    const auto expected = status_.parts ? *status_.parts : report.parts;
    status_.parts = next_expected(expected, report.parts, host_.spec.consumer_ref && !is_worked_on);
    show(v1alpha1::reason::part_lost, lost_parts(expected, report.parts));
    for (const auto type : {v1alpha1::reason::hardware_failed, v1alpha1::reason::hardware_degraded}) {
      const auto* said = reconcile::find_condition(report.conditions, type);
      if (!said || said->status == reconcile::ConditionStatus::true_) show(type, said ? said->message.view() : "");
    }
  }

  // A Repair counts when it has done more to the host than to keep pods away.
  void note_repair(const v1alpha1::Repair& r) {
    using Step = v1alpha1::RepairStepType;
    const auto treats = [](Step step) { return step != Step::isolate && step != Step::evict && step != Step::reopen; };
    const auto was_done = [&](const auto& record) { return treats(record.step) && record.result != v1alpha1::StepResult::skipped; };
    const auto& order = r.status.order;
    const bool is_at_work = order && treats(order->step) && (order->start_time != reconcile::WallTime{} || order->step == Step::replace);
    if (!is_at_work && std::ranges::none_of(r.status.history, was_done)) return;
    const auto message = std::format("{}, by the rule {}", r.metadata.name.view(), r.spec.rule.view());
    if (std::ranges::none_of(status_.history, [&](const auto& event) { return event.message == message; }))
      remember(r.spec.requested_by.empty() ? repair : "RequestedRepair", message);
  }

  void count_failures() {
    const auto& history = status_.history;
    const auto first = std::find_if(history.rbegin(), history.rend(), [&](const v1alpha1::HostEvent& event) {
                         return event.type == accepted || event.time + repeated_within <= s_.now;
                       }).base();
    std::string message;
    for (const auto& [type, words] :
         {std::pair{crash, "crashes"}, {repair, "repairs"}, {v1alpha1::reason::hardware_failed, "failures of parts"}})
      if (const auto count = std::count_if(first, history.end(), [&](const auto& event) { return event.type == type; });
          count >= repeated_after)
        message += std::format("{}{} {}", message.empty() ? "" : " and ", count, words);
    if (!message.empty()) {
      message += std::format(" within {} days", repeated_within.count());
      out_.again = std::chrono::ceil<std::chrono::seconds>(first->time + repeated_within - s_.now);
    }
    show(v1alpha1::reason::repeated_failures, message);
  }

  // Some problems begin only when they have lasted.
  void show_problem() {
    const auto problem = problem_of_server(&host_, s_.machine.get(), s_.cluster.get(), s_.now);
    status_.problem = problem ? cut(problem->reason, 128) : "";
    const auto later = problem_of_server(&host_, s_.machine.get(), s_.cluster.get(), s_.now + std::chrono::minutes(1));
    if (later && later->reason != status_.problem) reconcile::look_again(out_.again, std::chrono::seconds(30));
  }

  void write_status() {
    reconcile::MergePatch changes;
    changes.set({"status", "conditions"}, status_.conditions).set({"status", "history"}, status_.history);
    if (status_.crashes) changes.set({"status", "crashes"}, *status_.crashes);
    if (status_.no_boot_once != host_.status.no_boot_once) changes.set({"status", "noBootOnce"}, status_.no_boot_once);
    if (status_.problem != host_.status.problem) changes.set({"status", "problem"}, status_.problem);
    if (const auto& parts = status_.parts)  // each field, because an empty one isn't encoded, and would stay as it is
      changes.set({"status", "parts", "processors"}, parts->processors)
          .set({"status", "parts", "memoryMiB"}, parts->memory_mib)
          .set({"status", "parts", "disks"}, parts->disks)
          .set({"status", "parts", "links"}, parts->links);
    else
      changes.remove({"status", "parts"});
    out_.actions.push_back(reconcile::write::on(reconcile::kind_of<v1alpha1::Host>, host_.metadata,
                                                reconcile::write::Patch{std::move(changes), "status"}, "record its health"));
  }

  const HealthSnapshot& s_;
  const v1alpha1::Host& host_;
  v1alpha1::HostStatus status_;
  reconcile::Plan out_;
};

}  // namespace

reconcile::Plan plan_health(const HealthSnapshot& snapshot) { return HealthPlanner(snapshot).run(); }

}  // namespace endstate::host
