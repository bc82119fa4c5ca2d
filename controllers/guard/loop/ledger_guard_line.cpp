#include "controllers/guard/loop/ledger_guard_line.hpp"

#include <algorithm>
#include <variant>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/guard/plan.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::PermitRequest, reconcile::Refused, reconcile::Verdict;

namespace {

constexpr std::chrono::milliseconds room_delay = 200ms;  // changes are gathered for this long before the line is looked at
constexpr std::size_t line_group = 100;
constexpr auto invitation = 5s;  // room is kept for this long after on_room was called

}  // namespace

void Invitations::add_refused(const std::vector<Questions::Question>& batch, std::vector<Verdict>& verdicts) {
  if (!context_.on_room) return;
  std::size_t i = 0;
  std::optional<std::chrono::milliseconds> soonest;
  for (const auto& question : batch)
    for (const auto& request : question.requests) {
      if (i >= verdicts.size()) return;
      auto* no = std::get_if<Refused>(&verdicts[i++]);
      std::erase_if(invited_, [&](const auto& one) {
        return one.first.subject_uid == request.subject_uid && one.first.component == request.component;
      });
      if (!no) {
        line_.remove(request);
      } else if (no->kind == "ChangeBudget" || no->kind == "MachineSet" || no->reason == api::reason::ledger_full) {
        if (!line_.add(request)) continue;
        soonest = std::min(soonest.value_or(wait), no->retry_after);
        no->retry_after = std::max(no->retry_after, wait);
      }
    }
  if (soonest) look_for_room(*soonest);
}

void Invitations::look_soon() {
  if (!line_.empty()) look_for_room(room_delay);
}

void Invitations::clear() {
  line_.clear();
  invited_.clear();
}

void Invitations::stop() {
  timer_.reset();
  clear();
}

void Invitations::look_for_room(std::chrono::milliseconds after) {
  const auto when = context_.env.now().mono + std::max(after, room_delay);
  if (timer_ && look_at_ <= when) return;
  look_at_ = when;
  timer_ = context_.env.at(when, [this] {
    timer_.reset();
    let_in();
  });
}

// Decides on the first requests of the line without storing anything, and calls on_room for those that would be granted.
void Invitations::let_in() {
  const auto cluster = context_.find_cluster();
  if (line_.empty() || !cluster || !context_.leads()) return;
  if (!context_.on_room) return look_for_room(room_delay);
  const auto snapshot = look_(*cluster);
  if (!snapshot) return look_for_room(room_delay);
  // Requests that were invited before keep their room until they are repeated, or their invitation expires.
  const auto now = context_.env.now().mono;
  std::erase_if(invited_, [&](const auto& one) { return one.second <= now; });
  std::vector<PermitRequest> first;
  first.reserve(invited_.size());
  for (const auto& [request, until] : invited_) first.push_back(request);
  const auto invited = first.size();
  for (auto& request : line_.next(line_group)) first.push_back(std::move(request));
  for (auto& request : first) request.begins = {};
  const auto decision = decide(*snapshot, first);
  auto again = wait;
  for (std::size_t i = invited; i < first.size(); ++i) {
    if (const auto* no = std::get_if<Refused>(&decision.verdicts[i])) {
      again = std::min(again, no->retry_after);
      continue;
    }
    line_.remove(first[i]);
    invited_.emplace_back(first[i], now + invitation);
    context_.on_room(first[i]);
  }
  if (!line_.empty()) look_for_room(std::max<std::chrono::milliseconds>(again, 1'000ms));
}

}  // namespace endstate::guard
