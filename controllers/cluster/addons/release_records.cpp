#include "controllers/cluster/addons/release_records.hpp"

#include <algorithm>
#include <charconv>

namespace endstate::addons {

const HelmRecord* HelmRecords::newest(const std::function<bool(const HelmRecord&)>& fits) const {
  const auto found = std::ranges::find_if(all, fits);
  return found == all.end() ? nullptr : &*found;
}

std::optional<HelmRecords> read_release_records(AddonPass& pass, api::AddonStatus& status, const std::string& name_space,
                                                const HelmRun& writing) {
  using namespace std::chrono_literals;
  const auto& kind = *pass.s.kinds->get("", "v1", "Secret", {"secrets"});
  auto changed = writing.ended;
  auto marks = pass.mark_of("once ", "Secret", name_space, "sh.helm.release.v1." + status.name.str() + ".");
  marks.pop_back();
  for (auto it = pass.memory.done.lower_bound(marks); it != pass.memory.done.end() && it->first.starts_with(marks); ++it)
    changed = std::max(changed, it->second);
  const auto* fact =
      pass.ask({.id = "release " + name_space + "/" + status.name.str() + " after " + std::to_string(changed.time_since_epoch().count()),
                .resource = kind.resource,
                .name_space = name_space,
                .query = "labelSelector=owner%3Dhelm%2Cname%3D" + status.name.str(),
                .max_age = 10s,
                .items = &kind,
                .keep = [](const void*) { return true; }});
  if (fact == nullptr) return std::nullopt;
  pass.look_in(11s);
  if (!fact->body) {
    note_failure(status, "its Helm release can't be read: " + pass.explained(fact->body.error().message));
    return std::nullopt;
  }
  HelmRecords out;
  for (const auto& item : fact->items) {
    const auto& meta = kind.meta(item.get());
    auto& record = out.all.emplace_back(HelmRecord{.secret = {"v1", "Secret", "secrets", meta.name_space, meta.name},
                                                   .uid = meta.uid.str(),
                                                   .status = std::string(meta.labels.get("status")),
                                                   .label = std::string(meta.labels.get(helm_revision_label)),
                                                   .time = meta.creation_timestamp.value_or(reconcile::WallTime())});
    const auto number = meta.labels.get("version");
    std::from_chars(number.data(), number.data() + number.size(), record.number);
  }
  std::ranges::sort(out.all, std::ranges::greater(), &HelmRecord::number);
  return out;
}

}  // namespace endstate::addons
