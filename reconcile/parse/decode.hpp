// Decodes JSON into described values. Fields that the type doesn't describe are skipped; null means absent. Strings are interned in the
// caller's pool. May be called from any thread: each thread has its own parser. The input needs no padding and isn't referenced afterwards.
//
// Errors are Code::invalid and contain the path: "spec.steps[2].updated: expected an integer or a percentage like 10%".
#pragma once
#include <string_view>

#include "reconcile/base/describe.hpp"
#include "reconcile/base/result.hpp"

namespace reconcile {

// How to treat an enum value that this version doesn't know.
// refused: it is an error. For data that must be followed exactly (an agent's orders and journals, files that users write).
// kept: it becomes a value that is none of the enum's own (base/words.hpp). For caches, where one new enum value must not make a whole
// object disappear.
enum class UnknownWords : std::uint8_t { refused, kept };

// `out` points to a newly constructed value of that type (lists are appended to). After an error its contents are unspecified.
Result<void> decode(std::string_view json, const Type& type, void* out, Pool& pool, UnknownWords unknown = UnknownWords::refused);

template <class T>
Result<T> decode(std::string_view json, Pool& pool, UnknownWords unknown = UnknownWords::refused) {
  T value{};
  if (auto done = decode(json, type_of<T>, &value, pool, unknown); !done) return fail(std::move(done.error()));
  complete_decoded(value);
  return value;
}

}  // namespace reconcile
