#!/usr/bin/env python3
"""Checks every #include of the tree against the one table of allowed arrows.

This file is the only place that says which room may use which, which third-party library belongs to
which room, and which rooms are pure. To change an arrow, change ROOMS here, the room's
CMakeLists.txt, and say why in the commit (or in an ADR if the arrow is hard to take back).
"""

import argparse
import pathlib
import re
import sys
from dataclasses import dataclass

import sub_rooms

TOP = pathlib.Path(__file__).resolve().parent.parent
SCANNED = ("base", "broker", "cluster", "storage")


@dataclass(frozen=True)
class Room:
    folder: str
    may_use: tuple = ()  # Rooms besides base, which every room may use.
    libraries: tuple = ()  # Third-party libraries, allowed in headers and sources.
    pure: bool = True  # A pure room has no thread, socket, clock, file or random numbers.


# The rooms are in build order: a room may use only the rooms that are listed before it.
ROOMS = {
    "base": Room("base", libraries=("fmt",)),
    "os": Room("base/os", pure=False),
    "mqtt": Room("broker/mqtt"),
    "storage": Room("storage"),
    "access": Room("broker/access", ("mqtt",)),
    "tenancy": Room("broker/tenancy", ("mqtt", "access")),
    "session": Room("broker/session", ("mqtt", "access")),
    "routing": Room("broker/routing", ("mqtt",)),
    "crypto": Room("broker/access/crypto", ("access",), ("openssl", "argon2", "crypt"), pure=False),
    "proto": Room("proto", libraries=("protobuf",)),
    "records": Room("broker/records", ("mqtt", "access", "proto"), ("protobuf",)),
    "shard": Room("broker/shard", ("mqtt", "access", "session", "routing", "records", "storage")),
    "front": Room("broker/front", ("session", "routing", "access", "records", "mqtt", "tenancy"), ("nlohmann",)),
    "client": Room("broker/client", ("mqtt",), ("nlohmann",)),
    "http": Room("broker/http"),
    "gateway": Room("broker/gateway", ("mqtt", "front", "client")),
    "coap": Room("broker/gateway/coap", ("mqtt", "front", "client", "gateway")),
    "amqp": Room("broker/gateway/amqp", ("mqtt", "client"), ("proton",)),
    "door": Room("broker/gateway/http", ("mqtt", "front", "client", "http", "gateway")),
    "relay": Room("broker/gateway/relay", ("mqtt", "front", "gateway")),
    "child": Room("broker/gateway/relay/child", ("os", "crypto", "amqp", "relay"), ("seccomp",), pure=False),
    "net": Room(
        "broker/net",
        ("os", "front", "mqtt", "access", "client", "http", "gateway"),
        ("asio", "openssl", "curl"),
        pure=False,
    ),
    "outbound": Room("broker/outbound"),
    "reader": Room("broker/outbound/reader", ("os", "net", "outbound"), pure=False),
    "transfer": Room("broker/outbound/transfer", ("outbound",), ("curl",), pure=False),
    "pq": Room("broker/outbound/pq", ("os", "net", "outbound", "reader"), ("pq",), pure=False),
    "connector": Room("broker/connector", ("mqtt", "client", "outbound")),
    "selection": Room("broker/connector/selection", ("os", "mqtt", "outbound", "connector"), ("sqlite",), pure=False),
    "bridge": Room("broker/connector/kinds/mqtt", ("mqtt", "crypto", "client", "net", "outbound", "reader", "connector"), pure=False),
    "webhook": Room("broker/connector/kinds/webhook", ("os", "mqtt", "access", "crypto", "client", "outbound", "reader", "transfer", "connector"),
                    ("curl",), pure=False),
    "postgresql": Room("broker/connector/kinds/postgresql", ("mqtt", "outbound", "pq", "connector"), pure=False),
    "kafka": Room("broker/connector/kinds/kafka", ("os", "mqtt", "outbound", "connector"), ("rdkafka",), pure=False),
    "rabbitmq": Room("broker/connector/kinds/rabbitmq", ("os", "mqtt", "net", "outbound", "reader", "connector"), ("rabbitmq",), pure=False),
    "runner": Room(
        "broker/connector/runner",
        ("os", "mqtt", "crypto", "client", "net", "outbound", "reader", "connector", "selection",
         "bridge", "webhook", "postgresql", "kafka", "rabbitmq"),
        pure=False,
    ),
    "login": Room("broker/login", ("mqtt", "access", "outbound"), ("nlohmann",)),
    "fetch": Room("broker/login/kinds/fetch", ("access", "outbound", "transfer", "login"), ("curl",), pure=False),
    "jwt": Room("broker/login/kinds/jwt", ("os", "access", "crypto", "login", "fetch"), ("nlohmann", "openssl"), pure=False),
    "http_login": Room("broker/login/kinds/http", ("mqtt", "access", "login", "fetch"), ("nlohmann",), pure=False),
    "sql_login": Room("broker/login/kinds/postgresql", ("mqtt", "access", "crypto", "outbound", "pq", "login"),
                      ("nlohmann",), pure=False),
    "otlp": Room("broker/session/tracing/otlp", ("session", "proto"), ("grpc", "protobuf"), pure=False),
    "raft": Room("cluster/raft"),
    "membership": Room("cluster/membership", ("raft", "proto"), ("protobuf",)),
    "chain": Room("broker/login/chain", ("os", "access", "crypto", "front", "net", "reader", "membership", "login",
                                         "jwt", "http_login", "sql_login"),
                  pure=False),
    "replica": Room("cluster/replica", ("raft", "storage")),
    "shard_server": Room(
        "broker/shard_server",
        ("mqtt", "access", "session", "routing", "records", "storage", "shard", "raft", "membership",
         "replica"),
    ),
    "peer": Room("cluster/peer", ("raft", "replica", "proto"), ("grpc", "protobuf"), pure=False),
    "transport": Room(
        "broker/shard_server/transport",
        ("records", "storage", "raft", "membership", "replica", "shard_server", "peer"),
        pure=False,
    ),
    "rocksdb": Room("storage/rocksdb", ("os", "storage"), ("rocksdb",), pure=False),
    "admin": Room(
        "broker/admin",
        ("mqtt", "access", "session", "records", "shard", "front", "http", "connector", "membership", "tenancy"),
        ("nlohmann", "prometheus"),
        pure=False,
    ),
    "config": Room(
        "broker/config",
        ("os", "mqtt", "access", "session", "routing", "crypto", "records", "front", "gateway", "net", "admin",
         "membership", "shard_server", "peer", "rocksdb", "outbound", "reader", "connector", "selection", "login", "chain", "tenancy"),
        ("toml++", "nlohmann"),
        pure=False,
    ),
    "node": Room(
        "broker/node",
        ("os", "mqtt", "access", "crypto", "routing", "front", "gateway", "coap", "door", "net", "admin", "otlp", "storage", "rocksdb",
         "membership", "replica", "shard_server", "peer", "transport", "config", "relay", "child", "connector", "runner",
         "records", "session", "shard", "login", "chain", "tenancy"),
        ("nlohmann",),
        pure=False,
    ),
    "cli": Room(
        "broker/cli",
        ("os", "mqtt", "access", "crypto", "client", "http", "net", "admin", "rocksdb", "membership", "shard_server", "peer",
         "config", "node", "child", "connector", "tenancy"),
        ("cli11", "nlohmann"),
        pure=False,
    ),
}

