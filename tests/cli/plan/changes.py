"""Tests that `herdc plan` shows the effect of a source change on hosts, and nothing if there is no change."""
import json
import shutil
import subprocess

from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)", memory = 8GiB, cpus = 4 }
let heap = 512MiB
service zookeeper from std.zookeeper.server {
  on     = ops
  memory = heap * 2
  cpus   = 1
  mounts { "/data" = data, "/data-log" = log }
}
volume data { host_path = "/srv/data" }
volume log { host_path = "/srv/log" }
service master from std.mesos.master {
  on        = ops
  memory    = 1GiB
  cpus      = 1
  zookeeper = zookeeper
  allow HERD4142 because "a test"
}
"""

TWO = """\
cluster east {
  domain = "east.example.com"
  machines box { hosts = "e[1..2]", address = "10.0.1.\\(host.number)" }
}
# second
cluster west {
  domain = "west.example.com"
  machines box { hosts = "w[1..2]", address = "10.0.2.\\(host.number)" }
}
"""


class Plan(Case):
    beside = ()  # files that the source references

    def setUp(self):
        super().setUp()
        for name in self.beside:
            self.write(name, "-----BEGIN PGP PUBLIC KEY BLOCK-----\n")
        self.lock_stack()
        self.write("cluster.herd", self.source())
        self.git("init", "-q")
        self.commit()

    def source(self):
        return CLUSTER

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                       cwd=self.directory, check=True, capture_output=True)

    def commit(self):
        self.assert_code(self.herdc("build", "--quiet"), 0)
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=x")

    def edit(self, *pairs):
        text = (self.directory / "cluster.herd").read_text()
        for old, new in pairs:
            self.assertIn(old, text)
            text = text.replace(old, new, 1)
        self.write("cluster.herd", text)

    def line(self, words):
        return "cluster.herd:" + str(self.source().partition(words)[0].count("\n") + 1)

    def plan(self, *edits):
        self.edit(*edits)
        plan = self.herdc("plan")
        self.assert_code(plan, 0)
        return plan.out

    def steps(self, *words):
        result = self.herdc("plan", "--format", "json", *words)
        self.assertTrue(result.out, str(result))
        return json.loads(result.out)["clusters"][0]["steps"]


class From(Plan):
    def test_a_revision_in_the_place_of_a_file(self):
        result = self.herdc("plan", "HEAD")
        self.assert_code(result, 2)
        self.assertIn("`herdc plan --from HEAD`", result.err)

    def test_a_directory_called_like_a_branch(self):
        """A directory and a branch with the same name are not confused."""
        (self.directory / "old").mkdir()
        (self.directory / "old/cluster.herd").write_text(CLUSTER)
        (self.directory / "old/herd.lock").write_text((self.directory / "herd.lock").read_text())
        self.git("branch", "old")
        self.assert_code(self.herdc("plan", "--from=old"), 2)
        for name in "./old", "refs/heads/old":
            self.assertIn("no changes", self.herdc("plan", "--from", name).out)


class Empty(Plan):
    def assert_empty(self, *words):
        result = self.herdc("plan", "--exit-code", *words)
        self.assert_code(result, 0)
        self.assertEqual(result.out.count("\n"), 1, str(result))
        self.assertTrue(result.out.startswith("no changes: "), str(result))

    def test_nothing_was_changed(self):
        self.assert_empty()

    def test_the_order_of_hosts(self):
        """Containers identify their hosts by name, regardless of the order in the source."""
        for hosts in '["ops1", "ops3"]', '["ops3", "ops1"]':
            self.write("cluster.herd", self.source().replace("on        = ops", f"on        = {hosts}") + f"""\
service web {{ image = std.debian.base, on = {hosts}, memory = 64MiB, cpus = 0.1, ports {{ http = 8080 }} }}
""")
            if hosts.startswith('["ops1'):
                self.commit()
        self.assertEqual({step["action"] for step in self.steps()}, {"keep"})
        self.assertIn("""
