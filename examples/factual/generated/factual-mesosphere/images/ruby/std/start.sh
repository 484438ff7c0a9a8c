#!/bin/bash
# Entry point of the Ruby image. Fetches an application, installs its gems and executes it.
#
#   GITHUB_REPO      Repository to clone into /app, https://... or git@host:path (default: use /app from the image)
#   GIT_BRANCH       Branch or tag (default: master)
#   GIT_PATH         Directory of the application within the repository
#   GIT_KNOWN_HOSTS  Host keys of the SSH server, as printed by ssh-keyscan (default: accept any key if GITHUB_REPO
#                    uses SSH, and otherwise none)
#   PORT             Port of a Rack application (default: $PORT0 from Marathon, or 8080)
#   RACK_ENV         Environment of the application (default: production)
#
# The arguments are the command to run, which is looked up in the application's bin/ first. Without arguments, the Rack
# application in config.ru is served. A deploy key for SSH is read from /run/secrets/deploy-key.
set -euo pipefail
export LC_ALL=C.UTF-8 RACK_ENV=${RACK_ENV:-production}

readonly app=/app key=/run/secrets/deploy-key

die() {
  printf 'ruby: %s\n' "$*" >&2
  exit 1
}

require_port() { # VALUE
  if [[ ! $1 =~ ^[1-9][0-9]{0,4}$ ]] || (($1 > 65535)); then
    die "PORT is $(printf %q "$1"); it must be a port"
  fi
}

# Bundler uses the same settings for gems from git.
configure_ssh() {
  local checking=accept-new # the compiler has required a suppression for this
  if [[ ${GITHUB_REPO:-https://} == https://* ]]; then
    checking=yes
  fi
  export GIT_SSH_COMMAND="ssh -o BatchMode=yes -o StrictHostKeyChecking=$checking"
  if [[ -n ${GIT_KNOWN_HOSTS-} ]]; then
    printf '%s\n' "$GIT_KNOWN_HOSTS" >"$HOME/known-hosts"
    GIT_SSH_COMMAND="ssh -o BatchMode=yes -o StrictHostKeyChecking=yes -o UserKnownHostsFile=$HOME/known-hosts"
  fi
  [[ -r $key ]] || return 0
  # ssh rejects a key that other users can read, or that has lost its final newline, as in "$(cat FILE)".
  (umask 077 && printf '%s\n' "$(<"$key")" >"$HOME/deploy-key")
  GIT_SSH_COMMAND+=" -i $HOME/deploy-key -o IdentitiesOnly=yes"
}

# Clones into a temporary directory first, so that an interrupted clone is restarted from scratch.
fetch() {
  local branch=${GIT_BRANCH:-master} copy=$HOME/clone
  [[ $GITHUB_REPO == https://?* || $GITHUB_REPO =~ ^[a-z][a-z0-9_-]*@[A-Za-z0-9.-]+:[^:]+$ ||
    $GITHUB_REPO == ssh://?* ]] ||
    die "GITHUB_REPO is $(printf %q "$GITHUB_REPO"); it must be https://..., ssh://... or git@host:path"
  [[ $branch != -* ]] || die "GIT_BRANCH is $(printf %q "$branch"); it must not start with a hyphen"
  rm -rf "$copy"
  GIT_TERMINAL_PROMPT=0 git clone --quiet --depth 1 --branch "$branch" -- "$GITHUB_REPO" "$copy" ||
    die "failed to fetch branch $branch of $GITHUB_REPO"
  find "$app" -mindepth 1 -maxdepth 1 -exec rm -rf {} +
  find "$copy" -mindepth 1 -maxdepth 1 -exec mv -t "$app" {} +
}

enter() {
  local directory
  directory=$(realpath -e -- "$app/${GIT_PATH-}" 2>/dev/null) ||
    die "the repository has no directory $(printf %q "${GIT_PATH-}")"
  [[ $directory == "$app" || $directory == "$app"/* ]] || die "GIT_PATH points outside the repository"
  cd "$directory"
}

install_gems() {
  [[ -e Gemfile ]] || return 0
  export BUNDLE_PATH=$HOME/gems BUNDLE_WITHOUT=development:test
  # In Bundler 2.6, `bundle check` succeeds before the programs of gems from a path or from git are installed.
  bundle install --quiet || die "failed to install the application's gems"
}

serve() {
  local port=${PORT:-${PORT0:-8080}}
  require_port "$port"
  [[ -e config.ru ]] || die "config.ru not found; pass a command as arguments"
  exec bundle exec rackup --host 0.0.0.0 --port "$port"
}

# Replaces the shell with the command, so that it receives the stop signal.
exec_command() {
  PATH=$PWD/bin:$PATH
  command -v -- "$1" >/dev/null || die "command $(printf %q "$1") not found in the application's bin/ or in the image"
  if [[ -e Gemfile ]]; then exec bundle exec "$@"; else exec "$@"; fi
}

configure_ssh
if [[ -n ${GITHUB_REPO-} ]]; then
  fetch
fi
enter
install_gems
if (($# == 0)); then serve; else exec_command "$@"; fi
