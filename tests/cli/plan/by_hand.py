"""Tests `herdc plan` for manual steps that no script performs, and for state left behind on hosts."""
import re

from herdc import main
from plan.changes import CLUSTER, Plan

SHOP = """\
service shop {
  image  = std.debian.image
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  user   = "33:33"
  mounts { "/data" = files }
}
volume files { host_path = "/srv/shop" }
proxy edge {
  on      = ops
  network = "bridge"
  route "web.example.com" { servers = ["10.0.9.1:80"] }
}
"""

PREPARE = "machines/GROUP/prepare.sh on all hosts, whose firewalls must admit the new members"


def without_preface(steps):
    assert steps[0] == "none with `herdc deploy --prune`, which runs the following", steps
    return list(steps[1:])


class Shop(Plan):
    def source(self):
        return CLUSTER + SHOP


class ByHand(Shop):
    def by_hand(self, name):
        """Returns the manual steps, which must be the same for each host."""
        found = [step.get("manual_steps", []) for step in self.steps() if step["name"] == name]
        self.assertEqual(found, [found[0]] * 3)
        return found[0]

    def test_a_port_at_which_members_are_asked(self):
        """Running members listen on the old port until they are replaced, but the gate queries them first."""
        self.edit(("  cpus   = 1\n", "  cpus   = 1\n  ports { client { host_port = 2182 } }\n"))
        todo, = self.by_hand("zookeeper")
        self.assertTrue(todo.startswith("`herdc deploy --only zookeeper --skip-gate zookeeper`"), todo)
        self.assertIn("port 2182", todo)
        self.assertIn("\n    manual step: `herdc deploy --only", self.herdc("plan").out)
        self.assertIn("\n    manual step: `herdc deploy --only", self.herdc("plan", "--format=markdown").out)

    def test_ports_that_lie_beside_the_data(self):
        for port in "client", "peer", "election":
            self.git("checkout", "cluster.herd")
            self.edit(("  cpus   = 1\n", f"  cpus   = 1\n  ports {{ {port} = 4000 }}\n"))
            self.assert_one(self.herdc("plan"), "HERD7043")
            self.assertEqual(self.by_hand("zookeeper"), [])
        self.edit(('"/srv/data"', '"/srv/empty"'))
        self.assertNotIn("HERD7043", self.herdc("plan").err)

    def test_a_port_at_which_nobody_is_asked(self):
        self.edit(("  cpus   = 1\n", "  cpus   = 1\n  ports { admin = 8080 }\n"))
        self.assertEqual(self.by_hand("zookeeper"), [])

    def test_the_owner_of_data(self):
        """An existing directory keeps its owner, so the service could not write to it."""
        self.edit(('"33:33"', '"34:34"'))
        todo, = self.by_hand("shop")
        self.assertTrue(todo.startswith("chown -R 34:34 /srv/shop on each host"), todo)


