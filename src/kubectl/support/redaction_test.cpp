#include "src/kubectl/support/redaction.hpp"

#include <catch2/catch.hpp>

#include "reconcile/tls/base64.hpp"

using namespace endstate;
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
    "headers": [{"name": "X-Key", "value": "hush"}], "options": ["sse_customer_key=hush"], "address": "https://a/?sig=hush",
    "annotations": {"example.com/db-password": "hush", "note": "log in with token=hush"},
    "env": [{"value": "hush"}], "selector": [{"operator": "In", "values": ["kept"]}]})");
  Redaction().clean(object);
  CHECK_THAT(object.dump(), !Catch::Contains("hush") && Catch::Contains("kept") && Catch::Contains("/a"));
  CHECK_THAT(object.dump(), Catch::Contains("login") && Catch::Contains("--password=REDACTED"));
}

TEST_CASE("the passwords in a Secret's files are learnt, and the ordinary words aren't", "[kubectl][support]") {
  const auto encoded = [](const std::string& text) { return reconcile::to_base64(text); };
  const auto addon = [](const std::string& data) { return "kind: Secret\nmetadata: {name: web-v2}\n---\nkind: Secret\n" + data + "\n"; };
  for (const auto& [file, password] : std::vector<std::pair<std::string, std::string>>{
           {addon("stringData: {anything: swordfish}"), "swordfish"},
           {addon("stringData: {pin: 918273645}"), "918273645"},
           {addon("data: {anything: " + encoded("sword fish") + "}"), "sword fish"},
           {addon("stringData:\n  db.conf: |\n    host=localhost\n    password=swordfish"), "swordfish"},
           {addon("data: {file: " + encoded("host: localhost\ndb: {password: swordfish}\n") + "}"), "swordfish"},
           {"host=localhost\r\nDB_PW=swordfish\r\n", "swordfish"},
           {"[db]\nhost = localhost\npassword = \"open (the) door\" # ours\n", "open (the) door"},
           {"export HOST=localhost\nexport X=Sword-4711\n", "Sword-4711"},
           {"bind localhost\nrequirepass swordfish\n", "swordfish"},
           {"<host>localhost</host>\n<password>swordfish</password>\n", "swordfish"},
           {"localhost:5432:db:app:swordfish\n", "swordfish"},
           {"first-password\nswordfish\n", "swordfish"},
           {"env:\n- {name: HOST, value: localhost}\n- name: API_TOKEN\n  value: swordfish\n", "swordfish"},
           {R"({"host": "localhost", "clientSecret": "sword\u0026fish"})", "sword&fish"},
           {R"({"auths": {"localhost": {"auth": ")" + encoded("app:swordfish") + "\"}}}", "swordfish"},
           {"postgres://app:sword%40fish@localhost:5432/db?sslmode=require", "sword@fish"},
           {"host=localhost password=swordfish sslmode=require", "swordfish"}}) {
    INFO(file);
    Redaction redaction;
    redaction.learn({{"data", {{"file", encoded(file)}}}});
    CHECK(redaction.cleaned("with " + password + " at localhost: require web-v2") == "with REDACTED at localhost: require web-v2");
  }
}

TEST_CASE("names stay, even if a Secret has them as values", "[kubectl][support]") {
  Redaction redaction;
  for (const char* value : {"default", "workers", "status", "10.0.0.11"})
    redaction.learn({{"data", {{"value", reconcile::to_base64(value)}}}});
  const auto machine = Json::parse(R"({"metadata": {"name": "prod-workers-2s8v4", "namespace": "default"}, "spec": {"address": "10.0.0.11"},
    "status": {"message": "default/prod-workers-2s8v4 at 10.0.0.11:22 reaches a.default.svc as default."}})");
  redaction.keep_names(machine);
  redaction.keep_names(Json::parse(R"({"annotations": {"name": "workers"}})"));
  auto cleaned = machine;
  redaction.clean(cleaned);
  CHECK(cleaned == machine);
  CHECK(redaction.cleaned("prod-workers-2s8v4 logs in with workers") == "prod-workers-2s8v4 logs in with REDACTED");
  CHECK(redaction.cleaned(R"(secret="default/prod-ca" token: no such file)") == R"(secret="default/prod-ca" token: no such file)");
}

TEST_CASE("what a key calls a secret is taken out without a Secret", "[kubectl][support]") {
  CHECK(Redaction().cleaned(R"(password=a1 {\"apiKey\": \"b c\"} Authorization: Basic ZDpl, secretName=kept --db-password: f)") ==
        R"(password=REDACTED {\"apiKey\": \"REDACTED\"} Authorization: REDACTED, secretName=kept --db-password: REDACTED)");
}
