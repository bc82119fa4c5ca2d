#include "controllers/machine_set/settings/past.hpp"

#include <algorithm>
#include <functional>

#include "controllers/common/machine_state.hpp"
#include "controllers/common/walk.hpp"
#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/settings/settings.hpp"

namespace endstate::machine_set {
namespace {

constexpr std::size_t longest_hash = 12;  // with a set's name of 50 characters, a revision's name has 63

template <class Look>
void each_own_or_orphan(const MachineSetSnapshot& s, const Look& look) {
  for (const auto* some : {&s.machines, &s.orphans})
    walk<ReadParts::settings>(*some, std::identity(), [&](const Ref<api::Machine>& m) { look(*m); });
}

}  // namespace

std::vector<RevisionUse> revisions_in_use(const MachineSetSnapshot& s) {
  std::vector<RevisionUse> out;
  OncePerLists<std::size_t, 2> once;
  const bool are_all_deleted = s.orphans.empty() && std::ranges::all_of(s.machines, [](const auto& m) { return m->metadata.deleting(); });
  each_own_or_orphan(s, [&](const api::Machine& m) {
    const auto find_or_add = [&] {
      const Text hash = desired_revision(m);
      const auto at = static_cast<std::size_t>(std::ranges::find(out, hash, &RevisionUse::hash) - out.begin());
      if (at == out.size()) out.push_back({.hash = hash});
      return at;
    };
    const auto at = once(find_or_add, m.metadata.labels, m.spec.packages);
    out[at].machines += m.metadata.deleting() && !are_all_deleted ? 0 : 1;
  });
  std::ranges::sort(out, {}, [](const RevisionUse& use) { return std::pair(-use.machines, use.hash.view()); });
  return out;
}

std::optional<Revision> revision_from_machines(const MachineSetSnapshot& s, const Text& hash) {
  if (hash.view().size() > longest_hash || hash.view().find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789") != std::string_view::npos)
    return std::nullopt;
  const api::MachineSpec* most = nullptr;  // Boyer and Moore's majority vote: a machine that was edited by hand is outvoted
  std::int64_t lead = 0;
  each_own_or_orphan(s, [&](const api::Machine& m) {
    if (!(hash == desired_revision(m))) return;
    if (lead == 0) most = &m.spec;
    lead += same_rolled_out(*most, m.spec) ? 1 : -1;
  });
  if (!most) return std::nullopt;
  Revision r{.hash = hash, .name = revision_name(s.set->metadata.name, hash), .number = 1};
  r.template_.metadata = s.set->spec.template_.metadata;  // a Machine doesn't say which of its labels are from a template
  r.template_.spec = {.packages = api::slots_as<api::TemplateSlot>(most->packages),
                      .readiness_gates = most->readiness_gates,
                      .taints = most->taints,
                      .labels = most->labels,
                      .deletion = most->deletion};
  r.canonical = canonical_template(r.template_);
  return r;
}

bool machines_tell_of_rejection(const MachineSetSnapshot& s) {
  const auto mark = hash_of_rolled_out(s.set->spec.template_.spec);
  bool found = false;
  each_own_or_orphan(s, [&](const api::Machine& m) { found = found || m.metadata.annotations.get(rejected_mark) == mark.view(); });
  return found;
}

bool machines_tell_of_return(const MachineSetSnapshot& s, const Text& hash) {
  bool found = false;
  each_own_or_orphan(s, [&](const api::Machine& m) {
    found = found || (hash == m.metadata.annotations.get(api::annotation::rollback_to) && hash == desired_revision(m));
  });
  return found;
}

}  // namespace endstate::machine_set
