"""What a client may publish and read."""

from kit import coap

from guards.gateways import KeyedHttp
from guards.rows_logins import bound_login, stored_user
from guards.table import ALL, READERS, RULED, RUN, Exempt, is_refused, row
from guards.ways import Message, Mqtt

NO_WINDOW = Exempt("connectors/mqtt.md", "| announced limits |")  # 3.1.1 has no Receive Maximum, so all is sent at once.
NO_WILDCARDS = Exempt("coap.md", "Wildcards and shared subscriptions, because a notification cannot name its topic")


def entry(permission, topic, **conditions):
    return {"permission": permission, "action": "all", "topic": topic} | conditions


def allowed(cell, login, topic):
    cell.passes(cell.client(login), topic)
    if READERS[cell.column] == RUN:
        reader = cell.client(login)
        reader.subscribe(topic)
        cell.gets(reader, topic)


def denied(cell, login, topic):
    for qos in (1, 0):
        cell.stopped(cell.client(login), topic, qos=qos)
    for durable in (False, True) if READERS[cell.column] == RUN else ():
        cell.refused(cell.client(login).subscribe, topic, durable=durable)


@row(RULED, "access.rules_file")
def what_no_rule_allows(cell):
    allowed(cell, cell.login(), cell.topic)
    denied(cell, cell.login(), "closed/a")
    if cell.column == "amqp":  # To reject a message is to publish it to amqp.rejected_topic.
        for login in (cell.login(), cell.login(acl=[entry("allow", "closed/rejected")])):
            reader = cell.reader(login)
            cell.witness.seen.pop(payload := cell.witness.say(cell.topic))
            reader.take()
            reader.give_back("rejected")
            is_refused(gets_only_the_other_topic, cell, reader)
        cell.witness.wait_for(payload)
        cell.assertEqual([one.payload for one in cell.witness.seen.values() if one.topic == "closed/rejected"], [payload])


@row(RULED)
def rule_for_a_user(cell):
    cell.rule(f"deny user {cell.name} any {cell.topic}")
    allowed(cell, cell.login("other").but(user=cell.name), cell.topic)
    denied(cell, cell.login().but(user="other"), cell.topic)


@row(RULED)
def rule_for_anonymous_clients(cell):
    cell.reload(allow_anonymous=True, rules=f"deny anonymous any {cell.topic}\nallow authenticated any closed/a")
    nobody = cell.login().but(user=None, password=None)
    allowed(cell, nobody, cell.other)
    for topic in (cell.topic, "closed/a"):
        allowed(cell, cell.login(), topic)
        denied(cell, nobody, topic)


@row(RULED, "authenticator.roles_claim")
def rule_for_a_role(cell):
    cell.rule(f"deny role guest any {cell.topic}")
    login = cell.login(roles=["staff"])
    allowed(cell, login, cell.topic)
    denied(cell, login.but(password=cell.login(roles=["guest"]).password), cell.topic)


@row(RULED)
def rule_for_a_client_id(cell):
    login = bound_login(cell)
    cell.rule(f"deny client {cell.name} any {cell.topic}")
    allowed(cell, login, cell.other)
    denied(cell, login, cell.topic)


def check_placeholder(cell, login):
    denied(cell, login, f"open/{cell.name}/config")
    denied(cell, login, "closed/other")
    allowed(cell, login, "open/other/config")
    allowed(cell, login, f"closed/{cell.name}")


def rules_with(cell, placeholder):
    cell.reload(rules=f"deny everyone any open/{placeholder}/config\nallow everyone any closed/{placeholder}")


def acl_with(placeholder):
    return [entry("deny", f"open/{placeholder}/config"), entry("allow", f"closed/{placeholder}")]


@row(RULED)
def user_name_in_a_rule(cell):
    rules_with(cell, "%u")
    check_placeholder(cell, cell.login().but(user="other"))


@row(RULED, "authenticator.attribute_claims")
def attribute_in_a_rule(cell):
    rules_with(cell, "%{site}")
    check_placeholder(cell, cell.login(site=cell.name))
    denied(cell, cell.login(), "open/other/config")


