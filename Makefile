# Every target calls a script, whose header describes its environment variables. `make help` lists the targets.
.DEFAULT_GOAL := help
.PHONY: help setup build up down demo test cluster conformance chaos soak fleet trouble gitops e2e upgrade e2e-hosts e2e-life e2e-adopt e2e-bootstrap e2e-restore e2e-buckets e2e-install e2e-vm e2e-hardware e2e-console screenshots bench bench-scale bench-console bench-build bench-load image release hooks sim sim-trace fuzz docs lint format generate
export SIM_SEED SIM_SEEDS SIM_TRACE_OLD SIM_HOSTS E2E_HOSTS E2E_LANES E2E_STORIES ENDSTATE_KUBECONFIG ENDSTATE_KUBE_BIN_DIR

help: ## show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: ## install what is missing: Debian packages and the official Kubernetes binaries, or build these if they can't be downloaded
	@hack/setup.sh

build: ## compile the programs into build/bin, and fetch the Helm that `bootstrap` runs
	@hack/setup.sh --without-helm
	@e2e/kubernetes/build.sh helm
	@hack/build.sh release programs

up: ## start a Kubernetes control plane, the operator and SIM_HOSTS=200 simulated hosts on this machine
	@hack/setup.sh --without-helm
	@e2e/kubernetes/build.sh helm
	@hack/build.sh release programs
	@hack/up.sh

down: ## stop everything that `make up`, `make demo` or `make cluster` started
	@hack/down.sh
	@[ ! -d .run/cluster/site ] || env -u RUN_DIR -u PORT_BASE e2e/cluster/down.sh

demo: ## show the main features on simulated hosts: create, scale, upgrade, roll back a bad version, survive a crash, delete; then the console
	@hack/setup.sh --packages
	@e2e/demo/demo.sh

test: ## run the unit tests, the simulation of the whole system, and the integration tests on a separate real API server
	@hack/setup.sh
	@hack/test.sh

cluster: build ## make a real cluster on this machine with the README's commands, and leave it running (needs root)
	@e2e/cluster/up.sh

conformance: build ## run Kubernetes' conformance tests on the cluster of `make cluster`; CONFORMANCE_FOCUS=REGEX, CONFORMANCE_RESUME=1
	@e2e/cluster/conformance.sh

chaos: ## kill the operator CHAOS_KILLS=50 times during rollouts, and check that no limit is exceeded
	@hack/setup.sh --without-helm
	@e2e/chaos/run.sh

soak: ## break many of 2,000 simulated hosts for 30 minutes, and check that endstate repairs them and no others; SOAK_SEED, SOAK_MIX
	@hack/setup.sh --without-helm
	@e2e/soak/run.sh

fleet: ## release to 40 clusters with 2,000 simulated machines: in waves, with approvals, under kills, and back; FLEET_SHORT=1
	@hack/setup.sh --without-helm
	@e2e/fleet/run.sh

trouble: ## test lost connections, overloaded clusters, damaged records and deletions; E2E_STORIES="killed ledger" selects stories
	@hack/setup.sh --without-helm
	@e2e/trouble/run.sh

gitops: build ## test endstate with Flux's code, Argo CD's health checks and cluster-autoscaler's requests
	@e2e/gitops/run.sh

e2e: ## run long scenarios on a real API server with E2E_HOSTS=1000 simulated hosts; E2E_LANES="rollouts hosted" selects them
	@hack/setup.sh --without-helm
	@e2e/run.sh

upgrade: ## upgrade endstate itself from each format, or from UPGRADE_FROM=<a release's folder or a commit>, and check that this changes none of 200 machines
	@hack/setup.sh
	@hack/build.sh release programs
	@e2e/upgrade/run.sh

e2e-hosts: build ## test the agent on E2E_REAL_HOSTS=2 systemd-nspawn machines with a real containerd and kubelet (needs root)
	@e2e/hosts/run.sh

e2e-life: ## make one installation by the README's two commands, and live in it; SLIPS=. makes every mistake of the table (needs root)
	@hack/setup.sh
	@e2e/kubeadm/life.sh

e2e-adopt: ## take over clusters of the real kubeadm with one member and with three, upgrade them, replace a member, give one back (needs root)
	@hack/setup.sh
	@e2e/kubeadm/adopt.sh
	@[ -n "$$E2E_STORIES" ] || e2e/kubeadm/adopt_three.sh

e2e-bootstrap: ## make a meta cluster of bare servers, upgrade it, destroy a member and cut the power (needs root)
	@hack/setup.sh
	@e2e/kubeadm/bootstrap.sh

