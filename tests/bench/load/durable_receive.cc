// Turns the packets that a durable run receives into records.
#include <algorithm>
#include <string>

#include "tests/bench/load/durable.h"
#include "tests/bench/load/filler.h"

namespace godwit::bench {
namespace {

Record record_of(Event event, const Connection& connection, std::uint16_t packet_id) {
  Record record;
  record.event = event;
  record.client = static_cast<std::uint16_t>(connection.index);
  record.packet_id = packet_id;
  return record;
}

}  // namespace

void Durable::on_publish(Connection& connection, const Publish& publish) {
  Stamp stamp;
  if (!read_stamp(publish.payload, stamp) || !is_intact(stamp, publish)) {
    ++damaged_;
    return;
  }
  Record record = record_of(Event::kDelivered, connection, publish.packet_id);
  record.publisher = static_cast<std::uint16_t>(stamp.stream);
  record.sequence = stamp.sequence;
  record.qos = publish.qos;
  record.duplicate = publish.duplicate;
  note(record);
}

bool Durable::is_intact(const Stamp& stamp, const Publish& publish) const {
  if (stamp.stream >= options_.publishers || publish.payload.size() != options_.payload_bytes) {
    return false;
  }
  const std::string& topic = plan_.topic_of(stamp.stream);
  return publish.qos == qos_of(stamp.stream) && !publish.retain &&
         std::equal(topic.begin(), topic.end(), publish.topic.begin(), publish.topic.end()) &&
         Filler(stamp.stream, stamp.sequence).matches(publish.payload.subspan(kStampBytes));
}

void Durable::on_received(Connection& connection, const Ack& ack) {
  note(record_of(Event::kReceived, connection, ack.packet_id));
}

void Durable::on_released(Connection& connection, const Ack& ack) {
  note(record_of(Event::kReleased, connection, ack.packet_id));
}

void Durable::on_answer(Connection& connection, const Ack& ack) {
  const OpenPublishes::Publish* publish = clients_.open(connection.index).find(ack.packet_id);
  // A PUBCOMP may report an unknown id if the first PUBCOMP was lost on the way.
  const bool refused = ack.reason >= 0x80 && publish != nullptr && !publish->received;
  if (publish != nullptr && publish->sent_ns != 0) {
    const std::uint64_t now = fleet_.transport().read_time_ns();
    answer_time_.add(now > publish->sent_ns ? now - publish->sent_ns : 0);
  }
  note(record_of(refused ? Event::kRefused : Event::kAnswered, connection, ack.packet_id));
}

}  // namespace godwit::bench
