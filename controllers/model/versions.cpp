#include "controllers/model/versions.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "controllers/common/image_tag.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;

namespace {

struct Semver {
  std::array<int, 3> numbers{};
  std::string_view pre;  // "rc.1"
};
Semver read_semver(std::string_view v) {
  Semver out;
  if (v.starts_with('v')) v.remove_prefix(1);
  v = v.substr(0, v.find('+'));
  for (auto& n : out.numbers) {
    const auto [end, error] = std::from_chars(v.data(), v.data() + v.size(), n);
    if (error != std::errc()) break;
    v.remove_prefix(static_cast<std::size_t>(end - v.data()));
    if (!v.starts_with('.')) break;
    v.remove_prefix(1);
  }
  if (v.starts_with('-')) out.pre = v.substr(1);
  return out;
}

std::optional<int> number(std::string_view word) {
  int out = 0;
  const auto* const end = word.data() + word.size();
  const auto [at, error] = std::from_chars(word.data(), end, out);
  return error == std::errc() && at == end ? std::optional(out) : std::nullopt;
}
std::string_view take_word(std::string_view& text) {
  const auto dot = text.find('.');
  const auto word = text.substr(0, dot);
  text = dot == std::string_view::npos ? std::string_view() : text.substr(dot + 1);
  return word;
}
// Compares the identifiers one by one: numbers by value and before other identifiers. If all are equal, the shorter list is older.
bool older_pre(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty()) {
    const auto x = take_word(a), y = take_word(b);
    if (x == y) continue;
    const auto m = number(x), n = number(y);
    if (m && n) return *m < *n;
    return m || n ? m.has_value() : x < y;
  }
  return a.empty() && !b.empty();
}

std::string newest(const Versions& all, Minor minor, Minor behaving, std::string_view line) {
  const std::pair<const std::string, VersionFacts>* best = nullptr;
  for (const auto& entry : all) {
    const auto& v = entry.second;
    if (v.kubernetes != minor || behaves_as(v) != behaving || v.line != line || is_prerelease(v.full)) continue;
    if (!best || !older(v.full, best->second.full)) best = &entry;  // for equal versions the last name wins: "-r2" after "-r1"
  }
  return best ? best->first : std::string();
}

}  // namespace

bool is_prerelease(std::string_view version) { return !read_semver(version).pre.empty(); }

bool older(std::string_view a, std::string_view b) {
  const auto x = read_semver(a), y = read_semver(b);
  if (x.numbers != y.numbers) return x.numbers < y.numbers;
  if (x.pre.empty() || y.pre.empty()) return !x.pre.empty() && y.pre.empty();
  return older_pre(x.pre, y.pre);
}

VersionFacts facts_of_version(std::string_view kubernetes) {
  return {.kubernetes = minor_of(kubernetes), .etcd = {}, .emulated = {}, .full = std::string(kubernetes), .line = {}};
}

std::optional<Minor> minor_of_image(std::string_view image) { return minor_of(tag_of_image(image)); }

VersionFacts facts_of(const api::ClusterPackageVersionSpec& spec) {
  VersionFacts out;
  out.full = spec.kubernetes_version.str();
  out.kubernetes = minor_of(spec.kubernetes_version);
  out.etcd = minor_of_image(spec.components.etcd.image);
  constexpr std::string_view flag = "--emulated-version=";
  for (const auto& arg : spec.components.kube_api_server.args) {
    if (!arg.view().starts_with(flag)) continue;
    auto value = arg.view().substr(flag.size());
    if (value.starts_with("kube=")) value.remove_prefix(5);  // KEP-4330's component-qualified form
    out.emulated = minor_of(value);
  }
  return out;
}

std::optional<Minor> behaves_as(const VersionFacts& v) {
  return v.emulated && v.kubernetes && *v.emulated < *v.kubernetes ? v.emulated : v.kubernetes;
}

Way way_to(const Versions& all, const VersionFacts& from, const std::string& to) {
  Way out;
  const auto& target = all.at(to);
  const auto before = behaves_as(from), after = behaves_as(target);
  const bool leaps = after->minor - before->minor > 1;  // otherwise only the binaries may skip minor versions
  for (int minor = (leaps ? before : from.kubernetes)->minor + 1; minor < target.kubernetes->minor; ++minor) {
    const Minor next{target.kubernetes->major, minor};
    auto name = newest(all, next, std::min(next, *after), target.line);
    if (name.empty()) return {{}, next};
    out.hops.push_back(std::move(name));
  }
  out.hops.push_back(to);
  return out;
}

}  // namespace endstate::cluster
