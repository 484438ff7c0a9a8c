#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The programs that talk to a proxy's sockets and to its servers, with real sockets. The proxy is hostile.
load harness

CONTAINER=$HERD_ROOT/proc/77/root
ADMIN_SOCKET=$CONTAINER/run/haproxy/admin.sock
HOST_SOCKET=$HERD_ROOT/run/haproxy/admin.sock

setup() {
  new_host
  mkdir -p "${ADMIN_SOCKET%/*}" "${HOST_SOCKET%/*}"
  docker fake image lb:1
  id=$(docker run --detach --name=lb lb:1)
  docker fake set lb pid=77
  write_file "$HERD_ROOT/proc/77/cgroup" "0::/system.slice/docker-$id.scope"
}

teardown() {
  if [[ -e $FAKE/servers ]]; then
    xargs kill <"$FAKE/servers"
  fi
}

# serve PATH|tcp CODE: listens on a Unix socket, or on a port of the loopback address, which it prints. For each
# connection, it appends the first line to $FAKE/requests, and runs the Perl CODE, which prints the response.
serve() {
  perl -MIO::Socket::INET -MIO::Socket::UNIX -e '
    my ($path, $code) = @ARGV;
    chdir($path =~ s{/[^/]*$}{}r); # the whole path may be too long for a socket
    my $listener = $path eq "tcp" ? IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 5)
                                  : IO::Socket::UNIX->new(Local => $path =~ s{.*/}{}r, Listen => 5);
    if (my $pid = fork) {
      open(my $servers, ">>", "$ENV{FAKE}/servers");
      print $servers "$pid\n";
      print $listener->sockport if $path eq "tcp";
      exit;
    }
    close STDOUT;
    $SIG{PIPE} = "IGNORE";
    while (my $client = $listener->accept) {
      sysread($client, $_, 1 << 16);
      open(my $requests, ">>", "$ENV{FAKE}/requests");
      syswrite($requests, $_);
      select $client;
      eval $code;
      close $client;
    }' "$@" 2>/dev/null 3>&- 4>&-
}

ask() { run_bash proxy/haproxy_api 'ask_proxy lb admin "$@"; echo "$REPLY"' "$@"; }

@test "a request has several commands, and only the expected lines of the response count" {
  serve "$ADMIN_SOCKET" 'print "1\nx2\n3x\n4\0005\n"'
  ask '[0-9]' 'show a' 'show b'
  assert_equal $'0 1\n4\n5' "$status $stdout"
  assert_file "$FAKE/requests" 'show a;show b'

  rm "$FAKE/requests"
  ask 1 "set server web/ops"{1..1000}" state ready"
  assert_equal 1000 "$(tr ';' '\n' <"$FAKE/requests" | sort -u | wc -l)"
  (($(wc -L <"$FAKE/requests") <= 7000)) || fail "a line exceeds the buffer of HAProxy"
}

check_link() { # LINK TARGET
  rm -rf "${CONTAINER:?}/run"
  mkdir -p "$CONTAINER/$1"
  rmdir "$CONTAINER/$1"
  ln -s "$2" "$CONTAINER/$1"
  [[ $ADMIN_SOCKET -ef $HOST_SOCKET ]] || fail "the link does not lead to the socket"
  ask '.*' 'show stat'
  assert_status 1
  refute_file "$FAKE/requests"
}

@test "a link in the container does not lead to a socket of the host" {
  serve "$HOST_SOCKET" 'print "private\n"'
  each_row check_link <<END
    run/haproxy/admin.sock | $HOST_SOCKET
    run/haproxy/admin.sock | ../../../../../run/haproxy/admin.sock
    run/haproxy            | $HERD_ROOT/run/haproxy
    run                    | $HERD_ROOT/run
END
  rm "$CONTAINER/run"
  mkdir -p "${ADMIN_SOCKET%/*}"
  mkfifo "$ADMIN_SOCKET"
  ask '.*' 'show stat'
  assert_status 1
}

@test "a response has a size limit and a deadline" {
  serve "$ADMIN_SOCKET" 'if (/flood/) { 1 while print "x" x 65536 } else { sleep 60 }'
  ask '.*' flood
  assert_equal 124 "$status$stdout"

  stub perl '[[ $1 != -MSocket ]] || { real perl "$@"; return; }
    [[ $6 == 10 ]] && real perl "${@:1:5}" 1 "${@:7}"' # shortens the deadline
  ask '.*' hang
  assert_equal 124 "$status$stdout"
}

