// url: converts a Call to an HTTP request. Pure.
//
//   request_of({.verb = Verb::apply, .resource = &machines, .name_space = "default", .name = "m1", .subresource = "status",
//               .query = apply_query("endstate-machine"), .body = json})
//     -> PATCH /apis/endstate.dev/v1alpha1/namespaces/default/machines/m1/status?fieldManager=endstate-machine&force=true&...
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/base/env.hpp"

namespace reconcile {

constexpr bool is_read(Verb verb) { return verb == Verb::get || verb == Verb::list || verb == Verb::watch; }

struct Request {
  std::string_view method{};        // GET, POST, PUT, PATCH, DELETE
  std::string target{};             // path and query, percent-encoded
  std::string_view content_type{};  // of the body; empty: no body
  std::string body{};
};

// Returns Code::invalid if the call would result in another request than the one intended: a name that contains '/', '%' or control
// characters or is "." or ".." (path.IsValidPathSegmentName of apimachinery), a missing name (a DELETE without a name deletes a
// collection), a missing namespace, a query that is not encoded, or an apply without a fieldManager.
// A create posts to the collection, or to name/subresource if a subresource is given. For list and watch, an empty namespace means all
// namespaces; watch adds watch=1. If `resource` is null, `path` and `query` are used unchanged.
Result<Request> request_of(const Call& call);
// Returns a description for messages and logs, such as "patch machines default/m1 status". It contains neither the query nor the body.
std::string describe_call(const Call& call);

// Returns Code::invalid for an http:// URL of another machine, because a token or password could be read and misused on the way.
Result<void> may_carry_token(std::string_view url);

std::string percent_encode(std::string_view text);  // encodes all but the unreserved characters of RFC 3986
// Returns the encoded pairs as a query, such as "a=1&b=x%3Dy". Pairs with an empty value are left out.
std::string encode_query(std::initializer_list<std::pair<std::string_view, std::string_view>> pairs);
// Returns "fieldManager=...&force=true&fieldValidation=Ignore". Conflicts are overruled because an operator owns its fields.
std::string apply_query(std::string_view field_manager);

// Returns the body of a remove with preconditions. Empty parameters are left out. propagation: Background, Foreground or Orphan.
std::string delete_options(std::string_view uid, std::string_view resource_version, std::string_view propagation = {},
                           std::optional<std::chrono::seconds> grace_period = std::nullopt);

}  // namespace reconcile
