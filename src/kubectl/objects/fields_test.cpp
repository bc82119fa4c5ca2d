#include "src/catalog/fields.hpp"

#include <catch2/catch.hpp>

#include "reconcile/parse/yaml.hpp"

using namespace endstate;
using namespace endstate::kubectl;

TEST_CASE("a field that is missing or has another type is read as empty", "[catalog]") {
  const auto object = Json::parse(R"({"a":{"b":"x","n":1,"l":[2]},"status":{"conditions":[7,{"type":"Ready","status":"True"}]}})");
  CHECK(dig_text(object, "a.b") == "x");
  CHECK(dig_text(object, "a.n").empty());
  CHECK(dig_text(object, "a.b.c").empty());
  CHECK(dig_items(object, "a.l").size() == 1);
  CHECK(dig_items(object, "a").empty());
  CHECK(dig_text(dig_condition(object, "Ready"), "status") == "True");
  CHECK(dig_condition(object, "Stalled").is_null());
}

TEST_CASE("YAML for Git has files as blocks", "[catalog]") {
  CHECK(yaml_stream({Json{{"file", "a\n\n  b\n"}}}) == "---\nfile: |\n  a\n\n    b\n");
}

TEST_CASE("YAML for Git is read back as it was", "[catalog]") {
  const std::string text = GENERATE(as<std::string>(), "a\n---\n# b\n", " a\nb\n", "a\n\n", "a\nb", "\n", "a \n", "a\r\nb\n", "a\tb\n",
                                    "\xc3\xa4\n", "yes", "010", "a: b", "");
  Json object;
  object["list"] = Json::array({text, Json{{"first", text}, {"second", text}}});
  object["text"] = text;
  const auto documents = reconcile::yaml_documents_to_json(yaml_stream({object, object})).value();
  REQUIRE(documents.size() == 2);
  CHECK(Json::parse(documents[0]).dump() == object.dump());
  CHECK(Json::parse(documents[1]).dump() == object.dump());
}
