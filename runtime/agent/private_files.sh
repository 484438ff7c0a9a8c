# shellcheck shell=bash
# The secrets, environment variables and configuration files on an agent.
#
# The agent has these files in $private, and each app has them in $private/apps/APP:
#
#   secrets/NAME      A secret file. The directory of an app is mounted at /run/secrets in its tasks.
#   env-secrets/NAME  The value of a variable, for later runs without $HERD_SECRETS.
#   environment       The variables: a shell script for the agent, and Docker's --env-file for an app.
#   config/DIGEST/    One version of an app's `config`. Earlier ones stay, because the scheduler can roll back to them.
#
# The agent also has the logins of the registries in docker/config.json.
#
# Only root can enter $private. The files in it are readable by all, because a task may run as any user.
import agent/log agent/values common/files common/logins common/messages common/paths common/this_host

readonly private=${path_of[agent]}
own_files=(secrets env-secrets environment docker) # those of the agent itself, which are rolled back together
declare -gA private_sources=()                     # the file to copy, by path below $private
declare -gA private_texts=()                       # the contents of the other files, by path below $private
declare -gA config_modes=()                        # the permissions of the files of a `config`, by the same path
only_apps=()                                       # the values of --app
prune=''
is_joining=''      # set by --join, with which the first boot runs
leaves_out_apps='' # set if this run ignores the files of all apps
private_changed='' # set if the agent must restart, because one of its own files changes

add_own_files() { own_files+=("$@"); }
select_app() { only_apps+=("$1"); }
enable_prune() { prune=yes; }
enable_join() { is_joining=yes; }
leave_out_apps() { leaves_out_apps=yes; }
mark_private_changed() { private_changed=yes; }

# add_private_copy PATH SOURCE
add_private_copy() { private_sources[$1]=$2; }

# add_private_text PATH TEXT
add_private_text() { private_texts[$1]=$2; }

# add_variable APP VARIABLE VALUE
add_variable() {
  if [[ -z $1 ]]; then
    private_texts[environment]+="export $2=${3@Q}"$'\n'
  else
    private_texts["apps/$1/environment"]+=$2=$3$'\n'
  fi
}

# add_secret APP VARIABLE NAME HOST_FILE: registers a secret. Exits if it is missing or cannot be the variable's value.
add_secret() {
  local app=$1 variable=$2 name=$3 source=$4 value
  local path=${app:+apps/$app/}${variable:+env-}secrets/$name
  if [[ -z $source && -n ${HERD_SECRETS-} ]]; then
    source=$HERD_SECRETS/$name
  fi
  if [[ ! -f ${source:=$private/$path} || ! -r $source ]]; then
    [[ $mode != status ]] || { log_change "secret $name is missing" && return 0; }
    if [[ -n $is_joining ]]; then
      manual_step "${app:-the agent} needs the secret $name"
      conclude "$waiting"
    fi
    [[ $source == "$private/$path" ]] || abort "$could_not_run" "secret $name is missing: cannot read $source"
    local alternative=", or set HERD_SECRETS to a directory that contains the file $name"
    abort "$could_not_run" "secret $name has not been delivered to this host;" \
      "run \`herdc deploy\`$(advice "$alternative" '')"
  fi
  private_sources[$path]=$source
  [[ -n $variable ]] || return 0

  ! IFS= read -r -d '' value <"$source" ||
    abort "$could_not_run" "secret $name cannot be the value of $variable: it contains a NUL byte"
  value=${value%$'\n'}
  if [[ -n $app ]] && ! fits_env_file "$value" "$source"; then
    abort "$could_not_run" "secret $name cannot be the value of $variable in app $app: it is not a single line of" \
      "UTF-8; list it in \`secrets\` and read it as a file"
  fi
  add_variable "$app" "$variable" "$value"
}

