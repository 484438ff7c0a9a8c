#!/bin/bash
# Checks that a checkout descends from the deployment that it replaces, and describes the checkout for the next check.
#
#   ancestry.sh DIRECTORY [OPTION...] -- GIT...
#
# GIT is the command that runs git at the top of the checkout, or `false` if there is no repository. DIRECTORY has:
#
#   deployed/*  the revisions that the hosts have reported, which may contain anything
#   inputs      the files that are deployed, one on each line, relative to the top
#   revision    the result, which the hosts should store; missing if neither side has a commit
#
#   --replace=ID,...   Pass although the checkout lacks these deployments
#   --no-check         Pass in any case
#   --restores=COMMIT  The commit that a rollback deploys; empty if its version has none
#   --override=TEXT    How the user spells --replace, up to the ID
#   --dry-run          Write nothing to the repository
#   --verdict-only     Only refuse or pass, without the commits, the warnings and the result
#   --find-commit      Only print the commit that has the deployed files, if this clone has one
#
# Prints the commits for the plan, and warnings on the standard error. A refusal goes there too, with exit status 1.
# docs/reference/deployment.md#ancestry has the rules. A revision has these lines:
#
#   id ID               random; always the first line
#   by TEXT             the user, the machine and the time
#   clone ID            identifies the working tree, whose own uncommitted changes cause no warning
#   commit COMMIT       the HEAD of the checkout
#   running COMMIT      the same, except after a rollback
#   inputs DIGEST       of the `path` files in the working tree
#   modified yes        if those files differ from the commit
#   since SECONDS       the time of the oldest commit in `log`
#   replaces ID         for each earlier deployment; unlike a serial number, an evicted host cannot guess a later ID
#   log COMMIT SUBJECT  for the last commits, which another clone may not have fetched
#   path PATH           for each input; always the last lines
#
# This is a program, not a module: herdc and the playbook run it on the deploying machine, which may have Bash 3.2.
set -euo pipefail
shopt -s nullglob
export LC_ALL=C

readonly kept_commits=100 kept_ids=200 shown_commits=20
readonly commit_pattern='[0-9a-f]{40,64}' id_pattern='[0-9a-f]{12}'

directory=$(CDPATH='' cd -- "$1" && pwd)
git_command=()
replaced_ids='' override_text='' is_checked=yes is_preview='' is_verdict_only='' action=check_ancestry
head_commit='' # empty without git, and before the first commit
new_commit=''  # the one that will run
clone_id=''

run_git() { "${git_command[@]}" "$@"; }
print_log() { run_git log --no-show-signature --format='%H %<(100,trunc)%s' "$@" -- | sed 's/ *$//'; }
print_random_id() { od -An -N6 -tx1 /dev/urandom | tr -d ' \n'; }
paths_to_lines() { tr '\0\n' '\n?'; }

# values_of REVISION KEY [PATTERN]: prints the values of the lines with that key.
values_of() { sed -nE "s/^$2 (${3:-.*})\$/\\1/p" "$1"; }

# value_of REVISION KEY [PATTERN]: prints the first of them, without starting a program. It skips the `path` lines at
# the end, of which there may be thousands.
value_of() {
  local line pattern="^$2 (${3:-.*})\$"
  while IFS= read -r line || [[ -n $line ]]; do
    [[ $line != 'path '* ]] || return 0
    if [[ $line == "$2 "* && $line =~ $pattern ]]; then
      printf '%s\n' "${BASH_REMATCH[1]}"
      return
    fi
  done <"$1"
}

# --- The inputs ---

# digest_entries PATHS: reads lines "MODE OBJECT<tab>PATH", and prints the digest of those that the file PATHS lists.
digest_entries() {
  awk 'FILENAME == ARGV[1] { wanted[$0]; next } substr($0, index($0, "\t") + 1) in wanted' "$1" - |
    sort |
    run_git hash-object --stdin
}

# digest_commit COMMIT PATHS
digest_commit() { run_git ls-tree -r -z "$1" | paths_to_lines | sed -E 's/ [a-z]+ / /' | digest_entries "$2"; }

# select_files PATHS: prints those of the files that git does not ignore. A submodule includes the files in it.
select_files() {
  run_git ls-files -z --cached --others --exclude-standard | paths_to_lines | awk '
    FILENAME == ARGV[1] { do wanted[$0]; while (sub("/[^/]*$", "")); next }
    $0 in wanted' "$1" -
}

