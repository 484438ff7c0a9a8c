# Independent services start together. Each of these is healthy only while it reaches the next one, so they could not
# start in turn.
start_light_hosts ops100
declare_in_project <<'END'
component service part from small {
  param next : string
  param version : string = "v1"

  on     = "ops100"
  memory = 64MiB
  cpus   = 0.5
  env { VERSION = version }
  ports { http = { listen = 8080, publish = false } }
  health { command = ["wget", "-qO-", "http://\(next):8080/"], interval = 1s, start_period = 1min }

  allow HERD4153 because "a reference would order the starts"
}
service one from part { next = "two" }
service two from part { next = "three" }
service three from part { next = "one" }
END
page_of() { on ops100 docker exec one wget -qO- "http://$1:8080/"; }

log "the first deployment"
deploy
assert_output 'Deploy one, '
assert_equal "the pages" "v1 v1 v1" "$(page_of one) $(page_of two) $(page_of three)"
assert_equal "the networks" 1 "$(on ops100 docker network ls --quiet --filter name=herd- | wc -l)"
deploy
assert_matches '^No changes\.'

log "one of two new services fails"
declare_in_project <<'END'
service good from part { next = "good" }
service wrong from part { next = "wrong", version = "broken" }
END
refused "wrong: add failed" herdc deploy --yes --wait 20
assert_equal "the page of the other one" v1 "$(page_of good)"
before=$(instances one two three good)
change cluster.herd '"broken"' '"v2"'
deploy
assert_equal "the repaired page" v2 "$(page_of wrong)"
assert_equal "the other containers" "$before" "$(instances one two three good)"
