#include "broker/front/delivery/stages.h"

#include <cstring>
#include <span>

#include "broker/front/state/session_table.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::front {
namespace {

// Returns the start of a name. A receiver of spans refuses text that ends within a character.
std::string name_for_span(std::string_view name) {
  constexpr std::size_t kBytesMax = 256;
  const std::string_view start = name.substr(0, kBytesMax);
  return std::string(start.substr(0, mqtt::find_invalid_utf8(start).value_or(start.size())));
}

void fill_id(std::span<std::byte> id, Random& random) {
  for (std::size_t at = 0; at < id.size(); at += sizeof(std::uint64_t)) {
    const std::uint64_t number = std::max<std::uint64_t>(random.next_u64(), 1);  // 0 is no id.
    std::memcpy(&id[at], &number, sizeof number);
  }
}

}  // namespace

Stages::Stages(const FrontSettings& settings, ConnectionTable& connections, Random& random,
               MetricSheet& metrics, const Instant& turn_time)
    : turn_time_(turn_time),
      settings_(settings.stages),
      connections_(connections),
      random_(random) {
  for (const Stage stage :
       {Stage::kReceived, Stage::kRouted, Stage::kDelivered, Stage::kAcknowledged}) {
    histograms_.at(static_cast<std::size_t>(stage)) = &add_stage(metrics, stage);
  }
  stop_at_all(false, false);
}

void Stages::stop_at_all(bool publishes, bool deliveries) {
  // Any message may have a traceparent.
  publishes_.stop_at_all(publishes || settings_.spans != nullptr);
  deliveries_.stop_at_all(deliveries || settings_.spans != nullptr);
}

bool Stages::received(const Connection& publisher, const mqtt::Publish& publish, Instant read) {
  const std::uint32_t weight = publishes_.take(read);
  if (settings_.clock == nullptr || waiting_.size() >= kWaitingMax) {
    return false;
  }
  auto span = begin_span(session::Span::Kind::kPublish, publisher, publish, read);
  if (weight == 0 && span == nullptr) {
    return false;
  }
  // Deliveries follow before `routed`, so the publish waits outside the list.
  routing_ = {
      .last_stage = publish.qos == mqtt::Qos::kAtMostOnce ? Stage::kRouted : Stage::kAcknowledged,
      .begin = read,
      .weight = weight,
      .span = std::move(span),
      .publisher = publisher.id,
      .packet_id = publish.packet_id};
  reach(routing_, Stage::kReceived, settings_.clock->now());
  return true;
}

void Stages::routed(const Connection& publisher, std::uint64_t next_pending_ack) {
  const Instant now = settings_.clock->now();
  reach(routing_, Stage::kRouted, now);
  if (routing_.last_stage == Stage::kRouted) {
    end_span(routing_, now);
    return;
  }
  routing_.next_pending_ack = next_pending_ack;
  routing_.is_in_buffer = is_acknowledged(publisher, routing_);
  waiting_.push_back(std::move(routing_));
}

void Stages::sent(const Connection& subscriber, const mqtt::Publish& publish, Instant arrived) {
  const std::uint32_t weight = deliveries_.take(turn_time_);
  // The age of a retained or resent message says nothing about its way.
  if (settings_.clock == nullptr || waiting_.size() >= kWaitingMax || publish.retain ||
      publish.dup) {
    return;
  }
  auto span = begin_span(session::Span::Kind::kDeliver, subscriber, publish, arrived);
  if (weight != 0 || span != nullptr) {
    waiting_.push_back({Stage::kDelivered, arrived, weight, std::move(span)});
  }
}

std::unique_ptr<session::Span> Stages::begin_span(session::Span::Kind kind,
                                                  const Connection& client,
                                                  const mqtt::Publish& publish, Instant begin) {
  if (settings_.spans == nullptr) {
    return nullptr;
  }
  const std::optional<session::TraceParent> parent = session::traceparent_of(publish);
  const bool begins_trace = !parent && kind == session::Span::Kind::kPublish &&
                            settings_.untraced_one_in != 0 &&
                            ++untraced_ % settings_.untraced_one_in == 0;
  if (!(parent ? parent->is_sampled : begins_trace) || !settings_.spans->admit()) {
    return nullptr;
  }
  auto span = std::make_unique<session::Span>(
      session::Span{.kind = kind,
                    .parent = parent.value_or(session::TraceParent()),
                    .trace_state = parent ? session::tracestate_of(publish) : "",
                    .begin = begin,
                    .client_id = name_for_span(client_id_of(client)),
                    .topic = name_for_span(publish.topic.text()),
                    .qos = static_cast<std::uint8_t>(publish.qos),
                    .payload_bytes = publish.payload.size()});
  fill_id(span->id, random_);
  if (begins_trace) {
    fill_id(span->parent.trace, random_);
  }
  return span;
}

bool Stages::is_acknowledged(const Connection& publisher, const Timed& timed) {
  const SessionSlot* slot = publisher.slot();
  // A client gets its acknowledgements in order, so only the first that waits has to be looked at.
  const std::uint64_t first = publisher.first_pending_ack();
  return slot != nullptr && !publisher.fanning_out &&
         (first == 0 || first >= timed.next_pending_ack) &&
         (slot->in_shard == nullptr || !slot->in_shard->unanswered.contains(timed.packet_id));
}

void Stages::reach(Timed& timed, Stage stage, Instant now) {
  histograms_.at(static_cast<std::size_t>(stage))->observe(now - timed.begin, timed.weight);
  if (timed.span != nullptr) {
    timed.span->stages.emplace_back(stage, now);
  }
}

void Stages::end_span(Timed& timed, Instant now) const {
  if (const auto span = std::move(timed.span)) {
    span->end = now;
    span->is_unacknowledged = !timed.is_in_buffer;
    settings_.spans->add(std::move(*span));
  }
}

void Stages::finish_waiting() {
  const Instant now = settings_.clock->now();
  std::erase_if(waiting_, [&](Timed& timed) {
    const Connection* publisher = timed.is_in_buffer ? nullptr : connections_.find(timed.publisher);
    if (publisher != nullptr && publisher->is<Open>()) {
      timed.is_in_buffer = is_acknowledged(*publisher, timed);
      if (!timed.is_in_buffer) {
        return false;
      }
    }
    if (timed.is_in_buffer) {
      reach(timed, timed.last_stage, now);
    }
    end_span(timed, now);
    return true;
  });
}

}  // namespace godwit::front
