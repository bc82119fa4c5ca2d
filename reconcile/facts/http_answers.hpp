// What the answers of servers that aren't Kubernetes APIs mean, beyond their status. All of it is untrusted. Pure.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/base/env.hpp"

namespace reconcile {

std::string header_of(const HttpAnswer& answer, std::string_view name);  // `name` in lower case; "" if there is none

// Returns where a request to `url` must be sent again, or "" if the answer is no redirect, or leads to another scheme, host or port. What
// changes something is sent again only if the redirect says that it wasn't carried out: 307, 308, or one that adds or drops a final slash.
std::string redirect_of(const HttpAnswer& answer, std::string_view method, std::string_view url);

// Returns the URL of the session that a login at `url` has opened, or "". It is in the header Location, or else in the body. Only its path
// is used: a server may know itself by another name, and the token must not go to a server that wasn't asked for it.
std::string session_in(const HttpAnswer& answer, std::string_view url);
bool says_no_free_session(std::string_view body);

// Returns the messages of a Redfish error in the body, or nullopt if there is none. Some BMCs answer 200 with an error, and iLO says
// "Success" in the form of one.
std::optional<std::string> complaint_in(std::string_view body);

}  // namespace reconcile
