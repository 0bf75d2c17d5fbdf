"""Loads bench.toml into data classes."""

import dataclasses
import pathlib
import tomllib


@dataclasses.dataclass(frozen=True)
class Depth:
    """The duration and number of the measurements."""

    name: str
    repetitions: int
    seconds: float
    warmup: float
    paced_seconds: float
    brokers: list
    idle_connections: int
    subscriptions: list
    wild: list
    retained: int
    rest_seconds: float
    offline: list
    kept: int
    deaths: int
    storm_clients: int
    large_publishers: int
    connects: int
    handshakes: int
    syscall_messages: list


@dataclasses.dataclass(frozen=True)
class Variant:
    """The additions that a variant makes to a broker's usual configuration."""

    arguments: list = dataclasses.field(default_factory=list)
    files: dict = dataclasses.field(default_factory=dict)
    is_cluster: bool = False  # If true, three nodes start as with `./dev cluster`.


@dataclasses.dataclass(frozen=True)
class BrokerSpec:
    """The command and files that start one broker."""

    name: str
    command: list
    judged: bool
    version: list = dataclasses.field(default_factory=list)
    lacks: list = dataclasses.field(default_factory=list)
    files: dict = dataclasses.field(default_factory=dict)
    note: str = ""
    stopped_status: int = 0  # The broker's exit status after SIGTERM.
    variants: dict = dataclasses.field(default_factory=dict)
    is_cluster: bool = False

    def configured(self, variant: str):
        """Returns the spec with a variant applied, or None if this broker has no such variant."""
        if not variant:
            return self
        if variant not in self.variants:
            return None
        change = self.variants[variant]
        return dataclasses.replace(self, command=[*self.command, *change.arguments],
                                   files={**self.files, **change.files},
                                   is_cluster=change.is_cluster)

    def with_settings(self, settings: dict):
        """Returns the spec with these Godwit options. Other brokers stay unchanged."""
        if self.command[0] != "@GODWIT@" or not settings:
            return self
        words = [word for name, value in settings.items() for word in ("--set", f"{name}={value}")]
        return dataclasses.replace(self, command=[*self.command, *words])


@dataclasses.dataclass(frozen=True)
class Target:
    """A figure that Godwit is to reach, see bench.toml."""

    scenario: str
    at_most: float
    of: dict = dataclasses.field(default_factory=dict)
    field: str = "key"
    unit: str = ""  # The unit of `field`; `key` has the unit of the scenario.
    size: int | None = None


@dataclasses.dataclass(frozen=True)
class Settings:
    depths: dict
    brokers: dict
    targets: list


def broker_spec(name: str, values: dict) -> BrokerSpec:
    variants = {each: Variant(**what) for each, what in values.get("variants", {}).items()}
    return BrokerSpec(name, **{**values, "variants": variants})


def load(path: pathlib.Path) -> Settings:
    table = tomllib.loads(path.read_text())
    return Settings(
        depths={name: Depth(name, **values) for name, values in table["depth"].items()},
        brokers={name: broker_spec(name, values) for name, values in table["broker"].items()},
        targets=[Target(**values) for values in table["target"]],
    )


def shown_files(files: dict) -> list:
    return [line for name, text in files.items() for line in (f"# {name}", text.strip())]


def shown(depth: Depth, specs: list) -> str:
    """Returns the settings of one run as text: the depth and the brokers that took part."""
    lines = [f"[depth.{depth.name}]"]
    lines += [f"{name} = {value!r}" for name, value in dataclasses.asdict(depth).items()
              if name != "name"]
    for spec in specs:
        lines += ["", f"[broker.{spec.name}]", f"command = {spec.command!r}"]
        lines += shown_files(spec.files)
        for name, variant in spec.variants.items():
            lines += ["", f"[broker.{spec.name}.variants.{name}]",
                      f"arguments = {variant.arguments!r}", *shown_files(variant.files)]
            lines += ["is_cluster = true"] if variant.is_cluster else []
    return "\n".join(lines)
