"""The logins of Mesos, Marathon and Chronos, the ports that they leave open, and the racks of examples/production."""
import json

from herdc import ROOT, Case, main

EXAMPLE = (ROOT / "examples/production/cluster.herd").read_text()
MASTERS = "service mesos-master from std.mesos.master {"
MARATHON = "service marathon from std.marathon.server {"
CHRONOS = "app chronos from std.chronos.app {"
RESTRICTED = ", allow_from = [lan.subnet] }"


class Production(Case):
    def findings(self, *edits):
        """Returns the findings of the example, except for its missing pins and secrets."""
        source = EXAMPLE
        for old, new in edits:
            self.assertEqual(source.count(old), 1, old)
            source = source.replace(old, new)
        self.write("cluster.herd", source)
        self.write("herd.lock", (ROOT / "examples/production/herd.lock").read_text())
        found = json.loads(self.herdc("check", "--format=json").out)["findings"]
        return [finding for finding in found if finding["code"] not in ("HERD7001", "HERD4216")]

    def codes(self, *edits):
        return [finding["code"] for finding in self.findings(*edits)]

    def generated(self, stage):
        self.assertEqual(self.codes(('"required"', f'"{stage}"')), [])
        self.assert_code(self.herdc("build"), 0)
        tree = self.directory / "generated/factual-mesosphere"
        return lambda path: (tree / path).read_text()

    def test_each_stage_changes_only_one_side(self):
        stages = {}
        for stage in "known", "used", "required":
            read = self.generated(stage)
            stages[stage] = {
                "masters": read("core/mesos-master.sh"),
                "clients": [read("core/marathon.sh"), read("slaves/cattle/provision.sh")],
                "proxy": read("haproxy/edge.cfg"),
            }
        known, used, required = stages.values()
        self.assertEqual(known["masters"], used["masters"])
        self.assertEqual(used["clients"], required["clients"])
        self.assertEqual(known["proxy"], required["proxy"])
        self.assertNotIn("=true", "".join(line for line in used["masters"].splitlines() if "AUTHENTICATE" in line))
        self.assertIn("MESOS_AUTHENTICATE_HTTP_READONLY=true", required["masters"])
        for text in known["clients"]:
            self.assertNotRegex(text, "(agent|framework)-password")
        for text in used["clients"]:
            self.assertIn("framework-password", text)
        self.assertIn("uri /master/redirect ", known["proxy"])

    def test_incomplete_logins_have_one_error(self):
        for old, new, text in (
                ('logins             = "required"', "", "on a running one, first deploy"),
                ("agent_password     = agent-password", "", "a secret of its own"),
                ("= framework-password\n", "= agent-password\n", "a secret of its own"),
                (MASTERS, MASTERS + " secrets = [deploy-key],", "use `+=`"),
                (MASTERS, MASTERS + ' env { MESOS_CREDENTIALS = "/etc/logins" },', "sets MESOS_CREDENTIALS"),
                ('only = "leader"', 'only = "leader", check = "/master/state"', "cannot show the leader"),
                (MASTERS, MASTERS + ' frameworks = ["marathon"],', "the principal of Chronos")):
            with self.subTest(old=old):
                errors = [one["message"] for one in self.findings((old, new)) if one["severity"] == "error"]
                self.assertEqual([text in message for message in errors], [True], errors)

    def test_other_masters_need_no_output_for_logins(self):
        masters = EXAMPLE[EXAMPLE.index(MASTERS):EXAMPLE.index(MARATHON)]
        own = """service mesos-master {
          image = std.debian.image, on = ops, memory = 1GiB, cpus = 1, provides = "mesos-master", ports { http = 5050 }
          secrets = [agent-password, framework-password], env { TOKEN = deploy-key, NAME = host.name }
          output zk = "zk://ops100:2181/mesos"
        }
        """
        self.assertEqual([one for one in self.findings((masters, own)) if one["severity"] == "error"], [])

    def test_the_plain_ports_stay_open(self):
        for block, setting, codes in (
                (MASTERS, "env { LIBPROCESS_SSL_ENABLED = true }", ["HERD6227"]),
                (MASTERS, "env { LIBPROCESS_SSL_ENABLED = 1, LIBPROCESS_SSL_SUPPORT_DOWNGRADE = false }", ["HERD6227"]),
                (MASTERS, "env { LIBPROCESS_SSL_ENABLED = true, LIBPROCESS_SSL_SUPPORT_DOWNGRADE = true }", []),
                (MASTERS, 'env { MESOS_IP = "127.0.0.1" }', ["HERD6227"]),
                (MARATHON, "settings { disable_http = true }", ["HERD6227"]),
                (MARATHON, 'env { MARATHON_DISABLE_HTTP = "" }', ["HERD6227"]),
                (MARATHON, 'args = ["--disable_http"]', ["HERD6227"]),
                (MARATHON, "settings { disable_http = false }", []),
                (MARATHON, 'settings { http_address = "localhost" }', ["HERD6227"]),
                (MARATHON, "settings { http_address = host.address }", []),
                (CHRONOS, 'settings { http_address = "127.0.0.1" }', ["HERD6227"])):
            with self.subTest(setting=setting):
                self.assertEqual(self.codes((block, f"{block} {setting},")), codes)

    def test_a_login_protects_marathon_and_chronos_but_not_the_masters(self):
        for target, codes in (("marathon.ports.http", ["HERD6411"]), ("chronos.ports.http", ["HERD6411"]),
                              ('only = "leader"', ["HERD4115"])):
            with self.subTest(target=target):
                self.assertEqual(self.codes((target + RESTRICTED, target + " }")), codes)
        self.assertEqual(self.codes(("marathon.ports.http" + RESTRICTED, "marathon.ports.libprocess }")), ["HERD4115"])
        self.assertEqual(self.codes(("  api_login = api-login\n  ports", "  ports")), ["HERD4158"])

    def test_only_ensembles_are_compared_with_the_racks_of_the_agents(self):
        one_rack = ('"ops110" = { rack = "b" }, "ops120" = { rack = "c" }', '"ops[110..120 step 10]" = { rack = "a" }')
        self.assertEqual([(one["code"], one["message"].split("`")[1]) for one in self.findings(one_rack)],
                         [("HERD4126", "zookeeper"), ("HERD4126", "mesos-master")])
        self.assertEqual(self.codes(('"ops110" = { rack = "b" }', '"ops110" = { rack = "a" }')), ["HERD4127"])

        pool = EXAMPLE[EXAMPLE.index("  hosts = {\n"):EXAMPLE.index("  address = cidr_host")]
        for attribute, codes in (('"a"', []), ('"r\\(mod(host.number, 2))"', ["HERD4126"] * 2)):
            agents = (pool, f'  hosts = "cow[00001..00200]"\n  attributes {{ rack = {attribute} }}\n')
            self.assertEqual(self.codes(one_rack, agents, (', spread = ["rack"]', "")), codes)


if __name__ == "__main__":
    main()
