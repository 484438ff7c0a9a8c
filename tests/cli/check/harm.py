"""Tests that the harmful case of a diagnostic is an error that `allow` lifts, and that its neighbors are not."""
import json
import shutil

from herdc import Case, main

HEAD = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
volume one { host_path = "/srv/one" }
volume two { host_path = "/srv/two" }
secret session-key { from_env = "KEY" }
secret password { from_env = "PASSWORD" }
"""
DIGEST = "sha256:" + "4" * 64
VOLUMES = {"postgres:17": ["/var/lib/postgresql/data"], "postgres:18": ["/var/lib/postgresql"],
           "mongo:8": ["/data/configdb", "/data/db"], "mysql:8": ["/var/lib/mysql"], "redis:7": ["/data"],
           "wordpress:6": ["/var/www/html"]}
DEBIAN = "std.debian.image"
PORT = 'ports { http = { listen = 8000, allow_from = "cluster" } }'
PGDATA = 'mounts { "/var/lib/postgresql/data" = one }'
OFFICE = 'allow_from = ["10.1.0.0/16"]'


def service(image, *fields, name="db", on='"ops1"'):
    image = f'"{image}"' if image in VOLUMES else image
    return f"service {name} {{ {', '.join([f'image = {image}, on = {on}, memory = 1GiB, cpus = 1', *fields])} }}\n"


def library(component, *fields, name="db", on='"ops1"'):
    return f"service {name} from {component} {{ {', '.join([f'on = {on}, memory = 1GiB, cpus = 1', *fields])} }}\n"


def app(image, *fields):
    image = f'"{image}"' if image in VOLUMES else image
    return f"app shop {{ {', '.join([f'image = {image}, memory = 1GiB, cpus = 1', *fields])} }}\n"


def proxy(*lines):
    return "proxy edge {\n  on = ops\n" + "".join(f"  {line}\n" for line in lines) + "}\n"


def route(label, *fields, server="10.0.9.1:80"):
    return f'route "{label}" {{ ' + ", ".join([f'servers = ["{server}"]', *fields]) + " }"


class Harm(Case):
    def setUp(self):
        super().setUp()
        self.lock_stack()
        self.pins = json.loads((self.directory / "herd.lock").read_text())
        for number, (name, volumes) in enumerate(VOLUMES.items()):
            digest = DIGEST[:-1] + str(number)
            self.pins["bases"][f"docker.io/library/{name}"] = digest
            self.pins.setdefault("verdicts", {})[f"docker.io/library/{name.partition(':')[0]}@{digest}"] = {
                "linux/amd64": {"verdict": "dockerfile", "settings": {"volumes": volumes}}}

    def build(self, source):
        shutil.rmtree(self.directory / "generated", ignore_errors=True)
        self.write("herd.lock", json.dumps(self.pins))
        self.write("cluster.herd", HEAD + source)
        return self.herdc("build")

    def assert_harmful(self, code, *sources):
        for source in sources:
            with self.subTest(source):
                result = self.build(source)
                self.assert_code(result, 1)
                self.assertIn(f"error[{code}]", result.err)
                self.assertFalse((self.directory / "generated").exists())
                self.assert_code(self.build(f'{source}allow {code} because "a test"\n'), 0)

    def assert_warned(self, code, *sources):
        for source in sources:
            with self.subTest(source):
                result = self.build(source)
                self.assert_code(result, 0)
                self.assertIn(f"warning[{code}]", result.err)


class Data(Harm):
    def test_a_database_that_needs_no_volume_at_the_usual_path(self):
        self.assert_warned(
            "HERD4142",
            service("postgres:17", 'args = ["postgres", "-D", "/pg"]', 'mounts { "/pg" = one }'),
            service("mongo:8", 'args = ["mongod", "--configsvr"]', 'mounts { "/data/configdb" = one }'),
            service("redis:7", 'args = ["redis-server", "/s/s.conf", "--sentinel"]', 'mounts { "/s" = one }'),
            service("redis:7", 'args = ["--save", ""]', 'mounts { "/sockets" = one }'),
            service("redis:7", r'config { content { "/etc/r.conf" = "save \"\"" } }', 'mounts { "/sockets" = one }'))
        self.assert_harmful("HERD4142", service("redis:7", 'args = ["--save", "60 1"]', 'mounts { "/rdb" = one }'),
                            service("redis:7", 'args = ["--save", "", "--appendonly", "yes"]'))

    def test_a_comment_is_not_a_setting(self):
        config = 'config {{ content {{ "/etc/db.conf" = "{}" }} }}'
        self.assert_warned("HERD4142", service("redis:7", config.format("# appendonly yes")))
        self.assert_harmful("HERD4142", service("postgres:17", config.format("#data_directory = 'ConfigDir'")))

    def test_a_missing_volume(self):
        postgres = 'username = "app", password = password'
        self.assert_harmful(
            "HERD4142",
            library("std.postgres.server", postgres, PGDATA),
            library("std.valkey.server", "password = password", 'mounts { "/var/lib/valkey" = one }'),
            service("postgres:17"),
            service("postgres:17", 'args = ["postgres", "-c", "jit=off"]', 'mounts { "/var/lib/postgresql" = one }'),
            service("postgres:18", PGDATA),
            service("postgres:17", PGDATA, 'env { PGDATA = "/pgdata" }'),
            service("mongo:8", 'mounts { "/data" = one }'),
            service("redis:7", 'args = ["redis-server", "--appendonly", "yes"]'),
            service("redis:7", 'mounts { "/var/lib/redis" = one }'),
            f'image own {{ base = {DEBIAN}, keeps = ["/uploads"] }}\n' + service("own"))
        self.assert_warned(
            "HERD4142",
            library("std.valkey.server", "password = password"),
            service("postgres:17", 'args = ["psql", "-U", "postgres"]'),
            service("std.postgres.image", 'entrypoint = ["psql"]'),
            service("postgres:17", 'env { PGDATA = "/pgdata/main" }', 'mounts { "/pgdata" = one }'),
            service("postgres:18", 'mounts { "/var/lib/postgresql/18/docker" = one }'),
            service("mysql:8", 'args = ["--datadir=/rows"]', 'mounts { "/rows" = one }'),
            service("mongo:8", 'mounts { "/data/db" = one }'),
            service("redis:7"),
            service("redis:7", 'mounts { "/usr/local/etc/redis" = one }'),
            service("wordpress:6"))

    def test_a_shared_directory(self):
        uploads = 'mounts { "/uploads" = one }'
        first, second = service("postgres:17", PGDATA), service("postgres:17", PGDATA, name="other")
        self.assert_harmful("HERD4140", first + second, service(DEBIAN, uploads, name="web") + first + second)
        self.assert_warned(
            "HERD4140",
            f'image own {{ base = {DEBIAN}, keeps = ["/uploads"] }}\n'
            + service("own", uploads, name="web") + service("own", uploads, name="worker"),
            first + service(DEBIAN, uploads, name="backup"),
            "".join(service("postgres:17", PGDATA, f'env {{ PGDATA = "/var/lib/postgresql/data/{name}" }}', name=name)
                    for name in ("db", "other")))

    def test_an_app_in_a_host_directory(self):
        self.assert_harmful("HERD4148", app("postgres:17", PGDATA),
                            app("postgres:17", 'mounts { "/a" = two, "/var/lib/postgresql/data" = one }'))
        self.assert_warned("HERD4148", app(DEBIAN, 'mounts { "/logs" = one }'))

    def test_a_quorum(self):
        small, large = (service(DEBIAN, 'ensemble { quorum_env = "QUORUM" }', f"env {{ QUORUM = {size} }}", on="ops")
                        for size in (1, 3))
        self.assert_harmful("HERD4122", small)
        self.assert_warned("HERD4122", large)


class Access(Harm):
    def test_an_app_without_a_login(self):
        image = f"image console {{ base = {DEBIAN}, unauthenticated = true }}\n"
        self.assert_harmful("HERD4158", image + app("console", "ports { http = 8080 }"))
        self.assert_code(self.build(image + app("console")), 0)

    def test_cleartext(self):
        def source(*fields):
            return ('machines cloud { hosts = "cloud[1..2]", address = "198.41.0.\\(host.number)" }\n'
                    + service(DEBIAN, PORT, *fields, on='"cloud1"')
                    + service(DEBIAN, "env { DB = db.ports.http.endpoint }", name="web", on='"cloud2"'))

        self.assert_harmful("HERD4209", source(), source('env { SSL_MODE = "disable" }'))
        self.assert_warned("HERD4209", source('args = ["serve", "--tls-port", "8000"]'))

    def test_a_dropped_access_rule(self):
        site = route("example.com", OFFICE)
        secure = "tls { certificates = [session-key] }"
        self.assert_harmful(
            "HERD6448",
            proxy(site, route("example.com/api", server="10.0.9.2:80")),
            proxy(secure, site, route("example.com/admin", "auth = password")),
            proxy(route("*.example.com", OFFICE), route("a.example.com")),
            proxy(route("example.com", 'aliases = ["www.example.com"]'), route("example.com/admin", OFFICE)))
        self.assert_warned(
            "HERD6448",
            proxy(site, route("example.com/api", 'allow_from = ["10.0.0.0/8"]')),
            proxy(site, 'route "example.com/old" { redirect { to = "https://example.org" } }'),
            proxy(route("*.example.com", OFFICE), route("a.example.com", server="10.0.9.2:80")),
            proxy(secure, route("example.com", "auth = password"), route("example.com/admin", "auth = session-key")))

    def test_a_label_of_marathon_lb(self):
        def source(label, *fields):
            return (service(DEBIAN, 'provides = "marathon"', PORT, name="marathon")
                    + app(DEBIAN, "ports { http = {}, admin = {} }", f'labels {{ HAPROXY_{label} = "10.1.0.0/16" }}')
                    + proxy(f'route "example.com" {{ {", ".join(["to = shop.ports.http", *fields])} }}'))

        self.assert_harmful("HERD6446", source("0_BACKEND_NETWORK_ALLOWED_ACL"), source("0_AUTH"))
        self.assert_warned("HERD6446", source("0_BACKEND_NETWORK_ALLOWED_ACL", OFFICE), source("1_AUTH"),
                           source("0_VHOST"))

    def test_a_password_over_http(self):
        login = route("example.com", "auth = password")
        self.assert_harmful("HERD6411", proxy(login),
                            proxy(route("example.com", "auth = password", 'allow_from = ["0.0.0.0/0"]')))
        self.assert_warned("HERD6411", proxy('trusted_proxies = ["10.2.0.0/24"]', login),
                           proxy('proxy_protocol = ["10.2.0.0/24"]', login),
                           proxy(route("example.com", "auth = password", OFFICE)))


class Files(Harm):
    IMAGE = 'image own { dockerfile = "app/Dockerfile" }\n' + service("own")
    BUILD = "FROM std.debian.base AS build\nWORKDIR /app\nCOPY . .\nFROM std.debian.base\n"

    def setUp(self):
        super().setUp()
        self.write("app/Dockerfile", "FROM std.debian.base\nCOPY . /app\n")

    def test_an_ignored_file(self):
        self.write(".gitignore", "credentials.json\ndist\n")
        self.write("credentials.json", "{}")
        self.write("app/dist/index.js", "")
        self.assert_harmful("HERD6046", service(DEBIAN, 'config { files = ["credentials.json"], to = "/config" }'))
        self.assert_warned("HERD6046", self.IMAGE)

    def test_an_environment_file(self):
        self.write("app/.env", '# TOKEN=iePh4aen\nPORT=80\nAPI_KEY=\nPASSWORD="changeme"\n'
                               "SECRET_KEY= # set in production\nNEXT_PUBLIC_API_KEY=iePh4aen\n")
        self.write("app/.env.test", "PASSWORD=iePh4aen\n")
        self.assert_warned("HERD6063", self.IMAGE)
        for line in "export SECRET_KEY='iePh4aen'", "URL=postgres://app:iePh4aen@db/app":
            self.write("app/.env", f"PORT=80\n{line}\n")
            self.assert_harmful("HERD6063", self.IMAGE)
        self.write("app/Dockerfile", self.BUILD + "COPY --from=build /app/server /server\n")
        self.assert_warned("HERD6063", self.IMAGE)
        self.write("app/Dockerfile", self.BUILD + "COPY --from=build /app/ /app\n")
        self.assert_harmful("HERD6063", self.IMAGE)

    def test_a_private_key(self):
        key = "".join(f"-----{mark} PRIVATE KEY-----\n{'A' * 64}\n" for mark in ("BEGIN", "END"))
        self.write("app/tests/tls.key", key)
        self.assert_warned("HERD6063", self.IMAGE)
        self.write("app/tls.key", key)
        self.assert_harmful("HERD6063", self.IMAGE)


class Values(Harm):
    def test_a_name_that_is_not_interpolated(self):
        let = 'let greeting = "hello"\n'
        self.assert_harmful(
            "HERD4162",
            service(DEBIAN, 'env { SECRET_KEY = "${session-key}" }'),
            service(DEBIAN, 'env { GREETING = "{{ password }}" }'),
            service(DEBIAN, 'env { DB = "Host=db; User Id=app; Password=${password}" }'),
            service(DEBIAN, 'args = ["sh", "-c", "serve ${session-key}"]'),
            let + 'let text = "${greeting}"\n' + service(DEBIAN, 'args = ["echo", text]'))
        self.assert_warned(
            "HERD4162",
            service(DEBIAN, 'args = ["sh", "-c", "read password </run/secrets/password; serve ${password}"]',
                    "secrets = [password]"),
            let + service(DEBIAN, 'env { TEMPLATE = "{{ greeting }}" }'))

    def test_a_variable_that_no_shell_expands(self):
        env = 'env { LOGIN = password, LEVEL = "debug" }'
        self.assert_harmful("HERD4163", service(DEBIAN, env, 'args = ["serve", "--login", "$LOGIN"]'))
        self.assert_warned("HERD4163", service(DEBIAN, env, 'args = ["serve", "--log", "$LEVEL"]'))

    def test_a_comparison_with_a_quoted_value(self):
        wrong, right = (service(DEBIAN, f'env {{ DEBUG = {value} == "true" }}') for value in ("true", "false"))
        self.assert_harmful("HERD3040", wrong)
        self.assert_warned("HERD3040", right)

    def test_the_error_replaces_an_equal_warning_for_other_instances(self):
        component = ("component service site {\n  param debug : bool\n"
                     f'  image = {DEBIAN}, on = ops, memory = 1GiB, cpus = 1, env {{ DEBUG = debug == "true" }}\n}}\n')
        for first, second in ("true", "false"), ("false", "true"):
            result = self.build(f"{component}service blog from site {{ debug = {first} }}\n"
                                f"service shop from site {{ debug = {second} }}\n")
            self.assertEqual((result.err.count("error[HERD3040]"), result.err.count("[HERD3040]")), (1, 1), result)


main()
