# A second run changes nothing, and neither does the output of another herdc version.
# HERDC_OTHER=PROGRAM selects that version. By default, it is simulated by changing the comments in the scripts.

begin_section
before=$(containers)
calls=$(mutating_calls)

everywhere core/ops-up.sh
assert_equal "the exit statuses of a second run" "0 0 0" "${codes[*]}"

if [[ -n ${HERDC_OTHER-} ]]; then
  HERDC=$HERDC_OTHER compile
else
  find "$tree" -name '*.sh' -exec sed -i 's/^# /# herdc 99 says: /' {} +
fi
deliver "${machines[@]}"
find "$tree" -name '*.sh' -exec sed -i 's/^# herdc 99 says: /# /' {} +
everywhere core/ops-up.sh
assert_equal "the exit statuses with the output of another herdc" "0 0 0" "${codes[*]}"

assert_equal "a container" "$before" "$(containers)"
assert_equal "the number of mutating API calls" "$calls" "$(mutating_calls)"
assert_no_data_loss
