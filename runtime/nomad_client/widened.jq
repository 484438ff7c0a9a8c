# Adds the permissions of the $installed configuration of a client to the desired one. Outputs nothing if they add none.

# If both have the setting, `combine` receives [DESIRED, INSTALLED].
def keep(setting; combine):
  path(setting) as $path
  | ($installed[0] | getpath($path)) as $old
  | if $old == null then .
    else setpath($path; if getpath($path) == null then $old else [getpath($path), $old] | combine end) end;

def milliseconds: try (rtrimstr("ms") | tonumber) catch infinite;

. as $desired
| keep(.plugin.docker.config.volumes.enabled; .[0])
| keep(.plugin.docker.config.allow_privileged; .[0])
| keep(.plugin.raw_exec.config.enabled; .[0])
| keep(.plugin.docker.config.allow_caps; if .[1] - .[0] == [] then .[0] else add | unique end)
| keep(.client.max_kill_timeout; reverse | max_by(milliseconds))
| select(. != $desired)
