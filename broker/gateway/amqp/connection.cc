#include "broker/gateway/amqp/connection.h"

#include <utility>

#include "broker/gateway/amqp/translator.h"

namespace godwit::amqp {

Connection::Connection(const Commons& commons, Port& port, Origin origin, Instant now)
    : translator_(std::make_unique<Translator>(commons, port, std::move(origin), now)) {}

Connection::~Connection() = default;

void Connection::receive(ByteView bytes, Instant now) { translator_->advance(now, bytes); }

bool Connection::wants_input() const { return translator_->wants_input(); }

void Connection::heard(Instant now) { translator_->heard(now); }

void Connection::lost(Instant now) {
  translator_->context().is_lost = true;
  translator_->advance(now);
}

ByteView Connection::output() const { return translator_->context().engine.output(); }

void Connection::sent(std::size_t count, Instant now) {
  const bool was_full = output().size() >= Limits::kWaitingBytes;
  translator_->context().engine.sent(count);
  if (was_full) {
    translator_->advance(now);
  }
}

void Connection::receive_mqtt(MqttId id, ByteView bytes, Instant now) {
  Context& context = translator_->context();
  if (const auto found = context.uplinks.find(id); found != context.uplinks.end()) {
    context.now = now;
    found->second->receive(bytes);
    context.deadline = now;  // One round serves a whole batch of calls.
  }
}

void Connection::receive_verdict(MqttId id, std::string_view topics, bool is_allowed, Instant now) {
  Context& context = translator_->context();
  if (const auto found = context.uplinks.find(id); found != context.uplinks.end()) {
    found->second->clearance().take(topics, is_allowed);
    context.deadline = now;
  }
}

void Connection::mqtt_lost(MqttId id, Instant now) {
  Context& context = translator_->context();
  if (const auto found = context.uplinks.find(id); found != context.uplinks.end()) {
    found->second->lost();
    translator_->advance(now);
  }
}

void Connection::tick(Instant now) { translator_->advance(now); }

Instant Connection::next_deadline() const { return translator_->context().deadline; }

void Connection::stop(Instant now) {
  translator_->context().now = now;
  translator_->stop({Reason::kEndedByBroker, "the node stops"});
}

std::size_t Connection::memory_bytes() const { return translator_->memory_bytes(); }

void Connection::evict(Instant now) {
  translator_->context().now = now;
  translator_->stop(
      {Reason::kQuotaExceeded,
       "the connections hold over half of amqp.memory_bytes_max, and this one holds most"});
}

bool Connection::is_finished() const { return translator_->is_finished(); }

}  // namespace godwit::amqp
