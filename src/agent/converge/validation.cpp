#include "src/agent/converge/validation.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "reconcile/base/strings.hpp"
#include "src/agent/converge/attempt.hpp"
#include "src/agent/converge/phases.hpp"
#include "src/agent/converge/secret_text.hpp"
#include "src/agent/health/hardware.hpp"

namespace endstate::agent {

reconcile::Condition Validator::look(const Seen& seen, const ConvergePlan& plan, MonoTime now) {
  using enum reconcile::ConditionStatus;
  const auto& journal = state_.journal;
  const ValidationRecord wanted{.machine_uid = journal.order->spec.machine_uid, .id = journal.order->validation};
  const auto says = [&](reconcile::ConditionStatus status, std::string_view why, const std::string& more = "") {
    return reconcile::Condition{.type = api::validation::condition,
                                .status = status,
                                .reason = why,
                                .message = reconcile::cut(api::validation::about(wanted.id) + more, 1000)};
  };
  const bool is_stored = journal.validation && journal.validation->machine_uid == wanted.machine_uid && journal.validation->id == wanted.id;
  const auto record = is_stored ? *journal.validation : wanted;
  if (wanted.id.empty() || record.passed) return says(true_, api::reason::validated);
  if (record.starts >= max_starts)
    return says(false_, api::reason::validation_failed, ": the agent or the host died " + std::to_string(max_starts) + " times over it");
  const bool is_in_effect = plan.settled && std::ranges::all_of(journal.slots, [](const auto& r) { return r.installed_in_boot.empty(); });
  if (!again_) again_ = now + hopeless_backoff;  // from the end of the last run
  if (is_in_effect && !journal.withdrawn && (failed_ != wanted || now >= *again_)) {
    const auto done = run(record, seen);
    if (done) return says(true_, api::reason::validated);
    if (done.error().code == Code::cancelled) return says(unknown, api::reason::validating);
    failed_ = wanted;
    failure_ = without_secret_files(state_.host, seen, done.error()).message;
    again_.reset();
  }
  return failed_ == wanted ? says(false_, api::reason::validation_failed, ": " + failure_) : says(unknown, api::reason::validating);
}

// The record of its start is the write that the disk must take.
Result<void> Validator::run(ValidationRecord record, const Seen& seen) {
  const auto save = [&] {
    auto next = state_.journal;
    next.validation = record;
    return state_.save(next);
  };
  ++record.starts;
  if (auto saved = save(); !saved) return saved;
  auto checked = check(seen);
  record.starts = 0;
  record.passed = checked.has_value();
  if (auto saved = save(); !saved) return saved;
  return checked;
}

Result<void> Validator::check(const Seen& seen) {
  if (const auto failed = find_hardware_faults(state_.host).failed; !failed.empty()) return fail(Code::unavailable, *failed.begin());
  for (const auto& record : state_.journal.slots)
    if (const auto good = seen.generations.find(record.good.view()); good != seen.generations.end())
      for (const auto& hook : hooks_at(*good->second.manifest, api::HookPoint::validate))
        if (auto ran = run_hook(state_.host, hook); !ran) return ran;
  return {};
}

}  // namespace endstate::agent
