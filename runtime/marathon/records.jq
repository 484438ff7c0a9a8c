# The launch record of an app. Marathon replaces the tasks if any field except `instances` changes, even a label. The
# record is therefore the label of another app, which has no instances. On Marathon, it has these additional members:
#
#   fingerprint  The digest of Marathon's copy of the submitted definition
#   version      The version that the last request created
#   timed_out    The last version that did not become healthy in time
#   healthy      The digest, fingerprint and version of the last two healthy configurations, newest first

def record_app($id):
  {$id, cmd: "true", instances: 0, cpus: 0.1, mem: 32, portDefinitions: [], labels: {"org.herdc.record": tojson}};
def stored_record: .labels["org.herdc.record"] | parse_record;

# Select the fields of a definition that its digest covers, and those of a live app that its fingerprint covers.
def digested: del(.instances);
def fingerprinted: normal | del(.instances);

# Derives the live state of launcher/state.sh from an app, or from null.
def live_variables($cluster): {exists: (. != null), live_version: .version, live_count: .instances,
  marker: (if . then .labels["org.herdc.cluster"] else $cluster end)};

# Returns the digest of the source from which Marathon's copy with this fingerprint came, or null.
def digest_for($fingerprint): [., .healthy[]? | select(.fingerprint == $fingerprint)][0].digest;

def with_healthy($fingerprint; $version):
  .healthy = [
    {digest: digest_for($fingerprint), $fingerprint, $version},
    (.healthy[]? | select(.fingerprint != $fingerprint))
  ][:2];

# Returns the last healthy configuration that has another fingerprint, or null.
def previous($fingerprint): [.healthy[]? | select(.fingerprint != $fingerprint)][0];

# Tests whether the launcher has submitted the live version of $app, and that has failed or is being rolled back.
def is_abandoned($app; $method):
  .version == $app.version
  and ($method == "roll back"
    or .timed_out == .version
    or $app.lastTaskFailure.version == .version
    or any($app.tasks[]? | select(.version == $app.version) | results[]; .alive == false));
