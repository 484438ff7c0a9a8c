"""`herdc secret`, and the encrypted secrets file in the other commands. light/generated-secrets has real hosts."""
import base64
import json
import os
import re
import shutil
import subprocess
import textwrap

import fake_hosts
from herdc import ROOT, main

SOURCE = """\
secret password { generate = true }
secret token {}
service db { image = debian, on = ops, memory = 64MiB, cpus = 0.1, args = ["db"], secrets = [password] }
service api { image = debian, on = ops, memory = 64MiB, cpus = 0.1, args = ["api"], env { TOKEN = token } }
"""
FILE = "herd.secrets.yml"


class Project(fake_hosts.Remote):
    def setUp(self):
        super().setUp()
        self.variables["XDG_CONFIG_HOME"] = f"{self.state}/config"
        self.source(more=SOURCE)

    def secret(self, *words, **options):
        return self.run_command("secret", *words, **options)

    def set(self, name, value, *words, **options):
        self.write(f"{self.state}/value", value)
        return self.secret("set", name, *words, shell='"$@" <"$STATE/value"', **options)

    def get(self, name, *words, **options):
        return base64.b64decode(self.secret("get", name, *words, shell='"$@" | base64', **options).out)

    def fill(self):
        self.set("password", "first")
        self.set("token", "Quai9ieh")

    def text(self, name=FILE):
        return (self.directory / name).read_text()

    def keys(self):
        return {path: path.read_text() for path in self.state.glob("config/herdc/keys/[!.]*")}

    def shell(self, script):
        prefix = 'git() { command git -c user.name=t -c user.email=t@example.com "$@"; }; set -e; '
        return self.run_command(shell=prefix + script).out

    def commit(self):
        self.shell("git init -q; git add -A; git commit -qm next")

    def delivered(self, name):
        return {bytes.fromhex(call["secrets"][name]) for call in self.calls() if name in call["secrets"]}


class VariableList(Project):
    WORKLOADS = """
        service nomad { image = debian, on = ops, memory = 64MiB, cpus = 1, provides = "nomad", ports { http = 4646 } }
        kubernetes k8s { context = "prod", namespace = "shop" }
        service api { image = debian, on = ops, memory = 64MiB, cpus = 0.1, args = ["api"], VARIABLES }
        job migrate { image = debian, on = ops.hosts[0], args = ["migrate"], VARIABLES }
        job report { image = debian, on = nomad, args = ["report"], schedule = "0 3 * * *", VARIABLES }
        app shop { image = debian, on = [nomad, k8s], memory = 64MiB, cpus = 0.1, args = ["shop"], VARIABLES }
    """

    def generated(self, variables, blocks=""):
        self.source(more=self.WORKLOADS.replace("VARIABLES", variables) + blocks)
        self.run_command("build")
        return {path: path.read_bytes() for path in self.directory.glob("generated/*/**/*") if path.is_file()}

    def test_it_generates_the_same_files_as_the_blocks(self):
        short = self.generated('env { LEVEL = "info" }, secret_env = ["API_TOKEN", "smtp.password"]')
        long = self.generated('env { LEVEL = "info", API_TOKEN = api-token, "smtp.password" = smtp-password }',
                              "secret api-token {}\nsecret smtp-password {}\n")
        self.assertIn(b"smtp-password", b"".join(short.values()))
        self.assertEqual(short, long)

    def test_its_values_are_set_and_delivered(self):
        without_block = SOURCE.replace("secret token {}", "")
        self.source(more=without_block.replace("env { TOKEN = token }", 'secret_env = ["TOKEN"]'))
        self.assertRegex(self.run_command("check").err, "has no value for `password` and `token`")
        self.fill()
        self.run_command("deploy", "--yes")
        self.assertEqual(self.delivered("token"), {b"Quai9ieh"})

    def test_conflicts(self):
        for entries, reason in {
            '"A_B", "A_B"': "the variable is already set",
            '"TOKEN"': "the variable is already set",
            '"_X"': "`-x` is not a valid name",
            '"PASSWORD"': "write `env { PASSWORD = password }`",
            '"DB"': "`db`, is already declared",
        }.items():
            with self.subTest(entries):
                self.source(more=SOURCE.replace("env {", f"secret_env = [{entries}], env {{"))
                result = self.herdc("check")
                self.assert_one(result, "HERD4232")
                self.assertIn(reason, result.err)


