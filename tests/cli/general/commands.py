"""Commands, flags, help, exit codes, colour."""
import re

from herdc import ROOT, Case, main, unwrapped

COMMANDS = ["build", "check", "explain", "graph", "init", "lineage", "lock", "test"]
PHASES = ["ast", "program", "model", "graph", "artifacts"]


class Usage(Case):
    def test_no_arguments(self):
        result = self.herdc()
        self.assert_code(result, 2)
        self.assertEqual(result.out, "")
        self.assertEqual(result.err, unwrapped(self.herdc("--help").out))
        for command in COMMANDS:
            self.assertIn(f"\n  {command}", result.err)

    def test_unknown_command_names_the_nearest(self):
        result = self.herdc("bild")
        self.assert_code(result, 2)
        self.assertIn("unknown command `bild`", result.err)
        self.assertIn("did you mean `build`?", result.err)

    def test_unknown_word_of_a_flag_names_the_nearest(self):
        result = self.herdc("check", "--print=grap")
        self.assert_code(result, 2)
        self.assertIn("invalid value `grap`; did you mean `graph`?", result.err)
        self.assertIn("possible values are ast, program, model, graph, artifacts and layers",
                      self.herdc("check", "--print=x").err)

    def test_unknown_flag_names_the_nearest(self):
        for words, nearest in [(["build", "--lockd"], "--locked"), (["check", "--timing"], "--timings"),
                               (["build", "--outptu=x"], "--output"), (["--versoin"], "--version"),
                               (["lock", "--refesh"], "--refresh")]:
            result = self.herdc(*words)
            self.assert_code(result, 2)
            self.assertIn(f"did you mean `{nearest}`?", result.err, words)

    def test_wrong_values_and_too_many_words(self):
        self.cluster()
        for words in [["check", "--print=modle"], ["build", "--color=pink"], ["build", "a", "b"], ["init", "a", "b"],
                      ["build", "-o"]]:
            result = self.herdc(*words)
            self.assert_code(result, 2)
            self.assertIn("herdc: ", result.err, words)
            self.assertNotIn("generated", result.out)

    def test_help(self):
        for words in [["--help"], ["-h"], *([command, "--help"] for command in COMMANDS)]:
            result = self.herdc(*words)
            self.assert_code(result, 0)
            self.assertEqual(result.err, "")
            self.assertIn("--help", result.out)
        everything = self.herdc("--help").out
        for command in COMMANDS:
            self.assertIn(command, everything)

    def test_the_help_starts_with_what_people_use(self):
        listed = re.findall(r"^  (\S+)  +[A-Z]", self.herdc("--help").out, re.MULTILINE)
        self.assertEqual(listed[:3], ["init", "check", "build"])

        short, full = (self.herdc("deploy", option).out for option in ("-h", "--help"))
        self.assertEqual(re.findall(r"^  (?:-\w, )?--([a-z-]+)", short, re.MULTILINE),
                         ["help", "env", "dry-run", "wait", "verbose", "format", "limit", "only", "yes", "prune",
                          "locked"])
        self.assertIn("`herdc deploy --help`", short)
        self.assertRegex(full, r"\nData:\n  --move ")
        self.assertEqual(self.herdc("fmt", "-h").out, self.herdc("fmt", "--help").out)

    def test_help_has_plain_placeholders_and_fits_the_width(self):
        overview = self.herdc("--help").out
        commands = re.findall(r"^  ([a-z]+)  +[A-Z]", overview, re.MULTILINE)
        self.assertIn("deploy", commands)
        for text in overview, *(self.herdc(command, "--help").out for command in commands):
            self.assertLessEqual(max(map(len, text.splitlines())), 80, text)
        for text in self.herdc("man").out, *(self.herdc(command, "--help").out for command in commands):
            self.assertNotRegex(text, r"\b(TEXT|U?INT|REQUIRED|Excludes|Needs)\b|:\{")

    def test_help_describes_the_values(self):
        check, secret, manual = (re.sub(r"\s+", " ", self.herdc(*words).out)
                                 for words in (["check", "--help"], ["secret", "--help"], ["man"]))
        self.assertIn(" --survive N Simulate ", check)
        self.assertIn(" --select CODE,... Report ", check)
        self.assertIn("overriding its value in the source [repeatable]", check)
        self.assertIn("compare the change with [default: HEAD] [requires --staged]", check)
        self.assertIn("Usage: herdc secret [OPTIONS] ACTION [NAME...]", secret)
        for text in secret, manual:
            self.assertIn("[values: auto, always, never]", text)
            self.assertIn("[default: 32]", text)
            self.assertIn("rekey Encrypt all values", text)

    def test_help_follows_the_terminal(self):
        if self.herdc("--version", shell="command -v script").code != 0:
            self.skipTest("script(1) is not installed")
        for columns in 50, 120:
            line = f'words=$(printf "%q " "$@"); script -qefc "stty rows 24 cols {columns}; $words" /dev/null'
            longest = max(map(len, self.herdc("deploy", "--help", shell=line).out.splitlines()))
            self.assertIn(longest, range(columns - 10, columns + 1))

    def test_version(self):
        result = self.herdc("--version")
        self.assert_code(result, 0)
        self.assertRegex(result.out, r"\Aherdc \d+\.\d+\.\d+\n\Z")


