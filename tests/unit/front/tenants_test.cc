// Fronts mount the packets of tenants, and hold them to their quotas.

#include <gtest/gtest.h>

#include "broker/mqtt/text/gateway_terms.h"
#include "broker/tenancy/tenants.h"
#include "tests/testkit/shorthand.h"

#include "broker/front/connections/admission/assigned_ids.h"

namespace godwit {
namespace {

// The users of the tenant `acme` begin with "a", and those of `acme2` with "b".
struct TenantWorld : testkit::FrontWorld {
  explicit TenantWorld(const tenancy::Quotas& quotas = {}, std::uint16_t threads = 2)
      : FrontWorld({.thread_count = threads}) {
    set({{.name = "acme", .user = "a*", .quotas = quotas}});
    set({{.name = "acme2", .user = "b*"}});
  }
  void set(const tenancy::Tenant& tenant) {
    auto next = std::make_shared<tenancy::Tenants>(tenants->next_edition());
    next->set(tenant);
    tenants = next;
    set_tenants(tenants, {&tenant.definition.name, 1});
    settle();
  }
  testkit::TestClient& log_in(std::string_view id, const std::string& user,
                              testkit::ConnectSpec spec = {}) {
    spec.user_name = user;
    return connect(id, spec, ++logins % thread_count());
  }
  mqtt::ReasonCode attempt(std::string_view id, const std::string& user,
                           testkit::ConnectSpec spec = {}) {
    spec.user_name = user;
    testkit::TestClient& client = open(++logins % thread_count());
    client.send_connect(id, spec);
    return client.expect<mqtt::Connack>().reason_code;
  }
  [[nodiscard]] const tenancy::Account& acme() const { return *tenants->find("acme")->account; }

