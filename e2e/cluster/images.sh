# shellcheck shell=bash
# Container images that are made as the published ones are: the same paths, entry points, users and file capabilities, and a shell only
# where those have one. Their programs are those of build.sh and of Debian 12. To be sourced after lib.sh.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh

layers=$cache/layers

# --- what layers hold; each function fills the folder $root ---
distroless() {
  local loader
  mkdir -p "$root"/{etc/ssl/certs,home/nonroot,root,run,var} && mkdir -m 1777 "$root/tmp" && ln -s ../run "$root/var/run"
  cp "$cache/server/etc/ssl/certs/ca-certificates.crt" "$root/etc/ssl/certs/"
  cp /etc/{protocols,services} "$root/etc/" 2>/dev/null || true
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/sbin/nologin nonroot:x:65532:65532::/home/nonroot:/sbin/nologin \
    >"$root/etc/passwd"
  printf '%s\n' root:x:0: nogroup:x:65534: nonroot:x:65532: >"$root/etc/group"
  printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
  # conda-forge's programs of Kubernetes are position-independent: they need the loader, though no library.
  loader=$(ldd /bin/sh | awk '$1 ~ /^\// { print $1 }') && program "$loader" "$loader"
}
program() { install -D -m "${3:-755}" "$1" "$root$2"; } # FILE PATH [MODE]
program_for_low_ports() { program "$@" && setcap cap_net_bind_service=+ep "$root$2"; }
busybox_shell() {
  local applet
  program "$tools/bin/busybox" /bin/busybox
  for applet in $("$root/bin/busybox" --list); do [[ $applet == busybox ]] || ln -s busybox "$root/bin/$applet"; done
  mkdir -p "$root/usr/bin" && ln -s /bin/busybox "$root/usr/bin/env"
}
# from_debian PATH...: programs and plug-ins of the tree `tools`, with their libraries.
from_debian() {
  local path
  for path in "$@" $(chroot "$tools" ldd "$@" | grep -oE '/[^ ]+ \(' | cut -d ' ' -f 1 | sort -u); do
    program "$tools$(chroot "$tools" readlink -f "$path")" "$path"
  done
}
packet_filter() {
  local name extensions
  extensions=$(chroot "$tools" sh -c 'ls /usr/lib/*/xtables/*.so')
  # shellcheck disable=SC2086 # a list
  from_debian /usr/sbin/{xtables-nft-multi,nft,ipset,conntrack} /usr/bin/ip $extensions
  for name in ip{,6}tables{,-save,-restore}; do ln -s xtables-nft-multi "$root/usr/sbin/$name"; done
}
# The shell of Debian's busybox prefers its own applets to the PATH, and drops variables whose names have a hyphen.
bash_as_shell() { from_debian /bin/bash && ln -s bash "$root/bin/sh"; }
network_tools() { from_debian /usr/bin/{dig,nslookup,curl,nc,ip,ss,getent} && bash_as_shell; }
agnhost_files() {
  program "$1" /agnhost && ln -s agnhost "$root/agnhost-2" && mkdir -p "$root/uploads" "$root/etc"
  cp "$(suite_sources)"/agnhost/porter/localhost.{crt,key} "$root/"
  printf '%s\n' root:x:0:0::/root:/bin/sh user-defined-in-image:x:1000:1000::/:/bin/sh >"$root/etc/passwd"
  printf '%s\n' root:x:0: user-defined-in-image:x:1000: group-defined-in-image:x:50000:user-defined-in-image >"$root/etc/group"
}
httpd_files() { # VERSION
  local modules=/usr/lib/apache2/modules name
  from_debian /usr/sbin/apache2 "$modules"/mod_{mpm_event,authz_core,dir}.so
  program "$(find "$tools/usr/lib" -name libgcc_s.so.1 | head -n 1)" /usr/lib/libgcc_s.so.1 # glibc loads it to end a thread
  mkdir -p "$root/usr/local/apache2"/{conf,htdocs}
  printf '<html><body><h1>It works!</h1></body></html>\n' >"$root/usr/local/apache2/htdocs/index.html"
  {
    for name in mpm_event authz_core dir; do printf 'LoadModule %s_module %s/mod_%s.so\n' "$name" "$modules" "$name"; done
    printf '%s\n' "# $1" 'ServerName localhost' 'Listen 80' 'User nobody' 'Group nogroup' 'PidFile /run/httpd.pid' 'StartServers 1' \
      'ErrorLog /proc/self/fd/2' 'DocumentRoot /usr/local/apache2/htdocs' 'DirectoryIndex index.html'
  } >"$root/usr/local/apache2/conf/httpd.conf"
}
nginx_files() { # VERSION
  from_debian /usr/sbin/nginx
  mkdir -p "$root"/{etc/nginx,var/lib/nginx,var/log/nginx,usr/share/nginx/html}
  printf '<title>Welcome to nginx!</title>\n' >"$root/usr/share/nginx/html/index.html"
  printf '# %s\nevents {}\nhttp { access_log off; server { listen 80; root /usr/share/nginx/html; } }\n' "$1" >"$root/etc/nginx/nginx.conf"
}
pet_files() { cp "$(suite_sources)/$1"/html/{data.json,"$1".jpg} "$root/"; }
suite_sources() {
  GOWORK=off "$("$ROOT/e2e/kubernetes/go.sh")" -C "$ROOT/e2e/cluster/programs" list -m -f '{{.Dir}}/test/images' k8s.io/kubernetes
}

