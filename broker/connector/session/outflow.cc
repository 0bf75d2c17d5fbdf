#include "broker/connector/session/outflow.h"

#include <fmt/format.h>

#include <tuple>

#include "base/encoding/siphash.h"
#include "broker/connector/session/letter.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::connector {
namespace {

using Fate = Window::Fate;

constexpr std::size_t kBadRetainedMax = 65'536;

// So long after it was asked for, a copy of the retained messages may still enter the queue.
constexpr Duration kCopyTime = std::chrono::seconds(60);
constexpr Duration kBusyMax = std::chrono::milliseconds(50);

std::uint64_t hash_of_topic(const mqtt::Message& message) {
  return siphash({}, as_bytes(message.topic().text()));
}

std::uint64_t hash_of_value(const mqtt::Message& message) {
  return siphash({siphash({}, message.properties().raw()), 0}, message.payload());
}

std::size_t bytes_of(const Shape& shape) {
  std::size_t bytes = shape.payload ? shape.payload->size() : 0;
  for (const Column& column : shape.columns) {
    bytes += column.value ? column.value->size() : 0;
  }
  return bytes;
}

}  // namespace

Outflow::Outflow(const Needs& needs)
    : needs_(needs),
      keeps_retained_(needs.definition.copy_retained && needs.routes.overlap()),
      window_(needs.tally) {}

void Outflow::add(const mqtt::Publish& publish, std::string_view name, mqtt::QueuePlace place) {
  const Definition& definition = needs_.definition;
  const bool is_queued = place.sequence != 0;
  needs_.tally.qos0.add(is_queued ? 0 : 1);
  Held* held = is_queued || up_since_ != kNever
                   ? window_.add(publish, name, place, needs_.clock.now())
                   : nullptr;
  if (held == nullptr) {
    return needs_.tally.qos0_dropped.increment();
  }
  const bool is_state = is_queued && publish.retain && definition.copy_retained;
  // A backlog of QoS 0 is still wanted after `queue_qos0` was turned off.
  const bool is_wanted = is_queued && (!place.was_qos0 || definition.queue_qos0 || !is_state);
  const bool is_safe_way =
      needs_.routes.outward(publish.topic.text()).qos != mqtt::Qos::kAtMostOnce;
  // Without an answer, nothing would show which retained message ends each connection.
  held->view.needs_answer =
      definition.kind != Kind::kMqtt || (is_wanted && is_safe_way) || is_state;
  held->outlasts_outage = (is_wanted && (is_safe_way || definition.queue_qos0 || place.was_qos0) &&
                           !definition.clean_session) ||
                          (is_state && keeps_retained_);
  if (is_queued && is_outdated(*held)) {
    settle(*held, Fate::kFiltered);
  } else if (is_state && is_bad_copy(*held)) {
    make_letter(*held, "rejected", "the same retained message has ended earlier connections");
  }
}

// Another value of the topic, or the same one long after a copy, gets a new try.
bool Outflow::is_bad_copy(const Held& held) {
  const auto found = bad_retained_.find(hash_of_topic(*held.original));
  if (found == bad_retained_.end()) {
    return false;
  }
  if (found->second == hash_of_value(*held.original) && held.published < copy_asked_ + kCopyTime) {
    return true;
  }
  bad_retained_.erase(found);
  return false;
}

// An age is the difference of two times in whole milliseconds, so it may be almost one too high.
bool Outflow::is_outdated(const Held& held) const {
  return !held.outlasts_outage && held.published + std::chrono::milliseconds(1) < up_since_;
}

void Outflow::interrupt() {
  up_since_ = kNever;
  next_ = 0;
  inquiry_.interrupt();
  for (Held* held = window_.open_from(0); held != nullptr;
       held = window_.open_from(held->view.ticket + 1)) {
    if (!held->outlasts_outage && needs_.clock.now() >= held->stays_until) {
      settle(*held, held->is_queued() ? Fate::kFiltered : Fate::kRejected);
    }
  }
}

void Outflow::tick(Instant now, Instant copy_asked) {
  copy_asked_ = copy_asked;
  resumes_at_ = now < resumes_at_ ? resumes_at_ : kNever;
  if (!needs_.definition.select.empty()) {
    sift(now);
  }
}

