# Prints "NAME VALUE" for each member of daemon.json that daemon_json.sh reads. VALUE is compact JSON, except for the
# path in data-root. Run it with --slurp, so that it can reject everything but one object.
if map(type) == ["object"] then .[0] else error("not one object") end
| to_entries[]
| if .key == "data-root" then
    "\(.key) \(.value)"
  elif .key | IN("live-restore", "log-driver", "log-opts") then
    "\(.key) \(.value | tojson)"
  else
    empty
  end
