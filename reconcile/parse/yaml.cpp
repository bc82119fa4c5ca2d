#include "reconcile/parse/yaml.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sstream>
#include <system_error>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/yaml_manifests.hpp"
#include "reconcile/parse/yaml_spaces.hpp"

namespace reconcile {
namespace {

constexpr std::size_t max_bytes = 16U << 20;
constexpr std::size_t max_depth = 100;
constexpr std::size_t max_documents = 1000;
constexpr std::size_t max_oddities = 16;
constexpr std::size_t max_written_out = 1U << 20;  // limit for expanded aliases: nested ones can double the size with each level
constexpr std::string_view yaml_tag = "tag:yaml.org,2002:";
constexpr std::string_view unknown_tag = "the tag is not known: put a value that begins with '!' into quotes";

struct YamlRefused {  // thrown from yaml-cpp's callbacks and caught in read()
  YAML::Mark mark;
  std::string message;
};

bool is_digit(char c) { return c >= '0' && c <= '9'; }
std::size_t digits(std::string_view s, std::size_t from) {
  auto end = from;
  while (end < s.size() && is_digit(s[end])) ++end;
  return end - from;
}
bool one_of(std::string_view s, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), s) != words.end();
}

// Returns the JSON of a number in YAML 1.2's core schema, or nullopt if the text isn't one (10.3.2 Tag Resolution).
std::optional<std::string> number(std::string_view text) {
  if (text.starts_with("0x") || text.starts_with("0o")) {
    std::uint64_t value = 0;
    const auto [end, failed] = std::from_chars(text.data() + 2, text.data() + text.size(), value, text[1] == 'x' ? 16 : 8);
    if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return std::to_string(value);
  }
  std::string out;
  std::size_t at = 0;
  if (text.starts_with('-')) out = "-";
  if (text.starts_with('-') || text.starts_with('+')) at = 1;
  const auto whole = digits(text, at);
  out.append(whole > 0 ? text.substr(at, whole) : "0");
  at += whole;
  std::size_t fraction = 0;
  if (at < text.size() && text[at] == '.') {
    fraction = digits(text, ++at);
    out.append(".").append(fraction > 0 ? text.substr(at, fraction) : "0");
    at += fraction;
  }
  if (whole + fraction == 0) return std::nullopt;
  if (at < text.size() && (text[at] == 'e' || text[at] == 'E')) {
    auto sign = at + 1;
    if (sign < text.size() && (text[sign] == '-' || text[sign] == '+')) ++sign;
    const auto exponent = digits(text, sign);
    if (exponent == 0) return std::nullopt;
    out.append(text.substr(at, sign + exponent - at));
    at = sign + exponent;
  }
  if (at != text.size()) return std::nullopt;
  return out;
}

// 0644 is 420 in YAML 1.1 and 644 in YAML 1.2, so the author's intention is unknown.
bool ambiguous(std::string_view text) {
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  return text.size() > 1 && text[0] == '0' && is_digit(text[1]) && digits(text, 0) == text.size();
}

std::string plain(const YAML::Mark& mark, std::string_view text) {
  if (one_of(text, {"", "~", "null", "Null", "NULL"})) return "null";
  if (one_of(text, {"true", "True", "TRUE"})) return "true";
  if (one_of(text, {"false", "False", "FALSE"})) return "false";
  if (one_of(text, {".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF", "-.inf", "-.Inf", "-.INF", ".nan", ".NaN", ".NAN"}))
    throw YamlRefused{mark, "infinity and not-a-number have no place in JSON"};
  if (ambiguous(text)) throw YamlRefused{mark, "the number begins with 0: write it in quotes, or as a decimal number"};
  if (auto value = number(text)) return *value;
  return quote(text);
}

// Returns how YAML 1.2 writes what go-yaml reads in an unquoted scalar (its resolve.go).
std::string from_yaml_1_1(const std::string& text) {
  if (one_of(text, {"y", "Y", "yes", "Yes", "YES", "on", "On", "ON"})) return "true";
  if (one_of(text, {"n", "N", "no", "No", "NO", "off", "Off", "OFF"})) return "false";
  const std::size_t from = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  if (digits(text, from) == 0) return text;
  const std::string sign = text.starts_with('-') ? "-" : "";
  auto rest = text.substr(from);
  std::erase(rest, '_');
  const auto prefix = lower(rest.substr(0, 2));
  const int base = prefix == "0x" ? 16 : prefix == "0b" ? 2 : prefix.starts_with('0') ? 8 : 10;
  std::uint64_t value = 0;
  const auto* last = rest.data() + rest.size();
  const auto [end, failed] = std::from_chars(rest.data() + (one_of(prefix, {"0x", "0b", "0o"}) ? 2 : 0), last, value, base);
  if (failed == std::errc() && end == last) return sign + std::to_string(value);
  while (rest.starts_with('0') && digits(rest, 0) > 1) rest.erase(0, 1);  // 089 is decimal
  return number(sign + rest).value_or(text);
}