@row(RULED, "authenticator.client_id")
def client_id_in_a_rule(cell):
    rules_with(cell, "%c")
    check_placeholder(cell, bound_login(cell))


@row(RULED, "authenticator.rules_claim")
def user_name_in_an_acl(cell):
    check_placeholder(cell, cell.login(acl=acl_with("${username}")))


@row(RULED)
def client_id_in_an_acl(cell):
    check_placeholder(cell, bound_login(cell, acl=acl_with("${clientid}")))


@row(RULED)
def overridden_client_id_in_an_acl(cell):
    check_placeholder(cell, cell.login(clientid_override=cell.name, acl=acl_with("${clientid}")).but(client_id=cell.name))


@row(RULED)
def client_id_that_is_no_level(cell):
    """The ids of gateways have a slash anyway."""
    rules_with(cell, "%c")
    login = cell.login().but(client_id=cell.name + "/x" * issubclass(cell.way, Mqtt))
    allowed(cell, login, cell.topic)
    denied(cell, login, f"closed/{cell.name}")
    own = cell.name + "/x" * issubclass(cell.way, Mqtt)
    denied(cell, login, f"open/{own}/config")


@row(RULED)
def deny_wins_over_an_acl(cell):
    cell.rule("deny everyone any closed/a")
    login = cell.login(acl=[entry("allow", "#")])
    allowed(cell, login, "closed/b")
    denied(cell, login, "closed/a")


@row(RULED)
def qos_of_a_message_in_an_acl(cell):
    """A publish with an Idempotency-Key travels at QoS 2, and needs that right besides the one for its own QoS."""
    login = cell.login(acl=[entry("deny", cell.topic, qos=1), entry("deny", cell.other, qos=[0]),
                            entry("allow", "closed/a", qos="1,2"), entry("allow", "closed/b", qos=[0, 1])])
    for topic, qos in ((cell.topic, 0), (cell.other, 1), ("closed/a", 1)):
        client = cell.client(login)
        cell.passes(client, topic, qos=qos)
        cell.stopped(client, topic, qos=1 - qos)
    (cell.stopped if cell.way is KeyedHttp else cell.passes)(cell.client(login), "closed/b")


@row(READERS)
def qos_of_a_reader_in_an_acl(cell):
    """Each driver subscribes at QoS 1."""
    acl = [entry("deny", cell.topic, qos=1), entry("deny", cell.other, qos=2), entry("allow", "closed/a", qos=0)]
    for durable in (False, True):
        reader = cell.client(cell.login(acl=acl))
        reader.subscribe(cell.other, durable=durable)
        cell.gets(reader, cell.other)
        for topic in (cell.topic, f"open/{cell.name}/+", "closed/a"):
            cell.refused(cell.client(cell.login(acl=acl)).subscribe, topic, durable=durable)


@row(RULED)
def retain_flag_in_an_acl(cell):
    cell.clear_retained_later()
    login = cell.login(acl=[entry("deny", cell.topic, retain=True), entry("deny", cell.other, retain=False),
                            entry("allow", "closed/a", retain=False)])
    for topic, retain in ((cell.topic, False), (cell.other, True), ("closed/a", False)):
        client = cell.client(login)
        cell.passes(client, topic, retain=retain)
        cell.stopped(client, topic, retain=not retain)


@row(READERS)
def rule_for_a_filter(cell):
    """CoAP has no wildcards, so its filter is a topic."""
    wide = cell.other if cell.column == "coap" else f"open/{cell.name}/#"
    cell.rule(f"allow user backend subscribe {wide}")
    cell.rule(f"deny everyone filter {wide}")
    allowed(cell, cell.login(), cell.topic)
    cell.passes(cell.client(), cell.other)
    for durable in (False, True):
        reader = cell.client(cell.login("backend"))
        reader.subscribe(wide, durable=durable)
        cell.gets(reader, cell.other)
        for spelt in (wide, f"$share/g/{wide}"):
            cell.refused(cell.client().subscribe, spelt, durable=durable)


