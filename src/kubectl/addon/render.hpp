// Turns a chart or manifests into objects. Helm renders the chart, and also reads the YAML, because it does so as Kubernetes does: 0644 is
// an octal number, and `on` is true.
#pragma once
#include "reconcile/base/result.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/args/addon_args.hpp"

namespace endstate::kubectl {

struct RenderedAddon {
  std::vector<Json> objects{};
  std::vector<Json> again{};  // of a chart's second rendering, which shows what is random
  std::string version{}, source{}, name_space{};
};

// Fails with Code::invalid.
reconcile::Result<RenderedAddon> render_addon(const AddonSource& source);

}  // namespace endstate::kubectl