class Members(Plan):
    """The steps follow the order in docs/how-to/zookeeper.md and use `core/SERVICE-members.sh`."""

    def todo(self, old, new):
        self.edit((old, new))
        step, = [step for step in self.steps() if step["kind"] == "members of"]
        self.write("cluster.herd", self.source())
        return without_preface(step["manual_steps"])

    def test_one_more(self):
        self.assertEqual(self.todo("ops[1..3]", "ops[1..4]"), [
            PREPARE, "then core/zookeeper.sh on ops4",
            "then core/zookeeper.sh on ops1, ops2 and ops3, one at a time",
            "then core/zookeeper-members.sh on ops1, ops2 or ops3"])

    def test_one_less(self):
        self.assertEqual(self.todo("ops[1..3]", "ops[1..2]"), [
            "core/zookeeper-members.sh on ops1 or ops2",
            "then core/zookeeper.sh --leave on ops3, unless permanently down",
            "then core/zookeeper.sh on ops1 and ops2, one at a time"])

    def test_one_in_the_place_of_another(self):
        self.assertEqual(self.todo("ops[1..3]", "ops[2..4]"), [
            PREPARE, "then core/zookeeper.sh on ops4",
            "then core/zookeeper-members.sh on ops2 or ops3",
            "then core/zookeeper.sh --leave on ops1, unless permanently down",
            "then core/zookeeper.sh on ops2 and ops3, one at a time"])

    def test_all_others(self):
        """No new member has the ensemble's data, regardless of the order."""
        self.edit(("ops[1..3]", "ops[4..6]"))
        result = self.herdc("plan")
        self.assert_code(result, 1)
        self.assertEqual(re.findall(r"error\[(\w+)\]", result.err), ["HERD7041", "HERD7042"])  # the masters too
        self.assertIn("`zookeeper` would start empty because no member is kept", result.err)
        self.assertIn("add ops4, ops5 and ops6 in one deployment and remove ops1, ops2 and ops3 in the next",
                      result.err)
        self.assertIn("1 ensemble will be replaced\n", result.out)
        self.assertNotIn("manual step: core/zookeeper", result.out)

    def test_fewer_than_half_stay(self):
        """The new members sync from the remaining member while the old ones are still running."""
        self.assertEqual(self.todo("ops[1..3]", "ops[3..5]"), [
            PREPARE, "then core/zookeeper.sh on ops4 and ops5",
            "then core/zookeeper-members.sh on ops3",
            "then core/zookeeper.sh --leave on ops1 and ops2, unless permanently down",
            "then core/zookeeper.sh on ops3"])

    def test_another_name(self):
        """No member remains from which the new ones could sync."""
        self.edit(("ops[1..3]", "core[1..3]"))
        result = self.herdc("plan")
        self.assertIn("error[HERD7041]: `zookeeper` would start empty because no member is kept", result.err)
        self.assertNotIn("manual step", result.out)
        self.assertIn("keep the names of a quorum", " ".join(result.err.split()))

    def test_another_name_for_most(self):
        """The old members cannot run alongside the new ones, and one member is not a quorum."""
        self.edit(('"ops[1..3]"', '["ops1", "core[2..3]"]'))
        result = self.herdc("plan")
        self.assert_code(result, 1)
        self.assertEqual(re.findall(r"error\[(\w+)\]", result.err), ["HERD7041"])
        words = " ".join(result.err.split())
        self.assertIn("`zookeeper` would start empty because no quorum is kept", words)
        self.assertIn("or rename one host per deployment", words)
        self.assertIn("`master` loses its replicated log", words)
        self.assertNotIn("--init-volume", words)
        self.assertNotIn("manual step", result.out)

    def test_another_name_for_two_of_five(self):
        """Three members keep running during the change."""
        self.edit(("ops[1..3]", "ops[1..5]"))
        self.commit()
        self.edit(('"ops[1..5]"', '["ops[1..3]", "core[4..5]"]'))
        result = self.herdc("plan")
        self.assert_code(result, 0)
        self.assertIn("manual step: then core/zookeeper.sh on core4 and core5\n", result.out)

    def test_a_new_machine_at_the_old_address(self):
        """The host is a new member despite its address, and `--leave` cannot run on the old host."""
        self.edit(('"ops[1..3]"', '["ops1", "ops2", "core3"]'))
        step, = [step for step in self.steps() if step["kind"] == "members of"]
        self.assertEqual(without_preface(step["manual_steps"]), [
            PREPARE, "then core/zookeeper.sh on core3",
            "then core/zookeeper-members.sh on ops1 or ops2",
            "then core/zookeeper.sh on ops1 and ops2, one at a time"])
        self.assertIn("--only zookeeper --init-volume HOST:VOLUME`", " ".join(self.herdc("plan").err.split()))

    def test_other_machines_in_another_order(self):
        self.edit(('"ops[1..3]"', '["ops3", "ops1", "ops2"]'))
        self.assertNotIn("manual step", self.herdc("plan").out)


