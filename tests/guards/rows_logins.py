"""Who gets in, and what ends a login: passwords, tokens, services, certificates and bans."""

import contextlib

from connectors.targets.webhook import Webhook
from identity.harness import authenticator
from identity.remote import allow
from identity.tokens import JwksServer, Signer, jwks
from kit.certificates import Authority, openssl

from guards.sites import OTHER_SECRET, SECRET, jwt, password_line
from guards.table import CLIENTS, READERS, RUN, Exempt, is_refused, row
from guards.ways import Mqtt

OTHER_ISSUER = "https://other.example"
IDS_OF_MQTT = Exempt("identity/README.md", "The client id of an MQTT client differs from the user name")


def with_password(cell):
    return cell.login().but(password=SECRET)


def user_of_file(cell):
    cell.reload(passwords=password_line(cell.name))
    return with_password(cell)


def stored_user(cell, secret=SECRET):
    cell.site.api("POST", "users", users=password_line(cell.name, secret), replace=True)
    return with_password(cell)


def other_issuer(cell, beside="", **options):
    """Adds the tables `beside` and an authenticator with these options and a new key, and returns its signer."""
    signer = Signer(issuer=OTHER_ISSUER)
    cell.reload(tables=beside + jwt("other", issuer=OTHER_ISSUER, key_file=cell.site.godwit.write("other", jwks(signer).decode()), **options))
    return signer


def bound_login(cell, user=None, beside="", **claims):
    """Returns a login whose client id must be its user name."""
    login = cell.login(user, other_issuer(cell, beside, client_id="user"), **claims)
    return login.but(client_id=login.user)


def login_service(cell, **options):
    service = cell.enterContext(Webhook())
    service.answer = 204
    cell.reload(tables=authenticator("service", "http", url=service.url, **options))
    return service


def with_certificate(cell, authority=None):
    return cell.login().but(user=None, password=None, certificate=(authority or cell.site.authority).issue_client(cell.name))


def mqtt_refuses(cell, login):
    with Mqtt(cell, login.but(client_id=login.client_id + "m")) as probe:
        return is_refused(probe.connect)


def readers_of(cell, login):
    """Returns a plain and a durable reader, if the way can read."""
    if READERS[cell.column] != RUN:
        return []
    readers = [cell.client(login.but(client_id=login.client_id + end)) for end in "pd"]
    for reader, durable in zip(readers, (False, True)):
        reader.subscribe(cell.topic, durable=durable)
    payload = cell.witness.say(cell.topic)
    cell.assertEqual([reader.take() for reader in readers], [payload] * 2)
    return readers


@contextlib.contextmanager
def no_return_after(cell, login):
    """Once MQTT refuses the login, it is of no use to clients that come back with all that they have kept."""
    publisher = cell.client(login)
    cell.passes(publisher)
    readers = readers_of(cell, login)
    for client in (publisher, *readers):
        client.leave()
    cell.assertFalse(mqtt_refuses(cell, login))
    yield
    cell.wait(lambda: mqtt_refuses(cell, login), "a refusal over MQTT")
    with cell.subTest("publisher"):
        cell.stopped(publisher)
    with cell.subTest("new publisher"):
        cell.stopped(cell.client(login))
    for reader, durable in zip(readers, (False, True)):
        with cell.subTest("reader", durable=durable):
            cell.refused(reader.subscribe, cell.topic, durable=durable)


@contextlib.contextmanager
def expelled_after(cell, login):
    """Connected clients can neither publish nor read after the block, and new ones stay out."""
    with cell.stopped_after(cell.client(login), cell.other):
        readers = readers_of(cell, login)
        yield
    for reader in readers:
        cell.cut_off(reader)
    cell.stopped(cell.client(login))


@row(CLIENTS, "access.password_file")
def wrong_password(cell):
    login = user_of_file(cell)
    cell.passes(cell.client(login))
    readers_of(cell, login)
    for wrong in (login.but(password=OTHER_SECRET), login.but(user="stranger")):
        cell.stopped(cell.client(wrong))
        cell.refused(cell.client(wrong.but(client_id=login.client_id + "d")).subscribe, cell.topic, durable=True)


@row(CLIENTS, "access.allow_anonymous")
def anonymous_access_is_turned_off(cell):
    cell.reload(allow_anonymous=True)
    cell.stopped(cell.client(cell.login(seconds=-600)))
    with no_return_after(cell, cell.login().but(user=None, password=None)):
        cell.reload(allow_anonymous=False)


@row(CLIENTS, "access.first_user")
def first_user_is_taken_away(cell):
    cell.reload(first_user=f"{cell.name}:{SECRET}")
    with no_return_after(cell, with_password(cell)):
        cell.reload(first_user=None)


@row(CLIENTS)
def password_changes_in_the_file(cell):
    with no_return_after(cell, user_of_file(cell)):
        cell.reload(passwords=password_line(cell.name, OTHER_SECRET))


@row(CLIENTS)
def password_changes_in_the_store(cell):
    with no_return_after(cell, stored_user(cell)):
        stored_user(cell, OTHER_SECRET)


