// The names of endstate's kinds, and objects as users name them for kubectl. Pure.
#pragma once
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate::kubectl {

struct KindNames {
  const reconcile::Resource* resource;
  std::string_view singular, short_name;
  const reconcile::Kind* kind;  // null if only endstate writes its objects
};
std::span<const KindNames> own_kinds();
std::vector<std::string> kinds_of_users();  // those with a `kind`

// Finds a kind by its name, plural or short name, in any letter case, with or without ".endstate.dev". Returns null if there is none.
const KindNames* find_kind(std::string_view word);
// The same, but also for a word with a typo.
const KindNames* probable_kind(std::string_view word);
// Returns the number of letters to insert, remove, replace or swap to get one text from the other.
std::size_t typo_distance(std::string_view a, std::string_view b);

struct ObjectArg {
  std::string kind, name;  // kind: as in manifests
};
// Parses "machineset/workers", or a kind and a name as two words. Returns nullopt if the kind is none of `kinds`.
std::optional<ObjectArg> parse_target(const std::vector<std::string>& words, const std::vector<std::string>& kinds);
// Parses KIND[,KIND...] [NAME...] or KIND/NAME... An object without a name stands for all of its kind. The error says what is wrong.
reconcile::Result<std::vector<ObjectArg>> parse_targets(const std::vector<std::string>& words, const std::vector<std::string>& kinds);
// Returns "; did you mean machineset?" if the first word has a typo in one of these kinds, else "".
std::string kind_hint(const std::vector<std::string>& words, const std::vector<std::string>& kinds);

// Which objects a command lists: -A and -l.
struct ListScope {
  bool all_namespaces = false;
  std::string selector{};
};

// The kind of a name that may be a Host's, a Machine's or a Node's.
inline constexpr std::string_view any_server = "server";
// Returns `node/NAME`, or a single word that is no kind, and doesn't look like one that is misspelt.
std::optional<std::string> server_in(const std::vector<std::string>& words);
// Makes each word `NAME`, `host/NAME`, `machine/NAME` or `node/NAME`, however its kind was spelt. Returns what is wrong, or "".
std::string read_server_names(std::span<std::string> words);

}  // namespace endstate::kubectl