class Quorum(Plan):
    """Members with a configured quorum size are changed in the order that `zookeeper-roll --quorum` allows."""

    def todo(self, hosts):
        """Returns the manual steps, which must be the same for all hosts."""
        self.edit(("ops[1..3]", hosts))
        found = {tuple(step["manual_steps"]) for step in self.steps()
                 if step["name"] == "master" and step.get("manual_steps")}
        self.write("cluster.herd", self.source())
        self.assertEqual(len(found), 1)
        return without_preface(found.pop())

    WAITS = "; the ensemble may have no quorum while a member restarts"

    def test_more(self):
        self.assertEqual(self.todo("ops[1..5]"), [
            "core/master.sh on ops1, ops2 and ops3, one at a time" + self.WAITS,
            "then core/master.sh on ops4 and ops5"])

    def test_less(self):
        self.assertEqual(self.todo("ops[1..2]"), [
            "core/master.sh --leave on ops3; if permanently down, --break-lock on another member",
            "then core/master.sh on ops1 and ops2, one at a time" + self.WAITS])

    def test_one_in_the_place_of_another(self):
        """Two of three members always run, because the new one starts before the others are replaced."""
        self.assertEqual(self.todo("ops[2..4]"), [
            "core/master.sh --leave on ops1; if permanently down, --break-lock on another member",
            "then core/master.sh on ops4",
            "then core/master.sh on ops2 and ops3, one at a time"])

    def test_a_third(self):
        """Two members are a quorum of both two and three."""
        self.edit(("ops[1..3]", "ops[1..2]"))
        self.commit()
        self.edit(("ops[1..2]", "ops[1..3]"))
        self.assertEqual(self.todo("ops[1..3]"), [
            "core/master.sh on ops3",
            "then core/master.sh on ops1 and ops2, one at a time"])

    def test_from_five_to_three(self):
        """The three remaining members require a quorum of three until the first two are replaced."""
        self.edit(("ops[1..3]", "ops[1..5]"))
        self.commit()
        self.edit(("ops[1..5]", "ops[1..3]"))
        self.assertEqual(self.todo("ops[1..3]"), [
            "core/master.sh --leave on ops4 and ops5; if permanently down, --break-lock on another member",
            "then core/master.sh on ops1, ops2 and ops3, one at a time" + self.WAITS])

    def test_one_of_five_in_the_place_of_another(self):
        """Three members are always running."""
        self.edit(("ops[1..3]", "ops[1..5]"))
        self.commit()
        self.edit(("ops[1..5]", "ops[1..3]"))
        self.assertEqual(self.todo("ops[2..6]"), [
            "core/master.sh --leave on ops1; if permanently down, --break-lock on another member",
            "then core/master.sh on ops6",
            "then core/master.sh on ops2, ops3, ops4 and ops5, one at a time"])

    def assert_lost(self, before, after, said, help):
        """Checks that the plan reports the error and no step that would have to be undone."""
        self.edit(("ops[1..3]", "ops[1..6]"), ("on        = ops", f"on        = {before}"),
                  ('allow HERD4142 because "a test"\n}',
                   'mounts { "/workdir" = work }\n}\nvolume work { host_path = "/srv/work" }'))
        self.commit()
        self.edit((f"on        = {before}", f"on        = {after}"))
        result = self.herdc("plan")
        self.assert_one(result, "HERD7042")
        words = " ".join(result.err.split())
        self.assertIn(f"`master` would lose its replicated log: {said}", words)
        self.assertIn(help, words)
        self.assertNotIn("manual step: core/master.sh", result.out)
        self.assertNotIn("HERD7036", result.err)

    def test_all_others(self):
        self.assert_lost('"ops[1..3]"', '"ops[4..6]"', "none of its 3 members would have it, and 2 are needed",
                         "add or remove one host per deployment")

    def test_fewer_than_half_stay(self):
        self.assert_lost('"ops[1..3]"', '"ops[3..5]"', "1 of its 3 members would have it", "add or remove one host")

    def test_a_master_alone(self):
        self.assert_lost('"ops1"', '"ops[1..3]"', "1 of its 3 members would have it",
                         "stop the member, delete its replicated log")

    def test_a_master_alone_that_moves(self):
        """The data of a single master can be moved with it."""
        self.edit(("on        = ops", 'on        = "ops1"'))
        self.commit()
        self.edit(('on        = "ops1"', 'on        = "ops2"'))
        self.assertNotIn("HERD7042", self.herdc("plan").err)

    def test_new_masters(self):
        """The masters are not running yet, so no order is required."""
        source = self.source()
        self.write("cluster.herd", source[:source.index("service master")])
        self.commit()
        self.write("cluster.herd", source)
        self.assertNotIn("manual step", self.herdc("plan").out)


