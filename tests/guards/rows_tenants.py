"""Which tenant a client has, where its topics lie, and what its tenant's quotas allow."""

from kit.broker import table

from guards import sites
from guards.rows_limits import PER_SECOND, RATES, absent_reader, check_pace, check_queue
from guards.table import ALL, NO_SESSION, ONLY_PUBLISHED, Exempt, is_refused, row
from guards.ways import Mqtt

NO_TENANT = Exempt("tenants.md", "Clients without a tenant, connectors, histories and operators see the full topics")
MEMBERS = ALL | {"connector": NO_TENANT}
READING_MEMBERS = MEMBERS | {"will": ONLY_PUBLISHED, "connector": NO_SESSION}


def tenant(cell, beside="", **options):
    """Makes a tenant of the cell's name. Its clients say "a" for `cell.topic`, and "b" for `cell.other`."""
    cell.reload(tables=beside + table("[tenant]", name=cell.name, mount=f"open/{cell.name}/", **options))


def stays_inside(cell, login):
    client = cell.client(login)
    cell.assertEqual(cell.passes(client, "a").topic, cell.topic)
    cell.assertEqual(cell.passes(client, "open/a").topic, f"open/{cell.name}/open/a")
    cell.stopped(client, "$SYS/guards/a")


@row(MEMBERS, "tenant.name tenant.mount tenant.user")
def tenant_of_a_user(cell):
    tenant(cell, user=cell.name)
    stays_inside(cell, cell.login())
    cell.assertEqual(cell.passes(cell.client(cell.login("other")), "open/a").topic, "open/a")


@row(MEMBERS, "tenant.role")
def tenant_of_a_role(cell):
    tenant(cell, role="customer")
    stays_inside(cell, cell.login(roles=["customer"]))


@row(MEMBERS, "tenant.listener")
def tenant_of_a_listener(cell):
    tenant(cell, listener="office")
    stays_inside(cell, cell.login().but(listener="office"))


@row(MEMBERS, "tenants.attribute")
def tenant_of_an_attribute(cell):
    tenant(cell, table("tenants", attribute="site"))
    stays_inside(cell, cell.login(site=cell.name))
    cell.stopped(cell.client(cell.login(site="unknown")))


@row(MEMBERS, "tenants.required tenants.exempt_users")
def tenant_is_required(cell):
    tenant(cell, table("tenants", required=True, exempt_users=["witness", "backend"]), user=cell.name)
    cell.passes(cell.client(), "a")
    cell.passes(cell.client(cell.login("backend")))
    cell.stopped(cell.client(cell.login("stranger")))


@row(READING_MEMBERS)
def reader_of_a_tenant(cell):
    tenant(cell, user=cell.name)
    for durable in (False, True):
        reader = cell.client()
        reader.subscribe("open/a", durable=durable)
        cell.witness.say("open/a")
        cell.gets(reader, f"open/{cell.name}/open/a")
        cell.refused(cell.client().subscribe, "$SYS/guards/a", durable=durable)


@row(MEMBERS)
def client_leaves_its_tenant(cell):
    tenant(cell, user=cell.name)
    with cell.stopped_after(cell.client(), "a"):
        tenant(cell, table("tenants", required=True, exempt_users=["witness"]), user="other")


@row(MEMBERS, "tenant.connections_max", http=Exempt("tenants.md", "CoAP counts and HTTP does not"))
def connections_of_a_tenant(cell):
    tenant(cell, user=cell.name, connections_max=2)
    cell.client(way=Mqtt).connect()
    client = cell.client()
    cell.passes(client, "a")
    client.prepare(cell.message("a"))
    cell.stopped(cell.client(), "a")
    cell.refused(cell.client().subscribe, "a")


@row(READING_MEMBERS, "tenant.sessions_max")
def sessions_of_a_tenant(cell):
    tenant(cell, user=cell.name, sessions_max=1)
    first = absent_reader(cell, cell.login(), topic="a")
    # The leader of another shard may not have counted the first session yet.
    cell.wait(lambda: is_refused(cell.client().subscribe, "a", durable=True), "a full quota")
    payload = cell.witness.say(cell.topic)
    first.subscribe("a", durable=True)
    cell.assertEqual(first.take(), payload)


@row(MEMBERS, "tenant.retained_bytes_max", will=Exempt("tenants.md", "Wills and publishers without a tenant count"))
def retained_bytes_of_a_tenant(cell):
    tenant(cell, user=cell.name, retained_bytes_max=5000)
    cell.clear_retained_later()
    client = cell.client()
    cell.passes(client, "a", retain=True, size=3000)
    cell.stopped(client, "b", retain=True, size=3000)


@row(RATES, "tenant.messages_per_second")
def messages_of_a_tenant(cell):
    tenant(cell, user=cell.name + "*", messages_per_second=PER_SECOND)
    check_pace(cell, [cell.login(cell.name + end) for end in "abcd"], burst=PER_SECOND, topic="a")


@row(RATES, "tenant.bytes_per_second")
def bytes_of_a_tenant(cell):
    tenant(cell, user=cell.name + "*", bytes_per_second=2000 * PER_SECOND)
    check_pace(cell, [cell.login(cell.name + end) for end in "abcd"], burst=PER_SECOND, topic="a", size=2000)


@row(RATES, "rate.tenant")
def rate_of_a_tenant(cell):
    tenant(cell, table("[rate]", tenant=cell.name, per="tenant", messages_per_second=PER_SECOND, messages_burst=1), user=cell.name + "*")
    check_pace(cell, [cell.login(cell.name + end) for end in "abcd"], topic="a")


@row(READING_MEMBERS, "queue.tenant")
def queue_of_a_tenant(cell):
    cell.name = "tight-" + cell.name
    cell.topic = f"open/{cell.name}/a"
    tenant(cell, user=cell.name)
    check_queue(cell, cell.login(), sites.SMALL_QUEUE, topic="a")
