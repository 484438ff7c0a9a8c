# shellcheck shell=bash
# Memory accounting, without which Docker cannot enforce `memory`. Only cgroup v1 needs options on the kernel's command
# line for it.
import common/files common/messages common/paths prepare/steps

readonly accounting_options='cgroup_enable=memory swapaccount=1'
readonly grub_file=$system_root/etc/default/grub

prepare_kernel() {
  local cgroups=$system_root/sys/fs/cgroup
  if [[ -e $cgroups/cgroup.controllers || -e $cgroups/memory/memory.memsw.limit_in_bytes ]]; then
    return 0
  elif [[ ! -e $grub_file ]]; then
    manual_step "boot the kernel with $accounting_options (/etc/default/grub does not exist)"
  elif [[ ! -e $grub_file.herd-old ]] && grep -q '^GRUB_CMDLINE_LINUX=.*swapaccount=1' "$grub_file"; then
    manual_step "reboot to apply $accounting_options"
  elif begin_change "update in place: $accounting_options in /etc/default/grub"; then
    edit_grub
    manual_step "reboot to apply $accounting_options"
  fi
}

# print_edited_grub FILE
print_edited_grub() {
  cat -- "$1" && printf '\n%s\n' "GRUB_CMDLINE_LINUX=\"\$GRUB_CMDLINE_LINUX $accounting_options\""
}

# Appends a line instead of editing one. A shell reads the file, so this works with any existing quoting. The backup
# exists until update-grub has succeeded.
edit_grub() {
  local old=$grub_file.herd-old permissions
  if [[ -e $old ]]; then # left by an interrupted run
    mv -T -- "$old" "$grub_file"
  fi
  cp -p -- "$grub_file" "$old"
  permissions=$(stat --format=%a -- "$old")
  replace_file "$grub_file" "$permissions" print_edited_grub "$old"

  if ! update-grub; then
    mv -T -- "$old" "$grub_file" # so that the next run tries again
    die "$failed" "update-grub failed (see the error above); /etc/default/grub was restored"
  fi
  rm -f -- "$old"
}