# The sub-rooms of each folder, from the bottom up. A sub-room may use only earlier ones.
SUB_ROOMS = {
    "base": "containers encoding threads telemetry",
    "broker/access": "passwords rules authentication",
    "broker/admin": "metrics page agent api",
    "broker/admin/agent": "questions",
    "broker/admin/api": "cluster routes access connectors history",
    "broker/cli": "common serve config ctl users backup import pub_sub bench manual",
    "broker/cli/pub_sub": "output",
    "broker/client": "messages",
    "broker/config": "options sources checks print files",
    "broker/connector": "session kinds",
    "broker/front": "common state delivery shards retained fanout connections packets",
    "broker/front/common": "rates writes",
    "broker/front/connections": "admission ownership steering",
    "broker/front/fanout": "shared",
    "broker/front/packets": "history subscribe",
    "broker/gateway": "local",
    "broker/gateway/coap": "codec common device clients",
    "broker/gateway/amqp": "common wire links",
    "broker/gateway/http": "page clients",
    "broker/login": "kinds",
    "broker/mqtt": "types text codec",
    "broker/mqtt/codec": "decode encode",
    "broker/net": "layers sockets client datagrams io accept server",
    "broker/net/layers": "tls websocket",
    "broker/node": "process listeners store shards status admin connectors",
    "broker/node/shards": "workers backup",
    "broker/node/store": "memory retained",
    "broker/records": "protobuf commands peers rows",
    "broker/routing": "fingerprints retained tree",
    "broker/session": "tracing",
    "broker/shard": "store state history delivery commands maintenance",
    "broker/shard/state": "counts retained",
    "broker/shard_server": "common client replica leader peers payloads members backup server",
    "broker/shard_server/leader": "batches",
    "broker/shard_server/server": "storage leading leases routes apply",
    "cluster/peer": "support wire flow ports security",
    "cluster/membership": "contacts voters spread",
    "cluster/raft": "types state roles",
    "cluster/replica": "ports disk snapshots",
    "storage/rocksdb": "files cache engine",
}

