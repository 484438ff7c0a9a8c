"""The checks, `plan` and `--survive` treat a service as a quorum exactly if it declares `ensemble`."""
import json
import re
from pathlib import Path

from herdc import main
from plan.changes import Plan

HOSTS = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..6]", address = "10.0.0.\\(host.number)" }
"""

ETCD = HOSTS + """\
volume data { host_path = "/srv/data" }
service etcd from etcd-server {
  on     = "ops[1..3]"
  memory = 1GiB
  cpus   = 1
  mounts { "/data" = data }
}
service client {
  image  = std.debian.image
  on     = "ops[4..6]"
  memory = 64MiB
  cpus   = 0.1
  env { ETCD = etcd.endpoints }
}
""" + (Path(__file__).parent / "etcd.herd").read_text()

KAFKA = HOSTS + """\
service kafka {
  image  = std.debian.image
  on     = "ops[1..3]"
  memory = 1GiB
  cpus   = 1
  env { BROKER_ID = host.ordinal }
}
"""


def add(line):
    """Returns an edit that adds a line to the first service."""
    return "  cpus   = 1\n", f"  cpus   = 1\n  {line}\n"


class EnsembleCase(Plan):
    def codes(self, command, *edits):
        self.edit(*edits)
        self.result = self.herdc(command)
        self.assert_ran(self.result)
        return re.findall(r"\[(HERD\d+)\]", self.result.err)

    def losses(self):
        result = self.herdc("check", "--survive", "2", "--format=json")
        self.assert_code(result, 0)
        return json.loads(result.out)["clusters"][0]["losses"]


class Etcd(EnsembleCase):
    def source(self):
        return ETCD

    def test_valid_cluster(self):
        self.assertEqual(self.codes("check"), [])

    def test_even_number_of_members(self):
        self.assertEqual(self.codes("check", ('"ops[1..3]"', '"ops[1..4]"')), ["HERD4121"])

    def test_quorum_in_one_rack(self):
        racks = '{ "ops[1..2]" = { rack = "a" }, "ops[3..4]" = { rack = "b" }, "ops[5..6]" = { rack = "c" } }'
        self.assertEqual(self.codes("check", ('"ops[1..6]"', racks)), ["HERD4127"])

    def test_duplicate_id(self):
        self.assertEqual(self.codes("check", add('env { ETCD_NAME = "etcd" }')), ["HERD4172"])

    def test_id_from_host_number(self):
        self.assertEqual(self.codes("check", add('env { ETCD_NAME = "m\\(host.number)" }')), ["HERD4114"])

    def test_incomplete_peer_list(self):
        peers = "ops1=http://10.0.0.1:2380,ops2=http://10.0.0.2:2380"
        self.assertEqual(self.codes("check", add(f'env {{ ETCD_INITIAL_CLUSTER = "{peers}" }}')), ["HERD4125"])
        self.assertIn("`ops3` is missing", self.result.err)

    def test_incomplete_client_list(self):
        self.assertEqual(self.codes("check", ("= etcd.endpoints", '= "ops1:2379,ops2:2379"')), ["HERD4125"])

    def test_peer_port(self):
        self.assertEqual(self.codes("check", add("ports { peer = 12380 }")), [])
        self.assertEqual(self.codes("check", ("12380", "{ listen = 2380, host_port = 12380 }")), ["HERD4129"])

    def test_survives_one_failure_but_not_two(self):
        self.assertEqual([(loss["machines"], loss["no_majority"], loss["cut_off"]) for loss in self.losses()],
                         [(hosts, ["etcd"], ["client"])
                          for hosts in (["ops1", "ops2"], ["ops1", "ops3"], ["ops2", "ops3"])])

    def test_plan_accepts_a_gated_update(self):
        self.assertEqual(self.codes("plan", ("1GiB", "2GiB")), [])

    def test_plan_accepts_an_update_with_the_built_in_gate(self):
        self.assertEqual(self.codes("plan", add("remove upgrade"), ("1GiB", "2GiB")), [])

    def test_plan_rejects_two_new_members(self):
        self.assertEqual(self.codes("plan", ('"ops[1..3]"', '"ops[1..5]"')), ["HERD7031"])

    def test_plan_rejects_another_member_name(self):
        self.assertEqual(self.codes("plan", add('env { ETCD_NAME = "etcd-\\(host.name)" }')), ["HERD7030"])
        self.assertIn("from ops1 to etcd-ops1", " ".join(self.result.err.split()))

    def test_plan_rejects_another_peer_port(self):
        self.assertEqual(self.codes("plan", add("ports { peer = 12380 }")), ["HERD7043"])


class Kafka(EnsembleCase):
    def source(self):
        return KAFKA

    def test_numbered_instances_are_not_a_quorum(self):
        self.assertEqual(self.losses(), [])
        self.assertEqual(self.codes("plan", ("1GiB", "2GiB")), [])
        self.assertEqual(self.codes("plan", ('"ops[1..3]"', '"ops[1..6]"')), [])

    def test_a_declared_quorum_is_one_everywhere(self):
        self.edit(add('ensemble { id_env = "BROKER_ID" }'))
        self.commit()
        self.assertEqual([loss["no_majority"] for loss in self.losses()], [["kafka"]] * 3)
        self.assertEqual(self.codes("plan", ("1GiB", "2GiB")), [])
        self.assertEqual(self.codes("check", ('"ops[1..3]"', '"ops[1..4]"')), ["HERD4121"])


if __name__ == "__main__":
    main()
