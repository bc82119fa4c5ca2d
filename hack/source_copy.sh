# shellcheck shell=bash
# source_copy.sh NAME: a copy of the source in build/NAME/tree, in which texts can be replaced. To be sourced after hack/lib.sh; its
# functions are called in $ROOT.
tree=$ROOT/build/$1/tree

sources() { git ls-files -co --exclude-standard -z | while IFS= read -r -d '' file; do [[ ! -f $file ]] || printf '%s\n' "$file"; done; }
# Times move only where the content does: the copy's own build stays good. What a mutation left behind is undone by it, too.
copy_source() {
  local file
  mkdir -p "$tree"
  sources | sort >"$tree.files"
  while IFS= read -r file; do
    cmp -s "$file" "$tree/$file" || { rm -f "$tree/$file" && cp --parents -P "$file" "$tree/"; }
  done <"$tree.files"
  (cd "$tree" && find . -path ./build -prune -o -path ./.run -prune -o -type f -printf '%P\n' | sort) |
    comm -23 - "$tree.files" | (cd "$tree" && xargs -r -d '\n' rm -f)
  [[ ! -d .cache ]] || ln -sfn "$ROOT/.cache" "$tree/.cache"
}
# has_once FOLDER FILE TEXT: the file has the text exactly once. Otherwise it isn't clear what the mutation changes.
has_once() {
  local content
  content=$(<"$1/$2") || return 1
  [[ $content == *"$3"* && $content != *"$3"*"$3"* ]] || {
    echo "$2: this text isn't there exactly once: $3"
    return 1
  }
}
take_out() { # FILE TEXT INSTEAD
  local file=$tree/$1 content
  has_once "$tree" "$1" "$2" || return 1
  content=$(<"$file")
  printf '%s%s%s\n' "${content%%"$2"*}" "$3" "${content#*"$2"}" >"$file"
}
build() { # TARGET...: of the copy
  (cd "$tree" && RUN_DIR='' BUILD_BIN='' NINJA_FLAGS=${NINJA_FLAGS:--j$(nproc)} hack/build.sh release "$@") >"$tree.log" 2>&1 ||
    { tail -n 30 "$tree.log" && return 1; }
}
