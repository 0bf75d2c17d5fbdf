#include "broker/connector/kinds/kafka/attempt.h"

#include <array>

#include "base/os/user_file.h"
#include "broker/connector/kinds/kafka/consumer.h"
#include "broker/connector/kinds/kafka/producer.h"

namespace godwit::kafka {
namespace {

// Commits, lookups and time limits are due no more exactly than this.
constexpr Duration kTurnPauseMax = std::chrono::milliseconds(200);
constexpr Duration kLeavingMax = std::chrono::seconds(3);

// Finishes what is under way after a fault, since each further attempt would repeat it. Returns
// false if the attempt must end at once.
template <class Direction>
bool wind_down(Direction& direction, const Client& client, connector::Port& port) {
  direction.leave();
  const Instant end = port.now() + kLeavingMax;
  while (!direction.is_settled() && direction.turn() && port.now() < end) {
    pollfd bell = client.awaited();
    if (!port.wait(port.now() + kTurnPauseMax, {&bell, 1})) {
      return false;
    }
  }
  return true;
}

Outcome carry(Client& out, Client& in, const connector::Field& key, connector::Port& port) {
  Producer producer(out, key, port);
  Consumer consumer(in, port);
  const bool produces = out.handle() != nullptr;
  const bool consumes = in.handle() != nullptr;
  bool is_ready = false;
  while (true) {
    if (auto sent = producer.turn(); !sent) {
      out.cut();
      wind_down(consumer, in, port);
      return sent;
    }
    if (auto taken = consumer.turn(); !taken) {
      if (wind_down(producer, out, port)) {
        wind_down(consumer, in, port);
      }
      return taken;
    }
    if (!is_ready && out.is_ready() == produces && consumer.is_ready() == consumes) {
      is_ready = true;
      port.ready();
    }
    std::array awaited = {out.awaited(), in.awaited()};
    if (!port.wait(port.now() + (consumer.has_more() ? Duration() : kTurnPauseMax), awaited)) {
      return {};
    }
  }
}

}  // namespace

Outcome attempt(const connector::Definition& definition, const outbound::Credentials& credentials,
                connector::Port& port) {
  const auto key = connector::parse_field(definition.key);
  if (!key) {
    return fail(Fault{"key " + key.error().text, true});
  }
  const auto chain = os::MemoryFile::make(credentials.tls.certificate);
  if (!chain) {
    return fail(Fault{chain.error().text});
  }
  const auto settings = common_settings(definition, credentials, chain->path());
  if (!settings) {
    return fail(settings.error());
  }
  Client out(definition, port);
  Client in(definition, port);
  Outcome outcome;
  if (!definition.out.empty() || definition.in.empty()) {
    outcome = out.open(RD_KAFKA_PRODUCER, producer_settings(*settings), {definition.topic});
  }
  if (outcome && !definition.in.empty()) {
    outcome = in.open(RD_KAFKA_CONSUMER,
                      consumer_settings(*settings, definition, port.cluster_name()), definition.in);
  }
  if (outcome) {
    outcome = carry(out, in, *key, port);
  }
  // Another node may own the connector by now, and the consumer, which ends first, takes a moment.
  out.cut();
  return outcome;
}

}  // namespace godwit::kafka