@row(RULED)
def new_rule_for_a_connected_publisher(cell):
    with cell.stopped_after(cell.client()):
        cell.rule(f"deny user {cell.name} publish {cell.topic}")
    with cell.stopped_after(cell.client(), cell.other):
        cell.reload(rules=f"deny user {cell.name} publish {cell.other}")


def deny_reading(cell):
    cell.rule(f"deny user {cell.name} subscribe {cell.topic}")


def gets_only_the_other_topic(cell, reader):
    for _ in range(2):  # The observations of a CoAP device take turns.
        cell.gets(reader, cell.other)


def reader_with_backlog(cell, login=None):
    reader = cell.reader(login, durable=True)
    backlog = [cell.witness.say(cell.topic) for _ in range(6)]
    cell.assertEqual(reader.take(), backlog[0])
    return reader


@row(READERS)
def new_rule_for_a_connected_reader(cell):
    reader = cell.reader()
    deny_reading(cell)
    cell.witness.say(cell.topic)
    gets_only_the_other_topic(cell, reader)


@row(READERS, bridge=NO_WINDOW)
def stored_rule_for_what_was_read_ahead(cell):
    reader = reader_with_backlog(cell)
    deny_reading(cell)
    gets_only_the_other_topic(cell, reader)


@row(READERS, bridge=NO_WINDOW)
def reloaded_rule_for_what_was_read_ahead(cell):
    reader = reader_with_backlog(cell)
    cell.reload(rules=f"deny user {cell.name} subscribe {cell.topic}")
    gets_only_the_other_topic(cell, reader)


@row(READERS, bridge=NO_WINDOW)
def ban_for_what_was_read_ahead(cell):
    reader = reader_with_backlog(cell)
    cell.store("bans", "user", cell.name)
    cell.cut_off(reader)


@row(READERS, bridge=NO_WINDOW)
def removal_for_what_was_read_ahead(cell):
    reader = reader_with_backlog(cell, stored_user(cell))
    cell.site.api("DELETE", "users", cell.name)
    cell.cut_off(reader)


@row(READERS, bridge=NO_WINDOW)
def end_of_a_session_for_what_was_read_ahead(cell):
    reader = reader_with_backlog(cell)
    for client_id in cell.site.ids("sessions", cell.name):
        cell.site.api("DELETE", "sessions", client_id)
    if cell.column == "http":  # Its next request makes a new queue.
        reader.subscribe(cell.other, durable=True)
    is_refused(gets_only_the_other_topic, cell, reader)


def returns_to_nothing(cell, login):
    reader = cell.client(login)
    if cell.column == "coap":
        cell.refused(reader.subscribe, cell.topic, durable=True)
    reader.subscribe(*[cell.topic] * (cell.column == "amqp"), cell.other, durable=True)
    gets_only_the_other_topic(cell, reader)


@row(READERS)
def new_rule_for_unacknowledged_and_queued_messages(cell):
    reader = reader_with_backlog(cell)
    reader.leave()
    deny_reading(cell)
    returns_to_nothing(cell, reader.login)


@row(READERS)
def new_rule_for_a_message_that_is_given_back(cell):
    """Only HTTP and AMQP can ask for a message again without connecting anew."""
    reader = cell.reader(durable=True)
    deny_reading(cell)
    if cell.column in ("http", "amqp"):
        reader.give_back()
        for _ in range(25):  # AMQP repeats a message after 10 ms.
            gets_only_the_other_topic(cell, reader)
    else:
        reader.leave()
        returns_to_nothing(cell, reader.login)


@row(RULED)
def weaker_login_on_the_same_socket(cell):
    login = cell.login()
    for password in (cell.login(acl=[entry("deny", cell.topic)]).password, "wrong", None):
        client = cell.client(login)
        cell.passes(client)
        client.log_in_as(login.but(password=password))
        cell.stopped(client)
        if READERS[cell.column] == RUN:
            client = cell.client(login)
            client.subscribe(cell.topic, durable=True)
            client.log_in_as(login.but(password=password))
            cell.refused(client.subscribe, cell.topic, durable=True)


