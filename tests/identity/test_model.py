"""Three real nodes agree with the model of the rules, with real tokens, on every path of every protocol.

The program model_check_rights, beside the broker, prints the scenes and what must arrive in them.
GODWIT_TEST_SCENES sets their number.
"""

import functools
import json
import os
import pathlib
import random
import subprocess
import unittest

from identity.harness import IdentityTest, authenticator, listener
from identity.model_paths import PROTOCOLS
from identity.tokens import AUDIENCE, ISSUER, Signer
from kit.broker import program
from kit.seeds import SEED

SCENES = int(os.environ.get("GODWIT_TEST_SCENES", "3"))
LETTERS = '[[queue]]\nclient_id = "nobody"\ndead_letters = true\n'  # The model has them in use.


def sample(first):
    model = pathlib.Path(program()).with_name("model_check_rights")
    return [json.loads(line) for line in subprocess.check_output([model, "sample", str(first), str(SCENES)]).splitlines()]


class Model(IdentityTest):
    def setUp(self):
        self.signer, self.stored = Signer(), []
        fleet = authenticator("fleet", "jwt", key_file="key.pem", issuer=ISSUER, audience=AUDIENCE, roles_claim="roles",
                              attribute_claims=["site", "zone"], allow_topic_characters=True)
        self.godwit = self.make_godwit(fleet + "".join(map(listener, ("ws", "http", "coap", "amqp"))) + LETTERS, nodes=3)
        self.signer.write_pem(self.godwit.folder / "key.pem")
        self.godwit.start()

    def use_rules(self, standing):
        for name in self.stored:
            self.godwit.ctl("rules", "remove", name)
        self.stored = [f"{at:02}" for at in range(len(standing["stored"]))]
        for name, line in zip(self.stored, standing["stored"]):
            self.godwit.ctl("rules", "set", name, " ".join(line))
        lines = standing["file"]
        self.godwit.access["rules_file"] = lines if lines is None else self.godwit.write("rules", "\n".join(map(" ".join, lines)))
        self.godwit.reload()

    def token(self, user, standing):
        acl = standing["rules"] and [{"permission": permission, "action": what.replace("any", "all"), "topic": topic}
                                     for permission, _, what, topic in standing["rules"]]
        return self.signer.token(user, roles=standing["roles"], acl=acl, **standing["attributes"])

    def wait_until_absent(self, name):
        """A gateway answers before the shard knows that its client has left."""
        def states():
            sessions = json.loads(self.godwit.ctl("sessions", "list", "--search", name, "--json"))["items"]
            return {one["connected"] for one in sessions}

        self.godwit.wait(lambda: states() == {False}, f"the absence of {name}")

    def test_every_path_of_every_protocol_agrees_with_the_model(self):
        chance, ports_of = random.Random(SEED), functools.cache(self.godwit.ports_of)

        def port(kind):
            return ports_of(kind, chance.choice(self.godwit.nodes))[0]

        all_scenes = sample(chance.randrange(1, 10**9))
        self.assertEqual(len(all_scenes), SCENES)
        for scenes in all_scenes:
            user, (first, _, later) = scenes["mqtt"]["user"], scenes["mqtt"]["standings"]
            self.use_rules(first)
            tokens = self.signer.token("witness"), self.token(user, first), self.token(user, later)
            for protocol in PROTOCOLS:
                for path in protocol.PATHS:
                    with (self.subTest(f"{protocol.__name__} {path}", scene=scenes["mqtt"]["seed"]),
                          protocol(scenes, path, port, tokens, self.wait_until_absent) as one):
                        self.assertEqual(getattr(one, path)(), one.case["arriving"] or None, one.scene)


if __name__ == "__main__":
    unittest.main()