# Each third-party library has the prefixes of its headers and of its targets in PACKAGES.
LIBRARIES = {
    "asio": (("asio.hpp", "asio/"), ("asio::",)),
    "openssl": (("openssl/",), ("OpenSSL::",)),
    "curl": (("curl/",), ("CURL::",)),
    "pq": (("libpq-fe.h",), ("PkgConfig::pq",)),
    "sqlite": (("sqlite3.h",), ("PkgConfig::sqlite",)),
    "rdkafka": (("librdkafka/",), ("PkgConfig::rdkafka",)),
    "rabbitmq": (("amqp.h", "amqp_framing.h", "amqp_ssl_socket.h", "amqp_tcp_socket.h", "rabbitmq-c/"), ("PkgConfig::rabbitmq",)),
    "proton": (("proton/",), ("Proton::",)),
    "argon2": (("argon2.h",), ("PkgConfig::argon2",)),
    "crypt": (("crypt.h",), ("PkgConfig::crypt",)),
    "seccomp": (("seccomp.h",), ("PkgConfig::seccomp",)),
    "prometheus": (("prometheus/",), ("prometheus-cpp::",)),
    "cli11": (("CLI/",), ("CLI11::",)),
    "toml++": (("toml++/", "toml.hpp"), ("tomlplusplus::",)),
    "nlohmann": (("nlohmann/",), ("nlohmann_json::",)),
    "fmt": (("fmt/",), ("fmt::",)),
    "rocksdb": (("rocksdb/",), ("RocksDB::",)),
    "grpc": (("grpcpp/", "grpc/", "absl/"), ("gRPC::",)),
    "protobuf": (("google/protobuf/",), ("protobuf::",)),
}
EVERYWHERE_IN_SOURCES = ("fmt",)

# These libraries cost the compiler many seconds in each batch that includes them. A room with
# add_batch (cmake/unity.cmake) keeps them in the batches that name them after READS. In another
# room, no header may bring them to a source.
HEAVY_LIBRARIES = ("cli11", "nlohmann")
LIGHT_HEADERS = ("nlohmann/json_fwd.hpp",)

