# shellcheck shell=bash disable=SC2154  # $integration and $limits come from sandbox.sh and builders.sh
# One function per row of the table in docs/concepts/dockerfile-only.md. Each leaves the image pet:1 in the engine. Most
# start from app:1, the recorded build of app.Dockerfile.

patch='echo patched >/srv/app.txt'

run_box() { quietly docker run --network none --name box "$@"; }
commit() {
  quietly docker commit "$@" box pet:1
  quietly docker rm --force box
}
run_and_patch() {
  run_box --detach "$@"
  quietly docker exec box sh -c "$patch"
}
export_patched() {
  run_box app:1 sh -c "$patch"
  quietly docker export --output "$WORK/flat.tar" box
  quietly docker rm box
}

# --- docker commit ---

pet_interactive() { run_box --interactive app:1 bash -i <<<"$patch" && commit; }
pet_terminal() { run_and_patch --interactive --tty app:1 /bin/sh && commit; }
pet_exec() { run_and_patch app:1 && commit; }
pet_idle() { run_and_patch app:1 sleep infinity && commit; }
pet_one_command() { run_box app:1 /bin/sh -c "$patch" && commit; }
pet_deletion() { run_box app:1 rm /version && commit; }
pet_entrypoint() { run_and_patch --interactive --entrypoint /bin/cat app:1 && commit; }
pet_copy() {
  quietly docker create --name box app:1
  quietly docker cp "$WORK/context/conf/a.conf" box:/srv/app.txt
  commit
}
pet_settings() { quietly docker create --name box app:1 && commit --change 'ENV DEBUG=1'; }
pet_message() { run_and_patch app:1 && commit --message buildkit.dockerfile.v0 --author kaniko; }
pet_labels() {
  run_box tiny:1 sh -c "echo 1.0 >/version; mkdir /srv; $patch"
  commit --change 'LABEL org.herdc.built-for=pets org.opencontainers.image.vendor=Example'
}
pet_by_id() { run_and_patch "$(docker image inspect --format '{{.Id}}' app:1)" /bin/sh -c 'sleep 600' && commit; }

# --- A Dockerfile on top of a pet ---

pet_buried_shell() { pet_interactive && build_from classic pet:1 'FROM pet:1' 'RUN echo 1.1 >/version'; }
pet_buried_exec() { pet_exec && build_from buildkit pet:1 'FROM pet:1' 'COPY conf /etc/'; }
pet_buried_command() { pet_one_command && build_from classic pet:1 'FROM pet:1' 'LABEL reviewed=yes'; }
pet_buried_import() { pet_import && build_from buildkit pet:1 'FROM pet:1' 'RUN echo 1.1 >/version'; }
pet_copied_root() { pet_exec && build_from buildkit pet:1 'FROM scratch' 'COPY --from=pet:1 / /'; }
pet_added_root() {
  export_patched
  mv "$WORK/flat.tar" "$WORK/context"
  build_from classic pet:1 'FROM scratch' 'ADD flat.tar /'
  rm "$WORK/context/flat.tar"
}
pet_other_base() {
  run_box tiny:1 /bin/sh -c 'echo backdoor >/bin/helper' && commit
  build_from classic pet:1 'FROM pet:1' "$(tail -n +2 "$integration/images/pets/app.Dockerfile")"
}

# --- docker import ---

pet_import() { export_patched && quietly docker import - pet:1 <"$WORK/flat.tar"; }
pet_import_directory() {
  tar -C "$WORK/rootfs" -czf "$WORK/flat.tar.gz" .
  quietly docker import --change 'CMD ["/bin/sleep", "600"]' "$WORK/flat.tar.gz" pet:1
}
pet_import_message() { export_patched && quietly docker import --message release "$WORK/flat.tar" pet:1; }
pet_import_vendor() { export_patched && quietly docker import --change 'LABEL vendor=Example' "$WORK/flat.tar" pet:1; }

# --- buildah ---

buildah_from() { quietly buildah from "${limits[@]}" --name box "$1"; }
buildah_run() { quietly buildah run --network host "$@"; }
buildah_patch() { buildah_from docker-daemon:app:1 && buildah_run box /bin/sh -c "$patch"; }
buildah_commit() { quietly buildah commit --rm "$@" box docker-daemon:pet:1; }

pet_buildah() { buildah_patch && buildah_commit; }
pet_buildah_mount() {
  buildah_from docker-daemon:app:1
  echo patched >"$(buildah mount box)/srv/app.txt"
  buildah_commit --format docker
}
pet_buildah_squash() { buildah_patch && buildah_commit --squash; }
pet_buildah_scratch() { buildah_from scratch && quietly buildah add box "$WORK/rootfs" / && buildah_commit; }
pet_buildah_no_history() { buildah_patch && buildah_commit --omit-history; }
pet_buildah_created_by() {
  buildah_patch
  quietly buildah config --created-by '/bin/sh -c make install' box
  buildah_commit
}

# --- Forgeries of the Dockerfile's own history ---

# replay COMMAND: commits COMMAND under the history entry of the RUN instruction, and builds the rest normally.
replay() {
  buildah_from docker-daemon:tiny:1
  buildah_run box /bin/bash -i <<<"$1"
  quietly buildah config --created-by '/bin/sh -c echo 1.0 >/version' box
  buildah_commit
  build_from classic pet:1 'FROM pet:1' "$(tail -n +3 "$integration/images/pets/app.Dockerfile")"
}
pet_replay() { replay 'echo 6.6 >/version'; }
pet_replay_clean() { replay 'echo 6.6 >/version; unset HISTFILE'; }

# The command is that of the RUN instruction, but a file is added before the commit.
pet_same_command() {
  run_box tiny:1 /bin/sh -c 'echo 1.0 >/version'
  quietly docker cp "$WORK/context/app.txt" box:/bin/helper
  commit
  build_from classic pet:1 'FROM pet:1' "$(tail -n +3 "$integration/images/pets/app.Dockerfile")"
}
pet_other_context() {
  mkdir "$WORK/other"
  echo patched >"$WORK/other/app.txt"
  build_classic pet:1 --file "$integration/images/pets/app.Dockerfile" "$WORK/other"
}

edit_archive() { # EDIT IMAGE
  quietly docker tag "$2" pet:1
  quietly docker save --output "$WORK/saved.tar" pet:1
  quietly "$integration/images/pets/edit_archive.py" "$1" "$WORK/saved.tar" "$WORK/edited.tar"
  quietly docker load --input "$WORK/edited.tar"
}
pet_replaced_layer() { edit_archive replace-layer app:1; }
pet_appended_layer() { edit_archive append-layer app:1; }
pet_dropped_history() { pet_exec && edit_archive drop-history pet:1; }