class Colour(Case):
    def setUp(self):
        super().setUp()
        self.cluster(on='"ops9"')

    def test_a_pipe_gets_none(self):
        self.assertNotIn("\x1b", self.herdc("check").err)

    def test_always_and_never(self):
        self.assertIn("\x1b[", self.herdc("check", "--color=always").err)
        self.assertNotIn("\x1b", self.herdc("check", "--color", "never").err)
        self.assertIn("\x1b[", self.herdc("check", "--color=always", NO_COLOR="1").err)

    def test_a_terminal_gets_it_unless_no_color_is_set(self):
        # script(1) runs its command on a terminal of its own.
        line = 'words=$(printf "%q " "$@"); script -qefc "$words" /dev/null'
        if self.herdc("--version", shell="command -v script").code != 0:
            self.skipTest("script(1) is not installed")
        self.assertIn("\x1b[", self.herdc("check", shell=line).out)
        self.assertNotIn("\x1b[", self.herdc("check", shell=line, NO_COLOR="1").out)
        self.assertIn("\x1b[", self.herdc("check", shell=line, NO_COLOR="").out)


class Explain(Case):
    def test_one_and_several(self):
        result = self.herdc("explain", "HERD3001")
        self.assert_code(result, 0)
        self.assertIn("HERD3001", result.out)
        both = self.herdc("explain", "herd3001", "HERD2002")
        self.assert_code(both, 0)
        self.assertIn("HERD2002", both.out)

    def test_links_are_relative_to_the_repository_without_an_installed_manual(self):
        codes = re.findall(r"(?m)^HERD\d{4}", self.herdc("explain").out)
        links = set(re.findall(r"\]\(([^)#]+\.md)", self.herdc("explain", *codes).out))
        self.assertIn("docs/concepts/networking.md", links)
        self.assertEqual([link for link in links if not (ROOT / link).is_file()], [])

    def test_all(self):
        result = self.herdc("explain")
        self.assert_code(result, 0)
        self.assertGreater(result.out.count("HERD"), 100)

    def test_keywords(self):
        result = self.herdc("explain", "Manifest")
        self.assert_code(result, 0)
        codes = [line.split(":")[0] for line in result.out.splitlines()]
        # HERD7024 has the keyword in its title, HERD7022 only in its body.
        self.assertLess(codes.index("HERD7024"), codes.index("HERD7022"))
        narrowed = self.herdc("explain", "manifest", "newer").out
        self.assertIn("HERD7025", narrowed)
        self.assertNotIn("HERD7022", narrowed)

    def test_unknown_code(self):
        for code in ["HERD9999", "xyzzy"]:
            result = self.herdc("explain", code)
            self.assert_code(result, 2)
            self.assertIn(code, result.err)


class Build(Case):
    def test_twice_writes_once(self):
        self.cluster()
        first = self.herdc("build")
        self.assert_code(first, 0)
        self.assertRegex(first.out, r"^generated/demo: \d+ new, 0 changed, 0 removed, 0 unchanged\n")
        before = self.files()
        second = self.herdc("build")
        self.assert_code(second, 0)
        self.assertIn("generated/demo is up to date", second.out)
        self.assertEqual(self.files(), before)

    def test_quiet(self):
        self.cluster()
        for words in [["build", "-q"], ["build", "--quiet"], ["check", "-q"]]:
            result = self.herdc(*words)
            self.assert_code(result, 0)
            self.assertEqual((result.out, result.err), ("", ""))

    def test_check_is_quiet_when_clean_and_writes_nothing(self):
        self.cluster()
        before = self.files()
        result = self.herdc("check")
        self.assert_code(result, 0)
        self.assertEqual((result.out, result.err), ("", ""))
        self.assertEqual(self.files(), before)

    def test_findings(self):
        self.cluster(on='"ops9"')
        before = self.files()
        for command in ["check", "build"]:
            result = self.herdc(command)
            self.assert_code(result, 1)
            self.assertEqual(result.out, "")
            self.assertIn("cluster.herd:6:12: error[HERD3019]", result.err)
            self.assertIn("1 error; run `herdc explain HERD3019` for details\n", result.err)
        self.assertEqual(self.files(), before)

    def test_a_warning_is_no_failure(self):
        self.cluster(on='"ops1"')
        result = self.herdc("build")
        self.assert_code(result, 0)
        self.assertIn("warning[HERD4101]", result.err)
        self.assertTrue((self.directory / "generated/demo/core/web.sh").exists())

    def test_output_directory(self):
        self.cluster()
        self.assert_code(self.herdc("build", "-o", "elsewhere"), 0)
        self.assertTrue((self.directory / "elsewhere/demo/core/web.sh").exists())
        self.assertFalse((self.directory / "generated").exists())

    def test_print_every_phase(self):
        self.cluster()
        before = self.files()
        for phase in PHASES:
            result = self.herdc("check", f"--print={phase}")
            self.assert_code(result, 0)
            self.assertNotEqual(result.out, "")
        self.assertIn("core/web.sh:1 <- cluster.herd:4", self.herdc("check", "--print=artifacts").out)
        self.assertEqual(self.files(), before)

    def test_timings(self):
        self.cluster()
        result = self.herdc("check", "--timings")
        self.assert_code(result, 0)
        self.assertRegex(result.err, r"\d+\.\d{3} ms  emit")


if __name__ == "__main__":
    main()
