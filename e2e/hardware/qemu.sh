# shellcheck shell=bash
# A virtual machine whose second serial port takes commands. To be sourced after hack/lib.sh.

add_command_port() { # ROOT
  local units=$1/etc/systemd/system
  mkdir -p "$units/multi-user.target.wants"
  install /dev/stdin "$1/commands" <<'SCRIPT'
#!/bin/sh
exec <>/dev/ttyS1 >&0 2>&1
stty raw -echo
echo '@end 0'
while read -r line; do sh -ec "$line" </dev/null; echo "@end $?"; done
SCRIPT
  printf '[Service]\nExecStart=/commands\n' >"$units/commands.service"
  ln -s ../commands.service "$units/multi-user.target.wants/"
  ln -s /dev/null "$units/serial-getty@ttyS0.service"
}

start_qemu() { # OPTION...: returns when the machine takes commands
  rm -f "$RUN_DIR"/{commands,monitor}.{in,out}
  mkfifo "$RUN_DIR"/{commands,monitor}.{in,out}
  exec 3<>"$RUN_DIR/commands.in" 4<>"$RUN_DIR/commands.out" 5<>"$RUN_DIR/monitor.in"
  start_process machine qemu-system-x86_64 -machine q35,accel=tcg -nodefaults -display none \
    -serial "file:$RUN_DIR/console.log" -serial "pipe:$RUN_DIR/commands" -monitor "pipe:$RUN_DIR/monitor" "$@"
  answer_of_machine
}
# Each boot gives an answer, too.
answer_of_machine() {
  local line
  while read -r -t 600 -u 4 line; do
    [[ $line != *'@end '* ]] || return "${line##* }"
    echo "$line"
  done
  return 124
}
in_machine() { echo "$1" >&3 && answer_of_machine; }
tell_qemu() { echo "$1" >&5; }
