"""Tests generated files in real git repositories: merges, rebases, herd.lock conflicts and line endings."""
import itertools
import json
import os
import re
import shutil
import subprocess

from herdc import ROOT, Case, main

GIT_ENVIRONMENT = {**{key: value for key, value in os.environ.items() if not key.startswith("GIT_")},
                   "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1", "GIT_EDITOR": "true"}


class Repository(Case):
    options = ()

    def git(self, *words, check=True):
        result = subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                                cwd=self.directory, env=GIT_ENVIRONMENT, capture_output=True, text=True)
        if check:
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result

    def build(self, *words):
        result = self.herdc("build", *self.options, *words)
        self.assert_code(result, 0)
        return result

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--quiet", "--allow-empty", "--message=change")

    def start(self):
        """Builds the project and commits it as the branch `base`."""
        self.git("init", "--quiet", "--initial-branch=base")
        self.build()
        self.commit()

    def replace(self, name, old, new):
        text = (self.directory / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new, 1))

    def branch(self, name, *edits):
        """Commits `edits`, each (file, old, new), and their output on a new branch of `base`."""
        self.git("checkout", "--quiet", "-B", name, "base")
        for edit in edits:
            self.replace(*edit)
        self.build()
        self.commit()

    def merge(self, ours, theirs, command="merge"):
        """Merges two branches on a detached HEAD. Returns the names of the conflicted files."""
        self.git("checkout", "--quiet", "--force", "--detach", ours)
        result = self.git(command, theirs, check=False)
        conflicts = self.git("diff", "--name-only", "--diff-filter=U").stdout.split()
        self.assertEqual(result.returncode != 0, bool(conflicts), result.stderr)
        return {os.path.basename(path) for path in conflicts}

    def assert_pairs_merge_cleanly(self, edits):
        for name, edit in edits.items():
            self.branch(name, edit)
        for pair in itertools.combinations(edits, 2):
            with self.subTest(pair=pair):
                self.assertEqual(self.merge(*pair), set())
                self.build("--check")

    def contents(self, directory="generated"):
        root = self.directory / directory
        return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}

    def assert_build_resolves(self, foreign=()):
        """Checks that a build leaves what a build from scratch writes, plus the `foreign` files."""
        self.build()
        self.build("--output", "fresh")
        fresh, found = self.contents("fresh"), self.contents()
        shutil.rmtree(self.directory / "fresh")
        self.assertEqual(found.keys(), fresh.keys() | set(foreign))
        self.assertEqual([path for path in fresh if found[path] != fresh[path]], [])


def add_row(before, name, shape="web"):
    return ("apps.yml", f"\n{before}: ",
            f"\n{name}: {{ shape: {shape}, team: a, repository: https://example.com/a }}\n{before}: ")


def set_memory(app):
    return "apps.yml", f"\n{app}: {{ ", f"\n{app}: {{ memory: 300MiB, "


class Apps(Repository):
    """Works on a copy of examples/apps."""
    options = ("--env", "production")
    tree = "generated/estate-production"

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "examples/apps", self.directory, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("generated"))
        self.start()

    def remove_row(self, app):
        row, = (line for line in (self.directory / "apps.yml").open() if line.startswith(f"{app}: "))
        return "apps.yml", row, ""


class CleanMerges(Apps):
    def test_independent_edits(self):
        """`careers`, `cart` and `catalog` are neighbours in the manifest, and `cata` sorts between them."""
        self.assert_pairs_merge_cleanly({
            "careers": set_memory("careers"),
            "cart": set_memory("cart"),
            "catalog": set_memory("catalog"),
            "new-app": add_row("news", "cata"),
            "database": ("cluster.herd", "memory   = 4GiB", "memory   = 8GiB"),
            "comment": ("cluster.herd", "# --- Policies ---", "# --- Rules ---"),
            "zookeeper": ("platform.herd", "memory = 2GiB", "memory = 3GiB"),
            "agents": ("platform.herd", "5min", "6min"),
        })

    def test_a_removed_app_between_edited_ones(self):
        self.assert_pairs_merge_cleanly({"careers": set_memory("careers"), "cart": self.remove_row("cart"),
                                         "catalog": set_memory("catalog")})

    def test_edits_without_effect_change_no_generated_file(self):
        self.branch("other", ("cluster.herd", "app consumer for", "# A comment.\napp queued for"))
        self.assertEqual(self.git("diff", "--name-only", "base").stdout, "cluster.herd\n")