class Renamed(Plan):
    """A service that is moved and renamed in one edit loses the same data as one that is only moved."""
    KEEPER = ("service zookeeper", "service keeper"), ("zookeeper = zookeeper", "zookeeper = keeper")
    TWIN = ('service {} from std.zookeeper.server {{ on = "ops[4..6]", memory = 1GiB, cpus = 1, '
            'mounts {{ "/data" = data, "/data-log" = log }} }}\n')

    def source(self):
        return CLUSTER.replace("ops[1..3]", "ops[1..6]").replace("= ops\n", '= "ops[1..3]"\n')

    def found(self, *pairs):
        self.edit(*pairs)
        result = self.herdc("plan")
        return re.findall(r"\[(HERD7\w+)\]", result.err), " ".join(result.err.split())

    def test_an_ensemble(self):
        codes, words = self.found(*self.KEEPER, ('"ops[1..3]"', '"ops[4..6]"'))
        self.assertEqual(codes, ["HERD7041"])
        self.assertIn("`keeper` replaces `zookeeper`: keep the old name while you change its hosts", words)

    def test_masters(self):
        codes, words = self.found(("service master", "service lords"),
                                  ('on        = "ops[1..3]"', 'on        = "ops[4..6]"'))
        self.assertEqual(codes, ["HERD7042"])
        self.assertIn("`lords` replaces `master`", words)

    def test_both(self):
        codes, _ = self.found(*self.KEEPER, ("service master", "service lords"), ('"ops[1..3]"', '"ops[4..6]"'),
                              ('"ops[1..3]"', '"ops[4..6]"'))
        self.assertEqual(codes, ["HERD7041", "HERD7042"])

    def test_on_the_same_machines(self):
        """No data is lost, but the marker files and the port conflict."""
        codes, _ = self.found(*self.KEEPER)
        self.assertEqual(set(codes), {"HERD7034", "HERD7038", "HERD7057"})

    def test_another_one_beside_it(self):
        self.write("cluster.herd", self.source() + self.TWIN.format("other"))
        codes, words = self.found(*self.KEEPER, ('"ops[1..3]"', '"ops[4..6]"'),
                                  ('"ops[4..6]", memory', '"ops[1..3]", memory'))
        self.assertIn("HERD7041", codes)
        self.assertIn("`keeper` replaces `zookeeper`", words)

    def test_one_that_nobody_needed(self):
        """The dependents switched to an existing ensemble."""
        self.write("cluster.herd", self.source().replace("ops[1..6]", "ops[1..9]") + self.TWIN.format("other"))
        self.commit()
        codes, _ = self.found(*self.KEEPER, ("zookeeper = keeper", "zookeeper = other"), ('"ops[1..3]"', '"ops[7..9]"'))
        self.assertEqual(codes, ["HERD7041"], "its state is still left behind")

    def test_members_that_read_their_list_when_they_start(self):
        self.write("cluster.herd",
                   self.source().replace("from std.zookeeper.server {",
                                         "{\n  image = tool\n  ensemble { id_env = \"ID\" }\n"
                                         "  env { ID = host.ordinal }").split(
            "service master")[0] + "image tool { base = std.debian.base }\n")
        self.commit()
        codes, _ = self.found(("service zookeeper", "service keeper"), ('"ops[1..3]"', '"ops[4..6]"'))
        self.assertEqual(codes, ["HERD7031"])


class NeedsPlanner(Plan):
    def source(self):
        site = 'image = std.debian.image, on = "ops1", memory = 64MiB, cpus = 0.1'
        return CLUSTER + f"""
volume uploads {{ host_path = "/srv/uploads" }}
service shop {{ {site}, ports {{ http = 8001 }}, env {{ V = "1" }}, mounts {{ "/media" = uploads }} }}
service media {{ {site}, ports {{ http = 8002 }} }}
proxy edge {{
  on = ops
  route "web.example.com" {{ to = shop.ports.http }}
}}
"""

    def named(self, *edits):
        self.edit(*edits)
        found = self.herdc("plan", "--allow-data-change", "uploads").err
        return re.findall(r"HERD7057\]: the playbook refuses this commit, because (.*?); ", found)

    def test_a_port(self):
        self.assertEqual(self.named(("8001", "8003")), [])
        self.assertEqual(self.named(("8002", "8001")), ["port 8001/tcp passes from shop to media"])

    def test_the_port_of_a_removed_service_without_a_route(self):
        self.assertEqual(self.named(("service media", "service pictures")), [])

    def test_a_single_service_with_a_route(self):
        self.assertEqual(self.named(('env { V = "1" }, mounts { "/media" = uploads }', 'replication = "single"')), [])
        self.commit()
        self.assertEqual(self.named(('shop { image = std.debian.image, on = "ops1"',
                                     'shop { image = std.debian.image, on = "ops2"')),
                         ["shop on ops1 has a route, and must stop before its successor starts"])

    def test_a_volume(self):
        mount = ', mounts { "/media" = uploads }'
        self.assertEqual(self.named((mount, ""), ("8002 }", "8002 }" + mount)),
                         ["volume uploads passes from shop to media"])

    def test_a_route(self):
        route = '  route "web.example.com/media" { to = media.ports.http }\n'
        self.assertEqual(self.named(('  route "', route + '  route "')), [])
        self.assertEqual(self.named(('V = "1"', 'V = "2"')),
                         ["shop is updated while it loses route web.example.com/media"])

    def test_members(self):
        self.assertEqual(self.named(("ops[1..3]", "ops[1..4]")), ["the members of zookeeper change"])


