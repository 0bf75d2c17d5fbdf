"""How much a client may send and hold: limits, queues, rates and quotas."""

import contextlib
import itertools
import time

from kit.broker import table

from guards import sites
from guards.rows_logins import bound_login
from guards.rows_rules import NO_WILDCARDS, deny_reading, entry
from guards.sites import NARROW
from guards.table import ALL, READERS, NO_SESSION, Exempt, is_refused, row
from guards.ways import REFUSALS, Mqtt

CONNECTED = ALL | {"connector": NO_SESSION}
QUOTAS = ALL | {"connector": Exempt("identity/rates.md", "Nothing is limited by default, and connectors never are")}
RATES = QUOTAS | {"will": Exempt("identity/rates.md", "Wills have none either")}
RETAINING = ALL | {"will": Exempt("operations/limits.md", "Wills are exempt from the limit")}
MANY_FILTERS = READERS | {"coap": Exempt("coap.md", "`$coap/USER/NAME:TOPIC` | an observation"),
                          "amqp": Exempt("amqp.md", "each receiver is an MQTT client")}
NOT_IN_COAP = Exempt("coap.md", "QoS 2, wills and MQTT's other properties")
NO_FLAPPING = Exempt("identity/rates.md", "the clients of gateways are exempt")
PER_SECOND = 5


def rate(cell, **options):
    cell.reload(tables=table("[rate]", user="witness") + table("[rate]", **options))


@row(ALL, "limits.maximum_packet_size", NARROW)
def size_of_a_message(cell):
    client = cell.client()
    cell.passes(client, size=3000)
    cell.stopped(client, size=sites.PACKET_BYTES - 100, topic="open/" + "t" * 200)


