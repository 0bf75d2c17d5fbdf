"""Measures what stored users cost one node: import, changes, memory, start, and logins after it."""

import argparse
import base64
import contextlib
import os
import resource
import signal
import statistics
import subprocess
import time

from kit import mqtt_packets as mqtt
from kit.administration import Admin, make_tokens
from kit.broker import Broker, environment, program, wait_until
from kit.raw_client import RawClient

FEW = 1_000
CHANGES = 101
AT_ONCE = 500
START_SECONDS = 600


def argon2_hash() -> str:
    salt, digest = (base64.b64encode(os.urandom(size)).decode().rstrip("=") for size in (16, 32))
    return f"$argon2id$v=19$m=19456,t=2,p=1${salt}${digest}"


def import_seconds(broker: Broker, numbers: range, with_secrets: int) -> float:
    """The users from the number `with_secrets` on get hashes of Argon2id."""
    broker.write("users", "".join(f"device-{number * 0x9E3779B97F4B % 16**12:012x}:"
                                  f"{'' if number < with_secrets else argon2_hash()}\n" for number in numbers))
    begun = time.monotonic()
    subprocess.run([program(), "ctl", "users", "import", "users", "--secrets", "secrets", "--directory", "godwit-data"],
                   cwd=broker.folder, env=environment(), stdout=subprocess.DEVNULL, check=True)
    return time.monotonic() - begun


def change_milliseconds(admin: Admin) -> float:
    """A drawn secret is set, because the time of Argon2id would hide that of the change."""
    times = []
    for number in range(CHANGES):
        begun = time.monotonic()
        status, _, body = admin.raw("POST", f"/users/device-{number:02x}/token", "{}")
        times.append(time.monotonic() - begun)
        if status != 200:
            raise SystemExit(body.decode())
    return 1_000 * statistics.median(times)


def restart_seconds(broker: Broker) -> float:
    broker.signal(signal.SIGTERM)
    broker.join()
    begun = time.monotonic()
    with contextlib.suppress(AssertionError):  # A start may take longer than a test would wait.
        broker.restart()
    wait_until(lambda: broker.events("ready") or broker.process.poll() is not None, "the start", START_SECONDS)
    return time.monotonic() - begun


def login_seconds(broker: Broker, count: int) -> float:
    """All clients stay connected until the last one is in."""
    logins = [line.split(":") for line in (broker.folder / "secrets").read_text().splitlines()[:count]]
    port = broker.ports_of("tcp")[0]
    with contextlib.ExitStack() as stack:
        begun = time.monotonic()
        for first in range(0, count, AT_ONCE):
            clients = []
            for name, secret in logins[first:first + AT_ONCE]:
                clients.append(stack.enter_context(RawClient(port)))
                clients[-1].send(mqtt.Connect(client_id=name, version=mqtt.V5, user_name=name,
                                              password=secret.encode()).encode())
            if any(client.expect(mqtt.CONNACK).reason for client in clients):
                raise SystemExit("a login was refused")
        return time.monotonic() - begun


def measure(broker: Broker, options: argparse.Namespace) -> None:
    token = make_tokens(broker.folder / "tokens")["all"]
    admin = Admin(broker.start().http_port, token)
    clients = min(options.clients, options.users)
    with_secrets = clients if options.argon2 else options.users
    import_seconds(broker, range(FEW), with_secrets)
    print(f"a change at {FEW} users: {change_milliseconds(admin):.1f} ms")
    time.sleep(options.rest_seconds)
    before = broker.resident_bytes()

    def print_memory(when: str) -> None:
        at_once = broker.resident_bytes()
        time.sleep(options.rest_seconds)
        each = [(now - before) // (options.users - FEW) for now in (at_once, broker.resident_bytes())]
        print(f"resident bytes a user after the {when}: {each[0]} at once, {each[1]} at rest")

    print(f"import of {options.users - FEW} users: {import_seconds(broker, range(FEW, options.users), with_secrets):.1f} s")
    print(f"a change at {options.users} users: {change_milliseconds(admin):.1f} ms")
    print_memory("import")
    print(f"start: {restart_seconds(broker):.1f} s")
    print_memory("start")
    print(f"{clients} first logins after the start: {login_seconds(broker, clients):.1f} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--users", type=int, default=1_000_000)
    parser.add_argument("--clients", type=int, default=15_000)
    parser.add_argument("--argon2", action="store_true", help="users who do not log in have hashes of Argon2id")
    parser.add_argument("--rest-seconds", type=float, default=35, help="the store frees its caches in this time")
    options = parser.parse_args()
    if options.users <= FEW:
        parser.error(f"--users must be above {FEW}")
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    broker = Broker(flags=["--allow-anonymous", "--set", "http.tokens_file=tokens"])
    try:
        measure(broker, options)
    finally:
        broker.stop()
        broker.remove()


if __name__ == "__main__":
    main()
