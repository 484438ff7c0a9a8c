# The cluster is renamed. Taking over its hosts replaces no container.
containers=$(instances beacon web worker edge)
change cluster.herd 'cluster e2e' 'cluster shop'
refused "--take-over ops100" herdc deploy --yes
deploy --take-over ops
assert_equal "the containers" "$containers" "$(instances beacon web worker edge)"
expect 0 workstation herdc status
