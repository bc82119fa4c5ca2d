# shellcheck shell=bash
# fetch.sh: downloads binaries, which is much faster than compiling them. To be sourced by build.sh.
#
# The first source is what Kubernetes and etcd publish. The second is conda-forge, if micromamba is in the PATH: many networks that reach no
# release server have a mirror of it.
#
#   ENDSTATE_KUBE_URL   URL of Kubernetes' releases or of a mirror (default https://dl.k8s.io/release). Empty: compile Kubernetes and Helm
#   ENDSTATE_ETCD_URL   the same for etcd (default https://github.com/etcd-io/etcd/releases/download)
#   OFFICIAL_SHA256     the file with the checksums of the first source (default: official.sha256 beside this script)
#   CONDA_FORGE_SHA256  the same for the second (default: conda-forge.sha256)
#
# Only files in these lists are downloaded, and only those with the listed checksum are used. A source that has failed isn't tried again in
# the same run.

declare -A failed_sources=()
kubernetes_url=${ENDSTATE_KUBE_URL-https://dl.k8s.io/release}
etcd_url=${ENDSTATE_ETCD_URL-https://github.com/etcd-io/etcd/releases/download}

# give_up SOURCE FILE MESSAGE: removes what the source has delivered, and fails.
give_up() {
  failed_sources[$1]=1
  rm -f "$2"
  say "$3"
  return 1
}

# verify SOURCE FILE SHA256: whether FILE has this checksum.
verify() {
  local got
  got=$(sha256sum "$2" | cut -d ' ' -f 1)
  [[ $got == "$3" ]] || give_up "$1" "$2" "warning: a file from $1 is not what was published (SHA-256 $got, not $3), and was removed" >&2
}

# fetch_file BASE PATH FILE: whether FILE is now what is listed as PATH.
fetch_file() {
  local base=$1 path=$2 file=$3 wanted
  [[ -n $base && -z ${failed_sources[$base]:-} ]] || return 1
  wanted=$(awk -v path="$path" '$2 == path { print $1 }' "${OFFICIAL_SHA256:-$ROOT/e2e/kubernetes/official.sha256}")
  [[ -n $wanted ]] || return 1
  with_progress "fetching $base/$path" "$file.log" curl --fail --location --no-progress-meter --connect-timeout 5 \
    --speed-limit 50000 --speed-time 20 --output "$file" "$base/$path" 2>/dev/null ||
    give_up "$base" "$file" "$base doesn't deliver it" || return 1
  verify "$base" "$file" "$wanted"
}

# fetch_official NAME VERSION FILE: whether FILE is now the published binary.
fetch_official() {
  local name=$1 version=$2 file=$3 architecture folder archive
  architecture=$(published_architecture)
  case $name in
    kube*) fetch_file "$kubernetes_url" "$version/bin/linux/$architecture/$name" "$file" || return 1 ;;
    etcd*) # one archive with all three: kept until the last one is taken out
      folder=etcd-$version-linux-$architecture archive=$(dirname "$file")/.etcd-$version.tar.gz
      [[ -f $archive ]] || fetch_file "$etcd_url" "$version/$folder.tar.gz" "$archive" || return 1
      tar -xOf "$archive" "$folder/$name" >"$file" || return 1
      ;;
    *) return 1 ;;
  esac
  chmod 755 "$file"
}

# fetch_conda_forge NAME VERSION FILE FOLDER: whether FILE is now conda-forge's build of the same minor version. Packages are unpacked in
# FOLDER, once each. The programs need no other package.
fetch_conda_forge() {
  local name=$1 version=${2#v} file=$3 folder=$4 wanted package prefix
  [[ -n $kubernetes_url && -z ${failed_sources[conda-forge]:-} ]] && command -v micromamba >/dev/null || return 1
  read -r wanted package < <(awk -v architecture="$(published_architecture)" -v name="$name" -v minor="=${version%.*}." \
    '$2 == architecture && $3 == name && index($4, minor) { print $1, $4 }' \
    "${CONDA_FORGE_SHA256:-$ROOT/e2e/kubernetes/conda-forge.sha256}") || return 1
  prefix=$folder/${package//=/-}
  if [[ ! -f $prefix/bin/$name ]]; then
    with_progress "fetching $package from conda-forge" "$file.log" env CONDA_PKGS_DIRS="$folder/packages" \
      timeout 600 micromamba create --yes --quiet --root-prefix "$folder" --prefix "$prefix" --override-channels --channel conda-forge \
      --no-deps "$package" || give_up conda-forge "$file" "conda-forge doesn't deliver it" || return 1
  fi
  install -m 755 "$prefix/bin/$name" "$file" && verify conda-forge "$file" "$wanted"
}
