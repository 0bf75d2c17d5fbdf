#include "broker/records/peers/answer_writer.h"

#include <array>
#include <utility>

#include "base/check.h"
#include "base/encoding/crc32c.h"
#include "broker/records/commands/command_proto.h"
#include "broker/records/protobuf/proto_bytes.h"
#include "proto/shard/v1/peer_batch.pb.h"

namespace godwit::records {
namespace {

namespace pb = godwit::shard::v1;

void write(pb::Owner& to, const Owner& owner) {
  to.set_attachment(owner.attachment.value());
  to.set_connection(owner.connection.value());
  to.set_session(owner.session.value());
  to.set_epoch(owner.epoch.value());
}

void write(pb::Exchange& to, const Owner& owner, mqtt::PacketId packet_id, bool known = true) {
  write(*to.mutable_owner(), owner);
  to.set_packet_id(packet_id.value());
  to.set_is_unknown(!known);
}

// Writes a session event into a protobuf Told.
class EventWriter {
 public:
  explicit EventWriter(pb::Told& to) : to_(to) {}

  void operator()(Opened& opened) const {
    pb::Opened& to = *to_.mutable_opened();
    write(*to.mutable_owner(), opened.owner);
    to.set_session_present(opened.session_present);
    to.set_client_hash(opened.client_hash);
    to.set_serial(opened.serial);
    to.set_is_counted(opened.is_counted);
    to.set_queued_qos0(static_cast<std::uint32_t>(opened.queued_qos0));
    for (Subscribe::One& one : opened.subscriptions) {
      records::write(*to.add_subscriptions(), one);
    }
  }
  void operator()(const OpenRefused& refused) const {
    pb::OpenRefused& to = *to_.mutable_open_refused();
    to.set_attachment(refused.attachment.value());
    to.set_connection(refused.connection.value());
    to.set_reason(static_cast<std::uint32_t>(refused.reason));
  }
  void operator()(const Fence& fence) const {
    write(*to_.mutable_fence()->mutable_former(), fence.former);
    write(*to_.mutable_fence()->mutable_by(), fence.by);
  }
  void operator()(const Qos2Received& received) const {
    write(*to_.mutable_qos2_received(), received.owner, received.packet_id);
  }
  void operator()(const Qos2Completed& completed) const {
    write(*to_.mutable_qos2_completed(), completed.owner, completed.packet_id, completed.known);
  }
  void operator()(const SendPubrel& send) const {
    write(*to_.mutable_send_pubrel(), send.owner, send.packet_id, send.known);
  }
  void operator()(const WrongAck& wrong) const {
    write(*to_.mutable_wrong_ack(), wrong.owner, wrong.packet_id);
  }
  void operator()(ShareFreed& freed) const {
    write(*to_.mutable_share_freed()->mutable_owner(), freed.owner);
    to_.mutable_share_freed()->set_filter(std::move(freed.filter));
    to_.mutable_share_freed()->set_room(static_cast<std::uint32_t>(freed.room));
  }

 private:
  pb::Told& to_;
};

// Finds deliveries of one peer batch that have the same message. Two messages with one slot only
// cost a repetition, so a client gains nothing by choosing them.
class SameMessages {
 public:
  // Returns how many answers earlier the message of `answer` was seen, or 0.
  std::uint32_t distance(const Answers::One& answer) {
    const auto* delivered = std::get_if<Delivered>(&answer.answer);
    if (delivered == nullptr) {
      return 0;
    }
    const SharedText& record = delivered->record;
    if (seen_.at(slot_) == nullptr || !record.shares_with(record_of(*seen_.at(slot_)))) {
      slot_ = crc32c(as_bytes(record)) % seen_.size();
    }
    const Answers::One* earlier = std::exchange(seen_.at(slot_), &answer);
    const bool is_same = earlier != nullptr && record == record_of(*earlier);
    return is_same ? static_cast<std::uint32_t>(&answer - earlier) : 0;
  }

 private:
  static const SharedText& record_of(const Answers::One& one) {
    return std::get<Delivered>(one.answer).record;
  }

  std::array<const Answers::One*, 256> seen_{};
  std::size_t slot_ = 0;
};

// Fills the protobuf answer that is passed to the constructor.
class AnswerWriter {
 public:
  AnswerWriter(pb::Answer& to, std::uint32_t same_as) : to_(to), same_as_(same_as) {}

