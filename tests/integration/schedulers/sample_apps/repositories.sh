#!/usr/bin/env bash
# Usage: repositories.sh APP PACKAGES PUBLIC_KEY
# Makes this virtual host the git server of the sample web app. It creates the user `git`, who accepts PUBLIC_KEY, a
# repository with the application in the directory APP and two branches, and one with a private gem. PACKAGES is the
# root directory of Debian's ruby-rack and ruby-webrick.
set -euo pipefail
app=$1 gems=$2/usr/share/rubygems-integration/all

commit() { # DIRECTORY BRANCH: commits the files, and pushes them to the repository of the same name
  git init --quiet "$1"
  git -C "$1" add .
  git -C "$1" -c user.name=herd -c user.email=herd@example.com commit --quiet --message change
  git init --quiet --bare --initial-branch main "/srv/git/${1##*/}.git"
  git -C "$1" -c safe.directory='*' push --quiet "/srv/git/${1##*/}.git" "HEAD:refs/heads/$2"
}

add_gem() { # NAME DIRECTORY
  cp -r "$gems/gems/$1"-* "$2"
  cp "$gems/specifications/$1"-* "$2/$1.gemspec"
}

useradd --create-home --home-dir /srv/git --shell /usr/bin/git-shell --password '*' git
mkdir -p /srv/git/.ssh /tmp/web/vendor
cp "$3" /srv/git/.ssh/authorized_keys
add_gem webrick /tmp/webrick
commit /tmp/webrick main
add_gem rack /tmp/web/vendor/rack
cp "$app"/{Gemfile,config.ru} /tmp/web/
for branch in main production; do
  echo "$branch" >/tmp/web/BRANCH
  commit /tmp/web "$branch"
done
chown -R git /srv/git
