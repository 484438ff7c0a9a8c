#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# Rebooting a host, and reinstalling its operating system.
load harness
load deploy

STAGING=$HERD_ROOT/var/tmp/herd-reinstall
REBOOTING=$HERD_ROOT/run/herd/shop.rebooting
ERASED='which would be erased; move it to a data disk, or delete it'

setup_file() {
  new_locked_host
  mkdir -p "$HERD_ROOT"/{tmp,var/{cache,log,tmp},run/systemd/system}
  write_file "$HERD_ROOT/etc/herd/os" 'debian 1234 shop 1'
  write_file "$HERD_ROOT/etc/resolv.conf"
  write_file "$HERD_ROOT/proc/cmdline" quiet
  write_file "$HERD_ROOT/proc/meminfo" 'MemTotal: 1048576 kB'
  write_file "$WORK/herd/install.sh" 'echo keep /dev/sdb'
  touch "$WORK"/{stateless,task-paths,kept-files}
  docker fake image app:1
  # Everything below /disk is on a file system of its own.
  stub stat '[[ $* == *%d* && ${*: -1} == */disk/* ]] && echo 0 || real stat "$@"'
  stub systemd-run
  stub kexec
  stub cpio 'cat >"$FAKE/initramfs" && cp herd/kept.tar "$FAKE/"'
  save_host installed
}

setup() { restore_host installed; }

# run_with_mount NAME PATH [OPTION]
run_with_mount() { docker run --detach --name="$1" --mount="type=bind,source=$HERD_ROOT$2,target=/m${3-}" app:1; }

@test "a reboot, after an upgrade that keeps Docker's packages held" {
  stub apt-mark '[[ $1 != showhold ]] || printf "%s\n" docker.io mesos runc'
  stub apt-get '[[ $1 != upgrade || ! -e $FAKE/broken ]]'
  touch "$FAKE/broken"
  deploy reboot --upgrade
  assert_status 1
  assert_equal $'apt-mark unhold docker.io runc\napt-mark hold docker.io runc' "$(calls 'apt-mark *hold *')"
  refute_called 'systemd-run *'

  rm "$FAKE/broken"
  deploy reboot --upgrade
  assert_called 'apt-mark hold docker.io runc'
  assert_called 'systemd-run * systemctl reboot'
  deploy rebooted '{}' ''
  assert_status 3
  assert_output 'the host has not rebooted yet'

  rm "$REBOOTING" "$LOCK"
  stub systemctl 'echo "7 herd-shop-ops.service start running"'
  deploy rebooted '{}' ''
  assert_status 3
  assert_output 'the services are starting'
  assert_file "$LOCK" $'mine {}\nshop::ID'
  stub systemctl 'echo "7 apt-daily.service start running"'
  deploy rebooted '{}' --reinstalled
  assert_status 0

  rmdir "$HERD_ROOT/run/systemd/system"
  deploy reboot
  assert_status 2
}

@test "data that is safe is no blocker" {
  local path
  for path in disk/db var/lib/herd/data/{lb,cache,own} srv/task srv/empty/lost+found; do
    write_file "$HERD_ROOT/$path/file"
  done
  write_file "$OWNER/volumes/db" "rows $HERD_ROOT/disk/db" "none $HERD_ROOT/srv/empty" "gone $HERD_ROOT/srv/gone"
  write_file "$OWNER/volumes/lb" "- $STATE/data/lb"
  write_file "$OWNER/volumes/cache" "pages $STATE/data/cache"
  write_file "$WORK/stateless" cache
  write_file "$WORK/task-paths" "$HERD_ROOT/etc/hosts"
  run_with_mount monitor /etc
  run_with_mount own /var/lib/herd/data/own
  run_with_mount mesos-1 /srv/task
  docker volume create empty
  write_file "$HERD_ROOT/proc/mdstat" 'md0 : active raid1' '  9 blocks [2/2] [UU]' 'md1 : active' '  9 [2/1] [U_]'
  deploy check_reinstall
  assert_report os ops1 '"summary":"debian","image":"1234","drift":["the RAID array md1 is degraded"]'
}

