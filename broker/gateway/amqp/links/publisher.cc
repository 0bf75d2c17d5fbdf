#include "broker/gateway/amqp/links/publisher.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace godwit::amqp {

Publisher::Publisher(Context& context, Keepers& keepers)
    : context_(context),
      keepers_(keepers),
      uplink_(context, client_settings(context, context.client_id)) {
  uplink_.on_published = [this](mqtt::PacketId id, mqtt::ReasonCode code) { published(id, code); };
}

void Publisher::publish(Message message, const void* owner, Done done, const KeptGroup& queue) {
  Ticket ticket{owner, std::move(done)};
  if (has_waiting() || !try_publish(message, ticket, queue)) {
    Waiting waiting{std::move(message), std::move(ticket), queue};
    waiting_bytes_ += waiting.memory_bytes();
    waiting_.push_back(std::move(waiting));
  }
}

void Publisher::forget(const void* owner) {
  const auto disarm = [owner](Ticket& ticket) {
    if (ticket.owner == owner) {
      ticket.done = [](const Verdict&) {};
    }
  };
  std::ranges::for_each(in_flight_, disarm);
  std::ranges::for_each(waiting_, disarm, &Waiting::ticket);
}

void Publisher::advance() {
  while (has_waiting() &&
         try_publish(waiting_.front().message, waiting_.front().ticket, waiting_.front().queue)) {
    waiting_bytes_ -= waiting_.pop_front().memory_bytes();
  }
}

bool Publisher::try_publish(const Message& message, Ticket& ticket, const KeptGroup& queue) {
  if (!queue.name.empty() && context_.settings.senders_create_queues) {
    const auto is_kept = keepers_.ensure(queue);
    // Where the operator lets the broker keep nothing, the workers that are attached get it.
    if (!is_kept && is_kept.error().reason != Reason::kNotSupported) {
      ticket.done(fail(is_kept.error()));
      return true;
    }
    if (!is_kept.value_or(true)) {
      return false;
    }
  }
  const auto id = uplink_.client().publish(
      {.topic = mqtt::TopicName::from_checked(message.topic),
       .payload = message.payload,
       .properties = mqtt::PropertiesView::from_checked(message.properties),
       .message_expiry_interval = message.expiry_seconds,
       .qos = message.qos,
       .retain = message.retain},
      context_.now);
  if (!id && client::is_passing(id.error())) {
    return false;
  }
  if (!id) {
    ticket.done(fail(refusal_of(id.error())));
  } else if (*id == mqtt::kNoPacketId) {
    ticket.done({});
  } else {
    ticket.id = *id;
    in_flight_.push_back(std::move(ticket));
  }
  return true;
}

void Publisher::published(mqtt::PacketId id, mqtt::ReasonCode code) {
  auto* found = std::ranges::find(in_flight_, id, &Ticket::id);
  CHECK(found != in_flight_.end());
  const Done done = std::move(found->done);
  in_flight_.erase(found);
  done(mqtt::is_error(code) ? Verdict(fail(refusal_of(code, "the message"))) : Verdict());
}

}  // namespace godwit::amqp
