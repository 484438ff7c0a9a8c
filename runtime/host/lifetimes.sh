# shellcheck shell=bash
# Deleting and moving the files on this host according to their lifetimes in common/layout.txt.
import common/files common/messages common/paths common/project

# remove_files LIFETIME [SERVICE]: deletes this deployment's files with that lifetime, or exits. The claims go last, so
# that an interrupted removal is repeated.
remove_files() {
  local lifetime=$1 name=${2-} row
  local -a files others=() claims=()
  [[ -n $deployment && ($lifetime != service || -n $name) ]] || die "$failed" "remove_files requires a name"
  for row in "${!lifetime_of[@]}"; do
    [[ ${lifetime_of[$row]} == "$lifetime" ]] || continue
    list_files files "$row" "$deployment" "$name"
    case $row in
      claim | agent_claim) claims+=("${files[@]}") ;;
      *) others+=("${files[@]}") ;;
    esac
  done
  { rm -rf -- "${others[@]}" && rm -f -- "${claims[@]}"; } ||
    die "$failed" "cannot delete the files of ${name:-$deployment} (see the error above)"
}

# move_files OLD_NAME: gives this deployment the files that a removal or a retirement of OLD_NAME would delete, in place
# of its own. The records must have been moved before. Exits on failure, and can be repeated.
move_files() {
  local old_name=$1 row parent file name
  local -a files
  for row in "${deployment_rows[@]}"; do
    [[ ${lifetime_of[$row]} =~ ^(service|deployment|agent)$ && ${layout[$row]} != "${layout[records]}"/* ]] || continue
    parent=${layout[$row]%%<deployment>*}
    list_files files "$row" "$old_name"
    for file in "${files[@]}"; do
      name=${file#"$parent"}
      name=${name%%/*} # the first component with the old name, which takes everything below it along
      move_entry "$parent$name" "$parent$deployment${name#"$old_name"}"
    done
  done
  redirect_links "$old_name"
}

# move_entry FROM TO: does nothing if FROM has been moved already.
move_entry() {
  [[ -e $1 || -L $1 ]] || return 0
  { rm -rf -- "$2" && mv -T -- "$1" "$2"; } || die "$failed" "cannot move $1 to $2"
}

# redirect_links OLD_NAME: points the links to the releases of OLD_NAME to those of this deployment.
redirect_links() {
  local old=${layout[releases]/<deployment>/$1} row file target
  local -a files
  for row in "${deployment_rows[@]}"; do
    [[ ${lifetime_of[$row]} =~ ^(service|deployment)$ ]] || continue
    list_files files "$row" "$deployment"
    for file in "${files[@]}"; do
      if [[ -L $file ]] && target=$(readlink -- "$file") && [[ $target == "$old"/* ]]; then
        replace_link "${path_of[releases]}${target#"$old"}" "$file" || die "$failed" "cannot change the link $file"
      fi
    done
  done
}
