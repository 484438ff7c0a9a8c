"""The typed fields and the secrets of apps, and their checks against the agents and Marathon."""
import hashlib
import io
import json
import os
import subprocess
import tarfile

from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
service masters {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "mesos-master", args = ["master"]
  output zk = "zk://ops1:2181/mesos"
}
service marathon {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "marathon", ports { http = 8080 }
  %(marathon)s
}
slaves cattle {
  hosts = "cow[1..3]", masters = masters
  allow HERD6220 because "Mesos is preinstalled"
  %(pool)s
}
app web {
  image = std.debian.image, cpus = 0.1, memory = 32MiB
  %(app)s
}
%(more)s
"""
MESOS = 'containerizer = "mesos", network = "host", allow HERD4110 because "a test"'
TOKEN = 'secret token { from_env = "TOKEN" }'
RACKS = 'flags { attributes = { rack = "r\\(host.number)" } }'
GPU_POOL = """slaves gpu { hosts = "gpu1", masters = masters, allow HERD6220 because "Mesos is preinstalled"
  flags { isolation = "cgroups/devices,docker/runtime,docker/volume,filesystem/linux,gpu/nvidia", \
attributes = "fast:yes" } }"""
EXTERNAL = 'env { MARATHON_ENABLE_FEATURES = "external_volumes" }'
RESERVING = 'env { MARATHON_MESOS_ROLE = "m", MARATHON_MESOS_AUTHENTICATION_PRINCIPAL = "m" }'
MOUNT = 'mounts { "/data" = data }'


class AppSupport(Case):
    def build(self, app, pool="", marathon="", more=""):
        self.write("cluster.herd", CLUSTER % {"app": app, "pool": pool, "marathon": marathon, "more": more})
        self.lock()
        return self.herdc("build")

    def compile(self, app, **parts):
        self.assert_code(self.build(app, **parts), 0)
        return json.loads(self.generated("marathon/web.json"))

    def generated(self, path):
        return (self.directory / "generated/demo" / path).read_text()

    def assert_refused(self, code, text, app, **parts):
        with self.subTest(app=app, **parts):
            result = self.build(app, **parts)
            self.assertEqual(result.err.count("error["), 1, str(result))
            self.assertIn(f"error[HERD{code}]", result.err)
            self.assertIn(text, result.err)

    def receivers(self):
        resources = json.loads(self.generated("ansible/cluster.json"))["resources"]
        return [(entry["name"], entry["hosts"] or None) for entry in resources if entry["kind"] == "secrets"]

    def test_typed_fields_equal_their_raw_form(self):
        parts = {"marathon": RESERVING.replace(" }", ', MARATHON_ENABLE_FEATURES = "gpu_resources,external_volumes" }')}
        typed = self.compile(MESOS + """, force_pull = true, gpus = 1, accepted_roles = ["*", "m"], ports { http = {} }
            fetch = ["https://a.test/a.zip", { uri = "https://a.test/b", to = "bin/b", \
executable = true, cache = true }]
            readiness { path = "/ready", statuses = [200, 302], interval = 5s, timeout = 2s }
            health { protocol = "TCP" }, health_checks = [{ command = "true" }]
            """ + MOUNT, **parts, more=GPU_POOL + """
            volume data { external { driver = "rexray", size = 2GiB, options { iops = 150 }, shared = true } }""")
        raw = self.compile("""network = "host", allow HERD4110 because "a test", ports { http = {} }, marathon {
            gpus = 1, accepted_resource_roles = ["*", "m"]
            container = { type = "MESOS", docker = { force_pull_image = true }, volumes = [{
              container_path = "/data", mode = "RW", \
external = { provider = "dvdi", name = "data", size = 2, shared = true
                options = { "dvdi/driver" = "rexray", "dvdi/iops" = "150" } } }] }
            fetch = [{ uri = "https://a.test/a.zip" }, \
{ uri = "https://a.test/b", dest_path = "bin/b", executable = true, cache = true }]
            readiness_checks = [{ protocol = "HTTP", path = "/ready", port_name = "http", interval_seconds = 5
              timeout_seconds = 2, http_status_codes_for_ready = [200, 302] }] }""", **parts, more=GPU_POOL)
        self.assertEqual([check["protocol"] for check in typed.pop("healthChecks")], ["TCP", "COMMAND"])
        self.assertEqual(typed, raw)

    def test_marathon_validates_typed_fields(self):
        self.assert_refused(6340, "would never run",
                            'health { command = "true" }, health_checks = [{ command = "false" }]')
        self.assert_refused(6313, "less than its interval", "ports { http = 80 }, readiness { interval = 5s }")
        self.assert_refused(6324, "no port", 'readiness = "/ready"')
        self.assert_refused(6104, "container.type", MESOS + ', marathon { container = { type = "MESOS" } }')
        for text, app, volume in (("only one instance", "instances = 2", '"rexray"'),
                                  ("cannot run twice", 'upgrade { batch_size = "100%" }', '"rexray"'),
                                  ("require the Mesos containerizer", "", '{ driver = "rexray", size = 1GiB }'),
                                  ("only lowercase", "", '"rexray/ebs"')):
            self.assert_refused(6313, text, f"{MOUNT}\n{app}", marathon=EXTERNAL,
                                more=f"volume data {{ external = {volume} }}")
        other = f"app other {{ image = std.debian.image, cpus = 1, memory = 1GiB, {MOUNT} }}\n"
        self.assert_refused(6313, "mounted twice", MOUNT, marathon=EXTERNAL,
                            more=other + 'volume data { external = "rexray" }')
        self.compile(MOUNT, marathon=EXTERNAL,
                     more=other + 'volume data { external { driver = "rexray", shared = true } }')

    def test_dedicated_disk(self):
        app = self.compile(MOUNT, marathon=RESERVING,
                           more='volume data { size = 1GiB, disk = "mount", max_size = 2GiB }')
        self.assertEqual(app["container"]["volumes"][0]["persistent"], {"size": 1024, "type": "mount", "maxSize": 2048})
        self.assert_refused(3028, "without `size`", MOUNT, more='volume data { host_path = "/srv/a", disk = "mount" }')

    def test_agent_flags_are_derived_only_where_the_app_can_run(self):
        self.compile(MESOS)
        self.assertEqual(self.generated("slaves/cattle/etc/mesos-slave/image_providers"), "docker\n")
        self.assertIn("filesystem/linux,docker/runtime", self.generated("slaves/cattle/etc/mesos-slave/isolation"))
        self.compile(MESOS + ', constraints = [["rack", "IS", "r2"]]', pool=RACKS)
        rows = [line for line in self.generated("slaves/cattle/provision.sh").splitlines()
                if "image_providers docker" in line]
        self.assertEqual([row.split()[0] for row in rows], ["cow2)"])

    def test_agents_must_support_the_app(self):
        self.assert_refused(6223, "`mesos` in its flag `containerizers`", MESOS,
                            pool='flags { containerizers = "docker" }')
        self.assert_refused(6223, "`docker/runtime`", MESOS, pool='flags { isolation = ["filesystem/linux"] }')
        self.assert_refused(6223, "`launcher`", MESOS, pool='flags { launcher = "posix" }')
        bridged = 'allow HERD4237 because "a test", '
        self.assert_refused(6223, "network_cni_config_dir", bridged + 'marathon { container = { type = "MESOS" } }')
        self.assert_refused(6223, "docker/volume", f"{MESOS}, {MOUNT}", marathon=EXTERNAL,
                            more='volume data { external = "rexray" }')
        self.assert_refused(6223, "gpu/nvidia", MESOS + ", gpus = 1",
                            marathon='args = ["--enable_features", "gpu_resources"]')
        self.compile(bridged + 'containerizer = "mesos"',
                     pool='flags { network_cni_config_dir = "/etc/cni", network_cni_plugins_dir = "/opt/cni" }')

    def test_marathon_must_support_the_app(self):
        persistent, stored = "volume data { size = 1GiB }", 'secret token { marathon = "token" }'
        unnamed = 'marathon { networks = [{ mode = "container" }] }'
        self.assert_refused(6372, "gpu_resources", MESOS + ", gpus = 1", marathon=EXTERNAL, more=GPU_POOL)
        self.assert_refused(6372, "MARATHON_MESOS_ROLE", MOUNT, more=persistent)
        self.assert_refused(6372, "PRINCIPAL", MOUNT, more=persistent, marathon='args = ["--mesos_role=m"]')
        self.assert_refused(6372, "the role `public`", 'accepted_roles = ["public"]', marathon=RESERVING)
        self.assert_refused(6372, "default network", unnamed)
        self.compile(unnamed, marathon='env { MARATHON_DEFAULT_NETWORK_NAME = "overlay" }')
        self.assert_refused(6372, "no plugin", "env { A = token }", more=stored,
                            marathon='env { MARATHON_ENABLE_FEATURES = "secrets" }')
        self.compile("env { A = token }", more=stored,
                     marathon='env { MARATHON_ENABLE_FEATURES = "secrets", '
                              'MARATHON_PLUGIN_CONF = "/etc/plugins.json" }')

    def test_secrets_reach_only_the_agents_that_can_run_the_app(self):
        more = f"{TOKEN}\n{GPU_POOL}"
        self.compile("secrets = [token]", more=more)
        self.assertEqual(self.receivers(), [("cattle", None), ("gpu", None)])
        self.compile('env { A = token }, constraints = [["rack", "LIKE", "r[12]"]]', pool=RACKS, more=more)
        self.assertEqual(self.receivers(), [("cattle", ["cow1", "cow2"])])
        self.compile('secrets = [token], constraints = [["fast", "UNLIKE", "yes"]]', more=more)
        self.assertEqual(self.receivers(), [("cattle", None)])

    def test_apps_with_secrets_require_a_deployed_agent(self):
        for use in ("secrets = [token]", "env { A = token }"):
            self.assertEqual(self.compile(use, more=TOKEN)["constraints"], [["herd_deployed", "LIKE", "true"]])
        self.assertNotIn("constraints", self.compile(""))
        self.assert_refused(6331, "herd_deployed", 'constraints = [["herd_deployed", "LIKE", "true"]]')
        self.assert_refused(6204, "reserved", "", pool="attributes { herd_deployed = true }")

    def test_apps_do_not_require_an_attribute_that_an_agent_cannot_gain(self):
        for flag in ('reconfiguration_policy = if host.number == 2 then "equal" else none',
                     'attributes = "file:///etc/attributes"'):
            app = self.compile("secrets = [token]", pool=f"flags {{ {flag} }}", more=f"{TOKEN}\n{GPU_POOL}")
            self.assertNotIn("constraints", app)
            self.assertIn("deployed_attribute=''", self.generated("slaves/cattle/provision.sh"))
            self.assertIn("apps_require_attribute=''", self.generated("slaves/gpu/provision.sh"))

        source = CLUSTER % {"app": "secrets = [token]", "pool": "", "marathon": "", "more": TOKEN}
        for version, is_required in (("1.4", False), ("1.5", True)):
            self.write("cluster.herd", source.replace("demo {", f'demo {{ targets {{ mesos = "{version}" }},'))
            self.assert_code(self.herdc("build"), 0)
            self.assertEqual("herd_deployed" in self.generated("marathon/web.json"), is_required)

    def test_unusable_secrets(self):
        self.assert_refused(6374, "/run/secrets/token", MESOS + ", env { A = token }", more=TOKEN)
        self.assertIn("secrets = [token]", self.build('env { A = "/run/secrets/token" }', more=TOKEN).err)
        stolen = '{ container_path = "/x", host_path = "/var/lib/herd/agent/apps/db/secrets", mode = "RO" }'
        self.assert_refused(6355, "agent host", f"marathon {{ container = {{ volumes = [{stolen}] }} }}")

    def run_fetching_task(self, name, content, checksum_of):
        """Runs the generated command as Mesos does, in a sandbox that holds the downloaded file."""
        digest = hashlib.sha256(checksum_of).hexdigest()
        app = self.compile(
            f'cmd = "cat inside", fetch = [{{ uri = "https://a.test/x", to = "{name}", sha256 = "{digest}" }}]')
        self.assertIs(app["fetch"][0]["extract"], False)
        sandbox = self.write(f"sandbox-{digest}/{name}", content).parent
        done = subprocess.run(["sh", "-c", app["cmd"]], cwd=sandbox, env={**os.environ, "MESOS_SANDBOX": str(sandbox)},
                              capture_output=True)
        return done.returncode, done.stdout, (sandbox / "inside").exists()

    def test_checksum_is_verified_before_unpacking(self):
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz") as archive:
            archive.add(self.write("inside", "hello"), "inside")
        content, name = packed.getvalue(), "-a $(b) 'c'.tgz"
        self.assertEqual(self.run_fetching_task(name, content, content), (0, b"hello", True))
        self.assertEqual(self.run_fetching_task(name, content, b"other"), (1, b"", False))
        self.assertEqual(self.run_fetching_task("inside", b"plain", b"plain"), (0, b"plain", True))

    def test_invalid_fetch(self):
        self.assert_refused(6373, "it has none", f'fetch = [{{ uri = "https://a.test/x", sha256 = "{"a" * 64}" }}]')
        self.assert_refused(6373, "hexadecimal", 'cmd = "run", fetch = [{ uri = "https://a.test/x", sha256 = "abc" }]')
        self.assert_refused(6373, "file name", 'fetch = ["https://a.test"]')
        self.assert_refused(6373, "inside the sandbox", 'fetch = [{ uri = "https://a.test/x", to = "a/../../b" }]')


if __name__ == "__main__":
    main()
