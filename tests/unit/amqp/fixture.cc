#include "tests/unit/amqp/fixture.h"

#include "broker/front/delivery/gateway_port.h"

namespace godwit::amqp {

Peer::Peer(testkit::FrontWorld& of, const Commons& commons, const Login& how, std::size_t number)
    : world(of),
      login(how),
      server(commons, *this, {std::to_string(number), how.certificate_name}, of.now()) {
  pn_connection_driver_init(&driver, nullptr, nullptr);
  if (login.mechanism != nullptr) {
    pn_connection_set_user(driver.connection, "ann");
    pn_connection_set_password(driver.connection, login.password);
    pn_sasl_allowed_mechs(pn_sasl(driver.transport), login.mechanism);
    pn_sasl_set_allow_insecure_mechs(pn_sasl(driver.transport), true);
  }
  pn_connection_set_container(driver.connection, "app");
  pn_connection_open(driver.connection);
  session = pn_session(driver.connection);
  pn_session_open(session);
}

void Peer::open_mqtt(MqttId id) {
  testkit::TestClient& client = world.open(0, false, front::PeerKind::kLocalClient);
  client.decodes = false;
  if (!login.certificate_name.empty()) {
    world.identify(client, {.address = {}, .certificate_name = login.certificate_name});
  }
  clients[id] = &client;
}

bool Peer::move_amqp() {
  const std::string output(as_text(server.output()));
  server.sent(output.size(), world.now());
  if (login.is_raw) {
    heard += output;
    return !output.empty();
  }
  for (std::string_view rest = output; !rest.empty();) {
    const auto taken = pn_transport_push(driver.transport, rest.data(), rest.size());
    rest.remove_prefix(taken > 0 ? static_cast<std::size_t>(taken) : rest.size());
  }
  while (pn_connection_driver_next_event(&driver) != nullptr) {
  }
  const pn_bytes_t input = pn_connection_driver_write_buffer(&driver);
  if (input.size == 0 || !server.wants_input()) {
    return !output.empty();
  }
  server.receive(as_bytes({input.start, input.size}), world.now());
  pn_connection_driver_write_done(&driver, input.size);
  return true;
}

bool Peer::move_mqtt() {
  world.settle();
  for (const auto& [key, client] : clients) {
    const MqttId id = key;
    if (paused[id] || !hears_broker) {
      continue;
    }
    if (const Bytes bytes = client->take_bytes(); !bytes.empty()) {
      server.receive_mqtt(id, ByteView(bytes).first(1), world.now());
      server.receive_mqtt(id, ByteView(bytes).subspan(1), world.now());
      return true;
    }
    if (!client->open()) {
      clients.erase(id);
      server.mqtt_lost(id, world.now());
      return true;
    }
  }
  return false;
}

std::uint32_t Peer::rules_version() const { return world.front(0).gateway_port().rules_version(); }

bool Peer::move_verdicts() {
  if (!hears_broker || questions.empty()) {
    return false;
  }
  const front::GatewayPort& port = world.front(0).gateway_port();
  for (const auto& [id, topics] : std::exchange(questions, {})) {
    if (!clients.contains(id) || !clients.at(id)->open()) {
      continue;
    }
    if (const auto verdict = port.may_receive(clients.at(id)->connection_index(), topics)) {
      server.receive_verdict(id, topics, *verdict, world.now());
    }
  }
  return true;
}

AmqpTest::AmqpTest()
    : world({.policy = *access::Policy::parse("deny everyone any secret/#\nallow everyone any #\n",
                                              "rules")}) {}

void AmqpTest::run() {
  for (bool has_moved = true; std::exchange(has_moved, false);) {
    for (Peer& peer : peers) {
      if (peer.server.next_deadline() <= world.now()) {
        peer.server.tick(world.now());
        has_moved = true;
      }
      has_moved = peer.move_amqp() || has_moved;
      has_moved = peer.move_mqtt() || has_moved;
      has_moved = peer.move_verdicts() || has_moved;
    }
  }
}

void AmqpTest::set_rules(const std::string& lines) {
  world.set_policy(*access::Policy::parse(lines + "\nallow everyone any #", "rules").value());
  run();
}

void AmqpTest::wait(Duration duration) {
  run();
  for (const Instant end = world.now() + duration; world.now() < end; run()) {
    Instant next = end;
    for (const Peer& peer : peers) {
      next = std::min(next, peer.server.next_deadline());
    }
    world.advance(next - world.now());
  }
}

Peer& AmqpTest::connect(const Login& login) {
  Peer& peer = peers.emplace_back(world, Commons{settings, counters, visit_lines}, login, ++names);
  run();
  return peer;
}

Peer& AmqpTest::connect_raw(std::string_view bytes) {
  Peer& peer = connect({.is_raw = true});
  write(peer, bytes);
  return peer;
}

void AmqpTest::write(Peer& peer, std::string_view bytes) {
  peer.server.receive(as_bytes(bytes), world.now());
  run();
}

pn_link_t* AmqpTest::open(pn_link_t* link) {
  pn_link_open(link);
  run();
  return link;
}

pn_link_t* AmqpTest::sender(Peer& peer, const char* address) {
  pn_link_t* link = pn_sender(peer.session, std::to_string(++names).c_str());
  pn_terminus_set_address(pn_link_target(link), address);
  return open(link);
}

pn_link_t* AmqpTest::receiver(Peer& peer, const char* address, int credit, const char* name) {
  pn_link_t* link =
      pn_receiver(peer.session, name != nullptr ? name : std::to_string(++names).c_str());
  pn_terminus_set_address(pn_link_source(link), address);
  pn_terminus_set_durability(pn_link_source(link), name != nullptr ? PN_DELIVERIES : PN_NONDURABLE);
  grant(open(link), credit);
  return link;
}

void AmqpTest::grant(pn_link_t* link, int credit) {
  pn_link_flow(link, credit);
  run();
}

pn_delivery_t* AmqpTest::send(pn_link_t* link, std::string_view sections) {
  const std::string tag = std::to_string(++names);
  pn_delivery_t* delivery = pn_delivery(link, pn_dtag(tag.data(), tag.size()));
  pn_link_send(link, sections.data(), sections.size());
  pn_link_advance(link);
  run();
  return delivery;
}

void AmqpTest::publish(const char* topic, std::string_view letters) {
  pn_link_t* link = sender(connect(), topic);
  for (const char letter : letters) {
    EXPECT_EQ(pn_delivery_remote_state(send(link, data({&letter, 1}))), PN_ACCEPTED);
  }
}

std::vector<Arrived> AmqpTest::take(pn_link_t* link) {
  run();
  std::vector<Arrived> all;
  for (; pn_link_current(link) != nullptr; pn_link_advance(link)) {
    std::string sections(pn_delivery_pending(pn_link_current(link)), '\0');
    pn_link_recv(link, sections.data(), sections.size());
    all.push_back(
        {pn_link_current(link), sections, read_message(as_bytes(sections), "", {}).value()});
  }
  return all;
}

void AmqpTest::settle(const Arrived& arrived, std::uint64_t outcome) {
  pn_delivery_update(arrived.delivery, outcome);
  pn_delivery_settle(arrived.delivery);
  run();
}

std::string AmqpTest::accept_all(pn_link_t* link) {
  std::string payloads;
  for (auto all = take(link); !all.empty(); all = take(link)) {
    for (const Arrived& arrived : all) {
      payloads += as_text(arrived.message.payload);
      settle(arrived, PN_ACCEPTED);
    }
  }
  return payloads;
}

}  // namespace godwit::amqp
