#include "reconcile/json/bounds.hpp"

#include <catch2/catch.hpp>

#include "reconcile/parse/decode.hpp"
#include "reconcile/plan/writes.hpp"

using namespace reconcile;
using Catch::Contains;

namespace {

struct NoteStatus {
  Text message;
  std::vector<Text> addresses;
  Labels sizes;
  std::vector<Condition> conditions;
};
consteval auto describe(const NoteStatus*) {
  using S = NoteStatus;
  return object("", field<&S::message>("message", "", {.max_length = 20}),
                field<&S::addresses>("addresses", "", {.max_items = 2, .pattern = "^[0-9.]+$", .set = true}),
                field<&S::sizes>("sizes", "", {.max_length = 3, .max_properties = 2}),
                field<&S::conditions>("conditions", "", {.max_items = 2, .list_key = "type"}));
}
struct Note {
  ObjectMeta metadata;
  NoteStatus spec, status;
};
consteval auto describe(const Note*) {
  return object("", field<&Note::metadata>("metadata", ""), field<&Note::spec>("spec", ""), field<&Note::status>("status", ""));
}
constexpr Resource resource(const Note*) { return {"toy.dev", "v1", "notes", "Note", true}; }
struct PartOfNote {
  Text message;
};
consteval auto describe(const PartOfNote*) { return object("", field<&PartOfNote::message>("message", "")); }

std::string times(std::string_view text, int n) {
  std::string out;
  for (int i = 0; i < n; ++i) out += text;
  return out;
}

NoteStatus stored_as(const NoteStatus& status) {
  Pool pool;
  auto read = decode<NoteStatus>(encode_bounded(status), pool);
  REQUIRE(read);
  return *read;
}

}  // namespace

TEST_CASE("a text is bounded by characters, and then stays as it is", "[bounds]") {
  const auto [text, expected] = GENERATE(table<std::string, std::string>({
      {"short", "short"},
      {times("a", 20), times("a", 20)},
      {times("€", 20), times("€", 20)},
      {times("a", 21), times("a", 7) + "..." + hash_of(times("a", 21))},
      {times("€", 21), times("€", 7) + "..." + hash_of(times("€", 21))},
      {"half of \xC3", "half of \xEF\xBF\xBD"},
      {times("\xFF", 21), times("\xEF\xBF\xBD", 7) + "..." + hash_of(times("\xFF", 21))},
  }));
  CHECK(bounded_text(text, 20) == expected);
  CHECK_FALSE(bound_text(expected, {.max_length = 20}));
}

TEST_CASE("texts that differ only beyond the limit stay different", "[bounds]") {
  const std::size_t most = GENERATE(5U, 13U, 63U);
  const auto a = bounded_text(times("x", 99) + "a", most), b = bounded_text(times("x", 99) + "b", most);
  CHECK(a != b);
  CHECK(a.size() <= most);
}

TEST_CASE("a condition's type is made to match its pattern, and an empty reason gets a word", "[bounds]") {
  const auto stored = stored_as({.conditions = {{.type = "Disk is FULL!"}, {.type = "example.com/Ready", .reason = "Fine"}}});
  REQUIRE(stored.conditions.size() == 2);
  CHECK(stored.conditions[0].type == "disk-is-full-" + hash_of("Disk is FULL!"));
  CHECK(stored.conditions[0].reason == "Unknown");
  CHECK(stored.conditions[1].type == "example.com/Ready");
}

TEST_CASE("lists and maps keep their first entries, each key once, and only what can match", "[bounds]") {
  const NoteStatus status{
      .addresses = {"no address", "10.0.0.1", "10.0.0.1", "10.0.0.2", "10.0.0.3"},
      .sizes = {{"a", "1"}, {"b", "1234"}, {"c", "3"}},
      .conditions = {{.type = "A", .reason = "First"}, {.type = "A", .reason = "Second"}, {.type = "B"}, {.type = "C"}}};
  const auto stored = stored_as(status);
  CHECK(stored.addresses == std::vector<Text>{"10.0.0.1", "10.0.0.2"});
  CHECK(stored.sizes == Labels{{"a", "1"}, {"b", hash_of("1234").substr(0, 3)}});
  REQUIRE(stored.conditions.size() == 2);
  CHECK(stored.conditions[0].reason == "First");
  CHECK(stored.conditions[1].type == "B");
  CHECK(same(status, stored));
}

TEST_CASE("a condition that is set again with the same long message is no change", "[bounds]") {
  NoteStatus status;
  const Condition long_one{.type = "Not a type", .reason = "Long", .message = times("a", 40'000)};
  set_condition(status.conditions, long_one, WallTime(std::chrono::seconds(1)));
  const auto stored = stored_as(status);
  status = stored;
  set_condition(status.conditions, long_one, WallTime(std::chrono::seconds(2)));
  CHECK(status.conditions == stored.conditions);
}

TEST_CASE("every way to write a status bounds it, and none bounds a spec", "[bounds]") {
  const auto text = times("a", 30);
  const auto bounded = "\"status\":{\"message\":" + quote(bounded_text(text, 20)) + "}";
  const Note note{.spec = {.message = text}, .status = {.message = text}};
  const auto body = [&](write::Operation operation) {
    return encode_body(write::on(kind_of<Note>, note.metadata, std::move(operation), ""));
  };
  CHECK_THAT(encode_body(write::lock(note, note.status, "")), Contains(bounded));
  CHECK_THAT(body(write::ApplyStatus{PartOfNote{text}}), Contains(bounded));
  CHECK_THAT(body(write::Patch{MergePatch().set({"status", "message"}, text), "status"}), Contains(bounded));
  CHECK_THAT(encode_object("v1", "Note", type_of<Note>, &note), Contains(bounded) && Contains(text));
  CHECK_THAT(body(write::Patch{MergePatch().set({"spec", "message"}, text)}), Contains(text));
  CHECK_THAT(body(write::Create{note}), Contains(text));
}

TEST_CASE("the messages of a status have no login of a URL", "[bounds]") {
  NoteStatus status{.message = "http://me:pw@a/"};
  CHECK(stored_as(status).message == "http://***@a/");
  set_condition(status.conditions, {.type = "Ready", .message = "GET http://a/?token=1"}, WallTime{});
  CHECK(status.conditions[0].message == "GET http://a/?***");
}
