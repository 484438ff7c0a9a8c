# shellcheck shell=bash
# Rebooting this host, and confirming that it has returned. /run/herd/DEPLOYMENT.rebooting exists in between, and
# disappears with the rest of /run.
import common/apt common/capture common/messages common/paths common/project deploy/lock

# Where reinstall.sh assembles the installer. The new system does not have this directory.
readonly reinstall_directory=${path_of[reinstall]}

# reboot_host [--upgrade]
reboot_host() {
  local upgrades=${1-}
  has_systemd || die "$could_not_run" "systemd is not running, so the services would not be checked at boot"
  if [[ -n $upgrades ]]; then
    capture as_log upgrade_all_packages
  fi
  shut_down reboot
}

# Upgrades all packages. Those of Docker are held again afterwards, and other holds, such as that of Mesos, stay.
upgrade_all_packages() (
  local -a held
  mapfile -t held < <(apt-mark showhold | grep -xE 'docker\.io|docker-cli|containerd|runc')
  if ((${#held[@]} > 0)); then
    # shellcheck disable=SC2064 # expand the variable now, because it is local
    trap "apt_mark hold ${held[*]@Q}" EXIT
    apt_mark unhold "${held[@]}" || exit
  fi

  apt_get update --error-on=any || exit
  apt_get upgrade --yes --with-new-pkgs \
    --option=Dpkg::Options::=--force-confdef --option=Dpkg::Options::=--force-confold
)

# shut_down reboot|kexec: starts after a delay, so that the caller receives the result.
shut_down() {
  local method=$1
  touch -- "${path_of[rebooting]}"
  systemd-run --quiet --on-active=2 --timer-property=AccuracySec=1s --setenv=SYSTEMCTL_SKIP_AUTO_KEXEC=1 \
    systemctl "$method"
}

# confirm_reboot OWNER [--reinstalled]: exits with status 3 until the host has rebooted, and its boot unit has finished.
# Takes the lock again.
confirm_reboot() {
  local owner=$1 expects_new_system=${2-}
  [[ ! -e ${path_of[rebooting]} ]] || die "$waiting" "the host has not rebooted yet"
  take_lock "$owner" ''
  if [[ $(systemctl list-jobs --no-legend) =~ \ (herd-"$deployment"-|docker\.service) ]]; then
    die "$waiting" "the services are starting"
  fi
  if [[ -n $expects_new_system && -e $reinstall_directory ]]; then
    die "$failed" "the previous system is running again; the installer's console has shown why"
  fi
}
