// Makes a text fit the rules of its field. This is the one place where the texts of statuses are bounded: the encoder calls it for every
// status that is written (encode_bounded_to), so plans needn't cut them. Pure.
//
//   bytes that are not UTF-8   become U+FFFD
//   too long                   its beginning, "..." and a hash of the whole text, so that different texts stay different
//   doesn't match the pattern  its letters and digits in lower case, "-" and that hash; empty if this doesn't match either
//   empty, but must not be     "Unknown"
//
// Lengths are counted in characters, as the API server does for custom resources (k8s.io/kube-openapi pkg/validation/validate/values.go).
// A text that was bounded once stays as it is.
#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/base/describe.hpp"

namespace reconcile {

// Returns the text that is stored instead, or nullopt if the text is within the rules.
std::optional<std::string> bound_text(std::string_view text, const Rules& rules);
// Returns the text as a field with this max_length stores it. For code that compares a text with its copy in a status.
std::string bounded_text(std::string_view text, std::size_t max_length);
// Returns at most `bytes` bytes of valid UTF-8. For Kubernetes' own types, such as events, whose limits count bytes.
std::string bounded_bytes(std::string_view text, std::size_t bytes);

// Returns whether the text matches a POSIX extended regular expression. Each is compiled once in a thread, so it must be a constant.
bool matches_pattern(std::string_view pattern, std::string_view text);

// Returns the length of the UTF-8 sequence at the front, or 0 if it isn't one (RFC 3629: no overlong forms, no surrogates, up to U+10FFFF).
std::size_t utf8_length(std::string_view text);

// Returns the field of an object by its name in JSON, or null.
const Field* find_field(const Type& type, std::string_view name);

}  // namespace reconcile
