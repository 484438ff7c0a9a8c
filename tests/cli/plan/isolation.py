"""The access matrix of `isolation`, as `herdc plan` shows it."""
import json
import shutil

from herdc import ROOT, Case, main

HEAD = """\
cluster demo { domain = "example.com", isolation = "enforce" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
component service small { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }
service db from small {
  ports { sql = 5432, admin = 5433, peer = 5434 }
  ensemble { peer_ports = { peer = 5434 } }
  output login = "app"
  output url   = "pg://\\(self.name):\\(self.ports.sql.listen)"
}
service bare from small {}
service beside from small { on = db.hosts, ports { http = 81 } }
service api from small { replicas = 2, replication = "stateless", ports { http = 8080 } }
proxy edge { on = ops, route ":90" { to = db.ports.sql, check = "/", check_port = "admin" } }
"""


class Isolation(Case):
    def project(self, fields="", more="", head=HEAD):
        self.write("cluster.herd", f"{head}{more}\nservice web from small {{\n{fields}\n}}\n")
        self.lock()

    def ports(self, name):
        return " ".join(self.access().get(name, []))

    def isolate_example(self, name):
        shutil.copytree(ROOT / "examples" / name, self.directory, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("generated"))
        self.isolate()

    def isolate(self):
        source = (self.directory / "cluster.herd").read_text()
        start = source.index("{", source.index("\ncluster ")) + 1
        self.write("cluster.herd", source[:start] + '\n  isolation = "enforce"\n' + source[start:])

    def test_a_route_to_a_name_of_the_cluster(self):
        for server, expected in {
            "ops1.example.com:81": "beside:81",
            "beside.example.com:81": "beside:81",
            "www.example.org:80": "edge:80",
            "beside.example.org:81": "",
        }.items():
            with self.subTest(server):
                head = HEAD.replace("proxy edge {", 'proxy edge { route "www.example.org" { redirect = "/a" },')
                outer = f'proxy outer {{ on = ops, port = 88, route "*" {{ servers = ["{server}"] }} }}'
                self.project(head=head, more=outer)
                self.assertEqual(self.ports("outer"), expected)

    def test_references(self):
        for fields, expected in {
            "": "",
            "on = db.hosts": "",
            "env { A = db.login }": "",
            "labels { a = db.name }": "",
            "env { A = db.ports.sql.endpoint }": "db:5432",
            "env { A = db.url }": "db:5432",
            "env { A = db.name, B = db.ports.admin.listen }": "db:5433",
            'after = [db], env { A = "pg://db:5432/shop" }': "db:5432",
            'args = ["--server=ops1:5433"]': "db:5433",
            "env { A = db.name }": "db:5432 db:5433",
            "env { A = beside.hosts[0].address }": "beside:81",
            "links = [db]": "db:* db:5432 db:5433 db:5434",
            "after = [bare]": "bare:*",
            "env { A = api.ports.http.endpoint }": "api-2:8081 api:8080",
            "links = [edge]": "edge:* edge:80 edge:90",
            'env { A = "sftp://10.0.0.2:22/x", B = "10.9.9.9:22" }': "10.0.0.2:22 10.9.9.9:22",
            "host_links = [22, 81]": "*:22 *:81",
            'dns = ["10.0.0.1", "9.9.9.9"]': "9.9.9.9:53 10.0.0.1:53",
        }.items():
            with self.subTest(fields):
                self.project(fields)
                self.assertEqual(self.ports("web"), expected)
        self.assertEqual(self.ports("edge"), "db:5432 db:5433")

    def test_the_url_of_a_route(self):
        head = HEAD.replace("proxy edge {", """secret pem { from_env = "PEM" }
            proxy edge { tls { certificates = [pem] }, route "*.example.org" { to = api.ports.http },""")
        for text, expected in {
            "https://www.example.org/a": "edge:443",
            "wss://user@WWW.example.org": "edge:443",
            "http://www.example.org": "edge:80 edge:443",
            "www.example.org:90": "edge:90",
            "https://www.example.org:8443": "",
            "https://www.example.net/www.example.org": "",
            "https://www.example.org@example.net": "",
            "www.example.org": "",
        }.items():
            with self.subTest(text):
                self.project(f'env {{ A = "{text}" }}', head=head)
                self.assertEqual(self.ports("web"), expected)

    def test_addresses_outside_the_cluster(self):
        for fields, expected in {
            'env { NO_PROXY = "169.254.169.254", A = "0.0.0.0:80 127.0.0.1:80" }': "",
            'env { A = "http://169.254.169.254/latest" }': "169.254.169.254:80",
            'host_links = ["10.1.0.2:22"], dns = ["9.9.9.9"]': "9.9.9.9:53 10.1.0.2:22",
            'extra_hosts { imds = "169.254.0.1" }, args = ["imds:81"]': "169.254.0.1:81",
        }.items():
            with self.subTest(fields):
                self.project(fields)
                self.assertEqual(self.ports("web"), expected)

    def test_database_example(self):
        self.isolate_example("database")
        backups = "10.0.0.130:22"
        expected = {
            "etcd": "", "cache": "", "cache-backup": backups, "db": f"{backups} etcd:2379",
            "db-backup": f"{backups} db:8432", "db-first-backup": f"{backups} db:8432",
            "db-backup-fallback": f"{backups} db:8432", "migrate": "db:5432",
            "web": "cache:6379 db:5432",
            "edge": "db:5432 db:8008 web.surge:61000-65535 web:8000",
            "alerts-prometheus": "alerts-alertmanager:9093 alerts-node:9100 db:8008 etcd:2381",
        }
        access = self.access()
        self.assertEqual({name: " ".join(access.get(name, [])) for name in expected}, expected)

    def test_starter(self):
        for hosts, surge in ("a=10.0.0.1", ""), ("a=10.0.0.1,b=10.0.0.2", "web.surge:61000-65535 "):
            self.setUp()
            self.assert_code(self.herdc("init", "--hosts", hosts), 0)
            self.isolate()
            self.assertEqual([self.ports(name) for name in ("web", "migrate", "db", "edge")],
                             ["db:5432", "db:5432", "", surge + "web:8000"])

    def test_schedulers_and_name_servers(self):
        self.isolate_example("factual")
        self.assertEqual(self.ports("zookeeper"), "bind:53 bind:53/udp")
        self.assertLessEqual({"(agents):*", "marathon:15101", "zookeeper:2181"},
                             set(self.ports("mesos-master").split()))
        self.assertLessEqual({"(agents):*", "marathon:8080"}, set(self.ports("edge").split()))

    def test_dump_reaches_a_database_whose_variables_name_another_port(self):
        self.project(more="""
            secret key { from_env = "KEY" }
            group store from std.backup.destination { url = "/srv/backups", key = key }
            service sql from small { ports { sql = 3306, metrics = 9104 }, env { PORT_M = self.ports.metrics.listen } }
            job dump from std.backup.dump { of = sql, to = store }""")
        self.assertIn("sql:3306", self.ports("dump"))

    def test_exceptions(self):
        for fields in ('network = "host"\nallow HERD4110 because "test"',
                       'capabilities { add = ["NET_RAW"] }\nallow HERD4213 because "test"'):
            with self.subTest(fields):
                self.project(fields)
                self.assertEqual(self.ports("web"), "all unreferenced ports")

    def test_plan(self):
        def plan(before, after, *options):
            self.project(*before)
            self.write("old/cluster.herd", (self.directory / "cluster.herd").read_text())
            self.write("old/herd.lock", (self.directory / "herd.lock").read_text())
            self.project(*after)
            result = self.herdc("plan", "--from", "old", *options)
            self.assert_code(result, 0)
            return result.out

        admin, sql = ["env { A = db.ports.admin.endpoint }"], ["env { A = db.ports.sql.endpoint }"]
        self.assertIn("\nweb loses access to db:5433  (cluster.herd:17 in old revision)"
                      "\nweb gains access to db:5432  (cluster.herd:17)\n", plan(admin, sql))
        self.assertIn("\nweb gains access to db:5432  (cluster.herd:17)", plan(admin, sql, "--format", "markdown"))
        self.assertEqual(json.loads(plan([], sql, "--format", "json"))["clusters"][0]["access"],
                         [{"client": "web", "change": "gains", "destination": "db:5432",
                           "location": "cluster.herd:17"}])
        self.assertRegex(plan([], ["host_links = [22]"]), "update in place +service web on ops1 and ops2")
        off = sql + ["", HEAD.replace("enforce", "off")]
        self.assertIn("web keeps access to db:5432", plan(off, sql))
        self.assertIn("web gains access to all unreferenced ports", plan(sql, off))
        self.assertNotIn("access", plan(admin + off[1:], off))


if __name__ == "__main__":
    main()
