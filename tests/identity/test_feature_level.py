"""What version 0.3.0 cannot read stays out of its store until the feature level is raised."""

import unittest

from identity.shared_node import ALLOWED, DENIED, GATEWAYS, KEYS, SIGNER, SharedNodeTest, entry, jwt
from identity.user_lists import django_hash
from kit.broker import program, run
from kit.members import KEPT
from kit.released import THIRD_RELEASE, release_in

ROLES = [f"r{number}" for number in range(33)]
EXTENDED = [{"roles": ROLES}, {"acl": [entry("allow", "all", ROLES)]}, {"acl": [entry("allow", "all", "eq t/#")]},
            {"acl": [entry("allow", "all", "t", qos=[1])]}, {"acl": [entry("deny", "publish", "t", retain=True)]},
            {"acl": [entry("allow", "all", [one + "/x" + "x" * 300 for one in ROLES[:30]])]}]
RULES = "deny everyone publish open/%c\nallow everyone publish open/#\nallow everyone publish own/%c\nallow anonymous any #\n"


class StoreOfLevelThree(SharedNodeTest):
    def setUp(self):
        self.release = release_in(THIRD_RELEASE, self.make_folder())
        self.godwit = self.make_godwit(GATEWAYS + jwt(roles_claim="roles", client_id="user"), files=KEYS, users={}, rules=RULES,
                                       anonymous=True)
        self.program_at = self.godwit.nodes[0].command.index(program())
        self.change_to(self.release)
        self.change_to(program())

    def change_to(self, path):
        self.godwit.stop()
        self.godwit.nodes[0].command[self.program_at] = str(path)
        self.godwit.start()

    def test_each_feature_is_refused_until_the_level_rises(self):
        godwit = self.godwit
        commands = [("rules", "set", "wide", "deny everyone filter #"),
                    ("users", "import", godwit.write("django", f"ann:{django_hash('secret', 10)}\n")),
                    ("users", "import", godwit.write("costly", f"bob:$pbkdf2-sha256$1000001$${'ab' * 32}\n"))]
        for claims in EXTENDED:
            self.assert_refused(godwit, None, SIGNER.token(**claims), "fleet", "raise-level", client_id="thing1")
        for words in commands:
            self.assertRaisesRegex(AssertionError, "feature level 4", godwit.ctl, *words)
        self.assert_publish(DENIED, SIGNER.token(), "open/thing1")
        run("cluster", "raise-level", "--directory", str(godwit.nodes[0].folder)).check_returncode()
        for claims in EXTENDED:
            self.login(godwit, None, SIGNER.token(**claims), client_id="thing1")
        self.assert_publish(ALLOWED, SIGNER.token(), "own/thing1")
        for words in commands:
            godwit.ctl(*words)
        self.login(godwit, "ann", "secret")
        self.assert_filters(self.login(godwit), ["a/#"], ["#"])

    def test_the_release_reads_a_grant_that_needs_no_rise(self):
        token = SIGNER.token(roles=ROLES[:32], acl=[entry("allow", "all", ["t/1", "eq t/2"], qos=[0, 1, 2], retain="all")])
        client = self.login(self.godwit, None, token, client_id="thing1", **KEPT)
        self.assert_filters(client, ["t/#"], [])
        client.disconnect()
        self.change_to(self.release)
        self.assert_rights(self.login(self.godwit), ["t/2"], [])
        client = self.login(self.godwit, None, SIGNER.token(acl=[entry("allow", "all", "t/2")]), client_id="thing1", **KEPT)
        self.assertEqual(client.receive_message().topic, "t/2")


if __name__ == "__main__":
    unittest.main()
