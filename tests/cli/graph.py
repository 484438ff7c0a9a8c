"""Tests the content and filters of `herdc graph`, which also generates docs/factual.svg."""
import json
import os
import re
import xml.etree.ElementTree as xml

from herdc import CLUSTER, ROOT, Case, main

PICTURE = ROOT / "docs/factual.svg"
FACTUAL = str(ROOT / "examples/factual/cluster.herd")
DATABASE = str(ROOT / "examples/database/cluster.herd")
SVG = "{http://www.w3.org/2000/svg}"

MANY = """
machines node { hosts = "node[1..300]", \
address = "10.\\(if host.number > 250 then 2 else 1).0.\\(mod(host.number, 250) + 1)",
                cpus = 16, memory = 64GiB }
service store { image = debian, on = node, memory = 20GiB, cpus = 2 }
service index { image = debian, on = ["node50", "node60", "node90"], memory = 1GiB, cpus = 1 }
service cache { image = debian, on = "node[1..40]", memory = 8GiB, cpus = 15, after = [store, web] }
app shop for n in 1..60 { name = "shop\\(n)", cmd = "true", cpus = 0.25, memory = 1GiB, \
env { WEB = join(web.hosts, ",") } }
app job for n in 1..140 { name = "job\\(n)", cmd = "true", cpus = 0.5, memory = 1GiB }
"""


