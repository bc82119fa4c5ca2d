// Some fields of an add-on's objects are only first values, and other controllers take them over: an autoscaler the number of replicas,
// cert-manager a CA bundle, Kubernetes the rules of an aggregated role. An apply must leave those to them. Pure.
#pragma once
#include <string>

#include "controllers/cluster/addons/addon.hpp"

namespace endstate::addons {

bool may_be_shared(const WantedObject& object);
// Such a namespace is read also before its first apply: a level that somebody else has chosen is never replaced.
bool sets_pod_security(const WantedObject& object);

// Returns the body without such fields as a controller owns in the stored object, by its managedFields. What a person has set with kubectl
// is drift, and stays in the body, except the labels of Pod Security.
std::string without_fields_of_others(const std::string& body, const std::string& stored);

// Returns managedFields in which endstate has what other installers own in the stored object, or "" if they own nothing, or if it is an
// add-on's already. An apply removes a field only if nobody else owns it.
std::string with_fields_of_installers(const std::string& stored);

// Returns a CRD with the versions of the stored one. The API server refuses to drop a version in which it has stored objects.
std::string with_stored_versions(const std::string& body, const std::string& stored);

}  // namespace endstate::addons
