// Revisions, stepsHash and the digests of packages are hashes of encoded values. If a version encoded the same stored object differently,
// its upgrade would start a rollout. So these types keep their released fields in their order, and a later one is absent unless it is set.
#include <catch2/catch.hpp>
#include <iterator>
#include <sstream>

#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "reconcile/json/bounds.hpp"

using namespace reconcile;
namespace api = endstate::v1alpha1;

namespace {

using Paths = std::vector<std::string>;

// The fields of commit 4189df8. Those of 7ba4c7f are among them, in the same order.
constexpr std::string_view released_template = R"(
metadata metadata.labels metadata.annotations spec spec.packages spec.packages.name spec.packages.versionRef
spec.packages.versionRef.name spec.readinessGates spec.readinessGates.conditionType spec.taints spec.taints.key spec.taints.value
spec.taints.effect spec.labels spec.deletion spec.deletion.nodeDrainTimeoutSeconds spec.deletion.nodeDeletionTimeoutSeconds
spec.deletion.nodeVolumeDetachTimeoutSeconds)";
constexpr std::string_view released_steps = R"(
name updated maxFailed pause pause.type pause.seconds pause.timeoutSeconds analysis analysis.health analysis.health.maxUnhealthy
analysis.health.maxRestarts analysis.checks analysis.checks.name analysis.checks.sourceRef analysis.checks.sourceRef.name
analysis.checks.query analysis.checks.operator analysis.checks.threshold analysis.checks.failureThreshold
analysis.checks.intervalSeconds analysis.checks.count analysis.checks.failureLimit analysis.checks.inconclusiveLimit
analysis.checks.errorLimit analysis.checks.onNoData analysis.probes analysis.probes.name analysis.probes.jobTemplate
analysis.probes.timeoutSeconds)";
constexpr std::string_view released_package = R"(
packageName version install install.method install.artifacts install.artifacts.arch install.artifacts.url install.artifacts.sha256
install.artifacts.sizeBytes install.destination requires requires.packageName requires.version files files.path files.content
files.mode sysctls sysctls.name sysctls.value kernelModules kernelModules.name kernelModules.parameters service service.unit
service.content service.onUpdate probes probes.name probes.command probes.httpURL probes.timeoutSeconds probes.periodSeconds
probes.failureThreshold hooks hooks.name hooks.point hooks.command hooks.timeoutSeconds hooks.onFailure hooks.priority disruption
readinessGates readinessGates.conditionType)";

bool is_always_written(const Field& field) {
  const auto& type = *field.type;
  switch (type.kind) {
    case Type::Kind::boolean:
    case Type::Kind::integer:
    case Type::Kind::seconds:
    case Type::Kind::int_or_percent: return true;
    case Type::Kind::names: return field.rules.required || !type.names[0].empty();
    default: return field.rules.required || std::any_of(type.fields.begin(), type.fields.end(), is_always_written);
  }
}

// Collects the released fields, and the later ones that are written into every object.
void collect_written(const Type& type, const std::string& prefix, const Paths& released, Paths& out) {
  if (type.item) return collect_written(*type.item, prefix, released, out);
  for (const auto& field : type.fields) {
    const auto path = prefix + std::string(field.name);
    const bool is_released = std::find(released.begin(), released.end(), path) != released.end();
    if (is_released || is_always_written(field)) out.push_back(path);
    if (is_released) collect_written(*field.type, path + ".", released, out);
  }
}

void check_encoding(const Type& object, std::initializer_list<std::string_view> path, std::string_view fields) {
  const Type* type = &object;
  for (const auto name : path) type = find_field(*type, name)->type;
  std::istringstream words{std::string(fields)};
  const Paths released{std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
  Paths written;
  collect_written(*type, "", released, written);
  CHECK(written == released);
}

}  // namespace

TEST_CASE("the types that are hashed are encoded as the released formats did", "[apis][upgrade]") {
  check_encoding(type_of<api::MachineSet>, {"spec", "template"}, released_template);
  check_encoding(type_of<api::MachineSet>, {"spec", "rollout", "steps"}, released_steps);
  check_encoding(type_of<api::MachinePackageVersion>, {"spec"}, released_package);
}
