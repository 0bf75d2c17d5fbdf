#include "broker/shard/delivery/dead_letters.h"

#include <utility>

namespace godwit::shard {

std::optional<records::MessageRecord> DeadLetters::read(
    const records::QueuedMessage& message) const {
  const auto body = bodies_.read(message.body);
  if (!body) {
    return std::nullopt;
  }
  BigEndianReader reader(body->record);
  return records::take_record(reader).value();
}

bool DeadLetters::is_of_a_shard(const records::QueuedMessage& message) const {
  const auto record = read(message);
  return record && record->publisher == 0 && record->topic.text().starts_with(mqtt::kDeadPrefix);
}

void DeadLetters::note_drop(DurableSession& session, const records::QueuedMessage& message,
                            std::string_view reason, Effects& effects) {
  records::SessionRow& row = session.row;
  const auto record = row.dead_letters ? read(message) : std::nullopt;
  if (!record || record->topic.text().starts_with(mqtt::kDeadPrefix)) {
    row.dropped += row.is_counted ? 1 : 0;
    return;
  }
  auto letter = bytes_under_way() < kLetterBytesMax
                    ? records::dead_letter_of(*record, reason, row.client_id, counters_.time)
                    : std::nullopt;
  if (!letter) {
    ++row.dropped;
    ++effects.dead_letters_lost;
    return;
  }
  ++row.dead_lettered;
  ++effects.dead_letters;
  counters_.last_will = records::after(counters_.last_will);
  wills_.add(counters_.last_will, {.message = *std::move(letter),
                                   .due = counters_.time,
                                   .client_id = row.client_id,
                                   .user_name = std::string(mqtt::kConnectorUser),
                                   .tenant = row.tenant});
}

bool DeadLetters::stalls(DurableSession& session) {
  const records::QueueRow* first =
      is_busy() ? session.queue.front(sessions_.store_of(session)) : nullptr;
  const auto body = first == nullptr ? std::nullopt : bodies_.read(first->message.body);
  if (!body || !has_expired(*body, counters_.time)) {
    return false;
  }
  session.row.is_stalled = true;
  sessions_.touch(session);
  stalled_.insert(session.number);
  return true;
}

void DeadLetters::load(const DurableSession& session) {
  if (session.row.is_stalled) {
    stalled_.insert(session.number);
  }
}

DurableSession* DeadLetters::take_stalled() {
  while (!stalled_.empty() && !is_busy()) {
    if (DurableSession* session = sessions_.find(stalled_.extract(stalled_.begin()).value())) {
      session->row.is_stalled = false;
      sessions_.touch(*session);
      return session;
    }
  }
  return nullptr;
}

}  // namespace godwit::shard