class Graph(Case):
    def graph(self, *words):
        result = self.herdc("graph", "--quiet", *words)
        self.assert_code(result, 0)
        return result.out

    def drawn(self, *words):
        """Returns the y, the x and the content of each string in the SVG, in reading order."""
        texts = xml.fromstring(self.graph("--format=svg", *words)).iter(SVG + "text")
        return sorted((float(text.get("y")), float(text.get("x")), text.text) for text in texts)

    def many(self):
        self.cluster(more=MANY)
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace(
            'example.com:5000"', 'example.com:5000", targets { marathon = "1.11" }'))

    def test_the_picture_of_the_readme_is_current(self):
        drawn = self.graph("--format=svg", FACTUAL)
        if os.environ.get("HERDC_UPDATE") == "1":
            PICTURE.write_text(drawn)
        # The layout depends on the fonts.
        words = lambda svg: sorted(text.text for text in xml.fromstring(svg).iter(SVG + "text"))
        self.assertEqual(words(PICTURE.read_text()), words(drawn), "HERDC_UPDATE=1 draws docs/factual.svg anew")

    def test_text(self):
        text = self.graph(FACTUAL)
        self.assertRegex(
            text, r"edge +proxy on 3 hosts\n +sends requests to marathon, mesos-master, chronos, postgis and web\n")
        self.assertIn("ops: 3 hosts, each 16 cpus, 64 GiB\n", text)
        self.assertEqual(text.count("9.5 of 16 cpus (59 %), 7 GiB of 64 GiB (11 %)"), 3)
        self.assertIn("6 of 1600 cpus (<1 %), 8 GiB of 6.25 TiB (<1 %)", text)

    def test_each_kind_has_its_own_shape_and_color(self):
        names = "edge", "zookeeper", "web", "hello", "zookeeper-data", "cattle"
        patterns = [("dot", r"<b>NAME</b>.* shape=(\w+)"), ("dot", r"<b>NAME</b>.* fillcolor=(\S+)"),
                    ("mermaid", r'\d(\W+)"<b>NAME</b>'), ("mermaid", r"<b>NAME</b>.*:::(\w+)"),
                    ("text", r"\n(\w+)\n(?:  .*\n)*  NAME ")]
        for form, pattern in patterns:
            output = self.graph("--format", form, FACTUAL)
            looks = {re.search(pattern.replace("NAME", name), output)[1] for name in names}
            self.assertEqual(len(looks), len(names), (form, looks))

    def test_the_legend_has_only_the_kinds_and_edges_in_use(self):
        self.cluster(more='job setup { image = debian, on = ops.hosts[0], before = [web] }\n')
        self.assertCountEqual([text for _, _, text in self.drawn()[-5:]],
                              ["Legend", "service", "job", "host", "——→ starts after"])
        legend = self.graph("--format=mermaid").split("Legend")[1]
        self.assertEqual(re.findall(r"<b>(\w+)</b>", legend), ["service", "job", "host"])

    def test_hosts_are_sorted_naturally_even_without_services(self):
        self.write("cluster.herd", 'cluster demo {}\n'
                   'machines servers { hosts = ["web10", "web1", "web2"], address = "10.0.0.\\(host.number)" }\n')
        outputs = [self.graph("--format", form) for form in ("text", "mermaid", "json")]
        for output in *outputs, " ".join(text for _, _, text in self.drawn()):
            self.assertEqual(re.findall(r"web\d+", output), ["web1", "web2", "web10"])

    def test_the_parts_of_library_components_need_all(self):
        nodes = json.loads(self.graph("--format=json", DATABASE))["clusters"][0]["nodes"]
        self.assertCountEqual([node["names"][0] for node in nodes],
                              ["edge", "alerts", "cache", "db", "etcd", "web", "cache-backup", "migrate",
                               'data["cache"]', 'data["db"]', 'data["etcd"]'])
        self.assertRegex(self.graph(DATABASE),
                         r"alerts +group, 7 containers on 3 hosts\n    starts after db and etcd\n  cache ")
        for option in "--all", "--around=db.first-backup":
            self.assertIn("db.first-backup", self.graph(option, DATABASE))

    def test_generated_containers_count_toward_their_block(self):
        self.cluster(more="""
service api { image = debian, on = ops, replicas = 2, memory = 64MiB, cpus = 1, ports { http = 9000 } }
proxy edge { on = ops, vip = "10.0.0.100", route "*" { to = api.ports.http } }
""")
        text = self.graph()
        self.assertRegex(text, r"api +service, 6 containers on 3 hosts\n")
        self.assertRegex(text, r"edge +proxy on 3 hosts\n")
        self.assertRegex(text, r"api +2 cpus, 128 MiB\n +edge +1.1 cpus, 320 MiB\n")
        self.assertNotRegex(text, r"api-2|edge-address|edge\.servers")

    def test_json_has_each_declaration(self):
        self.many()
        cluster = json.loads(self.graph("--format=json"))["clusters"][0]
        self.assertEqual(sum(node["kind"] == "app" for node in cluster["nodes"]), 200)
        group = next(group for group in cluster["groups"] if group["name"] == "node")
        self.assertEqual(group["machines"][0]["asked"], {"cpus": 17, "memory": 28 << 30})
        self.assertEqual(cluster["apps_ask"], {"cpus": 85, "memory": 200 << 30})

    def test_many_are_folded(self):
        self.many()
        text = self.graph()
        self.assertRegex(text, r"shop\[…\] +60 apps, 60 tasks\n +reads values of web\n")
        self.assertRegex(text, r"job\[…\] +140 apps, 140 tasks\n")
        self.assertRegex(text, r"node\[1..40\] +40 hosts\n")
        self.assertRegex(text, r"node50, node60, node90 +3 hosts\n")
        self.assertRegex(text, r"node\[41..49\], node\[51..59\], node\[61..89\], … +257 hosts\n")
        self.assertIn("17 of 16 cpus (106 %)", text)

    def test_the_environment(self):
        """The graph names its environment, so that two graphs of one source can be distinguished."""
        source = str(ROOT / "examples/environments/cluster.herd")
        words = "--env=staging", source
        self.assertIn("cluster coordination in staging\n", self.graph(*words))
        for form in "svg", "mermaid", "dot":
            self.assertIn("coordination in staging", self.graph(f"--format={form}", *words), form)
        self.assertEqual(json.loads(self.graph("--format=json", *words))["clusters"][0]["environment"], "staging")

    def test_who_launches_apps(self):
        marathon = ('service NAME { provides = "marathon", image = debian, on = ops, memory = 1GiB, cpus = 1, '
                    'ports { http = PORT } }\n')
        one, two = (marathon.replace("NAME", name).replace("PORT", port)
                    for name, port in (("first", "8080"), ("second", "8090")))
        job = 'app job { cmd = "true", cpus = 1, memory = 1GiB }\n'
        self.cluster(more=one + job)
        self.assertRegex(self.graph(), r"job +app, 1 task\n    starts after first\n")
        self.cluster(more=one + two + job.replace("{", "{ on = second,"))
        self.assertRegex(self.graph(), r"job +app, 1 task\n    starts after second\n")

    def test_services_without_a_common_machine(self):
        """Start order applies only within a host, so services on different hosts do not wait for each other."""
        self.cluster(more="""
machines far { hosts = "far[1..2]", address = "10.9.0.\\(host.number)" }
service store { image = debian, on = ops, memory = 64MiB, cpus = 1, ports { http = 80 } }
service near { image = debian, on = ops, memory = 64MiB, cpus = 1, after = [store] }
service apart { image = debian, on = far, memory = 64MiB, cpus = 1, after = [store] }
service reader { image = debian, on = far, memory = 64MiB, cpus = 1, \
env { STORE = join(store.ports.http.endpoints, ",") } }
""")
        text = self.graph()
        self.assertRegex(text, r"\n  near .*\n    starts after store\n")
        self.assertRegex(text, r"\n  apart .*\n    relies on store\n")
        self.assertRegex(text, r"\n  reader .*\n    reads values of store\n")

    def test_servers_outside(self):
        """A proxy with only external backends still has an outgoing edge."""
        self.cluster(more="""
proxy edge {
  on = ops
  route "a.example.com" { servers = ["10.9.0.1:80", "10.9.0.2:80"] }
  route "b.example.com" { servers = ["10.9.0.1:80"] }
}
""")
        text = self.graph()
        self.assertIn("    sends requests to 10.9.0.1:80 and 10.9.0.2:80\n", text)
        self.assertRegex(text, r"\n  10\.9\.0\.1:80 +server outside\n")
        servers = [node for node in json.loads(self.graph("--format=json"))["clusters"][0]["nodes"]
                   if node["kind"] == "server"]
        self.assertEqual([node["names"] for node in servers], [["10.9.0.1:80"], ["10.9.0.2:80"]])

    def test_images(self):
        """A service also uses the image of its gate program. Only images have "is built on" edges."""
        text = self.graph("--all", FACTUAL)
        self.assertRegex(text,
                         r"\n  marathon +service on 3 hosts\n    uses std.marathon.image and std.zookeeper.image\n")
        self.assertRegex(text, r"\n  std.marathon.image +image\n    is built on ")

    def test_many_machines_in_rows(self):
        self.cluster(more="""
machines node { hosts = "node[1..300]", address = "10.1.\\(div(host.number, 250)).\\(mod(host.number, 250) + 1)" }
service part for n in 1..300 { name = "part\\(n)", image = debian, on = "node\\(n)", memory = 64MiB, cpus = 0.1 }
""")
        rows = {y for y, _, text in self.drawn() if re.fullmatch(r"node\d+", text)}
        self.assertEqual(len(rows), 300 / 6)

    def test_what_only_some_need(self):
        """When the collections are collapsed, their edges would look like a cycle."""
        self.cluster(more='app site for n in 1..13 { name = "site\\(n)", cmd = "true", cpus = 1, memory = 1GiB, '
                          'after = if n == 1 then [job[1]] else [] }\n'
                     'app job for n in 1..13 { name = "job\\(n)", cmd = "true", cpus = 1, memory = 1GiB, '
                     'after = if n == 2 then [site[2]] else [] }\n')
        text = self.graph()
        self.assertRegex(text, r"site\[…\] .*\n    partly starts after job\[…\]\n")
        self.assertRegex(text, r"job\[…\] .*\n    partly starts after site\[…\]\n")
        self.assertIn("partly starts", self.graph("--format=mermaid"))
        self.assertIn("label=partly", self.graph("--format=dot"))

    def test_around(self):
        text = self.graph("--around=marathon", FACTUAL)
        for there in "edge", "marathon", "mesos-master", "zookeeper", "chronos", "ops120":
            self.assertIn(there, text)
        self.assertNotIn("agent pool, 200 hosts", text)  # the pool does not depend on Marathon
        self.assertIn("9.5 of 16 cpus", self.graph("--around=zookeeper", FACTUAL))
        volume = self.graph("--around=mesos-workdir", FACTUAL)
        self.assertIn("    mounts mesos-workdir\n", volume)
        self.assertNotIn("zookeeper", volume)

    def test_around_a_name_of_machines(self):
        """`--around` accepts `blog`, the name that `plan` and Marathon use for an element of a collection."""
        source = str(ROOT / "examples/apps/cluster.herd")
        self.assertEqual(self.graph("--around=blog", "--env=production", source),
                         self.graph('--around=site["blog"]', "--env=production", source))

    def test_a_proxy_with_an_address(self):
        """A secret receives no requests, and the image that holds the virtual IP is not the proxy's image."""
        self.cluster(more="""
secret staff { file = "/etc/herd/secrets/staff" }
proxy edge {
  on  = ops
  vip = "10.0.0.100"
  route "wiki.example.com" { servers = ["10.0.9.1:80"], auth = staff, allow_from = ["10.0.0.0/8"] }
}
""")
        text = self.graph("--all")
        self.assertRegex(text, r"\n  edge +proxy on 3 hosts\n.*\n.*\n.*\n    reads values of staff\n")
        self.assertRegex(
            text, r"edge-address +service on 3 hosts\n    uses std.keepalived.image\n    sends requests to edge\n")

    def test_around_a_machine(self):
        self.many()
        text = self.graph("--around=node7")
        self.assertIn("node7", text)
        self.assertNotIn("node8", text)
        self.assertNotIn("shop", text)

    def test_around_a_collection(self):
        text = self.graph("--around=site", "--env=production", str(ROOT / "examples/apps/cluster.herd"))
        self.assertIn("site[…]", text)
        self.assertEqual(text,
                         self.graph("--around=site[…]", "--env=production", str(ROOT / "examples/apps/cluster.herd")))

    def test_around_a_group_and_the_cluster(self):
        self.cluster(more="group books { service store { image = debian, on = ops, memory = 64MiB, cpus = 0.1 } }\n"
                          "service other { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }\n")
        around = self.graph("--around", "books")
        self.assertIn("books.store", around)
        self.assertNotIn("other", around)
        self.assertEqual(self.graph("--around", "demo"), self.graph())

    def test_machines_with_too_much(self):
        self.cluster(more='machines small { hosts = "small[1..2]", address = "10.9.0.\\(host.number)", cpus = 1 }\n'
                          "service first { image = debian, on = small, memory = 64MiB, cpus = 1 }\n"
                          "service second { image = debian, on = small, memory = 64MiB, cpus = 1 }\n")
        for format in "dot", "mermaid":
            self.assertIn("#dc2626", self.graph("--format", format))

    def test_around_an_agent(self):
        """Mesos places the tasks, so the graph around an agent is the graph around its pool."""
        text = self.graph("--around=cow00007", FACTUAL)
        self.assertEqual(text, self.graph("--around=cattle", FACTUAL))
        self.assertRegex(text, r"\ncattle: 200 hosts, .*\n  all agents +6 tasks\n")

    def test_around_nothing(self):
        result = self.herdc("graph", "--quiet", "--around=zookeper", FACTUAL)
        self.assert_code(result, 2)
        self.assertEqual(result.out, "")
        self.assertIn("unknown name `zookeper`\n  help: did you mean `zookeeper`?\n", result.err)

    def test_the_ending_says_the_format(self):
        self.cluster()
        for name, first in (("a.svg", "<?xml"), ("a.dot", "digraph"), ("a.mmd", "flowchart"), ("a.json", "{"),
                            ("a", "cluster")):
            self.assertEqual(self.graph("-o", name), "")
            self.assertTrue((self.directory / name).read_text().startswith(first), name)
        self.graph("-o", "a.svg", "--format=dot")
        self.assertTrue((self.directory / "a.svg").read_text().startswith("digraph"))
        self.graph("-o", "a.png")
        self.assertTrue((self.directory / "a.png").read_bytes().startswith(b"\x89PNG"))
        self.assert_code(self.herdc("graph", "-q", "-o", "missing/a.svg"), 2)
        self.assertIn("did you mean `svg`?", self.herdc("graph", "--format=svgg").err)

    def test_mistakes_in_the_source(self):
        self.write("cluster.herd", CLUSTER)
        result = self.herdc("graph", "-o", "a.svg")
        self.assert_code(result, 1)
        self.assertFalse((self.directory / "a.svg").exists())

    def test_several_clusters(self):
        two = str(ROOT / "examples/two-datacentres/cluster.herd")
        text = self.graph(two)
        self.assertIn("cluster east\n", text)
        self.assertRegex(text, r"west\.zookeeper +service in another cluster")
        self.assertNotIn("east.marathon", text)
        self.assertIn("cluster east\n", self.graph("--around=east.marathon", two))
        west = self.graph("--around=canary", two)
        self.assertNotIn("cluster east", west)

    def test_without_graphviz(self):
        result = self.herdc("graph", "--quiet", "-o", "a.svg", FACTUAL, PATH="/nowhere")
        self.assert_code(result, 2)
        self.assertIn("install Graphviz", result.err)
        self.assert_code(self.herdc("graph", "--quiet", "--format=mermaid", FACTUAL, PATH="/nowhere"), 0)


main()
