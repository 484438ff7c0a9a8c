#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The checks of the outcomes of a service.
load service

data=$HERD_ROOT/srv/data
process=$HERD_ROOT/proc/77

setup_file() {
  new_host
  add_images
  write_file "$HERD_ROOT/etc/token" hunter2
  deploy "--restart=always --mount=type=bind,source=$data,target=/data web:1" "
    secret_names=(token) secret_files=($HERD_ROOT/etc/token)
    directories() { directory $data 0:0 0750 volume=data; }
    declared_checks() { run_check archive 10 /bin/check 'the archive'; }"
  save_host deployed
}

setup() { restore_host deployed; }

# assert_check NAME SUBJECT MESSAGE [IS_FORECAST]: --status reports the check as text and as JSON. It has passed if
# MESSAGE is empty.
assert_check() {
  local line="{\"kind\":\"check\",\"resource\":\"web\"${4:+,\"is_forecast\":true}"
  line+=",\"name\":\"$1\"${2:+,\"subject\":\"$2\"}"
  web --status --json --checks
  assert_status 0
  if [[ -z $3 ]]; then
    assert_output "$line}"
    return
  fi
  assert_output "$line,\"failed\":true,\"summary\":\"$3"
  web --status
  assert_status 1
  assert_output "check $1 failed: $3"
  assert_untouched
}

check_command() { # CODE MESSAGE [IS_FORECAST]
  clear_docker_rules
  on_docker 'exec * /bin/check the archive' "$1"
  assert_check archive '' "$2" "${3-}"
  refute_output second
  ((${#output} < 2000))
}

@test "the first line of a failed check is its message" {
  each_row check_command <<'END'
    echo second; exit 0                        |
    echo; echo late; echo second; exit 1       | late
    echo 'warning: nearly full'; exit 1        | nearly full | yes
    echo broken >&2; exit 2                    | broken
    exit 3                                     | it exited with status 3, and printed nothing
    echo second; exit 124                      | it was killed, or has not finished within 10 s
    printf 'a\0\033[2J hunter2\n'; exit 1      | a^[[2J [secret]
    printf 'x%.0s' {1..100000}; exit 1         | xxxxx
END
}

@test "only a status runs the checks, and only in a running container" {
  local options
  for options in '' --dry-run '--dry-run --json' '--status --json'; do
    # shellcheck disable=SC2086 # the options are split on purpose
    web $options
    refute_called 'docker exec *'
    refute_called 'df *'
  done
  docker stop web
  web --status
  refute_called 'docker exec *'
  assert_called 'df *'
}

check_space() { # CODE_OF_DF MESSAGE [IS_FORECAST]
  stub df "$1"
  assert_check space "$data" "${2:+the disk of $data $2}" "${3-}"
}

@test "a volume is nearly full" {
  each_row check_space <<'END'
    echo 89 11 89 11 |
    echo 1 99 - -    |
    echo 90 10 1 99  | is 90% full | yes
    echo 100 0 1 99  | is 100% full
    echo 1 99 100 0  | uses 100% of its inodes
    return 124       | does not respond
END
}

check_mount() { # DIRECTORY MOUNT_OPTIONS FILE_SYSTEM_OPTIONS MESSAGE
  mkdir -p "$process/root" "$HERD_ROOT/srv/bare"
  ln -sfn "$HERD_ROOT/srv/$1" "$process/root/linked 1"
  write_file "$process/mountinfo" '1 0 0:9 / / rw - overlay overlay rw' \
    "2 1 8:1 /data /linked\\0401 $2 shared:1 - ext4 /dev/sda1 $3"
  assert_check mount "$data" "${4/DATA/$data}"
}

@test "a container has the directory that is on the host now" {
  docker fake set web pid=77
  each_row check_mount <<'END'
    data | rw,relatime | rw,errors=remount-ro |
    bare | rw          | rw                   | /data in the container is not DATA on the host
    data | rw          | ro                   | the disk of DATA is read-only
    data | rw          | rw,emergency_ro      | the disk of DATA is read-only
END

  write_file "$process/mountinfo" # the process has called chroot
  web --status
  assert_status 0
}

check_certificate() { # LIFETIME_DAYS AGE_DAYS MESSAGE
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days "$1" -subj /CN=site \
    -keyout /dev/null -out "$FAKE/site" 2>/dev/null
  echo "unset EPOCHSECONDS; EPOCHSECONDS=$((EPOCHSECONDS + $2 * 86400))" >>"$FAKE/stubs"
  HAPROXY_CONFIG_DIRECTORY=$FAKE HAPROXY_SECRETS=$FAKE run_bash '' 'bash "$@"' \
    "$repository/stdlib/haproxy/certificates.sh" report
  assert_status 0
  assert_equal "$3" "${stdout%% on *}"
}

@test "a certificate is about to expire" {
  write_file "$FAKE/edge.settings" 'certificate site'
  each_row check_certificate <<'END'
    90  | 74  |
    90  | 76  | certificate site expires
    365 | 330 |
    365 | 340 | certificate site expires
    90  | 91  | certificate site expired
END
}
