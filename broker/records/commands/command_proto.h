// Converts commands to and from their protobuf classes, for the codecs of log entries and of peer
// batches. Private to the room.
#pragma once

#include <optional>
#include <vector>

#include "broker/records/commands/command.h"
#include "broker/records/protobuf/field_reader.h"

namespace godwit::shard::v1 {
class Command;
class Cutoff;
class GroupPlace;
class PublishBatch;
class RetainedPosition;
class Subscription;
}  // namespace godwit::shard::v1

namespace godwit::records {

// An acknowledgement in `Acks` is encoded as kind u8, packet id u16.
inline constexpr std::size_t kAckBytes = 3;
// One of another session is three numbers, of which the last has the kind in these lowest bits.
inline constexpr unsigned kAckKindBits = 4;

// These functions move the byte strings out of their second argument.
void write(shard::v1::Command& to, Command& command);
void write(shard::v1::GroupPlace& to, const GroupPlace& group);
void write(shard::v1::RetainedPosition& to, const RetainedPosition& position);
void write(shard::v1::Subscription& to, Subscribe::One& one);
void write(shard::v1::PublishBatch& to, PublishBatch& batch);

// These functions move the byte strings out of `from`.
[[nodiscard]] GroupPlace read(FieldReader& fields, const shard::v1::GroupPlace& from);
[[nodiscard]] RetainedPosition read(FieldReader& fields, shard::v1::RetainedPosition& from);
[[nodiscard]] Subscribe::One read(FieldReader& fields, shard::v1::Subscription& from);
[[nodiscard]] PublishBatch read(FieldReader& fields, shard::v1::PublishBatch& from);
// Returns nothing for a command that this version does not know.
[[nodiscard]] std::optional<Command> read(FieldReader& fields, shard::v1::Command& from);

void write(shard::v1::Cutoff& to, const Cutoff& cutoff);
[[nodiscard]] Cutoff read(FieldReader& fields, const shard::v1::Cutoff& from);

// These functions write and read a repeated field.
template <class Repeated, class Value>
void write_each(Repeated& to, const std::vector<Value>& values) {
  for (const Value& value : values) {
    write(*to.Add(), value);
  }
}
template <class Repeated>
[[nodiscard]] auto read_each(FieldReader& fields, Repeated& from) {
  std::vector<decltype(read(fields, *from.begin()))> values;
  values.reserve(static_cast<std::size_t>(from.size()));
  for (auto& one : from) {
    values.push_back(read(fields, one));
  }
  return values;
}

// These two take any message with a field `login`. The empty grant leaves that field out.
template <class Message>
void write_login(Message& to, const Login& login) {
  if (!login.grant.empty()) {
    to.mutable_login()->set_grant(std::string(login.grant.encoded()));
    to.mutable_login()->set_end_ms(login.end_milliseconds);
  }
}
template <class Message>
[[nodiscard]] Login login_in(const Message& from) {
  if (!from.has_login() || from.login().grant().empty()) {
    return {};
  }
  return {access::Grant::decode(from.login().grant()), from.login().end_ms()};
}

}  // namespace godwit::records
