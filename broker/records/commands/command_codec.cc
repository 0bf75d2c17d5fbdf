#include "broker/records/commands/command_codec.h"

#include <algorithm>
#include <utility>

#include "broker/records/commands/command_proto.h"
#include "broker/records/protobuf/proto_bytes.h"
#include "proto/shard/v1/commands.pb.h"

namespace godwit::records {

namespace pb = godwit::shard::v1;

Bytes encode(Entry entry) {
  pb::Entry to;
  to.set_time_ms(to_milliseconds(entry.time));
  for (Command& command : entry.commands) {
    write(*to.add_commands(), command);
  }
  for (Denial& denial : entry.denials) {
    pb::Denial& one = *to.add_denials();
    one.set_topic(std::move(denial.topic));
    for (const SessionNumber session : denial.sessions) {
      one.add_sessions(session.value());
    }
  }
  return bytes_of(to);
}

Result<Entry, RecordError> decode_entry(ByteView bytes) {
  auto from = parse<pb::Entry>(bytes);
  if (!from) {
    return fail(from.error());
  }
  Entry entry{.time = from_milliseconds(from->time_ms())};
  FieldReader fields;
  for (pb::Command& command : *from->mutable_commands()) {
    auto known = read(fields, command);
    if (!known) {
      return fail(RecordError::kUnknownCommand);
    }
    entry.commands.push_back(*std::move(known));
  }
  for (pb::Denial& one : *from->mutable_denials()) {
    fields.expect(entry.denials.empty() || entry.denials.back().topic < one.topic());
    fields.expect(std::is_sorted(one.sessions().begin(), one.sessions().end()));
    Denial& denial = entry.denials.emplace_back();
    denial.topic = std::move(*one.mutable_topic());
    for (const std::uint64_t session : one.sessions()) {
      denial.sessions.emplace_back(session);
    }
  }
  if (!fields.ok()) {
    return fail(RecordError::kMalformed);
  }
  return entry;
}

}  // namespace godwit::records