// Writes JSON while yaml-cpp parses. There is no tree, so the memory used exceeds the input only by the quotes and expanded aliases.
class YamlToJsonWriter final : public YAML::EventHandler {
 public:
  enum class Manner : std::uint8_t { strict, lenient, as_kubectl };
  using Edit = std::function<Result<void>(YamlScalar&)>;
  YamlToJsonWriter(std::string_view source, Manner manner, Edit edit)
      : source_(source), lenient_(manner != Manner::strict), is_1_1_(manner == Manner::as_kubectl), edit_(std::move(edit)) {}
  void OnDocumentStart(const YAML::Mark&) override {
    out_.clear();
    anchors_.clear();
    oddities_.clear();
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto from = scalar(mark, "", true);
    keep(anchor, from);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (!lenient_) throw YamlRefused{mark, "aliases (*name) are refused: write it out"};
    const auto it = anchors_.find(anchor);
    if (it == anchors_.end()) throw YamlRefused{mark, "an alias inside of what it names"};
    const bool is_scalar = !it->second.starts_with('{') && !it->second.starts_with('[');
    if (is_scalar && !levels_.empty() && levels_.back().map && levels_.back().key_next)
      throw YamlRefused{mark, "an alias as a key: write it out"};
    before_value(mark, is_scalar);
    if (out_.size() + it->second.size() > max_written_out) throw YamlRefused{mark, "its aliases make more than 1 MiB of it"};
    out_ += it->second;
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, const std::string& value) override {
    const bool unquoted =
        tag == "?" || one_of(tag, {"tag:yaml.org,2002:int", "tag:yaml.org,2002:float", "tag:yaml.org,2002:bool", "tag:yaml.org,2002:null"});
    if (!unquoted && tag != "!" && !tag.empty() && tag != std::string(yaml_tag) + "str") throw YamlRefused{mark, std::string(unknown_tag)};
    note_oddity(mark, value);
    if (!edit_) return keep(anchor, scalar(mark, unquoted && is_1_1_ ? from_yaml_1_1(value) : value, unquoted));
    YamlScalar edited{value, unquoted};
    if (const auto done = edit_(edited); !done) throw YamlRefused{mark, done.error().message};
    keep(anchor, scalar(mark, edited.text, edited.plain));
    if (out_.size() > max_written_out) throw YamlRefused{mark, "the document has grown to more than 1 MiB"};
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, YAML::EmitterStyle::value) override {
    open(mark, tag, "seq", '[', anchor);
  }
  void OnSequenceEnd() override { close(']'); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, YAML::EmitterStyle::value) override {
    open(mark, tag, "map", '{', anchor);
  }
  void OnMapEnd() override { close('}'); }
  YamlDocument document() const { return {out_, oddities_}; }

 private:
  struct Level {
    bool map = false, key_next = false, empty = true;
    YAML::anchor_t anchor = 0;
    std::size_t from = 0;  // offset in out_
    std::set<std::string, std::less<>> keys{};
  };

  // A character that was written as an escape isn't in the source, and is meant.
  void note_oddity(const YAML::Mark& mark, const std::string& value) {
    if (oddities_.size() == max_oddities || find_odd_space(value) == std::string::npos) return;
    const auto begin = std::min(static_cast<std::size_t>(mark.pos), source_.size());
    const auto at = find_odd_space(source_.substr(0, begin + value.size() + 2), begin);
    if (at == std::string_view::npos) return;
    const auto line = mark.line + 1 + std::ranges::count(source_.substr(begin, at - begin), '\n');
    const bool is_key = !levels_.empty() && levels_.back().map && levels_.back().key_next;
    oddities_.push_back({value, is_key, odd_space_message(source_, at, static_cast<std::size_t>(line))});
  }

  // Stores out_ from `from` on as the text that replaces an alias of that anchor.
  void keep(YAML::anchor_t anchor, std::size_t from) {
    if (lenient_ && anchor != 0) anchors_[anchor] = out_.substr(from);
  }

