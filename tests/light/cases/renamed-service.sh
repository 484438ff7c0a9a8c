# A renamed service does not silently lose its anonymous volume.
start_light_hosts ops100
echo 'VOLUME /anonymous' >>"$source/web/Dockerfile"
declare_in_project <<'END'
allow HERD4142 because "this tests anonymous volumes"
service old from small { on = ops }
END
deploy
on ops100 docker exec old touch /anonymous/row

log "a further service with the same image is no rename"
declare_in_project <<<'service other from small { on = ops }'
deploy --only other

log "a rename is refused before the old container is removed"
change cluster.herd 'service old' 'service new'
refused "the former service old has data" herdc deploy --yes --prune
override=$(grep -oEm 1 -- '--allow-data-change=\w+' <<<"$output")
expect 0 ops100 docker exec old test -e /anonymous/row
deploy --prune "$override"
expect 0 workstation herdc status
