#!/usr/bin/env bash
# Fakes for systemctl, apt-get, apt-mark, dpkg-query and curl, selected by the name of the symlink.
#
# The state is in $STATE: `calls` logs mutating calls, `active/` has the running services, `installed` has "NAME
# VERSION", and `held` the held package. Starting an agent writes its arguments to `agent`. The agent exits if a flag is
# duplicated or if `dies` lists one of its arguments. curl answers for the Mesos masters, which have no leader if
# `leaderless` exists, and list a running agent unless `rejected` lists one of its arguments.
set -euo pipefail
here=$(cd "$(dirname -- "$(readlink -f "$0")")" && pwd)
mkdir -p "$STATE/active"
touch "$STATE/installed" "$STATE/held"

called() { printf '%s\n' "$*" >>"$STATE/calls"; }

has_argument_in() { [[ -s $STATE/$1 ]] && grep -qxFf "$STATE/$1" <<<"$(tr '\0' '\n' <"$STATE/agent")"; }

# The fields are those of `SlaveWriter` in m3scluster/clusterd abc0162, src/master/readonly_handler.cpp.
list_agents() {
  if [[ -e $STATE/leaderless ]]; then printf '\n503' && return; fi
  if ! compgen -G "$STATE/active/mesos-[sa]*" >/dev/null || has_argument_in rejected; then
    printf '{"slaves":[]}\n200' && return
  fi
  jq --raw-input --slurp --compact-output \
    '[split("\u0000")[] | capture("^--(?<key>[a-z_]+)=(?<value>.*)")] | from_entries
    | {slaves: [{id: "S0", pid: "slave(1)@\(.advertise_ip // .ip):\(.advertise_port // .port // 5051)",
          active: true}]}' "$STATE/agent"
  printf 200
}

start() {
  called "start $1"
  case $1 in
    mesos-slave | mesos-agent)
      "$here/mesos_init_wrapper.sh" '' "$1" >"$STATE/agent"
      if [[ -n $(tr '\0' '\n' <"$STATE/agent" | sed 's/=.*//; s/^--no-/--/' | sort | uniq -d) ]] ||
        has_argument_in dies; then
        rm -f "$STATE/active/$1"
        return 0
      fi
      ;;
  esac
  date +%s%N >"$STATE/active/$1"
}

stop() {
  called "stop $1"
  rm -f "$STATE/active/$1"
}

install() {
  local word
  for word in "$@"; do
    case $word in
      -* | Dpkg::*) ;;
      curl | jq | libsasl2-modules) called "install $word" ;;
      /*.deb)
        # ClusterD's package has no files in /etc and starts nothing (m3scluster/clusterd abc0162, CMakeLists.txt).
        called "install ${word##*/}"
        dpkg-deb --show "$word" >"$STATE/installed"
        ;;
      *=*)
        called "install $word"
        printf '%s %s\n' "${word%%=*}" "${word#*=}" >"$STATE/installed"
        # The files and services of Mesosphere's package (mesosphere/mesos-deb-packaging 54ec74a, build_mesos).
        mkdir -p /etc/default /etc/mesos
        if [[ ! -e /etc/mesos/zk ]]; then
          printf 'zk://localhost:2181/mesos\n' >/etc/mesos/zk
        fi
        printf 'LOGS=/var/log/mesos\nULIMIT="-n 8192"\n' >/etc/default/mesos
        # shellcheck disable=SC2016 # the backticks are literal
        printf 'MASTER=`cat /etc/mesos/zk`\n' >/etc/default/mesos-slave
        if [[ ! -e /etc/mesos-slave ]]; then
          mkdir /etc/mesos-slave
          printf '/var/lib/mesos\n' >/etc/mesos-slave/work_dir
        else
          printf '/var/lib/mesos\n' >/etc/mesos-slave/work_dir.dpkg-dist
        fi
        local service
        for service in zookeeper mesos-master; do
          if [[ $(readlink "/etc/systemd/system/$service.service") != /dev/null ]]; then
            start "$service"
          fi
        done
        ;;
    esac
  done
}

case ${0##*/} in
  curl) if [[ ${*: -1} == */master/slaves ]]; then list_agents; else exec /usr/bin/curl "$@"; fi ;;
  systemctl)
    words=()
    for word in "$@"; do
      if [[ $word != -* ]]; then words+=("${word%.service}"); fi
    done
    case ${words[0]} in
      is-active) [[ -e $STATE/active/${words[1]} ]] ;;
      restart | start) start "${words[1]}" ;;
      stop) stop "${words[1]}" ;;
      show) printf 'Id=%s.service\n' "${words[1]}" ;;
      *) called "systemctl ${words[*]}" ;;
    esac
    ;;
  apt-get)
    case $1 in
      update) called update ;;
      install) install "${@:2}" ;;
    esac
    ;;
  apt-mark)
    case $1 in
      showhold) cat "$STATE/held" ;;
      hold) called "hold $2" && printf '%s\n' "$2" >"$STATE/held" ;;
      unhold) called "unhold $2" && : >"$STATE/held" ;;
    esac
    ;;
  dpkg-query)
    if [[ ${*: -1} == libsasl2-modules && ! -e $STATE/no-sasl ]]; then printf 'ii  2.1\n'; fi
    while read -r name version; do
      if [[ $* == *'{Package}'* ]]; then
        printf '%s ii\n' "$name"
      elif [[ $name == "${*: -1}" ]]; then
        printf 'ii  %s\n' "$version"
      fi
    done <"$STATE/installed"
    ;;
esac
