"""What docs/coap.md gives to paste works as printed, but for the addresses."""

import re
import unittest

from coap_nodes import CoapTest
from kit import programs
from kit.broker import TOP
from kit.http_door import SMALL_STORE


class Manual(CoapTest):
    def paste(self, line):
        line, count = re.subn(r"(coaps?)://localhost/", lambda url: f"{url[1]}://127.0.0.1:{self.broker.ports_of(url[1])[0]}/", line)
        self.assertEqual(count, 1, line)
        client = programs.shell(line)
        self.addCleanup(client.kill)
        return client

    def test_the_lines_publish_read_observe_and_log_in(self):
        page = (TOP / "docs" / "coap.md").read_text(encoding="utf-8")
        listeners = re.sub(r'bind = ".*"', 'bind = "127.0.0.1:0"', re.search(r"(?s)```toml\n(.*?)```", page)[1])
        self.broker = self.make_broker(config=SMALL_STORE + listeners, flags=["--allow-anonymous"])
        self.broker.write("keys", re.search(r"`(lamp:\w+)`", page)[1])
        self.broker.start()
        put, read, observe, with_key = re.findall(r"(?m)^coap-client.*", page)
        self.assertEqual(self.paste(put).end(), (0, []))
        self.assertEqual(self.paste(read).end(), (0, ["open"]))
        observer = self.paste(observe)
        observer.wait_for_line("open")
        self.publish("home/door", b"shut")
        observer.wait_for_line("shut")
        subscriber = self.subscriber("lamp/state")
        self.assertEqual(self.paste(with_key).end(), (0, []))
        self.assertEqual(subscriber.receive_message().payload, b"on")


if __name__ == "__main__":
    unittest.main()