# install_with GRUB_ARGS: writes the file of the installer, with its own code.
install_with() {
  local code
  code=$(sed -n '/^install_grub() {/{n;s/ |$//p}' "$repository/runtime/installer/install.sh")
  write_file "$HERD_ROOT/etc/default/grub.d/herd.cfg" "$(grub_args=$1 sh -c "$code")"
}

boot_with() { sed -i "s/^/$1 /" "$HERD_ROOT/proc/cmdline"; }

check_settings() { # CHANGE [DRIFT]
  local keys=$HERD_ROOT/root/.ssh/authorized_keys
  write_file "$keys" '# ssh-rsa AAAAcomment' "no-pty $(grep -o 'ssh-ed25519 [^ ]*' "$WORK/herd/settings.sh") renamed"
  write_file "$HERD_ROOT/proc/cmdline" 'ro console=ttyS0,115200n8 "acpi_osi=Windows 2009"'
  write_file "$FAKE/mounts" "$HERD_ROOT/"
  install_with "'console=ttyS0,115200n8' 'acpi_osi=Windows 2009'"
  eval "$1"
  deploy probe '' '' R
  if [[ -n ${2-} ]]; then
    assert_report_has os ops1 "$2"
  else
    assert_report os ops1 '"summary":"debian","image":"1234"'
  fi
}

