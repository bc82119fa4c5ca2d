#include "src/console/pages/asked.hpp"

#include "reconcile/transport/url.hpp"
#include "src/kubectl/previews/release.hpp"
#include "src/kubectl/steering/steer.hpp"
#include "src/kubectl/text/events.hpp"

namespace endstate::console {
namespace {

constexpr std::chrono::seconds asked_timeout{15};
constexpr std::size_t max_timeline = 100;

// The API server's own words would tell a viewer whether an object exists.
ApiReply refusal_for(const reconcile::Error& error) {
  using reconcile::Code;
  if (error.code == Code::forbidden || error.code == Code::not_found) return refusal(404, "It doesn't exist, or you may not read it.");
  return refusal(502, "The API server doesn't answer.");
}

ApiReply events_of(kubectl::Client& client, const std::string& name_space, const std::string& uid) {
  auto events = client.list<kubectl::ListedEvent>(name_space, reconcile::encode_query({{"fieldSelector", "regarding.uid=" + uid}}));
  if (!events) return refusal_for(events.error());
  std::ranges::stable_sort(*events, std::greater(), [](const auto& e) { return kubectl::last_time_of(*e); });
  events->resize(std::min(events->size(), max_timeline));
  auto out = json::array();
  for (const auto& e : *events)
    out.push_back({{"time", time_json(kubectl::last_time_of(*e))},
                   {"firstTime", time_json(std::max(e->event_time.time, e->first_time))},
                   {"count", std::max<std::int64_t>({1, e->series ? e->series->count : 0, e->old_count})},
                   {"type", e->type.view()},
                   {"reason", e->reason.view()},
                   {"message", e->note.view()}});
  return reply_with({{"events", out}});
}

ApiReply revisions_of(kubectl::Client& client, const std::string& name_space, const std::string& name) {
  const auto set = client.get<api::MachineSet>(name_space, name);
  if (!set) return refusal_for(set.error());
  std::ostream nowhere(nullptr);
  const auto revisions = kubectl::revisions_of({client, name_space, nowhere, nowhere}, **set);
  if (!revisions) return refusal_for(revisions.error());
  auto out = json::array();
  for (const auto& r : *revisions) out.push_back({{"number", r.number}, {"hash", r.hash.view()}, {"template", json::parse(r.template_)}});
  return reply_with({{"revisions", out}});
}

ApiReply rest_of_release(kubectl::Client& client, const std::string& name) {
  const auto channel = client.get<api::ReleaseChannel>("", name);
  if (!channel) return refusal_for(channel.error());
  std::vector<std::string> notes;
  const auto preview = kubectl::preview_release(client, *channel, {}, std::nullopt, notes);
  if (!preview) return refusal_for(preview.error());
  return reply_with({{"time", time_json(client.now())}, {"preview", described_json(*preview)}, {"notes", notes}});
}

}  // namespace

bool is_asked_for(const PageAddress& a) {
  return a.is({"events", "*", "*"}) || a.is({"machinesets", "*", "*", "revisions"}) || a.is({"channels", "*", "preview"});
}

ApiReply ask_for_page(Viewer& viewer, const PageAddress& a) {
  const auto client = viewer.connect(asked_timeout);
  if (a.parts[0] == "channels") return rest_of_release(*client, a.parts[1]);
  return (a.parts[0] == "events" ? events_of : revisions_of)(*client, a.parts[1], a.parts[2]);
}

}  // namespace endstate::console
