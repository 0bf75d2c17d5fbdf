"""One node for all tests of a class, and a publish to it over each protocol."""

from identity.harness import BAD_CREDENTIALS, NOT_AUTHORIZED, IdentityTest, authenticator, listener
from identity.tokens import AUDIENCE, ISSUER, Signer, jwks
from kit import coap
from kit.amqp import AmqpClient, Ended
from kit.http_door import DoorClient, login

GATEWAYS = "".join(listener(kind) for kind in ("http", "coap", "amqp"))
PROTOCOLS = ("mqtt", "http", "coap", "amqp")
SIGNER = Signer()
KEYS = {"keys": jwks(SIGNER).decode()}
ALLOWED, DENIED, NO_LOGIN = "allowed", "denied", "no login"


def jwt(name="fleet", **options):
    """Returns an authenticator for the tokens of SIGNER. It needs the files KEYS."""
    return authenticator(name, "jwt", **{"issuer": ISSUER, "audience": AUDIENCE, "key_file": "keys"} | options)


def entry(permission, action, topic, **conditions):
    """Returns an entry of an `acl`. A list becomes its `topics`."""
    return {"permission": permission, "action": action, "topics" if isinstance(topic, list) else "topic": topic} | conditions


class SharedNodeTest(IdentityTest):
    """`setUpClass` starts `godwit` through `owner()`. The log keeps only 50 refusals of the whole class."""

    @classmethod
    def owner(cls):
        """Returns a test whose nodes and folders end with the class."""
        owner = IdentityTest()
        owner.addCleanup = cls.addClassCleanup
        return owner

    def by_mqtt(self, user, password, topic, retain=False):
        client = self.attempt(self.godwit, user, password, client_id=user)
        reason = client.connack.reason or client.publish(topic, b"x", qos=1, retain=retain)
        return {0: ALLOWED, 0x10: ALLOWED, NOT_AUTHORIZED: DENIED, BAD_CREDENTIALS: NO_LOGIN}.get(reason, reason)

    def by_http(self, user, password, topic, retain=False):
        with DoorClient(self.godwit.ports_of("http_door")[0], login(user, password)) as door:
            status = door.topic("POST", topic, b"x", retain=str(retain).lower()).status
        return {200: ALLOWED, 403: DENIED, 401: NO_LOGIN}.get(status, status)

    def by_coap(self, user, password, topic, retain=False):
        with coap.Device(self.godwit.ports_of("coap")[0]) as device:
            answer = device.upload(coap.POST, f"/login?user={user}", password.encode())
            if answer.code == "2.04":
                answer = device.request(coap.PUT if retain else coap.POST, f"/ps/{topic}?login={answer.payload.decode()}", b"x")
        return {"2.04": ALLOWED, "4.03": DENIED, "4.01": NO_LOGIN}.get(answer.code, answer.code)

    def by_amqp(self, user, password, topic):
        try:
            with AmqpClient(self.godwit.ports_of("amqp")[0], (user, password)) as client:
                outcome = client.sender().send(b"x", address=topic)
        except Ended as ended:
            return NO_LOGIN if ended.name == "amqp:unauthorized-access" else str(ended)
        return {"accepted": ALLOWED, "rejected amqp:unauthorized-access": DENIED}.get(outcome, outcome)

    def assert_publish(self, expected, password, topic="t", user="thing1", over=PROTOCOLS, **settings):
        self.assertEqual({one: getattr(self, f"by_{one}")(user, password, topic, **settings) for one in over},
                         dict.fromkeys(over, expected), topic)

    def assert_rights(self, client, allowed, denied, qos=1, retain=False):
        self.assertEqual([one for one in allowed + denied if client.publish(one, qos=qos, retain=retain) >= 0x80], denied)

    def assert_filters(self, client, allowed, denied, qos=1):
        self.assertEqual([one for one in allowed + denied if client.subscribe(one, qos=qos) != [qos]], denied)