  void separate(Level& level) {
    if (!level.empty) out_ += ',';
    level.empty = false;
  }
  // Writes the separator before a value, if its level needs one, and checks that a value may come next.
  void before_value(const YAML::Mark& mark, bool is_scalar) {
    if (levels_.empty()) return;
    auto& level = levels_.back();
    if (!level.map) return separate(level);
    if (level.key_next && !is_scalar) throw YamlRefused{mark, "a key must be a scalar"};
    level.key_next = !level.key_next;
  }
  std::size_t scalar(const YAML::Mark& mark, const std::string& text, bool unquoted) {  // returns the value's offset in out_
    if (!levels_.empty() && levels_.back().map && levels_.back().key_next) {
      key(mark, text, unquoted);
      return out_.size();
    }
    before_value(mark, true);
    const auto from = out_.size();
    out_ += unquoted ? plain(mark, text) : quote(text);
    return from;
  }
  void key(const YAML::Mark& mark, const std::string& text, bool unquoted) {
    auto& level = levels_.back();
    if (unquoted && text == "<<" && !lenient_) throw YamlRefused{mark, "merge keys (<<) are refused: write it out"};
    if (!level.keys.insert(text).second && !lenient_) throw YamlRefused{mark, "the key " + quote(text) + " occurs twice"};
    separate(level);
    level.key_next = false;
    out_ += quote(text) + ":";
  }
  void open(const YAML::Mark& mark, const std::string& tag, std::string_view own, char bracket, YAML::anchor_t anchor) {
    if (!tag.empty() && tag != "?" && tag != "!" && tag != std::string(yaml_tag).append(own))
      throw YamlRefused{mark, std::string(unknown_tag)};
    before_value(mark, false);
    if (levels_.size() == max_depth) throw YamlRefused{mark, "more than " + std::to_string(max_depth) + " levels deep"};
    levels_.push_back({.map = bracket == '{', .key_next = bracket == '{', .anchor = anchor, .from = out_.size()});
    out_ += bracket;
  }
  void close(char bracket) {
    out_ += bracket;
    keep(levels_.back().anchor, levels_.back().from);
    levels_.pop_back();
  }

  const std::string_view source_;
  const bool lenient_, is_1_1_;
  const Edit edit_;  // may be null
  std::string out_;
  std::map<YAML::anchor_t, std::string> anchors_;
  std::vector<Level> levels_;
  std::vector<YamlOddity> oddities_;
};

std::unexpected<Error> refuse(std::string_view yaml, const YAML::Mark& mark, const std::string& message) {
  std::string where = mark.is_null() ? "" : "line " + std::to_string(mark.line + 1) + ", column " + std::to_string(mark.column + 1) + ": ";
  const auto cause = mark.is_null() ? std::nullopt : odd_space_behind_error(yaml, static_cast<std::size_t>(mark.line) + 1);
  return fail(Code::invalid, "YAML: " + (cause ? *cause + " (" + where + message + ")" : where + message));
}

Result<std::vector<YamlDocument>> read(std::string_view yaml, YamlToJsonWriter::Manner manner = YamlToJsonWriter::Manner::strict,
                                       const YamlToJsonWriter::Edit& edit = {}) {
  if (yaml.size() > max_bytes) return fail(Code::invalid, "YAML: longer than " + std::to_string(max_bytes >> 20) + " MiB");
  if (yaml.starts_with("\uFEFF")) yaml.remove_prefix(3);  // so that the positions of yaml-cpp are offsets in it
  // A CR alone is a line break in YAML, but for yaml-cpp 0.7 a comment goes on after it.
  if (yaml.find('\n') == std::string_view::npos && yaml.find('\r') != std::string_view::npos) {
    std::string lines(yaml);
    std::ranges::replace(lines, '\r', '\n');
    return read(lines, manner, edit);
  }
  std::vector<YamlDocument> out;
  try {
    // If a quoted scalar isn't closed, yaml-cpp 0.7 silently extends it to the end of the text if that ends with a newline. It rejects a
    // document marker inside a quoted scalar, so one is appended.
    std::istringstream stream(std::string(yaml).append(yaml.ends_with('\n') ? "...\n" : ""));
    YAML::Parser parser(stream);
    YamlToJsonWriter writer(yaml, manner, edit);
    while (parser.HandleNextDocument(writer)) {
      if (out.size() == max_documents) return fail(Code::invalid, "YAML: more than " + std::to_string(max_documents) + " documents");
      out.push_back(writer.document());
      if (manner == YamlToJsonWriter::Manner::lenient) break;  // the first one only
    }
  } catch (const YamlRefused& refused) {
    return refuse(yaml, refused.mark, refused.message);
  } catch (const YAML::Exception& e) {
    return refuse(yaml, e.mark, e.msg.substr(0, e.msg.find(": ")));  // after that it quotes the text
  }
  return out;
}