# A pure room must not include these system headers. Each value names the replacement.
IMPURE_HEADERS = {
    "thread": "base/threads/runner.h",
    "mutex": "base/threads/mailbox.h",
    "shared_mutex": "base/threads/mailbox.h",
    "condition_variable": "base/threads/mailbox.h",
    "future": "base/threads/mailbox.h",
    "semaphore": "base/threads/mailbox.h",
    "latch": "base/threads/mailbox.h",
    "barrier": "base/threads/mailbox.h",
    "stop_token": "base/threads/runner.h",
    "random": "the Random port of base",
    "fstream": "a port",
    "filesystem": "a port",
    "iostream": "base/telemetry/log.h",
    "ctime": "the Clock port of base",
    "csignal": "base/os",
}
IMPURE_SYSTEM_HEADER = re.compile(
    r"^(sys|netinet|arpa|net|linux|asm)/"
    r"|^(unistd|fcntl|pthread|poll|netdb|signal|sched|dirent|time)\.h$"
)
IMPURE_CALLS = (
    (re.compile(r"\b(steady|system|high_resolution|utc)_clock::now\b"), "the Clock port of base"),
    (re.compile(r"\b(clock_gettime|gettimeofday)\s*\("), "the Clock port of base"),
    (re.compile(r"\bstd::(this_thread|jthread|thread)\b"), "base/threads/runner.h"),
    (re.compile(r"\bstd::random_device\b"), "the Random port of base"),
    (re.compile(r"\b(getenv|secure_getenv)\s*\("), "a setting passed in"),
)

# These files of pure rooms may use the operating system. Each value gives the reason.
PURE_EXCEPTIONS = {
    "base/containers/huge_pages.cc": "asks for memory, of which nobody sees more than the time it takes",
    "base/threads/mailbox.h": "where threads hand each other work",
    "base/threads/runner.h": "owns threads",
    "base/threads/runner.cc": "owns threads",
    "broker/connector/port.h": "names the descriptors that its implementation waits for",
    "broker/front/common/rates/rate_ledger.h": "locks the one ledger in which all I/O threads count",
    "broker/front/common/writes/topic_ways.h": "locks the one table by which all I/O threads take turns",
    "broker/front/common/writes/unstored_values.h": "locks the one list that all I/O threads write",
    "broker/tenancy/account.h": "locks the one account in which all I/O threads count a tenant's clients",
    "broker/routing/process_routes.cc": "locks the one table that all I/O threads read",
}

# Headers that belong to exactly one file.
ONE_FILE = {"sys/epoll.h": "broker/net/sockets/poller.cc"}

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*(?:<([^>\n]+)>|"([^"\n]+)")', re.MULTILINE)
# Matches comments and literals. Comments come first, so that a quote in a comment does not open a
# string.
NOISE = re.compile(
    r'//[^\n]*|/\*.*?\*/|R"([^(\s]*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<![0-9a-fA-F])\'(?:\\.|[^\'\\\n])+\'',
    re.DOTALL,
)
STANDARD = re.compile(r"^[a-z0-9_]+$")
SYSTEM = re.compile(r"^([a-z0-9_]+|(sys|netinet|arpa|net|linux|asm|sanitizer)/[a-z0-9_/-]+)\.h$")


def without_comments(text, keep_literals=False):
    """Replaces comments, and literals unless `keep_literals`, by spaces. Line breaks stay."""

    def blank(match):
        found = match.group(0)
        if keep_literals and not found.startswith("/"):
            return found
        before = text[max(0, match.start() - 20) : match.start()]
        if found.startswith('"') and before.rstrip(" \t").endswith("include"):
            return found
        return re.sub(r"[^\n]", " ", found)

    return NOISE.sub(blank, text)


def room_of(path):
    """Returns the room of a path in the tree. The room with the longest matching folder wins."""
    best = None
    for name, room in ROOMS.items():
        if path.startswith(room.folder + "/"):
            if best is None or len(room.folder) > len(ROOMS[best].folder):
                best = name
    return best


