"""Tests what `herdc import compose` learns from the real Compose and git. The test integration/import runs it."""
import os
import random
import string
import subprocess

from herdc import main
from importing.converters import Import

HOST = ("--hosts", "s1=10.0.0.1")
ALPHABETS = [string.ascii_lowercase, string.hexdigits, string.ascii_letters + string.digits + "+/", string.digits]


class Project(Import):
    def setUp(self):
        super().setUp()
        self.write("bin/docker", "#!/bin/sh\nexit 1\n")  # so that herdc runs docker-compose
        self.git("init")
        self.write(".gitignore", "/bin\n.env\n*.local\n*.override.yaml\n/data\n")

    def git(self, *words):
        environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1"}
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words],
                       cwd=self.directory, env=environment, check=True, capture_output=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--message", "Add the project")

    def compose(self, text, *files, code=0):
        self.write("compose.yaml", "name: shop\n" + text)
        result = self.run_import("compose", "compose.yaml", *files, *HOST)
        self.assert_code(result, code)
        self.assert_code(self.herdc("build"), 0)
        return result

    def public_text(self):
        files = [self.directory / "cluster.herd", *self.directory.glob("generated/**/*"),
                 *self.directory.glob("images/**/*")]
        return "".join(file.read_text(errors="replace") for file in files if file.is_file())

    def secrets(self):
        names = [line.split()[0] for line in self.herdc("secret", "list").out.splitlines()]
        return {name: self.herdc("secret", "get", name).out for name in names}