@test "Docker is asked for the process of a container again only if that has ended" {
  run_bash docker/processes 'find_main_process lb; find_main_process lb; echo "$REPLY"'
  assert_equal "$HERD_ROOT/proc/77 1" "$stdout $(calls 'docker *' | wc -l)"

  run_bash docker/processes 'list_containers; inspect_containers "$1"; find_main_process lb' "$id"
  assert_equal '0 1' "$status $(calls 'docker container inspect *' | wc -l)"

  # Another process gets the same ID.
  run_bash docker/processes 'find_main_process lb; docker stop lb; echo 0::/init.scope >"$REPLY/cgroup"
    find_main_process lb'
  assert_status 1
}

@test "Perl loads its module for sockets once in a session" {
  serve "$ADMIN_SOCKET" 'print "1\n"'
  stub perl 'real perl "$@"'
  run_bash proxy/haproxy_api 'use_session_cache "$FAKE"
    for _ in 1 2; do (ask_proxy lb admin 1 show && echo "$REPLY"); done'
  assert_equal $'1\n1 1' "$stdout $(calls 'perl -MSocket *' | wc -l)"
}

@test "the forks of a session share the process of a container, until that is renamed" {
  run_bash docker/processes 'use_session_cache "$FAKE"; (find_main_process lb); (find_main_process lb; echo "$REPLY")'
  assert_equal "$HERD_ROOT/proc/77 1" "$stdout $(calls 'docker *' | wc -l)"

  run_bash docker/processes 'use_session_cache "$FAKE"; (rename_container lb other); find_main_process lb'
  assert_status 1
}

check_response() { # RESPONSE STATUS
  printf %b "$1" >"$FAKE/response"
  run_bash proxy/checks 'passes_checks lb "$@"' "127.0.0.1:$port /up?a=b shop.test 200-299,404"
  assert_status "$2"
}

@test "a check passes only with a complete header and an expected status" {
  stub nsenter '[[ $1 == "--net=$HERD_ROOT/proc/77/ns/net" ]] && "${@:2}"'
  port=$(serve tcp 'print `cat $ENV{FAKE}/response`')
  each_row check_response <<'END'
    HTTP/1.1 204 No Content\r\nA: b\r\n\r\n                 | 0
    HTTP/1.0 404\n\nbody                                    | 0
    HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n\r\n | 0
    HTTP/1.1 500 Error\r\n\r\nHTTP/1.1 200 OK\r\n\r\n       | 1
    HTTP/1.1 200 OK\r\nA: b\r\n                             | 1
    HTTP/1.1 2000\r\n\r\n                                   | 1
    SSH-2.0 200\r\n\r\n                                     | 1
END
  assert_equal $'GET /up?a=b HTTP/1.1\r\nHost: shop.test\r' "$(head -n 2 "$FAKE/requests")"

  run_bash proxy/checks 'passes_checks lb "$@"' "127.0.0.1:$port"
  assert_status 0
  run_bash proxy/checks 'passes_checks lb "$@"' "127.0.0.1:$port" "127.0.0.2:$port"
  assert_status 1
  port=$(serve tcp 'print "HTTP/1.1 200 OK\r\n"; 1 while print "A: b\r\n"')
  check_response '' 1
}

check_request() { # RESPONSE STATUS OUTPUT
  printf %b "$1" >"$FAKE/response"
  run_bash service/health 'exec perl -e "${runtime_files[service/send_request.pl]}" -- "$@"' \
    HTTP 127.0.0.1 "$port" 20000 shop.test /up
  assert_equal "$2 ${3-}" "$status $stdout"
}

@test "the health check of a service needs a status line with 2xx or 3xx" {
  port=$(serve tcp 'print `cat $ENV{FAKE}/response`')
  each_row check_request <<'END'
    HTTP/1.1 204 No Content\r\n | 0
    HTTP/1.0 302\n              | 0
    HTTP/1.1 503 Busy\r\nA: b   | 1 | GET /up returned "HTTP/1.1 503 Busy"
    SSH-2.0\0 200               | 1 | GET /up returned "SSH-2.0 200"
END
  assert_equal $'GET /up HTTP/1.1\r\nHost: shop.test\r' "$(head -n 2 "$FAKE/requests")"

  run_bash service/health 'exec perl -e "${runtime_files[service/send_request.pl]}" -- "$@"' TCP '' "$port" 20000 - /
  assert_equal '1 cannot connect' "$status $stdout"
}

@test "the time limit of that check covers a response that trickles" {
  port=$(serve tcp '$| = 1; select(undef, undef, undef, 0.1) while print "H"')
  run_bash service/health 'exec perl -e "${runtime_files[service/send_request.pl]}" -- "$@"' \
    HTTP 127.0.0.1 "$port" 500 shop.test /up
  assert_equal '1 no response within 500 ms' "$status $stdout"
}
