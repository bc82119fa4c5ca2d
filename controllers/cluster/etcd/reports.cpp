#include "controllers/cluster/etcd/reports.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;
using nlohmann::json;
using reconcile::text_at;

namespace {

// Returns the last line that starts with `open` and is valid JSON. Programs may print warnings before it.
json last_json(std::string_view log, std::string_view open) {
  while (!log.empty() && (log.back() == '\n' || log.back() == '\r')) log.remove_suffix(1);
  while (!log.empty()) {
    const auto end = log.rfind('\n');
    const auto line = end == std::string_view::npos ? log : log.substr(end + 1);
    if (line.starts_with(open)) {
      auto found = json::parse(line, nullptr, false);
      if (!found.is_discarded()) return found;
    }
    log = end == std::string_view::npos ? std::string_view() : log.substr(0, end);
  }
  return {};
}

std::int64_t number(const json& object, const char* name) {
  return object.contains(name) && object[name].is_number() ? object[name].get<std::int64_t>() : std::int64_t{0};
}
std::uint64_t id(const json& object, const char* name) {
  return object.contains(name) && object[name].is_number_unsigned() ? object[name].get<std::uint64_t>() : std::uint64_t{0};
}

// Formats an id as etcdctl expects it. The option --hex of etcdctl isn't used, because its output doesn't show learners (3.6.16).
std::string hex(std::uint64_t number) {
  char buffer[16];
  return {buffer, std::to_chars(std::begin(buffer), std::end(buffer), number, 16).ptr};
}

}  // namespace

std::optional<std::vector<MemberEntry>> read_members(std::string_view log) {
  const auto found = last_json(log, "{\"header\"");
  if (!found.is_object() || !found.contains("members") || !found["members"].is_array()) return std::nullopt;
  std::vector<MemberEntry> out;
  for (const auto& m : found["members"]) {
    if (!m.is_object()) return std::nullopt;
    const auto number = id(m, "ID");
    MemberEntry entry{.id = hex(number),
                      .name = text_at(m, "name"),
                      .learner = m.contains("isLearner") && m["isLearner"].is_boolean() && m["isLearner"].get<bool>(),
                      .peers = {}};
    if (number == 0 || !m.contains("peerURLs") || !m["peerURLs"].is_array()) return std::nullopt;
    for (const auto& url : m["peerURLs"])
      if (url.is_string()) entry.peers.push_back(url.get<std::string>());
    out.push_back(std::move(entry));
  }
  return out.empty() ? std::nullopt : std::optional(std::move(out));
}

const MemberEntry* entry_of(const Site& site, const std::vector<MemberEntry>& members, std::int64_t i) {
  const auto url = site.peer_url(i);
  for (const auto& m : members)
    if (std::find(m.peers.begin(), m.peers.end(), url) != m.peers.end()) return &m;
  return nullptr;
}

namespace {

// Parses "memberID:3402162624949581042 alarm:NOSPACE ". Each member reports the alarms of all members.
void read_alarm(std::string_view text, EtcdReport& out) {
  constexpr std::string_view of = "memberID:", what = "alarm:";
  const auto id = text.find(of), alarm = text.find(what);
  if (alarm == std::string_view::npos || out.members.empty()) return;
  std::uint64_t number = 0;
  if (id != std::string_view::npos) std::from_chars(text.data() + id + of.size(), text.data() + text.size(), number);
  const auto name = text.substr(alarm + what.size(), text.substr(alarm + what.size()).find(' '));
  // An alarm of a removed member counts, too.
  const auto at = std::find(out.ids.begin(), out.ids.end(), hex(number));
  auto& alarms = out.members[at == out.ids.end() ? 0 : static_cast<std::size_t>(at - out.ids.begin())].alarms;
  if (std::find(alarms.begin(), alarms.end(), name) == alarms.end()) alarms.emplace_back(name);
}

}  // namespace

std::optional<EtcdReport> read_status(const EtcdAccess& etcd, std::string_view log) {
  const auto found = last_json(log, "[");
  if (!found.is_array()) return std::nullopt;
  EtcdReport out;
  for (const auto& member : etcd.members) {
    for (const auto& e : found) {
      if (!e.is_object() || text_at(e, "Endpoint") != member.url || !e.contains("Status") || !e["Status"].is_object()) continue;
      const auto& s = e["Status"];
      api::EtcdMember m{.name = member.name, .version = text_at(s, "version"), .leader = {}};
      m.database_bytes = number(s, "dbSize");
      m.database_bytes_in_use = number(s, "dbSizeInUse");
      m.quota_bytes = number(s, "dbSizeQuota");
      const auto header = s.value("header", json::object());
      const auto self = id(header, "member_id");
      if (self != 0 && id(s, "leader") == self) m.leader = true;
      out.revision = std::max(out.revision, number(header, "revision"));
      out.members.push_back(std::move(m));
      out.ids.push_back(hex(self));
      break;
    }
  }
  if (out.members.empty()) return std::nullopt;
  for (const auto& e : found)
    if (const auto at = json::json_pointer("/Status/errors"); e.is_object() && e.contains(at) && e[at].is_array())
      for (const auto& error : e[at])
        if (error.is_string()) read_alarm(error.get_ref<const std::string&>(), out);
  return out;
}

}  // namespace endstate::cluster
