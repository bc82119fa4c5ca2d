#include "reconcile/json/fill_in.hpp"

#include <catch2/catch.hpp>

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"

namespace fill_in_test {

using reconcile::field, reconcile::object, reconcile::Text;

struct Item {
  Text name;
  std::int64_t count = 0;
  std::optional<bool> on;
};
consteval auto describe(const Item*) {
  return object("An item.", field<&Item::name>("name", "A name.", {.required = true, .min_length = 1}),
                field<&Item::count>("count", "A count."), field<&Item::on>("on", "A switch."));
}
struct Named {
  Text name;
};
consteval auto describe(const Named*) { return object("A name.", field<&Named::name>("name", "It.", {.required = true, .min_length = 1})); }
struct Whole {
  std::vector<Item> keyed;
  std::vector<Text> plain;
  reconcile::Labels map;
  std::optional<Item> one;
  Named ref;
};
consteval auto describe(const Whole*) {
  return object("All.", field<&Whole::keyed>("keyed", "Items.", {.list_key = "name"}), field<&Whole::plain>("plain", "Texts."),
                field<&Whole::map>("map", "A map."), field<&Whole::one>("one", "An item."), field<&Whole::ref>("ref", "A reference."));
}

TEST_CASE("a value gets only what it leaves out", "[json]") {
  const auto [own, defaults, wanted] = GENERATE(table<std::string, std::string, std::string>({
      {"{}", "{}", "{}"},
      {"{}", R"({"plain":["a"],"one":{"name":"x","count":2}})", R"({"plain":["a"],"one":{"name":"x","count":2}})"},
      {R"({"plain":["b"],"map":{"a":"1"}})", R"({"plain":["a"],"map":{"a":"2","b":"3"}})", R"({"plain":["b"],"map":{"a":"1","b":"3"}})"},
      {R"({"keyed":[{"name":"b","count":0}]})", R"({"keyed":[{"name":"a","count":1},{"name":"b","count":2,"on":true}]})",
       R"({"keyed":[{"name":"b","count":0,"on":true},{"name":"a","count":1}]})"},
      {R"({"one":{"name":"x","on":false}})", R"({"one":{"name":"y","on":true}})", R"({"one":{"name":"x","count":0,"on":false}})"},
  }));
  reconcile::Pool pool;
  auto value = reconcile::decode<Whole>(own, pool).value();
  reconcile::fill_in(value, reconcile::decode<Whole>(defaults, pool).value());
  CHECK(reconcile::encode(value) == wanted);
}

}  // namespace fill_in_test