# fits_env_file VALUE FILE: tests whether VALUE, which was read from FILE, can be a line of an environment file. Docker
# reads that file line by line, with a buffer of 64 KiB, and prints invalid UTF-8 in its error.
fits_env_file() {
  [[ $1 != *[$'\r\n']* ]] && ((${#1} < 60000)) && iconv -f UTF-8 -t UTF-32 <"$2" &>/dev/null
}

# is_selected_entry APP HOSTS: tests whether a row of a table is for this host and for a selected app. APP is empty for
# the agent itself.
is_selected_entry() {
  local app=$1 hosts=$2
  [[ -z $hosts || " $hosts " == *" $host "* ]] || return 1
  [[ -z $app || -z $leaves_out_apps ]] || return 1
  ((${#only_apps[@]} == 0)) || [[ -n $app && " ${only_apps[*]} " == *" $app "* ]]
}

# Registers the rows of `app_files`.
read_app_files() {
  local i app digest path permissions hosts
  for ((i = 0; i < ${#app_files[@]}; i += 5)); do
    app=${app_files[i]} digest=${app_files[i + 1]} path=${app_files[i + 2]}
    permissions=${app_files[i + 3]} hosts=${app_files[i + 4]}
    is_selected_entry "$app" "$hosts" || continue
    [[ -f $tree/apps/$app$path ]] || abort "$could_not_run" "$tree/apps/$app$path is missing; run \`herdc build\`"
    private_sources["apps/$app/config/$digest$path"]=$tree/apps/$app$path
    config_modes["apps/$app/config/$digest$path"]=$permissions
  done
}

# Fills `private_sources` and `private_texts` from the tables, for this host and the selected apps.
read_private_entries() {
  local i app variable secret text hosts
  for ((i = 0; i < ${#private_entries[@]}; i += 5)); do
    app=${private_entries[i]} variable=${private_entries[i + 1]} secret=${private_entries[i + 2]}
    text=${private_entries[i + 3]} hosts=${private_entries[i + 4]}
    is_selected_entry "$app" "$hosts" || continue
    if [[ -n $secret ]]; then
      add_secret "$app" "$variable" "$secret" "$text"
    else
      add_variable "" "$variable" "$text"
    fi
  done
  read_app_files
  if ((${#only_apps[@]} == 0)) && text=$(print_docker_config "${HERD_SECRETS:-$private/secrets}"); then
    private_texts["docker/config.json"]=$text
  fi
}

# print_private PATH
print_private() {
  if [[ -n ${private_sources[$1]-} ]]; then
    cat -- "${private_sources[$1]}"
  else
    printf %s "${private_texts[$1]}"
  fi
}

# begin_private_change VERB PATH: like begin_change. Before the first change to the agent's own files, saves them in
# $private/previous, whose presence means that the agent has not yet stayed up with the new ones.
begin_private_change() {
  local name
  if [[ $2 != apps/* ]]; then
    private_changed=yes
  fi
  begin_change "$1: $private/$2" || return 1
  mkdir -p "${private%/*}" && install -d -m 0700 "$private" || exit
  [[ $2 != apps/* && ! -d $private/previous ]] || return 0
  rm -rf "$private/new" && mkdir "$private/new" || exit
  for name in "${own_files[@]}"; do
    if [[ -e $private/$name ]]; then
      cp -a "$private/$name" "$private/new/" || exit
    fi
  done
  mv -T "$private/new" "$private/previous" || exit
}

# request_restart PATH: reports the app that a file belongs to, if any.
request_restart() {
  if [[ $1 =~ ^apps/([^/]+)/ ]]; then
    add_restart "${BASH_REMATCH[1]}"
  fi
}

# has_older_task PATH: succeeds if the Mesos executor of one of the app's tasks started before a file of the app was
# installed. The restart is thus requested until it has happened, however a deployment ends. Source for the fields of
# /proc/PID/stat: proc(5).
has_older_task() {
  local environment installed boot executor
  local -a fields
  [[ $1 =~ ^apps/([^/]+)/ ]] || return 1
  executor="^MESOS_EXECUTOR_ID=${BASH_REMATCH[1]//./[.]}[.](instance-|marathon-)?[0-9a-f]{8}-"
  installed=$(stat -c %Y "$private/$1") boot=$(sed -n 's/^btime //p' "$system_root/proc/stat")
  while read -r environment; do
    read -ra fields < <(sed -z 's/.*) //' "${environment%/*}/stat" 2>/dev/null) || continue
    ((boot + fields[19] / $(getconf CLK_TCK) + 2 >= installed)) || return 0
  done < <(grep -lszE "$executor" "$system_root"/proc/[0-9]*/environ)
  return 1
}

# install_private PATTERN: replaces files one by one, because running tasks have their directories mounted.
install_private() {
  local path verb
  while IFS= read -r path; do
    # shellcheck disable=SC2053 # $1 is a pattern
    [[ -n $path && $path == $1 ]] || continue
    if cmp --silent <(print_private "$path" 2>/dev/null) "$private/$path"; then # cmp may close the pipe early
      # The scheduler itself replaces the tasks that have another version of the `config`.
      if [[ -z ${config_modes[$path]-} ]] && has_older_task "$path"; then
        request_restart "$path"
      fi
      continue
    fi
    verb=add
    if [[ -e $private/$path ]]; then
      verb=update && request_restart "$path"
    fi
    begin_private_change "$verb" "$path" || continue
    replace_file "$private/$path" "${config_modes[$path]-0444}" print_private "$path"
  done < <(printf '%s\n' "${!private_sources[@]}" "${!private_texts[@]}" | sort)
}

# remove_unused_private FILE...: without --prune, the secrets of apps stay, because the previous version of an app, or
# an undeclared app, may still need them.
remove_unused_private() {
  local file path
  for file in "$@"; do
    path=${file#"$private/"}
    [[ -f $file && -z ${private_sources[$path]-}${private_texts[$path]-} ]] || continue
    if [[ $path == apps/* && -z $prune ]]; then
      add_removal "remove: $file"
    elif begin_private_change remove "$path"; then
      rm -f "$file"
    fi
  done
}

# Removes all versions of the `config` of the apps that have none on this agent any more.
remove_unused_configs() {
  local directory path
  for directory in "$private"/apps/*/config; do
    path=${directory#"$private/"}
    [[ -d $directory && " ${!config_modes[*]}" != *" $path/"* ]] || continue
    if [[ -z $prune ]]; then
      add_removal "remove: $directory"
    elif begin_private_change remove "$path"; then
      rm -rf "$directory"
    fi
  done
}

install_app_files() {
  [[ -z $leaves_out_apps ]] || return 0
  install_private 'apps/*'
  [[ -d $private/apps ]] && ((${#only_apps[@]} == 0)) || return 0
  remove_unused_private "$private"/apps/*/{{,env-}secrets/*,environment}
  remove_unused_configs
  if [[ $mode == up && -n $prune ]]; then
    find "$private/apps" -type d -empty -delete
  fi
}

# Removes the agent's unused files. Also sets `private_changed` if an earlier run has not finished its change.
remove_unused_own_files() {
  remove_unused_private "$private"/{{,env-}secrets/*,environment,docker/config.json}
  if has_previous_agent_files; then
    private_changed=yes
  fi
}

# Installs the files of a Mesos agent. The init wrapper of every package sources /etc/default/$program.
install_agent_files() {
  local line="[ ! -f $private/environment ] || . $private/environment" defaults=$system_root/etc/default/$program
  install_private environment
  install_private 'env-secrets/*'
  install_private 'secrets/*'
  install_private 'docker/*'
  remove_unused_own_files

  if [[ -z ${private_texts[environment]-} ]] || grep -qsxF "$line" "$defaults"; then
    return 0
  fi
  private_changed=yes
  if begin_change "add: a line in $defaults that reads the agent's variables"; then
    printf '\n%s\n' "$line" >>"$defaults"
  fi
}

# Tests whether the agent's own files have changed since it last stayed up.
has_previous_agent_files() { [[ -d $private/previous ]]; }

# Deletes the previous files. They are renamed first, because a later rollback would take a part of them for the whole.
accept_agent_files() {
  has_previous_agent_files || return 0
  rm -rf "$private/new" && mv -T "$private/previous" "$private/new" && rm -rf "$private/new"
}

# Restores the files that the agent last ran with. If that fails, logs an error and keeps them for the next rollback.
restore_agent_files() {
  local name
  for name in "${own_files[@]}"; do
    if ! restore_agent_file "$name"; then
      log_error "cannot roll back $private/$name (see the error above); the previous files are in $private/previous"
      return 1
    fi
  done
  { sync -f "$private" && accept_agent_files; } || log_error "cannot remove the backup of the files in $private"
}

# restore_agent_file NAME: the present file or directory stays until the copy of the previous one is complete.
restore_agent_file() {
  local name=$1
  if [[ ! -e $private/previous/$name ]]; then
    rm -rf "${private:?}/$name"
  else
    rm -rf "$private/new" &&
      cp -a "$private/previous/$name" "$private/new" &&
      rm -rf "${private:?}/$name" &&
      mv -T "$private/new" "$private/$name"
  fi
}
