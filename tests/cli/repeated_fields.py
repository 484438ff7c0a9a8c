"""A field that apps write alike is evaluated for the first two. Nobody can tell."""
from herdc import Case, main

APP = """\
app web-{n} {{
  image = debian
  cpus ={gap}0.25
  memory ={gap}128MiB
  instances ={gap}1
  args ={gap}["serve", "--port", 8080]
  env {gap}{{ LEVEL = "info",
    DEBUG = false }}
  ports {gap}{{ http = 8080,
    dns = "53/udp" }}
  health {gap}{{ port = "http", path = "/ping" }}
  labels {gap}{{ me = self.name }}
}}
app plain-{n} {{ image = debian, cpus ={gap}0.25, memory ={gap}64MiB }}
"""


class RepeatedFields(Case):
    def said(self, app, *words):
        """Of apps that are written alike. Other blanks in each make the same of them, the long way."""
        results = []
        for gap in lambda n: "     ", lambda n: " " * n + "\t" + " " * (4 - n):
            self.cluster(more="".join(app.format(n=n, gap=gap(n)) for n in range(5)))
            result = self.herdc(*words)
            results.append((result.code, result.out, result.err))
        self.assertEqual(*results)
        return result

    def test_values_and_their_places(self):
        for phase in "model", "artifacts":
            self.assert_code(self.said(APP, "build", f"--print={phase}"), 0)

    def test_each_is_told_of_its_mistake(self):
        for right, wrong in ("0.25", "0.2501"), ("LEVEL", "PASSWORD"), ("128MiB", "128"), ("8080]", "9090]"):
            with self.subTest(wrong):
                result = self.said(APP.replace(right, wrong, 1), "check", "--format=github")
                self.assertEqual(len([line for line in result.out.splitlines() if line.startswith("::")]), 5, str(result))

    def test_what_lies_below_counts(self):
        base = 'component app base-{n} {{ env {{ BELOW = {n} }} }}\n'
        self.assert_code(self.said(base + APP.replace("{{", "from base-{n} {{", 1), "build", "--print=model"), 0)


if __name__ == "__main__":
    main()