class Values(Project):
    def test_a_change_touches_only_its_lines(self):
        self.fill()
        before = self.write(FILE, self.text().replace("  token:", "  # from the vendor\n  token:")).read_text()
        self.set("password", "first\n")
        self.assertEqual(self.text(), before)
        self.set("password", "second")
        own_lines = r"(?<=  password: !vault \|\n)(    .*\n)+"
        self.assertEqual(re.sub(own_lines, "", self.text()), re.sub(own_lines, "", before))
        self.assertEqual(self.get("password"), b"second")

    def test_invalid_requests(self):
        self.assertIn("did you mean `token`", self.set("tokn", "x", code=2).err)
        self.assertIn("is empty", self.set("token", "\n", code=2).err)
        self.assertNotIn("Quai9ieh", self.secret("set", "token", "Quai9ieh", code=2).err)
        self.assertIn("inside the project", self.set("token", "x", code=2, XDG_CONFIG_HOME=f"{self.directory}/c").err)
        self.assertEqual((sorted(os.listdir(self.directory)), self.keys()), (["cluster.herd", "herd.lock"], {}))

    def test_generating_replaces_nothing(self):
        self.fill()
        self.secret("generate")
        self.secret("generate", "password", code=2)
        self.assertEqual(self.get("password"), b"first")

    def test_generating_needs_no_login(self):
        self.source(more=SOURCE + 'app shop { cpus = 1, memory = 64MiB, image = debian, secrets = [token]\n'
                                  'allow HERD6223 because "no agent is needed" }')
        self.write(f"{self.state}/bin/ssh", "#!/bin/sh\necho 'Permission denied (publickey).' >&2\nexit 255\n")
        self.assertIn("ops1 and ops2 could not be asked", self.secret("generate", "password", "token").err)
        self.assertEqual((len(self.get("password")), len(self.get("token"))), (48, 48))

    def test_generating_refuses_what_an_app_may_have_initialized_its_data_with(self):
        self.source(more='secret key {}\nimage store { base = debian, external_init_env { KEY = "PLACE" } }\n'
                         'app shop { cpus = 1, memory = 64MiB, image = store, env { KEY = key, PLACE = "s3" }\n'
                         'allow HERD6223 because "no agent is needed" }', registry=', registry = "example.com"')
        self.assertIn("shop may have initialized its data with key", self.secret("generate", "key", code=2).err)

    def test_missing_values_are_one_warning(self):
        self.run_command("build")
        self.commit()
        for words in ["check"], ["build"], ["plan"], ["check", "--staged"]:
            self.assertEqual(self.run_command(*words).err.count("no value for `password` and `token`"), 1, words)
        self.assertIn("no value for `password` and `token`; run", self.deploy(code=1).err)
        self.assertEqual((self.calls(), self.keys()), ([], {}))

    def test_plain_text_is_an_error_that_hides_it(self):
        for text in ("herd_secrets:\n  token: Quai9ieh\n", "herd_secrets:\n  token: !vault |\n    Quai9ieh\n",
                     "herd_secrets: {token: Quai9ieh}\n", "herd_secrets:\ntoken: Quai9ieh\n"):
            self.write(FILE, text)
            result = self.herdc("check")
            self.assert_one(result, "HERD4217")
            self.assertNotIn("Quai9ieh", result.err + self.secret("get", "token", code=2).err)

    def test_what_ansible_would_read_differently_is_an_error(self):
        self.fill()
        valid = self.text()
        task = "ansible_become_exe: touch /tmp/owned"
        hidden = [f"# note{end}{task}\n{valid}" for end in ("\r", "\x85", "\u2028", "\u2029")]
        for text in (*hidden, valid.replace("\n    3", f"\r{task}\n    3", 1), f"---\n---\n{valid}",
                     f"\t# tab\n{valid}", valid + "\n    # part of the value\n", valid[:-1] + " \n",
                     valid.replace("token:", "no:")):
            with self.subTest(text[:30]):
                self.assertNotEqual(text, valid)
                (self.directory / FILE).write_bytes(text.encode())
                self.assert_one(self.herdc("check"), "HERD4217")
        (self.directory / FILE).write_bytes(f"---\n# café\tnote\n{valid}\n  # end\n".replace("\n", "\r\n").encode())
        self.assertEqual(self.get("token"), b"Quai9ieh")

    def test_links_are_not_followed(self):
        target = self.write(f"{self.state}/elsewhere", "# empty\n")
        self.source(more=SOURCE + 'secret printed { command = ["cat", "secrets/token"] }\n')
        (self.directory / "secrets").mkdir()
        (self.directory / "secrets/token").symlink_to(target)
        self.secret("import", code=2)
        (self.directory / FILE).symlink_to(target)
        self.set("token", "x", code=2)
        self.assertEqual((target.read_text(), self.keys()), ("# empty\n", {}))

    def test_concurrent_writers_lose_nothing(self):
        self.source(more="".join(f"secret s{number} {{}}\n" for number in range(6)))
        self.shell('for name in s{0..5}; do echo x | "$1" secret set $name & done; wait')
        self.assertEqual((self.text().count("!vault"), len(self.keys())), (6, 1))

    def test_ansible_and_herdc_read_each_other(self):
        values = {"blob": bytes(range(256)), "tail": b"\xff\0\n", "no": b"{{ 1 }}\n 16 byte", "pem": b"a\nb\n"}
        self.source(more="".join(f"secret {name} {{}}\n" for name in [*values, "api-token"]))
        for name, value in values.items():
            self.set(name, value)
            self.assertEqual(self.get(name), value)
        [key] = self.keys()
        self.variables |= {"ANSIBLE_HOME": f"{self.state}/ansible", "LC_ALL": "C.UTF-8"}
        added = self.shell(f"ansible-vault encrypt_string --vault-password-file {key} --name api-token Quai9ieh")
        self.write(FILE, self.text() + textwrap.indent(added, "  "))
        self.assertEqual(self.get("api-token"), b"Quai9ieh")

        guide = re.search(r"^ansible localhost .* ", (ROOT / "docs/how-to/secrets.md").read_text(), re.MULTILINE)[0]
        self.assertIn("Quai9ieh", self.shell(f"{guide} {key}"))
        encoded = "+".join(f'herd_secrets["{name}"]|string|b64encode' for name in values)
        self.assertIn(b"".join(map(base64.b64encode, values.values())).decode(),
                      self.shell(f"{guide} {key} -a 'var={encoded}'"))


