#include "src/console/actions/commands.hpp"

#include "reconcile/base/strings.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::console {
namespace {

using reconcile::Code, reconcile::fail, reconcile::text_at;

constexpr std::size_t longest_text = 256;
constexpr std::int64_t most_replicas = 100'000;

constexpr std::string_view action_fields[] = {"action", "kind", "namespace", "name",    "text", "replicas",
                                              "to",     "wave", "gate",      "release", "rule", "digest"};

struct ActionForm {
  std::string_view action, kind, group, verb;
};
constexpr ActionForm action_forms[] = {
    {"pause", "MachineSet", "rollout", "pause"},
    {"resume", "MachineSet", "rollout", "resume"},
    {"promote", "MachineSet", "rollout", "promote"},
    {"abort", "MachineSet", "rollout", "abort"},
    {"retry", "MachineSet", "rollout", "retry"},
    {"undo", "MachineSet", "rollout", "undo"},
    {"pause", "Cluster", "rollout", "pause"},
    {"resume", "Cluster", "rollout", "resume"},
    {"abort", "Cluster", "rollout", "abort"},
    {"pause", "ReleaseChannel", "release", "pause"},
    {"resume", "ReleaseChannel", "release", "resume"},
    {"undo", "ReleaseChannel", "release", "undo"},
    {"approve", "ReleaseChannel", "release", "approve"},
    {"reject", "ReleaseChannel", "release", "reject"},
    {"repair", "Machine", "repair", "start"},
    {"acknowledge", "Repair", "repair", "ack"},
    {"release", "Repair", "repair", "release"},
    {"release", "Host", "repair", "release"},
    {"cancel", "Repair", "repair", "cancel"},
    {"scale", "MachineSet", "", "scale"},
    {"reboot", "Machine", "", "reboot"},
    {"maintain", "Host", "maintenance", "start"},
    {"end-maintenance", "Host", "maintenance", "end"},
};

bool has_only(const std::string& text, std::string_view others) {
  return std::ranges::all_of(text, [&](unsigned char c) {
    return (c < 128 && std::isalnum(c) != 0) || others.find(static_cast<char>(c)) != std::string_view::npos;
  });
}
bool is_name(const std::string& text) {
  return !text.empty() && text.size() <= 253 && text.front() != '-' && text.front() != '.' && has_only(text, "-._");
}

std::string shell_word(const std::string& word) {
  if (!word.empty() && has_only(word, "-._/=:@")) return word;
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

// What the plugin's command line would refuse.
std::string_view why_incomplete(const ActionCommand& c, const json& request) {
  for (const char* field : {"to", "text", "wave", "gate", "release", "rule", "digest"})
    if (request.contains(field) && (!request[field].is_string() || text_at(request, field).find('\0') != std::string::npos))
      return "to, text, wave, gate, release, rule and digest must be texts.";
  const auto to = text_at(request, "to"), gate = text_at(request, "gate");
  if (c.kind == "MachineSet" && (to.size() > 9 || to.find_first_not_of("0123456789") != std::string::npos))
    return "to must be the number of a revision.";
  if (!gate.empty() && ((gate != "Before" && gate != "After") || text_at(request, "wave").empty()))
    return "gate must be Before or After, and needs wave.";
  if (c.action == "acknowledge" && text_at(request, "text").find_first_not_of(' ') == std::string::npos)
    return "text must say what you know or do.";
  if (c.action == "maintain" && text_at(request, "text").empty()) return "text must say why the host goes into maintenance.";
  return {};
}

reconcile::Result<ActionCommand> with_replicas(ActionCommand c, const json& request) {
  const auto replicas = request.find("replicas");
  if (replicas == request.end() || !replicas->is_number_unsigned() || *replicas > most_replicas)
    return fail(Code::invalid, "replicas must be a whole number from 0 to 100000.");
  c.replicas = *replicas;
  c.words.push_back("--replicas=" + std::to_string(c.replicas));
  return c;
}

}  // namespace

std::string ActionCommand::text() const {
  std::string out = action == "scale" ? "kubectl" : "kubectl endstate";
  for (const auto& word : words) out.append(" ").append(shell_word(word));
  return out;
}

reconcile::Result<ActionCommand> command_for(const json& request) {
  for (const auto& [field, value] : request.items())
    if (std::ranges::count(action_fields, field) == 0)
      return fail(Code::invalid,
                  "An action has no field " + std::string(reconcile::cut(field, 63)) + ". For a dry run, ask /api/v1/actions/preview.");
  ActionCommand c{text_at(request, "action"), text_at(request, "kind"), text_at(request, "namespace"), text_at(request, "name")};
  const auto* form = std::ranges::find_if(action_forms, [&](const ActionForm& f) { return f.action == c.action && f.kind == c.kind; });
  if (form == std::end(action_forms)) return fail(Code::invalid, "There is no such action for this kind.");
  const bool has_namespace = c.kind != "ReleaseChannel";
  if (!is_name(c.name) || (has_namespace ? !is_name(c.name_space) : !c.name_space.empty()))
    return fail(Code::invalid, "name or namespace is no name of an object.");
  const auto text = text_at(request, "text");
  if (text.size() > longest_text) return fail(Code::invalid, "text may have at most 256 bytes.");
  if (const auto why = why_incomplete(c, request); !why.empty()) return fail(Code::invalid, std::string(why));
  if (!form->group.empty()) c.words.emplace_back(form->group);
  c.words.insert(c.words.end(),
                 {std::string(form->verb), reconcile::lower(c.kind) + (c.action == "scale" ? ".endstate.dev/" : "/") + c.name});
  if (has_namespace) c.words.insert(c.words.end(), {"-n", c.name_space});
  if (c.action == "scale") return with_replicas(std::move(c), request);
  const auto add_flag = [&](const char* flag, const std::string& value) {
    if (!value.empty()) c.words.push_back(std::string(flag) + "=" + value);
  };
  if (c.action == "undo") add_flag(has_namespace ? "--to-revision" : "--to", c.to = text_at(request, "to"));
  if (c.action == "reboot") add_flag("--wait", "false");
  if (form->group == "maintenance") add_flag("--reason", text);
  if (c.action == "repair") add_flag("--rule", text_at(request, "rule"));
  if (c.action == "approve" || c.action == "reject") {
    for (const std::string field : {"wave", "gate", "release"}) add_flag(("--" + field).c_str(), text_at(request, field.c_str()));
    add_flag("--comment", text);
  }
  if (form->group == "repair" && c.action != "repair" && !text.empty()) c.words.push_back(text.front() == '-' ? " " + text : text);
  return c;
}

}  // namespace endstate::console
