"""Tests that `herdc plan` prints each change once, and that `--verbose` has the details."""
import shutil

from herdc import ROOT, Case, main

FOUR_AGENTS = ("00200]", "00204]")
BACKUP_URL = ("/home/admin/backups", "/srv/backups")


class Brief(Case):
    def edit(self, example, *pairs):
        for side in "before", "now":
            shutil.copytree(ROOT / "examples" / example, self.directory / side,
                            ignore=shutil.ignore_patterns("generated"))
        text = (self.directory / "now/cluster.herd").read_text()
        for old, new in pairs:
            self.assertIn(old, text)
            text = text.replace(old, new, 1)
        self.write("now/cluster.herd", text)

    def plan(self, *words):
        return self.herdc("plan", "--from=./before", "now", *words)

    def test_new_agents(self):
        self.edit("factual", FOUR_AGENTS)
        plan = self.plan().out
        self.assertLessEqual(plan.count("\n"), 30, plan)
        self.assertTrue(plan.startswith("1 change of trust:\n  hosts: changed\n    + cow00201: "), plan)
        self.assertEqual(plan.count("because cattle gained cow00201, cow00202, cow00203 and cow00204"), 1)
        self.assertRegex(plan, r"\nreload +services bind, boot, edge and kea on ops100, ops110 and ops120\n")
        self.assertIn("4 files in pxe/mac/", plan)
        self.assertIn("`--verbose`", plan)
        self.assertNotIn("+ echo This is cow00201", plan)
        self.assertIn("+ echo This is cow00201", self.plan("--verbose").out)

    def test_a_value_that_many_resources_share(self):
        self.edit("database", BACKUP_URL)
        plan = self.plan()
        self.assertEqual(plan.out.count("BACKUP_PATH"), 1, plan.out)
        self.assertIn("  in each of these:\n", plan.out)
        self.assertIn("env BACKUP_PATH: /home/admin/backups/shop -> /srv/backups/shop\n", plan.out)
        self.assertRegex(plan.out, r"\nreplace +service db on .*\n    stops first, because ")
        self.assertRegex(plan.out, r"\nrun +jobs cache-backup-first, cache-backup-guard and db-first-backup on ")
        self.assertIn("warning[HERD4216]", plan.err)

    def test_a_value_that_only_some_share_names_them(self):
        self.edit("database", ("120 step", "140 step"))
        self.assertIn("\n  in web and migrate:\n    env PGHOST: ", self.plan().out)

    def test_each_affected_service_is_named(self):
        self.cluster(more="".join(
            f"service s{n} {{ image = debian, on = ops, memory = 64MiB, cpus = 1 }}\n" for n in range(8)))
        shutil.copytree(self.directory, self.directory / "before", ignore=shutil.ignore_patterns("before"))
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace("1..3", "1..4"))
        plan = self.herdc("plan", "--from=./before").out
        self.assertIn("services s0, s1, s2, s3, s4 and s5 on ops4", plan)
        self.assertIn("services s6, s7 and web on ops4", plan)

    def test_a_small_edit_is_not_lost_in_a_large_one(self):
        self.edit("factual", FOUR_AGENTS, ("[lan.subnet]", '["10.0.0.0/8"]'), ("memory = 2GiB", "memory = 3GiB"))
        plan = self.plan().out
        self.assertRegex(plan, r"\nreplace \(rolling\) +service zookeeper on .*\n.*\n    memory: 2g -> 3g  \(cluster")
        self.assertIn("      + 10.0.0.0/8", plan)
        self.assertNotIn("+ 10.0.1.201/32", plan)

    def test_unrelated_edits_are_apart(self):
        self.edit("database", BACKUP_URL, ("memory = 512MiB", "memory = 1GiB"))
        [section] = [section for section in self.plan().out.split("\n\n") if "512m -> 1g" in section]
        self.assertRegex(section, r"\A[a-z ()]+ service etcd on .*\n    memory: 512m -> 1g .*\Z")

    def test_a_host_key_that_many_jobs_trust(self):
        self.edit("database")
        self.write("now/known_hosts", "10.0.0.130 ssh-ed25519 AAAAnew\n")
        trust = self.plan().out.split("\n\n")[0]
        self.assertIn("  service db-backup.env.BACKUP_KNOWN_HOSTS,\n", trust)
        self.assertEqual(trust.count("AAAAnew"), 1, trust)


if __name__ == "__main__":
    main()