  std::shared_ptr<const tenancy::Tenants> tenants = std::make_shared<tenancy::Tenants>();
  std::size_t logins = 0;
};

mqtt::ReasonCode retain_for_tenant(testkit::TestClient& client, std::string_view topic,
                                   std::size_t bytes) {
  client.send(
      testkit::make_publish(topic, std::string(bytes, 'x'), mqtt::Qos::kAtLeastOnce, 1, true));
  return client.expect<mqtt::PublishAck>().reason_code;
}

TEST(Mounting, the_amqp_gateway_can_tell_one_user_of_two_tenants_apart) {
  TenantWorld world({}, 1);
  const auto principal_of = [&](const std::string& user) {
    testkit::TestClient& client = world.open(0, false, front::PeerKind::kLocalClient);
    testkit::ConnectSpec spec;
    spec.user_name = user;
    client.send_connect("$amqp/" + std::to_string(++world.logins), spec);
    const auto connack = client.expect<mqtt::Connack>();
    mqtt::Property one;
    for (auto walk = connack.properties.walk(); walk.next(one);) {
      if (one.is_user_property(mqtt::kPrincipalTerm)) {
        return std::string(one.value);
      }
    }
    return std::string();
  };
  const std::string in_acme = principal_of("ann");
  EXPECT_EQ(principal_of("ann"), in_acme);
  EXPECT_NE(principal_of("amy"), in_acme);
  world.set({{.name = "acme", .user = "amy"}});
  world.set({{.name = "acme2", .user = "ann"}});
  EXPECT_NE(principal_of("ann"), in_acme);
}

// The prefix moves a packet over the sizes at which its length takes another byte, and at which it
// is no longer copied in one piece.
TEST(Mounting, keeps_packets_of_every_size_and_layout_whole) {
  for (const auto version : {mqtt::ProtocolVersion::k3_1_1, mqtt::ProtocolVersion::k5_0}) {
    TenantWorld world({}, 1);
    testkit::TestClient& sender = world.log_in("s", "a", testkit::of_version(version));
    const std::vector receivers{
        &world.log_in("r3", "a", testkit::of_version(mqtt::ProtocolVersion::k3_1_1)),
        &world.log_in("r5", "a"), &world.log_in("all", "ops")};
    for (testkit::TestClient* one : receivers) {
      testkit::subscribe(*one, "#", {.qos = mqtt::Qos::kAtLeastOnce});
    }
    for (const std::size_t border : {30U, 130U, 1'025U, 16'390U}) {
      for (std::size_t size = border - 30; size <= border; ++size) {
        const auto qos = static_cast<mqtt::Qos>(size % 2);
        const std::string payload(size, static_cast<char>('a' + size % 26));
        sender.send(testkit::make_publish("t/1", payload, qos, testkit::id_for(qos, 7)));
        for (testkit::TestClient* one : receivers) {
          const auto got = one->expect<mqtt::Publish>();
          ASSERT_EQ(got.topic.text(), one == receivers.back() ? "tenants/acme/t/1" : "t/1");
          ASSERT_EQ(testkit::text_of(got), payload);
          if (qos != mqtt::Qos::kAtMostOnce) {
            one->send(testkit::make_ack(mqtt::PacketType::kPuback, got.packet_id));
          }
        }
      }
    }
    EXPECT_EQ(world.acme().sent, 2 * world.acme().received);
  }
}

TEST(Mounting, ends_a_connection_for_any_cut_of_a_publish_as_without_a_tenant) {
  Bytes properties;
  mqtt::PropertiesWriter(properties).text(mqtt::PropertyId::kResponseTopic, "r");
  mqtt::Publish publish = testkit::make_publish("t", "", mqtt::Qos::kAtLeastOnce, 1);
  publish.properties = mqtt::PropertiesView::from_checked(properties);
  Bytes whole;
  mqtt::encode(publish, mqtt::ProtocolVersion::k5_0, whole);
  TenantWorld world;
  for (std::size_t size = 2; size < whole.size(); ++size) {
    Bytes cut(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(size));
    cut[1] = std::byte(static_cast<std::uint8_t>(size - 2));
    for (const char* user : {"a", "ops"}) {
      testkit::TestClient& client = world.log_in("c", user);
      client.send_raw(cut);
      EXPECT_EQ(client.expect<mqtt::Disconnect>().reason_code, mqtt::ReasonCode::kMalformedPacket);
    }
  }
}

TEST(Mounting, drops_and_counts_a_message_that_the_tenant_cannot_name) {
  TenantWorld world;
  testkit::TestClient& client = world.log_in("c", "a");
  testkit::subscribe(client, "#");
  testkit::TestClient& backend = world.log_in("c", "ops");
  for (const char* topic :
       {"tenants/acme", "tenants/acme/", "tenants/acme/$x", "tenants/acme/ok"}) {
    backend.send(testkit::make_publish(topic, topic));
  }
  EXPECT_EQ(testkit::texts_of(client.take_publishes()),
            std::vector<std::string>{"tenants/acme/ok"});
  EXPECT_EQ(world.metric("godwit_messages_dropped_total", "outside_tenant"), 3);
}

TEST(Mounting, does_not_count_for_the_limit_on_levels) {
  TenantWorld world;
  testkit::TestClient& client = world.log_in("c", "a");
  const std::string topic(mqtt::CodecLimits().topic_levels_max - 1U, '/');
  testkit::subscribe(client, topic);
  client.send(testkit::make_publish(topic, "deep"));
  EXPECT_EQ(client.expect<mqtt::Publish>().topic.text(), topic);
  client.send(testkit::make_publish(topic + '/', "deeper"));
  EXPECT_EQ(client.expect<mqtt::Disconnect>().reason_code, mqtt::ReasonCode::kTopicNameInvalid);
}

TEST(AssignedIds, of_a_tenant_have_a_shard_that_is_up) {
  const front::FrontSettings settings{.shards = {.count = 4, .is_clustered = true}};
  front::HeldLeases leases(settings.shards);
  records::LeaseState lease;
  lease.shard = ShardId(2);
  lease.fresh_until = lease.owns_sessions_until = kNever;
  leases.hear(lease, Instant());
  testkit::CountingRandom random;
  front::AssignedIds ids(settings, leases, random);
  for (int round = 0; round < 20; ++round) {
    session::SessionKey key;
    ids.assign(key, Instant(), "acme");
    key.client_id = mqtt::stored_client_id({"acme", key.client_id.view()});
    EXPECT_EQ(front::client_hash(key, settings) % settings.shards.count, 2U);
  }
}

TEST(TenantChanges, expel_exactly_the_clients_that_no_longer_belong) {
  TenantWorld world;
  const std::vector clients{&world.log_in("c", "a"), &world.log_in("c", "b"),
                            &world.log_in("c", "c"), &world.log_in("d", "ops")};
  world.set({{.name = "acme2", .user = "b*", .quotas = {.connections_max = 1}}});
  world.set({{.name = "acme", .user = "a*"}, tenancy::State::kSuspended});
  world.set({{.name = "third", .user = "c"}});
  for (std::size_t at = 0; at < clients.size(); ++at) {
    EXPECT_EQ(clients[at]->open(), at % 2 == 1) << at;
  }
  EXPECT_EQ(world.attempt("c", "a"), mqtt::ReasonCode::kBanned);
  EXPECT_EQ(world.attempt("$tenant/acme2/c", "ops"), mqtt::ReasonCode::kClientIdentifierNotValid);
  EXPECT_EQ(world.acme().connections(), 0U);
}

TEST(TenantChanges, leave_an_id_of_their_form_alone_until_the_first_tenant_comes) {
  testkit::FrontWorld world({.policy = access::Policy::parse("allow tenant a any #\n"
                                                             "allow client x any #\n"
                                                             "allow client $tenant/a/x any own\n",
                                                             "rules")
                                           .value()});
  testkit::TestClient& client = world.connect("$tenant/a/x", testkit::ConnectSpec());
  EXPECT_EQ(testkit::subscribe(client, "other"), mqtt::ReasonCode::kNotAuthorized);
  EXPECT_EQ(testkit::subscribe(client, "own"), mqtt::ReasonCode::kSuccess);
  world.hold_authentications = true;
  testkit::TestClient& late = world.open();
  late.send_connect("$tenant/a/y", {});
  const auto tenants = std::make_shared<tenancy::Tenants>();
  tenants->set({{.name = "a", .user = "a"}});
  world.set_tenants(tenants, {});
  world.answer_authentications();
  world.settle();
  EXPECT_FALSE(client.open());
  EXPECT_EQ(late.expect<mqtt::Connack>().reason_code, mqtt::ReasonCode::kClientIdentifierNotValid);
}

TEST(TenantChanges, end_a_session_whose_subscriptions_are_below_a_former_mount) {
  TenantWorld world;
  testkit::subscribe(world.log_in("c", "a", testkit::persistent_v5(60)), "#");
  world.set({{.name = "acme", .user = "a*", .mount = "elsewhere/"}});
  testkit::ConnectSpec again = testkit::persistent_v5(60);
  again.user_name = "a";
  EXPECT_EQ(world.attempt("c", "a", again), mqtt::ReasonCode::kServerUnavailable);
  testkit::TestClient& client = world.open();
  client.send_connect("c", again);
  const auto connack = client.expect<mqtt::Connack>();
  EXPECT_EQ(connack.reason_code, mqtt::ReasonCode::kSuccess);
  EXPECT_FALSE(connack.session_present);
}

TEST(TenantQuotas, let_a_client_take_over_its_own_connection) {
  TenantWorld world({.connections_max = 2});
  world.log_in("1", "a");
  world.log_in("2", "a");
  EXPECT_EQ(world.attempt("3", "a"), mqtt::ReasonCode::kQuotaExceeded);
  EXPECT_EQ(world.attempt("3", "b"), mqtt::ReasonCode::kSuccess);
  world.log_in("2", "a").drop();
  world.log_in("1", "a");
  EXPECT_EQ(world.attempt("3", "a"), mqtt::ReasonCode::kSuccess);
  EXPECT_EQ(world.acme().refused_connections, 1U);
}

TEST(TenantQuotas, refuse_only_retained_messages_that_need_more_room) {
  TenantWorld world({.retained_bytes_max = 2'500});
  testkit::TestClient& client = world.log_in("c", "a");
  EXPECT_EQ(retain_for_tenant(client, "1", 1'000), mqtt::ReasonCode::kSuccess);
  EXPECT_EQ(retain_for_tenant(client, "2", 1'000), mqtt::ReasonCode::kSuccess);
  EXPECT_EQ(retain_for_tenant(client, "3", 1'000), mqtt::ReasonCode::kQuotaExceeded);
  EXPECT_EQ(retain_for_tenant(client, "2", 2'000), mqtt::ReasonCode::kQuotaExceeded);
  EXPECT_EQ(retain_for_tenant(world.log_in("c", "b"), "3", 9'000), mqtt::ReasonCode::kSuccess);
  world.set({{.name = "acme", .user = "a*", .quotas = {.retained_bytes_max = 1}}});
  EXPECT_EQ(retain_for_tenant(client, "2", 1'000), mqtt::ReasonCode::kSuccess);
  EXPECT_EQ(retain_for_tenant(client, "1", 0), mqtt::ReasonCode::kSuccess);
  EXPECT_EQ(retain_for_tenant(client, "2", 0), mqtt::ReasonCode::kSuccess);
  EXPECT_EQ(world.acme().retained_bytes, 0);
  EXPECT_EQ(world.acme().refused_retained, 2U);
}

TEST(TenantQuotas, slow_all_clients_of_a_tenant_to_this_nodes_share) {
  TenantWorld world({.messages_per_second = 100});
  world.tenants->find("acme")->account->messages_share = 20;
  const std::vector clients{&world.log_in("1", "a"), &world.log_in("2", "a"),
                            &world.log_in("1", "b")};
  for (std::uint16_t id = 1; id <= 100; ++id) {
    for (testkit::TestClient* one : clients) {
      one->push(testkit::make_publish("t", "", mqtt::Qos::kAtLeastOnce, id));
    }
  }
  world.advance(std::chrono::seconds(2));
  EXPECT_EQ(clients[0]->packets.size() + clients[1]->packets.size(), 60U);
  EXPECT_EQ(clients[2]->packets.size(), 100U);
  world.set({{.name = "acme", .user = "a*"}});
  EXPECT_EQ(clients[0]->packets.size() + clients[1]->packets.size(), 200U);
}

}  // namespace
}  // namespace godwit