class NewNeighbours(Repository):
    def test_new_files_that_sort_next_to_each_other(self):
        service = "service %s {\n  image = debian, on = ops, memory = 64MiB, cpus = 0.1\n  # %s\n}\n\n"
        self.cluster(more=service % ("aa", "first") + service % ("cc", "second") + "# third\n")
        self.write("x.conf", "x\n")
        self.start()
        config = 'config { files = ["x.conf"], to = "/etc/x" }'
        self.assert_pairs_merge_cleanly(
            {"a": ("cluster.herd", "# first", config), "c": ("cluster.herd", "# second", config),
             "b": ("cluster.herd", "# third", service % ("bb", ""))})

    def test_a_new_file_next_to_an_edited_one(self):
        self.cluster(more='service aa {\n  image = debian, on = ops, memory = 64MiB, cpus = 0.1\n'
                          '  config { files = ["x.conf"], to = "/etc/x" }\n}\n')
        for name in "wxy":
            self.write(f"{name}.conf", f"{name}\n")
        self.start()
        self.assert_pairs_merge_cleanly({"add": ("cluster.herd", '"x.conf"', '"w.conf", "x.conf", "y.conf"'),
                                         "edit": ("x.conf", "x", "z")})


class ImagesAndServices(Repository):
    """The names of the two branches are neighbours in every list."""

    def setUp(self):
        super().setUp()
        self.cluster(more='base nginx { repository = "docker.io/library/nginx", tag = "1" }\n\n'
                          'base redis { repository = "docker.io/library/redis", tag = "7" }\n\n'
                          'image aa { base = nginx, steps = [{ run = "echo a1" }] }\n\n'
                          'image ab { base = redis, steps = [{ run = "echo b1" }] }\n\n'
                          + "".join(self.service(name, image) + "\n" for name, image in
                                    {"one": "aa", "two": "ab", "three": "nginx", "four": "redis"}.items())
                          + "# first\n\n# second\n")
        lock = json.loads((self.directory / "herd.lock").read_text())
        lock["bases"] |= {"docker.io/library/nginx:1": "sha256:" + "a" * 64,
                          "docker.io/library/redis:7": "sha256:" + "b" * 64}
        self.write("herd.lock", json.dumps(lock))
        self.assert_code(self.herdc("lock"), 0)
        self.start()

    @staticmethod
    def service(name, image, more=""):
        return f"service {name} {{\n  image = {image}, on = ops, memory = 64MiB, cpus = 0.1\n  {more}\n}}\n"

    def assert_only_the_playbook_conflicts(self, *branches):
        self.assertLessEqual(self.merge(*branches), {"site.yml", "inventory.yml", "herd.manifest.json"})
        self.assert_build_resolves()

    def test_bumps_of_different_images(self):
        self.assert_pairs_merge_cleanly({"aa": ("cluster.herd", "echo a1", "echo a2"),
                                         "ab": ("cluster.herd", "echo b1", "echo b2")})
        self.assert_pairs_merge_cleanly(
            {"nginx": ("herd.lock", "a" * 64, "c" * 64), "redis": ("herd.lock", "b" * 64, "d" * 64)})

    def test_new_tags_of_different_images(self):
        for name, old, new in ("nginx", "1", "2"), ("redis", "7", "8"):
            self.branch(name, ("cluster.herd", f'{name}", tag = "{old}"', f'{name}", tag = "{new}"'),
                        ("herd.lock", f"{name}:{old}", f"{name}:{new}"))
        self.assertEqual(self.merge("nginx", "redis"), set())
        self.build("--check")

    def test_new_services_with_images_volumes_ports_and_dependencies(self):
        def new(name, port, after):
            return (f'image {name}-image {{ base = nginx, steps = [{{ run = "echo {name}" }}] }}\n'
                    f'volume {name}-data {{ host_path = "/srv/{name}" }}\n'
                    + self.service(name, name + "-image",
                                   f'after = [{after}], ports {{ http = {port} }}, mounts {{ "/data" = {name}-data }}'))

        self.assert_pairs_merge_cleanly({"a": ("cluster.herd", "# first", new("new-a", 8001, "one")),
                                         "bump": ("cluster.herd", "echo a1", "echo a2")})
        self.branch("b", ("cluster.herd", "# second", new("new-b", 8002, "two")))
        self.assert_only_the_playbook_conflicts("a", "b")

    def test_a_new_dependency_and_a_new_dependent_of_one_service(self):
        job = 'job seed { image = aa, on = "ops1", after = [two], before = [one] }'
        self.branch("job", ("cluster.herd", "# first", job))
        self.branch("user", ("cluster.herd", "# second", self.service("api", "aa", "after = [one]")))
        self.assert_only_the_playbook_conflicts("job", "user")
        script = ('. generated/demo/runtime/import.sh; import group/main; group=ops host=ops1; find_host_services; '
                  'echo "${host_services[@]}"')
        order = subprocess.run(["bash", "-euc", script], cwd=self.directory, capture_output=True, text=True)
        self.assertEqual((order.stdout, order.stderr), ("four three two web seed one api\n", ""))


