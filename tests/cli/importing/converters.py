"""Tests `herdc import` without a Docker engine.

import_compose.py runs the real Compose, and the scenario deploy-import adopts its containers.
"""
import json
import os
import re
import shutil
import subprocess
import unittest

from herdc import Case, main

# Answers like `skopeo inspect --raw [--config]`. The history of an image named `pet` ends with a commit.
SKOPEO = r"""#!/bin/sh
built='{"created_by":"COPY root / # buildkit","comment":"buildkit.dockerfile.v0"}' layer=\"sha256:$(printf %064d 0)\"
case "$*" in
  *missing*) echo 'level=fatal msg="manifest unknown"' >&2; exit 1 ;;
  *--config*/pet@*) built="$built,{\"created_by\":\"/bin/bash\"}" layer=$layer,$layer ;;
esac
case "$*" in
  *--config*)
      echo "{\"architecture\":\"amd64\",\"rootfs\":{\"type\":\"layers\",\"diff_ids\":[$layer]},\"history\":[$built]}" ;;
  *) echo "$*" ;;
esac
"""
# The files of these tests are already in the form that `docker compose config --format json` prints.
DOCKER = '#!/bin/sh\ncase "$2" in version) echo 2 ;; *) exec cat "${2#--file=}" ;; esac\n'


class Import(Case):
    def setUp(self):
        super().setUp()
        for name, text in ("skopeo", SKOPEO), ("docker", DOCKER):
            self.write("bin/" + name, text).chmod(0o755)

    def run_import(self, *words):
        return self.herdc("import", *words, PATH=f"{self.directory}/bin:{os.environ['PATH']}")

    def source(self):
        self.assert_code(self.herdc("fmt", "--check", "cluster.herd"), 0)
        return " ".join((self.directory / "cluster.herd").read_text().split())