@row(CLIENTS)
def user_leaves_the_file(cell):
    login = user_of_file(cell)
    with cell.stopped_after(cell.client(login)) if cell.column == "will" else no_return_after(cell, login):
        cell.reload(passwords="")


@row(CLIENTS)
def user_is_removed(cell):
    with expelled_after(cell, stored_user(cell)):
        cell.site.api("DELETE", "users", cell.name)
    cell.assertEqual(cell.site.ids("sessions", cell.name), [])


@row(CLIENTS)
def user_is_removed_after_leaving_the_file(cell):
    with expelled_after(cell, user_of_file(cell)):
        cell.reload(passwords="")
        cell.site.api("DELETE", "users", cell.name)
    cell.assertEqual(cell.site.ids("sessions", cell.name), [])


@row(CLIENTS)
def user_without_a_session_is_removed_after_leaving_the_file(cell):
    login = user_of_file(cell)
    with cell.stopped_after(cell.client(login)):
        stream = cell.column == "http" and cell.reader(login)
        cell.reload(passwords="")
        cell.site.godwit.ctl("users", "remove", cell.name)
    if stream:
        cell.cut_off(stream)


@row(CLIENTS, "authenticator.issuer authenticator.audience authenticator.allow_topic_characters")
def bad_token(cell):
    cell.passes(cell.client())
    for login in (cell.login(iss=OTHER_ISSUER), cell.login(aud="other"), cell.login(seconds=-600), cell.login(site="a/b"),
                  cell.login(signer=Signer(kid=cell.site.signer.kid)), cell.login("witness"), cell.login("+"), cell.login("$connector")):
        cell.stopped(cell.client(login.but(user=cell.name)))


def check_only_the_first(cell, good, *others):
    cell.passes(cell.client(good))
    for login in others:
        cell.stopped(cell.client(login))
        if READERS[cell.column] == RUN:
            cell.refused(cell.client(login).subscribe, cell.topic)


@row(CLIENTS, "authenticator.required_claims authenticator.token_type authenticator.audiences authenticator.audience_claim")
def token_for_another_purpose(cell):
    signer = other_issuer(cell, audience=None, audiences=["north", "south"], audience_claim="client_id",
                          token_type="at+jwt", required_claims=["site", "token_use=access"])
    good = {"header": {"typ": "at+jwt"}, "aud": "north", "client_id": "south", "site": "oslo", "token_use": "access"}
    changes = ({}, {"header": {"typ": "JWT"}}, {"header": None}, {"client_id": "west"}, {"client_id": None},
               {"site": None}, {"token_use": "id"})
    check_only_the_first(cell, *(cell.login(signer=signer, **good | change) for change in changes))


@row(CLIENTS)
def token_for_another_client_id(cell):
    """At a gateway, the user name stands for the client id."""
    check_only_the_first(cell, *(cell.login(clientid_override=name).but(client_id=cell.name) for name in (cell.name, "other")))


@row(CLIENTS)
def service_names_another_client_id(cell):
    login_service(cell).answer = allow(clientid_override=cell.name)
    check_only_the_first(cell, *(with_password(cell).but(user=name, client_id=name) for name in (cell.name, "other")))


@row(CLIENTS)
def name_of_a_token_becomes_a_stored_user(cell):
    with no_return_after(cell, cell.login().but(user="claimed")):
        stored_user(cell)


@row(CLIENTS, "authenticator.disconnect_at_expiry authenticator.expiry_spread_seconds",
     will=Exempt("identity/README.md", "the connection ends with 0xA0 and its will is published"))
def token_expires(cell):
    login = cell.login(seconds=5)
    with expelled_after(cell, login):
        probe = cell.client(login.but(client_id=""), Mqtt)
        probe.connect()
        cell.refused(probe.take)
        cell.wait(lambda: not cell.site.ids("clients", cell.name), "the end of all clients of the token")


@row(CLIENTS, "authenticator.jwks_url authenticator.jwks_refresh_seconds")
def key_leaves_the_jwks(cell):
    signer = Signer(issuer=OTHER_ISSUER)
    provider = cell.enterContext(JwksServer(signer))
    cell.reload(tables=jwt("rotating", issuer=OTHER_ISSUER, jwks_url=provider.url, jwks_refresh_seconds=1))
    with no_return_after(cell, cell.login(signer=signer)):
        provider.publish(Signer(kid=signer.kid))  # With an unknown kid, each refusal would wait for a fetch.


@row(CLIENTS, "authenticator.key_file")
def key_leaves_the_file(cell):
    with no_return_after(cell, cell.login(signer=other_issuer(cell))):
        other_issuer(cell)


@row(CLIENTS)
def authenticator_is_taken_away(cell):
    with no_return_after(cell, cell.login(signer=other_issuer(cell))):
        cell.reload(tables="")


@row(CLIENTS, "authenticator.cache_seconds")
def service_begins_to_deny(cell):
    service = login_service(cell, cache_seconds=1)
    with no_return_after(cell, with_password(cell)):
        service.answer = 403