class StatelessApps(Apps):
    def test_the_ledger_has_no_files_for_them_and_their_edits_merge(self):
        app = ('app %s { image = std.debian.image, cpus = 0.1, memory = 64MiB, args = ["true"], '
               'labels { team = "a" } }\n\n')
        self.replace("cluster.herd", "# --- Policies ---", app % "aa" + app % "ab" + app % "ac" + "# --- Policies ---")
        self.build()
        self.commit()
        self.assertEqual(list((self.directory / self.tree).glob("ledger/a[abc].tsv")), [])
        owners = json.loads((self.directory / self.tree / "herd.manifest.json").read_text())["files"]
        self.assertEqual(owners["app aa"]["marathon/aa.json"]["ledger"], "aa\tworkload\tapp\t-\tstd.debian.image")
        self.assert_pairs_merge_cleanly({
            **{name: ("cluster.herd", f"{name} {{ image = std.debian.image", f"{name} {{ image = std.debian.base")
               for name in ("aa", "ab")},
            "ac": ("cluster.herd", "app ac { ", "app ac { instances = 2, "), "new": add_row("news", "cata")})


class Conflicts(Apps):
    def add_routes(self):
        self.branch("ours", add_row("blog", "new1"), self.remove_row("help"))
        self.branch("theirs", add_row("news", "new2"), self.remove_row("gifts"))

    def test_both_sides_add_a_route(self):
        self.add_routes()
        self.write(f"{self.tree}/marathon/notes.txt", "<<<<<<< mine\n=======\n>>>>>>> mine\n")
        for command, style in ("merge", "merge"), ("merge", "zdiff3"), ("rebase", "diff3"), ("cherry-pick", "merge"):
            with self.subTest(command=command, style=style):
                self.git("config", "merge.conflictStyle", style)
                self.assertLessEqual({"herd.manifest.json", "edge.cfg"}, self.merge("ours", "theirs", command))
                self.assert_code(self.herdc("build", "--check", *self.options), 1)
                self.assert_build_resolves(foreign=["estate-production/marathon/notes.txt"])
                self.git("add", "--update")
                self.git(command, "--continue")

    def test_with_a_foreign_directory(self):
        """A foreign directory makes the build write file by file."""
        self.branch("ours", add_row("blog", "new1"), self.remove_row("help"))
        self.branch("theirs", add_row("news", "new2"), ("cluster.herd", '"info"', '"warn"'))
        self.merge("ours", "theirs")
        self.write(f"{self.tree}/notes/today.txt", "mine")
        self.assert_build_resolves(foreign=["estate-production/notes/today.txt"])

    def test_stale_files_of_either_side(self):
        self.add_routes()
        self.merge("ours", "theirs")
        self.git("checkout", "base", "--", "apps.yml")
        self.assert_build_resolves()

    def test_one_side_removes_or_renames_what_the_other_changes(self):
        self.branch("all", ("cluster.herd", '"info"', '"warn"'))
        self.branch("remove", self.remove_row("help"))
        self.branch("rename", ("apps.yml", "\nhelp: ", "\nyelp: "), ("cluster.herd", "= 20s", "= 21s"))
        for ours, theirs in ("all", "remove"), ("remove", "all"), ("all", "rename"), ("rename", "all"):
            with self.subTest(ours=ours, theirs=theirs):
                self.assertIn("herd.manifest.json", self.merge(ours, theirs))
                self.assert_build_resolves()
                self.commit()

    def test_a_manual_edit_is_still_protected(self):
        self.add_routes()
        self.merge("ours", "theirs")
        self.write(f"{self.tree}/core/zookeeper.sh", "mine\n")
        result = self.herdc("build", *self.options)
        self.assert_code(result, 1)
        self.assertIn("error[HERD7022]", result.err)