class Secrets(Project):
    def planted(self, *names):
        generator = random.Random(" ".join(names))
        return {name: "".join(generator.choices(ALPHABETS[i % len(ALPHABETS)], k=generator.randint(10, 40)))
                for i, name in enumerate(names)}

    def write_variables(self, name, values):
        self.write(name, "".join(f"{key}={value}\n" for key, value in values.items()))

    def test_no_planted_value_becomes_public(self):
        values = self.planted("APP_KEY", "SALT", "HOOK", "PIN", "IN_URL", "IN_ARGS", "IN_ENTRYPOINT", "IN_LABEL",
                              "IN_CHECK", "IN_BUILD", "IN_OPTIONS", "IN_CONFIG", "IN_LOG", "IN_INLINE", "PASSED",
                              "BARE_ARGUMENT")
        others = self.planted("FROM_FILE", "INCLUDED", "OVERRIDDEN", "MOUNTED", "CONFIGURED", "INCLUDED_LABEL",
                              "OVERRIDDEN_COMMAND", "EXTENDED")
        self.write_variables(".env", values)
        self.write_variables("app.local", {"FROM_FILE": others["FROM_FILE"]})
        self.write_variables("part/.env", {name: others[name] for name in ("INCLUDED", "INCLUDED_LABEL")})
        self.write("part/compose.yaml", """
services:
  part: {image: nginx:1, environment: {A: 'x${INCLUDED:-y}'}, labels: {a: '${INCLUDED_LABEL}'}}
""")
        self.write("base.local", f"services: {{base: {{environment: ['C={others['EXTENDED']}$$']}}}}")
        self.write("compose.override.yaml", f"""
services:
  web: {{environment: {{B: '{others['OVERRIDDEN']}'}}}}
  inline: {{command: [notify, 'https://example.com/{others['OVERRIDDEN_COMMAND']}']}}
""")
        self.write("mounted.local", others["MOUNTED"])
        self.write("configured.local", others["CONFIGURED"])
        self.write("app/Dockerfile", "FROM debian:13\nARG BUILD\n")
        result = self.compose("""
include: [part/compose.yaml]
services:
  web:
    build: {context: app, args: ["BUILD=${IN_BUILD}", BARE_ARGUMENT]}
    extends: {file: base.local, service: base}
    entrypoint: [start, "${IN_ENTRYPOINT}"]
    command: serve --with ${IN_ARGS}
    env_file: app.local
    environment:
      - APP_KEY=base64:${APP_KEY:?}
      - SALT
      - PASSED
      - PIN=$PIN
      - NOTIFY=https://hooks.example.com/${HOOK}
      - DATABASE=sql://db/shop?x=${IN_URL}
    labels: {note: "${IN_LABEL}"}
    healthcheck: {test: "probe ${IN_CHECK}"}
    logging: {driver: loki, options: {loki-url: "https://${IN_LOG}.example.com"}}
    volumes: ["share:/share", "./mounted.local:/mounted:ro"]
    configs: [inline, file]
  inline:
    build: {dockerfile_inline: "FROM debian:13\\nRUN echo ${IN_INLINE}", context: app}
volumes:
  share: {driver_opts: {type: cifs, o: "user=a,key=${IN_OPTIONS}"}}
configs:
  inline: {content: "value = ${IN_CONFIG}"}
  file: {file: configured.local}
""", "compose.override.yaml", code=1)
        public = self.public_text() + result.out + result.err
        self.assertEqual([name for name, value in {**values, **others}.items() if value in public], [])
        for key in "labels.note", "healthcheck", "build.args.BUILD", "driver_opts", "loki-url", "dockerfile_inline":
            self.assertIn(key, result.out.split("Lost:")[1])
        self.assertIn(r'NOTIFY = "https://hooks.example.com/\(hook)"', self.source())
        self.assertEqual(self.secrets()["salt"], values["SALT"])

    def test_an_ignored_file_is_private_in_each_form(self):
        forms = {"merge": "x-a: &a {A: VALUE}\nservices: {web: {environment: {<<: *a}}}",
                 "tag": "services: {web: {ports: !reset [], environment: {A: VALUE}}}",
                 "documents": "---\nservices: {web: {environment: {A: VALUE}}}\n---\nservices: {web: {user: a}}",
                 "windows": "\ufeffservices:\r\n  web:\r\n    environment:\r\n      A: VALUE\r\n"}
        self.write("compose.yaml", "name: shop\nservices: {web: {image: 'nginx:1'}}")
        for name, text in forms.items():
            with self.subTest(name):
                self.write("compose.override.yaml", text.replace("VALUE", "Quai9ieh").encode())
                self.assert_code(self.run_import("compose", "compose.yaml", "compose.override.yaml", *HOST,
                                                 "-o", f"{name}/cluster.herd"), 0)
                self.assertIn("env { A = a-secret }", (self.directory / name / "cluster.herd").read_text())
        self.write("compose.override.yaml", forms["tag"].encode("utf-16"))
        result = self.run_import("compose", "compose.yaml", "compose.override.yaml", *HOST)
        self.assert_code(result, 2)
        self.assertIn("it is not UTF-8", result.err)

    def test_a_committed_value_is_public_in_each_form(self):
        self.write("settings.env", b"A = one word\r\nB: two words\r\nexport C='three words' # a comment\r\n")
        self.commit()
        self.compose("services: {web: {image: 'nginx:1', env_file: settings.env}}")
        self.assertIn('env { A = "one word", B = "two words", C = "three words" }', self.source())

    def test_harmless_values_stay_and_are_listed(self):
        values = {"WORKERS": "4", "DEBUG": "false", "DB_HOST": "db", "CACHE": "redis://db:6379", "TZ": "Europe/Berlin",
                  "SITE": "https://shop.example.com", "VERSION": "1-alpine"}
        self.write_variables(".env", values)
        result = self.compose("services: {web: {image: 'nginx:${VERSION}', env_file: .env}, db: {image: 'nginx:1'}}")
        listed = result.out.split("kept in the source:")[1].split("\n\n")[0]
        self.assertEqual([name for name, value in values.items() if f"{name}={value}" not in listed], [])
        self.assertEqual(self.secrets().keys() - {"version"}, set())

    def test_only_what_git_has_in_plain_text_is_public(self):
        self.write("settings.env", "GREETING=hello world\nEDITED=change me\n")
        self.write("vault.env", "ENCRYPTED=ahX7ooth\n")
        self.write(".gitattributes", "vault.env filter=crypt\n")
        self.git("config", "filter.crypt.clean", "base64")
        self.commit()
        self.write("settings.env", "GREETING=hello world\nEDITED=Quai9ieh\n")
        self.compose("services: {web: {image: 'nginx:1', env_file: [settings.env, vault.env]}}")
        self.assertIn('GREETING = "hello world"', self.source())
        self.assertEqual(self.secrets(), {"edited": "Quai9ieh", "encrypted": "ahX7ooth"})

    def test_a_line_of_a_committed_example_is_public(self):
        example = "PROXY_NETWORK=edge-proxy_routing\nAPP_KEY=Ohx3aeng\nDB_PASSWORD=Eip7shoo\nHOOK=change me\n"
        self.write(".env.example", example)
        self.commit()
        self.write(".env", example.replace("change me", "Quai9ieh") + "LATER=ahX7ooth\n")
        self.write(".env.sample", "LATER=ahX7ooth\n")
        self.compose("""
services: {web: {image: 'nginx:1', env_file: .env, networks: [default, proxy]}}
networks: {proxy: {external: true, name: '${PROXY_NETWORK}'}}
""")
        self.assertRegex(self.source(), r'networks += \["default", "edge-proxy_routing"\]')
        self.assertEqual(self.secrets().keys(), {"app-key", "db-password", "hook", "later"})

    def test_equal_values_are_one_secret_only_if_they_are_one_variable(self):
        self.write(".env", "FIRST=changeme\nSECOND=changeme\n")
        self.compose("""
services:
  one: {image: 'nginx:1', environment: {A_PASSWORD: "${FIRST}", B_PASSWORD: "${SECOND}", TOKEN: same-t0ken}}
  two: {image: 'nginx:1', environment: {URL: "sql://a:${SECOND}@one", TOKEN: same-t0ken}}
""")
        self.assertEqual(sorted(self.secrets()), ["first", "second", "token", "token-2"])
        self.assertIn(r'URL = "sql://a:\(second)@one"', self.source())

    def test_a_secret_replaces_only_its_reference(self):
        self.write(".env", "DB_PASSWORD=postgres\n")
        self.compose("""
services:
  web: {image: 'nginx:1', environment: {URL: "postgres://postgres:${DB_PASSWORD}@db.example.com/postgres"}}
""")
        self.assertIn(r'"postgres://postgres:\(db-password)@db.example.com/postgres"', self.source())

    def test_a_short_secret_stays_out_of_labels_and_checks(self):
        self.write(".env", "WORD=horsebattery\n")
        result = self.compose("""
services:
  web: {image: 'nginx:1', labels: {a: "u:${WORD}"}, healthcheck: {test: [CMD, check, "${WORD}"]}}
""", code=1)
        self.assertNotIn("horsebattery", self.public_text() + result.out)