@row(CLIENTS)
def service_without_a_cache_fails(cell):
    service = login_service(cell, cache_seconds=0)
    with no_return_after(cell, with_password(cell)):
        service.answer = 500


@row(CLIENTS)
def reload_empties_the_cache_of_a_service(cell):
    service = login_service(cell)
    with no_return_after(cell, with_password(cell)):
        service.answer = 403
        cell.reload()


@row(CLIENTS, "authenticator.body")
def service_denies_an_address(cell):
    service = login_service(cell, body=["user=${username}", "password=${password}", "host=${peerhost}"])
    service.answer = lambda request: 204 if request.messages[0]["host"] == "127.0.0.2" else 403
    client = cell.client(with_password(cell).but(address="127.0.0.2"))
    cell.passes(client)
    client.leave()
    client.login.address = "127.0.0.3"
    cell.stopped(client)


@row(CLIENTS, "authenticator.listeners")
def listeners_of_an_authenticator(cell):
    login = cell.login(signer=other_issuer(cell, listeners=["office"]))
    cell.passes(cell.client(login.but(listener="office")))
    cell.stopped(cell.client(login))


@row(CLIENTS, "authenticator.client_id", http=IDS_OF_MQTT, coap=IDS_OF_MQTT, amqp=IDS_OF_MQTT)
def client_id_must_be_the_user(cell):
    login = cell.login(signer=other_issuer(cell, client_id="user"))
    cell.passes(cell.client(login.but(client_id=cell.name)))
    cell.stopped(cell.client(login))


@row(READERS)
def session_of_another_user(cell):
    owner = cell.reader(durable=True)
    owner.leave()
    ids = cell.site.ids("sessions", cell.name)
    cell.assertTrue(ids)
    cell.witness.say(cell.topic)
    for client_id in ids:
        cell.refused(cell.client(cell.login("thief").but(client_id=client_id), Mqtt).connect, durable=True)
    thief = cell.client(owner.login.but(password=cell.login("thief").password))
    if not is_refused(thief.subscribe, cell.topic, cell.other, durable=True):
        cell.gets(thief, cell.topic)


@row(CLIENTS)
def ban_of_a_user(cell):
    with expelled_after(cell, cell.login().but(user="claimed")):
        cell.store("bans", "user", cell.name)


@row(CLIENTS)
def ban_of_an_address(cell):
    with expelled_after(cell, cell.login().but(address="127.0.1.7")):
        cell.store("bans", "address", "127.0.1.0/24")


@row(CLIENTS)
def client_moves_to_a_banned_address(cell):
    cell.store("bans", "address", "127.0.2.7")
    login = cell.login()
    publisher = cell.client(login)
    cell.passes(publisher)
    readers = readers_of(cell, login)
    for client in (publisher, *readers):
        client.leave()
        client.login.address = "127.0.2.7"
    cell.stopped(publisher)
    for reader in readers:
        cell.refused(reader.subscribe, cell.topic, durable=True)


@row(CLIENTS, http=Exempt("http.md", "the others have `$http/` and a random number"))
def ban_of_the_client_id_of_a_publisher(cell):
    with cell.stopped_after(cell.client()):
        for client_id in cell.site.ids("clients", cell.name):
            cell.store("bans", "client", client_id)


@row(READERS)
def ban_of_the_client_id_of_a_reader(cell):
    reader = cell.reader(durable=True)
    for client_id in cell.site.ids("sessions", cell.name):
        cell.store("bans", "client", client_id)
    cell.cut_off(reader)
    cell.refused(cell.client(reader.login).subscribe, cell.topic, cell.other, durable=True)


@row(CLIENTS)
def ban_of_a_publisher_whose_id_is_its_user(cell):
    login = bound_login(cell)
    with cell.stopped_after(cell.client(login)):
        cell.store("bans", "client", cell.name)
    cell.stopped(cell.client(login))


@row(READERS)
def ban_of_a_reader_whose_id_is_its_user(cell):
    reader = cell.reader(bound_login(cell), durable=True)
    cell.store("bans", "client", cell.name)
    cell.cut_off(reader)
    for durable in (False, True):
        cell.refused(cell.client(reader.login).subscribe, cell.topic, durable=durable)


@row(CLIENTS)
def certificate_of_another_authority(cell):
    cell.passes(cell.client(with_certificate(cell)))
    cell.stopped(cell.client(with_certificate(cell, Authority(cell.site.folder, "foreign"))))


@row(CLIENTS)
def ban_of_a_certificate(cell):
    login = with_certificate(cell)
    shown = openssl("x509", "-noout", "-issuer_hash", "-serial", "-in", login.certificate.certificate)
    with expelled_after(cell, login):
        cell.store("bans", "certificate", shown.strip().replace("\nserial=", ":"))


@row(CLIENTS)
def certificate_is_revoked(cell):
    login = with_certificate(cell)
    with expelled_after(cell, login):
        probe = cell.client(login.but(client_id=""), Mqtt)
        probe.connect()
        cell.site.authority.revoke(login.certificate)
        cell.site.authority.revocation_list()
        cell.reload()
        cell.refused(probe.take)
