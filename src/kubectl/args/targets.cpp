#include "src/kubectl/args/targets.hpp"

#include <algorithm>

#include "apis/v1alpha1/all/kinds.hpp"
#include "reconcile/base/strings.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t longest_typo = 128;  // letters that are compared

bool is_among_kinds(const KindNames* kind, const std::vector<std::string>& kinds) {
  return kind != nullptr && std::ranges::find(kinds, kind->resource->kind) != kinds.end();
}

reconcile::Result<std::string> read_kind(const std::string& word, const std::vector<std::string>& kinds) {
  const auto* kind = find_kind(word);
  if (is_among_kinds(kind, kinds)) return std::string(kind->resource->kind);
  std::string all;
  for (const auto& k : kinds) all.append(all.empty() ? "" : ", ").append(reconcile::lower(k));
  const auto hint = kind_hint({word}, kinds);
  return reconcile::fail(reconcile::Code::invalid, "this command knows no kind '" + word + "'" +
                                                       (hint.empty() ? "; name objects as KIND/NAME, where KIND is " + all : hint));
}

}  // namespace

std::span<const KindNames> own_kinds() {
  static constexpr auto all = v1alpha1::map_kinds([]<class T>() {
    const auto names = crd(static_cast<const T*>(nullptr));
    const auto* kind = v1alpha1::is_written_by_users<T> ? &reconcile::kind_of<T> : nullptr;
    return KindNames{&reconcile::resource_of<T>, names.singular, names.short_name, kind};
  });
  return all;
}

std::vector<std::string> kinds_of_users() {
  std::vector<std::string> out;
  for (const auto& k : own_kinds())
    if (k.kind != nullptr) out.emplace_back(k.resource->kind);
  return out;
}

const KindNames* find_kind(std::string_view word) {
  const auto text = reconcile::lower(word);
  const auto dot = std::min(text.find('.'), text.size());
  const auto name = text.substr(0, dot), group = text.substr(dot);
  if (!group.empty() && group != ".endstate.dev" && group != ".v1alpha1.endstate.dev") return nullptr;
  for (const auto& k : own_kinds())
    if (name == k.singular || name == k.resource->plural || name == k.short_name) return &k;
  return nullptr;
}

const KindNames* probable_kind(std::string_view word) {
  const auto name = reconcile::lower(word.substr(0, word.find('.')));
  if (const auto* exact = find_kind(name)) return exact;
  const KindNames* best = nullptr;
  auto least = name.size() / 3 + 2;
  for (const auto& k : own_kinds()) {
    auto distance = std::min(typo_distance(name, k.singular), typo_distance(name, k.resource->plural));
    if (name.size() > 2 && k.singular.find(name) != std::string_view::npos) distance = std::min<std::size_t>(distance, 2);  // "Budget"
    if (distance >= least || distance * 2 > k.singular.size()) continue;
    least = distance;
    best = &k;
  }
  return best;
}

std::size_t typo_distance(std::string_view a, std::string_view b) {
  a = a.substr(0, longest_typo);
  b = b.substr(0, longest_typo);
  std::vector d(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i)
    for (std::size_t j = 0; j <= b.size(); ++j) {
      d[i][j] = i == 0 || j == 0 ? i + j : std::min({d[i - 1][j] + 1, d[i][j - 1] + 1, d[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) d[i][j] = std::min(d[i][j], d[i - 2][j - 2] + 1);
    }
  return d[a.size()][b.size()];
}

std::string kind_hint(const std::vector<std::string>& words, const std::vector<std::string>& kinds) {
  if (words.empty()) return {};
  const auto word = words[0].substr(0, words[0].find('/'));
  const auto* meant = find_kind(word) == nullptr ? probable_kind(word) : nullptr;
  return is_among_kinds(meant, kinds) ? "; did you mean " + std::string(meant->singular) + " (" + std::string(meant->resource->kind) + ")?"
                                      : "";
}

reconcile::Result<std::vector<ObjectArg>> parse_targets(const std::vector<std::string>& words, const std::vector<std::string>& kinds) {
  using reconcile::Code, reconcile::fail;
  if (words.empty()) return fail(Code::invalid, "name a kind or an object, like machineset/workers");
  const bool with_kinds = words[0].find('/') != std::string::npos;
  std::vector<ObjectArg> out;
  if (with_kinds) {
    for (const auto& word : words)
      out.push_back({word.substr(0, word.find('/')), word.substr(std::min(word.find('/'), word.size() - 1) + 1)});
  } else {
    for (std::size_t from = 0; from <= words[0].size();) {
      const auto kind = words[0].substr(from, words[0].find(',', from) - from);
      from += kind.size() + 1;
      if (words.size() == 1) out.push_back({kind, ""});
      for (std::size_t i = 1; i < words.size(); ++i) out.push_back({kind, words[i]});
    }
  }
  for (auto& object : out) {
    if ((object.name.empty() && (with_kinds || words.size() > 1)) || object.name.find('/') != std::string::npos)
      return fail(Code::invalid, "name objects either as KIND NAME..., or each as KIND/NAME");
    auto kind = read_kind(object.kind, kinds);
    if (!kind) return fail(std::move(kind.error()));
    object.kind = std::move(*kind);
  }
  return out;
}

std::optional<ObjectArg> parse_target(const std::vector<std::string>& words, const std::vector<std::string>& kinds) {
  const auto all = parse_targets(words, kinds);
  if (!all || all->size() != 1 || all->front().name.empty()) return std::nullopt;
  return all->front();
}

std::string read_server_names(std::span<std::string> words) {
  for (auto& word : words) {
    const bool is_node = word.starts_with("node/") && !word.ends_with('/') && std::ranges::count(word, '/') == 1;
    if (is_node || (!word.empty() && !word.contains('/'))) continue;
    const auto target = parse_target({word}, {"Host", "Machine"});
    if (!target) return "'" + word + "' names no server: give NAME, host/NAME, machine/NAME or node/NAME";
    word = (target->kind == "Host" ? "host/" : "machine/") + target->name;
  }
  return {};
}

std::optional<std::string> server_in(const std::vector<std::string>& words) {
  if (words.size() != 1) return std::nullopt;
  const auto& word = words.front();
  if (word.starts_with("node/")) return word;
  const bool has_number = word.find_first_of("0123456789") != std::string::npos && find_kind(word) == nullptr;
  if (word.empty() || word.find_first_of("/,") != std::string::npos || (!has_number && probable_kind(word) != nullptr)) return std::nullopt;
  return word;
}

}  // namespace endstate::kubectl