// Runs `select` ahead, while the target works on earlier messages. Filtered messages behind a
// refused one can then leave the window, which makes room for a witness.
void Outflow::sift(Instant now) {
  constexpr Duration kSlice = std::chrono::microseconds(300);  // Sockets are served in between.
  for (Held* held = window_.open_from(sifted_ + 1);
       held != nullptr && shape_bytes_ <= kShapeBytesMax; held = window_.open_from(sifted_ + 1)) {
    if (needs_.clock.now() > now + kSlice) {
      resumes_at_ = now;
      return;
    }
    sifted_ = held->view.ticket;
    if (!held->shape) {
      std::ignore = prepare(*held, now);
    }
  }
}

const Outgoing* Outflow::next() {
  const Instant start = needs_.clock.now();
  for (Instant now = start; now < start + kBusyMax; now = needs_.clock.now()) {
    const bool is_inquiry = inquiry_.is_on();
    Held* held = is_inquiry ? inquiry_.pick() : window_.open_from(next_);
    if (held == nullptr || (shape_bytes_ > kShapeBytesMax && !is_inquiry && !held->shape &&
                            held != window_.open_from(0))) {
      return nullptr;
    }
    const std::uint64_t ticket = held->view.ticket;
    if (inquiry_.has_arrived(ticket)) {
      delivered(held->view);
    } else if (prepare(*held, now)) {
      if (!take_turn(now)) {
        return nullptr;
      }
      held->view.is_witness = inquiry_.is_seeking();
      if (held->view.needs_answer && held->original->retain() && needs_.definition.copy_retained) {
        held->stays_until = now + kCopyTime;
      }
      if (is_inquiry) {
        inquiry_.hand_out(ticket);
      } else {
        next_ = ticket + 1;
      }
      return &held->view;
    } else if (!is_inquiry) {
      next_ = ticket + 1;
    }
  }
  resumes_at_ = start;
  return nullptr;
}

bool Outflow::prepare(Held& held, Instant now) {
  mqtt::Publish& publish = held.view.publish;
  publish = mqtt::to_publish(*held.original, now);
  publish.qos = held.was_qos0 ? mqtt::Qos::kAtMostOnce : held.original->qos();
  publish.retain = held.original->retain();
  if (!held.shape) {
    auto shape = needs_.shaper.shape(held.view);
    if (!shape) {
      make_letter(held, "rejected", shape.error().text);
    } else if (!*shape) {
      settle(held, Fate::kFiltered);
    } else {
      held.shape = *std::move(shape);
      shape_bytes_ += bytes_of(*held.shape);
    }
  }
  if (held.shape) {
    held.shape->put_into(held.view);
  }
  return held.shape.has_value();
}

bool Outflow::take_turn(Instant now) {
  constexpr Duration kBurst = std::chrono::milliseconds(20);  // It makes up for a late wake-up.
  const std::uint32_t rate = needs_.definition.messages_per_second_max;
  if (rate == 0) {
    return true;
  }
  if (now < allowed_at_) {
    resumes_at_ = allowed_at_;
    return false;
  }
  allowed_at_ = std::max(allowed_at_, now - kBurst) + Duration(std::chrono::seconds(1)) / rate;
  return true;
}

void Outflow::settle(Held& held, Fate fate) {
  Tally& tally = needs_.tally;
  held.fate = fate;
  if (held.shape) {
    shape_bytes_ -= bytes_of(*held.shape);
    held.shape.reset();
  }
  if (fate == Fate::kDelivered) {
    tally.delivered.increment();
    tally.qos0_delivered.add(held.is_queued() ? 0 : 1);
  } else if (fate == Fate::kFiltered) {
    tally.filtered.increment();
    tally.qos0_filtered.add(held.is_queued() ? 0 : 1);
  } else if (!held.is_queued()) {
    tally.qos0_dropped.increment();
  }
}

void Outflow::delivered(const Outgoing& message, bool is_stored) {
  Held& held = window_.at(message.ticket);
  believed_ = message.needs_answer ? 0 : believed_;
  if (inquiry_.passed(held, is_stored)) {
    last_delivered_ = held.is_queued() ? message.sequence : last_delivered_;
    settle(held, Fate::kDelivered);
  }
}

