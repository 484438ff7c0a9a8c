"""Tests `herdc plan` for renamed services, clusters and directories, and for moved sources."""
import json

from herdc import main
from plan.changes import Plan

SHOP = """\
cluster demo { domain = "example.com" }
machines web { hosts = "web[1..4]", address = "10.0.0.\\(host.number)", directories = ["/srv"] }
volume data { host_path = "/srv/data" }
service shop {
  image  = std.debian.image
  on     = web
  memory = 64MiB
  cpus   = 0.1
  user   = "33:33"
  mounts { "/data" = data }
  env { LEVEL = "info", ROLE = if host.number == 1 then "first" else "other" }
}
"""

MOVE = 'previous { at = ["web1:/srv/data"], data = "move" }'

SPARE = """\
machines spare { hosts = "far1", address = "10.0.1.1" }
service lone { image = std.debian.image, on = spare, memory = 64MiB, cpus = 0.1 }
"""


class Names(Plan):
    def source(self):
        return SHOP

    def plan(self, *words, code=0):
        result = self.herdc("plan", *words)
        self.assert_code(result, code)
        return result

    def test_a_service_with_data(self):
        """The renamed service's script would reject the data; see volumes.sh."""
        self.edit(("service shop", "service store"))
        result = self.plan()
        self.assertIn("warning[HERD7034]: `store` will not start: `/srv/data` contains the data of shop", result.err)
        self.assertEqual(result.err.count("[HERD7034]"), 1, "once for all hosts")
        self.assertNotIn("HERD7034", self.plan("--allow-data-change", "data").err)

    def test_what_shares_or_only_reads_the_data(self):
        for edits in ([("mounts {", "mounts { ")],
                      [("service shop", "service store"), ("= data", "= { volume = data, read_only = true }")]):
            self.edit(*edits)
            self.assertNotIn("HERD7034", self.plan().err)
            self.write("cluster.herd", SHOP)

    def test_a_volume_elsewhere(self):
        self.edit(("/srv/data", "/srv/shop"))
        result = self.plan(code=1)
        self.assertIn("error[HERD7036]: `shop` will start with an empty `/srv/shop`, "
                      "and its data remains in `/srv/data`", result.err)
        self.assertEqual(result.err.count("[HERD7036]"), 1, "once for all hosts")

    def test_a_volume_that_is_not_mounted_any_more(self):
        self.edit(('  mounts { "/data" = data }\n', ""))
        result = self.plan(code=1)
        self.assertIn("error[HERD7036]: `shop` will start with an empty `/data`, and its data remains in `/srv/data`",
                      result.err)
        self.assertEqual(result.err.count("[HERD7036]"), 1, "once for all hosts")

    def test_a_service_that_goes_to_another_machine(self):
        """Data moves only on request, and exists only on hosts where the service ran."""
        self.edit(("on     = web", 'on     = "web1"'))
        self.commit()
        self.edit(('"web1"', '"web2"'))
        result = self.plan(code=1)
        self.assertIn("error[HERD7036]: `shop` will start with an empty `/srv/data` on web2, "
                      "and its data remains on web1", result.err)
        self.assertIn(MOVE, result.err)
        self.edit(('"web2"', '["web1", "web2"]'))
        self.assertNotIn("HERD7036", self.plan().err, "one more, which the source asks for")
        self.edit(('["web1", "web2"]', '"web2"'), ("= data", "= { volume = data, read_only = true }"))
        self.assertIn("HERD7036", self.plan(code=1).err, "it would read an empty volume")

    def test_another_machine_and_another_directory(self):
        self.edit(("on     = web", 'on     = "web1"'))
        self.commit()
        self.edit(('"web1"', '"web2"'), ("/srv/data", "/srv/shop"))
        self.assertIn(MOVE, self.plan(code=1).err)

    def test_another_machine_and_another_name(self):
        self.edit(("on     = web", 'on     = "web1"'))
        self.commit()
        self.edit(('"web1"', '"web2"'), ("service shop", "service store"))
        result = self.plan(code=1)
        self.assertIn("error[HERD7036]: `store` will start with an empty `/srv/data` on web2, "
                      "and its data remains on web1", result.err)
        self.assertIn(MOVE, result.err)

    def test_a_proxy_that_goes_to_another_machine(self):
        """A proxy can rebuild the state in its directory."""
        self.write("cluster.herd",
                   SHOP + 'proxy edge { on = "web1", route "example.com" { servers = ["10.0.9.1:80"] } }\n')
        self.commit()
        self.edit(('on = "web1"', 'on = "web2"'))
        result = self.plan()
        self.assertIn("add              service edge on web2", result.out)
        self.assertNotIn("HERD7036", result.err)

    def test_a_member_that_gets_the_data_from_the_others(self):
        """Members recover the data as long as a quorum remains."""
        self.edit(("on     = web", 'on     = ["web1", "web2", "web3"]\n  upgrade { gate = ["may-go"] }'))
        self.commit()
        for others, count in (('"web2", "web4"', 0), ('"web4"', 1)):
            self.edit(('"web2", "web3"', others))
            self.assertEqual(self.plan(code=count).err.count("error[HERD7036]"), count, others)
            self.edit((others, '"web2", "web3"'))

    def test_two_volumes_that_trade_places(self):
        self.write("cluster.herd", SHOP.replace("= data", '= data, "/log" = log')
                   + 'volume log { host_path = "/srv/log" }\n')
        self.commit()
        self.edit(("= data,", "= other,"), ("= log", "= data"), ("= other,", "= log,"))
        self.assertEqual(self.plan(code=1).err.count("error[HERD7036]"), 2)
        self.plan("--allow-data-change", "data", code=1)
        self.plan("--allow-data-change", "data,log")

    def test_another_mount_point(self):
        self.edit(('"/data"', '"/other"'))
        self.assertIn("--allow-data-change data", self.plan(code=1).err)

    def test_sources_that_do_not_compile(self):
        """The JSON output explains why there is no plan."""
        self.edit(("memory = 64MiB", "memry = 64MiB"))
        findings = json.loads(self.plan("--format", "json", code=1).out)["findings"]
        self.assertEqual([finding["severity"] for finding in findings], ["error"] * len(findings))
        self.assertIn("memry", findings[0]["message"] + findings[-1]["message"])

    def test_a_cluster(self):
        self.edit(("cluster demo", "cluster live"))
        result = self.plan()
        self.assertIn("warning[HERD7035]: the hosts of `live` run cluster `demo`", result.err)
        self.edit(("10.0.0.", "10.0.7."))
        self.assertNotIn("HERD7035", self.plan().err)

    def test_a_cluster_whose_name_locates_its_data(self):
        for volume in ('volume data { host_path = "/srv/\\(cluster.name)" }', "volume data {}"):
            with self.subTest(volume=volume):
                self.write("cluster.herd", SHOP.replace('volume data { host_path = "/srv/data" }', volume))
                self.commit()
                self.edit(("cluster demo", "cluster live"))
                self.assertIn("error[HERD7036]", self.plan(code=1).err)

    def test_two_clusters_are_merged(self):
        first, second = (f'machines m{n} {{ hosts = "h{n}", address = "10.0.0.{n}" }}\n' for n in (1, 2))
        self.write("cluster.herd", f"cluster aa {{\n{first}}}\ncluster bb {{\n{second}}}\n")
        self.commit()
        self.write("cluster.herd", f"cluster cc {{\n{first}{second}}}\n")
        self.assertEqual(self.plan().err.count("warning[HERD7035]"), 2)

    def test_directories_stay(self):
        self.edit((', directories = ["/srv"]', ""))
        result = self.plan("--exit-code", code=1)
        self.assertIn("leave behind     machines web on web1, web2, web3 and web4\n"
                      "    directory /srv: set -> left behind", result.out)

    def test_units_stay(self):
        """The boot unit is not disabled on a host that moved to another group."""
        self.edit(("machines web", "machines shops"), ("on     = web", "on     = shops"))
        text = self.herdc("plan").out
        self.assertIn("boot unit of web: set -> left behind  (cluster.herd:2 in old revision)\n"
                      "    manual step: systemctl disable herd-demo-web on each host: "
                      "it otherwise runs at every boot\n", text)

    def test_the_unit_of_machines_without_services(self):
        """The unit is not removed automatically, so the plan shows a manual step."""
        source = self.source()
        self.write("cluster.herd", source + SPARE)
        self.commit()
        self.write("cluster.herd", source + SPARE.partition("service")[0])
        line = len(source.splitlines()) + 1
        self.assertIn(f"leave behind     machines spare on far1\n"
                      f"    boot unit of spare: set -> left behind  (cluster.herd:{line} in old revision)\n",
                      self.herdc("plan", "--verbose").out)

    def test_a_machine_that_moves_is_counted_where_it_was(self):
        self.edit(("web[1..4]", "web[1..3]"),
                  ("volume data",
                   'machines spare { hosts = "web[4..5]", address = "10.0.0.\\(host.number)" }\nvolume data'))
        trust, summary = self.plan("--allow-data-change=data").out.split("\n\n")[:2]
        self.assertIn("hosts: changed", trust)
        self.assertTrue(summary.startswith("shop will be removed on 1 of 4 web hosts; "))

    def test_one_service_for_several_reasons(self):
        self.edit(('"info"', '"debug"'), ('== 1 then "first"', '<= 2 then "main"'))
        self.assertTrue(self.plan().out.startswith("shop will be replaced on 4 of 4 web hosts\n\n"))


class Moved(Plan):
    def source(self):
        return SHOP

    def setUp(self):
        super().setUp()
        (self.directory / "infra").mkdir()
        for name in "cluster.herd", "herd.lock":
            self.git("mv", name, f"infra/{name}")
        self.git("commit", "--quiet", "--message=moved")
        self.git("mv", "infra", "ops")

    def test_a_directory_of_another_name(self):
        result = self.herdc("plan", "ops/cluster.herd")
        self.assertTrue(result.out.startswith("no changes"), str(result))
        self.assertIn("note: cluster.herd was named infra/cluster.herd in HEAD", result.err)
        self.assertTrue(self.herdc("plan", "--from=HEAD~", "ops/cluster.herd").out.startswith("no changes"))

    def test_notes_are_in_the_output(self):
        self.git("rm", "--quiet", "--cached", "-r", "ops")  # new name is untracked
        note = "cluster.herd does not exist in HEAD, so everything is new"
        self.assertEqual(json.loads(self.herdc("plan", "--format=json", "ops/cluster.herd").out)["notes"], [note])
        self.assertIn(f"- note: `{note}`\n", self.herdc("plan", "--format=markdown", "ops/cluster.herd").out)


if __name__ == "__main__":
    main()
