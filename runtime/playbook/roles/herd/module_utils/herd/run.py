"""What one run of the playbook selects, and what it knows about the hosts."""
import dataclasses
import secrets

from .reports import Report, of_kind


@dataclasses.dataclass
class Settings:
    """The command line of Ansible, and the variables of defaults/main.yml without their prefix."""

    tree: str
    selected_hosts: list
    inventory_hosts: list = ()
    inventory_deployments: list = ()  # for each of those hosts
    pid: int = 0
    is_dry_run: bool = False
    tags: list = ("all",)
    skipped_tags: list = ()
    forces_local_connection: bool = False
    keeps_remote_files: bool = False
    stored_secrets: list = ()  # the names in the secrets file
    given_secrets: list = ()  # those in herd_secrets, as a list for each selected host
    wait: int = 120
    launch_host: str = ""
    take_over: list = ()
    allow_data_change: list = ()
    replace: str = ""
    break_lock: str = ""
    service_options: dict = dataclasses.field(default_factory=dict)
    provision_options: dict = dataclasses.field(default_factory=dict)
    launch_options: dict = dataclasses.field(default_factory=dict)
    set_overrides: list = ()  # those with a value from any source; the members above have only that of -e
    state_directory: str = ""  # of herdc on the control node


@dataclasses.dataclass
class Examination:
    """The answers of a host."""

    reports: list = dataclasses.field(default_factory=list)
    record: str = ""  # in Base64
    unstarted: list = ()  # the "SERVICE:STORAGE" in that record that have never been used
    delivered_digests: dict = dataclasses.field(default_factory=dict)  # by secret
    installed_digests: list = ()  # [SERVICE, SECRET, DIGEST]


class Run:
    def __init__(self, cluster, settings):
        self.cluster = cluster
        self.settings = settings
        self.token = secrets.token_hex(16)
        self.selected = list(settings.selected_hosts)
        self.excluded = [host for host in cluster.group_of if host not in self.selected]
        self.tunnel_hosts = [host for host in self.selected if host in cluster.group_of]
        # The secrets file may still have an old value of a secret with another source.
        with_source = cluster.facts.get("secrets_with_source", [])
        self.stored_secrets = [name for name in settings.stored_secrets if name not in with_source]
        for launcher in cluster.of_kind("launcher"):
            if settings.launch_host and launcher.runs_on_mesos:
                launcher.hosts = [settings.launch_host]
        for resource in filter(self.is_selected, cluster.resources):
            hosts = [host for host in resource.hosts if host in self.selected]
            resource.selected_hosts = hosts[:1] if resource.kind == "launcher" else hosts

        self.plans = {}  # see plans.py
        self.examined = {}  # an Examination for each host that has answered
        self.blank = []  # the excluded and the retired hosts to which nothing has ever been deployed
        self.unreachable = []  # those that have not answered
        self.has_checked_ancestry = False
        self.revision = ""  # of this checkout, in Base64
        self.deployed_commit = ""  # if the hosts agree on one
        self.claimable = []  # the hosts that herd_take_over could claim
        self.is_accepted = False
        self.recorded = []  # the entries of the ledger that the hosts have recorded
        self.possible = []  # those of the containers that may exist besides
        self.own_record = None  # see own_record.py
        self.steps = []
        self.copies = []  # what the commit no longer has; see removals.py
        self.removals = []  # those that this run removes or stops
        self.notes = []
        self.warnings = []  # unlike the notes, they are also shown with a refusal
        self.errors = []  # they stop the run
        self.failed_host = ""  # on which the rollout or its result has failed
        self.omissions = []  # they only make it fail at its end

    # --- The selection ---

    @property
    def is_complete(self):
        """Tests whether --limit and --tags leave nothing out."""
        tagged = self.cluster.of_kind("service", "agent", "launcher")
        hosts = {host for resource in tagged for host in resource.hosts}
        return not self.excluded and hosts <= set(self.selected) and all(self.has_tag(one.tags) for one in tagged)

    @property
    def may_remove(self):
        """An outdated checkout lacks the services that others have added since."""
        return self.has_checked_ancestry or not self.cluster.facts.get("check_ancestry", True)

    def has_tag(self, tags):
        is_selected = "all" in self.settings.tags or any(tag in self.settings.tags for tag in tags)
        return is_selected and not any(tag in self.settings.skipped_tags for tag in tags)

    def is_selected(self, resource):
        """Tests whether --tags selects a resource that is not skipped for a missing pin."""
        return not resource.unpinned and (resource.kind == "setup" or self.has_tag(resource.tags))

    def declared_on(self, host, *kinds):
        resources = self.cluster.of_kind(*kinds) if kinds else self.cluster.resources
        return [resource for resource in resources if host in resource.hosts]

    def deployed_on(self, host, *kinds):
        return [resource for resource in self.declared_on(host, *kinds) if host in resource.selected_hosts]

    def secrets_of(self, host):
        return sorted({name for resource in self.deployed_on(host) for name in resource.secrets})

    def options_of(self, resource, host):
        """Returns the user's options for the script of a resource."""
        data_options = [f"--allow-data-change={volume}" for volume in self.settings.allow_data_change]
        if resource.kind == "service":
            return data_options + as_words(self.settings.service_options.get(resource.name))
        if resource.kind == "launcher":
            return data_options + as_words(self.settings.launch_options.get(resource.engine))
        if resource.kind == "agent":
            return as_words(self.settings.provision_options.get(host))
        return []

    def command_of(self, resource, host):
        """Returns the script that applies a resource, with its arguments."""
        return [*resource.command, *(resource.workloads if resource.partial else []), *self.options_of(resource, host)]

    # --- The answers of the hosts ---

    def reports_of(self, host, *kinds):
        reports = self.examined[host].reports if host in self.examined else []
        return of_kind(reports, *kinds) if kinds else reports

    def all_reports(self, *kinds):
        """Returns pairs of a host and a report."""
        return [(host, report) for host in self.examined for report in self.reports_of(host, *kinds)]

    def find_report(self, host, kind, name=None):
        found = (report for report in self.reports_of(host, kind) if name in (None, report["resource"]))
        return next(found, Report())

    def containers_on(self, host):
        """Returns the reports of the containers of this deployment, by their service."""
        containers = {}
        for report in self.reports_of(host, "container"):
            if report["service"]:
                containers.setdefault(report["service"], []).append(report)
        return containers

    def has_container(self, host, service):
        return service in self.containers_on(host) or bool(self.find_report(host, "service", service)["image"])

    def connected(self, hosts):
        return [host for host in hosts if host in self.examined]


def as_words(value):
    """Returns a variable as a list of strings. It may also be a single word, or missing."""
    if value is None:
        return []
    return [str(word) for word in (value if isinstance(value, list) else [value])]