void Outflow::left_out(const Outgoing& message) {
  settle(window_.at(message.ticket), Fate::kDelivered);
}

void Outflow::reject(const Outgoing& message, std::string_view why) {
  make_letter(window_.at(message.ticket), "rejected", why);
}

void Outflow::make_letter(Held& held, std::string_view reason, std::string_view why) {
  needs_.tally.rejected.increment();
  const mqtt::Message& original = *held.original;
  // Two kinds of message get no dead letter: one of QoS 0 that has bypassed the queue, and one
  // that is a dead letter itself.
  if (!held.is_queued() || original.topic().text().starts_with(mqtt::kDeadPrefix)) {
    return settle(held, Fate::kRejected);
  }
  if (original.retain() && needs_.definition.copy_retained && held.ends_connection &&
      bad_retained_.size() < kBadRetainedMax) {
    bad_retained_[hash_of_topic(original)] = hash_of_value(original);
  }
  const std::string client_id = needs_.definition.session_id();
  const Letter letter(original.topic().text(), original.properties(),
                      {reason, why, client_id, needs_.milliseconds_since_1970()});
  letters_.add(letter.with(original.payload()), needs_.clock.now());
  rejecting_.push_back(held.view.ticket);
  settle(held, Fate::kRejecting);
}

void Outflow::follow_letters() {
  for (; rejecting_.size() > letters_.size(); rejecting_.pop_front()) {
    settle(window_.at(rejecting_.front()), Fate::kRejected);
  }
}

Sequel Outflow::refused(const Outgoing& message, const Refusal& refusal) {
  Held& held = window_.at(message.ticket);
  const std::uint16_t tries_max = needs_.definition.tries_max;
  held.ends_connection = refusal.tries_by_default != 0;
  // A message that the end of the attempt would drop cannot wait for a witness.
  const bool cannot_wait =
      held.is_queued() ? held.ends_connection && !held.outlasts_outage : tries_max != 0;
  const bool is_believed = (tries_max == 0 && refusal.is_clear) ||
                           ((refusal.is_clear || cannot_wait) && believed_ < kBelievedMax);
  if (is_believed && (refusal.tries_by_default == 0 || !held.is_queued())) {
    ++believed_;
    make_letter(held, "rejected", refusal.why);
    return Sequel::kSettled;
  }
  const std::uint16_t tries = tries_max != 0 ? tries_max : refusal.tries_by_default;
  if (tries == 0 || !held.is_queued()) {
    return stop_at(held);
  }
  switch (inquiry_.refused(held, {tries, !is_believed}, needs_.clock.now())) {
    case Inquiry::Finding::kPause:
      return stop_at(held);
    case Inquiry::Finding::kNothingPasses:
      remark_ = "; later messages fail too, so all of them wait";
      return Sequel::kStop;
    case Inquiry::Finding::kBadMessage:
      believed_ += is_believed ? 1 : 0;
      make_letter(held, "rejected", refusal.why);
      break;
    case Inquiry::Finding::kGoOn:
      break;
  }
  next_ = 0;
  return Sequel::kAgain;
}

Sequel Outflow::stop_at(const Held& held) {
  constexpr std::size_t kShownBytesMax = 100;
  if (held.is_queued()) {
    remark_ = fmt::format("; the message {} to {} waits", held.id,
                          held.original->topic().text().substr(0, kShownBytesMax));
  }
  return Sequel::kStop;
}

const Window::Held* Outflow::first_waiting() {
  const Held* held = window_.open_from(0);
  while (held != nullptr && !held->is_queued()) {
    held = window_.open_from(held->view.ticket + 1);
  }
  return held;
}

std::uint32_t Outflow::skip(std::uint32_t count) {
  std::uint32_t skipped = 0;
  for (Held* held = window_.open_from(0); held != nullptr && skipped < count;
       held = window_.open_from(held->view.ticket + 1), ++skipped) {
    make_letter(*held, "skipped", "an operator has skipped it");
  }
  return skipped;
}

}  // namespace godwit::connector
