#include "src/agent/state/journal_file.hpp"

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/agent/host/reserve.hpp"
#include "src/agent/state/own_version.hpp"
#include "src/agent/state/seen.hpp"

namespace endstate::agent {
namespace {

constexpr std::size_t max_journal = std::size_t{16} << 20U;

std::string journal_path() { return state_path("journal.json"); }
std::string journal_before_path() { return state_path("journal.before.json"); }

}  // namespace

// Unknown enum values are accepted in what only describes the past, but not in an attempt that has begun.
Result<Journal> parse_journal(std::string_view text) {
  reconcile::Pool pool;
  auto journal = reconcile::decode<Journal>(text, pool, reconcile::UnknownWords::kept);
  if (!journal) return journal;
  if (journal->format != journal_format) return fail(Code::invalid, "it is of a newer agent");
  for (const auto& r : journal->slots)
    if (r.attempt && (!reconcile::is_known(r.attempt->work) || !reconcile::is_known(r.attempt->phase)))
      return fail(Code::invalid, "a newer agent has begun work on slot " + r.slot.str() + " that this one doesn't know");
  return journal;
}

// A newer agent that was reverted may have left a journal that this agent can't read. During its trial it changed nothing else, so the copy
// from before the trial is still correct.
Result<Journal> read_journal(HostSystem& host) {
  auto text = host.read(journal_path(), max_journal);
  if (!text && text.error().code == Code::not_found) return Journal();
  if (!text) return fail(text.error());
  auto journal = parse_journal(*text);
  if (journal) return journal;
  const auto trial = read_trial(host);
  const auto old_text = host.read(journal_before_path(), max_journal);
  if (trial && *trial && !(*trial)->failed.empty() && old_text) {
    auto before = parse_journal(*old_text);
    const auto* record = before ? find_slot(*before, agent_slot) : nullptr;
    if (record != nullptr && record->attempt && record->attempt->to == (*trial)->to) return before;
  }
  return fail(Code::invalid, journal_path() + " can't be read: " + journal.error().message + "; nothing is touched until it can");
}

Result<void> write_journal(HostSystem& host, const Journal& journal) {
  return write_with_reserve(host, journal_path(), reconcile::encode(journal), 0600);
}

Result<void> copy_journal(HostSystem& host) { return host.copy(journal_path(), journal_before_path()); }

}  // namespace endstate::agent
