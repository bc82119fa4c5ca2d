# The SPDX document of sbom.sh, which says what the variables hold.
def lines: split("\n") | map(select(. != ""));
def id: "SPDXRef-" + gsub("\\+"; "p") | gsub("[^A-Za-z0-9.-]"; "-");
# The short names of Debian, and those of SPDX for the same. What is not here is told in words.
def spdx: {
  "expat": "MIT", "mit": "MIT", "x11": "X11", "curl": "curl", "zlib": "Zlib", "isc": "ISC", "cc0-1.0": "CC0-1.0",
  "apache-2.0": "Apache-2.0", "openldap-2.8": "OLDAP-2.8",
  "bsd-2-clause": "BSD-2-Clause", "bsd3": "BSD-3-Clause", "bsd-3-clause": "BSD-3-Clause", "bsd-4-clause": "BSD-4-Clause",
  "gpl-2": "GPL-2.0-only", "gpl-2+": "GPL-2.0-or-later", "gpl-3+": "GPL-3.0-or-later",
  "lgpl-2.1+": "LGPL-2.1-or-later", "lgpl-3+": "LGPL-3.0-or-later"}[ascii_downcase];
def licence: split(" or ") | map(spdx) | if length > 0 and all(. != null) then join(" OR ") else "NOASSERTION" end;
def artifact: capture("^(?<sum>[0-9a-f]{64})  (?<file>.*)$") | {
  name: .file, SPDXID: (.file | id), versionInfo: $version, packageFileName: .file, supplier: "Organization: endstate",
  downloadLocation: "NOASSERTION", filesAnalyzed: false, checksums: [{algorithm: "SHA256", checksumValue: .sum}],
  licenseConcluded: "NOASSERTION", licenseDeclared: "Apache-2.0", copyrightText: "NOASSERTION",
  primaryPackagePurpose: (if .file | endswith(".oci.tar") then "CONTAINER" else "INSTALL" end)};
def debian: split("\t") as [$name, $version, $arch, $source, $source_version, $homepage, $licence] | {
  name: $name, SPDXID: ($name | id), versionInfo: $version, supplier: "Organization: Debian",
  downloadLocation: "NOASSERTION", filesAnalyzed: false,
  sourceInfo: "built from the Debian source package \($source) \($source_version)",
  licenseConcluded: "NOASSERTION", licenseDeclared: ($licence | licence),
  licenseComments: ("/usr/share/doc/\($name)/copyright"
    + if $licence == "" then "" else " says of the source as a whole: \($licence)" end),
  copyrightText: "NOASSERTION",
  externalRefs: [{referenceCategory: "PACKAGE-MANAGER", referenceType: "purl",
    referenceLocator: "pkg:deb/debian/\($name | @uri)@\($version | @uri)?arch=\($arch)&distro=\($system)&upstream=\($source | @uri)"}]}
  + if $homepage == "" then {} else {homepage: $homepage} end;
def preact: {
  name: "preact", SPDXID: "SPDXRef-preact", versionInfo: $preact.version, supplier: "NOASSERTION", downloadLocation: "NOASSERTION",
  filesAnalyzed: false, licenseConcluded: "NOASSERTION", licenseDeclared: $preact.license, copyrightText: "NOASSERTION",
  externalRefs: [{referenceCategory: "PACKAGE-MANAGER", referenceType: "purl", referenceLocator: "pkg:npm/preact@\($preact.version)"}]};
def go_program($name; $modulepath; $version; $licence): {
  name: $name, SPDXID: ($name | id), versionInfo: $version, supplier: "NOASSERTION", downloadLocation: "NOASSERTION",
  filesAnalyzed: false, licenseConcluded: "NOASSERTION", licenseDeclared: $licence, copyrightText: "NOASSERTION",
  externalRefs: [{referenceCategory: "PACKAGE-MANAGER", referenceType: "purl", referenceLocator: "pkg:golang/\($modulepath)@\($version)"}]};
# The image's rclone, unless it is Debian's (hack/rclone.sh).
def own_rclone: select($rclone != "") | go_program("rclone"; "github.com/rclone/rclone"; $rclone; "MIT");
def helm: go_program("helm"; "helm.sh/helm/v3"; $helm; "Apache-2.0");
def gcc_runtime: {
  name: "gcc-runtime", SPDXID: "SPDXRef-gcc-runtime", versionInfo: $gcc, supplier: "NOASSERTION", downloadLocation: "NOASSERTION",
  filesAnalyzed: false, licenseConcluded: "NOASSERTION", licenseDeclared: "GPL-3.0-or-later WITH GCC-exception-3.1",
  copyrightText: "NOASSERTION"};
($sums | lines | map(artifact)) as $artifacts | {
  spdxVersion: "SPDX-2.3", dataLicense: "CC0-1.0", SPDXID: "SPDXRef-DOCUMENT", name: "endstate-\($version)",
  documentNamespace: "https://endstate.dev/spdx/endstate-\($version)-\($unique)",
  creationInfo: {created: $created, creators: ["Organization: endstate", "Tool: endstate-sbom.sh-\($version)"]},
  packages: ($artifacts + ($packages | lines | map(debian)) + [preact, helm, own_rclone, gcc_runtime]),
  relationships: (
    [$artifacts[] | {spdxElementId: "SPDXRef-DOCUMENT", relationshipType: "DESCRIBES", relatedSpdxElement: .SPDXID}] +
    [$artifacts[] | select(.name | test("^kubectl-endstate|oci.tar$")) |
      {spdxElementId: .SPDXID, relationshipType: "STATIC_LINK", relatedSpdxElement: preact.SPDXID}] +
    [$artifacts[] | select(.name | endswith(".oci.tar")) |
      {spdxElementId: .SPDXID, relationshipType: "CONTAINS", relatedSpdxElement: own_rclone.SPDXID}] +
    [$artifacts[] | select(.name | test("^kubectl-endstate|oci.tar$")) |
      {spdxElementId: .SPDXID, relationshipType: "CONTAINS", relatedSpdxElement: helm.SPDXID}] +
    [$artifacts[] | select(.name | test("^kubectl-endstate|^endstate-agent|oci.tar$")) |
      {spdxElementId: .SPDXID, relationshipType: "CONTAINS", relatedSpdxElement: gcc_runtime.SPDXID}] +
    [$relations | lines[] | split("\t") | {spdxElementId: (.[0] | id), relationshipType: .[1], relatedSpdxElement: (.[2] | id)}])}