# --- layers and images ---
# layer FUNCTION ARGUMENT...: prints the folder with the packed layer. It is made again when its function or program has changed.
layer() {
  local key folder root
  key=$({ declare -f "$1" && cat "$tools.stamp" && echo "$*" && { [[ ! -f ${2:-} ]] || stat -c '%s %Y' "$2"; }; } | digest)
  folder=$layers/$key root=$layers/$key/root
  if [[ ! -f $folder/done ]]; then
    rm -rf "$folder" && mkdir -p "$root" && "$@" >&2 &&
      tar --xattrs --xattrs-include=security.capability --sort=name --mtime=@0 --numeric-owner -C "$root" -cf "$folder/layer" . &&
      digest <"$folder/layer" >"$folder/diff-id" && gzip -1 -n "$folder/layer" && digest <"$folder/layer.gz" >"$folder/digest" &&
      rm -rf "$root" && : >"$folder/done"
    [[ -f $folder/done ]] || fail "can't make the layer: $*"
  fi
  printf '%s' "$folder"
}
digest() { sha256sum | cut -d ' ' -f 1; }

# describe_blob LAYOUT MEDIA-TYPE < content: stores it, and prints its descriptor.
describe_blob() {
  local content sum
  content=$(cat) && sum=$(printf '%s' "$content" | digest) && printf '%s' "$content" >"$1/blobs/sha256/$sum"
  printf '{"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s}' "$2" "$sum" "$(stat -c %s "$1/blobs/sha256/$sum")"
}

