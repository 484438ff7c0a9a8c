#!/bin/bash
# compare_installation.sh SETTINGS HOST ROOT: prints a line for each SSH key, disk and kernel argument in which the
# system below ROOT differs from the installer's settings.sh. backend/pxe/scripts/install.sh describes that file.
set -euo pipefail

# shellcheck disable=SC2034 # the settings read `host`
readonly settings=$1 host=$2 root=$3

# The settings set these variables, and call these functions.
ssh_user=root grub_args='' declared_keys=''
declare -A declared_mounts=()
ssh_key() { declared_keys+=$1$'\n'; }
disk() { declared_mounts[$1]=yes; }

# Prints each word on the standard input that looks like a key, so that neither an option nor a comment can hide one.
print_keys() {
  awk '$1 !~ /^#/ { for (i = 1; i <= NF; ++i) if (match($i, "^AAAA[A-Za-z0-9+/=]+")) print substr($i, 1, RLENGTH) }' |
    sort --unique
}

compare_keys() {
  local file declared present key
  file=$(awk -F : -v user="$ssh_user" '$1 == user { print $6 }' "$root/etc/passwd")/.ssh/authorized_keys
  declared=$(print_keys <<<"$declared_keys")
  present=$(print_keys 2>/dev/null <"$root$file") || present=''
  for key in $(comm -23 <(echo "$declared") <(echo "$present")); do
    echo "the SSH key ...${key: -12} is missing; add it to $file"
  done
  for key in $(comm -13 <(echo "$declared") <(echo "$present")); do
    echo "the SSH key ...${key: -12} is not in \`ssh_keys\`; declare it, or remove it from $file"
  done
}

compare_disks() {
  local mount
  for mount in "${!declared_mounts[@]}"; do
    if ! mountpoint --quiet -- "$root$mount"; then
      echo "no disk is mounted at $mount; only an installation sets up a new one"
    fi
  done
}

# has_argument ARGUMENT: GRUB adds quotes and backslashes, so the comparison ignores them.
has_argument() {
  local present
  present=" $(<"$root/proc/cmdline") "
  [[ ${present//[\"\\]/} == *" ${1//\\/} "* ]]
}

# Prints the `grub_args` of the installation, which tell the user's arguments from those of the system.
print_installed_arguments() (
  GRUB_CMDLINE_LINUX=''
  # shellcheck source=/dev/null # written by install_grub
  source "$root/etc/default/grub.d/herd.cfg" 2>/dev/null || true
  echo "$GRUB_CMDLINE_LINUX"
)

compare_kernel_arguments() {
  local argument
  local -a declared installed
  eval "declared=($grub_args) installed=($(print_installed_arguments))"
  for argument in "${declared[@]}"; do
    if ! has_argument "$argument"; then
      echo "the kernel lacks the argument $argument; only an installation adds it"
    fi
  done
  for argument in "${installed[@]}"; do
    if has_argument "$argument" && ! grep -qxF -- "$argument" < <(printf '%s\n' "${declared[@]}"); then
      echo "the kernel has the argument $argument, which is not in \`kernel_args\`; only an installation removes it"
    fi
  done
}

# shellcheck source=/dev/null # generated for each group
source "$settings"
compare_keys
compare_disks
compare_kernel_arguments
