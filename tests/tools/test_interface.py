"""The log events match tests/data/interface, the lists keep what was released, and a report says what to do.

tests/clients/compatibility/test_interface.py asks the program for everything else that scripts rely on.
"""

import pathlib
import tarfile
import tempfile
import unittest

import interface
from interface import ADD_EVENTS, LISTS, LOG_EVENTS, Difference
from kit.released import FIRST_RELEASE, VERSIONS


class LogEvents(unittest.TestCase):
    def test_are_what_was_promised(self):
        text = Difference(LOG_EVENTS, interface.log_events()).text(ADD_EVENTS)
        if text:
            self.fail(text)

    def test_are_found_with_their_fields(self):
        code = """
            needs_.log.client_event(LogLevel::kInfo, "refused",
                                    {{"peer", peer.empty() ? name(")") : peer}, {"why", why}});
            log_->error("stopped");  other({"no", field});
            log_(needs.log.with("thread", number));
            emit(fmt::format("event=lost count={} of={}", lost, all));
        """
        fields = ["refused peer", "refused why", "lost count", "lost of", "* thread"]
        self.assertEqual(set(interface.events_of(code)), {"refused", "stopped", "lost", *fields})

    def test_have_literal_names(self):
        with self.assertRaisesRegex(ValueError, "no literal"):
            list(interface.events_of('log.warn(is_late ? "late" : "early");'))


class Releases(unittest.TestCase):
    def test_have_their_lists_archived(self):
        """The first release had no lists."""
        self.assertEqual({path.name for path in LISTS.glob("released/*.tar.xz")},
                         {f"{commit}.tar.xz" for commit in VERSIONS if commit != FIRST_RELEASE})

    def test_have_no_line_that_the_lists_lack(self):
        if broken := interface.broken_promises():
            self.fail("\n".join([interface.PROMISE, *broken]))


class Lists(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.file = self.folder / "things.txt"
        self.file.write_text("a: default 1\nb\n", encoding="utf-8")

    def difference(self, *said):
        return Difference("things", set(said), self.folder)

    def test_say_nothing_if_nothing_differs(self):
        self.assertEqual(self.difference("a: default 1", "b").text("add"), "")

    def test_grow_by_a_command_that_is_told(self):
        grown = self.difference("a: default 1", "aa", "b")
        self.assertIn("`add` adds it:\n  + aa", grown.text("add"))
        self.assertEqual(grown.add(), "")
        self.assertEqual(self.file.read_text(encoding="utf-8"), "a: default 1\naa\nb\n")

    def test_keep_what_was_promised(self):
        for said, gone in ((["a: default 2", "b"], "a: default 1"), (["a: default 1"], "b")):
            with self.subTest(gone):
                changed = self.difference(*said)
                self.assertIn("These were promised", changed.text("add"))
                self.assertIn(f"  - {gone}", changed.text("add"))
                self.assertIn(f"  - {gone}", changed.add())
                self.assertEqual(self.file.read_text(encoding="utf-8"), "a: default 1\nb\n")

    def test_lose_a_released_line_only_to_a_wider_one(self):
        released = self.folder / "released"
        released.mkdir()
        with tarfile.open(released / "abc.tar.xz", "w:xz") as tar:
            tar.add(self.file, self.file.name)
        lost = ["abc.tar.xz, things.txt: b"]
        for now, widened, broken in (("b\nc", "", []), ("", "", lost), ("b or c", "", lost),
                                     ("b or c", 'things.b = "b or c"', []), ("", 'things.b = "b or c"', lost)):
            with self.subTest(now=now, widened=widened):
                self.file.write_text(f"a: default 1\n{now}\n", encoding="utf-8")
                (released / "widened.toml").write_text(widened, encoding="utf-8")
                self.assertEqual(interface.broken_promises(self.folder), broken)
        self.file.unlink()
        self.assertEqual(len(interface.broken_promises(self.folder)), 2)

    def test_are_sorted(self):
        self.file.write_text("b\na: default 1\n", encoding="utf-8")
        self.assertIn("Not sorted", self.difference("a: default 1", "b").text("add"))
        for path in LISTS.glob("*.txt"):
            lines = path.read_text(encoding="utf-8").splitlines()
            self.assertEqual(lines, sorted(set(lines)), path)


if __name__ == "__main__":
    unittest.main()
