log "a leader is updated last, although the other member had to wait too"
# The gate on ops100 waits for the update of ops110. The one on ops110 opens only if it may wait for ten seconds.
declare_in_project <<END
let gate = """
  case \$1-\$3 in
    take-ops100) wget -qO- http://$(address_of ops110):8082/ | grep -q v2 || { echo it leads; exit 3; } ;;
    take-ops110) test \$5 -ge 10 || { echo it is catching up; exit 3; } ;;
  esac
  """

service member from small {
  on = ops
  env { VERSION = "v1" } # of the member
  ports { http = { listen = 8080, host_port = 8082 } }
  upgrade { gate = ["sh", "-c", gate, "-"] }
}
END
play 0
change cluster.herd '"v1" } # of the member' '"v2" }'
play 0
assert_output 'Update member on its leader'
assert_equal "the version of the leader" v2 "$(on ops100 docker exec member cat /www/index.html)"
for host in ops100 ops110; do on "$host" docker rm --force member >/dev/null; done
undo_edits
play 0