class Files(Project):
    def test_a_file_that_compose_would_add_is_not_omitted_in_silence(self):
        self.write("compose.override.yaml", "services: {web: {ports: ['80:80']}}")
        result = self.compose("services: {web: {image: 'nginx:1'}}", code=1)
        self.assertIn("compose.override.yaml: `docker compose up` also reads this file", result.out)


class Builds(Project):
    def test_a_dockerfile_wins_and_is_declared_once(self):
        self.write("base/Dockerfile", "FROM debian:13\n")
        self.write("web/Dockerfile", "FROM shop/base\n")
        self.compose("""
services:
  base: {build: base, image: shop/base, scale: 0}
  web: {build: web, image: shop/web}
  worker: {build: web}
  clock: {image: shop/web}
""")
        self.assertEqual((self.source().count("image = web-image") + self.source().count("image = worker-image"),
                          self.source().count("dockerfile =")), (3, 2))
        self.assertNotIn("trusted_publishers", self.source())
        self.assertNotIn("service base", self.source())
        self.assertNotIn("shop/base", (self.directory / "herd.lock").read_text())

    def test_an_ignore_file_keeps_secrets_and_data_out_of_the_image(self):
        self.write("Dockerfile", "FROM debian:13\nCOPY . .\n")
        self.write(".env", "WORKERS=4\n")
        self.write("key.local", "-----BEGIN PRIVATE KEY-----\n" + "A" * 64 + "\n")
        self.write("data/table", "")
        result = self.compose("services: {web: {build: ., volumes: ['./data:/data']}}", code=1)
        self.assertEqual((self.directory / "Dockerfile.dockerignore").read_text(),
                         "**/*.herd\n**/herd.signers\n**/herd.toml\n/.env\n/data\n/key.local\n")
        self.assertIn("Lost:\n  .env, key.local: Dockerfile.dockerignore keeps it out of the image", result.out)

    def test_a_file_that_the_dockerfile_has_not_copied_is_no_loss(self):
        self.write("Dockerfile", "FROM debian:13\nCOPY app.py /\n")
        self.write("app.py", "")
        self.write(".env", "WORKERS=4\n")
        self.assertIn(".env: Dockerfile.dockerignore keeps it out", self.compose("services: {web: {build: .}}").out)