  void operator()(const Done& done) const { to_.set_done(done.token.value()); }
  void operator()(const Refused& refused) const {
    to_.mutable_refused()->set_token(refused.token.value());
    to_.mutable_refused()->set_reason(static_cast<std::uint32_t>(refused.reason));
  }
  void operator()(Told& told) const {
    to_.mutable_told()->set_shard(told.shard.value());
    std::visit(EventWriter(*to_.mutable_told()), told.event);
  }
  void operator()(Delivered& delivered) const {
    const Delivery& delivery = delivered.delivery;
    pb::Delivered& to = *to_.mutable_delivered();
    to.set_shard(delivered.shard.value());
    write(*to.mutable_owner(), delivery.owner);
    to.set_sequence(delivery.sequence.value());
    to.set_packet_id(delivery.packet_id.value());
    to.set_dup(delivery.dup);
    to.set_qos(static_cast<std::uint32_t>(delivery.qos));
    to.set_retain(delivery.retain);
    to.mutable_identifiers()->Add(delivery.identifiers.begin(), delivery.identifiers.end());
    to.set_time_ms(to_milliseconds(delivery.time));
    to.set_age_ms(static_cast<std::uint64_t>(delivered.age.count()));
    to.set_same_as(same_as_);
    to.set_acks_have_time(delivery.acks_have_time);
    if (same_as_ == 0) {
      to.set_message(delivered.record.view().data(), delivered.record.size());
    }
  }
  void operator()(ForNode& message) const {
    pb::ForNode& to = *to_.mutable_for_node();
    to.set_shard(message.shard.value());
    to.set_sequence(message.sequence.value());
    to.set_message(std::move(message.record));
    to.set_is_old(message.is_old);
    to.set_hand_ons(message.hand_ons);
    to.set_age_ms(static_cast<std::uint64_t>(message.age.count()));
  }
  void operator()(RetainedFound& found) const {
    to_.mutable_retained_found()->set_number(found.number);
    to_.mutable_retained_found()->set_is_as_far(found.is_as_far);
    to_.mutable_retained_found()->set_message(std::move(found.record));
  }
  void operator()(HistorySlice& slice) const {
    pb::HistorySlice& to = *to_.mutable_history_slice();
    to.set_number(slice.number);
    to.set_parts(slice.parts);
    to.set_life(slice.life);
    to.set_now_ms(to_milliseconds(slice.now));
    to.set_trimmed_ms(to_milliseconds(slice.trimmed));
    to.set_restored_ms(to_milliseconds(slice.restored));
    to.set_first(slice.first);
    to.set_end(slice.end);
    to.set_next(slice.next);
    for (const HistorySlice::Place& place : slice.places) {
      to.add_places(place.sequence);
      to.add_places(to_milliseconds(place.time));
    }
    to.set_messages(std::move(slice.messages));
    to.set_record(std::move(slice.record));
  }
  // These answers go only to fronts of the same process, never into a peer batch.
  void operator()(const RouteTold& /*told*/) const { CHECK(false); }
  void operator()(const RetainedTold& /*told*/) const { CHECK(false); }
  void operator()(const NodeRouteTold& /*told*/) const { CHECK(false); }
  void operator()(const RoutesTold& /*told*/) const { CHECK(false); }
  void operator()(const LeaseState& /*lease*/) const { CHECK(false); }
  void operator()(const NodeNamed& /*named*/) const { CHECK(false); }
  void operator()(const MoveClients& /*move*/) const { CHECK(false); }
  void operator()(const WillToMatch& /*will*/) const { CHECK(false); }
  void operator()(const ConnectionLost& /*lost*/) const { CHECK(false); }
  void operator()(const CutOff& /*cut*/) const { CHECK(false); }
  void operator()(const RoutesSwept& /*swept*/) const { CHECK(false); }
  void operator()(const FeaturesTold& /*told*/) const { CHECK(false); }
  void operator()(const ReadBegins& /*begins*/) const { CHECK(false); }
  void operator()(const DelayedUse& /*use*/) const { CHECK(false); }

 private:
  pb::Answer& to_;
  std::uint32_t same_as_;
};

}  // namespace

void write_shard_answers(pb::PeerBatch& to, PeerBatch& peer_batch, bool shares_messages) {
  SameMessages same;
  for (Answers::One& answer : peer_batch.answers) {
    pb::Answer& one = *to.add_answers();
    one.set_thread(answer.to.value());
    std::visit(AnswerWriter(one, shares_messages ? same.distance(answer) : 0), answer.answer);
  }
}

}  // namespace godwit::records
