#!/usr/bin/env bats
# The rules of scripts/ancestry.sh, with real repositories. cli/deploy/ancestry tests how herdc calls it.

program=$BATS_TEST_DIRNAME/../../runtime/scripts/ancestry.sh
export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_NAME=test GIT_COMMITTER_NAME=test EMAIL=test@example.com

# commit CLONE FILE TEXT: the subject is TEXT too.
commit() { echo "$3" >"$1/$2" && git -C "$1" add --all && git -C "$1" commit --quiet --message "$3" "${@:4}"; }

# check CLONE [OPTION…]: the files in app/ are the inputs.
check() {
  rm -rf call && mkdir call && cp -r hosts call/deployed
  (cd "$1" && find app -type f) >call/inputs
  BASH_ENV=$BATS_TEST_DIRNAME/tracing.bash run bash "$program" call --override=--replace= "${@:2}" -- git -C "$1"
  echo "$output"
}

deploy() { check "$@" && ((status == 0)) && cp call/revision hosts/ops1; }
refused() { check "$@" && ((status == 1)) && [[ $output == *'this checkout lacks commit'* && ! -e call/revision ]]; }
deployed_id() { sed -n 's/^id //p' hosts/ops1; }

# Both clones have the first commit.
setup() {
  cd "$BATS_TEST_TMPDIR" || return
  mkdir -p hosts alice/app
  git init --quiet alice
  echo unused >alice/app/extra
  commit alice app/code first
  git clone --quiet alice bob
}

@test "a refusal names commits that the clone has never fetched, and its override names one deployment" {
  commit alice app/code second
  deploy alice
  refused bob
  [[ $output == *"by $(id -un)@"*' second'*"--replace=$(deployed_id)"* && $output != *' first'* ]]

  lease=$(deployed_id)
  commit alice app/code third
  deploy alice
  refused bob --replace="$lease"
  cp hosts/ops1 hosts/down
  deploy bob --replace="$(deployed_id)"
  deploy bob # the host that was down still has the replaced revision
}

@test "the verdict alone is the same, and describes no checkout" {
  commit alice app/code second
  deploy alice
  refused bob --verdict-only
  commit alice app/code third
  check alice --verdict-only
  [[ $status == 0 && -z $output && ! -e call/revision ]]
}

@test "only a branch that had the commit may rewrite it, and it may not go back" {
  commit alice app/code second
  deploy alice
  commit alice app/code amended --amend
  git clone --quiet alice copy
  refused copy
  deploy alice
  git -C alice reset --quiet --hard HEAD~
  refused alice
  deploy alice --no-check
}

@test "another branch of the clone that has deployed is refused, also after a rebase" {
  git -C alice switch --quiet --create older
  commit alice app/extra feature
  git -C alice switch --quiet --create upstream HEAD~
  commit alice app/new upstream
  git -C alice switch --quiet --create rotated HEAD~
  commit alice app/code rotation
  deploy alice
  git -C alice switch --quiet older
  refused alice
  git -C alice switch --quiet --detach
  refused alice

  git -C alice rebase --quiet upstream rotated
  git -C alice switch --quiet older
  refused alice
  git -C alice switch --quiet rotated
  deploy alice
  git -C alice switch --quiet older
  refused alice
}

@test "changes that are committed after their deployment belong to that commit" {
  git -C alice branch older
  echo second >alice/app/code
  deploy alice
  commit alice app/code second
  check alice
  ((status == 0))

  git -C alice switch --quiet older
  refused alice
  commit alice app/extra own
  refused alice
  [[ $output == *'would be undone:'*' second'* ]]
  git -C bob fetch --quiet
  refused bob

  git -C alice switch --quiet -
  commit alice app/code amended --amend
  deploy alice
}

@test "a squash has the deployed inputs, including uncommitted ones" {
  commit alice app/code second
  echo new | tee alice/app/new bob/app/new alice/notes
  deploy alice
  commit bob README unrelated
  refused bob
  commit bob app/code second
  commit bob app/code later
  deploy bob
  [[ $output != *warning* ]]
}

@test "the inputs from before a revert do not admit the reverted commit" {
  commit alice app/code broken
  git clone --quiet alice outdated
  commit alice app/code first
  deploy alice
  deploy bob # it changes nothing
  refused outdated
}

@test "a deleted file is a change of the inputs" {
  rm alice/app/extra
  commit alice README deletion
  deploy alice
  refused bob
}

@test "undoing the uncommitted changes of another clone is a warning" {
  echo draft >alice/app/code
  deploy alice
  echo edited >alice/app/code
  deploy alice
  [[ $output != *warning* ]]
  deploy bob
  [[ $output == 'warning: this checkout may undo uncommitted changes'* ]]
}

@test "a shallow clone gets its own advice" {
  deploy alice
  commit alice app/code second
  git clone --quiet --depth=1 "file://$PWD/alice" shallow
  refused shallow
  [[ $output == *--unshallow* ]]
}

@test "an evicted host cannot vouch for an outdated checkout" {
  deploy bob
  sed 's/^id .*/id ffffffffffff\nreplaces .*/' hosts/ops1 >forged
  commit alice app/code eviction
  deploy alice
  mv forged hosts/evicted
  refused bob
}

@test "the deployed files are found in the commit that has them" {
  deploy alice
  check bob --find-commit
  [[ $output == "$(git -C bob rev-parse HEAD)" && ! -e call/revision ]]

  echo edited >alice/app/code
  deploy alice
  check alice --find-commit
  [[ $status == 0 && -z $output ]]
  commit alice app/code edited
  commit alice app/code later
  check alice --find-commit
  [[ $output == "$(git -C alice rev-parse HEAD~)" ]]

  deploy alice --restores="$(git -C bob rev-parse HEAD)"
  check alice --find-commit
  [[ $status == 0 && -z $output ]]
}