class Style(Project):
    def test_a_shared_environment_is_written_once(self):
        self.compose("""
x-common: &common {A: a, B: b, C: c, DB_PASSWORD: Oosh4ahn}
services:
  web: {image: 'nginx:1', environment: {<<: *common, ROLE: web}}
  worker: {image: 'nginx:1', environment: *common}
  other: {image: 'nginx:1', environment: {A: other}}
""")
        for text in 'env = merge(shared_env, { ROLE = "web" })', "env = shared_env", 'B = "b"', "secret db-password":
            self.assertEqual(self.source().count(text), 1, text + " in " + self.source())
        self.assertIn("--env=B=b", (next(self.directory.glob("generated/*/core/worker.sh"))).read_text())

    def test_another_server_gets_its_own_directory(self):
        self.write("data/table", "")
        result = self.compose("services: {web: {image: 'nginx:1', volumes: ['./data:/data', './logs:/logs']}}")
        self.assertIn('let directory = "/srv/shop"', self.source())
        self.assertIn(r'host_path = "\(directory)/data"', self.source())
        self.assertRegex(result.out, r"Copy before the first deployment:\n  data: to /srv/shop/data on each host.*\n"
                                     r"  logs: to /srv/shop/logs, from where the project runs, on each host")

    def test_a_named_volume_is_listed_under_its_name_in_docker(self):
        result = self.compose("services: {web: {image: 'nginx:1', volumes: ['rows:/data']}}\nvolumes: {rows: {}}")
        self.assertIn("Copy before the first deployment:\n  shop_rows: to the Docker volume of that name", result.out)

    def test_a_path_above_the_compose_file_is_relative_too(self):
        self.write("data/table", "")
        self.write("docker/compose.yaml", f"""name: shop
services: {{web: {{image: 'nginx:1', volumes: ['../data:/data', './logs:/logs', '{self.directory}/fixed:/fixed',
  '{"../" * 30}etc/timezone:/etc/timezone:ro']}}}}""")
        result = self.run_import("compose", "docker/compose.yaml", *HOST)
        self.assert_code(result, 0)
        self.assertIn('let directory = "/srv/shop"', self.source())
        for path in r"\(directory)/data", r"\(directory)/docker/logs", f"{self.directory}/fixed", "/etc/timezone":
            self.assertIn(f'host_path = "{path}"', self.source())
        self.assertIn("data: to /srv/shop/data on each host", result.out)

    def test_this_machine_keeps_its_directory(self):
        self.write("data/table", "")
        self.write("bin/ip", "#!/bin/sh\necho '2: eth0    inet 10.0.0.1/24 scope global eth0'\n").chmod(0o755)
        result = self.compose("services: {web: {image: 'nginx:1', volumes: ['./data:/data']}}")
        self.assertIn(f'let directory = "{self.directory}"', self.source())
        self.assertNotIn("Copy before", result.out)
        result = self.run_import("compose", "compose.yaml", "--hosts", "s1=10.0.0.1,s2=10.0.0.2", "-o", "b/a.herd")
        self.assertIn(f"data: to {self.directory}/data on each host", result.out)


if __name__ == "__main__":
    main()
