// Writes described values as JSON. Pure: plans link it. The output is canonical: fields are in the described order, there is no white
// space, and equal values give equal text, so that texts can be compared and hashed. Absent values (describe.hpp) are left out, unless they
// are required.
#pragma once
#include <string>
#include <string_view>

#include "reconcile/base/describe.hpp"

namespace reconcile {

void encode_to(std::string& out, const Type& type, const void* value);
// Returns whether encode() leaves out a field that has this value and isn't required.
bool is_absent(const Type& type, const void* value);
template <class T>
std::string encode(const T& value) {
  std::string out;
  encode_to(out, type_of<T>, &value);
  return out;
}
// Encodes a status, or a part of one, within the bounds of its description, so that no text makes the API server refuse it. Texts are
// bounded (bounds.hpp); lists and maps keep their first entries; of entries with the same key, the first is kept. `rules` are those of the
// field that holds the value. Never use it for a spec: what a user wrote must be refused, not changed.
void encode_bounded_to(std::string& out, const Type& type, const void* value, const Rules& rules = {});
template <class T>
std::string encode_bounded(const T& value) {
  std::string out;
  encode_bounded_to(out, type_of<T>, &value);
  return out;
}
// Encodes a whole object: {"apiVersion":..., "kind":..., and its own fields except `leave_out`}. Its status is bounded.
std::string encode_object(std::string_view api_version, std::string_view kind, const Type& type, const void* value,
                          std::string_view leave_out = {});

// Returns a JSON string with its quotes. Bytes that are not UTF-8 (RFC 3629) become U+FFFD: one bad byte in a message must not make a write
// fail.
std::string quote(std::string_view text);

// Returns a key as a token of a JSON Pointer (RFC 6901: ~ is ~0, / is ~1): "/metadata/labels/" + pointer("endstate.dev/revision").
std::string pointer(std::string_view key);

// Returns ten characters for names and labels, from the alphabet of k8s.io/apimachinery's rand.SafeEncodeString (no vowels, so no words).
// The hash is a 64-bit FNV-1a. That is short enough for a name, but hashes can collide, so code that finds an object by it must also
// compare the content.
std::string hash_of(std::string_view canonical);

// Returns whether both are stored as the same status, that is, whether a write would change nothing.
template <class T>
bool same(const T& a, const T& b) {
  return encode_bounded(a) == encode_bounded(b);
}

}  // namespace reconcile
