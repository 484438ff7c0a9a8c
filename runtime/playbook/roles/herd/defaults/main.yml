# Override these variables outside the generated directory.

herd_secrets_file: "{{ herd_tree | dirname | dirname }}/{{ herd_cluster.secrets_file }}" # written by `herdc secret`
herd_secrets: {} # the value of each secret with another source, by its name
herd_wait: 120 # seconds that a service may take to become healthy, or a gate to open
herd_bundles: "{{ herd_tree }}/images/bundle" # written by `herdc build --images`
herd_launch_host: "" # runs the launchers of Marathon and Chronos, instead of Marathon's first host

# For restore.yml, which takes them only from -e.
herd_volume: "" # the volume to restore
herd_backup: "" # the ID of another backup than the latest one, or a time for PostgreSQL

# These override a safeguard, so they count only if you pass them with -e.
herd_take_over: [] # hosts to claim for this deployment
herd_allow_data_change: [] # volumes whose present data a service may leave behind
herd_replace: "" # the ID of a deployment to replace although the checkout lacks its commit
herd_break_lock: "" # the ID of a lock to take over from another deployment
herd_service_options: {} # for core/SERVICE.sh: a list for each service
herd_provision_options: {} # for provision.sh: a list for each host
herd_launch_options: {} # for ENGINE/launch.sh: a list for each engine

ansible_python_interpreter: /usr/bin/python3 # noqa: var-naming
