"""./dev has the verbs that its help lists, and explains problems of the machine."""

import os
import re
import shutil
import unittest

from copy_of_dev import TOP, CopyOfDev, run

NOBODY = 65534


def functions(prefix):
    source = "".join(part.read_text() for part in (TOP / "tools" / "dev").glob("*.sh"))
    return set(re.findall(rf"^{prefix}_([\w-]+)\(\)", source, re.MULTILINE))


needs_namespaces = unittest.skipIf(run("unshare", "--mount", "--net", "true").returncode != 0,
                                   "needs the right to make namespaces")


class Help(unittest.TestCase):
    def test_lists_verbs_that_are_there(self):
        listed = set(re.findall(r"^  ([\w-]+) ", run(TOP / "dev", "help").stdout, re.MULTILINE))
        self.assertEqual(listed - {"help"}, functions("verb"))

    def test_says_which_verb_there_is_not(self):
        done = run(TOP / "dev", "nonsense")
        self.assertEqual(done.returncode, 1)
        self.assertIn("no verb `nonsense`", done.stdout)


class FirstRun(CopyOfDev):
    """The program of this tree prints its arguments."""

    def setUp(self):
        super().setUp()
        shutil.copy(TOP / "CMakePresets.json", self.top)
        self.write("CMakeLists.txt", """\
            cmake_minimum_required(VERSION 4.4)
            project(small CXX)
            set(CMAKE_RUNTIME_OUTPUT_DIRECTORY bin)
            add_executable(godwit main.cc)
            """)
        self.write("main.cc", """\
            #include <cstdio>
            char large[4 << 20] = {1};
            int main(int, char** words) { while (*++words) std::puts(*words); }
            """)

    def test_tells_how_far_it_is_and_starts_the_program(self):
        done = run(self.dev, "run", "--bind", "127.0.0.1:1884")
        self.assertRegex(done.stdout, r"100 %  \d+:\d\d gone, about 0:00 left")
        self.assertTrue(done.stdout.endswith("serve\n--development\n--bind\n127.0.0.1:1884\n"))

    @needs_namespaces
    def test_opens_the_other_protocols_whose_ports_are_free(self):
        script = ("import socket, subprocess\n"
                  "tcp, udp = socket.create_server(('', 8080)), socket.socket(type=socket.SOCK_DGRAM)\n"
                  "udp.bind(('', 5683))\n"
                  "subprocess.run(['./dev', 'run'])")
        done = run("unshare", "--net", "python3", "-c", script, cwd=self.top)
        self.assertRegex(done.stdout, "(?s)Port 8080 is taken.*Port 5683 is taken")
        self.assertIn("--development\n--set\nlistener.amqp.bind=localhost:5672\n--set\nconnector.name=demo\n", done.stdout)

    def test_shows_the_errors_of_the_compiler(self):
        self.write("main.cc", "#error planted\n\n")
        self.assert_stops(run(self.dev, "run"), "error: #error planted", "FAILED after")

    def with_program(self, name, script):
        """Returns an environment whose PATH begins with this program."""
        self.write(f"other/{name}", f"#!/bin/sh\n{script}\n")
        (self.top / "other" / name).chmod(0o755)
        return {**os.environ, "PATH": f"{self.top}/other:{os.environ['PATH']}"}

    def test_names_another_protoc_in_the_path(self):
        self.write("main.cc", "#error planted\n")
        done = run(self.dev, "run", env=self.with_program("protoc", "exit 1"))
        self.assert_stops(done, f"used {self.top}/other/protoc", "out of PATH")

    def test_names_a_compiler_that_is_too_old(self):
        self.with_program("g++", "echo 'g++ (Debian 12.2.0-14) 12.2.0'")
        done = run(self.dev, "run", env={**os.environ, "PATH": f"{self.top}/other:/usr/bin:/bin"})
        self.assert_stops(done, "needs g++ 16 or later, and PATH has 12.2.0", "micromamba")

    def test_stops_if_a_newer_cmake_cannot_be_installed(self):
        self.with_program("cmake", "echo 'cmake version 4.3.9'")
        done = run(self.dev, "run", env=self.with_program("micromamba", "exit 1"))
        self.assert_stops(done, "could not install cmake=4.4")

    @needs_namespaces
    def test_names_a_disk_that_filled_up(self):
        script = "mkdir build && mount -t tmpfs -o size=2m none build && ./dev run"
        done = run("unshare", "--mount", "sh", "-c", script, cwd=self.top)
        self.assert_stops(done, f"the disk of {self.top}/build is full", "Make room")

    @unittest.skipUnless(os.getuid() == 0, "needs the right to become another user")
    def test_gives_a_user_without_rights_the_command_for_the_administrator(self):
        self.write("deploy/packages.txt", "[build]\nbash\nlibgodwit-missing\n")
        self.top.chmod(0o755)
        done = run(self.dev, "run", user=NOBODY, start_new_session=True)
        self.assert_stops(done, "cannot use sudo", "apt-get install libgodwit-missing")

    @needs_namespaces
    def test_says_what_to_do_without_a_network(self):
        self.write("deploy/packages.txt", "[build]\nlibgodwit-missing\n")
        # This apt has a root of its own, and one source on a loopback that is down.
        self.write("apt/etc/apt/sources.list", "deb http://127.0.0.1/debian stable main\n")
        self.write("apt/var/lib/dpkg/status")
        for folder in ("var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
            (self.top / "apt" / folder).mkdir(parents=True)
        self.write("apt.conf", f'Dir "{self.top}/apt"; Acquire::Retries "0";\n')
        script = "mount -t tmpfs none /usr/sbin && ./dev run"
        done = run("unshare", "--mount", "--net", "sh", "-c", script, cwd=self.top,
                   env={"PATH": "/usr/bin:/bin", "APT_CONFIG": str(self.top / "apt.conf")})
        self.assert_stops(done, "Network is unreachable", "connect to the network")


if __name__ == "__main__":
    unittest.main()