def library_of(header):
    for name, (beginnings, _) in LIBRARIES.items():
        if header.startswith(beginnings):
            return name
    return None


def may_use(user, used):
    return used in (user, "base", *ROOMS[user].may_use)


def arrows(user):
    allowed = ROOMS[user].may_use
    return ", ".join(("base",) + allowed) if user != "base" else "nothing"


def check_own_header(path, room, header, top):
    """Checks an include in quotes, which names a header of this tree."""
    used = room_of(header)
    if used is None:
        return f'"{header}" is in no room; include by full path from the top of the tree'
    if header.endswith((".pb.h", ".pb.cc")):
        if path.endswith(".h"):
            return f'"{header}" is generated; include it in .cc files only'
    elif not header.endswith(".h"):
        return f'"{header}" is not a header'
    elif not (top / header).exists():
        return f'"{header}" does not exist'
    if not may_use(room, used):
        return f'{room} must not use {used} ("{header}"); it may use: {arrows(room)}'
    return None


def check_foreign_header(path, room, header):
    """Checks an include in angle brackets: a standard, system or third-party header."""
    if header in ONE_FILE and path != ONE_FILE[header]:
        return f"<{header}> belongs to {ONE_FILE[header]} only"
    library = library_of(header)
    if library is not None:
        if library in ROOMS[room].libraries:
            return None
        if library in EVERYWHERE_IN_SOURCES:
            return None if path.endswith(".cc") else f"<{header}> in .cc files only"
        owners = [name for name, other in ROOMS.items() if library in other.libraries]
        return f"<{header}> ({library}) belongs to {' and '.join(owners)}, not to {room}"
    if not STANDARD.match(header) and not SYSTEM.match(header):
        return f"<{header}> is an unknown library; add it to LIBRARIES and to one room"
    if ROOMS[room].pure and path not in PURE_EXCEPTIONS:
        instead = IMPURE_HEADERS.get(header)
        if instead is None and IMPURE_SYSTEM_HEADER.match(header):
            instead = "a port of base"
        if instead is not None:
            return f"{room} is pure and must not include <{header}>; use {instead}"
    return None


def line_of(text, position):
    return text.count("\n", 0, position) + 1


def check_source(path, text, top):
    room = room_of(path)
    if room is None:
        return [f"{path}:1: this file is in no room"]
    problems = []
    code = without_comments(text)
    for match in INCLUDE.finditer(code):
        foreign, own = match.groups()
        if own is not None:
            problem = check_own_header(path, room, own, top)
        else:
            problem = check_foreign_header(path, room, foreign)
        if problem:
            problems.append(f"{path}:{line_of(code, match.start())}: {problem}")
    if ROOMS[room].pure and path not in PURE_EXCEPTIONS:
        for pattern, instead in IMPURE_CALLS:
            for match in pattern.finditer(code):
                problems.append(
                    f"{path}:{line_of(code, match.start())}: {room} is pure and must not use "
                    f"{match.group(0).rstrip('( ')}; use {instead}"
                )
    return problems


ADD_ROOM = re.compile(r"\badd_room\s*\(([^)]*)\)")
KEYWORDS = ("SOURCES", "HEADERS", "MAY_USE", "PACKAGES", "PUBLIC_PACKAGES")


def check_build_list(path, text):
    """Checks that a room's CMakeLists.txt has only arrows that the table allows."""
    problems = []
    text = re.sub(r"#[^\n]*", "", text)
    for match in ADD_ROOM.finditer(text):
        where = f"{path}:{line_of(text, match.start())}"
        name, *words = match.group(1).split()
        if name not in ROOMS:
            problems.append(f"{where}: room {name} is not in the table of tools/check_layers.py")
            continue
        if str(pathlib.PurePosixPath(path).parent) != ROOMS[name].folder:
            problems.append(f"{where}: room {name} belongs in {ROOMS[name].folder}")
        section = None
        for word in words:
            if word in KEYWORDS:
                section = word
            elif section == "MAY_USE" and (word not in ROOMS or not may_use(name, word)):
                problems.append(f"{where}: {name} must not use {word}; it may use: {arrows(name)}")
            elif section in ("PACKAGES", "PUBLIC_PACKAGES"):
                problems += check_package(where, name, word)
    return problems


