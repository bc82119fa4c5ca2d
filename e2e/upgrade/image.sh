# shellcheck shell=bash
# Runs the operator of a release from its image, without a container engine. To be sourced after hack/lib.sh.

# unpack_image ARCHIVE FOLDER: the one layer of an image that hack/image.sh made.
unpack_image() {
  local layout=$2.layout manifest layer
  rm -rf "$2" "$layout"
  mkdir -p "$2" "$layout"
  tar -xf "$1" -C "$layout"
  manifest=$(jq -r '.manifests[0].digest | sub(":"; "/")' "$layout/index.json")
  layer=$(jq -r '.layers[0].digest | sub(":"; "/")' "$layout/blobs/$manifest")
  tar -xf "$layout/blobs/$layer" -C "$2"
  rm -rf "$layout"
}
# programs_of FOLDER IMAGE: FOLDER gets the operator as the image has it, with the image's libraries, and the present fleet.
programs_of() {
  local loader
  loader=$(find "$2" -name 'ld-linux-*' | head -n 1)
  [[ -n $loader ]] || fail "the image has no loader of shared libraries"
  mkdir -p "$1"
  cat >"$1/endstate-operator" <<SCRIPT
#!/bin/sh
exec "$loader" --library-path "$(find "$2" -name '*.so*' -printf '%h\n' | sort -u | paste -sd :)" "$2/usr/local/bin/endstate-operator" "\$@"
SCRIPT
  chmod 755 "$1/endstate-operator"
  ln -sf "$ROOT/build/bin/endstate-fleet" "$1/"
}
