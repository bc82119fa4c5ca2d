#include "src/kubectl/support/redaction.hpp"

#include <catch2/catch.hpp>

#include "reconcile/tls/base64.hpp"

using namespace endstate::kubectl;

TEST_CASE("a Secret's values are taken out of a text in each form, and its other words stay", "[kubectl][support]") {
  Redaction redaction;
  redaction.learn({{"data",
                    {{"password", reconcile::to_base64("it's \"hush\"\n")},
                     {"AWS_ACCESS_KEY_ID", reconcile::to_base64("default")},
                     {"namespace", reconcile::to_base64("default")},
                     {"file", reconcile::to_base64("kind: EncryptionConfiguration\nsecret: c2VjcmV0IG9mIDMyIGJ5dGVzIQ==\n")}}}});
  CHECK(redaction.cleaned(R"(a it's "hush" b it's \"hush\" c it%27s%20%22hush%22 d aXQncyAiaHVzaCIK)") ==
        "a REDACTED b REDACTED c REDACTED d REDACTED");
  CHECK(redaction.cleaned("default EncryptionConfiguration c2VjcmV0IG9mIDMyIGJ5dGVzIQ==") == "default EncryptionConfiguration REDACTED");
}

TEST_CASE("what looks like a secret is taken out without a Secret", "[kubectl][support]") {
  const Redaction none;
  CHECK(none.cleaned("-----BEGIN EC PRIVATE KEY-----\nabc\n-----END EC PRIVATE KEY-----\nnext") ==
        "-----BEGIN EC PRIVATE KEY-----REDACTED-----END EC PRIVATE KEY-----\nnext");
  CHECK(none.cleaned("abc\ndef\n-----END PRIVATE KEY-----\nnext") == "REDACTED-----END PRIVATE KEY-----\nnext");
  CHECK(none.cleaned("http://me:p@ss@proxy:3128/a@b") == "http://REDACTED@proxy:3128/a@b");
  CHECK(none.cleaned("--token abcdef.0123456789abcdef, eyJa.b-c.d, AGE-SECRET-KEY-1Q, Bearer x1") ==
        "--token REDACTED, REDACTED, REDACTED, REDACTED");
  CHECK(none.cleaned("https://worker.example.com/ keyJ") == "https://worker.example.com/ keyJ");
}

TEST_CASE("objects lose the fields that may hold anything", "[kubectl][support]") {
  auto object = Json::parse(R"({"files": [{"path": "/a", "content": "hush"}], "addons": [{"values": {"a": "hush"}, "manifest": "hush"}],
    "hooks": [{"command": ["login", "-p", "hush", "--password=hush", "--x hush=1"]}], "args": ["hush"], "httpHeaders": [{"value": "hush"}],
    "probes": [{"command": ["PASSWORD=hush login", "--token", "--hush", "x", "--hush!"]}, {"command": "login hush"}],
    "env": [{"value": "hush"}], "selector": [{"operator": "In", "values": ["kept"]}]})");
  drop_free_text(object);
  CHECK_THAT(object.dump(), !Catch::Contains("hush") && Catch::Contains("kept") && Catch::Contains("/a"));
  CHECK_THAT(object.dump(), Catch::Contains("login") && Catch::Contains("--password=REDACTED"));
}