class Keys(Project):
    def test_a_wrong_or_missing_key_changes_nothing(self):
        self.set("token", "x")
        before = self.text()
        [(path, key)] = self.keys().items()
        self.assertEqual(path.stat().st_mode & 0o777, 0o600)
        self.assertIn(f";AES256;{path.name}\n", before)
        path.unlink()
        for given, message in ("", "is missing"), ("other", "wrong key"):
            for words in ["set", "password"], ["set", "token"], ["generate"], ["get", "token"], ["rekey"]:
                result = self.secret(*words, shell='echo y | "$@"', code=2, HERD_VAULT_KEY=given)
                self.assertRegex(result.err, rf"\A.*{message}.*{path}.*\n\Z")
        self.assertEqual((self.text(), self.keys()), (before, {}))
        self.assertRegex(self.secret("list").out, r"password +missing\ntoken +version")

        self.assertEqual(self.get("token", HERD_VAULT_KEY=key), b"x")
        program = self.write(f"{self.state}/manager", f"#!/bin/sh\necho {key}")
        program.chmod(0o755)
        self.assertEqual(self.get("token", "--vault-password-file", str(program)), b"x")
        self.write(f"{self.state}/ann/.config/herdc/keys/{path.name}", key)
        self.write(f"{self.state}/bin/getent", "#!/bin/sh\necho ann:x:1:1::$STATE/ann:\n").chmod(0o755)
        self.assertEqual(self.get("token", SUDO_USER="ann"), b"x")

    def test_a_new_key_changes_no_container_or_image(self):
        self.source(image="own", more=SOURCE + 'image own { dockerfile = "Dockerfile" }\n')
        self.write("Dockerfile", "FROM debian:bookworm-20260824-slim\nCOPY . /app\n")
        self.fill()
        self.commit()
        old_keys = self.keys()
        self.assertIn("Git still has the old values", self.secret("rekey").out)
        self.assertLess(old_keys.items(), self.keys().items())
        plan = json.loads(self.run_command("plan", "--format=json").out)
        [change] = plan["changes_of_trust"]
        self.assertRegex("\n".join(change["lines"]), r"\A- key \w+\n\+ key \w+\Z")
        self.assertEqual(plan["clusters"][0]["steps"], [])
        self.secret("get", "token", code=2, XDG_CONFIG_HOME="/none", HERD_VAULT_KEY=old_keys.popitem()[1])

    def test_a_merge_across_a_change_of_the_key(self):
        self.fill()
        old = self.text()
        self.secret("rekey")
        without_token = self.text().partition("  token:")[0]
        merged = self.write(FILE, without_token + old[old.index("  token:"):]).read_text()
        self.assertRegex(self.run_command("check", code=1).err, "(?s)error.HERD4218.*`herdc secret get NAME` on the")
        self.set("token", "x", code=2)
        self.secret("rekey", code=2)
        self.assertEqual(self.text(), merged)

        self.write(FILE, old)  # the steps of the hint
        value = self.get("token").decode()
        self.write(FILE, without_token)
        self.set("token", value)
        self.assertEqual((self.run_command("check").err, self.get("token")), ("", b"Quai9ieh"))

    def test_a_kill_loses_nothing(self):
        self.fill()
        for call in "write:when=1", "syncfs", "write:when=2", "fsync:when=1", "/^rename", "fsync:when=2":
            self.secret("rekey", shell=f'strace -f -o /dev/null -e inject={call}:signal=KILL "$@"; exit $?', code=137)
            self.assertEqual(self.get("token"), b"Quai9ieh")
        self.assertEqual(subprocess.run(["grep", "-rq", "--exclude=value", "Quai9ieh", self.state]).returncode, 1)


