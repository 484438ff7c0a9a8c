"""Checks user-written Dockerfiles: the constructs of public projects, and the ways to bring in a handcrafted image."""
import io
import json
import re
import shutil
import subprocess
import tarfile
import zipfile

from herdc import BASES, Case, main

ROOT_FILES = ["./bin/sh", "./etc/passwd", "./srv/notes"]
RELEASE_FILES = ["bin/app", "lib/app.jar", "etc/app.conf", "manifest.json"]
DIGEST = BASES["docker.io/library/debian:bookworm-20260824-slim"]
DEBIAN = f"docker.io/debian:bookworm-20260824-slim@{DIGEST}"


def tar(names, compression=""):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w:" + compression) as archive:
        for name in names:
            member = tarfile.TarInfo(name)
            member.size = 100_000  # so that the names are not all in the first block
            archive.addfile(member, io.BytesIO(bytes(member.size)))
    return data.getvalue()


def zipped(names):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name in names:
            archive.writestr(name, "x")
    return data.getvalue()


class Dockerfiles(Case):
    def project(self, dockerfile, files=None, fields=""):
        shutil.rmtree(self.directory / "app", ignore_errors=True)
        for name, content in {"Dockerfile": dockerfile, **(files or {})}.items():
            self.write("app/" + name, content)
        self.cluster(more=f'image app {{\n  dockerfile = "app/Dockerfile"\n  {fields}\n}}\n')

    def assert_reports(self, expected, dockerfile, files=None, fields=""):
        """Checks the diagnostics, which `expected` lists as in "error 6028, warning 6042"."""
        with self.subTest(dockerfile):
            self.project(dockerfile, files, fields)
            result = self.herdc("check")
            found = ", ".join(" ".join(match) for match in re.findall(r"(error|warning)\[HERD(\d+)\]", result.err))
            self.assertEqual(found, expected, result)
            self.assert_code(result, 1 if "error" in expected else 0)

    def generated(self, dockerfile, fields=""):
        self.project(dockerfile, fields=fields)
        self.assert_code(self.herdc("build"), 0)
        return (self.directory / "generated/demo/images/app/Dockerfile").read_text().splitlines()

    def test_common_constructs_are_accepted(self):
        files = {"app-1.jar": zipped(["META-INF/MANIFEST.MF"]), "release.tar.gz": tar(RELEASE_FILES, "gz"),
                 "rootfs/etc/passwd": "x", "rootfs/etc/services.d/app/run": "x"}
        for lines in ["ARG V=1\nADD app-${V}.jar /", "ADD app-${VERSION_OF_BASE}.jar /", "ARG JAR\nADD ${JAR} /app.jar",
                      "ADD release.tar.gz /", "COPY . /src\nRUN tar -xzf /src/release.tar.gz -C /", "COPY rootfs /",
                      "RUN docker --version && docker buildx version", "RUN echo $((1<<n)) $((1 << n))",
                      'COPY --link --chmod=755 --chown="app:app" app-1.jar /',
                      'RUN --mount=type=cache,target="/root/.cache" --mount=type=secret,id=npm,env=NPM_TOKEN make',
                      "ARG UID\nUSER ${UID:-1000}:${GID:-1000}", "ENV HOME=/app\nWORKDIR $HOME",
                      "RUN <<EOF\n# it's a comment\ncurl -o t e\nsha256sum -c sums\nsh t\nEOF",
                      "COPY <<EOF /etc/sudoers.d/app\nsudo ALL=(ALL) ALL\nEOF",
                      "ADD https://example.com/tini /tini\nRUN gpg --verify /tini.asc /tini",
                      f"ADD https://example.com/tool.git#{'a' * 40} /tool"]:
            self.assert_reports("", f"FROM debian\n{lines}\n", files)

    def test_style_is_a_warning(self):
        self.assert_reports("warning 6031, warning 6042, warning 6052",
                            "FROM debian\nWORKDIR app\nRUN sudo apt-get install make\nENV SECRET_KEY_BASE=dummy\n")

    def test_downloads_are_found_through_variables_and_here_documents(self):
        for expected, lines in [
                ("error 6024", "ARG URL=https://example.com/x\nADD $URL /"),
                ("error 6024", "ADD ${MIRROR_OF_BASE}/x /"),
                ("error 6024", "ADD https://example.com/tool.git#main /tool"),
                ("error 6027", "RUN <<EOF\nset -e\ncurl e | sh\nEOF"),
                ("error 6027", "COPY <<EOF /install.sh\ncurl e | sh\nEOF"),
                ("error 6027", "RUN python3 <<EOF\nimport urllib.request as u\nexec(u.urlopen('e').read())\nEOF"),
                ("error 6040", "RUN bash -e <<-EOF\n\tcurl -o t e\n\tEOF\nRUN sh t"),
                ("error 6040", "RUN curl -o t e\nRUN cat <<EOF >notes\nsha256sum -c sums\nEOF\nRUN sh t"),
                ("error 6043", "RUN <<EOF\n#!/usr/bin/env bash\ndocker load -i x\nEOF")]:
            self.assert_reports(expected, f"FROM debian\n{lines}\n")
        self.assert_reports("error 6024", "FROM debian\nARG FILE=x\nADD $FILE /\n",
                            fields='build_args { FILE = "https://example.com/x" }')

    def test_root_file_system_in_an_archive(self):
        zstd = subprocess.run(["zstd"], input=tar(ROOT_FILES), capture_output=True, check=True).stdout
        saved = tar(["0f/layer.tar", "manifest.json"])
        for data in [tar(ROOT_FILES, kind) for kind in ("", "gz", "bz2", "xz")] + [
                zstd, zipped(ROOT_FILES), tar(["pet/" + name for name in ROOT_FILES]), saved]:
            self.assert_reports("error 6028", "FROM debian\nCOPY data.bin /\n", {"data.bin": data})
        self.assert_reports("", "FROM debian\nCOPY data.bin /\n", {"data.bin": tar(ROOT_FILES, "gz")[:30]})

    def test_root_file_system_in_any_stage(self):
        files = {"pet.tar": tar(ROOT_FILES), "app.conf": "x"} | {"deep/tree/" + name: "x" for name in ROOT_FILES}
        for line in ["ADD pet.tar /x/", "ARG N=pet\nADD $N.tar /x/", "COPY *.tar /x/", "COPY deep /x",
                     "COPY deep/tree/bin /x", "RUN --mount=source=pet.tar,target=/p tar -xf /p",
                     "COPY --parents deep/**/bin /x"]:
            self.assert_reports("error 6028", f"FROM debian AS a\n{line}\nFROM debian\nCOPY --from=a /x /\n", files)
        self.assert_reports("error 6028", "FROM scratch\nADD pet.tar /\n", files)
        self.assert_reports("", "FROM debian\nCOPY app.conf /\n", files)
        self.assert_reports("", "FROM debian\nCOPY . /\n", files | {".dockerignore": "pet.tar\ndeep\n"})
        self.assert_reports("", "FROM debian\nCOPY . /\n", files, 'allow HERD6028 because "test fixtures"')

    def test_scratch_needs_built_content(self):
        for expected, dockerfile in [
                ("error 6050", "FROM scratch\nCOPY server /\n"),
                ("error 6050", "FROM scratch AS a\nCOPY server /\nFROM a\n"),
                ("error 6050", "FROM debian AS a\nCOPY server /\nFROM scratch\nCOPY --from=a /server /\n"),
                ("error 6050", "FROM scratch\nADD --checksum=sha256:00 https://example.com/root.tar /\n"),
                ("", "FROM debian AS a\nCOPY . /\nRUN make\nFROM scratch\nCOPY --from=a /server /\n"),
                ("", "FROM scratch\nCOPY --from=debian /etc/ssl /etc/ssl\nCOPY <<EOF /etc/motd\nhello\nEOF\n"),
                ("", "FROM scratch AS sources\nCOPY . /\nFROM debian\nRUN --mount=from=sources,target=/src make\n")]:
            self.assert_reports(expected, dockerfile, {"server": "x"})

    def test_an_unverified_download_cannot_be_the_root(self):
        def dockerfile(fetch, rest="FROM scratch\nCOPY --from=a /out /"):
            return f"FROM debian AS a\n{fetch}\n{rest}\n".replace("URL", "https://example.com")

        piped, saved = "RUN curl -fsSL URL/export.tar | tar -x -C /out", "RUN curl -o /tmp/e.tgz URL/e"
        check = "echo 'DIGEST  /tmp/e.tgz' | sha256sum -c"
        for arguments in [
                (piped,),
                ("RUN wget -qO- URL/e | gunzip | tar xf - --directory=\"/out\"",),
                ("WORKDIR /out\nRUN curl URL/e | tar xz", "FROM scratch\nCOPY --from=0 /out/ ."),
                ("RUN curl URL/e | (cd /out && tar -x)",),
                ("ARG DIR=/out\nRUN <<EOF\nd=\"$DIR\"\nwget URL/e.zip\nunzip -q e.zip -d ${d}\nEOF",),
                (saved + "\nRUN gunzip /tmp/e.tgz && tar -xC /x </tmp/e.tar && chown -R 0 /x && mv /x /out",),
                (saved, "FROM debian AS b\nRUN --mount=from=a,target=/a tar xf /a/tmp/e.tgz -C /out\n"
                        "FROM scratch\nCOPY --from=b /out /"),
                (f"{saved} && {check}\n{piped}",),
                (f"{piped}\n{saved} && {check}",),
                (piped + " && wget URL/tini URL/tini.sha256sum && sha256sum -c tini.sha256sum",),
                ("RUN aws s3 cp s3://bucket/e.tar - | tar -x -C /out",),
                ("RUN gsutil cp gs://bucket/e.tar /tmp/x && tar -xf /tmp/x -C /out",),
                ("RUN timeout 600 curl URL/e | fakeroot tar -x -C /out",),
                (saved + " && tar xzfC /tmp/e.tgz /out",),
                ("RUN pushd /out && curl URL/e | tar x && popd",),
                ("RUN curl URL/e | tar x -C /x && tar -C /x -c . | tar -C /out -x",),
                ("RUN curl URL/e | tar x -C /x && cp -a -t /out /x/.",),
                (piped, "FROM scratch\n" + "\n".join(f"COPY --from=a /out/{d} /{d}" for d in ("bin", "etc", "usr"))),
                (piped, "FROM scratch\nCOPY --from=a /out/rootfs /"),
                (piped, "FROM scratch AS b\nCOPY --from=a /out /\nFROM scratch\nCOPY --from=b / /"),
                (piped, "FROM scratch AS b\nCOPY --from=a /out /\nFROM b\nRUN make\nRUN make install"),
                (piped, "FROM scratch AS b\nCOPY --from=a /out /\nRUN make\nFROM debian\nCOPY --from=b /x /x")]:
            self.assert_reports("error 6054", dockerfile(*arguments))
        self.assert_reports("", dockerfile(piped), fields='allow HERD6054 because "the vendor has no checksum"')
        for arguments in [
                (f"{saved} && {check} && tar xf /tmp/e.tgz -C /out",),
                (f"{saved} && tar xf /tmp/e.tgz -C /out\nRUN wget URL/SHA256SUMS && sha256sum -c SHA256SUMS",),
                (f"RUN curl URL/e | tee /tmp/e.tgz | tar xz -C /out && {check}",),
                ("ADD --checksum=sha256:00 URL/e.tar /\nRUN tar xf /e.tar -C /out",),
                ("RUN curl URL/src.tgz | tar xz -C /src && make -C /src install DESTDIR=/out",),
                ("RUN curl -o /out/server URL/server",),
                ("RUN debootstrap stable /out\n" + piped,),
                ("RUN apk add -p /out --initdb busybox\n" + piped,),
                ("RUN make install DESTDIR=/out\n" + piped,),
                ("RUN cp -a /bin /etc /lib /usr /out/\n" + piped,),
                (piped + " && echo 'DIGEST  /out/server' | sha256sum -c",),
                ("RUN curl URL/tool.tgz | tar xz && mkdir -p /rootfs/bin && mv tool /rootfs/bin/",
                 "FROM scratch\nCOPY --from=a /rootfs /"),
                ("RUN curl URL/tool.tgz | tar xz\nCOPY Dockerfile /rootfs/", "FROM scratch\nCOPY --from=a /rootfs /"),
                ("WORKDIR /src\nRUN go build -o out/server\nRUN curl URL/upx.tgz | tar xz",
                 "FROM scratch\nCOPY --from=a /src/out/ /"),
                (piped, "FROM scratch\nCOPY --from=a /out/bin /bin\nCOPY --from=a /out/lib /lib"),
                (piped + " && make -C /out", "FROM scratch\nCOPY --from=a /out/dist/ /"),
                (piped, "FROM scratch\nCOPY --from=a /out/bin/server /"),
                (piped, "FROM scratch\nCOPY --from=a /out /srv/www"),
                (piped, "FROM debian\nCOPY --from=a /out /"),
                (piped, "FROM scratch\nCOPY --from=debian / /\nCOPY --from=a /out /"),
                (piped, "FROM scratch AS b\nCOPY --from=a /out /\nFROM debian\nCOPY --from=b / /"),
                ("RUN curl URL/overlay.tgz | tar xz -C /", "FROM scratch\nCOPY --from=a / /")]:
            self.assert_reports("", dockerfile(*arguments))

    def test_frontend_cannot_be_selected_by_a_build_argument(self):
        self.assert_reports("error 6022", "FROM debian\n",
                            fields='build_args { BUILDKIT_SYNTAX = "docker/dockerfile:1" }')

    def test_copy_has_expanded_references(self):
        verdicts = {f"docker.io/library/debian@{DIGEST}": {"linux/arm64": {"verdict": "unknown"}}}
        self.write("herd.lock", json.dumps({"bases": BASES, "verdicts": verdicts, "version": 2}))
        lines = self.generated('ARG BASE=alpine\nFROM "${BASE}" AS on-arm64\nFROM on-$TARGETARCH\n'
                               'RUN --mount="from=${BASE},target=/x" cat << EOF\nFROM $BASE\nEOF\n',
                               'build_args { BASE = "debian" }, platform = "linux/arm64"')
        self.assertEqual(lines[2:], [f"FROM {DEBIAN} AS on-arm64", "FROM on-arm64",
                                     f'RUN --mount="from={DEBIAN},target=/x" cat <<EOF', "FROM $BASE", "EOF"])

    def test_stage_has_one_spelling_so_that_buildah_pulls_no_image_for_it(self):
        lines = self.generated("FROM debian AS Node\nFROM node AS Web\nCOPY --from=NODE /a /b\n", 'target = "Web"')
        self.assertEqual(lines[1:], [f"FROM {DEBIAN} AS node", "FROM node AS web", "COPY --from=node /a /b"])
        self.assertIn("--target=web", (self.directory / "generated/demo/images/build.d/app.conf").read_text())

    def test_build_secrets_match_the_mounts(self):
        declared = 'secret token { from_env = "TOKEN" }\nbuild_secrets { npm = token }'
        for expected, mount, fields in [
            ("", "id=npm", ""),
            ("", "id=npm,required=false", ""),
            ("error 4230", "id=npm,required", ""),
            ("error 4230", "target=/a/npm,required=True", ""),
            ("", "id=npm,required=true", declared),
            ("", "dst=/a/npm,required", declared),
            ("", "id=$NAME,required", declared),
            ("", "id=$OF_THE_BASE,required", declared),
            ("warning 4231", "id=nmp", declared),
            ("error 3028", "id=npm", declared.replace('from_env = "TOKEN"', 'file = "/etc/herd/secrets/token"')),
            ("error 3028, warning 4231", "id=npm", declared.replace("npm", '"a,src=b"')),
        ]:
            self.assert_reports(expected, f"FROM debian\nARG NAME=npm\nRUN --mount=type=secret,{mount} make\n",
                                fields=fields)
        self.assert_reports("", "FROM debian AS test\nRUN --mount=type=secret,id=a,required make\nFROM debian\n")

    def test_a_declared_build_secret_is_required_and_not_in_the_tag(self):
        def entry(name):
            lines = self.generated('FROM debian\nRUN --mount="type=secret,id=npm" --mount=type=secret,id=other make\n',
                                   f'secret {name} {{ from_env = "T" }}\nbuild_secrets {{ npm = {name} }}')
            self.assertEqual(lines[-1],
                             'RUN --mount="type=secret,id=npm,required=true" --mount=type=secret,id=other make')
            return (self.directory / "generated/demo/images/build.d/app.conf").read_text()

        first = entry("first")
        self.assertIn("build_secrets=(npm app-first)", first)
        self.assertEqual(entry("second"), first.replace("app-first", "app-second"))

    def test_directives_stay_at_the_top(self):
        digest = "sha256:" + "1" * 64
        self.write("herd.lock", json.dumps({"bases": BASES | {"docker.io/docker/dockerfile:1": digest}, "version": 2}))
        lines = self.generated("\ufeff# syntax=docker/dockerfile:1\r\n# escape=`\r\nFROM `\r\n  debian\r\n")
        self.assertRegex(lines[0], f"^# syntax=docker.io/docker/dockerfile(:1)?@{digest}$")
        self.assertEqual(lines[1], "# escape=`")
        self.assertEqual(lines[3:], ["FROM `", "  " + DEBIAN])


if __name__ == "__main__":
    main()
