// Tells whether an object that exists belongs to another tool, by the marks that Helm, Flux and Argo CD leave on it. Pure.
#pragma once
#include <string>

namespace endstate::addons {

// Returns a text such as "the Helm release cilium", or "". `stored` is the object as JSON.
std::string other_owner_of(const std::string& stored);

}  // namespace endstate::addons
