"""The AMQP process: what it holds, and how it starts, dies and stops."""

import os
import pathlib
import signal
import sys
import unittest

from kit.amqp import LISTENER, AmqpTest, child_of
from kit.broker import spread_over, table, wait_until
from kit.http_door import SMALL_STORE

FAILURES = "godwit_amqp_process_failures_total"
# This program runs a command as a service does whose own filter lacks the system call seccomp.
WITHOUT_SECCOMP = """
import ctypes, os, sys
ALLOW, EPERM = 0x7FFF0000, 0x50001
library = ctypes.CDLL("libseccomp.so.2")
library.seccomp_init.restype = ctypes.c_void_p
rules = ctypes.c_void_p(library.seccomp_init(ALLOW))
library.seccomp_rule_add(rules, EPERM, library.seccomp_syscall_resolve_name(b"seccomp"), 0)
library.seccomp_load(rules)
os.execv(sys.argv[1], sys.argv[1:])
"""


def runs(pid):
    try:
        return "State:\tZ" not in pathlib.Path(f"/proc/{pid}/status").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return False


class ProcessTest(AmqpTest):
    @property
    def child(self):
        return child_of(self.broker.log())

    def served_client(self, payload=b"x"):
        client = self.amqp()
        receiver = client.receiver("t")
        self.assertEqual(client.sender("t").send(payload), "accepted")
        self.assertEqual(receiver.receive().settle().payload, payload)
        return client

    def end_of(self, client):
        return self.ended(client.wait, lambda: False)

    def check_replacement(self, number, reason):
        client, old = self.served_client(), self.child
        os.kill(old, number)
        self.end_of(client)
        self.assertEqual(self.broker.metric("godwit_amqp_links"), 0)
        self.served_client()  # It waits for the next process.
        self.broker.wait_for_event("amqp_process_ended", pid=str(old), **{"with": "signal 9"})
        self.assertFalse(os.path.exists(f"/proc/{old}"))
        self.assertEqual(self.broker.metric(FAILURES, reason=reason), 1)
        self.assertEqual(self.broker.metric("godwit_amqp_connections"), 1)


class Process(ProcessTest):
    def test_a_node_without_the_listener_has_none(self):
        self.assertEqual(self.start_open_broker(config=SMALL_STORE).events("amqp_process_started"), [])

    def test_it_has_nothing_but_its_pair(self):
        self.start_amqp()
        self.served_client()
        folder = pathlib.Path(f"/proc/{self.child}")
        self.assertEqual((folder / "comm").read_text(), "godwit-amqp\n")
        for thread in (folder / "task").iterdir():
            self.assertIn("NoNewPrivs:\t1\nSeccomp:\t2\n", (thread / "status").read_text())
        self.assertRegex((folder / "limits").read_text(), r"Max core file size +0 +0")
        try:
            self.assertEqual(os.readlink(folder / "cwd"), "/")
        except PermissionError:
            self.skipTest("only root can look further into a process that is not dumpable")
        self.assertEqual(sorted(os.listdir(folder / "fd")), ["2", "3"] if self.broker.sanitized() else ["3"])
        for variable in (folder / "environ").read_text().split("\0")[:-1]:
            self.assertRegex(variable, r"^(MALLOC_CONF|LD_LIBRARY_PATH|\w+SAN_OPTIONS)=")

    def test_a_killed_one_is_replaced(self):
        self.start_amqp()
        self.check_replacement(signal.SIGKILL, "exited")

    def test_it_dies_with_its_node_even_if_it_hangs(self):
        self.start_amqp()
        os.kill(self.child, signal.SIGSTOP)
        self.broker.expected_exit_code = -signal.SIGKILL
        self.broker.signal(signal.SIGKILL)
        wait_until(lambda: not runs(self.child), "the end of the process")

    def test_it_serves_all_threads_and_ignores_signals_until_the_node_stops(self):
        self.broker = self.start_open_broker(config=SMALL_STORE + LISTENER, flags=spread_over(3))
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT):
            os.kill(self.child, number)
        clients = [self.served_client() for _ in range(4)]
        self.broker.signal()
        for client in clients:
            with client:
                self.assertEqual(self.end_of(client).name, "amqp:connection:forced")
        self.broker.join()
        self.assertFalse(runs(self.child))
        self.assertEqual(self.broker.events("drain_deadline") + self.broker.events("amqp_process_ended"), [])

    def test_without_its_sandbox_the_node_does_not_start(self):
        broker = self.make_broker(config=SMALL_STORE + LISTENER, flags=["--allow-anonymous"])
        broker.launch([sys.executable, "-c", WITHOUT_SECCOMP])
        code, broker.process = broker.join(), None
        self.assertEqual(code, 2)
        self.assertRegex("\n".join(broker.log()), "AMQP listeners does not start: .*seccomp")


class Trouble(ProcessTest):
    def test_a_hung_one_is_replaced(self):
        self.start_amqp()
        self.check_replacement(signal.SIGSTOP, "hung")

    def test_a_hung_one_does_not_hold_up_a_stop(self):
        self.start_amqp()
        with self.served_client() as client:
            os.kill(self.child, signal.SIGSTOP)
            self.broker.signal()
            self.end_of(client)
        self.broker.join()
        self.assertFalse(runs(self.child))
        self.assertEqual(self.broker.events("drain_deadline") + self.broker.events("amqp_process_hung"), [])

    def test_the_least_memory_serves_large_messages_beside_a_client_that_does_not_read(self):
        self.start_amqp(table("amqp", memory_bytes_max=32 << 20))
        self.amqp().receiver("t")
        for number in range(20):
            self.served_client(bytes([number]) * (1_000_000 + 50_000 * number)).close()
        self.assertEqual(self.broker.metric(FAILURES), 0, self.broker.log())

    def test_clients_that_fill_its_memory_do_not_harm_the_others(self):
        self.start_amqp(table("amqp", memory_bytes_max=32 << 20))
        bystander, hoarders = self.served_client(), []
        for number in range(12):
            sender = self.amqp().sender("t")
            sender.link.delivery("never ends")
            sender.link.stream(bytes(3_500_000 - 50_000 * number))  # The oldest holds most.
            sender.client.sender("u")
            sender.client.sender("v")  # This attach surely follows the bytes.
            hoarders.append(sender.client)
        for client in hoarders[:-2]:
            with client:
                error = self.end_of(client)
            self.assertEqual(error.name, "amqp:resource-limit-exceeded")
            self.assertIn("amqp.memory_bytes_max", error.description)
        self.assertEqual(bystander.sender("u").send(b"x"), "accepted")
        self.assertEqual(self.broker.metric(FAILURES), 0, self.broker.log())


if __name__ == "__main__":
    unittest.main()
