#include "src/console/actions/commands.hpp"

#include <catch2/catch.hpp>

using namespace endstate::console;

namespace {

std::string command_or_error(const char* action, const char* kind, json more = json::object()) {
  json request{{"action", action}, {"kind", kind}, {"namespace", std::string_view(kind) == "ReleaseChannel" ? "" : "shop"}, {"name", "a"}};
  request.update(more);
  const auto command = command_for(request);
  return command ? command->text() : command.error().message;
}

}  // namespace

TEST_CASE("an action is shown as the command that does the same", "[console]") {
  CHECK(command_or_error("abort", "MachineSet") == "kubectl endstate rollout abort machineset/a -n shop");
  CHECK(command_or_error("undo", "MachineSet", {{"to", "3"}}) == "kubectl endstate rollout undo machineset/a -n shop --to-revision=3");
  CHECK(command_or_error("approve", "ReleaseChannel", {{"wave", "prod"}, {"gate", "Before"}, {"release", "r2"}, {"text", "fine"}}) ==
        "kubectl endstate release approve releasechannel/a --wave=prod --gate=Before --release=r2 --comment=fine");
  CHECK(command_or_error("scale", "MachineSet", {{"replicas", 0U}}) == "kubectl scale machineset.endstate.dev/a -n shop --replicas=0");
  CHECK(command_or_error("reboot", "Machine") == "kubectl endstate reboot machine/a -n shop --wait=false");
  CHECK(command_or_error("end-maintenance", "Host") == "kubectl endstate maintenance end host/a -n shop");
  CHECK(command_or_error("maintain", "Host", {{"text", "new fan"}}) ==
        "kubectl endstate maintenance start host/a -n shop '--reason=new fan'");
  CHECK(command_or_error("undo", "MachineSet", {{"to", ""}}) == "kubectl endstate rollout undo machineset/a -n shop");
}

TEST_CASE("a viewer's text is neither a flag nor a word of the shell", "[console]") {
  CHECK(command_or_error("cancel", "Repair", {{"text", "it's $(x)"}}) ==
        R"(kubectl endstate repair cancel repair/a -n shop 'it'\''s $(x)')");
  CHECK(command_or_error("cancel", "Repair", {{"text", "--as=admin"}}) == "kubectl endstate repair cancel repair/a -n shop ' --as=admin'");
  for (const char* name : {"--all", "a b", "../b", "a/b", ""})
    CHECK(command_or_error("pause", "MachineSet", {{"name", name}}) == "name or namespace is no name of an object.");
}

TEST_CASE("a wrong action is refused with its cause", "[console]") {
  using Catch::Contains;
  CHECK_THAT(command_or_error("delete", "MachineSet"), Contains("no such action"));
  CHECK_THAT(command_or_error("promote", "Host"), Contains("no such action"));
  for (const json& replicas : {json(-1), json(1.5), json("3"), json(100'001U), json()})
    CHECK_THAT(command_or_error("scale", "MachineSet", {{"replicas", replicas}}), Contains("replicas must be"));
  CHECK_THAT(command_or_error("undo", "MachineSet", {{"to", "abc"}}), Contains("number of a revision"));
  CHECK_THAT(command_or_error("undo", "MachineSet", {{"to", 3}}), Contains("must be texts"));  // it would mean the last revision
  CHECK_THAT(command_or_error("approve", "ReleaseChannel", {{"gate", "Before"}}), Contains("needs wave"));
  CHECK_THAT(command_or_error("acknowledge", "Repair"), Contains("text must say"));
  CHECK_THAT(command_or_error("maintain", "Host"), Contains("text must say"));
  CHECK_THAT(command_or_error("cancel", "Repair", {{"text", std::string(257, 'x')}}), Contains("256 bytes"));
  for (const json& request : {json(), json::array(), json(json::value_t::discarded)}) CHECK(!command_for(request));
}
