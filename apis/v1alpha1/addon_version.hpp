// The kind AddonVersion holds one version of an add-on: a Helm chart, or its objects.
#pragma once
#include "apis/v1alpha1/cluster_addons.hpp"
#include "apis/v1alpha1/packages.hpp"

namespace endstate::v1alpha1 {

inline constexpr std::size_t max_plain_addon = 128U << 10;  // `kubectl apply` keeps a copy in an annotation, which may have 256 KiB
inline constexpr std::size_t max_compressed_addon = 1'000'000, max_addon_bytes = 8U << 20;
inline constexpr std::size_t max_chart_archive = 1'450'000;  // in Base64; etcd takes objects of 1.5 MiB
inline constexpr std::string_view addon_secrets_key = "manifest", chart_values_key = "values.yaml";

struct AddonChart {
  Text archive, digest, values{};
  std::optional<bool> skip_hooks{};
  friend bool operator==(const AddonChart&, const AddonChart&) = default;
};
consteval auto describe(const AddonChart*) {
  using S = AddonChart;
  return object("AddonChart holds a Helm chart.",
                field<&S::archive>("archive", "archive is the chart's .tgz file in Base64.",
                                   {.required = true, .min_length = 1, .max_length = max_chart_archive}),
                field<&S::digest>("digest", "digest is the SHA-256 of that file. Another file isn't installed.",
                                  {.required = true, .max_length = 71, .pattern = "^sha256:[0-9a-f]{64}$"}),
                field<&S::values>("values", "values holds the values for all clusters, as YAML. Those of a Cluster override them.",
                                  text(max_chart_values)),
                field<&S::skip_hooks>("skipHooks", "skipHooks says that Helm runs none of the chart's hooks. Defaults to false."));
}

struct AddonVersionSpec {
  Text addon_name, version{}, source{}, name_space{}, manifest{}, compressed_manifest{};
  std::optional<NameRef> secret_ref{};
  std::optional<bool> templated{};
  std::vector<AddonValue> values{};
  std::optional<AddonChart> chart{};
  std::optional<bool> irreversible{};
  friend bool operator==(const AddonVersionSpec&, const AddonVersionSpec&) = default;
};
consteval auto describe(const AddonVersionSpec*) {
  using S = AddonVersionSpec;
  return object(
             "AddonVersionSpec describes the content of one version of an add-on.",
             field<&S::addon_name>("addonName", "addonName is the name of the add-on in Clusters and in releases.", slot_name),
             field<&S::version>("version", "version is the version for people, such as that of a chart.", text(63)),
             field<&S::source>("source", "source says what the version was made from.", text(512)),
             field<&S::name_space>("namespace",
                                   "namespace is the namespace of objects that name none. It is created if necessary. Defaults to default.",
                                   {.max_length = 63, .pattern = "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"}),
             field<&S::manifest>("manifest", "manifest holds the objects as YAML documents. Secrets with content belong in secretRef.",
                                 {.min_length = 1, .max_length = max_plain_addon}),
             field<&S::compressed_manifest>("compressedManifest",
                                            "compressedManifest holds a manifest of up to 8 MiB, compressed by gzip and encoded in Base64.",
                                            {.min_length = 1, .max_length = max_compressed_addon}),
             field<&S::secret_ref>("secretRef",
                                   "secretRef refers to a Secret in the namespace of each Cluster. Its key manifest holds the add-on's "
                                   "Secrets as YAML documents. For a chart, its key values.yaml holds further values."),
             field<&S::chart>("chart", "chart holds the chart that Helm installs, as a release with the add-on's name."),
             field<&S::irreversible>("irreversible",
                                     "irreversible says that a cluster can't return from this version to its former one. If it fails, it "
                                     "stays, and the Cluster is Stalled. Defaults to false."),
             field<&S::templated>(
                 "templated",
                 "templated says whether variables such as ${endstate.podCIDR} and ${endstate.values.NAME} are replaced in "
                 "the manifest (docs/addons.md lists them). Defaults to false."),
             field<&S::values>("values",
                               "values lists the values that each Cluster may set in spec.addons. It is allowed only if templated is true.",
                               list(32, "name")))
      .check(
          "has(self.chart) ? !has(self.manifest) && !has(self.compressedManifest) && !has(self.templated) : "
          "has(self.manifest) != has(self.compressedManifest)",
          "give either manifest or compressedManifest, or else a chart, which isn't templated")
      .check("self.addonName != 'endstate'", "the add-on endstate is endstate's own: give this one another name")
      .check("!has(self.values) || (has(self.templated) && self.templated)",
             "values are for templated add-ons only: set templated to true");
}

struct AddonVersion {
  ObjectMeta metadata;
  AddonVersionSpec spec;
  PackageVersionStatus status;
  friend bool operator==(const AddonVersion&, const AddonVersion&) = default;
};
consteval auto describe(const AddonVersion*) {
  using T = AddonVersion;
  return object(
      "AddonVersion describes one version of an add-on, for clusters of any type. It is immutable.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>("spec", "spec describes the content of the version. It can't be changed.",
                      {.required = true,
                       .cel = {{{"self == oldSelf", "an AddonVersion is immutable: create one with another name and refer to that"}}}}),
      field<&T::status>("status", "status describes which objects use the version. It is written by endstate."));
}
constexpr Resource resource(const AddonVersion*) { return api("addonversions", "AddonVersion", false); }
inline constexpr Column addon_version_columns[] = {
    {"Add-on", "string", ".spec.addonName", "Name of the add-on."},
    {"Version", "string", ".spec.version", "Version of its chart."},
    {"In use", "integer", ".status.inUseCount", "Number of Clusters and ReleaseChannels that use the version."},
    {"Ready", "string", ".status.conditions[?(@.type==\"Ready\")].status", "Whether the version can be used."},
    {"Age", "date", ".metadata.creationTimestamp", "Time since the object was created."},
    {"Source", "string", ".spec.source", "What it was made from.", 1},
};
constexpr Crd crd(const AddonVersion*) {
  return {.singular = "addonversion", .short_name = "eav", .category = category, .columns = addon_version_columns};
}

}  // namespace endstate::v1alpha1
