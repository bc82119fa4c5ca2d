// Takes the login and the query out of each URL in a text, because either may hold a password, a token or a signature. Logs, events and the
// messages of statuses all pass through it. Pure.
//
//   "GET https://me:pw@a.example/x?sig=1: refused"  ->  "GET https://***@a.example/x?***: refused"
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace reconcile {

// A text that has passed through it stays as it is. JSON stays JSON.
std::string without_url_secrets(std::string_view text, std::string_view mark = "***");

// Returns the parts that this takes out, in their order. They point into `text`.
std::vector<std::string_view> url_secrets_in(std::string_view text);

}  // namespace reconcile