class Compose(Import):
    def compose(self, services, *options, **more):
        self.write("compose.yaml", json.dumps({"name": "shop", "services": services, **more}))
        return self.run_import("compose", "compose.yaml", "--hosts", "s1=10.0.0.1", *options)

    def test_only_a_service_that_may_run_once_completes(self):
        volume = [{"type": "bind", "source": "/srv/db", "target": "/var/lib/postgresql/data"}]
        result = self.compose({
            "once": {"image": "debian:13"},
            "retried": {"image": "debian:13", "restart": "on-failure"},
            "worker": {"image": "debian:13", "restart": "always"},
            "web": {"image": "debian:13", "expose": ["80"]},
            "checked": {"image": "debian:13", "healthcheck": {"test": ["CMD", "true"]}},
            "db": {"image": "postgres:17", "volumes": volume}})
        self.assert_code(result, 0)
        blocks = self.source().split(" service ")[1:]
        self.assertEqual([block.split()[0] for block in blocks if "completes = true" in block], ["once", "retried"])
        self.assertRegex(" ".join(result.out.split()), "services.once, services.retried: it may exit with status 0")
        self.assertNotIn("HERD4111", self.source() + result.out)

    def test_secrets_leave_the_source(self):
        result = self.compose({
            "db": {"image": "postgres", "environment": {"POSTGRES_PASSWORD": "Ohs8eiT$$a"}},
            "web": {"image": "acme/web:1",
                    "command": ["serve", "-pOhs8eiT$$a", "--token", "iePh4aen", "redis-cli -a Eiw3ohxa ping"],
                    "environment": {"URL": "postgres://shop:Ohs8eiT$$a@db/shop", "OTHER": "mysql://a:uu9Aeth@h/"}}})
        self.assert_code(result, 0)
        self.assertIn(r'URL = "postgres://shop:\(postgres-password)@db/shop"', self.source())
        self.assertIn("links = [db]", self.source())
        self.assertIn('trusted_publishers = ["docker.io/acme"]', self.source())
        self.assertEqual(self.herdc("secret", "get", "postgres-password").out, "Ohs8eiT$a")
        self.assertIn("password manager", result.out)
        self.assert_code(self.herdc("build"), 0)
        for file in [self.directory / "cluster.herd", self.directory / "herd.secrets.yml",
                     *self.directory.glob("generated/**/*.*")]:
            self.assertNotRegex(file.read_text() if file.is_file() else "", "Ohs8eiT|iePh4aen|uu9Aeth|Eiw3ohxa")

    def test_several_secret_variables_become_a_list(self):
        values = {"API_TOKEN": "iePh4aen", "SMTP_PASSWORD": "uu9Aethx", "SECRET_KEY": "Eiw3ohxa"}
        self.assert_code(self.compose({"web": {"image": "debian:13", "environment": {
            **values, "DB_PASSWORD": "Ohs8eiTa", "URL": "postgres://shop:Ohs8eiTa@db.example.com/shop"}}}), 0)
        self.assertIn('secret_env = ["API_TOKEN", "SMTP_PASSWORD", "SECRET_KEY"]', self.source())
        self.assertEqual(self.source().count("secret "), 1)  # the one in the URL
        self.assertEqual(self.herdc("secret", "get", "smtp-password").out, "uu9Aethx")
        self.assertNotIn("HERD4216", self.herdc("check").err)

    def test_build_secrets(self):
        self.write("app/Dockerfile", "FROM debian:13\nRUN " + "".join(
            f"--mount=type=secret,id={name},required " for name in ("npm", "license", "home")) + "make\n")
        self.write("license.txt", "Quai9ieh")
        result = self.compose(
            {"web": {"build": {"context": f"{self.directory}/app", "secrets": [
                {"source": "token", "target": "npm"}, {"source": "license"}, {"source": "home"}]}}},
            secrets={"token": {"environment": "NPM_TOKEN"}, "license": {"file": f"{self.directory}/license.txt"},
                     "home": {"file": "/etc/hostname"}})
        self.assertIn("build_secrets { npm = token, license = license, home = home }", self.source())
        self.assertIn('secret token { from_env = "NPM_TOKEN" }', self.source())
        self.assertEqual(self.herdc("secret", "get", "license").out, "Quai9ieh")
        self.assertIn("`herdc secret set home`", " ".join(result.out.split()))

    def test_a_secret_is_not_copied_by_another_route(self):
        self.write("app/Dockerfile", "FROM debian:13\nARG DB\n")
        mount = {"type": "bind", "source": str(self.write("pw", "Ohs8eiTa")), "target": "/pw", "read_only": True}
        result = self.compose(
            {"web": {"build": {"context": f"{self.directory}/app", "args": {"DB": "Ohs8eiTa"}}, "volumes": [mount],
                     "environment": {"DB_PASSWORD": "Ohs8eiTa"},
                     "healthcheck": {"test": ["CMD", "redis-cli", "-a", "other"]}}})
        self.assertRegex(result.out, r"(?s)Lost:.*healthcheck.*build.args.DB")
        self.assertNotRegex(self.source(), "Ohs8eiTa|other|config")

    def test_a_build_context_around_the_project(self):
        self.write(".git/HEAD", "")
        self.write("Dockerfile", "FROM debian:13\nCOPY . /app\n")
        web = {"build": {"context": str(self.directory)}, "environment": {"DB_PASSWORD": "Ohs8eiTa"},
               "tmpfs": ["/scratch"]}
        self.assert_code(self.compose({"web": web}, "-o", "infra/cluster.herd"), 0)
        self.assertIn('dockerfile = "../Dockerfile"', (self.directory / "infra/cluster.herd").read_text())
        self.assertIn("**/*.herd\n", (self.directory / "Dockerfile.dockerignore").read_text())
        self.assert_code(self.herdc("build", "infra"), 0)

    def test_an_alias_that_would_be_ambiguous_is_a_loss(self):
        services = {f"{name}{n}": {"image": "nginx:1", **more} for n in (1, 2)
                    for name, more in [("db", {}), ("web", {"links": [f"db{n}:sql"]})]}
        self.assert_code(self.compose(services), 1)
        self.assertNotIn('"sql"', self.source())

    def test_a_network_with_its_own_name_keeps_it(self):
        self.assert_code(self.compose({"web": {"image": "nginx:1", "networks": {"edge": None}}},
                                      networks={"edge": {"name": "proxy"}}), 0)
        self.assertIn("proxy = { external = true }", self.source())

    def test_secrets_stay_out_of_a_build_context(self):
        self.write("Dockerfile", "FROM debian:13\nCOPY . /app\n")
        self.write(".dockerignore", "bin")
        self.assert_code(self.compose({"web": {"build": {"context": str(self.directory)},
                                               "environment": {"API_TOKEN": "iePh4aen"}}}), 0)
        self.assertEqual((self.directory / "Dockerfile.dockerignore").read_text(),
                         "bin\n**/*.herd\n**/herd.signers\n**/herd.toml\n")

    def test_unknown_and_rejected_keys_are_losses(self):
        services = {"web": {"image": "nginx:1", "future": {"key": 1}, "user": "not a user", "hostname": "kept"}}
        result = self.compose(services)
        self.assert_code(result, 1)
        self.assertRegex(result.out, r"(?s)Lost:\n  services.web.user: HERD3005.*services.web.future.key: herd has no")
        self.assertIn('hostname = "kept"', self.source())
        self.assert_code(self.herdc("build"), 0)
        self.assert_code(self.compose(services, "--accept-losses", "-o", "other/cluster.herd"), 0)

    def test_a_risk_is_suppressed_only_in_its_block(self):
        socket = {"type": "bind", "source": "/var/run/docker.sock", "target": "/var/run/docker.sock"}
        result = self.compose(
            {"agent": {"image": "nginx:1", "privileged": True, "volumes": [socket]}, "web": {"image": "nginx:1"}})
        self.assert_code(result, 0)
        self.assertIn("agent: HERD4178", result.out)
        self.assertNotIn("allow", self.source().split("service web")[1])
        self.assert_code(self.herdc("build"), 0)

    def test_an_image_without_a_dockerfile_gets_a_skeleton(self):
        result = self.compose({"one": {"image": "acme/pet:1"}, "two": {"image": "acme/missing:1"}})
        self.assert_code(result, 1)
        self.assertIn("services.one.image: HERD6070", result.out)
        self.assertIn("services.two.image: HERD7001", result.out)
        self.assertNotIn("allow", self.source())
        self.assertTrue((self.directory / "images/two-image/Dockerfile").exists())
        self.assert_code(self.herdc("build"), 0)

    def test_a_service_without_an_image_gets_a_skeleton(self):
        result = self.compose(
            {"model": {"provider": {"type": "model"}}, "web": {"image": "nginx:1", "pull_policy": "build"}})
        self.assert_code(result, 1)
        self.assertIn("services.model.image: the service has neither an `image` nor a `build`", result.out)
        self.assertIn('image = "nginx:1"', self.source())
        self.assert_code(self.herdc("build"), 0)

    def test_projects_keep_their_own_networks(self):
        for name in "blog", "shop":
            networks = {"default": {"name": name + "_default"}, "web": {"name": "web", "external": True}}
            services = {"db": {"image": "postgres:16", "networks": {"default": None}},
                        name: {"image": "nginx:1", "networks": networks.fromkeys(networks)}}
            self.write(name + "/compose.yaml", json.dumps({"name": name, "services": services, "networks": networks}))
        self.assert_code(
            self.run_import("compose", "blog/compose.yaml", "shop/compose.yaml", "--hosts", "s1=10.0.0.1"), 0)
        self.assertRegex(self.source(), r'service shop-db {[^}]*networks = \["shop_default"\] aliases = \["db", ')
        self.assertIn("web = { external = true }", self.source())

    def test_a_router_with_middlewares_does_not_become_an_open_route(self):
        labels = {"traefik.http.routers.a.rule": "Host(`a.example.com`) && PathPrefix(`/api`)",
                  "traefik.http.routers.b.rule": "Host(`b.example.com`)", "traefik.http.routers.b.Middlewares": "auth",
                  "traefik.http.services.a.loadbalancer.server.port": "80"}
        result = self.compose({"traefik": {"image": "traefik:3"}, "web": {"image": "nginx:1", "labels": labels}},
                              "--traefik-routes")
        self.assert_code(result, 1)
        self.assertIn('route "a.example.com/api" { to = web.ports.http }', self.source())
        self.assertNotIn("b.example.com", self.source())
        self.assert_code(self.herdc("build"), 0)

    def test_the_condition_of_a_dependency_is_kept(self):
        conditions = {"db": {"condition": "service_healthy"}, "peer": {"condition": "service_started"}}
        self.assert_code(self.compose({"db": {"image": "nginx:1"}, "peer": {"image": "nginx:1"},
                                       "web": {"image": "nginx:1", "depends_on": conditions}}), 0)
        self.assertIn("after = [db] after_start = [peer]", self.source())

    def test_ports_keep_their_addresses_or_are_lost(self):
        ports = [{"target": 80, "published": "8080"}, {"target": 81, "published": "81", "host_ip": "0.0.0.0"},
                 {"target": 82}, {"target": 83, "published": "83", "host_ip": "::1"}]
        result = self.compose({"web": {"image": "nginx:1", "ports": ports}})
        self.assertRegex(result.out, r"(?s)Lost:.*ports\[3\].*ports\[2\]")
        self.assert_code(self.herdc("build"), 0)
        script = next(self.directory.glob("generated/*/core/web.sh")).read_text()
        self.assertEqual(re.findall(r"--publish=(\S+)", script), [":8080:80/tcp", "0.0.0.0:81:81/tcp"])
        self.assertNotIn("restrict ", script)
        self.assertEqual(self.source().count('allow_from = "0.0.0.0/0"'), 2)

    def test_former_names_are_kept_or_lost(self):
        network = {"networks": {"back": None}}
        services = {"db": {"image": "nginx:1", "container_name": "shop-db", **network},
                    "cache": {"image": "nginx:1", "container_name": "Shop_Cache"},
                    "web": {"image": "nginx:1", "labels": {"traefik.docker.network": "shop_back"}, **network}}
        result = self.compose(services, networks={"back": {"name": "shop_back"}})
        self.assertRegex(result.out,
                         r"(?s)Shop_Cache.*as an alias.*Lost:\n[^\n]*network: the network shop_back[^\n]*\n\n")
        self.assertNotIn("container_name", result.out)
        for text in "service shop-db", 'aliases = ["db"]', 'aliases = ["Shop_Cache"]', 'aliases = ["shop-web-1"]':
            self.assertIn(text, self.source())

    def test_keys_with_special_values(self):
        key = self.write("key.txt", "Ohs8eiTa\n")
        key.chmod(0o644)
        web = {"image": "nginx:1", "entrypoint": [], "command": ["serve", "all"], "pids_limit": -1,
               "secrets": [{"source": "API_Key"}]}
        self.assert_code(self.compose({"web": web}, secrets={"API_Key": {"file": str(key)}}), 0)
        for text in 'entrypoint = ["serve"] args = ["all"]', "pids = 4194304", 'mode = "0444" mount_as = "API_Key"':
            self.assertIn(text, self.source())

    def test_an_image_that_is_never_pulled_is_not_trusted(self):
        self.assert_code(self.compose({"web": {"image": "shop/web", "pull_policy": "never"}}), 1)
        self.assertNotIn("trusted_publishers", self.source())

    def test_a_suppressed_risk_has_no_second_warning(self):
        self.write("compose.yaml", json.dumps({"name": "shop", "services": {"web": {
            "image": "nginx:1", "mem_limit": 1 << 28, "cpus": 1, "ports": [{"target": 80, "published": "80"}]}}}))
        self.assert_code(self.run_import("compose", "compose.yaml", "--hosts", "s1=203.0.113.1"), 0)
        self.assertNotIn("warning[", self.herdc("check").err)

    def test_a_database_stays_on_its_hosts(self):
        self.write("compose.yaml", json.dumps({"name": "shop", "services": {"db": {"image": "postgres:17"}}}))
        result = self.run_import("compose", "compose.yaml", "--hosts", "s1=10.0.0.1,s2=10.0.0.2")
        self.assert_code(result, 0)
        self.assertIn("db: HERD4108", result.out)

    def test_all_data_is_listed_for_other_hosts(self):
        volumes = {"rows": {"name": "shop_rows"}, "old": {"name": "old", "external": True},
                   "bound": {"name": "bound", "driver_opts": {"type": "none", "o": "bind", "device": "/srv/bound"}},
                   "plugin": {"name": "plugin", "driver": "local-persist"},
                   "share": {"name": "share", "driver_opts": {"type": "nfs", "o": "addr=10.0.0.9", "device": ":/a"}},
                   "scratch": {"name": "scratch", "driver_opts": {"type": "tmpfs", "device": "tmpfs"}}}
        paths = ["/srv/uploads", "/etc/letsencrypt", "/etc/ssl/certs/shop.crt", "/var/run/docker.sock",
                 "/etc/localtime", "/etc/ssl/certs", "/proc"]
        mounts = [{"type": "volume", "target": "/anonymous"},
                  *({"type": "volume", "source": name, "target": "/" + name} for name in volumes),
                  *({"type": "bind", "source": path, "target": "/host" + path} for path in paths)]
        services = {"web": {"image": "debian:13", "restart": "always", "volumes": mounts}}
        result = self.compose(services, volumes=volumes)
        self.assert_code(result, 0)
        lines = result.out.split("Copy before the first deployment:\n")[1].split("\n\n")[0].splitlines()
        self.assertCountEqual([item for line in lines for item in line.strip().split(": ")[0].split(", ")],
                              ["shop_rows", "old", "bound", "plugin", "services.web.volumes[0]", *paths[:3]])

        self.write("bin/ip", "#!/bin/sh\necho '2: eth0    inet 10.0.0.1/24 scope global eth0'\n").chmod(0o755)
        result = self.compose(services, "-o", "local/cluster.herd", volumes=volumes)
        self.assert_code(result, 0)
        self.assertNotIn("Copy before", result.out)

    def test_the_volume_of_an_image_is_listed_for_other_hosts(self):
        self.write("app/Dockerfile", "FROM debian:13\nVOLUME /uploads\n")
        result = self.compose({"web": {"build": {"context": f"{self.directory}/app"}, "restart": "always"}})
        self.assertRegex(result.out, "Copy before the first deployment:\n  `web` mounts no volume .*`/uploads`")

    def test_an_invisible_character_is_escaped(self):
        self.assert_code(self.compose({"web": {"image": "nginx:1", "environment": {"TITLE": "a\u200db"}}}), 0)
        self.assertIn(r'TITLE = "a\u{200d}b"', self.source())

    def test_nothing_is_overwritten(self):
        self.write("cluster.herd", "mine")
        self.assert_code(self.compose({"web": {"image": "nginx:1"}}), 2)
        self.assertEqual((self.directory / "cluster.herd").read_text(), "mine")


