#include "broker/connector/kinds/kafka/attempt.h"

#include <array>

#include "broker/connector/kinds/kafka/consumer.h"
#include "broker/connector/kinds/kafka/producer.h"

namespace godwit::kafka {
namespace {

// Commits, lookups and time limits are due no more exactly than this.
constexpr Duration kTurnPauseMax = std::chrono::milliseconds(200);

// A client that was not opened takes no part.
Outcome carry(Client& out, Client& in, const connector::Field& key, connector::Port& port) {
  Producer producer(out, key, port);
  Consumer consumer(in, port);
  const bool produces = out.handle() != nullptr;
  const bool consumes = in.handle() != nullptr;
  bool is_ready = false;
  while (true) {
    auto outcome = produces ? producer.turn() : Outcome();
    if (outcome && consumes) {
      outcome = consumer.turn();
    }
    if (!outcome) {
      return outcome;
    }
    if (!is_ready && out.is_ready() == produces && in.is_ready() == consumes) {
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

Outcome attempt(const connector::Definition& definition, connector::Port& port) {
  const auto key = connector::parse_field(definition.key);
  if (!key) {
    return fail(Fault{"key " + key.error().text, true});
  }
  const auto settings = common_settings(definition, port);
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
    outcome = in.open(RD_KAFKA_CONSUMER, consumer_settings(*settings, definition), definition.in);
  }
  if (outcome) {
    outcome = carry(out, in, *key, port);
  }
  // Another node may own the connector by now, and the consumer, which ends first, takes a moment.
  out.cut();
  return outcome;
}

}  // namespace godwit::kafka