@row(CONNECTED, "limits.connect_packet_size_max")
def size_of_a_login(cell):
    cell.passes(cell.client(cell.login(filler="x" * (sites.CONNECT_BYTES // 2))))
    cell.stopped(cell.client(cell.login(filler="x" * sites.CONNECT_BYTES)))


@row(READERS, "limits.client_id_bytes_max")
def length_of_a_client_id(cell):
    """A gateway makes the id of the user's name."""
    cell.reader(durable=True)
    name = cell.name.ljust(sites.ID_BYTES + 1, "x")
    login = cell.login(name).but(user="claimed", client_id=name if issubclass(cell.way, Mqtt) else "c")
    is_refused(cell.client(login).subscribe, cell.topic, durable=True)
    cell.assertEqual([one for one in cell.site.ids("sessions", name) if len(one) > sites.ID_BYTES], [])


@row(ALL, "limits.topic_levels_max")
def levels_of_a_topic(cell):
    client, topic = cell.client(), "open" + "/a" * (sites.LEVELS - 1)
    cell.passes(client, topic)
    cell.stopped(client, topic + "/a")


@row(READERS, "limits.topic_levels_max")
def levels_of_a_filter(cell):
    topic = "open" + "/b" * (sites.LEVELS - 1)
    cell.client().subscribe(topic)
    cell.refused(cell.client().subscribe, topic + "/b")


@row(ALL)
def invalid_topic(cell):
    for topic in ("open/+", "open/#"):
        with cell.client() as client:
            cell.passes(client)
            cell.stopped(client, topic)


@row(ALL, "limits.user_properties_max", coap=NOT_IN_COAP, bridge=Exempt("connectors/mqtt.md", "| properties | They are dropped"),
     connector=Exempt("connectors/README.md", "`limits.user_properties_max` does not apply"))
def number_of_user_properties(cell):
    client, pairs = cell.client(), [(f"p{number}", "v") for number in range(sites.PROPERTIES + 1)]
    cell.assertIn(pairs[0], cell.passes(client, pairs=pairs[:-2]).properties["user_property"])
    cell.stopped(client, pairs=pairs)


def check_subscriptions(cell, limit):
    topics = [f"{cell.topic}{number}" for number in range(limit + 1)]
    for durable in (False, True):
        cell.client().subscribe(*topics[1:], durable=durable)
        cell.refused(cell.client().subscribe, *topics, durable=durable)


@row(MANY_FILTERS, "limits.subscriptions_max")
def number_of_subscriptions(cell):
    check_subscriptions(cell, sites.SUBSCRIPTIONS)


@row(MANY_FILTERS, "rate.subscriptions_max")
def quota_of_subscriptions(cell):
    rate(cell, user=cell.name, subscriptions_max=2)
    check_subscriptions(cell, 2)


def check_retained(cell, count, size):
    cell.clear_retained_later()
    client = cell.client()
    for number in range(count):
        cell.passes(client, f"{cell.topic}{number}", retain=True, size=size)
    cell.stopped(client, retain=True, size=size)


@row(RETAINING, "limits.retained_messages_max")
def number_of_retained_messages(cell):
    check_retained(cell, sites.RETAINED_MESSAGES, 0)


@row(RETAINING, "limits.retained_bytes_max")
def bytes_of_retained_messages(cell):
    check_retained(cell, 2, sites.RETAINED_BYTES // 3 + 1)


def absent_reader(cell, login, way=None, topic=None):
    """`topic` is the name that a tenant's client has for `cell.topic`."""
    reader = cell.client(login, way)
    reader.subscribe(topic or cell.topic, durable=True)
    reader.leave()
    if reader.KIND == "http":  # The gateway would read ahead for another minute.
        prefix = f"$tenant/{cell.name}/" if topic else ""
        cell.site.api("POST", "clients", f"{prefix}$http/{login.user}/{login.client_id}", "disconnect")
    cell.wait(lambda: not cell.site.ids("clients", login.user), "the absence of the reader")
    return reader


def check_queue(cell, login, room, size=0, topic=None):
    reader = absent_reader(cell, login, topic=topic)
    payloads = [cell.witness.say(cell.topic, size) for _ in range(room + 2)]
    reader.subscribe(topic or cell.topic, durable=True)
    cell.assertEqual(payloads.index(reader.take()), 2)


@row(READERS, "limits.queue_messages_max")
def length_of_a_queue(cell):
    check_queue(cell, cell.login(), sites.QUEUE_MESSAGES)


@row(READERS, "limits.queue_bytes_max")
def bytes_of_a_queue(cell):
    check_queue(cell, cell.login(), sites.QUEUE_BYTES // 7500, 7500)


@row(READERS, "queue.user queue.messages_max")
def queue_of_a_user(cell):
    check_queue(cell, cell.login("small-" + cell.name), sites.SMALL_QUEUE)


@row(READERS, "queue.client_id")
def queue_of_a_client_whose_id_is_its_user(cell):
    check_queue(cell, bound_login(cell, "short-" + cell.name), sites.SMALL_QUEUE)


@row(READERS, "queue.role queue.bytes_max")
def queue_of_a_role(cell):
    check_queue(cell, cell.login(roles=["light"]), 2, 1500)


@row(READERS, "queue.listener")
def queue_of_a_listener(cell):
    check_queue(cell, cell.login().but(listener="small"), sites.SMALL_QUEUE)


@row(ALL, "queue.when_full", will=Exempt("operations/limits.md", "Two more kinds enter until the disk is down to its reserve: - Wills."))
def full_queue_that_refuses(cell):
    owner = absent_reader(cell, cell.login("owner", roles=["refusing"]), Mqtt)
    cell.addCleanup(cell.site.api, "DELETE", "sessions", owner.login.client_id)
    with cell.stopped_after(cell.client()):
        cell.wait(lambda: cell.witness.publish(cell.topic, b"filler", 1) == 0x97, "a full queue")


@row(READERS, coap=NO_WILDCARDS)
def queue_that_refuses_for_hidden_topics(cell):
    deny_reading(cell)
    cell.client(cell.login(roles=["refusing"])).subscribe(cell.other, durable=True)
    cell.refused(cell.client(cell.login(roles=["refusing"])).subscribe, f"open/{cell.name}/+", durable=True)


def check_pace(cell, logins, burst=1, **fields):
    """The clients take turns, and repeat what is refused. Only a lower bound of time is judged."""
    def brakes():
        return sum(map(cell.site.node.metric, ("godwit_rate_delays_total", "godwit_rate_refusals_total")))

    def publish(client):
        message = cell.message(**fields)
        if is_refused(client.prepare(message)):
            return False
        return cell.witness.wait_for(message.payload)

    def one_round():
        began = time.monotonic()
        for client in itertools.islice(itertools.cycle(clients), burst + 3):
            cell.wait(lambda: publish(client), "a message within the rate")
        cell.assertGreater(time.monotonic() - began, 2 / PER_SECOND)
        return brakes() > before

    clients, before = [cell.client(login) for login in logins], brakes()
    cell.wait(one_round, "the rate to be reached")


@row(RATES, "rate.messages_per_second rate.messages_burst rate.role")
def rate_of_a_client(cell):
    rate(cell, role="slow", messages_per_second=PER_SECOND, messages_burst=1)
    check_pace(cell, [cell.login(roles=["slow"])])


@row(RATES, "rate.user rate.per")
def rate_of_a_user(cell):
    rate(cell, user=cell.name, per="user", messages_per_second=PER_SECOND, messages_burst=1)
    check_pace(cell, [cell.login().but(user=f"claimed{number}", address=f"127.0.3.{number}") for number in range(1, 5)])


@row(RATES, "rate.address")
def rate_of_an_address_at_qos_0(cell):
    rate(cell, address="127.0.4.0/24", per="address", messages_per_second=PER_SECOND, messages_burst=1)
    check_pace(cell, [cell.login(cell.name + end).but(address="127.0.4.1") for end in "abcd"], qos=0)


@row(RATES, "rate.bytes_per_second rate.bytes_burst rate.listener")
def bytes_of_a_listener(cell):
    rate(cell, listener="office", per="all", bytes_per_second=2000 * PER_SECOND, bytes_burst=2000)
    check_pace(cell, [cell.login(cell.name + end).but(listener="office") for end in "abcd"], size=2000)


@row(RATES, "rate.client_id")
def rate_of_a_client_id(cell):
    rate(cell, client_id="c*" if issubclass(cell.way, Mqtt) else f"${cell.column}/*", messages_per_second=PER_SECOND, messages_burst=1)
    check_pace(cell, [cell.login()])


@row(RATES, "rate.client_id")
def rate_of_a_client_whose_id_is_its_user(cell):
    slow = table("[rate]", client_id=cell.name, messages_per_second=PER_SECOND, messages_burst=1)
    check_pace(cell, [bound_login(cell, beside=slow)])


@row(QUOTAS, "rate.connects_per_second rate.connects_burst")
def rate_of_failed_logins(cell):
    def guess():
        cell.stopped(cell.client(cell.login(aud="wrong").but(address="127.0.5.1")))
        return refusals() > before

    def refusals():
        return cell.site.node.metric("godwit_rate_refusals_total", limit="connects")

    rate(cell, address="127.0.5.1", connects_per_second=1, connects_burst=2)
    cell.passes(cell.client(cell.login().but(address="127.0.5.1")))
    before = refusals()
    cell.assertTrue(any(guess() for _ in range(20)))


@row(QUOTAS, "rate.connections_max", http=Exempt("identity/rates.md", "| not counted, 4.29 |"))
def quota_of_connections(cell):
    rate(cell, user=cell.name, per="user", connections_max=2)
    cell.client(way=Mqtt).connect()
    client = cell.client()
    cell.passes(client)
    client.prepare(cell.message())
    cell.stopped(cell.client())
    cell.refused(cell.client().subscribe, cell.topic)


@row(QUOTAS, "flapping.connects_max flapping.window_seconds flapping.ban_seconds", http=NO_FLAPPING, coap=NO_FLAPPING, amqp=NO_FLAPPING)
def flapping(cell):
    cell.reload(tables=table("flapping", connects_max=2, window_seconds=3600, ban_seconds=3600))
    login = cell.login()
    for _ in range(2):
        cell.passes(cell.client(login))
    cell.stopped(cell.client(login))


@row(CONNECTED, "limits.connections_max", NARROW, coap=Exempt("coap.md", "`limits.connections_max` does not apply"))
def number_of_connections(cell):
    first = cell.client()
    cell.passes(first)
    first.prepare(cell.message())
    cell.addCleanup(cell.wait, lambda: not cell.site.ids("clients", "crowd"), "the end of the crowd")
    cell.assertTrue(any(is_refused(cell.client(cell.login("crowd"), Mqtt).connect) for _ in range(sites.CONNECTIONS)))
    cell.stopped(cell.client())


@row(ALL, "limits.memory_budget_bytes", NARROW)
def memory_budget(cell):
    """A subscriber that does not read fills the budget. No mark can pass meanwhile, so the answer is judged."""
    def is_full():
        for _ in range(500):
            cell.witness.send_publish("hog", b"x" * 8000)
        return cell.witness.publish("hog", b"x", 1) == 0x97

    client, message = cell.client(), cell.message()
    cell.passes(client)
    with cell.client(cell.login(acl=[entry("allow", "hog")]), Mqtt) as hog:
        hog.subscribe("hog")
        cell.assertTrue(any(is_full() for _ in range(20)))
        is_told = is_refused(lambda: client.prepare(message)())
    cell.wait(lambda: cell.witness.publish("hog", b"x", 1) < 0x80, "room in the budget")
    cell.assertTrue(is_told)


@row(READERS, "limits.session_expiry_seconds_max", NARROW)
def life_of_a_session(cell):
    cell.reader(cell.login("present"), durable=True)
    absent_reader(cell, cell.login())
    cell.wait(lambda: not cell.site.ids("sessions", cell.name), "the end of the session")
    cell.assertTrue(cell.site.ids("sessions", "present"))


@row(ALL, "mqtt.retained_messages", NARROW)
def retained_messages_are_off(cell):
    """Where the sender cannot be told, the message may pass without being kept."""
    client = cell.client()
    cell.passes(client)
    with contextlib.suppress(*REFUSALS):
        cell.passes(client, retain=True)
        cell.assertFalse(client.TELLS)
    cell.assertEqual(cell.site.api("GET", "retained", query="filter=open/%23")["items"], [])


@row(ALL, "mqtt.maximum_qos", NARROW, coap=NOT_IN_COAP, amqp=Exempt("amqp.md", "Delivery is at least once"),
     connector=Exempt("connectors/README.md", "A connector publishes at QoS 1"))
def highest_qos(cell):
    client = cell.client()
    cell.passes(client)
    cell.stopped(client, qos=2)


@row(READERS, "mqtt.shared_subscriptions", NARROW, coap=NO_WILDCARDS)
def shared_subscriptions_are_off(cell):
    cell.reader()
    cell.refused(cell.client().subscribe, f"$share/g/{cell.topic}")