class Left(Shop):
    def find(self, code, *pairs, exit_code=0):
        self.edit(*pairs)
        result = self.herdc("plan")
        self.assert_code(result, exit_code)
        self.assertEqual(result.err.count(f"warning[{code}]"), 1, str(result))
        return result.err

    def test_a_proxy_of_another_name(self):
        """The old proxy holds the port until it is removed manually."""
        found = self.find("HERD7038", ("proxy edge", "proxy front"))
        self.assertIn("`front` cannot start while `edge` still uses port 80/tcp", found)
        self.assertIn("keep the old name; or, on each of ops1, ops2 and ops3: `docker stop edge && docker rm edge`, "
                      "then `core/front.sh`",
                      " ".join(found.split()))

    def test_another_port(self):
        self.edit(("proxy edge {", "proxy front {\n  port = 81"))
        self.assertNotIn("HERD7038", self.herdc("plan").err)

    def test_machines_of_another_name(self):
        found = self.find("HERD7039", ("ops[1..3]", "core[1..3]"), exit_code=1)  # the ensemble is lost
        self.assertIn("`core1`, `core2` and `core3` have the old addresses of `ops1`, `ops2` and `ops3`", found)

    def test_one_machine_of_another_name(self):
        found = self.find("HERD7039", ('"ops[1..3]"', '["ops1", "ops2", "core3"]'))
        self.assertIn("`core3` has the old address of `ops3`, and the scripts will treat it as a different host", found)

    def test_rows_of_a_machine_of_another_name(self):
        """A renamed host is distinguished from a new host."""
        self.edit(('"ops[1..3]"', '["ops1", "ops2", "core3", "ops4"]'))
        self.assertEqual({(step["action"], step["host"]): step["because"].partition("; ")[2] for step in self.steps()
                          if step["kind"] == "machines" and step["action"] in ("add", "remove")},
                         {("remove", "ops3"): "its address now belongs to another host name",
                          ("add", "core3"): "its address belonged to another host name", ("add", "ops4"): ""})

    def test_a_number_outside_of_an_ensemble(self):
        """Without an ensemble, no peer can restore the data."""
        self.write("cluster.herd", self.source()
                   + 'service broker { image = std.debian.image, on = "ops3", memory = 64MiB, cpus = 0.1, '
                   'env { ID = "\\(host.ordinal)" } }\n')
        self.commit()
        self.edit(('"ops[1..3]"', '["ops1", "ops2", "core3"]'), ('on = "ops3"', 'on = "core3"'))
        found = self.herdc("plan").err
        self.assertIn("`zookeeper` also finds the old member ID", found)
        self.assertNotIn("`broker` also finds the old member ID", found)

    def test_addresses_that_trade_places(self):
        """The names are unchanged, but the data and ordinal of each are on another machine."""
        found = self.find("HERD7039", ("host.number)", "if host.number == 3 then 3 else 3 - host.number)"))
        self.assertIn("`ops1` and `ops2` have the old addresses of `ops2` and `ops1`", found)
        self.assertIn("keep the address of each name", found)

    def test_names_that_move_on(self):
        found = self.find("HERD7039", ("ops[1..3]", "ops[2..4]"), ("host.number)", "host.number - 1)"), exit_code=1)
        self.assertIn("`ops2`, `ops3` and `ops4` have the old addresses of `ops1`, `ops2` and `ops3`", found)

    def test_new_addresses(self):
        self.edit(("10.0.0.", "10.0.7."))
        self.assertNotIn("HERD7039", self.herdc("plan").err)

    def test_other_machines(self):
        self.edit(("ops[1..3]", "core[1..3]"), ("10.0.0.", "10.0.7."))
        self.assertNotIn("HERD7039", self.herdc("plan").err)


