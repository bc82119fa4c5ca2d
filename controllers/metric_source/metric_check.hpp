// Evaluates the answers to a MetricCheck and counts them. Pure. The whole state is a CheckStatus, which is stored, so a restart continues
// where it was.
//
//   good          meets the threshold
//   bad           misses it (and is beyond failureThreshold, if there is one)
//   inconclusive  between the two thresholds, or no data
//   error         no answer, or not exactly one number
#pragma once
#include <chrono>
#include <string>

#include "controllers/metric_source/metric_answer.hpp"

namespace endstate::metrics {

enum class MetricVerdict : std::uint8_t { good, bad, inconclusive, error };
struct JudgedAnswer {
  MetricVerdict verdict{};
  std::string message;  // explains the verdict, with value and threshold
};
// An infinite answer is never good. If it misses the threshold, it is bad (a quantile in the last bucket), otherwise it is an error.
JudgedAnswer judge(const api::MetricCheck& check, const MetricAnswer& answer);

// Returns the time until the next query is due; 0 s means now. If the last answer is in the future (the clock was set back), the query is
// due now.
std::chrono::seconds due_in(const api::MetricCheck& check, const api::CheckStatus& status, reconcile::WallTime now);

// Counts an answer for a check that ends, that of a rollout's step. The result is Failed if bad > failureLimit; else Inconclusive if
// inconclusive > inconclusiveLimit or consecutive errors > errorLimit; else Passed if good >= count. Nothing changes if the check has
// already ended, or if the answer was already counted (recognized by its time).
void advance(api::CheckStatus& status, const api::MetricCheck& check, const MetricAnswer& answer);

// Counts an answer for a check that never ends, that of a budget's breaker. The result is Passed after a good answer, Failed after more
// than failureLimit bad answers without a good one in between, and Inconclusive after more inconclusive answers or errors in a row than
// their limits allow. Until then it doesn't change.
void advance_endless(api::CheckStatus& status, const api::MetricCheck& check, const MetricAnswer& answer);

}  // namespace endstate::metrics
