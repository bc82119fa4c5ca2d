// Reads a list once (Query::items), page by page. Each item is decoded at once into a record, and its text is dropped. To be used on the
// Env's thread only.
//
// A page has 500 items. A query with `resourceVersion=0` has only one page, because API servers answer it from memory and ignore the limit
// (k8s.io/apiserver storage/cacher, GetList). That uses no more memory here, because a list is split into frames while it is received. Use
// it for polling. Leave it out (a quorum read) if something irrevocable depends on the answer.
#pragma once
#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/plan/plan.hpp"

namespace reconcile {

constexpr std::size_t max_items = 4'096, max_item_bytes = 16u << 20;  // of one answer, as records; a larger one is Code::invalid
constexpr int max_pages = 32;

using Items = std::vector<Ref<void>>;

// Returns whether this is the last frame of a list: the list's own metadata, {"metadata":{...}}. Unlike an object, it has no name.
bool is_list_end(std::string_view frame);

// `done` is called once, never from inside this call. It gets all items in the API server's order, or the reason why they aren't complete.
// If one item can't be decoded, the whole list fails: a missing item must not look like a deleted one. Dropping the handle cancels the
// read. `pool` must live longer than the handle.
[[nodiscard]] Handle list_items(Reader& env, Pool& pool, const Query& query, std::function<void(Result<Items>)> done);

}  // namespace reconcile
