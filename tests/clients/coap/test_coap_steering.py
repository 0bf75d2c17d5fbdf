"""Rules, bans, limits and the operator's tools treat a CoAP device as they treat an MQTT client."""

import json
import re
import unittest

from coap_nodes import PSK_LISTENER, CoapTest, halted
from kit.broker import table, wait_until
from kit.coap import DELETE, GET, POST, PUT

LIST = "/.well-known/core?rt=core.ps.data"


def codes(device, target):
    """Returns the codes of all five uses of a topic."""
    responses = [device.request(method, target, b"x") for method in (POST, PUT)]
    responses += [device.request(GET, target), device.request(DELETE, target), device.request(GET, target, observe=0)]
    return {response.code for response in responses}


def links(device, target):
    text = device.download(target, device.request(GET, target).expect("2.05")).decode()
    return sorted(re.findall("<(.*?)>", text))


class Access(CoapTest):
    def test_a_node_without_anonymous_clients_refuses_plain_coap(self):
        self.start_coap(PSK_LISTENER, allow_anonymous=False)
        self.assertEqual(codes(self.device(), "/ps/t"), {"4.01"})

    def test_rules_apply_and_a_name_gives_no_rights(self):
        self.start_coap(rules="allow everyone any open/#\nallow user lamp any #\nallow client lamp any #\n"
                              "allow everyone any own/%c\n")
        self.assertEqual(codes(self.device(), "/ps/open/t"), {"2.02", "2.04", "2.05"})
        self.assertEqual(codes(self.device(), "/ps/own/lamp?client=lamp"), {"4.03"})

    def test_new_rules_meet_a_device_that_observes(self):
        self.start_coap(rules="allow everyone any #\n")
        device = self.device()
        device.observe("/ps/t?client=lamp")
        self.broker.write("rules", "allow everyone publish t\n")
        self.assertTrue(self.broker.reload())
        wait_until(lambda: device.request(POST, "/ps/u?client=lamp").code == "4.03", "the new rules")
        self.publish("t", b"secret")
        wait_until(lambda: self.broker.metric("godwit_messages_dropped_total", reason="not_authorized"), "the drop")
        self.assertEqual(device.until_pong(), [])

    def test_discovery_lists_what_the_device_may_read(self):
        self.start_coap(rules="allow everyone publish #\ndeny everyone subscribe a/secret\n"
                              "allow everyone subscribe a/#\nallow everyone subscribe b/#\n")
        device, many = self.device(), [f"/ps/b/{number:040}" for number in range(30)]
        for path in ("/ps/a/1", "/ps/a/x>, y", "/ps/a/secret", "/ps/c", *many):
            device.request(PUT, path, b"x").expect("2.04")
        self.assertEqual(device.request(GET, "/.well-known/core").number("format"), 40)
        self.assertEqual(links(device, "/.well-known/core"), ["/ps"])
        self.assertEqual(links(device, LIST + "&href=/ps/a/*"), ["/ps/a/1", "/ps/a/x%3e%2c%20y"])
        self.assertEqual(links(device, LIST), ["/ps/a/1", "/ps/a/x%3e%2c%20y", *many])

    def test_a_ban_of_a_client_id_meets_all_requests_of_that_device(self):
        self.start_coap()
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="$coap//lamp")
        self.assertEqual(codes(self.device(), "/ps/t?client=lamp"), {"4.03"})

    def test_a_ban_ends_an_observation_and_refuses_requests(self):
        self.start_coap()
        banned, other = self.device(source="127.0.0.2"), self.device()
        for device in (other, banned):
            device.request(POST, "/ps/t").expect("2.04")
        token = banned.observe("/ps/t").token
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="address", name="127.0.0.2")
        last = banned.notification()
        self.assertEqual((last.code, last.token, last.option("observe")), ("4.03", token, None))
        self.assertEqual(codes(banned, "/ps/t"), {"4.03"})
        other.request(POST, "/ps/t").expect("2.04")
        self.admin.call("DELETE", "/bans/{kind}/{name}", kind="address", name="127.0.0.2")
        wait_until(lambda: banned.request(POST, "/ps/t").code == "2.04", "the end of the ban")