class Lock(Repository):
    def setUp(self):
        super().setUp()
        self.cluster(on='[\n"ops2",\n"ops3",\n"ops4",\n]')
        self.replace("cluster.herd", "ops[1..3]", "ops[1..9]")
        self.start()

    def add_hosts(self, ours, theirs):
        self.branch("ours", ("cluster.herd", '"ops2",', f'{ours},\n"ops2",'))
        self.branch("theirs", ("cluster.herd", '"ops4",', f'"ops4",\n{theirs},'))
        return self.merge("ours", "theirs")

    def assert_the_hint_resolves_the_clash(self):
        result = self.herdc("build")
        self.assert_one(result, "HERD7003")
        self.assertIn("change the other's ordinal to 5 in herd.lock", result.err)
        self.replace("herd.lock", '"ops6": 4', '"ops6": 5')
        self.assert_code(self.herdc("build", "--check"), 1)
        self.assert_build_resolves()
        self.assertEqual(sorted(self.ordinals().values()), [1, 2, 3, 4, 5])

    def test_same_ordinal_with_conflict_markers(self):
        self.assertIn("herd.lock", self.add_hosts('"ops5"', '"ops6"'))
        self.assert_the_hint_resolves_the_clash()

    def test_same_ordinal_without_conflict_markers(self):
        self.assertNotIn("herd.lock", self.add_hosts('"ops1"', '"ops6"'))
        self.assert_the_hint_resolves_the_clash()

    def test_HERD7014_two_ordinals_for_one_host(self):
        self.add_hosts('"ops5", "ops6"', '"ops6"')
        self.git("checkout", "ours", "--", "cluster.herd")
        result = self.herdc("build")
        self.assert_one(result, "HERD7014")
        self.assertIn("`ordinals.demo.web.ops6`", result.err)

    def test_rows_of_both_sides_are_kept(self):
        service = "service %s { image = debian, on = ops, memory = 64MiB, cpus = 0.1, env { ID = host.ordinal } }\n"
        self.branch("ours", ("cluster.herd", "cluster demo", service % "aa" + "cluster demo"))
        self.branch("theirs", ("cluster.herd", "service web", service % "bb" + "service web"))
        self.assertIn("herd.lock", self.merge("ours", "theirs"))
        self.assert_one(self.herdc("build", "--locked"), "HERD7005")
        self.assert_build_resolves()
        self.assertEqual(list(json.loads((self.directory / "herd.lock").read_text())["ordinals"]["demo"]),
                         ["aa", "bb", "web"])


class Packages(Repository):
    def test_updates_of_neighbouring_packages(self):
        for name in "aa", "bb":
            self.write(f"vendor/{name}/herd.package", json.dumps({"name": name, "version": "1"}))
            self.write(f"vendor/{name}/main.herd", "let value = 1\n")
        self.cluster(more='use "vendor/aa" as aa\nuse "vendor/bb" as bb\n')
        self.assert_code(self.herdc("lock"), 0)
        self.start()
        for name in "aa", "bb":
            self.git("checkout", "--quiet", "-B", name, "base")
            self.write(f"vendor/{name}/main.herd", "let value = 2\n")
            self.assert_code(self.herdc("lock", "--refresh", f"vendor/{name}"), 0)
            self.build()
            self.commit()
        self.assertEqual(self.merge("aa", "bb"), set())
        self.build("--check")