class Changes(Project):
    def test_the_plan_shows_the_effects_without_a_key(self):
        self.source(more=SOURCE + 'app shop { cpus = 1, memory = 64MiB, image = debian, secrets = [token]\n'
                                  'allow HERD6223 because "the plan needs no agents" }')
        self.fill()
        self.run_command("build")
        self.commit()
        self.set("password", "second")
        self.set("token", "second")
        shutil.rmtree(self.state / "config")
        self.run_command("build", "--check")
        plan = self.run_command("plan", "--verbose").out
        for step in "restart +service db", "replace +service api", "restart +app shop":
            self.assertRegex(plan, step + r".*\n.*value of secret")
        self.assertNotIn("site", plan)

    def test_the_plan_reports_each_value_even_if_no_resource_changes(self):
        self.source(more=SOURCE + "secret unused {}\n")
        self.fill()
        self.commit()
        self.set("unused", "first")
        self.assertIn(f"{FILE}: changed\n    + secret unused\n", self.run_command("plan").out)
        self.commit()
        self.set("unused", "second")
        self.assertIn("~ secret unused has another value", self.run_command("plan").out)

        self.commit()
        text = self.text()
        self.write(FILE, text[:-2] + ("1" if text[-2] == "2" else "2") + "\n")  # another ciphertext with the same salt
        self.assertIn("~ secret unused has another value", self.run_command("plan").out)
        self.write(FILE, text + "# a comment\n")
        self.assertNotIn(FILE, self.run_command("plan").out)

    def test_a_rollback_uses_the_present_values(self):
        self.fill()
        self.deploy()
        self.set("password", "second")
        self.source(more=SOURCE.replace('["db"]', '["new"]'))
        self.deploy()
        self.assertNotIn(FILE, self.run_command("rollback", "--yes").out)
        self.assertEqual(self.delivered("password"), {b"second"})
        self.assertEqual(subprocess.run(["grep", "-rq", "ANSIBLE_VAULT", self.state / "hosts"]).returncode, 1)

    def test_keeping_a_rollback_keeps_the_present_values(self):
        self.fill()
        self.deploy()
        self.commit()
        self.set("password", "second")
        self.source(more=SOURCE.replace('["db"]', '["new"]'))
        self.commit()
        self.deploy()
        advice = self.run_command("rollback", "--yes", "--to=HEAD~").out
        self.assertEqual(self.delivered("password"), {b"second"})
        self.shell(re.search("git restore .*", advice)[0])
        self.assertNotIn('["new"]', self.text("cluster.herd"))
        self.assertEqual(self.get("password"), b"second")

    def test_an_old_checkout_cannot_undo_a_rotation(self):
        self.fill()
        self.deploy()
        self.commit()
        self.set("password", "second")
        self.commit()
        self.deploy()
        self.shell("git checkout -q HEAD~")
        for words in ["deploy"], ["rollback", "--to=HEAD"]:
            self.assertIn("this checkout lacks commit", self.run_command(*words, "--yes", code=1).err)
            self.assertEqual(self.delivered("password"), set())

    def test_another_source_is_taken_over(self):
        self.source(more='secret token { from_env = "TOKEN" }\nsecret pem { command = ["cat", "a.pem"] }\n')
        self.write("a.pem", "a\nb\n")
        self.secret("import")
        self.assertIn("remove `from_env`", self.secret("import", "token", TOKEN="x\n").out)
        self.assertEqual((self.get("pem"), self.get("token")), (b"a\nb\n", b"x\n"))
        self.assertIn("HERD4219", self.run_command("check").err)


