// Reads the objects that Helm prints, and those of files, as Kubernetes' own tools read them: 0644 is octal, and `on` is true.
#pragma once
#include <functional>

#include "controllers/cluster/addons/addon.hpp"
#include "reconcile/base/result.hpp"
#include "src/catalog/fields.hpp"

namespace endstate {

// Passes them on one by one, so that a large chart needs little memory. Lists are expanded. It ends with the first error of `take`.
reconcile::Result<void> for_each_object(std::string_view yaml, const std::function<reconcile::Result<void>(Json)>& take);

// For a ConfigMap or a Secret before a change, and two renderings of it after that.
bool differs_only_at_random(const addons::WantedObject& before, const addons::WantedObject& first, const addons::WantedObject& second);

bool is_hook(const Json& object);
bool has_secret_data(const Json& object);
std::string title_of_object(const Json& object);

}  // namespace endstate