class Limits(CoapTest):
    def test_the_limits_of_messages_hold(self):
        self.start_coap(table("limits", maximum_packet_size=4096, topic_levels_max=4, retained_messages_max=4))
        device = self.device()
        device.upload(POST, "/ps/t", bytes(5000)).expect("4.13")
        device.request(POST, "/ps/a/b/c/d/e").expect("4.00")
        self.assertEqual({device.request(PUT, f"/ps/{number}", b"x").code for number in range(30)}, {"2.04", "4.29"})

    def test_a_device_beyond_the_limit_displaces_no_observer(self):
        self.start_coap(table("coap", devices_max=2))
        devices = [self.device(), self.device()]
        for device in devices:
            device.observe("/ps/t")
        self.device().request(GET, "/ps/t", observe=0).expect("5.03")
        self.publish("t", b"x")
        self.assertEqual([device.notification().payload for device in devices], [b"x"] * 2)

    def test_a_full_window_refuses_and_publishes_only_what_it_confirms(self):
        self.start_coap(table("limits", receive_maximum=2))
        device, subscriber = self.device(), self.subscriber("t")
        device.request(POST, "/ps/other").expect("2.04")
        with halted(self.broker):
            requests = [device.send(device.message(POST, "/ps/t", b"%d" % number)) for number in range(100)]
        found = {response.id: response.code for response in (device.receive() for _ in requests)}
        self.assertEqual(set(found.values()), {"2.04", "5.03"})
        confirmed = [request.payload for request in requests if found[request.id] == "2.04"]
        self.assertEqual([subscriber.receive_message().payload for _ in confirmed], confirmed)
        self.expect_no_more(subscriber)


class Tools(CoapTest):
    def test_events_and_lists_name_the_device(self):
        self.start_coap(table("mqtt", client_events=True), rules="allow everyone any #\nallow everyone subscribe $SYS/#\n")
        reader, device = self.subscriber("$SYS/clients/+/+"), self.device()
        device.observe("/ps/t?client=lamp")
        self.assertIn("$coap//lamp:t", self.admin.column("client_id", "/clients"))
        self.assertEqual(self.attempt(self.broker, "$coap//lamp:t")[1].reason, 0x85)
        self.admin.call("POST", "/clients/{client_id}/disconnect", client_id="$coap//lamp:t")
        self.assertIn(device.notification().code, ("4.03", "5.03"))
        events = (json.loads(message.payload) for message in iter(reader.receive_message, None))
        its = ((one["event"], one["address"]) for one in events if one["client_id"] == "$coap//lamp:t")
        for kind in ("connected", "subscribed", "disconnected"):
            self.assertEqual(next(its), (kind, "%s:%d" % device.socket.getsockname()))

    def test_metrics_count_what_devices_do(self):
        self.start_coap()
        device = self.device()
        device.observe("/ps/t")
        request = device.message(POST, "/ps/t", b"x")
        for _ in range(2):
            device.response_to(device.send(request)).expect("2.04")
        device.notification()
        device.socket.send(b"?")
        device.request(GET, "/ps/t").expect("4.04")
        for name, labels in (("devices", {}), ("observations", {}), ("notifications_total", {}), ("duplicates_total", {}),
                             ("malformed_total", {}), ("requests_total", {"route": "publish"}),
                             ("refused_total", {"reason": "no_value"}), ("refused_total", {"reason": "unproven_address"})):
            self.assertEqual(self.broker.metric(f"godwit_coap_{name}", **labels), 1, (name, labels))
        wait_until(lambda: self.broker.metric("godwit_coap_held_bytes") == 0, "the release of all bytes")

    def test_a_trace_shows_publishes_and_refusals(self):
        self.start_coap()
        trace, device = self.admin.call("POST", "/traces", client_id="$coap//lamp")["id"], self.device()
        device.request(POST, "/ps/$SYS/x?client=lamp").expect("4.03")
        self.admin.call("DELETE", "/traces/{id}", id=trace)
        self.assertEqual([one["text"].split()[0] for one in self.admin.items("/traces/{id}", id=trace)],
                         ["CONNECT", "CONNACK", "PUBLISH", "not_authorized", "PUBACK"])


if __name__ == "__main__":
    unittest.main()
