# shellcheck shell=bash
# Installing Docker, and holding its packages.
import common/apt common/messages common/paths common/report docker/client host/holds
import prepare/dockerd prepare/packages prepare/steps

has_docker() { command -v dockerd >/dev/null && has_docker_client; }

prepare_docker() {
  read_packages
  if ! has_docker || is_half_installed docker.io; then
    install_docker
  fi
  hold_docker_packages

  if runs_replaced_dockerd; then
    manual_step "dockerd was upgraded, but the previous version is still running;" \
      "run $(advice 'systemctl restart docker and then core/*-up.sh, on one host at a time' "\`herdc reboot\`")"
  fi
}

install_docker() {
  # docker.io only recommends the certificates for pulling, AppArmor's parser and, since Debian 13, the client.
  local -a optional=(docker-cli ca-certificates)
  if [[ -d $system_root/sys/kernel/security/apparmor ]]; then
    optional+=(apparmor)
  fi
  if [[ -n $is_dry_preparation ]] && ! docker_version >/dev/null; then
    report_flag needs_docker
  fi
  begin_change "add: the package docker.io" || return 0

  install_package docker.io "${optional[@]}" ||
    die "$failed" "failed to install docker.io (see the error above); fix the problem and $run_again"
  read_packages
}

# An unattended upgrade would reach all hosts at once.
hold_docker_packages() {
  local package
  for package in "${docker_packages[@]}"; do
    if ! is_installed "$package" || is_held "$package"; then
      continue
    fi
    begin_change "update in place: hold the package $package" || continue
    { record_hold "$package" && apt_mark hold "$package" >/dev/null; } ||
      die "$failed" "failed to hold the package $package"
  done
}
