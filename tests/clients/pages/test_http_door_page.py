"""The door's page works in Chromium, and other pages get only what `origins` allows."""

import http.server
import threading
import unittest

from kit.broker import run, table
from kit.http_door import BINARY, SMALL_STORE, DoorTest
from kit.proxies import Nginx
from kit.reserved_ports import reserve_ports
from kit.tls_broker import TlsTest, listener
from page import WithPage

MARKUP = "<b>bold</b><script>document.title = 'ran'</script>"
FETCH = "(url, options) => fetch(url, options).then((answer) => answer.status, () => 'blocked')"
SUBMIT = """(action) => {
  document.body.innerHTML = `<iframe name=out></iframe><form method=post target=out action="${action}"><input name=a>`;
  document.forms[0].submit();
}"""


class EmptyPage(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n<!doctype html><body>")


class DoorPage(WithPage, DoorTest, TlsTest):
    def address(self, path="/", scheme="http"):
        return f"{scheme}://127.0.0.1:{self.broker.ports_of(f'{scheme}_door')[0]}{path}"

    def visit(self, url):
        self.page.open(url)
        self.addCleanup(self._close_page)
        return self.page

    def other_origin(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), EmptyPage))
        threading.Thread(target=server.serve_forever, args=(0.02,)).start()
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def expect_fault(self, text):
        """Waits for a complaint of the browser, which then does not fail the test."""
        self.page.wait(lambda: self.page.count("html") and text in str(self.page.faults), text)
        self.page.faults = [one for one in self.page.faults if text not in str(one)]

    def test_it_shows_publishes_sets_and_forgets(self):
        self.start_door()
        door = self.door()
        door.topic("PUT", "home/door", b"open").expect(200)
        page = self.visit(self.address())
        page.expect("home/door retained", "open", within="#topics")
        door.publish("home/kitchen", b'{"celsius": 21.4}', b'{"celsius": 21.5}')
        page.click("Publish")
        page.expect("21.4", "21.5", "demo/hello", within="#live")
        page.expect_no("21.4", within="#topics")
        self.inspect("door")
        door.topic("GET", "demo/hello").expect(404)

        page.fill("Topic", "a/../b ?%")
        page.click("Set")
        page.expect("a/../b ?% retained", within="#topics")
        self.assertEqual(door.topic("GET", "a/../b ?%").body, b"hello")
        page.click("home/door")
        page.click("Forget")
        page.expect_no("home/door", within="#topics")
        door.topic("GET", "home/door").expect(404)
        page.fill("Filter", "a/#/b")
        page.press("Enter")
        page.expect("Cannot listen", "not valid", "0 received")

    def test_text_stays_text_and_rows_are_bounded(self):
        self.start_door()
        door, page = self.door(), self.visit(self.address())
        page.expect("Listening")
        door.publish(MARKUP + "x" * 500, MARKUP.encode(), "a\u202e\n\ndata: b".encode(), BINARY, "é".encode() * 200_000)
        page.expect("4 received", MARKUP, r"a\u{202E}\n\ndata: b", "base64", " " + "é" * 300 + "…")
        self.assertEqual(page.count("main b, main script"), 0)
        self.inspect("door-odd")
        page.click("Freeze")
        for number in range(400):
            door.publish(f"many/{number}", b"x")
        page.until("() => seen.count === 404 && !draw_timer")
        self.assertEqual(page.count("#live li"), 4)
        page.click("Freeze")
        page.expect("404 received", "Narrow the filter")
        self.assertEqual((page.count("#topics li"), page.count("#live li")), (300, 100))

    def test_it_reconnects_and_marks_the_gap(self):
        (port,) = reserve_ports(1)
        self.broker = self.start_open_broker(config=SMALL_STORE + table("listener.http", bind=f"127.0.0.1:{port}"))
        self.door().topic("PUT", "stale", b"x").expect(200)
        page = self.visit(self.address())
        page.expect("stale", within="#topics")
        self.assertEqual(self.broker.stop(), 0)
        page.expect("Reconnecting")
        page.click("Publish")
        page.expect("does not answer")
        self.broker.restart()
        self.door().topic("DELETE", "stale").expect(204)
        page.expect("after a gap", "may be missing")
        page.expect_no("stale", within="#topics")
        page.click("Publish")
        page.expect("demo/hello", within="#live")

    def test_a_password_and_a_token_sign_in_over_https(self):
        access = table("access", password_file="passwords", rules_file="rules")
        self.broker = self.make_broker(config=access + SMALL_STORE + listener(self.server, "https"))
        self.broker.write("rules", "allow authenticated any %u/#\n")
        run("passwd", "passwords", "ann", "--stdin", input_text="s€cret\n", cwd=self.broker.folder)
        token = run("passwd", "passwords", "demo", "--token", cwd=self.broker.folder).stdout.strip()
        self.broker.start()
        page = self.visit("about:blank")
        page.command("Security.setIgnoreCertificateErrors", ignore=True)  # The test has made the CA.
        page.load(self.address(scheme="https"))
        page.fill("User", "ann")
        page.fill("Password", "wrong")
        page.press("Enter")
        page.expect("missing or wrong")
        self.inspect("door-login")
        page.fill("Password", "s€cret")
        page.press("Enter")
        page.click("Publish")
        page.expect("rules do not allow", within="#outcome")
        self.hear_own_message("ann")
        page.click("Sign out")
        page.fill("Token", token)
        self.assertEqual(page.count("li"), 0)
        page.press("Enter")
        self.hear_own_message("demo")

    def hear_own_message(self, user):
        self.page.fill("Filter", f"{user}/+")
        self.page.press("Enter")
        self.page.expect(f"Listening to {user}/+")
        self.page.fill("Topic", f"{user}/note")
        self.page.press("Enter")
        self.page.expect(f"{user}/note", within="#live")

    def test_only_an_allowed_origin_gets_in(self):
        allowed, foreign = self.other_origin(), self.other_origin()
        self.start_door(origins=allowed)
        topic, events = self.address("/v1/topics/t"), self.address("/v1/events?filter=t")
        put = {"method": "PUT", "body": "1", "headers": {"Content-Type": "application/json"}}
        page = self.visit(foreign)
        self.assertEqual(page.run(FETCH, topic, put), "blocked")
        self.expect_fault("CORS")
        page.run(FETCH, f"{topic}?retain=true", {"method": "POST", "body": "x", "mode": "no-cors"})
        page.run(FETCH, events, {"mode": "no-cors"})
        page.run(SUBMIT, f"{topic}?retain=true")
        page.wait(lambda: self.broker.metric("godwit_door_refused_total", reason="foreign_origin") == 4, "4 refusals")
        self.door().topic("GET", "t").expect(404)

        page.load(allowed)
        self.assertEqual([page.run(FETCH, topic, options) for options in (put, {})], [200, 200])
        page.run("(url) => { new EventSource(url).onmessage = (event) => document.body.append(event.data); }", events)
        page.expect('"payload":"1"')
        traced = {"method": "POST", "body": "2", "headers": {"traceparent": "00-1-2-01"}}
        self.assertEqual(page.run(FETCH, topic, traced), 200)
        self.assertEqual(page.run("(url) => fetch(url, {method: 'POST', body: 'x'.repeat(5e6)}).then((one) => one.status)",
                                  topic), 413)

    def test_an_event_source_outlasts_a_node_that_cannot_serve(self):
        (port,) = reserve_ports(1)
        door = SMALL_STORE + table("listener.http", bind=f"127.0.0.1:{port}")
        self.broker = self.start_open_broker(config=table("mqtt", server_reference="elsewhere.example") + door)
        page = self.visit(self.address("/v1/openapi"))
        page.run("""() => {
          const source = new EventSource('/v1/events?filter=t');
          for (const name of ['message', 'end']) source.addEventListener(name, (event) => document.body.append(event.data));
        }""")
        page.expect('"error":"unavailable"')
        self.assertEqual(self.broker.stop(), 0)
        self.broker.configure(door)
        self.broker.restart()
        self.door().topic("PUT", "t", b"back").expect(200)
        page.expect('"payload":"back"')

    def test_it_works_behind_nginx_below_a_path(self):
        self.start_door()
        proxy = self.enterContext(Nginx({"door": self.broker.ports_of("http_door")}))
        page = self.visit(proxy.url("door") + "/")
        page.expect("Listening")
        page.fill("Topic", "a//b/../c")
        page.click("Set")
        page.expect("a//b/../c retained", within="#topics")

    def test_a_retained_page_does_not_run(self):
        self.start_door()
        self.door().topic("PUT", "t", MARKUP.encode(), {"Content-Type": "text/html"}).expect(200)
        page = self.visit(self.address("/v1/topics/t"))
        self.expect_fault("sandboxed")
        self.assertEqual(page.run("() => [document.title, origin, document.scripts.length]"), ["", "null", 1])


if __name__ == "__main__":
    unittest.main()
