"""Tests --peer: another broker takes part, or an error message says why it cannot."""

import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest

import run
from bench.harness import peers, runner, scenarios

HERE = pathlib.Path(__file__).resolve().parent
MOSQUITTO = "/usr/sbin/mosquitto"
CONFIGURATION = "listener @PORT@ 127.0.0.1\nallow_anonymous true\n"


class PeerTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file = self.write("usual.conf", CONFIGURATION)

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name


class Options(PeerTest):
    def test_a_program_gets_a_copy_of_its_file_and_is_not_judged(self):
        program = self.write("a broker", "")
        program.chmod(0o700)
        spec = peers.spec_of(f"other=./{os.path.relpath(program)},{self.file}")
        self.assertEqual(spec.command, [str(program), "-c", "@DIR@/peer.conf"])
        self.assertEqual(spec.files, {"peer.conf": CONFIGURATION})
        self.assertFalse(spec.judged)

    def test_a_program_may_have_its_own_arguments(self):
        spec = peers.spec_of(f"other=true start --conf=@FILE@ a,b,{self.file}")
        self.assertEqual(spec.command[1:], ["start", "--conf=@DIR@/peer.conf", "a,b"])

    def test_a_peer_takes_part_where_it_has_a_port(self):
        names = ["1to1-q0-256", "1to1-q0-256-tls", "1to1-q0-256-ws", "1to1-q1-256-wss"]
        ports = ["@PORT@", "@PORT_TLS@", "@PORT_WS@", "@PORT_WSS@"]
        for count in range(1, 5):
            spec = peers.spec_of(f"other=true,{self.write('ports', ' '.join(ports[:count]))}")
            chosen = scenarios.choose("full", [*names, "cluster-q0"])
            self.assertEqual([each.name for each in chosen if runner.taking_part(each, [spec])],
                             names[:count])

    def test_what_is_wrong_is_said(self):
        for option, sentence in {
            "other": "write it as NAME=PROGRAM,FILE",
            "other=true": "write it as",
            f"other= ,{self.file}": "write it as",
            f"a/b=true,{self.file}": "a name begins with",
            f"godwit=true,{self.file}": "another broker is called godwit",
            f"first=true,{self.file}": "another broker is called first",
            f"other={self.file},{self.file}": "there is no executable program",
            f"other=true 'open,{self.file}": "cannot split",
            f"other=true -v,{self.file}": "write @FILE@",
            f"other=true,{self.folder}/missing": "cannot read .*missing: No such file",
            "other=true,/bin/true": "is no text",
            f"other=true,{self.write('fixed', 'listener 1883')}": "write @PORT@",
            f"other=true,{self.write('typo', '@PORT@ @DRI@')}": "@DRI@ stands for nothing",
        }.items():
            with self.subTest(option), self.assertRaisesRegex(peers.Invalid, sentence):
                peers.specs([f"first=true,{self.file}", option], {"godwit"})

    def test_the_command_needs_no_depth_and_can_be_repeated(self):
        words = shlex.split("--peer a=b,c --peer d=e,f")
        arguments = run.parse_arguments(words)
        self.assertEqual(arguments.depth, "quick")
        self.assertEqual(run.extra_words(arguments), words)

    def test_the_command_does_not_begin_with_a_wrong_peer(self):
        done = subprocess.run([sys.executable, "-B", HERE / "run.py", "--peer", "other"],
                              capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr),
                         (2, "bench: --peer other: write it as NAME=PROGRAM,FILE\n"))


@unittest.skipUnless(os.path.exists(MOSQUITTO), "there is no Mosquitto")
class Starts(PeerTest):
    def test_mosquitto_listens_on_the_port_of_the_run(self):
        peers.try_start(peers.spec_of(f"other={MOSQUITTO},{self.file}"), {})

    def test_a_peer_that_does_not_start_is_quoted(self):
        file = self.write("wrong.conf", CONFIGURATION + "nonsense true\n")
        with self.assertRaisesRegex(peers.Invalid, "--peer other: did not start: .*nonsense"):
            peers.try_start(peers.spec_of(f"other={MOSQUITTO},{file}"), {})


if __name__ == "__main__":
    unittest.main()