class Marathon(Import):
    def definitions(self, document, code=0):
        self.write("apps.json", document if isinstance(document, str) else json.dumps(document))
        self.result = self.run_import("marathon", "apps.json")
        self.assert_code(self.result, code)
        self.source()
        self.assert_code(self.herdc("lock", PATH=f"{self.directory}/bin:{os.environ['PATH']}"), 0)
        self.assert_code(self.herdc("build"), 0)
        found = [json.loads(path.read_text()) for path in self.directory.glob("generated/*/marathon/**/*.json")]
        return {app["id"]: app for app in found if "id" in app}

    def test_the_app_of_the_post(self):
        docker = {"image": "boritzio/docker-chronos", "network": "HOST",
                  "parameters": [{"key": "env", "value": "CHRONOS_ZK=ops100:2181"}]}
        app = self.definitions({"id": "chronos", "container": {"type": "DOCKER", "docker": docker},
                                "instances": 3, "cpus": 1, "mem": 1024, "ports": [4400]})["/chronos"]
        self.assertEqual((app["instances"], app["mem"], app["env"], [port["port"] for port in app["portDefinitions"]]),
                         (3, 1024, {"CHRONOS_ZK": "ops100:2181"}, [4400]))

    def test_the_summary_names_the_apps_whose_ports_a_pool_would_close(self):
        for name, ports in ("quiet", []), ("open", [{"name": "http", "port": 10001}]):
            (self.directory / "cluster.herd").unlink(missing_ok=True)
            (self.directory / "herd.lock").unlink(missing_ok=True)
            self.write("apps.json", json.dumps({"id": name, "cmd": "serve", "portDefinitions": ports}))
            result = self.run_import("marathon", "apps.json")
            self.assert_code(result, 0)
            self.assertEqual("tasks_allow_from" in result.out + result.err, bool(ports), result)

    def test_a_group_keeps_ids_dependencies_and_the_order_of_ports(self):
        apps = self.definitions({"id": "/shop", "apps": [
            {"id": "db", "cmd": "serve", "backoffSeconds": 7, "version": "2020-01-01T00:00:00Z"},
            {"id": "web", "cmd": "serve $PORT1", "dependencies": ["db"],
             "portDefinitions": [{"name": "z"}, {"name": "a"}],
             "healthChecks": [{"protocol": "MESOS_TCP", "portIndex": 1}]}]})
        self.assertEqual(apps["/shop/db"]["backoffSeconds"], 7)
        web = apps["/shop/web"]
        self.assertEqual((web["dependencies"], [port["name"] for port in web["portDefinitions"]],
                          web["healthChecks"][0]["portIndex"]),
                         (["/shop/db"], ["z", "a"], 1))

    def test_a_port_keeps_both_protocols(self):
        ports = [{"port": 0, "protocol": "udp,tcp", "name": "dns"}, {"port": 0, "protocol": "tcp", "name": "admin"}]
        apps = self.definitions([
            {"id": "/one", "cmd": "serve $PORT0 $PORT1", "portDefinitions": ports},
            {"id": "/two", "cmd": "serve", "portDefinitions": [{**ports[0], "protocol": "tcp,udp"}, ports[1]]}])
        self.assertEqual([app["portDefinitions"] for app in apps.values()], [ports, ports])

    def test_a_port_keeps_its_position_if_a_setting_is_lost(self):
        mappings = [{"containerPort": 80, "protocol": "sctp", "name": "a"}, {"containerPort": 81, "name": "Not valid"},
                    {"containerPort": 82, "name": "a"}, {"containerPort": 83, "servicePort": 70000},
                    {"containerPort": 84, "labels": {"note": "iePh4aen"}}, {"containerPort": 85, "name": "port3"}]
        app = self.definitions({"id": "/web", "env": {"API_TOKEN": "iePh4aen"},
                                "networks": [{"mode": "container/bridge"}],
                                "container": {"docker": {"image": "nginx:1"}, "portMappings": mappings}}, code=1)
        self.assertEqual([port["containerPort"] for port in app["/web"]["container"]["portMappings"]],
                         [80, 81, 82, 83, 84, 85])
        for loss in "[0] (protocol)", "[1].name", "[2].name", "[3] (service)", "[4] (labels)":
            self.assertIn("portMappings" + loss, self.result.out.split("Lost:")[1])
        self.assertNotIn("iePh4aen", self.source())

    def test_the_spelling_of_a_number_does_not_matter(self):
        app = self.definitions("""\ufeff{"id": "/web", "cmd": "serve", "cpus": 5e-1, "mem": 1e3, "instances": 2.0,
            "backoffSeconds": 7.0, "env": {"VERSION": 1.10}, "portDefinitions": [{"port": 1.0e4}, {"port": 10001.0}],
            "healthChecks": [{"protocol": "MESOS_TCP", "portIndex": 10e-1, "maxConsecutiveFailures": 5.0}],
            "upgradeStrategy": {"minimumHealthCapacity": 5e-1}}""")["/web"]
        self.assertEqual((app["cpus"], app["mem"], app["instances"], app["backoffSeconds"], app["env"]),
                         (0.5, 1000, 2, 7, {"VERSION": "1.10"}))
        self.assertEqual([port["port"] for port in app["portDefinitions"]], [10000, 10001])
        check = app["healthChecks"][0]
        self.assertEqual((check["portIndex"], check["maxConsecutiveFailures"]), (1, 5))
        self.assertEqual(app["upgradeStrategy"]["minimumHealthCapacity"], 0.5)

    def test_volumes_and_strategies_stay_as_they_are(self):
        def app(name, volume):
            volumes = [{"containerPath": volume, "mode": "RW", "persistent": {"size": 100}},
                       {"containerPath": "/var/lib/db", "hostPath": volume, "mode": "RW"}]
            return {"id": name, "container": {"type": "DOCKER", "docker": {"image": "nginx:1"}, "volumes": volumes}}

        originals = [app("/one", "pgdata"), app("/two", "pgdata"), app("/three", "PG_DATA")]
        apps = self.definitions([*originals, {"id": "/web", "cmd": "serve", "instances": 4}])
        for original in originals:
            self.assertEqual(apps[original["id"]]["container"]["volumes"], original["container"]["volumes"])
            self.assertNotIn("upgradeStrategy", apps[original["id"]])
        self.assertEqual(apps["/web"]["upgradeStrategy"], {"minimumHealthCapacity": 1, "maximumOverCapacity": 1})

    def test_each_health_capacity_stays_as_it_is(self):
        originals = [{"id": f"/web{number}", "cmd": "serve",
                      "upgradeStrategy": {"minimumHealthCapacity": capacity, "maximumOverCapacity": 0.5}}
                     for number, capacity in enumerate([0, 0.333333, 0.5, 0.875, 1])]
        apps = self.definitions(originals)
        for original in originals:
            self.assertEqual(apps[original["id"]]["upgradeStrategy"], original["upgradeStrategy"])

    def test_malformed_input_is_one_error(self):
        for text in "", "{", "[1]", '{"id": 1}', b"\xff", '{"id": "a", "id": "b"}', "[" * 1000:
            self.write("apps.json", text)
            result = self.run_import("marathon", "apps.json")
            self.assertEqual((result.code, result.err.count("herdc:")), (2, 1), str(result))
            self.assertFalse((self.directory / "cluster.herd").exists())