# digest_working_tree PATHS: prints the digest that a commit of all changes would have. It writes no object.
digest_working_tree() (
  local index
  index=$(run_git rev-parse --absolute-git-dir)/index
  export GIT_INDEX_FILE=$directory/index
  cp -p -- "$index" "$GIT_INDEX_FILE" || exit
  select_files "$1" |
    tr '\n' '\0' |
    run_git -c core.safecrlf=false update-index --no-split-index --add --remove --replace --info-only -z --stdin ||
    exit
  run_git ls-files --stage -z | paths_to_lines | sed $'s/ [0-3]\t/\t/' | digest_entries "$1"
)

# Prints the files that the last commits have deleted. They count as inputs, because a build context may have had them.
print_deleted_files() {
  run_git rev-list --max-count="$kept_commits" HEAD -- |
    run_git diff-tree --stdin -r -z --no-commit-id --name-only --diff-filter=D |
    paths_to_lines
}

# --- Comparing the checkout with a revision ---

has_commit() { [[ -n $1 ]] && run_git cat-file -e "$1^{commit}" 2>/dev/null; }
is_ancestor() { run_git merge-base --is-ancestor "$1" "$2" 2>/dev/null; }
is_from_this_clone() { [[ -n $clone_id && $(value_of "$1" clone) == "$clone_id" ]]; }

# print_known_commits REVISION: prints those of its commits that this clone has.
print_known_commits() {
  values_of "$1" log "$commit_pattern( .*)?" |
    cut -d ' ' -f 1 |
    run_git cat-file --batch-check |
    awk '$2 == "commit" { print $1 }'
}

# is_going_back REVISION: tests whether HEAD is an ancestor of its commit, and not that commit itself.
is_going_back() {
  local commit
  commit=$(print_deployed_commit "$1")
  [[ -n $head_commit && $head_commit != "$commit" ]] || return 1
  grep -q "^log $head_commit" "$1" || is_ancestor HEAD "$commit"
}

# working_tree_has_inputs REVISION
working_tree_has_inputs() {
  local wanted
  wanted=$(value_of "$1" inputs)
  [[ -n $wanted && $(digest_working_tree "$1.paths") == "$wanted" ]]
}

# print_candidates REVISION: prints the commits since the two histories have diverged. An earlier one with the same
# inputs would only show that the deployment was a revert.
print_candidates() {
  local known since
  known=$(print_known_commits "$1")
  since=$(value_of "$1" since '[0-9]+')
  if [[ -z $known ]]; then
    run_git rev-list --reverse --max-age="${since:-0}" HEAD --
    return
  fi
  # shellcheck disable=SC2086 # one word for each commit
  {
    run_git merge-base --all HEAD $known || true
    run_git rev-list --reverse HEAD --not $known --
  }
}

# select_commit_with_inputs REVISION COMMIT...: prints the first of the commits that has its inputs, or fails.
select_commit_with_inputs() {
  local revision=$1 wanted commit
  wanted=$(value_of "$revision" inputs)
  for commit in "${@:2}"; do
    if [[ -n $wanted && $(digest_commit "$commit" "$revision.paths") == "$wanted" ]]; then
      echo "$commit"
      return
    fi
  done
  return 1
}

# print_deployed_commit REVISION: prints its commit. If it had uncommitted changes that a branch has committed since,
# prints that later commit, because a checkout with only the earlier one would undo them.
print_deployed_commit() {
  local commit later=''
  commit=$(value_of "$1" commit "$commit_pattern")
  if [[ -n $(value_of "$1" modified) ]] && has_commit "$commit"; then
    later=$(run_git rev-list --reverse --ancestry-path --branches --remotes "^$commit" -- | sed -n "1,${kept_commits}p")
  fi
  # shellcheck disable=SC2086 # one word for each commit
  select_commit_with_inputs "$1" $later || echo "$commit"
}

# history_has_inputs REVISION
history_has_inputs() {
  # shellcheck disable=SC2046 # one word for each commit
  select_commit_with_inputs "$1" $(print_candidates "$1") >/dev/null || working_tree_has_inputs "$1"
}

# was_on_this_branch COMMIT: tests whether the reflog of the checked-out branch has the commit, as after an amend or a
# rebase. The reflog of HEAD would also have the commits of other branches.
was_on_this_branch() {
  local branch
  branch=$(run_git symbolic-ref --quiet HEAD) || return 1
  [[ $(run_git rev-list --walk-reflogs "$branch" --) == *"$1"* ]]
}

