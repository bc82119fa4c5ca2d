#include "src/agent/converge/unneeded.hpp"

#include <algorithm>

#include "src/agent/converge/report.hpp"

namespace endstate::agent {
namespace {

bool is_needed(const ConvergeInput& in, const std::string& id, const GenerationSeen& generation) {
  for (const auto& r : in.journal.slots)
    if (r.good == id || r.previous == id || r.unfinished == id || (r.attempt && r.attempt->to == id)) return true;
  const auto slot = in.seen.slots.find(generation.manifest->slot.view());
  if (slot != in.seen.slots.end() && slot->second.current == id) return true;  // left in effect by a repair that failed
  const auto* t = in.target.find(generation.manifest->slot);
  if (t == nullptr || t->key != generation.manifest->key || is_given_up(in, *t)) return false;
  // Another copy of the installed version is needed only to replace a damaged one. An old copy would be taken for a whole one, because only
  // generations in use are checked.
  return !is_good(in, *t) || is_damaged(in, *t);
}

// A generation may be in use although its manifest can't be read, for example because a newer agent wrote it. It is kept until it is
// replaced.
bool is_in_effect(const ConvergeInput& in, std::string_view generation) {
  return std::any_of(in.journal.slots.begin(), in.journal.slots.end(),
                     [&](const SlotRecord& r) { return r.good == generation || (r.attempt && r.attempt->to == generation); });
}

bool is_blob_needed(const ConvergeInput& in, std::string_view sha) {
  const auto& to_come = in.target.prefetch;
  if (std::any_of(to_come.begin(), to_come.end(), [&](const auto& a) { return a.sha256 == sha; })) return true;
  return std::any_of(in.target.slots.begin(), in.target.slots.end(), [&](const TargetSlot& t) {
    if (t.artifact && t.artifact->sha256 == sha && !is_given_up(in, t)) return true;
    // Until the new version is installed, the current one may have to be staged again.
    const auto* record = find_slot(in.journal, t.slot);
    const auto again = record != nullptr && !is_good(in, t) ? again_of(in, record->good) : std::nullopt;
    return again && again->artifact && again->artifact->sha256 == sha;
  });
}

}  // namespace

std::vector<std::string> unneeded_paths(const ConvergeInput& in) {
  std::vector<std::string> paths;
  for (const auto& [id, generation] : in.seen.generations)
    if (!is_needed(in, id, generation)) paths.push_back("generations/" + id);
  for (const auto& sha : in.seen.blobs)
    if (!is_blob_needed(in, sha)) paths.push_back("blobs/" + sha);
  for (const auto& path : in.seen.leftovers) {
    const auto name = std::string_view(path).substr(path.rfind('/') + 1);
    const bool wanted = path.starts_with("blobs/") ? is_blob_needed(in, name.substr(0, name.find('.'))) : is_in_effect(in, name);
    if (!wanted) paths.push_back(path);
  }
  return paths;
}

}  // namespace endstate::agent