def key_label(text):
    return re.search(r";AES256(;\w+)", text)[1]


class Environments(Project):
    STAGING = "herd.secrets.staging.yml"

    def setUp(self):
        super().setUp()
        text = self.text("cluster.herd").replace("{}", "{ generate = true }")
        text = text.replace('"10.0.', r'"10.\(net).').replace("edge1", r"edge\(net)")
        self.write("cluster.herd", text + "param net : int\nenvironment production { net = 0 }\n"
                                          "environment staging { net = 1 }\n")

    def test_each_has_its_own_value_and_key(self):
        self.secret("generate", "--env=production")
        self.deploy("--env=staging", code=1)
        self.secret("generate", "--env=staging")
        self.deploy("--env=staging")
        [received] = self.delivered("password")
        self.assertEqual(received, self.get("password", "--env=staging"))
        self.assertNotEqual(received, self.get("password", "--env=production"))
        self.assertEqual(len(self.keys()), 2)

    def generate_both(self):
        """Returns the text of production's file and of staging's, and the options that pass both keys."""
        for name in "production", "staging":
            self.secret("generate", f"--env={name}")
        passwords = [f"--vault-password-file={path}" for path in self.keys()]
        return self.text("herd.secrets.production.yml"), self.text(self.STAGING), passwords

    def assert_staging_is_refused(self, message, *words, code):
        before = self.text(self.STAGING)
        self.assertIn(message, self.deploy("--env=staging", *words, code=code).err)
        self.assertEqual(self.calls(), [])
        self.assertIn(message, self.secret("rekey", "--env=staging", *words, code=2).err)
        self.assertEqual(self.text(self.STAGING), before)

    def test_a_pasted_value_is_not_deployed(self):
        production, staging, passwords = self.generate_both()
        self.commit()
        own, pasted = staging.partition("  token:")[0], production[production.index("  token:"):]
        self.write(self.STAGING, own + pasted)
        self.assert_staging_is_refused("different keys", code=2)
        self.assertRegex(self.run_command("plan", code=1).out, r"(?s)\+ key \w+.*~ secret token has another value")
        self.deploy("--env=production")

        for label in key_label(staging), "":  # nothing authenticates the name of the key
            self.write(self.STAGING, own + pasted.replace(key_label(production), label))
            self.assert_staging_is_refused("different keys", *passwords, code=1)

    def test_a_copied_file_is_not_deployed(self):
        production, staging, passwords = self.generate_both()
        self.write(self.STAGING, production)
        self.assert_one(self.herdc("check"), "HERD4218")
        self.assert_staging_is_refused("the same key", code=2)
        self.write(self.STAGING, production.replace(key_label(production), key_label(staging)))
        self.assert_staging_is_refused("the same key", *passwords, code=1)

    def notes(self):
        return {path: path.read_text() for path in self.state.glob("config/herdc/keys/.*.environment")}

    def rename_production(self):
        (self.directory / "herd.secrets.production.yml").replace(self.directory / self.STAGING)

    def test_a_renamed_file_is_not_deployed(self):
        production, _, passwords = self.generate_both()
        self.assertEqual(sorted(self.notes().values()), ["production\n", "staging\n"])
        self.rename_production()
        message = "has the key of the environment production"
        self.assert_staging_is_refused(message, code=1)
        self.assertIn(message, self.set("token", "x", "--env=staging", code=2).err)
        self.write(self.STAGING, production.replace(key_label(production), ";0123456789abcdef"))
        self.assert_staging_is_refused(message, *passwords, code=1)

    def test_the_step_for_a_deliberate_rename(self):
        self.generate_both()
        value = self.get("token", "--env=production")
        self.rename_production()
        note = re.search(r"delete (\S+) and", self.secret("get", "token", "--env=staging", code=2).err)[1]
        os.remove(note)
        self.assertEqual(self.get("token", "--env=staging"), value)
        self.assertEqual(list(self.notes().values()), ["staging\n"] * 2)

    def test_a_key_without_a_note_gets_it_at_its_first_use(self):
        self.generate_both()
        keys = self.keys()
        for note in self.notes():
            note.unlink()
        self.secret("get", "token", "--env=production")
        self.assertEqual((list(self.notes().values()), self.keys()), (["production\n"], keys))
        self.rename_production()
        self.assert_staging_is_refused("the environment production", code=1)

    def test_the_old_and_the_new_key_of_a_rekey_keep_their_environment(self):
        before = self.generate_both()[0]
        self.secret("rekey", "--env=production")
        self.rename_production()
        self.assert_staging_is_refused("the environment production", code=1)
        self.write(self.STAGING, before)
        self.assert_staging_is_refused("the environment production", code=1)

    def test_a_key_needs_no_note(self):
        self.secret("generate", "--env=staging")
        [(path, key)], [note] = self.keys().items(), self.notes()
        note.unlink()
        note.mkdir()  # not even root can write it
        self.assertEqual(self.secret("get", "token", "--env=staging").err, "")
        shutil.rmtree(self.state / "config")
        self.secret("get", "token", "--env=staging", HERD_VAULT_KEY=key)
        self.assertFalse(path.parent.exists())

    def test_a_note_can_name_the_environments_of_two_projects(self):
        self.secret("generate", "--env=production")
        [note] = self.notes()
        note.write_text("production\nstaging\n")
        self.secret("get", "token", "--env=production")
        self.rename_production()
        self.secret("get", "token", "--env=staging")

    def test_a_shared_key_leads_to_the_upgrade_step(self):
        self.write(self.STAGING, self.generate_both()[0])
        step = '"Two secrets files with one key" in docs/changelog.md'
        self.assertIn(step, self.run_command("check", code=1).err)
        for name in "production", "staging":
            self.assertIn(step, self.secret("get", "token", f"--env={name}", code=2).err)

    def test_the_error_cannot_be_suppressed(self):
        self.write(self.STAGING, self.generate_both()[0])
        self.replace("cluster demo {", 'cluster demo { allow HERD4218 because "it is only staging"\n')
        self.assertIn("is an error and cannot be suppressed", self.run_command("check", code=1).err)

    def test_an_import_warns_about_a_shared_value(self):
        self.write("secrets/password", "shared\n")
        self.replace("password { generate = true }", 'password { command = ["cat", "secrets/password"] }')
        for words in ["--env=production"], []:
            self.assertIn("production and staging share the value of `password`", self.secret("import", *words).err)
        self.assertEqual(self.get("password", "--env=staging"), b"shared")
        self.assertEqual(self.text("secrets/password"), "shared\n")


