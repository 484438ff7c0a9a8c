# Appends the settings that the positional arguments name to daemon.json.
def wanted: {
  "live-restore": true,
  "log-opts": {"max-size": "10m", "max-file": "3"}
};

# Before version 1.7, jq rounds integers above 2^53, such as the largest value of a ulimit. dockerd would not start.
def rounds_numbers: ("9007199254740993" | fromjson | tojson) != "9007199254740993";
def has_large_number: any(.. | numbers; fabs >= 9007199254740992);

if rounds_numbers and has_large_number then
  error("a number would be rounded")
else
  reduce $ARGS.positional[] as $name (.; .[$name] = wanted[$name])
end
