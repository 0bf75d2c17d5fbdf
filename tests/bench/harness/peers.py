"""Reads the brokers that the command line names: --peer NAME=PROGRAM,FILE."""

import dataclasses
import os
import pathlib
import re
import shlex
import shutil
from collections.abc import Collection, Sequence

from bench.harness import broker
from bench.harness.settings import BrokerSpec

FORM = "NAME=PROGRAM,FILE"
NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
PLACE = re.compile(r"@[A-Z][A-Z0-9_]*@")
FILE_PLACE = "@FILE@"
PLACES = ("@DIR@", *broker.PORT_PLACES.values(), "@PORT2@", "@CA@", "@CERT@", "@KEY@")
# Mosquitto, FlashMQ and nats-server all take their configuration this way.
USUAL_ARGUMENTS = ("-c", FILE_PLACE)
NEED_OF_TRANSPORT = {"tls": "tls", "ws": "websocket", "wss": "wss"}


class Invalid(Exception):
    """A --peer option is wrong. The message says why."""


def specs(options: Sequence[str], taken: Collection[str]) -> dict[str, BrokerSpec]:
    """Returns the peers by name. `taken` has the names of the other brokers."""
    found: dict[str, BrokerSpec] = {}
    for option in options:
        try:
            spec = spec_of(option)
            if spec.name in taken or spec.name in found:
                raise Invalid(f"another broker is called {spec.name}; choose another name")
        except Invalid as invalid:
            raise Invalid(f"--peer {option}: {invalid}") from None
        found[spec.name] = spec
    return found


def spec_of(option: str) -> BrokerSpec:
    name, _, rest = option.partition("=")
    program, _, file = rest.rpartition(",")
    if not (name and program.strip() and file):
        raise Invalid(f"write it as {FORM}")
    if not NAME.fullmatch(name):
        raise Invalid("a name begins with a letter or digit, and may also have . _ and -")
    path = pathlib.Path(os.path.expanduser(file))
    copy = f"peer{path.suffix}"  # Some brokers detect the format by the suffix.
    command = [word.replace(FILE_PLACE, f"@DIR@/{copy}") for word in command_of(program)]
    text = text_of(path)
    for place in PLACE.findall(" ".join([*command[1:], text])):
        if place not in PLACES:
            raise Invalid(f"{place} stands for nothing; there are {', '.join(PLACES)}")
    spec = BrokerSpec(name, command, judged=False, files={copy: text}, note=command[0])
    transports = broker.transports_of(spec)
    if "tcp" not in transports:
        raise Invalid(f"write @PORT@ for the MQTT port in {file}: each run has another one")
    lacks = [need for transport, need in NEED_OF_TRANSPORT.items() if transport not in transports]
    return dataclasses.replace(spec, lacks=lacks)


def command_of(program: str) -> list[str]:
    """Returns the command with an absolute path, because a broker runs in its own directory."""
    try:
        first, *arguments = [program] if os.path.isfile(program) else shlex.split(program)
    except ValueError as fault:
        raise Invalid(f"cannot split the program into words: {fault}") from None
    path = shutil.which(os.path.expanduser(first))
    if path is None:
        raise Invalid(f"there is no executable program {first}")
    if arguments and not any(FILE_PLACE in word for word in arguments):
        raise Invalid(f"write {FILE_PLACE} where the program's arguments name its configuration")
    return [os.path.abspath(path), *(arguments or USUAL_ARGUMENTS)]


def text_of(path: pathlib.Path) -> str:
    try:
        return path.read_text(encoding="utf-8")
    except OSError as fault:
        raise Invalid(f"cannot read {path}: {fault.strerror}") from None
    except UnicodeDecodeError:
        raise Invalid(f"{path} is no text in UTF-8") from None


def try_start(spec: BrokerSpec, places: dict[str, str]) -> None:
    """Starts and stops the broker once, to find a wrong configuration before any measurement."""
    try:
        with broker.Broker(spec, places, broker.PortSource()) as started:
            started.check_alive()
    except (broker.BrokerFailed, OSError) as failure:
        raise Invalid(f"--peer {spec.name}: {failure}") from None