class Recovery(Project):
    def unrecoverable(self):
        [cluster] = json.loads(self.run_command("check", "--survive=1", "--format=json").out)["clusters"]
        return {item["name"]: item["reason"] for item in cluster["unrecoverable"]}

    def test_the_starter(self):
        self.run_command("init", "shop", "--hosts=one=10.0.0.1")
        self.directory /= "shop"
        source = self.text("cluster.herd")
        on_same_host = {"db-data": "its backup is on the same host"}
        self.assertEqual(self.unrecoverable(), on_same_host)
        for server, expected in ("10.0.0.1", on_same_host), ("s3.example.com", {}):
            remote = f'"s3://{server}/bucket", credentials = backup-key'
            self.write("cluster.herd", source.replace(r'"/srv/\(cluster.name)/backups"', remote))
            self.assertEqual(self.unrecoverable(), expected)

    def test_what_is_outside_git(self):
        self.source(more=SOURCE.replace('["db"]', '["db"], mounts { "/data" = rows }')
                    + 'volume rows { host_path = "/srv/rows" }\nsecret placed { file = "/etc/herd/secrets/placed" }\n')
        self.set("password", "x")
        self.write(".gitignore", "*secret*\n")
        self.assertEqual(list(self.unrecoverable()), ["rows", "placed", "token", FILE])
        self.assertIn("volume rows: it has no backup\n", self.run_command("check", "--survive=1").out)


if __name__ == "__main__":
    main()
