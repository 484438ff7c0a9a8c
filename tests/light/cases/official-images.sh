# The guards and the backups of the official images, with fakes of those that run the real PostgreSQL and MariaDB. The
# commands are those of docs/how-to/official-images.md and docs/how-to/leave.md.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this test needs Debian 13"

# The mirror and herd.lock also have the base image under the names of the official ones.
mirror() {
  local registry=docker/registry/v2 name
  mkdir -p "$WORK/mirror/data/$registry/repositories/library"
  ln -sfn "$base/registry/data/$registry/blobs" "$WORK/mirror/data/$registry/blobs"
  for name in debian postgres mariadb; do
    cp -aT "$base/registry/data/$registry/repositories/library/debian" \
      "$WORK/mirror/data/$registry/repositories/library/$name"
  done
  echo "$WORK/mirror"
}
pin_official_images() {
  jq 'first(.bases[]) as $digest | first(.verdicts[]) as $verdict
    | reduce (["postgres", "17"], ["mariadb", "11.8"]) as [$name, $tag] (.;
      .bases["docker.io/library/\($name):\($tag)"] = $digest
      | .verdicts["docker.io/library/\($name)@\($digest)"] = $verdict)' "$base/herd.lock"
}

require docker-registry skopeo debootstrap
cp -r "$light/cases/official-images/project" "$source"
cp "$light/cases/official-images/cluster.herd" "$source/"
prepare_base
pin_official_images >"$source/herd.lock"
use_cached_project
start_light_hosts ops100
for name in db root maria backup; do echo "old-$name" >"$home/$name"; done
on workstation git init --quiet

run_job() { expect 0 workstation herdc run "$@"; }
# Each logs in over the network with the present value of its secret, as a client does.
in_db() { # STATEMENTS [DATABASE]
  on ops100 docker exec --env "PGPASSWORD=$(<"$home/db")" db \
    psql --host=db --username=app -Atq --command="$1" "${2:-app}"
}
in_maria() { # STATEMENTS
  on ops100 docker exec maria mariadb --host=maria --user=app "--password=$(<"$home/maria")" -BN --execute="$1" app
}
assert_notes() { assert_equal "the rows of $1" precious "$("in_$1" 'SELECT note FROM notes')"; } # SERVICE

deploy
commit first
for service in db maria; do
  "in_$service" "CREATE TABLE notes (note text); INSERT INTO notes VALUES ('precious')"
done

sections passwords versions failed-restore backups conversion leaving