class LineEndings(Repository):
    def setUp(self):
        super().setUp()
        self.write("image/Dockerfile", "FROM debian\nCOPY start.sh data.bin /\n")
        self.write("image/start.sh", "#!/bin/sh\necho one\n")
        self.write("image/data.bin", b"\0\r\n")
        self.write("web.conf", "one\ntwo\n")
        self.write("mixed.conf", "one\r\ntwo\n")
        self.write("data.yml", "motd: |\n  one\n  two\n")
        self.write("vendor/aa/herd.package", '{"name": "aa", "version": "1"}\n')
        self.write("vendor/aa/main.herd", 'let note = """\n  one\n  two\n  """\n')
        self.cluster(more='use "vendor/aa" as aa\nimage own { dockerfile = "image/Dockerfile" }\n'
                          'image steps { base = own, steps = [{ copy = "image", to = "/srv" }] }\n'
                          'service user {\n  image = own, on = ops, memory = 64MiB, cpus = 0.1\n'
                          '  config { files = ["web.conf", "mixed.conf"], to = "/etc/web" }\n'
                          '  env { MOTD = yaml("data.yml").motd, NOTE = aa.note }\n}\n')
        self.assert_code(self.herdc("lock"), 0)
        self.start()
        self.original = self.contents()

    def clone_with_autocrlf(self):
        self.git("clone", "--quiet", "--config=core.autocrlf=true", ".", "clone")
        self.directory /= "clone"
        self.assertIn(b"\r\n", (self.directory / "image/start.sh").read_bytes())

    def test_a_clone_with_autocrlf(self):
        self.clone_with_autocrlf()
        self.assertEqual(self.contents(), self.original)
        self.assertNotIn("HERD7029", self.build("--check").err)
        self.build()
        self.assertEqual(self.git("status", "--porcelain").stdout, "")

    def test_binary_and_mixed_files_are_copied_unchanged(self):
        self.assertIn(b"\0\r\n", self.original.values())
        self.assertIn(b"one\r\ntwo\n", self.original.values())

    def test_exactly_the_files_that_all_projects_share_are_collapsed(self):
        for name in "factual", "nomad", "kubernetes", "web":
            self.assert_code(
                self.herdc("build", "-o", f"{self.directory}/examples", "--locked", str(ROOT / "examples" / name)), 0)
        paths = sorted(str(path) for path in self.directory.glob("examples/**/*") if path.is_file())
        marks = self.git("check-attr", "linguist-generated", "--", *paths).stdout.splitlines()
        collapsed = {}
        for path, mark in zip(paths, marks):
            text = (self.directory / path).read_text(errors="replace")
            if mark.endswith(": set") and not path.endswith("herd.manifest.json"):
                collapsed.setdefault(re.sub(r".*/examples/[^/]*/", "", path), set()).add(text)
            elif not mark.endswith(": set") and path.endswith(".sh") and "/images/" not in path:
                self.assertNotIn("\ndie() {", text, f"{path} has runtime code")
        self.assertIn("runtime/service.sh", collapsed)
        self.assertEqual([path for path, versions in collapsed.items() if len(versions) > 1], [])

    def test_an_incomplete_copy_is_refused(self):
        (self.directory / "generated/demo/herd.manifest.json").unlink()
        shutil.rmtree(self.directory / "generated/demo/core/ops-up.d")
        script = self.directory / "generated/demo/core/ops-up.sh"
        script.write_text(script.read_text().replace('group_main "$@"', "find_host_services"))
        result = subprocess.run(["bash", script], capture_output=True, text=True)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn("ops-up.d is missing", result.stderr)

    def test_HERD7029_one_message_for_converted_files(self):
        self.git("rm", "--quiet", "generated/demo/.gitattributes")
        self.commit()
        self.clone_with_autocrlf()
        result = self.herdc("build", "--check")
        self.assert_one(result, "HERD7029")
        self.assertIn("core.autocrlf", result.err)
        self.assertNotIn("changed", result.out)
        self.assertEqual(self.build().err.count("[HERD7029]"), 1)
        self.assertEqual(self.contents(), self.original)


if __name__ == "__main__":
    main()
