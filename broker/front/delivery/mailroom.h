// The Mailroom collects a turn's mail to the other fronts of the process, in one batch per thread.
//
// A publish travels as a record: its fixed fields, then the packet. The packet is the received one
// if that can be passed on unchanged. Otherwise the PUBLISH is encoded as 5.0, whose layout can
// hold every field. So most messages are copied once on their way, and are neither decoded again
// nor encoded. Only this file knows the record's format.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "broker/front/delivery/mail.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/records/group_list.h"

namespace godwit::front {

// A ShareTarget accompanies a publish that goes to one member of a shared group.
struct ShareTarget {
  std::uint64_t group = 0;
  routing::SharedMember member;
  // `refusals` counts the members that have refused the message. The count is valid only while the
  // group has this `version` (routing::SharedGroup::version). `is_forbidden` means that one of
  // these members may not see the message.
  std::uint32_t refusals = 0;
  std::uint32_t version = 0;
  bool is_forbidden = false;
  bool is_last_resort = false;  // The member is full, and drops what it has no room for.
  std::uint32_t hand_ons = 0;   // As in records::ForNode.
  std::uint32_t publisher = 0;  // A hash of the publisher.
  // This is the message's packet id in the group's session, where it stays until the member has
  // finished with it (fanout/shared/group_storage.h). kNoPacketId means that no shard stores the
  // message.
  mqtt::PacketId kept = mqtt::kNoPacketId;
  // The value of GroupStorage::opening when the message was offered; it reveals a stale message
  // that comes back. 0 turns this check off, and the message relies on the order of mail.
  std::uint32_t opening = 0;
};

// A MailedPublish is one publish on its way between fronts.
struct MailedPublish {
  TenantId tenant;
  std::uint32_t publisher = 0;  // Hash of the publisher, for the receiver's shared groups.
  bool deliver = true;          // Deliver to the subscribers of the receiving front.
  bool retain = false;          // Retain it: the receiving front is the topic's home.
  Instant received{};
  Instant published = kNever;  // As PublishSource::published.
  std::optional<ShareTarget> share;
  bool is_for_groups = true;  // False: only for sessions.
  bool is_in_shards = false;  // This field and the next are those of PublishSource.
  bool has_expired = false;
  // These groups get the message in their shards or at other nodes.
  records::GroupList named = {};
  mqtt::Publish publish;
  // This is `publish` as a whole packet without topic alias, in the layout of `version`. If it is
  // empty, append_record encodes `publish`. It is never empty when it is read from a record.
  ByteView packet{};
  mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k5_0;
};

// Appends a record to a buffer of records.
void append_record(const MailedPublish& mailed, Bytes& records);

// Iterates over a buffer of records. The views in each MailedPublish point into that buffer.
class RecordWalk {
 public:
  explicit RecordWalk(ByteView records) : rest_(records) {}
  bool next(MailedPublish& mailed);
  // Returns the number of bytes that `next` has not read yet.
  [[nodiscard]] std::size_t rest_size() const { return rest_.size(); }

 private:
  ByteView rest_;
};

class Mailroom {
 public:
  Mailroom(ThreadIndex self, std::uint16_t thread_count) : self_(self), batches_(thread_count) {
    for (MailBatch& batch : batches_) {
      batch.from = self;
    }
  }

  void publish(ThreadIndex to, const MailedPublish& mailed) {
    append_record(mailed, batches_[to.value()].publishes);
  }
  // Queues a control message, which may be for this front itself. Such a message is processed at
  // the end of the current call (`take_own`), so that parts which answer each other do not recurse.
  void control(ThreadIndex to, ControlMail mail) {
    if (to == self_) {
      own_.push_back(std::move(mail));
    } else {
      batches_[to.value()].control.push_back(std::move(mail));
    }
  }
  [[nodiscard]] bool has_own() const { return !own_.empty(); }
  [[nodiscard]] std::vector<ControlMail> take_own() { return std::exchange(own_, {}); }
  template <class Make>
  void control_to_others(Make make) {
    const auto thread_count = static_cast<std::uint16_t>(batches_.size());
    for (std::uint16_t i = 0; i < thread_count; ++i) {
      if (i != self_.value()) {
        control(ThreadIndex(i), make());
      }
    }
  }

  [[nodiscard]] std::vector<MailBatch>& batches() { return batches_; }

 private:
  ThreadIndex self_;
  std::vector<MailBatch> batches_;
  std::vector<ControlMail> own_;
};

}  // namespace godwit::front