def check_package(where, room, target):
    for library, (_, targets) in LIBRARIES.items():
        if target.startswith(targets):
            if library in ROOMS[room].libraries or library in EVERYWHERE_IN_SOURCES:
                return []
            return [f"{where}: {room} must not link {target}"]
    return []


ADD_BATCH = re.compile(r"\badd_batch\s*\(([^)]*?)\bSOURCES\b([^)]*)\)")


def batches_of(room, top):
    """Returns the beginnings of the paths, and the heavy libraries, of each batch of a room."""
    folder = ROOMS[room].folder
    file = top / folder / "CMakeLists.txt"
    text = re.sub(r"#[^\n]*", "", file.read_text(encoding="utf-8")) if file.exists() else ""
    return [
        (tuple(f"{folder}/{path}" for path in paths.split()), head.partition("READS")[2].split())
        for head, paths in ADD_BATCH.findall(text)
    ]


def check_heavy_libraries(includes, foreign_includes, top):
    """Checks which sources include a heavy library, directly or through headers of this tree."""
    batches = {room: batches_of(room, top) for room in ROOMS}
    problems = []
    for library in HEAVY_LIBRARIES:
        # Each file that includes the library has the files on the way to it, and then its header.
        ways = {
            path: [f"<{header}>"]
            for path, headers in foreign_includes.items()
            for header in headers
            if library_of(header) == library and header not in LIGHT_HEADERS
        }
        while further := {
            path: [header] + ways[header]
            for path, headers in includes.items()
            for header in headers
            if path not in ways and header in ways
        }:
            ways.update(further)
        for path, way in sorted(ways.items()):
            room = room_of(path)
            if room is None or not path.endswith(".cc") or (not batches[room] and len(way) == 1):
                continue
            reads = next((reads for paths, reads in batches[room] if path.startswith(paths)), [])
            if library not in reads:
                problems.append(
                    f"{path}:1: includes {' -> '.join(way)}; keep the library out of shared "
                    f"headers, or put this source into an add_batch with READS {library}"
                )
    return problems


def check_table():
    """Checks that every arrow of the table points to a room that is listed earlier."""
    problems = []
    seen = set()
    for name, room in ROOMS.items():
        for used in room.may_use:
            if used not in seen:
                problems.append(f"tools/check_layers.py: {name} -> {used} points down or nowhere")
        seen.add(name)
    return problems


def check_tree(top):
    problems = check_table()
    includes = {}
    foreign_includes = {}
    for folder in SCANNED:
        for file in sorted((top / folder).rglob("*")):
            path = file.relative_to(top).as_posix()
            if file.suffix in (".h", ".cc"):
                text = file.read_text(encoding="utf-8")
                found = INCLUDE.findall(text)
                includes[path] = [own for _, own in found if own]
                foreign_includes[path] = [foreign for foreign, _ in found if foreign]
                problems += check_source(path, text, top)
            elif file.name == "CMakeLists.txt":
                problems += check_build_list(path, file.read_text(encoding="utf-8"))
            elif file.suffix in (".hpp", ".cpp", ".cxx", ".hh", ".c"):
                problems.append(f"{path}:1: source files end in .h and .cc")
    problems += check_heavy_libraries(includes, foreign_includes, top)
    problems += sub_rooms.check(includes, SUB_ROOMS, {room.folder for room in ROOMS.values()})
    return len(includes), problems


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--top", type=pathlib.Path, default=TOP, help="the tree to check")
    count, problems = check_tree(parser.parse_args().top)
    for problem in problems:
        print(problem)
    print(f"layers: {count} files, {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