# descends_from REVISION
descends_from() {
  local commit
  commit=$(print_deployed_commit "$1")
  if [[ -z $commit ]] || is_ancestor "$commit" HEAD; then
    return 0
  elif [[ -z $head_commit ]]; then
    return 1
  elif was_on_this_branch "$commit" && ! is_going_back "$1"; then
    return 0
  fi
  history_has_inputs "$1"
}

# --- Messages ---

# list_commits PREFIX: formats the lines "COMMIT SUBJECT" of the standard input.
list_commits() {
  tr -d '\000-\011\013-\037\177' | awk -v prefix="$1" -v limit="$shown_commits" '
    NR <= limit { $1 = substr($1, 1, 12); print prefix substr($0, 1, 400) }
    END { if (NR > limit) print prefix "and earlier ones" }'
}

# print_missing_commits REVISION FROM TO: prints the commits of FROM, which is one of the revision, that TO lacks.
print_missing_commits() {
  local revision=$1 from=$2 to=$3
  if has_commit "$from"; then
    print_log "$to..$from"
    return
  fi
  run_git rev-list "$to" -- >"$directory/history"
  values_of "$revision" log | awk -v from="$from" '
    FILENAME == ARGV[1] { present[$0]; next }
    $1 == from { has_started = 1 }
    has_started && !($1 in present)' "$directory/history" -
}

print_author() { value_of "$1" by '[[:print:]]{1,200}'; }

# explain_refusal REVISION
explain_refusal() {
  local revision=$1 commit
  commit=$(print_deployed_commit "$revision")
  echo "this checkout lacks commit ${commit:0:12}, which was deployed by $(print_author "$revision")"
  if [[ -z $head_commit ]]; then
    echo "Git finds no commit here. Deploy from a clone in which \`git log\` works."
    return
  fi

  if [[ $(run_git rev-parse --is-shallow-repository) == true ]] && ! is_going_back "$revision"; then
    echo "This clone is shallow, so run \`git fetch --unshallow\` first."
    return
  fi
  echo "These commits would be undone:"
  print_missing_commits "$revision" "$commit" HEAD | list_commits '  '
  echo "Pull or merge them. To go back, run \`git revert\` or \`herdc rollback\` in a checkout that has them."
}

# show_commits REVISION
show_commits() {
  local revision=$1 running known
  running=$(value_of "$revision" running "$commit_pattern")
  [[ -n $running && -n $new_commit && $running != "$new_commit" ]] || return 0
  echo "Commit: ${running:0:12} -> ${new_commit:0:12}"
  has_commit "$new_commit" || return 0

  known=$running
  has_commit "$running" || known=$(print_known_commits "$revision")
  # shellcheck disable=SC2086 # one word for each commit
  print_log "$new_commit" --not $known | list_commits '  + '
  print_missing_commits "$revision" "$running" "$new_commit" | list_commits '  - '
}

# warn_about_edits REVISION
warn_about_edits() {
  [[ -n $head_commit && -n $(value_of "$1" modified) ]] || return 0
  if ! is_from_this_clone "$1" && ! history_has_inputs "$1"; then
    echo "warning: this checkout may undo uncommitted changes that were deployed by $(print_author "$1")" >&2
  fi
}

# --- Revisions ---

