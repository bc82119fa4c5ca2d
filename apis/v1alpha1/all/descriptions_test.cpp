// What `kubectl explain` says must read like Kubernetes' own API: a full sentence that begins with the field's name.
#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <set>

#include "apis/v1alpha1/all/kinds.hpp"

using namespace endstate::v1alpha1;
using reconcile::Type;

namespace {

constexpr std::array<std::string_view, 33> verbs{
    "is",         "are",     "has",    "holds",    "lists",     "names",    "says",    "sets",   "limits", "selects", "counts",
    "tells",      "decides", "gives",  "controls", "describes", "contains", "points",  "allows", "keeps",  "enables", "maps",
    "identifies", "records", "refers", "requires", "shows",     "marks",    "defines", "can",    "must",   "takes",   "makes"};

bool is_sentence(std::string_view name, std::string_view text) {
  if (!text.starts_with(name) || !text.ends_with('.') || text.size() <= name.size() + 1 || text[name.size()] != ' ') return false;
  const auto rest = text.substr(name.size() + 1);
  return std::find(verbs.begin(), verbs.end(), rest.substr(0, rest.find(' '))) != verbs.end();
}

void collect_wrong(const Type& type, const std::string& where, std::set<const Type*>& seen, std::vector<std::string>& wrong) {
  if (type.item) return collect_wrong(*type.item, where, seen, wrong);
  if (type.kind != Type::Kind::object || !seen.insert(&type).second) return;
  for (const auto& field : type.fields) {
    const auto path = where + "." + std::string(field.name);
    if (!is_sentence(field.name, field.doc)) wrong.push_back(path + ": " + std::string(field.doc));
    collect_wrong(*field.type, path, seen, wrong);
  }
}

template <class T>
std::vector<std::string> wrong_in(const char* kind) {
  std::set<const Type*> seen;
  std::vector<std::string> out;
  collect_wrong(reconcile::type_of<T>, kind, seen, out);
  return out;
}

}  // namespace

TEMPLATE_LIST_TEST_CASE("each field is described by a sentence that begins with its name", "[apis][descriptions]", Kinds) {
  CHECK(wrong_in<TestType>(resource(static_cast<const TestType*>(nullptr)).kind.data()) == std::vector<std::string>());
}

TEST_CASE("a description that isn't such a sentence is found", "[apis][descriptions]") {
  CHECK(is_sentence("replicas", "replicas is the number of Machines."));
  CHECK_FALSE(is_sentence("replicas", "How many."));
  CHECK_FALSE(is_sentence("replicas", "replicas: how many."));
  CHECK_FALSE(is_sentence("replicas", "replicas is a number"));
}