// https://yaml.org/type/merge.html: a map's own keys take precedence over merged ones, and earlier merged maps over later ones.
void write_out_merges(nlohmann::json& value) {
  if (value.is_array() || value.is_object())
    for (auto& item : value) write_out_merges(item);
  if (!value.is_object()) return;
  const auto it = value.find("<<");
  if (it == value.end()) return;
  const auto merged = std::move(*it);
  value.erase(it);
  const auto add = [&](const nlohmann::json& other) {
    if (other.is_object()) value.insert(other.begin(), other.end());  // std::map::insert keeps existing keys
  };
  if (merged.is_array())
    for (const auto& other : merged) add(other);
  else
    add(merged);
}

// Returns whether readers of both YAML 1.1 and YAML 1.2 take the unquoted text as a string.
bool plain_is_string(std::string_view s) {
  const auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  if (s.empty() || !letter(s.front()) || s.back() == ' ' || s.back() == ':') return false;
  if (s.find(": ") != std::string_view::npos || s.find(" #") != std::string_view::npos) return false;
  if (!std::all_of(s.begin(), s.end(), [&](char c) {
        return letter(c) || is_digit(c) || std::string_view(" ._/-,;:()<>=+@").find(c) != std::string_view::npos;
      }))
    return false;
  return !one_of(lower(s), {"true", "false", "yes", "no", "on", "off", "y", "n", "null", "nan", "inf"});
}

// yaml-cpp can read the JSON, because JSON is YAML. A quoted scalar has the tag "!".
void write(YAML::Emitter& out, const YAML::Node& node) {
  switch (node.Type()) {
    case YAML::NodeType::Map:
      if (node.size() == 0) out << YAML::Flow;
      out << YAML::BeginMap;
      for (const auto& entry : node) {
        out << YAML::Key;
        write(out, entry.first);
        out << YAML::Value;
        write(out, entry.second);
      }
      out << YAML::EndMap;
      break;
    case YAML::NodeType::Sequence:
      if (node.size() == 0) out << YAML::Flow;
      out << YAML::BeginSeq;
      for (const auto& item : node) write(out, item);
      out << YAML::EndSeq;
      break;
    case YAML::NodeType::Scalar:
      if (node.Tag() == "!" && !plain_is_string(node.Scalar())) out << YAML::DoubleQuoted;
      out << node.Scalar();
      break;
    default: out << YAML::Null; break;
  }
}

}  // namespace

Result<std::string> yaml_to_json(std::string_view yaml) { return yaml_to_json(yaml, {}); }

Result<std::string> yaml_to_json(std::string_view yaml, const std::function<Result<void>(YamlScalar&)>& edit) {
  auto documents = read(yaml, YamlToJsonWriter::Manner::strict, edit);
  if (!documents) return fail(std::move(documents.error()));
  if (documents->size() > 1) return fail(Code::invalid, "YAML: expected one document, there are " + std::to_string(documents->size()));
  return documents->empty() ? std::string("null") : std::move(documents->front().json);
}

Result<std::vector<YamlDocument>> yaml_documents(std::string_view yaml) {
  auto documents = read(yaml);
  if (documents) std::erase_if(*documents, [](const YamlDocument& d) { return d.json == "null"; });
  return documents;
}

Result<std::vector<YamlDocument>> yaml_manifests(std::string_view yaml) {
  auto documents = read(yaml, YamlToJsonWriter::Manner::as_kubectl);
  if (!documents) return documents;
  std::erase_if(*documents, [](const YamlDocument& d) { return d.json == "null"; });
  for (auto& d : *documents) {
    auto value = nlohmann::json::parse(d.json, nullptr, false);
    if (value.is_discarded()) return fail(Code::invalid, "YAML: can't be said in JSON");
    write_out_merges(value);
    d.json = value.dump();
  }
  return documents;
}

Result<std::vector<std::string>> yaml_documents_to_json(std::string_view yaml) {
  auto documents = yaml_documents(yaml);
  if (!documents) return fail(std::move(documents.error()));
  std::vector<std::string> out;
  for (auto& d : *documents) out.push_back(std::move(d.json));
  return out;
}

Result<std::string> yaml_config_to_json(std::string_view yaml) {
  auto documents = read(yaml, YamlToJsonWriter::Manner::lenient);
  if (!documents) return fail(std::move(documents.error()));
  if (documents->empty()) return std::string("null");
  auto value = nlohmann::json::parse(documents->front().json, nullptr, false);  // at most max_depth levels
  if (value.is_discarded()) return fail(Code::invalid, "YAML: can't be said in JSON");
  write_out_merges(value);
  return value.dump();
}

Result<std::string> json_to_yaml(std::string_view json) {
  if (auto checked = yaml_to_json(json); !checked) return fail(std::move(checked.error()));
  YAML::Emitter out;
  write(out, YAML::Load(std::string(json)));
  if (!out.good()) return fail(Code::invalid, "YAML: " + out.GetLastError());
  return std::string(out.c_str()) + "\n";
}

}  // namespace reconcile