# push_image PATH:TAG CONFIG-JSON LAYER...: as an index of one platform, since that is what a tag of a publisher names.
push_image() {
  local name=$1 config=$2 layout=$RUN_DIR/layout folder diff_ids='' descriptors='' platform stamp
  shift 2
  stamp=$published/pushed/$(echo "$name" | digest)
  [[ ! -f $stamp || $(<"$stamp") != "$config $*" ]] || return 0
  rm -rf "$layout" && mkdir -p "$layout/blobs/sha256" "$published/pushed"
  for folder in "$@"; do
    [[ -f $folder/done ]] || fail "the image $name lacks a layer"
    ln -sf "$folder/layer.gz" "$layout/blobs/sha256/$(<"$folder/digest")"
    diff_ids+=,\"sha256:$(<"$folder/diff-id")\"
    descriptors+=$(printf ',{"mediaType":"application/vnd.oci.image.layer.v1.tar+gzip","digest":"sha256:%s","size":%s}' \
      "$(<"$folder/digest")" "$(stat -c %s "$folder/layer.gz")")
  done
  platform="{\"os\":\"linux\",\"architecture\":\"$(published_architecture)\"}"
  jq -cn "$platform + {config: ({Env: [\"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\"]} + $config),
      rootfs: {type: \"layers\", diff_ids: [${diff_ids#,}]}}" | describe_blob "$layout" config.v1+json |
    jq -c "{schemaVersion: 2, mediaType: \"application/vnd.oci.image.manifest.v1+json\", config: ., layers: [${descriptors#,}]}" |
    describe_blob "$layout" manifest.v1+json |
    jq -c "{schemaVersion: 2, mediaType: \"application/vnd.oci.image.index.v1+json\", manifests: [. + {platform: $platform}]}" |
    describe_blob "$layout" index.v1+json | jq -c '{schemaVersion: 2, manifests: [.]}' >"$layout/index.json"
  printf '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
  to_registry "oci:$layout" "$name" --all --preserve-digests
  printf '%s' "$config $*" >"$stamp"
  rm -rf "$layout"
}
to_registry() { skopeo --insecure-policy copy --quiet --dest-cert-dir "$site/trust" "${@:3}" "$1" "docker://$registry/$2"; }

# catalog_image KEY PATH:TAG KUBERNETES-FOLDER: the image that the catalog knows by this key.
catalog_image() {
  local key=$1 name=$2 kube=$3 base bin=$cache/bin
  base=$(layer distroless)
  case $key in
    kube-apiserver)
      push_image "$name" '{Entrypoint: ["/go-runner"]}' "$base" "$(layer program_for_low_ports "$kube/$key" "/usr/local/bin/$key")"
      ;;
    kube-controller-manager | kube-scheduler)
      push_image "$name" '{Entrypoint: ["/go-runner"]}' "$base" "$(layer program "$kube/$key" "/usr/local/bin/$key")"
      ;;
    kube-proxy) push_image "$name" '{}' "$base" "$(layer packet_filter)" "$(layer program "$kube/$key" "/usr/local/bin/$key")" ;;
    etcd)
      push_image "$name" '{WorkingDir: "/"}' "$base" "$(layer program "$(kube_bin_dir)/etcd" /usr/local/bin/etcd)" \
        "$(layer program "$(kube_bin_dir)/etcdctl" /usr/local/bin/etcdctl)"
      name=${name##*:} # etcd's own image has etcdutl, too
      push_image "etcd-development/etcd:v${name%-*}" '{}' "$base" "$(layer program "$(kube_bin_dir)/etcdutl" /usr/local/bin/etcdutl)"
      ;;
    pause) push_image "$name" '{Entrypoint: ["/pause"], User: "65535:65535"}' "$(layer program "$ROOT/.cache/hosted/pause" /pause)" ;;
    coredns)
      push_image "$name" '{Entrypoint: ["/coredns"], User: "nonroot:nonroot"}' "$base" \
        "$(layer program_for_low_ports "$bin/coredns" /coredns)"
      ;;
    metrics-server) push_image "$name" "{Entrypoint: [\"/$key\"], User: \"65534\"}" "$base" "$(layer program "$bin/$key" "/$key")" ;;
    konnectivity-server | konnectivity-agent)
      key=proxy-${key#*-}
      push_image "$name" "{Entrypoint: [\"/$key\"], User: \"65532\"}" "$base" "$(layer program "$bin/$key" "/$key")"
      ;;
    kube-router)
      push_image "$name" '{Entrypoint: ["/usr/local/bin/kube-router"]}' "$base" "$(layer packet_filter)" "$(layer busybox_shell)" \
        "$(layer program "$(kube_bin_dir)/$key" "/usr/local/bin/$key")"
      ;;
    agnhost) agnhost_image "$name" '{Cmd: ["pause"]}' ;;
    *) fail "the catalog has an image that e2e/cluster/images.sh can't make: $key" ;;
  esac
}
agnhost_image() { # PATH:TAG CONFIG-JSON [LAYER...]
  push_image "$1" "{Entrypoint: [\"/agnhost\"]} + $2" "$(layer distroless)" "$(layer busybox_shell)" "$(layer network_tools)" \
    "$(layer agnhost_files "$cache/bin/agnhost")" "${@:3}"
}

# The images of the conformance tests, under the names in test/utils/image/manifest.go of Kubernetes 1.34.
suite_images() {
  local at=e2e-test-images version base shell
  base=$(layer distroless) shell=$(layer busybox_shell)
  catalog_image agnhost "$at/agnhost:2.56" ''
  catalog_image pause pause:3.10.1 ''
  catalog_image etcd etcd:3.6.4-0 ''
  push_image "$at/busybox:1.37.0-1" '{Cmd: ["sh"]}' "$base" "$shell" "$(layer bash_as_shell)"
  push_image "$at/jessie-dnsutils:1.7" '{Cmd: ["bash"]}' "$base" "$shell" "$(layer network_tools)"
  for version in 2.4.38-4 2.4.39-4; do
    push_image "$at/httpd:$version" '{Cmd: ["apache2", "-DFOREGROUND", "-f", "/usr/local/apache2/conf/httpd.conf"]}' "$base" "$shell" \
      "$(layer httpd_files "$version")"
  done
  for version in 1.14-4 1.15-4; do
    push_image "$at/nginx:$version" '{Cmd: ["nginx", "-g", "daemon off;"]}' "$base" "$shell" "$(layer nginx_files "$version")"
  done
  agnhost_image "$at/nautilus:1.7" '{Cmd: ["test-webserver"]}' "$(layer pet_files nautilus)"
  agnhost_image "$at/kitten:1.7" '{Cmd: ["test-webserver"]}' "$(layer pet_files kitten)"
  push_image "$at/nonewprivs:1.3" '{Cmd: ["nnp"]}' "$base" "$(layer program "$cache/bin/nnp" /usr/local/bin/nnp 6755)"
  push_image "$at/sample-apiserver:1.29.2" '{Entrypoint: ["/sample-apiserver"]}' "$base" \
    "$(layer program "$cache/bin/sample-apiserver" /sample-apiserver)"
}
