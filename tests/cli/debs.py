"""Tests how `herdc lock` pins packages from Debian repositories, with curl and an HTTPS server on loopback."""
import functools
import gzip
import http.server
import json
import lzma
import ssl
import subprocess
import threading

from herdc import ROOT, Case, main

INDEX = "repository/dists/stable/main/binary-amd64/Packages"


def entry(version, digit, name="tool", architecture="amd64"):
    return (f"Package: {name}\nVersion: {version}\nArchitecture: {architecture}\nDescription: a tool\n Version: 99\n"
            f"Filename: pool/{name}_{digit}.deb\nSHA256: {digit * 64}\n\n")


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Repository(Case):
    """Serves the directory `repository` at `self.url`."""

    def setUp(self):
        super().setUp()
        self.certificate = str(self.directory / "tls.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=localhost", "-keyout",
                        self.certificate + ".key", "-out", self.certificate], check=True, capture_output=True)
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=self.directory / "repository"))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.certificate + ".key")
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"https://localhost:{server.server_port}"

    def run_lock(self, *words, code=0, **variables):
        result = self.herdc("lock", *words, **{"CURL_CA_BUNDLE": self.certificate, "no_proxy": "localhost", **variables})
        self.assert_code(result, code)
        return result


class Debs(Repository):
    def setUp(self):
        super().setUp()
        self.write(INDEX, entry("1.9", "a") + entry("1.10", "b") + entry("1.10~rc1", "c") +
                   entry("3", "d", architecture="arm64") + entry("4", "e", name="other"))
        self.source()

    def source(self, more=""):
        self.cluster(more=f'image tool {{ base = std.debian.base, steps = [{{ package = {{ repository = "{self.url}", '
                          f'suite = "stable", name = "tool"{more} }} }}] }}\n')

    def pins(self):
        return list(json.loads((self.directory / "herd.lock").read_text()).get("debs", {}).values())

    def test_newest_version(self):
        self.assert_one(self.herdc("check"), "HERD7001")
        self.assertIn("pinned tool 1.10 sha256:bbbb", self.run_lock().out)
        self.assertEqual(self.pins(), [{"version": "1.10", "url": f"{self.url}/pool/tool_b.deb", "digest": "sha256:" + "b" * 64}])
        self.assert_code(self.herdc("build"), 0)
        self.assertIn("b" * 64, (self.directory / "generated/demo/images/tool/Dockerfile").read_text())

    def test_a_pin_moves_only_on_request(self):
        self.run_lock()
        self.write(INDEX, entry("2", "f"))
        self.run_lock()
        self.assertEqual(self.pins()[0]["version"], "1.10")
        self.assertIn("updated tool 2", self.run_lock("--refresh", "tool").out)

    def test_exact_version_replaces_the_unused_pin(self):
        self.run_lock()
        self.source(', version = "1.9"')
        self.run_lock()
        self.assertEqual([pin["version"] for pin in self.pins()], ["1.9"])
        self.source(', version = "7"')
        self.assertIn("does not list it", self.run_lock(code=2).err)

    def test_compressed_indexes(self):
        for suffix, module, version in (".gz", gzip, "5"), (".xz", lzma, "6"):
            self.write(INDEX + suffix, module.compress(entry(version, "f").encode()))
            self.run_lock("--refresh", "tool")
            self.assertEqual(self.pins()[0]["version"], version)

    def test_unauthenticated_or_invalid_index(self):
        self.assertIn("certificate", self.run_lock(code=2, CURL_CA_BUNDLE="/etc/ssl/certs/ca-certificates.crt").err)
        self.write(INDEX, entry("1", "x"))
        self.assertIn("no valid", self.run_lock(code=2).err)
        self.url = self.url.replace("https", "http")
        self.source()
        self.assertIn("must use HTTPS", self.run_lock(code=2).err)
        self.assertEqual(self.pins(), [])

    def test_invalid_pin(self):
        self.run_lock()
        lock = self.directory / "herd.lock"
        lock.write_text(lock.read_text().replace("tool_b.deb", r"x\nRUN id"))
        self.assert_one(self.herdc("check"), "HERD7002")


class Online(Case):
    def test_source_compiles(self):
        """tests/online/run.sh needs internet access, but its source must stay valid."""
        self.write("cluster.herd", (ROOT / "tests/online/cluster.herd").read_text())
        self.lock_stack()
        self.assert_code(self.herdc("build"), 0)
        self.assertTrue((self.directory / "generated/online/chronos/hello.json").exists())


if __name__ == "__main__":
    main()