class Ports(Plan):
    """The scripts run in start order, one per service. One diagnostic gives an order that works."""
    SERVICE = "service {} {{ image = std.debian.image, on = {}, memory = 64MiB, cpus = 0.1, ports {{ http = {} }} }}\n"

    def services(self, hosts, ports):
        return CLUSTER + "".join(self.SERVICE.format(name, on, port)
                                 for name, on, port in zip(("aa", "bb", "cc"), hosts, ports))

    def found(self, old, new, hosts=("ops", "ops", "ops"), new_hosts=None):
        self.write("cluster.herd", self.services(hosts, old))
        self.commit()
        self.write("cluster.herd", self.services(new_hosts or hosts, new))
        result = self.herdc("plan")
        self.assert_code(result, 0)
        return [" ".join(part.split()) for part in result.err.split("warning[HERD7038]: ")[1:]]

    def test_one_that_gives_its_port_up_later(self):
        found, = self.found((81, 82), (82, 83))
        self.assertIn("`aa` cannot start while `bb` still uses port 82/tcp", found)
        self.assertIn("on each of ops1, ops2 and ops3: `core/bb.sh`, then `core/aa.sh`", found)
        self.assertIn("`herdc deploy` hands the port over", found)

    def test_one_that_gives_its_port_up_before(self):
        self.assertEqual(self.found((81, 82), (83, 81)), [])

    def test_two_that_trade_ports(self):
        found, = self.found((81, 82), (82, 81))
        self.assertIn(": `docker stop bb`, then `core/aa.sh`, then `core/bb.sh`", found)
        self.assertIn("`herdc deploy` refuses ports that pass in a cycle", found)

    def test_two_that_meet_on_one_machine(self):
        found, = self.found((81, 82), (82, 81), hosts=('["ops1", "ops2"]', '["ops2", "ops3"]'))
        self.assertIn("help: on ops2: `docker stop bb`", found)

    def test_three_in_a_circle(self):
        found, = self.found((81, 82, 83), (82, 83, 81))
        self.assertIn(": `docker stop bb`, then `core/aa.sh`, then `core/cc.sh`, then `core/bb.sh`", found)

    def test_one_that_leaves_the_machine(self):
        """Nothing was renamed, so the service's script can be run with `--leave`."""
        found = self.found((81, 81), (81, 81), hosts=('"ops1"', '"ops3"'), new_hosts=('"ops3"', '"ops1"'))
        self.assertEqual(len(found), 2)
        self.assertIn("help: on ops3: `core/bb.sh --leave`, then `core/aa.sh`", found[0])
        self.assertIn("help: on ops1: `core/aa.sh --leave`, then `core/bb.sh`", found[1])


class Checked(Plan):
    """Covers a check that queries the service's old address."""
    def source(self):
        return CLUSTER + """\
service web {
  image  = std.debian.image
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  ports { http = 8080 }
  health { command = ["curl", "-f", "http://localhost:8080/"] }
}
"""

    def test_a_port_that_was_changed(self):
        self.edit(("http = 8080", "http = 9000"))
        found = self.herdc("plan").err
        self.assertEqual(found.count("HERD7040"), 2, found)  # includes the `herdc explain` line
        self.assertIn("`web` no longer listens on port 8080", found)

    def test_both_were_changed(self):
        self.edit(("http = 8080", "http = 9000"), ("localhost:8080", "localhost:9000"))
        self.assertNotIn("HERD7040", self.herdc("plan").err)


class Slaves(Plan):
    def source(self):
        return CLUSTER + 'slaves cattle { hosts = "cow[1..9]", address = "10.0.1.\\(host.number)", masters = master }\n'

    def todo(self, host):
        return next(step.get("manual_steps", [])
                    for step in self.steps() if step["kind"] == "slaves" and step["host"] == host)

    def test_removed_slaves(self):
        """provision.sh covers only the hosts in its pool."""
        self.edit(("cow[1..9]", "cow[1..8]"))
        todo, = self.todo("cow9")
        self.assertTrue(todo.startswith("systemctl disable --now mesos-agent on each"), todo)

    def test_slaves_of_another_name(self):
        """provision.sh finds the agents running, and they should keep running."""
        self.edit(("cow[1..9]", "ox[1..9]"))
        self.assertNotIn("manual step", self.herdc("plan").out)

    def test_agents_of_another_name(self):
        self.edit(('{ domain = "example.com" }', '{ domain = "example.com", targets { layout = "mesosphere" } }'))
        todo, = self.todo("cow9")
        self.assertIn("skips the agent while mesos-agent runs", todo)

    def test_many_machines_in_few_words(self):
        self.edit(("cow[1..9]", "cow[1..40]"))
        self.assertIn("31 hosts from cow10 to cow40", self.herdc("plan").out)


if __name__ == "__main__":
    main()
