// A package version describes what is installed. It is immutable, so that a name always refers to the same bytes: an upgrade refers to a
// new version, and a rollback to the old one. While an object uses a package version, a finalizer keeps it from being deleted.
#pragma once
#include <cstring>
#include <span>

#include "apis/v1alpha1/component_settings.hpp"
#include "apis/v1alpha1/install.hpp"

namespace endstate::v1alpha1 {

// ---- MachinePackageVersion: one version of one package on a worker machine ----

struct PackageRequirement {
  Text package_name, version;
  friend bool operator==(const PackageRequirement&, const PackageRequirement&) = default;
};
consteval auto describe(const PackageRequirement*) {
  return object("PackageRequirement describes another package that must be Ready first.",
                field<&PackageRequirement::package_name>(
                    "packageName", "packageName is the packageName of the required package, e.g. containerd.", slot_name),
                field<&PackageRequirement::version>("version",
                                                    "version is the beginning of the required version, e.g. \"1.7.\" for all releases of "
                                                    "1.7. When it is left out, any version is accepted.",
                                                    text(63)));
}

struct FileSecret {
  Text name, key;
  friend bool operator==(const FileSecret&, const FileSecret&) = default;
};
consteval auto describe(const FileSecret*) {
  return object(
      "FileSecret refers to the content of a file in a Secret.",
      field<&FileSecret::name>("name",
                               "name is the name of a Secret in the namespace of the Machine. It must be immutable, and have the "
                               "label endstate.dev/for-hosts with the value true.",
                               {.required = true, .min_length = 1, .max_length = 120, .pattern = "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"}),
      field<&FileSecret::key>("key", "key is the key in the data of the Secret.",
                              {.required = true, .min_length = 1, .max_length = 120, .pattern = "^[-._A-Za-z0-9]+$"}));
}

struct PackageFile {
  Text path, content;
  std::optional<std::int64_t> mode;
  std::optional<FileSecret> secret_ref{};
  std::optional<bool> keep_edits{};
  friend bool operator==(const PackageFile&, const PackageFile&) = default;
};
consteval auto describe(const PackageFile*) {
  return object("PackageFile describes a file on the host. The agent creates it if it is missing, and restores it if it was changed.",
                field<&PackageFile::path>("path", "path is the absolute path of the file on the host. It must not contain '..'.",
                                          {.required = true, .min_length = 2, .max_length = 255, .pattern = "^(/[^/]+)+$"}),
                field<&PackageFile::content>(
                    "content",
                    "content is the text of the file. Variables such as ${endstate.nodeName} and ${endstate.clusterDNS} are "
                    "replaced (docs/agent.md lists them). Everyone who may read packages can read it, so passwords need secretRef.",
                    text(65'536)),
                field<&PackageFile::mode>("mode",
                                          "mode holds the permission bits of the file as a decimal number, e.g. 420 for 0644. Defaults "
                                          "to 420, and with secretRef to 384 (0600).",
                                          duration(0, 4095)),
                field<&PackageFile::secret_ref>("secretRef",
                                                "secretRef refers to the content of the file in a Secret. No variable is replaced in it."),
                field<&PackageFile::keep_edits>("keepEdits",
                                                "keepEdits says whether others may change the file. Then it is written again only if it is "
                                                "missing, or if a new version has another content. Defaults to false."))
      .check("!self.path.contains('/../') && !self.path.endsWith('/..')", "path must not contain '..'; write the folder that is meant")
      .check("!has(self.content) || !has(self.secretRef)", "set only one of content and secretRef");
}
inline std::int64_t mode(const PackageFile& f) { return f.mode.value_or(f.secret_ref ? 0600 : 0644); }

struct Sysctl {
  Text name, value;
  friend bool operator==(const Sysctl&, const Sysctl&) = default;
};
consteval auto describe(const Sysctl*) {
  return object("Sysctl describes a kernel parameter.",
                field<&Sysctl::name>("name", "name is the name of the parameter, written with dots, e.g. net.ipv4.ip_forward.",
                                     {.required = true, .min_length = 1, .max_length = 128, .pattern = "^[a-z0-9_.*/-]+$"}),
                field<&Sysctl::value>("value", "value is the value that the parameter is set to.",
                                      {.required = true, .min_length = 1, .max_length = 128}));
}

struct KernelModule {
  Text name, parameters;
  friend bool operator==(const KernelModule&, const KernelModule&) = default;
};
consteval auto describe(const KernelModule*) {
  return object(
      "KernelModule describes a kernel module that the package needs. It is loaded before the files of the package change, and again at "
      "each boot.",
      field<&KernelModule::name>("name", "name is the name of the module, e.g. br_netfilter.",
                                 {.required = true, .min_length = 1, .max_length = 63, .pattern = "^[A-Za-z0-9][A-Za-z0-9_-]*$"}),
      field<&KernelModule::parameters>(
          "parameters",
          "parameters holds the parameters with which the module is loaded. A module that is already loaded keeps its parameters.",
          {.max_length = 255, .pattern = "^[^\\n]*$"}));
}

enum class OnUpdate : std::uint8_t { restart, reload, none };
consteval auto describe(const OnUpdate*) {
  return names("OnUpdate says what happens to the running unit after an update of the package.", "Restart", "Reload", "None");
}

struct PackageService {
  Text unit, content;
  std::optional<OnUpdate> on_update;
  friend bool operator==(const PackageService&, const PackageService&) = default;
};
consteval auto describe(const PackageService*) {
  return object(
      "Service describes the systemd unit that the package runs as.",
      field<&PackageService::unit>("unit", "unit is the name of the systemd unit, e.g. kubelet.service.",
                                   {.required = true, .min_length = 1, .max_length = 128, .pattern = "^[A-Za-z0-9:_.@\\\\-]+$"}),
      field<&PackageService::content>(
          "content", "content is the text of the unit file. When it is left out, the artifact must contain the unit file.", text(16'384)),
      field<&PackageService::on_update>(
          "onUpdate", "onUpdate says what happens to the running unit after an update of the package. Defaults to Restart."));
}
inline OnUpdate on_update(const PackageService& s) { return s.on_update.value_or(OnUpdate::restart); }

struct Probe {
  Text name;
  std::vector<Text> command;
  Text http_url;
  std::optional<std::chrono::seconds> timeout, period;
  std::optional<std::int64_t> failure_threshold;
  Text pull_image{};
  friend bool operator==(const Probe&, const Probe&) = default;
};
consteval auto describe(const Probe*) {
  return object(
             "Probe describes a check of the host after an installation. The package is Ready when all its probes have succeeded.",
             field<&Probe::name>("name", "name is the name of the probe. It identifies the probe in messages.", slot_name),
             field<&Probe::command>(
                 "command",
                 "command lists the command and its arguments. It runs without a shell. The probe succeeds if the exit code is 0.",
                 {.max_length = 1024, .max_items = 32, .atomic = true}),
             field<&Probe::http_url>("httpURL",
                                     "httpURL is a URL on the host itself. The probe succeeds if the response has a 2xx status code.",
                                     {.max_length = 512, .pattern = "^https?://(127\\.0\\.0\\.1|localhost|\\[::1\\])(:[0-9]+)?(/.*)?$"}),
             field<&Probe::pull_image>("pullImage",
                                       "pullImage is an image. The probe succeeds if the container runtime can pull it, as for a pod "
                                       "without imagePullSecrets.",
                                       {.min_length = 1, .max_length = 512, .pattern = "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"}),
             field<&Probe::timeout>("timeoutSeconds", "timeoutSeconds is the maximum duration of one attempt in seconds. Defaults to 5.",
                                    duration(1, 600)),
             field<&Probe::period>("periodSeconds", "periodSeconds is the time between two attempts in seconds. Defaults to 5.",
                                   duration(1, 600)),
             field<&Probe::failure_threshold>(
                 "failureThreshold",
                 "failureThreshold is the number of consecutive failed attempts after which the installation has failed. Defaults to 12.",
                 duration(1, 1000)))
      .check("[has(self.command) && size(self.command) > 0, has(self.httpURL), has(self.pullImage)].exists_one(x, x)",
             "set exactly one of command and httpURL, or else pullImage");
}
inline std::chrono::seconds timeout(const Probe& p) { return p.timeout.value_or(std::chrono::seconds(5)); }
inline std::chrono::seconds period(const Probe& p) { return p.period.value_or(std::chrono::seconds(5)); }
inline std::int64_t failure_threshold(const Probe& p) { return p.failure_threshold.value_or(12); }

enum class HookPoint : std::uint8_t {
  pre_install,
  post_install,
  pre_update,
  post_update,
  pre_uninstall,
  post_uninstall,
  pre_start,
  validate
};
consteval auto describe(const HookPoint*) {
  return names("HookPoint says when a hook runs. PreStart means each time before the agent starts or restarts the service.", "PreInstall",
               "PostInstall", "PreUpdate", "PostUpdate", "PreUninstall", "PostUninstall", "PreStart", "Validate");
}
enum class HookFailure : std::uint8_t { fail, ignore };
consteval auto describe(const HookFailure*) {
  return names("HookFailure says whether the failure of a hook counts as a failure of the package.", "Fail", "Ignore");
}

struct Hook {
  Text name;
  HookPoint point{};
  std::vector<Text> command;
  std::optional<std::chrono::seconds> timeout;
  std::optional<HookFailure> on_failure;
  std::optional<std::int64_t> priority;
  friend bool operator==(const Hook&, const Hook&) = default;
};
consteval auto describe(const Hook*) {
  return object(
      "Hook describes a command that the agent runs at a certain point, e.g. before an update. Hooks of the same point run one after "
      "another, by priority and then in the order of the list.",
      field<&Hook::name>("name", "name is the name of the hook. It identifies the hook in messages.", slot_name),
      field<&Hook::point>(
          "point",
          "point says when the hook runs. PreStart means each time before the agent starts or restarts the service. Validate "
          "means before a new or repaired host takes pods, which it doesn't until the hook has succeeded.",
          {.required = true}),
      field<&Hook::command>(
          "command", "command lists the command and its arguments. It runs without a shell. The hook succeeds if the exit code is 0.",
          {.required = true, .max_length = 4096, .min_items = 1, .max_items = 32, .atomic = true}),
      field<&Hook::timeout>("timeoutSeconds",
                            "timeoutSeconds is the maximum duration of the hook in seconds. A hook that takes longer is killed and has "
                            "failed. Defaults to 60.",
                            duration(1, 3600)),
      field<&Hook::on_failure>("onFailure",
                               "onFailure says what happens when the hook fails. Fail makes the installation or update fail, while an "
                               "uninstallation continues after three attempts, and the Host is NotWiped when it is freed. Ignore continues "
                               "in any case. Defaults to Fail."),
      field<&Hook::priority>(
          "priority",
          "priority controls the order of hooks of the same point. The hook with the lowest number runs first. Defaults to 100.",
          duration(0, 1000)));
}
inline std::chrono::seconds timeout(const Hook& h) { return h.timeout.value_or(std::chrono::seconds(60)); }
inline HookFailure on_failure(const Hook& h) { return h.on_failure.value_or(HookFailure::fail); }
inline std::int64_t priority(const Hook& h) { return h.priority.value_or(100); }

// The values are in the order of their cost. If several packages of a machine change, the largest value counts.
enum class Disruption : std::uint8_t { none, restart_service, drain, reboot_if_needed, reboot };
consteval auto describe(const Disruption*) {
  return names(
      "Disruption says how much the installation of a package disturbs the workloads on a machine. For Drain and Reboot the Node is "
      "drained first. For Reboot the host is rebooted when all packages are installed, and the package's probes run after that. "
      "RebootIfNeeded does the same only if the distribution asks for a reboot.",
      "None", "RestartService", "Drain", "RebootIfNeeded", "Reboot");
}

struct MachinePackageVersionSpec {
  Text package_name, version;
  std::optional<Install> install;
  std::vector<PackageRequirement> requires_;
  std::vector<PackageFile> files;
  std::vector<Sysctl> sysctls;
  std::vector<KernelModule> kernel_modules;
  std::optional<PackageService> service;
  std::vector<Probe> probes;
  std::vector<Hook> hooks;
  std::optional<Disruption> disruption;
  std::vector<ReadinessGate> readiness_gates;
  std::optional<Disruption> minor_change_disruption{};
  std::vector<Text> restarts{};
  friend bool operator==(const MachinePackageVersionSpec&, const MachinePackageVersionSpec&) = default;
};
consteval auto describe(const MachinePackageVersionSpec*) {
  using S = MachinePackageVersionSpec;
  return object(
             "MachinePackageVersionSpec describes the content of one version of a package.",
             field<&S::package_name>("packageName", "packageName is the name of the package, e.g. containerd or kubelet.", slot_name),
             field<&S::version>("version", "version is the version of the package. Other packages refer to it in requires.",
                                {.required = true, .min_length = 1, .max_length = 63, .pattern = "^[A-Za-z0-9][A-Za-z0-9.+:~_-]*$"}),
             field<&S::install>("install",
                                "install describes how the package is installed on a host. When it is left out, the package has only "
                                "settings, such as files and sysctls."),
             field<&S::requires_>("requires", "requires lists the packages that must be Ready before this one is installed.",
                                  list(16, "packageName")),
             field<&S::files>("files", "files lists the files that belong to the package.", list(32, "path")),
             field<&S::sysctls>("sysctls", "sysctls lists the kernel parameters that the package needs.", list(64, "name")),
             field<&S::kernel_modules>("kernelModules", "kernelModules lists the kernel modules that the package needs.", list(32, "name")),
             field<&S::service>(
                 "service",
                 "service describes the systemd unit that the package runs as. When it is left out, the package has no service."),
             field<&S::restarts>(
                 "restarts",
                 "restarts lists the packageNames of other packages whose services read this one's files. They are restarted when "
                 "it is installed, changed, restored or removed.",
                 {.max_length = 63, .max_items = 8, .pattern = dns_label, .atomic = true}),
             field<&S::probes>("probes", "probes lists the checks that must succeed after an installation before the package is Ready.",
                               list(16, "name")),
             field<&S::hooks>(
                 "hooks",
                 "hooks lists the commands that run before or after an installation, an update or an uninstallation, or before the "
                 "service starts.",
                 list(32, "name")),
             field<&S::disruption>(
                 "disruption",
                 "disruption says how much the installation of the package disturbs the workloads on a machine. For Drain and "
                 "Reboot the Node is drained first. For Reboot the host is rebooted when all packages are installed, and the "
                 "package's probes run after that. RebootIfNeeded does the same only if the distribution asks for a reboot. "
                 "Defaults to RestartService, and for the method Distribution to RebootIfNeeded."),
             field<&S::minor_change_disruption>("minorChangeDisruption",
                                                "minorChangeDisruption takes the place of disruption, if it is larger, when the package "
                                                "replaces or is replaced by a version "
                                                "with another major or minor number, e.g. 1.33.4 by 1.34.3. Kubernetes supports a new "
                                                "minor version of the kubelet only after a "
                                                "drain. When it is left out, disruption applies to all changes."),
             field<&S::readiness_gates>(
                 "readinessGates",
                 "readinessGates lists the conditions that must be True before pods are scheduled on a machine with this package.",
                 list(16, "conditionType")))
      // An agent that doesn't know these fields would ignore them, but it refuses a package without install.
      .check("!has(self.install) || (!has(self.restarts) && (!has(self.files) || self.files.all(f, !has(f.secretRef))))",
             "restarts and secretRef are for packages without install: put the settings into a package of their own");
}
inline bool is_from_distribution(const MachinePackageVersionSpec& s) {
  return s.install && s.install->method == InstallMethod::distribution;
}
inline Disruption disruption(const MachinePackageVersionSpec& s) {
  return s.disruption.value_or(is_from_distribution(s) ? Disruption::reboot_if_needed : Disruption::restart_service);
}
inline std::span<const Artifact> artifacts_of(const MachinePackageVersionSpec& s) {
  return s.install ? std::span<const Artifact>(s.install->artifacts) : std::span<const Artifact>();
}
// The way back to earlier patches installs nothing, since the repositories would give the same packages again.
inline bool returns_to_earlier_patches(const MachinePackageVersionSpec& from, const MachinePackageVersionSpec& to) {
  return is_from_distribution(from) && is_from_distribution(to) && ::strverscmp(to.version.str().c_str(), from.version.str().c_str()) < 0;
}

struct PackageVersionStatus {
  std::optional<std::int64_t> observed_generation;
  std::int64_t in_use_count = 0;
  std::vector<ObjectRef> in_use_by;  // at most 100
  std::vector<Condition> conditions;
  friend bool operator==(const PackageVersionStatus&, const PackageVersionStatus&) = default;
};
consteval auto describe(const PackageVersionStatus*) {
  using S = PackageVersionStatus;
  return object(
      "PackageVersionStatus describes which objects use a package version.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::in_use_count>(
          "inUseCount", "inUseCount is the number of objects that use the version. A deleted version is kept until this is 0.", counter),
      field<&S::in_use_by>("inUseBy", "inUseBy lists up to 100 of the objects that use the version.", {.max_items = 100, .atomic = true}),
      field<&S::conditions>("conditions", "conditions lists the conditions of the package version: Ready, Reconciling and Stalled.",
                            condition_list));
}

struct MachinePackageVersion {
  ObjectMeta metadata;
  MachinePackageVersionSpec spec;
  PackageVersionStatus status;
  friend bool operator==(const MachinePackageVersion&, const MachinePackageVersion&) = default;
};
consteval auto describe(const MachinePackageVersion*) {
  using T = MachinePackageVersion;
  return object(
      "MachinePackageVersion describes one version of a package that is installed on machines. It is immutable: an upgrade refers to "
      "another version.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>("spec", "spec describes the content of the package version. It can't be changed.",
                      {.required = true,
                       .cel = {{{"self == oldSelf", "a package version is immutable: create one with another name and refer to that"}}}}),
      field<&T::status>("status", "status describes which objects use the package version. It is written by endstate."));
}
constexpr Resource resource(const MachinePackageVersion*) { return api("machinepackageversions", "MachinePackageVersion", false); }
inline constexpr Column machine_package_version_columns[] = {
    {"Package", "string", ".spec.packageName", "Name of the package."},
    {"Version", "string", ".spec.version", "Version of the package."},
    {"Disruption", "string", ".spec.disruption", "How much an installation disturbs the workloads on a machine."},
    {"In use", "integer", ".status.inUseCount", "Number of objects that use the version."},
    {"Ready", "string", ".status.conditions[?(@.type==\"Ready\")].status", "Whether the version can be used."},
    {"Age", "date", ".metadata.creationTimestamp", "Time since the object was created."},
    {"Method", "string", ".spec.install.method", "How the package is installed.", 1},
    {"Unit", "string", ".spec.service.unit", "Name of the package's systemd unit.", 1},
};
constexpr Crd crd(const MachinePackageVersion*) {
  return {.singular = "machinepackageversion", .short_name = "empv", .category = category, .columns = machine_package_version_columns};
}

// ---- ClusterPackageVersion: the components of a control plane ----

struct Component {
  Text image;
  std::vector<Text> args;
  ComponentResources resources;
  friend bool operator==(const Component&, const Component&) = default;
};
consteval auto describe(const Component*) {
  return object(
      "Component describes one component of a control plane.",
      field<&Component::image>("image", "image is the container image of the component, with a tag or, better, with a digest.",
                               {.required = true, .min_length = 1, .max_length = 512, .pattern = "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"}),
      field<&Component::args>("args",
                              "args lists command-line flags that are added to those that endstate sets. A flag that is given here "
                              "replaces the flag of the same name.",
                              {.max_length = 1024, .max_items = 64, .pattern = "^--.+$", .atomic = true}),
      field<&Component::resources>("resources", "resources describes the compute resources of the component's container."));
}

struct Components {
  Component etcd, kube_api_server, kube_controller_manager, kube_scheduler;
  std::optional<Component> konnectivity_server{};
  Text etcdutl_image{};
  friend bool operator==(const Components&, const Components&) = default;
};
consteval auto describe(const Components*) {
  return object(
      "Components describes the components of a control plane.",
      field<&Components::etcd>("etcd", "etcd describes the image, the flags and the resources of etcd.", {.required = true}),
      field<&Components::kube_api_server>(
          "kubeAPIServer", "kubeAPIServer describes the image, the flags and the resources of the API server.", {.required = true}),
      field<&Components::kube_controller_manager>(
          "kubeControllerManager", "kubeControllerManager describes the image, the flags and the resources of the controller manager.",
          {.required = true}),
      field<&Components::kube_scheduler>(
          "kubeScheduler", "kubeScheduler describes the image, the flags and the resources of the scheduler.", {.required = true}),
      field<&Components::konnectivity_server>("konnectivityServer",
                                              "konnectivityServer describes the image, the flags and the resources of the tunnel's server, "
                                              "which runs beside each API server. A Cluster with a tunnel needs it."),
      field<&Components::etcdutl_image>("etcdutlImage",
                                        "etcdutlImage is a container image with the program etcdutl, which checks each snapshot of etcd. "
                                        "Defaults to the image of etcd. If that has no etcdutl, snapshots are taken without this check.",
                                        {.min_length = 1, .max_length = 512, .pattern = "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"}));
}

struct AddonValue {
  Text name, default_value, pattern, description;
  friend bool operator==(const AddonValue&, const AddonValue&) = default;
};
consteval auto describe(const AddonValue*) {
  using S = AddonValue;
  return object(
      "AddonValue describes a value of an add-on that each Cluster may set.",
      field<&S::name>("name", "name is the name of the value. The manifest uses it as ${endstate.values.NAME}.",
                      {.required = true, .min_length = 1, .max_length = 63, .pattern = "^[A-Za-z][A-Za-z0-9]*$"}),
      field<&S::default_value>("default", "default is the value for Clusters that don't set it. Defaults to the empty text.", text(1024)),
      field<&S::pattern>(
          "pattern",
          "pattern is a regular expression that the value must match, e.g. ^[0-9]+$. When it is left out, any value is accepted.",
          text(256)),
      field<&S::description>("description", "description is a human-readable explanation of the value.", text(512)));
}

struct Addon {
  Text name, manifest;
  std::optional<bool> templated{};
  std::vector<AddonValue> values{};
  friend bool operator==(const Addon&, const Addon&) = default;
};
consteval auto describe(const Addon*) {
  return object("Addon describes objects that are applied to every cluster of a ClusterPackageVersion.",
                field<&Addon::name>(
                    "name", "name is the name of the add-on. It identifies the add-on in the status. The name endstate is reserved.",
                    slot_name),
                field<&Addon::manifest>(
                    "manifest",
                    "manifest holds the objects as YAML documents. Secrets with content are refused, because everyone who may "
                    "read packages can read them.",
                    {.required = true, .min_length = 1, .max_length = 65'536}),
                field<&Addon::templated>("templated",
                                         "templated says whether variables such as ${endstate.podCIDR} and ${endstate.values.NAME} are "
                                         "replaced in the manifest (docs/addons.md lists them). Defaults to false."),
                field<&Addon::values>(
                    "values", "values lists the values that each Cluster may set in spec.addons. It is allowed only if templated is true.",
                    list(32, "name")))
      .check("!has(self.values) || (has(self.templated) && self.templated)",
             "values are for templated add-ons only: set templated to true");
}

struct ClusterPackageVersionSpec {
  Text kubernetes_version;
  Components components;
  std::vector<Addon> addons;
  friend bool operator==(const ClusterPackageVersionSpec&, const ClusterPackageVersionSpec&) = default;
};
consteval auto describe(const ClusterPackageVersionSpec*) {
  using S = ClusterPackageVersionSpec;
  return object(
      "ClusterPackageVersionSpec describes the content of one version of a control plane.",
      field<&S::kubernetes_version>("kubernetesVersion", "kubernetesVersion is the Kubernetes version of the control plane, e.g. v1.34.4.",
                                    {.required = true, .max_length = 63, .pattern = "^v[0-9]+\\.[0-9]+\\.[0-9]+([-+][0-9A-Za-z.+-]+)?$"}),
      field<&S::components>("components", "components describes the components of the control plane.", {.required = true}),
      field<&S::addons>("addons", "addons lists the add-ons: objects that are applied to every cluster of this version.",
                        list(16, "name")));
}

struct ClusterPackageVersion {
  ObjectMeta metadata;
  ClusterPackageVersionSpec spec;
  PackageVersionStatus status;
  friend bool operator==(const ClusterPackageVersion&, const ClusterPackageVersion&) = default;
};
consteval auto describe(const ClusterPackageVersion*) {
  using T = ClusterPackageVersion;
  return object(
      "ClusterPackageVersion describes one version of a cluster's control plane. It is immutable: an upgrade refers to another version, "
      "and a rollback to the previous one.",
      field<&T::metadata>("metadata", "metadata is the standard object metadata."),
      field<&T::spec>("spec", "spec describes the content of the package version. It can't be changed.",
                      {.required = true,
                       .cel = {{{"self == oldSelf", "a package version is immutable: create one with another name and refer to that"}}}}),
      field<&T::status>("status", "status describes which Clusters use the package version. It is written by endstate."));
}
constexpr Resource resource(const ClusterPackageVersion*) { return api("clusterpackageversions", "ClusterPackageVersion", false); }
inline constexpr Column cluster_package_version_columns[] = {
    {"Kubernetes", "string", ".spec.kubernetesVersion", "Kubernetes version of the control plane."},
    {"In use", "integer", ".status.inUseCount", "Number of Clusters that use the version."},
    {"Ready", "string", ".status.conditions[?(@.type==\"Ready\")].status", "Whether the version can be used."},
    {"Age", "date", ".metadata.creationTimestamp", "Time since the object was created."},
    {"Etcd", "string", ".spec.components.etcd.image", "Image of etcd.", 1},
    {"API server", "string", ".spec.components.kubeAPIServer.image", "Image of the API server.", 1},
};
constexpr Crd crd(const ClusterPackageVersion*) {
  return {.singular = "clusterpackageversion", .short_name = "ecpv", .category = category, .columns = cluster_package_version_columns};
}

}  // namespace endstate::v1alpha1