@test "the settings that only an installation applies are compared" {
  local compiled=$repository/tests/golden/pxe/boot/expected/boot/pxe/install/db/settings.sh
  sed s/db20/ops1/ "$compiled" >"$WORK/herd/settings.sh"
  write_file "$HERD_ROOT/etc/passwd" root:x:0:0::/root:/bin/bash
  each_row check_settings <<'END'
    :                                        |
    rm "$keys"                               | is missing; add it to /root/.ssh/authorized_keys
    echo ssh-rsa AAAAformerworker >>"$keys"  | the SSH key ...formerworker is not in `ssh_keys`
    sed -i '2s/AAAA/AAAAthehiddenkey &/' "$keys" | the SSH key ...thehiddenkey is not in `ssh_keys`
    : >"$FAKE/mounts"                        | no disk is mounted at /;
    sed -i s/2009/7/ "$HERD_ROOT"/proc/cmd*  | the kernel lacks the argument acpi_osi=Windows 2009
    install_with "'a=b c'"; boot_with '"a=b c"' | the kernel has the argument a=b c, which is not in `kernel_args`
    install_with "'nosmt'"                   |
    boot_with quiet                          |
    rm "$HERD_ROOT"/etc/default/grub.d/*     |
END
}

@test "each kind of blocker is reported once" {
  local path expected=''
  for path in srv/{db,bound,device,app} var/lib/herd/data/state var/lib/mesos/volumes/roles/r/v \
    var/lib/docker/volumes/named/_data; do
    write_file "$HERD_ROOT/$path/file"
  done
  write_file "$STATE/owners/blog/history" 'blog ops1 blog::2'
  write_file "$OWNER/volumes/db" "rows $HERD_ROOT/srv/db" "state $STATE/data/state"
  docker volume create --opt=device="$HERD_ROOT/srv/device" mapped
  docker volume create named
  run_with_mount db /srv/db
  run_with_mount stranger /srv/bound ,readonly
  write_file "$WORK/task-paths" "$HERD_ROOT/srv/app"
  write_file "$WORK/herd/install.sh" 'echo create /dev/sdb'
  stub lsblk 'printf "%s\n" "" "[SWAP]" "$HERD_ROOT/var" /mnt/old'

  deploy check_reinstall
  printf -v expected "\"%s has data in $HERD_ROOT/%s, $ERASED\"," \
    'volume rows of db' srv/db \
    'volume state of db' var/lib/herd/data/state \
    'the Docker volume mapped' srv/device \
    'the Docker volume named' var/lib/docker/volumes/named/_data \
    'the container stranger' srv/bound \
    'an app or a job' srv/app \
    'an app or a job' var/lib/mesos/volumes/roles/r/v
  expected="\"it also belongs to blog, which would not be deployed again\",$expected"
  expected+='"/dev/sdb would be erased, but is mounted at /mnt/old; copy its data elsewhere, and unmount it"'
  assert_report_has os ops1 "\"notes\":[$expected]"

  deploy reinstall
  assert_status 1
  assert_output 'it also belongs to blog'
  refute_called 'kexec *'
}

@test "whatever cannot be checked is a blocker" {
  fail_docker 'volume ls *'
  write_file "$WORK/herd/install.sh" 'echo "no disk was changed: $herd_host has no disk" >&2; exit 1'
  rmdir "$HERD_ROOT/var/cache" # a missing system directory does not hide the data
  write_file "$OWNER/volumes/db" "rows $HERD_ROOT/etc"
  deploy check_reinstall
  assert_output '"volume rows of db has data' '"Docker is not responding, so its volumes cannot be checked"' \
    '"ops1 has no disk"'
}

@test "an image is downloaded and verified, and the installer starts with the files that are kept" {
  write_file "$STATE/data/boot/files.1/vmlinuz" image
  (cd "$STATE/data/boot/files.1" && sha256sum vmlinuz >SHA256SUMS)
  write_file "$STATE/data/other/SHA256SUMS" '# private'
  ln -s ../other "$STATE/data/boot/link"
  for target in ../other link; do
    ln -sfn "$target" "$STATE/data/boot/current"
    deploy read_os boot
    assert_equal 1 "$status$stdout"
  done
  ln -sfn files.1 "$STATE/data/boot/current"
  deploy read_os boot
  write_file "$WORK/SHA256SUMS" "$stdout"
  rm -r "$STATE/data"
  stub curl 'echo forged | tee vmlinuz initrd.img >root.tar.zst'
  deploy fetch_os http://boot
  assert_status 1
  refute_file "$STAGING"
  stub curl 'echo image | tee vmlinuz initrd.img >root.tar.zst'
  deploy fetch_os http://boot
  assert_status 0
  assert_output 'herd:bytes 18'

  docker run --detach --name=web app:1 >"$OWNER/services/web"
  docker run --detach --name=stranger app:1
  write_file "$HERD_ROOT/etc/ssh/ssh_host_key"
  write_file "$HERD_ROOT/etc/keys/real"
  ln -s keys/real "$HERD_ROOT/etc/link"
  write_file "$WORK/kept-files" "$HERD_ROOT"/etc/{link,missing}
  write_file "$STATE/jobs/once/definition"
  touch "$STATE/jobs/once/result"
  save_host fetched

  write_file "$HERD_ROOT/proc/meminfo" 'MemTotal: 300000 kB'
  deploy reinstall
  assert_status 1
  assert_output 'the installer needs 400 MiB of memory' 'nothing was erased'
  assert_equal 'kexec --kexec-syscall-auto --unload' "$(calls 'kexec *')"
  assert_containers web:running:no:app:1 stranger:running:no:app:1

  restore_host fetched
  deploy reinstall
  assert_status 0
  assert_called 'kexec * --load vmlinuz * --command-line=quiet boot=herd * herd_host=ops1'
  refute_called 'kexec * --unload'
  assert_called 'systemd-run * systemctl kexec'
  assert_containers stranger:running:no:app:1
  assert_equal "$(printf '%s\n' \
    etc/{keys/real,link,ssh/ssh_host_key} var/lib/herd/{jobs/once/result,owners/shop/{history,services/web}})" \
    "$(tar --list --file "$FAKE/kept.tar" | grep -v '/$' | sort)"

  rm "$REBOOTING" # the installer has refused to run
  deploy rebooted '{}' --reinstalled
  assert_status 1
  assert_output 'the previous system is running again'
}
