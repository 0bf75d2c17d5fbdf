"""Leaves grants, imported users and rules with roles in a golden store, and mints the tokens of its clients."""

from typing import Any

from jwcrypto import jwk

from golden_nodes import GoldenNodes
from golden_steering import KEPT
from identity.tokens import AUDIENCE, ISSUER, Signer
from kit import mqtt_packets as mqtt
from kit.raw_client import RawClient

SECRET_FILE, SECRET = "fleet.secret", "the tokens of golden stores are signed with this"
YEAR_2200 = 7_258_118_400
AUTHENTICATOR = f"""
[[authenticator]]
name = "fleet"
kind = "jwt"
secret_file = "{SECRET_FILE}"
issuer = "{ISSUER}"
audience = "{AUDIENCE}"
roles_claim = "roles"
attribute_claims = ["site"]
expiry_spread_seconds = 0
"""
RULES = {
    "40-wills": "allow role sensor publish gone/%{site}/%u",
    "41-other-wills": "deny authenticated publish gone/#",
    "50-secrets": "deny role sensor subscribe sites/%{site}/secret",
}
ACL = [{"permission": "deny", "action": "subscribe", "topic": "sites/+/${username}"},
       {"permission": "allow", "action": "all", "topic": "sites/#"}]
USERS = "ada:$2b$04$2/EjKQFr4jJ.TqDeYxKK9uDRt7Stvs2A39oeQt1J8iNdGU2qqzlJO\ndrawn\n"
DRAWN = "drawn:6f1d0c8a52b7e39441aa07d5c3f86e2b9d1470e8b65c23fa08d97e41c5b2a360\n"


def token_login(user: str, **claims: Any) -> dict[str, Any]:
    """Returns the settings of a CONNECT with a token."""
    token = Signer("HS256", key=jwk.JWK.from_password(SECRET)).token(user, exp=YEAR_2200, **claims)
    return {"user_name": user, "password": token.encode()}


def store_identities(nodes: GoldenNodes) -> None:
    users, secrets = nodes.folder.parent / "users", nodes.folder.parent / "secrets"
    users.write_text(USERS, encoding="ascii")
    secrets.write_text(DRAWN, encoding="ascii")
    nodes.ctl("users", "import", str(users), "--secrets", str(secrets))
    for name, rule in RULES.items():
        nodes.ctl("rules", "set", name, rule)
    nodes.ctl("bans", "add", "certificate", "12345678:1001")
    with RawClient(nodes.ports[-1]) as client:
        client.connect("pump", **KEPT, **token_login("pump", roles=["sensor"], site="oslo", acl=ACL))
        client.subscribe("sites/#", qos=1)
        client.disconnect()
    with RawClient(nodes.ports[0]) as client:
        client.connect("watcher", **KEPT)
        client.subscribe("gone/#", qos=2)
        client.disconnect()


def sensor_with_a_will(port: int, name: str, delay_seconds: int) -> RawClient:
    """Connects a client whose will only its grant allows."""
    client = RawClient(port)
    will = mqtt.Will(f"gone/oslo/{name}", b"gone", qos=2, properties={"will_delay_interval": delay_seconds})
    client.connect(name, will=will, **KEPT, **token_login(name, roles=["sensor"], site="oslo"))
    return client
