# shellcheck shell=bash
# CPU milliseconds (user and system) that a process has used.
cpu_ms() {
  local -a field
  read -ra field <<<"$(sed 's/.*) //' "/proc/$1/stat")"
  echo $(((field[11] + field[12]) * 1000 / $(getconf CLK_TCK)))
}
