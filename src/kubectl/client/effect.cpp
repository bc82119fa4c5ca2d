#include "src/kubectl/client/effect.hpp"

#include <algorithm>
#include <optional>

#include "src/kubectl/client/plain.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::chrono::milliseconds effect_look_period{250};
// The operator writes an object's annotations and its status one after the other, so a request may seem dropped for a moment.
constexpr std::chrono::seconds effect_doubt{2};

Result<RequestEffect> await_effect(Client& client, reconcile::MonoTime deadline, const LookAtEffect& look) {
  std::optional<reconcile::MonoTime> missed_since;
  while (true) {
    auto effect = look();
    const auto now = client.mono();
    if (effect && effect->is == RequestEffect::Is::missed)
      missed_since = missed_since.value_or(now);
    else
      missed_since.reset();
    const bool is_final = effect ? effect->is == RequestEffect::Is::reached : effect.error().code == reconcile::Code::forbidden;
    if (is_final || (missed_since ? now - *missed_since >= effect_doubt : now >= deadline)) return effect;
    client.sleep(effect_look_period);
  }
}

int report_effect(const Session& s, const WriteDecision& decision, const WaitArgs& wait, const Result<RequestEffect>& effect) {
  if (!effect)
    return s.fail(decision.request + " is stored, but whether the operator has taken it can't be read: " + effect.error().message,
                  exit_code::server);
  if (effect->is == RequestEffect::Is::missed) return s.fail(decision.request + " has no effect: " + plain(effect->why), exit_code::no);
  if (effect->is == RequestEffect::Is::reached) return exit_code::good;
  return s.fail("the operator hasn't taken " + decision.request + " within " + reconcile::format_duration(wait.timeout) + ": " +
                    (effect->why.empty() ? "does it run? kubectl -n endstate-system get pods,leases" : plain(effect->why)) +
                    ". The request stays, and is carried out as soon as it can be",
                exit_code::pending);
}

}  // namespace

int report_decision(const Session& s, const WriteDecision& decision, DryRun dry_run, const WaitArgs& wait, reconcile::MonoTime began,
                    const LookAtEffect& look) {
  if (decision.what == WriteDecision::What::refused) return s.fail(plain(decision.message), exit_code::no);
  const bool is_dry = dry_run != DryRun::none;
  auto notes = decision.notes;
  std::string remark;
  int code = exit_code::good;
  if (decision.what == WriteDecision::What::nothing)
    remark = "; nothing to do";
  else if (is_dry)
    remark = dry_run == DryRun::server ? " (server dry run: nothing is stored)" : " (client dry run: nothing was sent)";
  if (!decision.held.empty()) {
    if (s.is_held != nullptr) *s.is_held = true;
    code = s.fail(decision.request + (is_dry ? " would be" : " is") + " stored, but has no effect yet: " + plain(decision.held),
                  exit_code::no);
  } else if (!is_dry && !decision.request.empty() && wait.wanted) {
    const auto effect = await_effect(s.client, began + wait.timeout, look);
    code = report_effect(s, decision, wait, effect);
    if (code == exit_code::good && !effect->why.empty()) notes.push_back(effect->why);
  } else if (remark.empty() && !decision.request.empty()) {
    remark = " (requested; not waiting for the operator)";
  }
  if (code == exit_code::good) s.out << plain(decision.message) << remark << std::endl;
  for (const auto& note : notes) s.err << "note: " << plain(note) << "\n";
  return code;
}

int worse_exit_code(int a, int b) {
  constexpr int order[] = {exit_code::good, exit_code::waits, exit_code::pending, exit_code::no, exit_code::usage, exit_code::server};
  return std::ranges::find(order, a) < std::ranges::find(order, b) ? b : a;
}

}  // namespace endstate::kubectl
