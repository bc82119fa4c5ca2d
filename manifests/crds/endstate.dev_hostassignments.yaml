# Generated from apis/v1alpha1 by `make generate`; edit the described types, not this.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: hostassignments.endstate.dev
spec:
  group: endstate.dev
  scope: Cluster
  names:
    kind: HostAssignment
    listKind: HostAssignmentList
    plural: hostassignments
    singular: hostassignment
    shortNames:
      - eha
    categories:
      - endstate
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Node
          type: string
          jsonPath: ".spec.nodeName"
          description: "The name of the Machine's Node."
        - name: State
          type: string
          jsonPath: ".spec.state"
          description: Whether the host runs the Machine (Active) or removes it (Released).
        - name: Revision
          type: string
          jsonPath: ".spec.revision"
          description: The revision that the host should have.
        - name: Observed
          type: string
          jsonPath: ".status.observedRevision"
          description: The latest revision that the agent has acted on.
        - name: Agent
          type: string
          jsonPath: ".status.agent.version"
          description: The version of the agent on the host.
        - name: Age
          type: date
          jsonPath: ".metadata.creationTimestamp"
          description: The time since the HostAssignment was created.
        - name: Machine UID
          type: string
          jsonPath: ".spec.machineUID"
          description: The UID of the Machine that the host runs.
          priority: 1
        - name: Grant
          type: string
          jsonPath: ".spec.grantID"
          description: The ID of the grant that permitted the assignment.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: HostAssignment says what one host of a cluster may run, and what it has done. It is named after the UID of its Host. endstate and the agents on the hosts communicate by it.
          type: object
          properties:
            apiVersion:
              description: The API group and version.
              type: string
            kind:
              description: The kind of the object.
              type: string
            metadata:
              type: object
            spec:
              description: spec says what the host may run. It is written by endstate.
              type: object
              properties:
                state:
                  description: "state says what the host does. Active: it runs the Machine with these packages. Released: it removes everything that was installed for the Machine. Orphaned: all that goes on running, and the agent forgets it."
                  type: string
                  enum:
                    - Active
                    - Released
                    - Orphaned
                machineUID:
                  description: machineUID is the UID of the Machine that the host runs.
                  type: string
                  minLength: 1
                  maxLength: 64
                nodeName:
                  description: "nodeName is the name of the Machine's Node. It is the Host's name, or its nodeName."
                  type: string
                  maxLength: 253
                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"
                revision:
                  description: revision is the revision of the Machine that the packages belong to.
                  type: string
                  maxLength: 63
                grantID:
                  description: grantID is the ID of the grant by which the change budgets have permitted this assignment.
                  type: string
                  maxLength: 64
                identity:
                  description: identity is a copy of status.identity of the Host. Only an agent whose certificate has this number may report. Defaults to 0.
                  type: integer
                  format: int64
                  minimum: 0
                clusterInfo:
                  description: clusterInfo says how the host reaches the API server of its cluster. If it is not set, the host keeps the connection that it got when it was claimed.
                  type: object
                  properties:
                    server:
                      description: server is the URL of the API server.
                      type: string
                      minLength: 1
                      maxLength: 512
                    caBundle:
                      description: "caBundle holds the CA certificates in PEM format that the API server's certificate is verified with. When it is left out, the CAs of the host's system are used."
                      type: string
                      maxLength: 16384
                    tlsServerName:
                      description: "tlsServerName is the name that the API server's certificate must contain. Defaults to the host name in server."
                      type: string
                      maxLength: 253
                    proxyURL:
                      description: proxyURL is the URL of the proxy through which the host reaches the API server. It is empty when there is no proxy.
                      type: string
                      maxLength: 512
                    issuer:
                      description: issuer is the SHA-256 fingerprint of the CA that currently signs the certificates of hosts. The host replaces certificates that another CA has signed. When it is left out, certificates of any CA in caBundle are kept.
                      type: string
                      maxLength: 64
                    hash:
                      description: hash is the hash of all other fields except issuer. The host reports it in status.clusterInfo when it uses these values.
                      type: string
                      minLength: 1
                      maxLength: 64
                  required:
                    - server
                    - hash
                packages:
                  description: packages lists the packages with their full specs, in the order of installation.
                  type: array
                  items:
                    description: ResolvedPackage is a package with its full spec, so that the host needs no other object to install it.
                    type: object
                    properties:
                      name:
                        description: "name is the name of the package's slot."
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      version:
                        description: version identifies the MachinePackageVersion that the host installs.
                        type: object
                        properties:
                          name:
                            description: name is the name of the MachinePackageVersion.
                            type: string
                            minLength: 1
                            maxLength: 253
                          uid:
                            description: uid is the UID of the MachinePackageVersion.
                            type: string
                            maxLength: 64
                          digest:
                            description: digest is a hash of the spec of the MachinePackageVersion. It is empty until the version is assigned to the host.
                            type: string
                            maxLength: 64
                        required:
                          - name
                      spec:
                        description: spec is a copy of the spec of the MachinePackageVersion.
                        type: object
                        properties:
                          packageName:
                            description: packageName is the name of the package, e.g. containerd or kubelet.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                          version:
                            description: version is the version of the package. Other packages refer to it in requires.
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: "^[A-Za-z0-9][A-Za-z0-9.+:~_-]*$"
                          install:
                            description: install describes how the package is installed on a host. When it is left out, the package has only settings, such as files and sysctls.
                            type: object
                            properties:
                              method:
                                description: "method says how the package is installed. An Archive is unpacked into destination, a Deb is installed with dpkg, and an Rpm with rpm. A File is one program, which is installed at path. Distribution installs packages and upgrades with apt or dnf, which can't be rolled back."
                                type: string
                                enum:
                                  - Archive
                                  - Deb
                                  - Rpm
                                  - File
                                  - Distribution
                              artifacts:
                                description: artifacts lists one artifact for each supported processor architecture. All methods but Distribution need it.
                                type: array
                                items:
                                  description: Artifact describes the file that a host downloads for one processor architecture.
                                  type: object
                                  properties:
                                    arch:
                                      description: arch is the processor architecture in the notation of GOARCH, e.g. amd64 or arm64.
                                      type: string
                                      minLength: 1
                                      maxLength: 16
                                      pattern: "^[a-z0-9]+$"
                                    url:
                                      description: "url is the URL from which the host downloads the artifact. The agent's option --allow-url must permit it."
                                      type: string
                                      minLength: 1
                                      maxLength: 2048
                                      pattern: "^(https?|file)://.+$"
                                    sha256:
                                      description: sha256 is the SHA-256 checksum of the artifact in lower-case hexadecimal digits. The host refuses a file with another checksum.
                                      type: string
                                      maxLength: 64
                                      pattern: "^[0-9a-f]{64}$"
                                    sizeBytes:
                                      description: "sizeBytes is the size of the artifact in bytes. A rollout waits while a host has less than three times this much free disk space. When it is left out, the rollout doesn't check for free space."
                                      type: integer
                                      format: int64
                                      minimum: 1
                                      maximum: 68719476736
                                  required:
                                    - arch
                                    - url
                                    - sha256
                                minItems: 1
                                maxItems: 8
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - arch
                              destination:
                                description: destination is the directory on the host that an Archive is unpacked into. It is allowed for method Archive only. Defaults to /usr/local.
                                type: string
                                maxLength: 255
                                pattern: "^/.*$"
                              path:
                                description: path is the absolute path of the program on the host, e.g. /usr/local/bin/kubelet. It is required for method File, and not allowed for the others.
                                type: string
                                minLength: 2
                                maxLength: 255
                                pattern: "^(/[^/]+)+$"
                              keepEdits:
                                description: keepEdits says whether others may replace the files of an Archive or a File, as networks do with CNI plugins. Then a file is restored only if it is missing. Defaults to false.
                                type: boolean
                              packages:
                                description: packages lists what the method Distribution installs.
                                type: array
                                items:
                                  description: "DistributionPackage describes a package in the repositories of the host's distribution."
                                  type: object
                                  properties:
                                    name:
                                      description: name is the name of the package for apt or dnf, e.g. keepalived.
                                      type: string
                                      minLength: 1
                                      maxLength: 128
                                      pattern: "^[A-Za-z0-9]([A-Za-z0-9+._-]*[A-Za-z0-9+])?$"
                                    version:
                                      description: version is the version of the package, as apt or dnf writes it. Defaults to the newest one.
                                      type: string
                                      minLength: 1
                                      maxLength: 128
                                      pattern: "^[0-9]([A-Za-z0-9+.:~^_-]*[A-Za-z0-9~])?$"
                                  required:
                                    - name
                                maxItems: 64
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - name
                              upgrade:
                                description: "upgrade says which installed packages the method Distribution upgrades: None, those with Security updates, or All. Defaults to None."
                                type: string
                                enum:
                                  - None
                                  - Security
                                  - All
                            required:
                              - method
                            x-kubernetes-validations:
                              - rule: "has(self.path) == (self.method == 'File')"
                                message: "path is for method File only, and File needs it: write where the program goes"
                              - rule: "!has(self.path) || (!self.path.contains('/../') && !self.path.endsWith('/..'))"
                                message: "path must not contain '..'; write the folder that is meant"
                              - rule: "!has(self.destination) || self.method == 'Archive'"
                                message: destination is for method Archive only; leave it out for Deb and Rpm
                              - rule: "has(self.artifacts) != (self.method == 'Distribution')"
                                message: "artifacts: Distribution has none, and each other method needs them"
                              - rule: "(self.method == 'Distribution') == ((has(self.packages) && size(self.packages) > 0) || (has(self.upgrade) && self.upgrade != 'None'))"
                                message: packages and upgrade are for method Distribution only, and Distribution needs one of them
                          requires:
                            description: requires lists the packages that must be Ready before this one is installed.
                            type: array
                            items:
                              description: PackageRequirement describes another package that must be Ready first.
                              type: object
                              properties:
                                packageName:
                                  description: packageName is the packageName of the required package, e.g. containerd.
                                  type: string
                                  minLength: 1
                                  maxLength: 63
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                version:
                                  description: "version is the beginning of the required version, e.g. \"1.7.\" for all releases of 1.7. When it is left out, any version is accepted."
                                  type: string
                                  maxLength: 63
                              required:
                                - packageName
                            maxItems: 16
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - packageName
                          files:
                            description: files lists the files that belong to the package.
                            type: array
                            items:
                              description: PackageFile describes a file on the host. The agent creates it if it is missing, and restores it if it was changed.
                              type: object
                              properties:
                                path:
                                  description: "path is the absolute path of the file on the host. It must not contain '..'."
                                  type: string
                                  minLength: 2
                                  maxLength: 255
                                  pattern: "^(/[^/]+)+$"
                                content:
                                  description: "content is the text of the file. Variables such as ${endstate.nodeName} and ${endstate.clusterDNS} are replaced (docs/agent.md lists them). Everyone who may read packages can read it, so passwords need secretRef."
                                  type: string
                                  maxLength: 65536
                                mode:
                                  description: mode holds the permission bits of the file as a decimal number, e.g. 420 for 0644. Defaults to 420, and with secretRef to 384 (0600).
                                  type: integer
                                  format: int64
                                  minimum: 0
                                  maximum: 4095
                                secretRef:
                                  description: secretRef refers to the content of the file in a Secret. No variable is replaced in it.
                                  type: object
                                  properties:
                                    name:
                                      description: name is the name of a Secret in the namespace of the Machine. It must be immutable, and have the label endstate.dev/for-hosts with the value true.
                                      type: string
                                      minLength: 1
                                      maxLength: 120
                                      pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                                    key:
                                      description: key is the key in the data of the Secret.
                                      type: string
                                      minLength: 1
                                      maxLength: 120
                                      pattern: "^[-._A-Za-z0-9]+$"
                                  required:
                                    - name
                                    - key
                                keepEdits:
                                  description: keepEdits says whether others may change the file. Then it is written again only if it is missing, or if a new version has another content. Defaults to false.
                                  type: boolean
                              required:
                                - path
                              x-kubernetes-validations:
                                - rule: "!self.path.contains('/../') && !self.path.endsWith('/..')"
                                  message: "path must not contain '..'; write the folder that is meant"
                                - rule: "!has(self.content) || !has(self.secretRef)"
                                  message: set only one of content and secretRef
                            maxItems: 32
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - path
                          sysctls:
                            description: sysctls lists the kernel parameters that the package needs.
                            type: array
                            items:
                              description: Sysctl describes a kernel parameter.
                              type: object
                              properties:
                                name:
                                  description: name is the name of the parameter, written with dots, e.g. net.ipv4.ip_forward.
                                  type: string
                                  minLength: 1
                                  maxLength: 128
                                  pattern: "^[a-z0-9_.*/-]+$"
                                value:
                                  description: value is the value that the parameter is set to.
                                  type: string
                                  minLength: 1
                                  maxLength: 128
                              required:
                                - name
                                - value
                            maxItems: 64
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                          kernelModules:
                            description: kernelModules lists the kernel modules that the package needs.
                            type: array
                            items:
                              description: KernelModule describes a kernel module that the package needs. It is loaded before the files of the package change, and again at each boot.
                              type: object
                              properties:
                                name:
                                  description: name is the name of the module, e.g. br_netfilter.
                                  type: string
                                  minLength: 1
                                  maxLength: 63
                                  pattern: "^[A-Za-z0-9][A-Za-z0-9_-]*$"
                                parameters:
                                  description: parameters holds the parameters with which the module is loaded. A module that is already loaded keeps its parameters.
                                  type: string
                                  maxLength: 255
                                  pattern: "^[^\\n]*$"
                              required:
                                - name
                            maxItems: 32
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                          service:
                            description: service describes the systemd unit that the package runs as. When it is left out, the package has no service.
                            type: object
                            properties:
                              unit:
                                description: unit is the name of the systemd unit, e.g. kubelet.service.
                                type: string
                                minLength: 1
                                maxLength: 128
                                pattern: "^[A-Za-z0-9:_.@\\\\-]+$"
                              content:
                                description: content is the text of the unit file. When it is left out, the artifact must contain the unit file.
                                type: string
                                maxLength: 16384
                              onUpdate:
                                description: onUpdate says what happens to the running unit after an update of the package. Defaults to Restart.
                                type: string
                                enum:
                                  - Restart
                                  - Reload
                                  - None
                            required:
                              - unit
                          restarts:
                            description: "restarts lists the packageNames of other packages whose services read this one's files. They are restarted when it is installed, changed, restored or removed."
                            type: array
                            items:
                              type: string
                              maxLength: 63
                              pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                            maxItems: 8
                            x-kubernetes-list-type: atomic
                          probes:
                            description: probes lists the checks that must succeed after an installation before the package is Ready.
                            type: array
                            items:
                              description: Probe describes a check of the host after an installation. The package is Ready when all its probes have succeeded.
                              type: object
                              properties:
                                name:
                                  description: name is the name of the probe. It identifies the probe in messages.
                                  type: string
                                  minLength: 1
                                  maxLength: 63
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                command:
                                  description: command lists the command and its arguments. It runs without a shell. The probe succeeds if the exit code is 0.
                                  type: array
                                  items:
                                    type: string
                                    maxLength: 1024
                                  maxItems: 32
                                  x-kubernetes-list-type: atomic
                                httpURL:
                                  description: httpURL is a URL on the host itself. The probe succeeds if the response has a 2xx status code.
                                  type: string
                                  maxLength: 512
                                  pattern: "^https?://(127\\.0\\.0\\.1|localhost|\\[::1\\])(:[0-9]+)?(/.*)?$"
                                pullImage:
                                  description: pullImage is an image. The probe succeeds if the container runtime can pull it, as for a pod without imagePullSecrets.
                                  type: string
                                  minLength: 1
                                  maxLength: 512
                                  pattern: "^[A-Za-z0-9][A-Za-z0-9._:/@-]*$"
                                timeoutSeconds:
                                  description: timeoutSeconds is the maximum duration of one attempt in seconds. Defaults to 5.
                                  type: integer
                                  format: int64
                                  minimum: 1
                                  maximum: 600
                                periodSeconds:
                                  description: periodSeconds is the time between two attempts in seconds. Defaults to 5.
                                  type: integer
                                  format: int64
                                  minimum: 1
                                  maximum: 600
                                failureThreshold:
                                  description: failureThreshold is the number of consecutive failed attempts after which the installation has failed. Defaults to 12.
                                  type: integer
                                  format: int64
                                  minimum: 1
                                  maximum: 1000
                              required:
                                - name
                              x-kubernetes-validations:
                                - rule: "[has(self.command) && size(self.command) > 0, has(self.httpURL), has(self.pullImage)].exists_one(x, x)"
                                  message: set exactly one of command and httpURL, or else pullImage
                            maxItems: 16
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                          hooks:
                            description: hooks lists the commands that run before or after an installation, an update or an uninstallation, or before the service starts.
                            type: array
                            items:
                              description: Hook describes a command that the agent runs at a certain point, e.g. before an update. Hooks of the same point run one after another, by priority and then in the order of the list.
                              type: object
                              properties:
                                name:
                                  description: name is the name of the hook. It identifies the hook in messages.
                                  type: string
                                  minLength: 1
                                  maxLength: 63
                                  pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                                point:
                                  description: "point says when the hook runs. PreStart means each time before the agent starts or restarts the service. Validate means before a new or repaired host takes pods, which it doesn't until the hook has succeeded."
                                  type: string
                                  enum:
                                    - PreInstall
                                    - PostInstall
                                    - PreUpdate
                                    - PostUpdate
                                    - PreUninstall
                                    - PostUninstall
                                    - PreStart
                                    - Validate
                                command:
                                  description: command lists the command and its arguments. It runs without a shell. The hook succeeds if the exit code is 0.
                                  type: array
                                  items:
                                    type: string
                                    maxLength: 4096
                                  minItems: 1
                                  maxItems: 32
                                  x-kubernetes-list-type: atomic
                                timeoutSeconds:
                                  description: timeoutSeconds is the maximum duration of the hook in seconds. A hook that takes longer is killed and has failed. Defaults to 60.
                                  type: integer
                                  format: int64
                                  minimum: 1
                                  maximum: 3600
                                onFailure:
                                  description: onFailure says what happens when the hook fails. Fail makes the installation or update fail, while an uninstallation continues after three attempts, and the Host is NotWiped when it is freed. Ignore continues in any case. Defaults to Fail.
                                  type: string
                                  enum:
                                    - Fail
                                    - Ignore
                                priority:
                                  description: priority controls the order of hooks of the same point. The hook with the lowest number runs first. Defaults to 100.
                                  type: integer
                                  format: int64
                                  minimum: 0
                                  maximum: 1000
                              required:
                                - name
                                - point
                                - command
                            maxItems: 32
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                          disruption:
                            description: "disruption says how much the installation of the package disturbs the workloads on a machine. For Drain and Reboot the Node is drained first. For Reboot the host is rebooted when all packages are installed, and the package's probes run after that. RebootIfNeeded does the same only if the distribution asks for a reboot. Defaults to RestartService, and for the method Distribution to RebootIfNeeded."
                            type: string
                            enum:
                              - None
                              - RestartService
                              - Drain
                              - RebootIfNeeded
                              - Reboot
                          minorChangeDisruption:
                            description: minorChangeDisruption takes the place of disruption, if it is larger, when the package replaces or is replaced by a version with another major or minor number, e.g. 1.33.4 by 1.34.3. Kubernetes supports a new minor version of the kubelet only after a drain. When it is left out, disruption applies to all changes.
                            type: string
                            enum:
                              - None
                              - RestartService
                              - Drain
                              - RebootIfNeeded
                              - Reboot
                          readinessGates:
                            description: readinessGates lists the conditions that must be True before pods are scheduled on a machine with this package.
                            type: array
                            items:
                              description: ReadinessGate names a condition that must be True before pods are scheduled on a machine.
                              type: object
                              properties:
                                conditionType:
                                  description: "conditionType is the type of the condition. The condition can come from the Node, from the agent's report, from a ConfigMap with the label endstate.dev/condition-for, or from pods of a DaemonSet with the label endstate.dev/readiness-gate."
                                  type: string
                                  minLength: 1
                                  maxLength: 316
                                  pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$"
                              required:
                                - conditionType
                            maxItems: 16
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - conditionType
                        required:
                          - packageName
                          - version
                        x-kubernetes-validations:
                          - rule: "!has(self.install) || (!has(self.restarts) && (!has(self.files) || self.files.all(f, !has(f.secretRef))))"
                            message: "restarts and secretRef are for packages without install: put the settings into a package of their own"
                    required:
                      - name
                      - version
                      - spec
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                files:
                  description: files lists files that the host gets in addition to those of its packages. endstate does not set it in this version.
                  type: array
                  items:
                    description: PackageFile describes a file on the host. The agent creates it if it is missing, and restores it if it was changed.
                    type: object
                    properties:
                      path:
                        description: "path is the absolute path of the file on the host. It must not contain '..'."
                        type: string
                        minLength: 2
                        maxLength: 255
                        pattern: "^(/[^/]+)+$"
                      content:
                        description: "content is the text of the file. Variables such as ${endstate.nodeName} and ${endstate.clusterDNS} are replaced (docs/agent.md lists them). Everyone who may read packages can read it, so passwords need secretRef."
                        type: string
                        maxLength: 65536
                      mode:
                        description: mode holds the permission bits of the file as a decimal number, e.g. 420 for 0644. Defaults to 420, and with secretRef to 384 (0600).
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4095
                      secretRef:
                        description: secretRef refers to the content of the file in a Secret. No variable is replaced in it.
                        type: object
                        properties:
                          name:
                            description: name is the name of a Secret in the namespace of the Machine. It must be immutable, and have the label endstate.dev/for-hosts with the value true.
                            type: string
                            minLength: 1
                            maxLength: 120
                            pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                          key:
                            description: key is the key in the data of the Secret.
                            type: string
                            minLength: 1
                            maxLength: 120
                            pattern: "^[-._A-Za-z0-9]+$"
                        required:
                          - name
                          - key
                      keepEdits:
                        description: keepEdits says whether others may change the file. Then it is written again only if it is missing, or if a new version has another content. Defaults to false.
                        type: boolean
                    required:
                      - path
                    x-kubernetes-validations:
                      - rule: "!self.path.contains('/../') && !self.path.endsWith('/..')"
                        message: "path must not contain '..'; write the folder that is meant"
                      - rule: "!has(self.content) || !has(self.secretRef)"
                        message: set only one of content and secretRef
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - path
                requests:
                  description: "requests lists actions that the host does once: the step of a repair, or the reboot that a package needs."
                  type: array
                  items:
                    description: HostRequest is an action that a host does once.
                    type: object
                    properties:
                      id:
                        description: id identifies the request. The host does not repeat a request as long as its id stays in the list.
                        type: string
                        minLength: 1
                        maxLength: 64
                      type:
                        description: "type is the kind of the action: Reboot the host, Restart the services of all packages, Wipe, which removes all packages and then installs them again, RestartService for the service of one package, or RecoverPackage, which unpacks the installed version of one package again and restarts its service."
                        type: string
                        enum:
                          - Reboot
                          - Restart
                          - Wipe
                          - RestartService
                          - RecoverPackage
                      slot:
                        description: slot names the slot of the package that RestartService and RecoverPackage concern.
                        type: string
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                    required:
                      - id
                      - type
                    x-kubernetes-validations:
                      - rule: "!(self.type in ['RestartService', 'RecoverPackage']) || (has(self.slot) && self.slot != '')"
                        message: slot must name the package that is restarted or recovered
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                values:
                  description: values maps the names of the variables that the packages use, such as clusterDNS, clusterDomain and nodeIP, to what they are for this host. It is not set if the packages use none of them.
                  type: object
                  additionalProperties:
                    type: string
                    maxLength: 253
                  maxProperties: 16
                sequence:
                  description: sequence is a number that grows with each change of what the host may do, also from one Machine to the next. The agent ignores a spec with a lower number than it has followed, as after a restore of etcd. If it is not set, the agent compares generations and creation times instead.
                  type: integer
                  format: int64
                  minimum: 0
              required:
                - state
                - machineUID
              x-kubernetes-map-type: atomic
            status:
              description: status is the state of the host as its agent reports it. It is written by that agent.
              type: object
              properties:
                observedGeneration:
                  description: observedGeneration is the latest metadata.generation that the agent has acted on.
                  type: integer
                  format: int64
                  minimum: 0
                observedRevision:
                  description: observedRevision is the latest spec.revision that the agent has acted on.
                  type: string
                  maxLength: 63
                observedPrefetch:
                  description: observedPrefetch is the id of the latest request to download artifacts early (annotation endstate.dev/prefetch) that the agent has read. The condition Prefetched is about this request. It is empty if there is none.
                  type: string
                  maxLength: 64
                packages:
                  description: packages lists the state of each package on the host.
                  type: array
                  items:
                    description: "PackageReport is the state of one package as the host's agent reports it."
                    type: object
                    properties:
                      name:
                        description: "name is the name of the package's slot."
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"
                      actual:
                        description: actual identifies the version that is installed. It is not set if none is installed.
                        type: object
                        properties:
                          name:
                            description: name is the name of the MachinePackageVersion.
                            type: string
                            minLength: 1
                            maxLength: 253
                          uid:
                            description: uid is the UID of the MachinePackageVersion.
                            type: string
                            maxLength: 64
                          digest:
                            description: digest is a hash of the spec of the MachinePackageVersion. It is empty until the version is assigned to the host.
                            type: string
                            maxLength: 64
                        required:
                          - name
                      state:
                        description: "state is the state of the package: Pending, Prefetched (downloaded), Waiting (for another package), Applying, Probing, Ready, Failed, Drifted (changed on the host and being restored) or Unknown."
                        type: string
                        enum:
                          - Pending
                          - Prefetched
                          - Waiting
                          - Applying
                          - Probing
                          - Ready
                          - Failed
                          - Drifted
                          - Unknown
                      reason:
                        description: reason is the cause of the state as one CamelCase word. It is empty if there is nothing to explain.
                        type: string
                        maxLength: 128
                      message:
                        description: message is a human-readable explanation of the state.
                        type: string
                        maxLength: 1024
                      attempts:
                        description: attempts counts how often the agent has tried to install the assigned version.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - name
                      - state
                    x-kubernetes-map-type: atomic
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                requests:
                  description: requests lists the state of each request in spec.requests.
                  type: array
                  items:
                    description: "RequestReport is the state of one request as the host's agent reports it."
                    type: object
                    properties:
                      id:
                        description: id is the id of the request in spec.requests.
                        type: string
                        minLength: 1
                        maxLength: 64
                      state:
                        description: "state is the state of the request: Pending, Running, Done or Failed."
                        type: string
                        enum:
                          - Pending
                          - Running
                          - Done
                          - Failed
                      message:
                        description: message is a human-readable explanation of why the request failed.
                        type: string
                        maxLength: 1024
                    required:
                      - id
                      - state
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                clusterInfo:
                  description: clusterInfo says how the host reaches its cluster now, and which CAs have signed its certificates.
                  type: object
                  properties:
                    hash:
                      description: hash is the hash of the clusterInfo that the host uses. It is empty while the host changes from one to another.
                      type: string
                      maxLength: 64
                    issuers:
                      description: "issuers lists the SHA-256 fingerprints of the CAs that signed the certificates in use: the agent's, and the kubelet's client and serving certificates."
                      type: array
                      items:
                        type: string
                        maxLength: 64
                      maxItems: 8
                      x-kubernetes-list-type: set
                    reason:
                      description: "reason is a CamelCase word that says why the host doesn't use the newest clusterInfo. It is empty when it does."
                      type: string
                      maxLength: 128
                    message:
                      description: message is a human-readable explanation of the reason.
                      type: string
                      maxLength: 1024
                agent:
                  description: agent describes the agent that writes this status.
                  type: object
                  properties:
                    version:
                      description: version is the version of the agent.
                      type: string
                      maxLength: 63
                    bootID:
                      description: "bootID is the kernel's ID of the current boot of the Host. It changes with every reboot."
                      type: string
                      maxLength: 64
                    systemUUID:
                      description: "systemUUID is the UUID of the Host's hardware, as its firmware gives it."
                      type: string
                      maxLength: 64
                    kernelVersion:
                      description: kernelVersion is the release of the running kernel.
                      type: string
                      maxLength: 128
                    certificate:
                      description: certificate describes the certificate of the agent or of the kubelet that expires first.
                      type: object
                      properties:
                        notBefore:
                          description: notBefore is the time from which the certificate is valid.
                          type: string
                          format: date-time
                        notAfter:
                          description: notAfter is the time at which the certificate expires.
                          type: string
                          format: date-time
                  x-kubernetes-map-type: atomic
                capacity:
                  description: capacity holds the resources of the host as quantities, for example cpu and memory. endstate.dev/free-disk is the number of bytes that are free where packages are stored.
                  type: object
                  additionalProperties:
                    type: string
                    maxLength: 32
                  maxProperties: 32
                  x-kubernetes-map-type: atomic
                conditions:
                  description: conditions lists the conditions that the agent reports, for example RuntimeReady and NetworkReady, or Wiped after the host was freed.
                  type: array
                  items:
                    description: Condition describes one aspect of the state of the object, as metav1.Condition does.
                    type: object
                    properties:
                      type:
                        description: type is the type of the condition, for example Ready.
                        type: string
                        maxLength: 316
                        pattern: "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9][-A-Za-z0-9_.]*$"
                      status:
                        description: "status says whether the condition holds. Unknown means that this can't be determined."
                        type: string
                        enum:
                          - Unknown
                          - "True"
                          - "False"
                      reason:
                        description: reason is a CamelCase word that says why the condition has this status. docs/runbook has a page for each.
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        description: message is a human-readable explanation of the reason. It may be empty.
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: lastTransitionTime is the time when the status of the condition last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: observedGeneration is the metadata.generation that the condition was computed from. If metadata.generation is higher now, the condition may be outdated.
                        type: integer
                        format: int64
                        minimum: 0
                    required:
                      - type
                      - status
                      - reason
                      - lastTransitionTime
                    x-kubernetes-map-type: atomic
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                kept:
                  description: kept describes the later spec that the host keeps while it ignores this one, as after a restore of etcd. observedRevision, packages and requests are about that spec. It is not set while the host follows spec.
                  type: object
                  properties:
                    sequence:
                      description: sequence is the number that the next spec must exceed.
                      type: integer
                      format: int64
                      minimum: 0
                    machineUID:
                      description: machineUID is the UID of the Machine that the host runs. It is empty if the host is wiped.
                      type: string
                      maxLength: 64
                  required:
                    - sequence
          required:
            - spec
