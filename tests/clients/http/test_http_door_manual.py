"""What README.md and docs/http.md give to paste works as printed."""

import re
import unittest

from kit import programs
from kit.broker import TOP
from kit.http_door import DoorTest


class Manual(DoorTest):
    def pasted(self, page, pattern):
        """Starts a broker, and returns the matching parts of the page with its address."""
        self.start_door()
        address = f"127.0.0.1:{self.broker.ports_of('http_door')[0]}"
        parts = re.findall(pattern, (TOP / page).read_text(encoding="utf-8"))
        self.assertTrue(all("localhost:8080" in part for part in parts))
        return [part.replace("localhost:8080", address) for part in parts]

    def test_three_lines_publish_read_and_listen(self):
        for page in ("README.md", "docs/http.md"):
            with self.subTest(page):
                publish, read, listen = (f"{line} -sS --noproxy '*'" for line in self.pasted(page, r"(?m)^curl .*"))
                self.assertEqual(programs.shell(publish).end(), (0, ['{"acknowledged":true}']))
                self.assertEqual(programs.shell(read).end(), (0, ["open"]))
                listener = programs.shell(listen)
                self.addCleanup(listener.kill)
                listener.wait_for_line("id: 1")
                self.door().publish("home/bell", b"rings")
                listener.wait_for_line('data: {"topic":"home/bell","qos":0,"retain":false,"payload":"rings"}')

    def test_the_consumer_prints_and_acknowledges(self):
        (source,) = self.pasted("docs/http.md", r"(?s)```python\n(.*?)```")
        self.door().topic("PUT", "home/door", b"open").expect(200)
        consumer = programs.python(source)
        self.addCleanup(consumer.kill)
        consumer.wait_for_line("home/door open")
        self.door().publish("home/door", b"shut")
        consumer.wait_for_line("home/door shut")
        self.wait_for_requests("fetch", 3)
        self.assertEqual(self.door().fetch("archive", "home/#")["messages"], [])


if __name__ == "__main__":
    unittest.main()
