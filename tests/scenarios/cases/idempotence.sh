# A second run, and a tree from another herdc, do nothing: no container is touched, no engine is told anything.
# HERDC_OTHER=PROGRAM is that other herdc; without one, the same tree with other comments stands in for its tree.
guard "the digest is made from what docker is told, and not from the script" core/lib.sh \
  's/herd-create-1 /&"$(cat "$0")" /'

cluster_runs
before=$(containers)
calls=$(changing_calls)

everywhere core/ops-up.sh
same "the exit codes of a second run" "0 0 0" "${codes[*]}"

if [[ -n ${HERDC_OTHER-} ]]; then
  HERDC=$HERDC_OTHER compile
else
  find "$tree" -name '*.sh' -exec sed -i 's/^# /# herdc 99 says: /' {} +
fi
deliver "${machines[@]}"
everywhere core/ops-up.sh
same "the exit codes with the tree of another herdc" "0 0 0" "${codes[*]}"

same "a container" "$before" "$(containers)"
same "the number of calls that change something" "$calls" "$(changing_calls)"
nothing_lost
