// Finds objects by a part of their names. A Host is also found by the name of its Node.
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/base/strings.hpp"
#include "src/console/pages/pages.hpp"

namespace endstate::console {
namespace {

constexpr std::size_t max_found = 20;

template <class T>
std::size_t place_in_name(const T& object, std::string_view text) {
  const auto at = object.metadata.name.view().find(text);
  if constexpr (std::is_same_v<T, api::Host>)
    if (at == std::string_view::npos) return std::string_view(node_name_of(object)).find(text);
  return at;
}

}  // namespace

// Names that begin with the text come first, and each kind has a share of the places.
json search_page(const FleetPicture& p, const std::string& typed) {
  const auto text = reconcile::lower(typed);
  std::vector<std::pair<bool, json>> found;
  std::size_t count = 0;
  const auto search = [&]<class T>(const Refs<T>& list) {
    std::size_t room = max_found / 2;
    for (const bool begins : {true, false})
      for (const auto& o : list) {
        const auto at = place_in_name(*o, text);
        if (at == std::string_view::npos || (at == 0) != begins) continue;
        ++count;
        if (room == 0) continue;
        --room;
        const auto& meta = o->metadata;
        found.emplace_back(
            meta.name != text,
            json{{"kind", reconcile::resource_of<T>.kind}, {"namespace", meta.name_space.view()}, {"name", meta.name.view()}});
      }
  };
  const auto with_pages = std::tie(p.all<api::Cluster>(), p.all<api::MachineSet>(), p.all<api::Machine>(), p.all<api::Host>(),
                                   p.all<api::Repair>(), p.all<api::ReleaseChannel>());
  if (!text.empty()) each_list(with_pages, search);
  std::ranges::stable_sort(found, {}, [](const auto& one) { return one.first; });
  json out{{"found", json::array()}, {"count", count}};
  for (std::size_t i = 0; i < std::min(found.size(), max_found); ++i) out["found"].push_back(std::move(found[i].second));
  return out;
}

}  // namespace endstate::console