@row(READERS)
def large_retained_message_that_was_read_before(cell):
    """CoAP keeps such a message for the requests of further blocks."""
    def read(client, number):
        if cell.column == "coap":
            return client.get(cell.topic, block2=coap.block(number))
        client.leave()
        client.subscribe(cell.topic)
        return client.take()

    cell.clear_retained_later()
    kept = cell.witness.say(cell.topic, 3000, retain=True)
    changes = {"no login": lambda: client.log_in_as(client.login.but(password=None)),
               "ban": lambda: cell.store("bans", "user", client.login.user),
               "rule": lambda: cell.rule(f"deny user {client.login.user} subscribe {cell.topic}")}
    for name, change in changes.items():
        with cell.subTest(name):
            client = cell.client(cell.login(cell.name + name[0]))
            cell.assertEqual(read(client, 0)[:100], kept[:100])
            change()
            cell.refused(read, client, 1)


@row(READERS)
def narrower_token_for_unacknowledged_and_queued_messages(cell):
    reader = reader_with_backlog(cell)
    reader.leave()
    returns_to_nothing(cell, reader.login.but(password=cell.login(acl=[entry("deny", cell.topic)]).password))


@row(READERS)
def reading_a_retained_message(cell):
    cell.clear_retained_later()
    kept, before, after = cell.witness.say(cell.topic, retain=True), cell.client(), cell.client()
    before.subscribe(cell.topic)
    cell.assertEqual(before.take(), kept)
    if cell.column in ("http", "coap"):
        cell.assertEqual(after.get(cell.topic), kept)
    if cell.column == "coap":
        cell.assertIn(cell.topic, after.listed())
    deny_reading(cell)
    if cell.column in ("http", "coap"):
        cell.refused(after.get, cell.topic)
    if cell.column == "coap":
        cell.assertNotIn(cell.topic, after.listed())
    else:
        after.subscribe(f"open/{cell.name}/#")
        gets_only_the_other_topic(cell, after)


@row(RULED)
def changing_a_retained_message(cell):
    def kept():
        return [one["payload"].encode() for one in cell.site.api("GET", "retained", query=f"filter=open/{cell.name}/%23")["items"]]

    cell.clear_retained_later()
    payloads, client = [cell.witness.say(topic, retain=True) for topic in (cell.topic, cell.other)], cell.client()
    cell.rule(f"deny user {cell.name} publish {cell.topic}")
    cell.stopped(client, retain=True)
    for topic in (cell.topic, cell.other):
        is_refused(lambda: client.prepare(Message(topic, b"", retain=True))())
    cell.wait(lambda: payloads[1] not in kept(), "the removal that is allowed")
    cell.assertEqual(kept(), payloads[:1])


@row(READERS, coap=NO_WILDCARDS)
def rule_for_a_shared_subscription(cell):
    deny_reading(cell)
    reader = cell.client()
    reader.subscribe(f"$share/g/{cell.other}")
    cell.gets(reader, cell.other)
    cell.refused(cell.client().subscribe, f"$share/g/{cell.topic}")


@row(ALL, "queue.dead_letters")
def reserved_topics(cell):
    """The rules allow both."""
    client, probe = cell.client(), cell.client(way=Mqtt)
    cell.passes(client)
    cell.wait(lambda: is_refused(probe.prepare(cell.message("$dead/probe"))), "the reservation of $dead")
    for topic in ("$SYS/guards/a", "$dead/expired/open/a"):
        cell.stopped(client, topic)


@row(READERS)
def dead_letter_of_a_hidden_topic(cell):
    deny_reading(cell)
    owner, reader = cell.client(cell.login("owner", roles=["mourning"]), Mqtt), cell.client()
    owner.subscribe(cell.topic, cell.other, durable=True)
    owner.leave()
    cell.wait(lambda: not cell.site.ids("clients", "owner"), "the absence of the owner")
    letters = [f"$dead/session_ended/{topic}" for topic in (cell.topic, cell.other)]
    if is_refused(reader.subscribe, *letters):
        reader.subscribe(letters[1])
    payloads = [cell.witness.say(topic) for topic in (cell.topic, cell.other)]
    cell.site.api("DELETE", "sessions", owner.login.client_id)
    cell.assertEqual(reader.take(), payloads[1])
