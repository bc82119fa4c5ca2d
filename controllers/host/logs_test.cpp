#include "controllers/host/logs.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/log_request.hpp"

using namespace endstate;
using namespace std::chrono_literals;
namespace logs = v1alpha1::logs;

namespace {

template <class T>
reconcile::Ref<T> with_log_annotation(std::string_view key, std::string_view value) {
  auto out = std::make_shared<T>();
  out->metadata.name = "it", out->metadata.uid = "u", out->metadata.resource_version = "1";
  if (!value.empty()) out->metadata.annotations.set(key, value);
  return out;
}

std::string log_writes(std::string_view of_host, std::string_view of_assignment, std::string_view answer, std::chrono::seconds age = 0s) {
  const auto plan = host::plan_logs({.host = with_log_annotation<v1alpha1::Host>(logs::request, of_host),
                                     .unchanged = age,
                                     .connection = "prod",
                                     .assignment = with_log_annotation<v1alpha1::HostAssignment>(logs::request, of_assignment),
                                     .lease = with_log_annotation<reconcile::Lease>(logs::answer, answer)});
  std::string out;
  for (const auto& action : plan.actions) out += std::string(action.kind->resource->kind) + " ";
  return out;
}

}  // namespace

TEST_CASE("a request for logs goes to the host, and only its own answer comes back", "[host]") {
  CHECK(log_writes("", "", "").empty());
  CHECK(log_writes("new", "", "") == "HostAssignment ");
  CHECK(log_writes("new", "new", logs::answer_prefix("old") + "lines").empty());
  CHECK(log_writes("new", "new", logs::answer_prefix("new") + std::string(logs::longest_answer, 'x')).empty());
  CHECK(log_writes("new", "new", logs::answer_prefix("new") + "lines") == "Host ");
}

TEST_CASE("the request of a reader that has ended is removed", "[host]") {
  CHECK(log_writes("", "old", "") == "HostAssignment ");
  CHECK(log_writes("old", "old", "", logs::request_lasts) == "HostAssignment Host ");
}
