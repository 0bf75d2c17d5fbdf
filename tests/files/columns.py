"""The columns of the table: each option that names a file, for each kind of connector and authenticator."""

import dataclasses
import functools
import pathlib

from connectors.harness import connector
from files import forms
from files.samples import USERS, samples
from identity.harness import authenticator
from identity.tokens import AUDIENCE
from kit.broker import table
from kit.reserved_ports import HOST, reserve_ports

CA = {"ca_file": ("ca", forms.AUTHORITIES)}
SERVER = {"certificate_file": ("certificate", forms.CERTIFICATE), "key_file": ("key", forms.SERVER_KEY)}
CONNECTOR = CA | SERVER | {"key_file": ("key", forms.CLIENT_KEY), "password_file": ("secret", forms.PASSWORD_OR_NONE)}
LOGIN = CA | {"certificate_file": SERVER["certificate_file"], "certificate_key_file": CONNECTOR["key_file"]}
LISTENER = SERVER | {"client_ca_file": CA["ca_file"], "crl_file": ("crl", forms.PEM), "psk_file": ("shared-keys", forms.SHARED_KEYS)}

# A section and a kind have options, and an option has a content and its verdicts.
COLUMNS = {
    ("access", ""): {"password_file": ("passwords", forms.PASSWORDS), "rules_file": ("rules", forms.LIST)},
    ("http", ""): SERVER | {"tokens_file": ("tokens", forms.LIST), "backup_tokens_file": ("backup-tokens", forms.LIST)},
    ("cluster", ""): CA | SERVER,
    ("tracing", ""): CA,
    ("tls.certificate", ""): SERVER,
    **{(f"listener.{kind}", ""): LISTENER for kind in ("tls", "wss", "https", "amqps", "coaps")},
    **{("connector", kind): CONNECTOR for kind in ("mqtt", "postgresql", "kafka", "rabbitmq")},
    ("connector", "webhook"): CONNECTOR | {"password_file": ("secret", forms.PASSWORD), "token_file": ("secret", forms.ONE_WORD),
                                           "secret_file": ("secret", forms.SIGNING_KEY), "headers_file": ("headers", forms.HEADERS)},
    **{("connector", kind): {} for kind in ("local", "history")},
    ("authenticator", "jwt"): LOGIN | {"key_file": ("public-key", forms.PUBLIC_KEY), "secret_file": ("secret", forms.VERIFYING_KEY)},
    ("authenticator", "http"): LOGIN | {"token_file": ("secret", forms.ONE_LINE)},
    ("authenticator", "postgresql"): LOGIN | {"password_file": ("secret", forms.ONE_LINE)},
}
# A table has a good file in each of these beside its odd one.
COMPANIONS = ("ca_file", "certificate_file", "key_file", "certificate_key_file", "client_ca_file", "password_file")


@functools.cache
def closed_port():
    return reserve_ports(1)[0]


@dataclasses.dataclass
class Cell:
    section: str
    kind: str
    option: str
    form: str
    verdict: forms.Verdict
    path: pathlib.Path

    def __str__(self):
        return f"{self.section}.{self.option} {self.kind} [{self.form}]"

    @property
    def name(self):
        """This names the connector, authenticator or issuer."""
        return "n" + self.path.name[1:]

    @property
    def tables_max(self):
        """A configuration may have so many tables of the section."""
        return {"connector": 45, "listener": 64, "tls": 64, "authenticator": 16}.get(self.section.partition(".")[0], 1)

    def table(self, port=None, neighbours=()):
        """Returns the table that names the file, and those of the neighbours. It dials the port, if it dials at all."""
        address, odd = f"{HOST}:{port or closed_port()}", {one.option: str(one.path) for one in (self, *neighbours)}
        files = {option: samples().good[content] for option, (content, _) in COLUMNS[self.section, self.kind].items()
                 if option in COMPANIONS} | odd
        if self.section == "connector":
            return self._connector(address, files)
        if self.section == "authenticator":
            return self._authenticator(address, files, odd)
        if self.section.startswith("listener."):
            options = odd if self.option == "psk_file" else files | {"client_certificates": "required"}
            return table(self.section, bind=f"{HOST}:0", **options)
        if self.section == "cluster":
            members = [f"{HOST}:{one}" for one in reserve_ports(3)]
            files |= {"id": "1f" * 16, "self": members[0], "members": " ".join(members)}
        if self.section == "tracing":
            files["endpoint"] = address
        return table(self.section, **files)

    def _connector(self, address, files):
        options = {"mqtt": {"url": f"mqtts://{address}"}, "webhook": {"url": f"https://{address}/{self.name}"},
                   "postgresql": {"url": f"postgresql://{address}/iot", "statement": "select $1", "parameters": ["id"]},
                   "kafka": {"servers": address, "topic": "t", "tls": True},
                   "rabbitmq": {"url": f"amqps://{address}"}}[self.kind] | files | {"user": USERS[0]}
        if self.option == "token_file":
            del options["user"], options["password_file"]
        return connector(self.name, self.kind, out=["out"], pause_seconds_max=60, **options)

    def _authenticator(self, address, files, odd):
        url = f"https://{address}/{self.name}"
        keys = files | {"jwks_url": url, "key_file": None} if self.option in LOGIN else odd
        return authenticator(self.name, self.kind, **{
            "jwt": keys | {"issuer": self.name, "audience": AUDIENCE}, "http": files | {"url": url},
            "postgresql": files | {"url": f"postgresql://{address}/iot", "query": "select $1", "requests_max": 1}}[self.kind])


def cells_of(section, kind=""):
    return [Cell(section, kind, option, form, verdict, samples().make(content, form))
            for option, (content, verdicts) in COLUMNS[section, kind].items() for form, verdict in verdicts.items()]
