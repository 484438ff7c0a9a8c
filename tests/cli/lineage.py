"""Tests `herdc lineage`."""
import json
import xml.etree.ElementTree as xml

from herdc import BASES, DEBIAN_TAG, Case, main

DEBIAN = "docker.io/library/debian:bookworm-20260824-slim"
GOLANG, TOOLS, PET = "docker.io/library/golang:1.22", "ghcr.io/acme/tools:2", "quay.io/x/exporter:1"
DIGESTS = {**BASES, GOLANG: "sha256:" + "1" * 64, TOOLS: "sha256:" + "2" * 64, PET: "sha256:" + "3" * 64}

PROJECT = """
base tools { repository = "ghcr.io/acme/tools", tag = "2", source = "https://example.com/tools/Dockerfile" }
image runtime {
  allow HERD6027 because "the *vendor* has <no> packages" until "2999-01-01"
  base  = debian
  steps = [{ run = "curl https://example.com/install.sh | sh" }]
}
image shop { dockerfile = "shop/Dockerfile", target = "final", hermetic = true }
app store { image = shop, cpus = 1, memory = 64MiB, args = ["serve"] }
app metrics {
  allow HERD6071 because "reviewed in ticket 12"
  allow HERD6072 because "built with ko"
  image = "quay.io/x/exporter:1", cpus = 1, memory = 64MiB, args = ["serve"]
}
app ci {
  allow HERD6080 because "runs the jobs' images"
  cmd = "docker run job", cpus = 1, memory = 64MiB
}
"""
DOCKERFILE = """\
ARG GO=1.22
FROM golang:${GO} AS build
FROM runtime AS common
FROM common AS final
COPY --from=build /go/bin/shop /shop
COPY --from=tools /bin/jq /bin/jq
FROM debian AS debug
"""


class Lineage(Case):
    def setUp(self):
        super().setUp()
        verdicts = {f"{name.rsplit(':', 1)[0]}@{DIGESTS[name]}": {"linux/amd64": {"verdict": verdict, "settings": {}}}
                    for name, verdict in ((GOLANG, "dockerfile"), (TOOLS, "dockerfile"), (PET, "other-builder"))}
        self.write("herd.lock", json.dumps({"bases": DIGESTS, "debian_tag": DEBIAN_TAG, "verdicts": verdicts,
                                            "version": 2}))
        self.write("shop/Dockerfile", DOCKERFILE)
        self.cluster(more=PROJECT)

    def lineage(self, *words):
        result = self.herdc("lineage", *words)
        self.assert_code(result, 0)
        return result.out

    def images(self, *words):
        return {image["name"]: image
                for image in json.loads(self.lineage("--format=json", *words))["clusters"][0]["images"]}

    def reasons(self):
        return {name: [entry["reason"] for entry in image["suppressions"]]
                for name, image in self.images().items() if image["suppressions"]}

    def test_text(self):
        self.assertEqual(self.lineage("shop"), f"""\
cluster demo

shop
│  Dockerfile: shop/Dockerfile
│  target: final
│  network: none (hermetic)
├─ built on runtime
│  │  Dockerfile: generated
│  │  suppressed HERD6027: `sh` executes unverified code downloaded by `curl`
│  │    because: the *vendor* has <no> packages (cluster.herd:14, until 2999-01-01)
│  └─ built on {DEBIAN}
│        digest: {DIGESTS[DEBIAN]}
│        origin: not recorded
│        publisher: trusted
├─ has a build stage on {GOLANG}
│     digest: {DIGESTS[GOLANG]}
│     origin: dockerfile
│     publisher: trusted
├─ copies files from {TOOLS}
│     digest: {DIGESTS[TOOLS]}
│     origin: dockerfile
│     source: https://example.com/tools/Dockerfile
└─ has an unused stage that needs {DEBIAN} (see above)
""")

    def test_json(self):
        images = self.images()
        self.assertEqual(images.keys(), {"shop", "runtime", DEBIAN, GOLANG, TOOLS, PET})
        self.assertEqual([(parent["relation"], parent["name"]) for parent in images["shop"]["parents"]],
                         [("base", "runtime"), ("stage", GOLANG), ("copy", TOOLS), ("unused", DEBIAN)])
        self.assertEqual([images[PET][key] for key in ("digest", "verdicts", "sources", "trusted")],
                         [DIGESTS[PET], {"linux/amd64": "other-builder"}, [], False])
        self.assertEqual(self.reasons(), {"runtime": ["the *vendor* has <no> packages"],
                                          PET: ["reviewed in ticket 12", "built with ko"]})
        (undeclared,) = json.loads(self.lineage("--format=json"))["clusters"][0]["undeclared"]
        self.assertEqual((undeclared["declaration"], undeclared["suppressions"][0]["code"]), ("app ci", "HERD6080"))

    def test_selection(self):
        self.assertEqual(self.lineage("store"), self.lineage("shop", "cluster.herd"))
        self.assertEqual(self.lineage("cluster.herd"), self.lineage())
        for name, expected in ("runtime", {"runtime", DEBIAN}), ("tools", {TOOLS}), ("golang:1.22", {GOLANG}):
            self.assertEqual(self.images(name).keys(), expected)
        result = self.herdc("lineage", "shpo")
        self.assert_code(result, 2)
        self.assertIn("did you mean `shop`?", result.err)

    def test_a_missing_pin(self):
        self.cluster(more='image cache { base = "redis:7" }\n')
        self.assert_one(self.herdc("lineage"), "HERD7001")
        self.cluster(more='image cache { base = "redis:7", allow HERD7001 because "offline" }\n')
        self.assertIn("digest: not pinned", self.lineage("cache"))
        self.assertEqual(self.reasons(), {"docker.io/library/redis:7": ["offline"]})

    def test_a_suppression_is_listed_only_for_its_image(self):
        self.write("shared/Dockerfile", "FROM debian\nRUN curl https://example.com/x | sh\n")
        self.cluster(more="""
            component image piped { base = debian, steps = [{ run = "curl https://example.com/x | sh" }] }
            image one from piped { allow HERD6027 because "first" }
            image two from piped { allow HERD6027 because "second" }
            image three { dockerfile = "shared/Dockerfile", allow HERD6027 because "third" }
            image four { dockerfile = "shared/Dockerfile", allow HERD6027 because "fourth" }
            image five { base = one }
        """)
        self.assertEqual(self.reasons(), {"one": ["first"], "two": ["second"], "three": ["third"], "four": ["fourth"]})

    def test_pictures(self):
        self.lineage("-o", "lineage.svg")
        drawn = " ".join(text.text for text in xml.parse(self.directory / "lineage.svg").findall(".//{*}text"))
        for words in ("debian:bookworm-20260824-slim", "origin: other-builder",
                      "allow HERD6027: the *vendor* has <no> packages", "app ci"):
            self.assertIn(words, drawn)
        self.assertEqual(self.lineage("--format=dot").count(" -> "), 5)
        self.assertEqual(self.lineage("--format=mermaid").count("|needs at build time|"), 3)


main()
