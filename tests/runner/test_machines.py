"""Runs tests/packages.sh and tests/build.sh on imitations of other machines.

Each script runs in a mount namespace that replaces the system's name and its memory, and with a fake apt.
"""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
UNSHARE = ["unshare", "--map-root-user", "--mount"]
GB = 10**9

# packages.sh writes to /usr/sbin.
ENTER = """
    mount --bind os-release /etc/os-release
    mount --bind meminfo /proc/meminfo
    mount --bind cgroup /sys/fs/cgroup
    mount -t tmpfs tmpfs /usr/sbin
    PATH=$path exec "$@"
"""
FAKE_APT = {
    "apt-get": 'echo "$*" >>"$HOME/apt.log"',
    "apt-cache": '! grep -qxF "$2" "$HOME/unknown" && echo "Package: $2"',
    "dpkg-query": 'grep -qxF "$4" "$HOME/installed" && printf installed',
}


class Machine(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.write("os-release", "ID=ubuntu\nVERSION_ID=24.04\n")
        for name in "meminfo", "cgroup/cgroup.procs", "unknown", "installed":
            self.write(name, "")
        self.path = str(self.root / "bin")
        self.add_program("nproc", "echo 8")

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def add_program(self, name, script):
        self.write(f"bin/{name}", f"#!/bin/sh\n{script}\n").chmod(0o755)

    def run_script(self, *command, status=0, **variables):
        """Returns the standard output and the standard error together."""
        result = subprocess.run([*UNSHARE, "sh", "-ec", ENTER, "sh", *command], cwd=self.root, text=True,
                                env={"PATH": os.environ["PATH"], "path": self.path, "HOME": self.root, **variables},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout


class Packages(Machine):
    def setUp(self):
        super().setUp()
        for name in "bash", "chmod", "env", "grep", "mktemp", "rm", "tail", "tee", "true":
            (self.root / "bin" / name).symlink_to(shutil.which(name))
        for name, script in FAKE_APT.items():
            self.add_program(name, script)

    def install(self, *sets, **options):
        return self.run_script(ROOT / "tests/packages.sh", *sets, **options)

    def requested(self):
        return (self.root / "apt.log").read_text().split()

    def test_an_untested_system_is_reported_once_and_gets_its_packages(self):
        output = self.install("build") + self.install("test")
        self.assertEqual(output.count("ubuntu 24.04 is untested"), 1)
        self.assertLessEqual({"g++", "libcatch2-dev", "bats"}, set(self.requested()))
        self.assertNotIn("catch2", self.requested())

    def test_apt_chooses_between_the_names_of_a_package(self):
        self.write("unknown", "libcatch2-dev\n")
        self.install("build")
        self.assertIn("catch2", self.requested())
        self.write("installed", "\n".join(self.requested()))
        self.write("os-release", "ID=debian\nVERSION_ID=12\n")
        self.assertEqual(self.install("build"), "")

    def test_an_unknown_package_is_an_error_only_on_a_tested_system(self):
        self.write("unknown", "shfmt\n")
        self.assertIn("no package shfmt; continuing", self.install("test"))
        self.assertIn("bats", self.requested())
        self.assertNotIn("shfmt", self.requested())
        self.write("os-release", "ID=debian\nVERSION_ID=13\n")
        self.assertIn("no package shfmt", self.install("test", status=2))

    def test_it_waits_for_the_lock_of_another_program_and_lets_that_start_services(self):
        self.add_program("apt-get", """
            [ -e /usr/sbin/policy-rc.d ] || exit 1
            [ -e "$HOME/$2.locked" ] || { echo "$*" >>"$HOME/apt.log"; exit; }
            echo "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (apt-get)"
            exit 100""")
        self.add_program("sleep", """
            [ ! -e /usr/sbin/policy-rc.d ] || exit 1
            rm "$HOME/update.locked" 2>/dev/null || rm "$HOME/install.locked" """)
        for command in "update", "install":
            self.write(f"{command}.locked", "")
        self.assertEqual(self.install("build").count("waiting for another package manager"), 2)
        self.assertIn("g++", self.requested())

    def test_another_error_of_apt_is_not_repeated(self):
        self.add_program("apt-get", 'echo "E: No space left on device"; exit 100')
        self.assertIn("No space left on device", self.install("build", status=2, TMPDIR=self.root))

    def test_a_system_without_apt_is_pointed_to_conda_forge(self):
        (self.root / "bin/apt-get").unlink()
        self.assertIn("cmake/environment.yml", self.install("build", status=2))
        self.assertEqual(self.install("build", HERDC_NO_PACKAGES="1"), "")


class Build(Machine):
    def setUp(self):
        super().setUp()
        self.path += os.pathsep + os.environ["PATH"]
        self.script = shutil.copy(ROOT / "tests/build.sh", self.write("tests/build.sh", ""))

    def jobs(self, available, **variables):
        self.write("meminfo", f"MemTotal: 999999999 kB\nMemAvailable: {available // 1024} kB\n")
        return int(self.run_script(self.script, "--jobs", **variables))

    def test_the_memory_limits_the_compilers(self):
        self.write("cgroup/memory.max", "max\n")
        self.write("cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n")
        self.assertEqual([self.jobs(size * GB) for size in (1, 7, 64)], [1, 3, 8])
        self.write("cgroup/memory/memory.limit_in_bytes", f"{10 * GB}\n")
        self.assertEqual(self.jobs(64 * GB), 5)
        self.write("cgroup/memory.max", f"{4 * GB}\n")
        self.assertEqual(self.jobs(64 * GB), 2)
        self.assertEqual(self.jobs(64 * GB, CMAKE_BUILD_PARALLEL_LEVEL="6"), 6)

    def test_a_warning_is_an_error_only_on_request(self):
        shutil.copy(ROOT / "CMakePresets.json", self.root)
        self.write("main.cpp", "int main() { int unused; }\n")
        self.write("CMakeLists.txt", f"""
            cmake_minimum_required(VERSION 3.25)
            project(small CXX)
            include({ROOT}/cmake/layer.cmake)
            add_executable(small main.cpp)
            target_link_libraries(small herdc_options)""")
        self.assertIn("warning: unused", self.run_script(self.script, "quick", CI="true"))
        self.assertIn("error: unused",
                      self.run_script(self.script, "quick", status=2, CMAKE_COMPILE_WARNING_AS_ERROR="ON"))
        self.run_script(self.script, "quick", status=2)  # the directory keeps the setting
        self.run_script(self.script, "quick", CMAKE_COMPILE_WARNING_AS_ERROR="OFF")


if __name__ == "__main__":
    if subprocess.run([*UNSHARE, "true"]).returncode != 0:
        print("SKIP: user namespaces are not available")
        sys.exit(77)
    unittest.main()
