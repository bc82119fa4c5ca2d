// Tells whose an object is that exists already: Helm, Flux and Argo CD leave marks on theirs. Pure.
#pragma once
#include <string>

namespace endstate::addons {

// Returns a text such as "the Helm release cilium", or "" if an add-on may have it. `stored` is the object as JSON.
std::string other_owner_of(const std::string& stored);

}  // namespace endstate::addons