@unittest.skipUnless(shutil.which("ansible-inventory"), "Ansible is not installed")
class Inventory(Import):
    def test_groups_hosts_and_variables(self):
        self.write("hosts",
                   "[web]\nweb1 ansible_host=10.0.0.1 rack=a\nweb2 ansible_host=10.0.0.2 rack=b\n[db]\n10.0.0.3\n"
                   "[site:children]\nweb\ndb\n[all:vars]\nansible_user=admin\n[db:vars]\nansible_password=iePh4aen\n")
        result = self.run_import("inventory", "hosts", "--variables", "rack")
        self.assert_code(result, 1)
        self.assertRegex(result.out, r"Lost:\n.*ansible_password")
        for text in ('"web2" = { address = "10.0.0.2", rack = "b" }', 'ssh { user = "admin" }', '"host-10-0-0-3"',
                     "let site = ["):
            self.assertIn(text, self.source())
        self.assert_code(self.herdc("check"), 0)

    def test_what_vault_has_encrypted_is_not_imported(self):
        self.write("hosts", "web1 ansible_host=10.0.0.1\n")
        variables = self.write("group_vars/all.yml", "license: Thoo2eir\n")
        password = self.write("password", "open\n")
        subprocess.run(["ansible-vault", "encrypt", "--vault-password-file", password, variables], check=True,
                       stdin=subprocess.DEVNULL, capture_output=True)
        result = self.herdc("import", "inventory", "hosts", ANSIBLE_VAULT_PASSWORD_FILE=str(password))
        self.assert_code(result, 0)
        self.assertIn("Left out:\n  license", result.out)
        self.assertNotIn("Thoo2eir", self.source() + result.out)


if __name__ == "__main__":
    main()