# Copies each distinct revision to revisions/ID. Ansible's terminal may have added carriage returns.
read_revisions() {
  local file id
  mkdir -- "$directory/revisions"
  touch -- "$directory"/{seen,replaced}
  for file in "$directory"/deployed/*; do
    tr -d '\r\0' <"$file" >"$directory/received"
    id=$(value_of "$directory/received" id "$id_pattern")
    [[ -n $id && ! -e $directory/revisions/$id ]] || continue
    file=$directory/revisions/$id
    mv -- "$directory/received" "$file"
    values_of "$file" path >"$file.paths"
    values_of "$file" replaces "$id_pattern" >>"$directory/replaced"
    echo "$id" >>"$directory/seen"
  done
}

# There are several only if deployments have reached separate hosts.
print_latest_ids() {
  awk 'FILENAME == ARGV[1] { replaced[$0]; next } !($0 in replaced)' "$directory"/{replaced,seen}
}

# Sets `clone_id`. The path is a part of it, so that a copy of the directory is another clone.
identify_clone() {
  local file
  file=$(run_git rev-parse --absolute-git-dir)/herdc-clone
  if [[ ! -e $file && ! -L $file && -w ${file%/*} && -z $is_preview ]]; then
    print_random_id >"$file"
  fi
  if [[ -f $file && -r $file ]]; then
    clone_id=$(cat -- "$file" - <<<"$file" | run_git hash-object --stdin)
  fi
}

# Prints the lines of a revision that depend only on the checkout.
describe_checkout() {
  local paths=$directory/paths digest
  [[ -n $head_commit ]] || return 0
  printf '%s\n' "clone $clone_id" "commit $head_commit" "running $new_commit"
  run_git rev-list --max-count="$kept_commits" --timestamp HEAD -- | awk '{ time = $1 } END { print "since", time }'
  print_log --max-count="$kept_commits" HEAD | sed 's/^/log /'

  select_files "$directory/inputs" >"$paths"
  [[ -s $paths ]] || return 0 # git ignores the project, so any commit would match
  print_deleted_files >>"$paths"
  digest=$(digest_working_tree "$paths")
  echo "inputs $digest"
  if [[ $digest != "$(digest_commit HEAD "$paths")" ]]; then
    echo 'modified yes'
  fi
  sort -u "$paths" | sed 's/^/path /'
}

# can_keep REVISION: tests whether it describes this deployment too. An ancestor with the same inputs must not replace
# it, because the commits in between would then pass.
can_keep() {
  [[ -f $1 ]] || return 1
  if [[ $new_commit == "$head_commit" && -z $replaced_ids ]] && is_going_back "$1"; then
    working_tree_has_inputs "$1"
  else
    [[ $(grep -avE '^(id|by|replaces) ' "$1") == "$(<"$directory/checkout")" ]]
  fi
}

# print_revision LATEST_IDS
print_revision() {
  local latest=$directory/revisions/$1
  describe_checkout >"$directory/checkout"
  if can_keep "$latest"; then
    cat -- "$latest"
    return
  fi
  echo "id $(print_random_id)"
  echo "by $(id -un 2>/dev/null || true)@$(uname -n) at $(date -u '+%Y-%m-%d %H:%M:%S UTC')"
  awk -v limit="$kept_ids" '!seen[$0]++ && ++count <= limit { print "replaces", $0 }' "$directory"/{seen,replaced}
  cat -- "$directory/checkout"
}

# require_descent ID...: exits unless the checkout descends from each of these revisions, or the user has named it.
require_descent() {
  local id lacking='' is_refused=''
  for id in "$@"; do
    descends_from "$directory/revisions/$id" && continue
    lacking+=${lacking:+,}$id
    if [[ ,$replaced_ids, != *,"$id",* ]]; then
      explain_refusal "$directory/revisions/$id" >&2
      is_refused=yes
    fi
  done
  if [[ -n $is_refused ]]; then
    echo "To replace that deployment anyway, pass \`$override_text$lacking\`." >&2
    exit 1
  fi
}

read_arguments() {
  local restored=HEAD
  while [[ $1 != -- ]]; do
    case $1 in
      --replace=*) replaced_ids=${1#*=} ;;
      --override=*) override_text=${1#*=} ;;
      --restores=*) restored=${1#*=} ;;
      --no-check) is_checked='' ;;
      --dry-run) is_preview=yes ;;
      --verdict-only) is_verdict_only=yes ;;
      --find-commit) action=find_commit ;;
    esac
    shift
  done
  git_command=("${@:2}")

  head_commit=$(run_git rev-parse --verify --quiet 'HEAD^{commit}') || true
  if [[ $restored == HEAD ]]; then
    new_commit=$head_commit
  elif [[ $restored =~ ^$commit_pattern$ ]]; then
    new_commit=$restored
  fi
}

check_ancestry() {
  local latest id
  read_revisions
  latest=$(print_latest_ids)
  [[ -n $head_commit$latest ]] || return 0
  if [[ -n $is_checked ]]; then
    # shellcheck disable=SC2086 # one word for each ID
    require_descent $latest
  fi
  [[ -z $is_verdict_only ]] || return 0

  if [[ -n $head_commit ]]; then
    identify_clone
  fi
  for id in $latest; do
    show_commits "$directory/revisions/$id"
    warn_about_edits "$directory/revisions/$id"
  done
  print_revision "$latest" >"$directory/revision"
}

find_commit() {
  local revision commit
  read_revisions
  revision=$directory/revisions/$(print_latest_ids)
  [[ -f $revision ]] || return 0
  commit=$(value_of "$revision" commit "$commit_pattern")
  # After a rollback, the inputs are not those that run.
  [[ $commit == "$(value_of "$revision" running)" ]] || return 0
  has_commit "$commit" || commit=''
  # shellcheck disable=SC2046,SC2086 # one word for each commit
  select_commit_with_inputs "$revision" $commit $(print_candidates "$revision") || true
}

read_arguments "${@:2}"
"$action"