e2e-restore: ## back a real cluster up to an S3 server, restore it, then destroy its meta cluster and rebuild that (needs root)
	@hack/setup.sh
	@E2E_STORIES="$${E2E_STORIES:-backups rewind snapshot lost_keys meta_lost lost_again deleted}" CLUSTER_ETCD_MEMBERS=3 e2e/cluster/run.sh

e2e-buckets: ## take backups in MinIO and SeaweedFS, with SSE-KMS, object lock and a proxy, and restore from a replica (needs root)
	@hack/setup.sh
	@e2e/buckets/run.sh

e2e-install: ## use the release in a bare Debian 12 and 13 and on arm64, bootstrap with it, and play the demo on Debian 13 (needs root)
	@hack/setup.sh
	@e2e/install/run.sh

e2e-hardware: ## break the parts and the kernel of a virtual machine, and check what endstate finds and undoes (needs root)
	@hack/setup.sh
	@e2e/hardware/run.sh
	@e2e/hardware/managed.sh

e2e-vm: ## add a virtual machine with Debian 13 to a real cluster: behind a proxy, with a new kernel, used again, reinstalled (needs root)
	@hack/setup.sh
	@E2E_STORIES="$${E2E_STORIES:-vm_joins vm_kernel vm_reuse vm_power vm_reinstall}" e2e/cluster/run.sh

e2e-console: build ## test the console in Chromium on a real API server; E2E_STORIES="access pages" selects files
	@e2e/console/run.sh

screenshots: build ## take the pictures of docs/console.md from a running console
	@e2e/console/run.sh screenshots

bench: build ## measure time, CPU and memory for 2,000 and 10,000 simulated machines, beside an earlier release
	@hack/build.sh release plan_bench
	@build/release/plan_bench
	@e2e/bench/run.sh

bench-console: build ## measure the console with 10,000 machines and 100 viewers
	@e2e/console/run.sh bench

bench-scale: build ## measure one operator with 30 simulated clusters of 10,000 machines, beside a real one that is updated
	@e2e/bench/scale.sh

bench-build: ## measure the CPU time of a build without ccache, and how much a new reason compiles again
	@hack/setup.sh --without-helm
	@hack/bench_build.sh

bench-load: build ## measure what 100 hosted control planes cost the operator (their pods are simulated; needs Debian's haproxy)
	@e2e/bench/hosted.sh

image: ## write the operator's container image to build/endstate-operator.tar (an OCI layout; no container engine is needed)
	@hack/setup.sh --for-image
	@hack/build.sh release endstate-operator kubectl-endstate
	@hack/image.sh endstate/endstate-operator:$$(build/bin/endstate-operator --version) build/bin/endstate-operator build/bin/kubectl-endstate >build/endstate-operator.tar
	@ls -sh build/endstate-operator.tar

release: ## write the files of a release to RELEASE_DIR=build/dist: tarballs and images for amd64 and arm64, .deb, chart, manifests, SBOM; RELEASE_KEY=FILE signs them
	@hack/setup.sh
	@hack/build.sh release programs
	@RELEASE_ARM64=$${RELEASE_ARM64-yes} hack/release.sh

hooks: ## let git check each commit: its format, its message, and who writes to the API ('git config --unset core.hooksPath' undoes it)
	@git config core.hooksPath hack/hooks

sim: ## play the whole operator against simulated faults and people; SIM_SEEDS=200 seeds of machines and 60 of each other kind, from SIM_SEED=1
	@hack/setup.sh --packages
	@e2e/sim/run.sh

fuzz: ## run libFuzzer on the parsers, each for FUZZ_SECONDS=600; E2E_STORIES="cron csv" selects them
	@e2e/fuzz/run.sh

sim-trace: ## hash all API calls of the simulations with SIM_SEEDS=1000 random seeds, to check that a refactoring changes none
	@hack/setup.sh --packages
	@hack/sim_trace.sh

docs: ## make a site with search from the manual, in build/site
	@hack/docs.sh

lint: ## check the format, the scripts, the documents, the chart and the generated files, and run clang-tidy
	@hack/setup.sh
	@hack/setup.sh --packages hack/packages-lint.txt
	@hack/lint.sh

format: ## format the sources in C++ and TypeScript
	@hack/setup.sh --packages hack/packages-lint.txt
	@hack/format.sh
	@hack/toolchain.sh && src/console/web/install.sh && PATH="$(CURDIR)/.cache/toolchain/bin:$$PATH" npm run --silent format

generate: build ## write the generated files: CRDs, docs/api.md, the chart's copies
	@hack/generate.sh
