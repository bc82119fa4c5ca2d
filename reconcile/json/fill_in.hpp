// Gives a described value what it leaves out, from another one of its type. Pure.
//
// Objects and maps are filled in field by field, and lists with a key item by item. Any other list is taken only in place of an empty one.
#pragma once
#include "reconcile/base/describe.hpp"

namespace reconcile {

void fill_in(const Type& type, void* target, const void* defaults);

template <class T>
void fill_in(T& target, const T& defaults) {
  fill_in(type_of<T>, &target, &defaults);
}

}  // namespace reconcile
