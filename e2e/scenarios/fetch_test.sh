#!/usr/bin/env bash
# Tests that the Kubernetes binaries are downloaded if a server has them, and only used if they are the published ones
# (e2e/kubernetes/fetch.sh). The server is a local one with files of a few bytes, and nothing is compiled. A script takes the place of
# micromamba, which a bare Debian doesn't have; `make setup` uses the real one where it is installed.
set -euo pipefail
export RUN_DIR=.run/test-fetch PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
unset ENDSTATE_KUBE_BIN_DIR

work=$RUN_DIR/mirror
rm -rf "$RUN_DIR"
mkdir -p "$work"
version=$(awk '$2 == "k8s.io/kubernetes" { print $3 }' e2e/kubernetes/go.mod)
etcd=$(awk '$1 == "go.etcd.io/etcd/server/v3" { print $2 }' e2e/kubernetes/etcd/go.mod)
arch=$(published_architecture)

# What their projects would publish: files that say their names.
programs=(kube-apiserver kube-controller-manager kube-scheduler kubectl)
binaries=$version/bin/linux/$arch archive=etcd-$etcd-linux-$arch
mkdir -p "$work/$binaries" "$work/$etcd" "$RUN_DIR/$archive"
for name in "${programs[@]}"; do printf '#!/bin/sh\necho %s\n' "$name" >"$work/$binaries/$name"; done
for name in etcd etcdctl etcdutl; do printf '#!/bin/sh\necho %s\n' "$name" >"$RUN_DIR/$archive/$name"; done
tar -czf "$work/$etcd/$archive.tar.gz" -C "$RUN_DIR" "$archive"
(cd "$work" && find . -type f -printf '%P\0' | xargs -0 sha256sum) >"$RUN_DIR/published.sha256"

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -days 1 \
  -keyout "$RUN_DIR/server.key" -out "$RUN_DIR/server.crt" 2>/dev/null
port=$((PORT_BASE + 95))
trap 'stop_processes 5 mirror' EXIT
start_process mirror env -C "$work" openssl s_server -accept "127.0.0.1:$port" \
  -cert "$RUN_DIR/server.crt" -key "$RUN_DIR/server.key" -WWW -quiet
export CURL_CA_BUNDLE=$RUN_DIR/server.crt OFFICIAL_SHA256=$RUN_DIR/published.sha256 KUBERNETES_CACHE=$RUN_DIR/cache
export CONDA_FORGE_SHA256=$RUN_DIR/conda-forge.sha256
: >"$CONDA_FORGE_SHA256"
export ENDSTATE_KUBE_URL=https://localhost:$port ENDSTATE_ETCD_URL=https://localhost:$port
# If it came to compiling, that would fail at once, and not fetch a thousand modules.
export GOPROXY=off GOMODCACHE=$RUN_DIR/no-modules GOFLAGS=-mod=mod
await_process mirror 10 curl -sf --max-time 2 "$ENDSTATE_KUBE_URL/$binaries/kubectl"

compiles="from Go modules" has_compiled="could not be built"
e2e/kubernetes/go.sh >/dev/null 2>&1 || compiles="no Go found" has_compiled="no Go found" # it is installed only if it is needed
runs() { [[ $("$KUBERNETES_CACHE/bin/$1") == "$1" ]]; }
check "what is published is fetched" e2e/kubernetes/build.sh etcd kubernetes
for name in "${programs[@]}" etcd etcdctl etcdutl; do check "$name is the published one" runs "$name"; done
check "a second call fetches nothing" answers '' e2e/kubernetes/build.sh etcd kubernetes

rm -rf "$KUBERNETES_CACHE"
echo "echo somebody else" >>"$work/$binaries/kube-apiserver"
refuses "a changed file is not taken" "is not what was published" e2e/kubernetes/build.sh kubernetes
check "and left nowhere" answers '' find "$KUBERNETES_CACHE/bin" -type f -name 'kube*' -size +0 -not -name '*.log'

stop_processes 5 mirror
refuses "where nothing answers, they are compiled" "$compiles" e2e/kubernetes/build.sh kubernetes

# conda-forge has one package with the four programs, in an older patch version.
packaged=$RUN_DIR/packaged package=kubernetes=$(cut -d . -f 1,2 <<<"${version#v}").0=build
mkdir -p "$packaged/bin" "$RUN_DIR/path"
for name in "${programs[@]}"; do
  printf '#!/bin/sh\necho %s\n' "$name" >"$packaged/bin/$name"
  printf '%s %s %s %s\n' "$(sha256sum <"$packaged/bin/$name" | cut -d ' ' -f 1)" "$arch" "$name" "$package" >>"$CONDA_FORGE_SHA256"
done
cat >"$RUN_DIR/path/micromamba" <<SCRIPT
#!/bin/bash
echo "\${!#}" >>"$RUN_DIR/requested"
while [[ \$1 != --prefix ]]; do shift; done
mkdir -p "\$2" && cp -r "$packaged/bin" "\$2"
SCRIPT
chmod +x "$RUN_DIR/path/micromamba"
PATH=$RUN_DIR/path:$PATH

refuses "an empty address asks nobody" "$has_compiled" env ENDSTATE_KUBE_URL= e2e/kubernetes/build.sh kubernetes
sed "s/=${package#*=}/=1.3.0=build/" "$CONDA_FORGE_SHA256" >"$RUN_DIR/other-minor.sha256"
refuses "conda-forge's package of another minor version is not taken" "$has_compiled" \
  env CONDA_FORGE_SHA256="$RUN_DIR/other-minor.sha256" e2e/kubernetes/build.sh kubernetes
check "where no release server answers, they come from conda-forge" e2e/kubernetes/build.sh kubernetes
for name in "${programs[@]}"; do check "$name is conda-forge's" runs "$name"; done
check "its package is requested once, by version and build" test "$(<"$RUN_DIR/requested")" = "$package"
check "and removed afterwards" answers '' find "$KUBERNETES_CACHE" -name '*.downloads'

rm -rf "$KUBERNETES_CACHE"
echo "echo somebody else" >>"$packaged/bin/kube-apiserver"
refuses "a changed file of conda-forge is not taken" "conda-forge is not what was published" e2e/kubernetes/build.sh kubernetes
rm -rf "$packaged"
refuses "where conda-forge fails, too, they are compiled" "$compiles" e2e/kubernetes/build.sh kubernetes
finish
