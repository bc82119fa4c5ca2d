#include "src/console/model/picture.hpp"

namespace endstate::console {

Ref<FleetPicture> readable_part(const Ref<FleetPicture>& whole, const MayList& may_list) {
  std::map<std::string_view, std::set<Text>> limited;  // the namespaces of each kind that can't be read everywhere
  std::string key = "part";
  each_list(whole->objects, [&](const auto& list) {
    const auto& resource = *kind_in<decltype(list)>.resource;
    if (may_list(resource, {})) return;
    auto& allowed = limited[resource.kind];
    key.append(" ").append(resource.kind);
    for (const auto& name_space : whole->namespaces)
      if (resource.namespaced && may_list(resource, name_space)) key.append(",").append(allowed.insert(name_space).first->view());
  });
  if (limited.empty()) return whole;
  return whole->once<FleetPicture>(key, [&] {
    auto part = std::make_shared<FleetPicture>();
    part->objects = whole->objects;
    part->hidden = whole->hidden;
    each_list(part->objects, [&](auto& list) {
      const auto allowed = limited.find(kind_in<decltype(list)>.resource->kind);
      if (allowed == limited.end()) return;
      std::erase_if(list, [&](const auto& o) { return !allowed->second.contains(o->metadata.name_space); });
      if (allowed->second.empty()) part->hidden.emplace_back(allowed->first);
    });
    for (const auto& [set, samples] : whole->samples)
      if (part->find<api::MachineSet>(set.name_space, set.name)) part->samples.emplace(set, samples);
    part->stale = whole->stale;
    part->leaderless_since = whole->leaderless_since;
    part->now = whole->now;
    part->rights = key;
    part->lasting = whole->lasting;
    return part;
  });
}

}  // namespace endstate::console