keep (script)    service web on ops1 and ops3
    core/ops-up.d/web.conf: 1 added, 1 removed  (cluster.herd:""", self.herdc("plan").out)

    def test_comments_order_and_spelling(self):
        text = "# another comment\n" + "\n".join(reversed(self.source().split("\nlet ")[0].splitlines()))
        rest = self.source().split("\nlet ")[1]
        volumes = 'volume data { host_path = "/srv/data" }\n'
        self.write("cluster.herd", f"{text}\n{volumes}let {rest.replace(volumes, '').replace('512MiB', '0.5GiB')}")
        self.assert_empty()


class Changes(Plan):
    def test_a_field_with_its_line(self):
        self.edit(("= heap * 2", "= heap * 3"))
        steps = self.steps()
        self.assertEqual([(s["action"], s["gated"], s["name"], s["host"]) for s in steps],
                         [("replace", True, "zookeeper", f"ops{n}") for n in (1, 2, 3)])
        memory = next(c for c in steps[0]["changes"] if c["name"] == "memory")
        self.assertEqual((memory["before"], memory["after"], memory["location"]), ("1g", "1536m", "cluster.herd:6"))
        text = self.herdc("plan").out
        self.assertIn("zookeeper will be replaced on 3 of 3 ops hosts, one at a time", text)

    def test_the_reason_behind_an_unchanged_line(self):
        self.edit(("heap = 512MiB", "heap = 768MiB"))
        memory = next(c for c in self.steps()[0]["changes"] if c["name"] == "memory")
        self.assertEqual(memory["because"], "heap changed, cluster.herd:3")

    def test_a_host_more_reaches_those_who_read_it(self):
        self.edit(("ops[1..3]", "ops[1..4]"))
        steps = self.steps()
        added = [(s["name"], s["host"]) for s in steps if s["action"] == "add"]
        self.assertEqual(sorted(added), [("master", "ops4"), ("ops", "ops4"), ("zookeeper", "ops4")])
        masters = [s for s in steps if s["name"] == "master" and s["action"] == "replace"]
        self.assertEqual(len(masters), 3)
        because = [c.get("because", "") for c in masters[0]["changes"] if c["name"].startswith("env ")]
        self.assertTrue(any("gained ops4" in reason for reason in because), str(masters[0]))

    def test_an_argument_less(self):
        """The arguments after the removed one are unchanged."""
        args = '["--port", "80", "-v", "--quiet", "all"]'
        self.write("cluster.herd",
                   self.source() + f"service web {{ image = std.debian.image, on = ops, memory = 64MiB, "
                                                   f"cpus = 0.1, args = {args} }}\n")
        self.commit()
        self.edit(('"-v", ', ""), ('"all"', '"some", "more"'))
        changes = next(step for step in self.steps() if step["name"] == "web")["changes"]
        self.assertEqual([(change["name"], change["before"], change["after"]) for change in changes],
                         [("argument 3", "-v", ""), ("argument 4", "all", "some"), ("argument 5", "", "more")])

    def test_the_summary_comes_first(self):
        """A long summary is wrapped in the details, and otherwise replaced by the totals."""
        names = [f"a-service-with-a-much-longer-name-{number}" for number in (1, 2, 3)]
        self.write("cluster.herd", self.source().replace("heap = 512MiB", "heap = 768MiB") + "".join(
            f"service {name} {{ image = std.debian.image, on = ops, memory = 64MiB, cpus = 0.1 }}\n" for name in names))
        summary = self.herdc("plan", "--verbose").out.split("\n\n")[0]
        self.assertEqual(summary, """\
zookeeper will be replaced on 3 of 3 ops hosts, one at a time
a-service-with-a-much-longer-name-1, a-service-with-a-much-longer-name-2 and
    a-service-with-a-much-longer-name-3 will be added on 3 of 3 ops hosts
1 image will be added""")
        totals = "3 containers to replace, 9 containers to add, 1 image to add\n"
        self.assertTrue(self.herdc("plan").out.startswith(totals))
        self.assertTrue(self.herdc("plan", "--format=markdown").out.startswith("**demo**: " + totals))

    def test_fewer_hosts_are_counted_among_those_before(self):
        self.edit(('"ops[1..3]"', '"ops[1..3]", retired = ["ops3"]'))
        self.assertIn("master and zookeeper will be removed on 1 of 3 ops hosts", self.herdc("plan", "-v").out)

    def test_only_the_program_for_members(self):
        self.edit(("cpus   = 1\n  mounts", "cpus   = 1\n  remove upgrade.members\n  mounts"))
        steps = self.steps()
        self.assertEqual({(step["action"], step["kind"]) for step in steps}, {("keep", "service"), ("keep", "file")})
        self.assertIn("upgrade.members", [change["name"] for change in steps[-1]["changes"]])
        self.assertIn("only ansible/cluster.d/zookeeper.json and the scripts of service zookeeper change; ",
                      self.herdc("plan").out)

    def test_only_the_inventory(self):
        self.edit(('hosts = "ops[1..3]"', 'hosts = "ops[1..3]", ssh { user = "ann" }'))
        self.commit()
        self.edit(('"ann"', '"bob"'))
        result = self.herdc("plan", "--exit-code")
        self.assert_code(result, 1)
        self.assertTrue(result.out.startswith("1 change of trust:\n  hosts: changed\n"), str(result))
        self.assertIn("\n\nonly ansible/inventory.yml changes; unchanged: 6 containers, ", result.out)
        self.assertIn("keep (file)      file ansible/inventory.yml\n", result.out)

    def test_exit_code_and_markdown(self):
        self.edit(("= heap * 2", "= heap * 3"))
        self.assert_code(self.herdc("plan", "--exit-code"), 1)
        result = self.herdc("plan", "--format=markdown")
        self.assert_code(result, 0)
        shown, _, folded = result.out.partition("<details>")
        self.assertIn("```text\nreplace (rolling) service zookeeper on ops1, ops2 and ops3\n", shown)
        self.assertIn("memory: 1g -> 1536m", shown)
        self.assertNotIn("host setup unchanged", shown)
        self.assertIn(self.herdc("plan", "--verbose").out.partition("\n\n")[2], folded)

    def test_from_a_directory(self):
        self.write("earlier/cluster.herd", self.source().replace("cpus   = 1\n  mounts", "cpus   = 2\n  mounts"))
        self.write("earlier/herd.lock", (self.directory / "herd.lock").read_text())
        changes = self.steps("--from", "earlier")[0]["changes"]
        self.assertEqual([(c["name"], c["before"], c["after"]) for c in changes], [("cpus", "2", "1")])

    def test_a_file_that_was_not_there(self):
        self.git("mv", "cluster.herd", "other.herd")
        self.git("commit", "--quiet", "--all", "--message=y")
        self.write("cluster.herd", self.source())
        result = self.herdc("plan")
        self.assert_code(result, 0)
        self.assertIn("cluster.herd does not exist in HEAD, so everything is new", result.err)
        self.assertIn("add              service zookeeper on ops1, ops2 and ops3", result.out)

    def test_a_cluster_more(self):
        """Each cluster has its own generated directory."""
        self.write("both/cluster.herd", TWO)
        self.write("one/cluster.herd", TWO.split("# second")[0])
        for directory in ("both", "one"):
            self.write(f"{directory}/herd.lock", (self.directory / "herd.lock").read_text())
        for before, now, action in (("one", "both", "add"), ("both", "one", "remove")):
            result = self.herdc("plan", "--format=json", "--from", before, f"{now}/cluster.herd")
            self.assert_code(result, 0)
            clusters = {cluster["cluster"]: cluster["steps"] for cluster in json.loads(result.out)["clusters"]}
            self.assertEqual({step["action"] for step in clusters["west"]}, {action})
            self.assertEqual(clusters["east"], [])

    def test_removed(self):
        text = self.source()
        self.write("cluster.herd", text[:text.index("service master")])
        line = f"cluster.herd:{text[:text.index('service master')].count(chr(10)) + 1}"
        self.assertEqual({(s["action"], s["name"], s["location"]) for s in self.steps() if s["kind"] == "service"},
                         {("remove", "master", f"{line} in old revision")})
        self.assertIn(f"remove           service master on ops1, ops2 and ops3  ({line} in old revision)\n",
                      self.herdc("plan").out)


class Scripts(Plan):
    """The plan includes changes that affect only generated files and leave running containers alone."""
    beside = ("mesos.asc", "run.sh", "web.conf")

    def source(self):
        return CLUSTER + """\
slaves cattle {
  hosts   = "cow[1..2]"
  address = "10.0.1.\\(host.number)"
  masters = master
  package = { repository = "http://repos.example.com/debian", suite = "stretch", key = "mesos.asc", version = "1.11.0" }
}
image tool { base = std.debian.base, steps = [{ copy = "run.sh", to = "/run.sh", mode = "0755" }] }
service web {
  image  = tool
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  ready  = 5s
  config { files = ["web.conf"], to = "/etc/web", validate = ["web", "--check"], reload = "SIGHUP" }
}
service late { image = tool, on = ops, memory = 64MiB, cpus = 0.1, after = [web] }
"""

    def change(self, old, new):
        """Returns the plan for one edit, then reverts the edit."""
        self.edit((old, new))
        result = self.herdc("plan", "--exit-code", "--format=json")
        self.assert_code(result, 1)
        self.assertNotIn("no changes", self.herdc("plan").out)
        self.write("cluster.herd", self.source())
        return [(step["action"], step["name"], change["name"])
                for step in json.loads(result.out)["clusters"][0]["steps"]
                for change in step["changes"]]

    def line_of(self, text):
        return next(number for number, line in enumerate(self.source().splitlines(), 1) if text in line)

    def place_of(self, name, old, new):
        """Returns the location that the plan reports for one change, then reverts the edit."""
        self.edit((old, new))
        place = next(change["location"] for step in self.steps() for change in step["changes"]
                     if change["name"] == name)
        self.write("cluster.herd", self.source())
        return place

    def test_what_runs_stays(self):
        self.assertIn(("keep", "web", "config.validate"), self.change('"--check"', '"--check2"'))
        self.assertIn(("keep", "web", "config.reload"), self.change("SIGHUP", "SIGUSR1"))
        self.assertIn(("keep", "web", "ready"), self.change("5s", "6s"))
        self.assertEqual(self.place_of("ready", "5s", "6s"), f"cluster.herd:{self.line_of('ready  = 5s')}")
        self.assertIn(("keep", "ops", "start order"), self.change(", after = [web]", ""))
        self.edit(("5s", "6s"))
        result = self.herdc("plan")
        self.assertIn("only ansible/cluster.d/web.json and the scripts of service web change; ", result.out)

    def test_a_service_on_some_machines(self):
        """The services and start order of the other hosts are unchanged."""
        service = 'service extra { image = std.debian.image, on = ["ops1", "ops2"], memory = 64MiB, cpus = 0.1 }\n'
        self.write("cluster.herd", self.source() + service)
        orders = {step["host"]: change["after"] for step in self.steps() for change in step["changes"]
                  if change["name"] == "start order"}
        self.assertEqual(sorted(orders), ["ops1", "ops2"])
        self.assertIn("extra", orders["ops1"])

    def test_without_text(self):
        """An absent command is not a change, but a variable is, even if it is empty."""
        self.edit((', validate = ["web", "--check"], reload = "SIGHUP"', ""))
        self.commit()
        self.edit(('config { files = ["web.conf"], to = "/etc/web" }', 'env { EMPTY = "" }'))
        changes = {change["name"]: change for step in self.steps() for change in step["changes"]}
        self.assertEqual(sorted(changes), ["core/web/web.conf", "env EMPTY", "mount"])
        self.assertEqual((changes["env EMPTY"]["before"], changes["env EMPTY"]["after"]), ("", "''"))

    def test_secrets(self):
        """Only a secret in `reloaded_secrets` can change without a restart."""
        source = self.source()
        secrets = 'secret one { file = "/etc/herd/secrets/one" }\nsecret two { file = "/etc/herd/secrets/two" }\n'
        for reload, action in ((', reload = "SIGHUP", reloaded_secrets = self.secrets', "reload"),
                               (', reload = "SIGHUP"', "restart"), (", reloaded_secrets = self.secrets", "restart")):
            text = (source + secrets).replace(', reload = "SIGHUP"', reload).replace("ready  = 5s", "secrets = [one]")
            self.write("cluster.herd", text)
            self.commit()
            for old, new, names in (("[one]", "[one, two]", ["secret two"]),
                                    ("[one]", "[two]", ["secret one", "secret two"]),
                                    ("secrets/one", "secrets/other", ["secret one"])):
                self.edit((old, new))
                steps = [step for step in self.steps() if step["name"] == "web"]
                self.assertEqual([step["action"] for step in steps], [action] * 3)
                self.assertEqual([change["name"] for change in steps[0]["changes"]], names)
                self.write("cluster.herd", text)

    def test_secrets_in_variables(self):
        """A container is replaced if a variable gets another secret, or its secret gets another source."""
        text = self.source().replace("ready  = 5s", "env { SEED = one }") + 'secret one { from_env = "ONE" }\n'
        self.write("cluster.herd", text)
        self.commit()
        for old, new, after in (('from_env = "ONE"', 'command = ["pass", "one"]', "secret one (command pass one)"),
                                ("SEED = one", 'SEED = "public"', "public")):
            self.edit((old, new))
            step = next(step for step in self.steps() if step["name"] == "web")
            self.assertEqual((step["action"], [(c["name"], c["before"], c["after"]) for c in step["changes"]]),
                             ("replace", [("env SEED", "secret one (from_env ONE)", after)]))
            self.write("cluster.herd", text)

    def test_where_packages_come_from(self):
        self.assertEqual(self.change('"stretch"', '"buster"'), [("update in place", "cattle", "package source")] * 2)
        self.write("mesos.asc", "-----BEGIN PGP PUBLIC KEY BLOCK-----\nanother\n")
        self.assertIn("+ another  (mesos.asc:2)", self.herdc("plan").out)
        steps = self.steps()
        self.assertEqual({(step["action"], step["name"]) for step in steps}, {("update in place", "cattle")})

    def test_another_name_of_the_agent(self):
        self.assertIn(("drain", "cattle", "program"),
                      self.change('domain = "example.com"', 'domain = "example.com", targets { layout = "clusterd" }'))

    def test_only_an_added_attribute_needs_no_drain(self):
        def action(old, new):
            self.edit((old, new))
            actions = {step["action"] for step in self.steps() if step["kind"] == "slaves"}
            self.commit()
            return actions

        self.assertEqual(action("slaves cattle {", 'slaves cattle { attributes { a = "x" },'), {"restart"})
        self.assertEqual(action('a = "x"', 'b = "y", a = "x"'), {"restart"})
        self.assertEqual(action('a = "x"', 'a = "z"'), {"drain"})
        self.assertEqual(action('b = "y", ', ""), {"drain"})
        action("slaves cattle {", 'slaves cattle { flags { reconfiguration_policy = "equal" },')
        self.assertEqual(action('a = "z"', 'a = "z", c = "w"'), {"drain"})

    def test_a_machine_in_another_pool(self):
        """A host has one agent, regardless of the name of its pool."""
        pool = self.source()[self.source().index("slaves cattle"):self.source().index("image tool")]
        flagged = pool.replace("slaves cattle", "slaves gpu").replace("cow[1..2]", "cow2").replace(
            "  masters", '  flags { attributes = { gpu = "yes" } }\n  masters')
        self.edit(("cow[1..2]", "cow1"), ("image tool", flagged + "image tool"))
        steps = [(step["action"], step["name"], step["host"]) for step in self.steps() if step["kind"] == "slaves"]
        self.assertEqual(steps, [("restart", "gpu", "cow2"), ("keep", "cattle", "cow1")])
        self.assertIn("slaves: cattle -> gpu  (cluster.herd:", self.herdc("plan").out)

    def test_a_group_of_another_name(self):
        self.assertEqual(set(self.change("slaves cattle", "slaves cows")),
                         {("keep", "cows", "slaves"), ("keep", "cows", "machines"),
                          *(("keep", path, path) for path in ("ansible/cluster.json", "ansible/inventory.yml",
                                                              "ansible/site.yml", "hosts.conf"))})

    def test_images(self):
        mode = self.change('"0755"', '"0644"')
        self.assertIn(("replace", "tool", "mode of images/tool/run.sh"), mode)
        registry = self.change('domain = "example.com"', 'domain = "example.com", registry = "other.example.com:5000"')
        self.assertIn(("replace", "tool", "registry"), registry)
        self.assertIn(("replace", "zookeeper", "registry"), registry)

    def test_what_is_chosen_for_the_first_time(self):
        self.write("cluster.herd", self.source() + "environment production {}\nparam size : int = 1\n")
        result = self.herdc("plan", "--env=production", "--param=size=2")
        self.assert_code(result, 0)
        self.assertIn("HEAD does not declare environment `production`", result.err)
        self.assertIn("HEAD does not declare param `size`", result.err)

    def test_the_first_environments(self):
        """One environment keeps the previous hosts, and the other removes nothing from them."""
        self.write("cluster.herd", self.source() + """\
environment production {}
environment staging { change ops { hosts = "s-ops[1..3]", address = "10.0.9.\\(host.number)" }, \
change cattle { hosts = "s-cow1", address = "10.0.8.1" } }
""")
        staging = self.herdc("plan", "--env=staging")
        self.assert_code(staging, 0)
        self.assertIn("HEAD shares no host with environment `staging`, so everything is new", staging.err)
        self.assertIn("add              service zookeeper on s-ops1, s-ops2 and s-ops3", staging.out)
        self.assertNotIn("remove", staging.out)
        self.assert_only_a_take_over(self.herdc("plan", "--env=production"), "demo")

    def assert_only_a_take_over(self, result, old):
        self.assertTrue(result.out.startswith("only "), str(result))
        self.assertNotIn("manual step", result.out)
        self.assertIn(f"warning[HERD7035]: the hosts of `demo-production` run cluster `{old}`", result.err)

    def test_one_environment_more(self):
        self.write("cluster.herd", self.source() + "environment production {}\n")
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=x")
        self.write("cluster.herd",
                   self.source() + 'environment production {}\nenvironment staging {}\n'
                                   'allow HERD4208 because "a test"\n')
        result = self.herdc("plan", "--env=staging")
        self.assert_code(result, 0)
        self.assertIn("so everything is new", result.err)
        self.assertIn("add              service zookeeper on ops1, ops2 and ops3", result.out)

    def test_an_environment_of_another_name(self):
        """A renamed environment is recognized by its hosts."""
        live = "environment live { change zookeeper { cpus = 2 } }\n"
        self.write("cluster.herd", self.source() + live + 'environment staging {}\nallow HERD4208 because "a test"\n')
        self.assert_code(self.herdc("build", "--quiet", "--env=live"), 0)
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=x")
        self.edit(("environment live", "environment production"))
        result = self.herdc("plan", "--env=production")
        self.assert_code(result, 0)
        self.assertIn("environment `production` is compared with `live` in HEAD, which has the same hosts", result.err)
        self.assert_only_a_take_over(result, "demo-live")


class Warnings(Plan):
    def test_a_new_warning_is_shown_and_a_known_one_is_counted(self):
        self.edit(("  cpus   = 1\n", '  cpus   = 1\n  restart = "on-failure:3"\n'))
        self.assertIn("warning[HERD4111]", self.herdc("plan").err)
        self.commit()
        self.edit(("let heap", "# moves each line\nlet heap"))
        result = self.herdc("plan")
        self.assertNotIn("HERD4111", result.err)
        self.assertRegex(result.err, r"note: \d+ warnings? (is|are) not new")
        self.assertIn("warning[HERD4111]", self.herdc("plan", "--verbose").err)

    def test_environments_on_the_same_hosts_are_refused(self):
        self.write("cluster.herd", self.source() + "environment production {}\nenvironment staging {}\n")
        for options in [], ["--env=staging"]:
            result = self.herdc("plan", *options)
            self.assert_code(result, 1)
            self.assertIn("error[HERD4208]", result.err)


class Refused(Plan):
    def source(self):
        return CLUSTER.replace("from std.zookeeper.server {",
                               "{\n  image = tool\n  ensemble { id_env = \"ID\" }\n  env { ID = host.ordinal }").split(
            "service master")[0] + 'image tool { base = std.debian.base }\nallow HERD4128 because "a test"\n'

    def find(self, code, *pairs):
        self.edit(*pairs)
        result = self.herdc("plan")
        self.assert_one(result, code)

    def test_numbers_that_move(self):
        text = (self.directory / "herd.lock").read_text()
        self.write("herd.lock", text.replace('"ops1": 1', '"ops1": 9'))
        self.assert_one(self.herdc("plan"), "HERD7030")

    def test_two_hosts_at_once(self):
        self.find("HERD7031", ("ops[1..3]", "ops[1..5]"))

    def test_in_each_format(self):
        """Every format includes the findings, because a pull request summary shows no other output."""
        self.edit(("ops[1..3]", "ops[1..5]"))
        found = json.loads(self.herdc("plan", "--format=json").out)["findings"]
        self.assertEqual([(one["code"], one["severity"], one["location"]) for one in found],
                         [("HERD7031", "error", "cluster.herd:8")])
        self.assertIn("- **error** HERD7031 cluster.herd:8: ``", self.herdc("plan", "--format=markdown").out)


class CannotRun(Plan):
    def assert_says(self, text, *words):
        result = self.herdc("plan", *words)
        self.assert_code(result, 2)
        self.assertIn(text, result.err)
        self.assertEqual(result.out, "")

    def test_reasons(self):
        self.assert_says("`v9` is neither a git revision nor a directory", "--from", "v9")
        self.assert_says("`--output=x` is neither a git revision nor a directory", "--from=--output=x")
        self.assert_says("`` is neither a git revision nor a directory", "--from", "")
        self.write("broken/cluster.herd", "cluster {")
        self.assert_says("the sources of --from broken do not compile", "--from", "broken")
        (self.directory / ".git").rename(self.directory / "away")
        self.assert_says("is not in a git repository; use `--from DIR` to compare with a directory", "--from", "HEAD")

    def test_an_unreadable_repository_is_not_a_new_project(self):
        self.write(".git/config", "[broken")
        self.assert_code(self.herdc("plan"), 2)
        (self.directory / ".git/HEAD").unlink()
        self.assert_code(self.herdc("plan"), 2)


class NoCommit(Plan):
    def assert_everything_is_new(self):
        result = self.herdc("plan")
        self.assert_code(result, 0)
        self.assertIn("the project has no git commit", result.err)
        self.assertRegex(result.out, r"add +service zookeeper")

    def test_without_a_repository_and_with_an_empty_one(self):
        shutil.rmtree(self.directory / ".git")
        self.assert_everything_is_new()
        self.git("init", "-q")
        self.assert_everything_is_new()


if __name__ == "__main__":
    main()
