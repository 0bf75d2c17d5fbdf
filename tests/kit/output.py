"""Collects the lines that a process prints, on a thread of its own, so that a test can wait for one."""

import threading


class Output:
    def __init__(self, stream):
        self._lines, self._has_ended = [], False
        self._news = threading.Condition()
        self._reader = threading.Thread(target=self._read, args=(stream,), daemon=True)
        self._reader.start()

    def _read(self, stream):
        for line in stream:
            with self._news:
                self._lines.append(line.rstrip("\n"))
                self._news.notify_all()
        with self._news:
            self._has_ended = True
            self._news.notify_all()

    def lines(self):
        with self._news:
            return list(self._lines)

    def wait_for(self, is_wanted, seconds):
        """Returns the first such line, or None if the stream or the time ends without one."""
        seen, found = 0, None

        def is_decided():
            nonlocal seen, found
            found = next(filter(is_wanted, self._lines[seen:]), None)
            seen = len(self._lines)
            return found is not None or self._has_ended

        with self._news:
            self._news.wait_for(is_decided, seconds)
        return found

    def join(self, seconds):
        self._reader.join(seconds)
