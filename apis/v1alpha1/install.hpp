// How a machine package comes onto a host: from an artifact, or from the repositories of the host's distribution.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

enum class InstallMethod : std::uint8_t { archive, deb, rpm, file, distribution };
consteval auto describe(const InstallMethod*) {
  return names(
      "InstallMethod says how a package is installed on the host. An Archive is unpacked, a Deb is installed with dpkg, and an Rpm with "
      "rpm. A File is one program, which is installed as it is. Distribution uses apt or dnf, and the host's own repositories.",
      "Archive", "Deb", "Rpm", "File", "Distribution");
}

struct Artifact {
  Text arch, url, sha256;
  std::optional<std::int64_t> size;
  friend bool operator==(const Artifact&, const Artifact&) = default;
};
consteval auto describe(const Artifact*) {
  return object(
      "Artifact describes the file that a host downloads for one processor architecture.",
      field<&Artifact::arch>("arch", "arch is the processor architecture in the notation of GOARCH, e.g. amd64 or arm64.",
                             {.required = true, .min_length = 1, .max_length = 16, .pattern = "^[a-z0-9]+$"}),
      field<&Artifact::url>("url",
                            "url is the URL from which the host downloads the artifact. The agent's option --allow-url must permit it.",
                            {.required = true, .min_length = 1, .max_length = 2048, .pattern = "^(https?|file)://.+$"}),
      field<&Artifact::sha256>(
          "sha256",
          "sha256 is the SHA-256 checksum of the artifact in lower-case hexadecimal digits. The host refuses a file with another checksum.",
          {.required = true, .max_length = 64, .pattern = "^[0-9a-f]{64}$"}),
      field<&Artifact::size>("sizeBytes",
                             "sizeBytes is the size of the artifact in bytes. A rollout waits while a host has less than three times this "
                             "much free disk space. When it is left out, the rollout doesn't check for free space.",
                             duration(1, 68'719'476'736)));
}

struct DistributionPackage {
  Text name, version;
  friend bool operator==(const DistributionPackage&, const DistributionPackage&) = default;
};
consteval auto describe(const DistributionPackage*) {
  return object("DistributionPackage describes a package in the repositories of the host's distribution.",
                field<&DistributionPackage::name>(
                    "name", "name is the name of the package for apt or dnf, e.g. keepalived.",
                    {.required = true, .min_length = 1, .max_length = 128, .pattern = "^[A-Za-z0-9]([A-Za-z0-9+._-]*[A-Za-z0-9+])?$"}),
                field<&DistributionPackage::version>(
                    "version", "version is the version of the package, as apt or dnf writes it. Defaults to the newest one.",
                    {.min_length = 1, .max_length = 128, .pattern = "^[0-9]([A-Za-z0-9+.:~^_-]*[A-Za-z0-9~])?$"}));
}

enum class Upgrade : std::uint8_t { none, security, all };
consteval auto describe(const Upgrade*) {
  return names("Upgrade says which of the host's installed packages are upgraded.", "None", "Security", "All");
}

struct Install {
  InstallMethod method{};
  std::vector<Artifact> artifacts;
  Text destination;
  Text path{};
  std::optional<bool> keep_edits{};
  std::vector<DistributionPackage> packages{};
  std::optional<Upgrade> upgrade{};
  friend bool operator==(const Install&, const Install&) = default;
};
consteval auto describe(const Install*) {
  return object("Install describes how a package is installed on a host.",
                field<&Install::method>("method",
                                        "method says how the package is installed. An Archive is unpacked into destination, a Deb is "
                                        "installed with dpkg, and an Rpm with rpm. A File is one program, which is installed at path. "
                                        "Distribution installs packages and upgrades with apt or dnf, which can't be rolled back.",
                                        {.required = true}),
                field<&Install::artifacts>(
                    "artifacts",
                    "artifacts lists one artifact for each supported processor architecture. All methods but Distribution need it.",
                    {.min_items = 1, .max_items = 8, .list_key = "arch"}),
                field<&Install::destination>("destination",
                                             "destination is the directory on the host that an Archive is unpacked into. It is allowed for "
                                             "method Archive only. Defaults to /usr/local.",
                                             {.max_length = 255, .pattern = "^/.*$"}),
                field<&Install::path>("path",
                                      "path is the absolute path of the program on the host, e.g. /usr/local/bin/kubelet. It is required "
                                      "for method File, and not allowed for the others.",
                                      {.min_length = 2, .max_length = 255, .pattern = "^(/[^/]+)+$"}),
                field<&Install::keep_edits>("keepEdits",
                                            "keepEdits says whether others may replace the files of an Archive or a File, as networks do "
                                            "with CNI plugins. Then a file is restored only if it is missing. Defaults to false."),
                field<&Install::packages>("packages", "packages lists what the method Distribution installs.", list(64, "name")),
                field<&Install::upgrade>("upgrade",
                                         "upgrade says which installed packages the method Distribution upgrades: None, those with "
                                         "Security updates, or All. Defaults to None."))
      .check("has(self.path) == (self.method == 'File')", "path is for method File only, and File needs it: write where the program goes")
      .check("!has(self.path) || (!self.path.contains('/../') && !self.path.endsWith('/..'))",
             "path must not contain '..'; write the folder that is meant")
      .check("!has(self.destination) || self.method == 'Archive'", "destination is for method Archive only; leave it out for Deb and Rpm")
      .check("has(self.artifacts) != (self.method == 'Distribution')", "artifacts: Distribution has none, and each other method needs them")
      .check(
          "(self.method == 'Distribution') == ((has(self.packages) && size(self.packages) > 0) || (has(self.upgrade) && self.upgrade != "
          "'None'))",
          "packages and upgrade are for method Distribution only, and Distribution needs one of them");
}

}  // namespace endstate::v1alpha1
