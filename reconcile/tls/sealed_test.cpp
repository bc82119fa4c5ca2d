#include "reconcile/tls/sealed.hpp"

#include <catch2/catch.hpp>

#include "reconcile/tls/base64.hpp"

TEST_CASE("a sealed text is opened by its key alone", "[tls]") {
  const auto key = reconcile::SealKey::make().value(), other = reconcile::SealKey::make().value();
  for (const std::string text : {"", "the kubelet has said this"})
    CHECK(key.open(reconcile::seal(text, key.public_text()).value()).value() == text);
  const auto sealed = reconcile::seal("in plain words", key.public_text()).value();
  CHECK_FALSE(reconcile::from_base64(sealed).value().contains("plain"));
  CHECK(other.open(sealed).value_or("") != "in plain words");
  CHECK_FALSE(key.open("c2hvcnQ="));
  for (const auto* wrong : {"", "no key", "c2hvcnQ="}) CHECK_FALSE(reconcile::seal("text", wrong));
}
