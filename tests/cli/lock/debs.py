"""Tests how `herdc lock` pins packages from Debian repositories, with curl and an HTTPS server on loopback."""
import functools
import gzip
import hashlib
import http.server
import json
import lzma
import ssl
import subprocess
import threading

from herdc import ROOT, Case, main

SUITE = "repository/dists/stable/"
INDEX = SUITE + "main/binary-amd64/Packages"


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
        server = http.server.HTTPServer(("127.0.0.1", 0),
                                        functools.partial(Quiet, directory=self.directory / "repository"))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.certificate + ".key")
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"https://localhost:{server.server_port}"

    def run_lock(self, *words, code=0, **variables):
        result = self.herdc("lock", *words,
                            **{"CURL_CA_BUNDLE": self.certificate, "no_proxy": "localhost", **variables})
        self.assert_code(result, code)
        return result


class Debs(Repository):
    def setUp(self):
        super().setUp()
        (self.directory / "gnupg").mkdir(mode=0o700)
        self.addCleanup(subprocess.run, ["gpgconf", "--homedir", self.directory / "gnupg", "--kill", "gpg-agent"])
        self.new_key("publisher")
        self.write("key.asc", self.gpg("--armor", "--export", "publisher"))
        self.publish(entry("1.9", "a") + entry("1.10", "b") + entry("1.10~rc1", "c") +
                     entry("3", "d", architecture="arm64") + entry("4", "e", name="other"))
        self.source()

    def gpg(self, *words, text=b""):
        return subprocess.run(["gpg", "--homedir", self.directory / "gnupg", "--batch", "--passphrase=", *words],
                              input=text, check=True, capture_output=True).stdout

    def new_key(self, name, *options, expires="never"):
        self.gpg(*options, "--quick-generate-key", name, "ed25519", "sign", expires)

    def publish(self, index, suffix="", signing=("--local-user=publisher",)):
        """Writes an index and a signed InRelease that lists only it. Returns the unsigned text."""
        data = index.encode() if isinstance(index, str) else index
        self.write(INDEX + suffix, data)
        release = (f"Suite: stable\nSHA256:\n {hashlib.sha256(data).hexdigest()} {len(data)} "
                   f"main/binary-amd64/Packages{suffix}\n").encode()
        self.write(SUITE + "InRelease", self.gpg(*signing, "--clearsign", text=release))
        return release

    def source(self, more="", key="key.asc"):
        self.cluster(more=f'image tool {{ base = std.debian.base, steps = [{{ package = {{ repository = "{self.url}", '
                          f'suite = "stable", name = "tool"{more} }} }}] }}\n')
        if key:
            text = (self.directory / "cluster.herd").read_text()
            self.write("cluster.herd",
                       text.replace("cluster demo {", f'cluster demo {{ apt_keys {{ "{self.url}" = "{key}" }},'))

    def pins(self):
        return list(json.loads((self.directory / "herd.lock").read_text()).get("debs", {}).values())

    def test_newest_version(self):
        self.assert_one(self.herdc("check"), "HERD7001")
        self.assertIn("pinned tool 1.10 sha256:bbbb", self.run_lock().out)
        self.assertEqual(self.pins(),
                         [{"version": "1.10", "url": f"{self.url}/pool/tool_b.deb", "digest": "sha256:" + "b" * 64}])
        self.assert_code(self.herdc("build"), 0)
        self.assertIn("b" * 64, (self.directory / "generated/demo/images/tool/Dockerfile").read_text())

    def test_a_pin_moves_only_on_request(self):
        self.run_lock()
        self.publish(entry("2", "f"))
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
            self.publish(module.compress(entry(version, "f").encode()), suffix)
            self.run_lock("--refresh", "tool")
            self.assertEqual(self.pins()[0]["version"], version)

    def test_unauthenticated_or_invalid_index(self):
        self.assertIn("certificate", self.run_lock(code=2, CURL_CA_BUNDLE="/etc/ssl/certs/ca-certificates.crt").err)
        self.publish(entry("1", "x"))
        self.assertIn("no valid", self.run_lock(code=2).err)
        self.url = self.url.replace("https", "http")
        self.source()
        self.assertIn("must use HTTPS", self.run_lock(code=2).err)
        self.assertEqual(self.pins(), [])

    def test_forged_repository(self):
        genuine = (self.directory / SUITE / "InRelease").read_bytes()
        self.write(INDEX, entry("9", "f"))
        self.assertIn("does not match the signed checksum", self.run_lock(code=2).err)
        self.new_key("forger")
        release = self.publish(entry("9", "f"), signing=["--local-user=forger"])
        forged = (self.directory / SUITE / "InRelease").read_bytes()
        for text in (forged, release, release + genuine, forged + genuine, genuine + forged,
                     genuine.replace(b"Suite: stable\n", release)):
            self.write(SUITE + "InRelease", text)
            self.run_lock(code=2)
        self.assertEqual(self.pins(), [])

    def test_detached_signature_binary_key_and_second_signer(self):
        self.new_key("successor")
        signers = ["--local-user=successor", "--local-user=publisher"]
        release = self.publish(entry("2", "f"))
        (self.directory / SUITE / "InRelease").unlink()
        self.write(SUITE + "Release", release)
        self.write(SUITE + "Release.gpg", self.gpg(*signers, "--detach-sign", text=release))
        self.write("key.gpg", self.gpg("--export", "publisher"))
        self.source(key="key.gpg")
        self.assertIn("pinned tool 2", self.run_lock().out)

    def test_expired_or_missing_key(self):
        past = "--faked-system-time=20200101T000000!"
        self.new_key("retired", past, expires="1y")
        self.publish(entry("2", "f"), signing=[past, "--local-user=retired"])
        self.write("key.asc", self.gpg("--armor", "--export", "retired"))
        self.assertIn("has expired", self.run_lock(code=2).err)
        self.source(key=None)
        self.assertIn("has no signing key", self.run_lock(code=2).err)
        self.assertIn("pinned tool 2", self.run_lock("--allow-unsigned", "tool").out)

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
