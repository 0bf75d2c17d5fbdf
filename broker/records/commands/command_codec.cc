#include "broker/records/commands/command_codec.h"

#include <algorithm>
#include <utility>

#include "broker/records/commands/command_proto.h"
#include "broker/records/message_record.h"
#include "broker/records/protobuf/proto_bytes.h"
#include "broker/records/protobuf/scratch.h"
#include "proto/shard/v1/commands.pb.h"

namespace godwit::records {

namespace pb = godwit::shard::v1;

namespace {

using EntryScratch = Scratch<pb::Entry, google::protobuf::Arena>;

// Each element of the field `payloads` begins with these bytes: its tag and its length.
constexpr std::array kRefField{std::byte{pb::Entry::kPayloadsFieldNumber << 3U | 2U},
                               std::byte{PayloadRef::kBytes}};

}  // namespace

PayloadRefs refs_of_entry(ByteView entry) {
  PayloadRefs refs;
  BigEndianReader reader(entry);
  while (std::ranges::equal(reader.run(kRefField.size()), kRefField)) {
    if (const auto ref = read_ref(reader.run(PayloadRef::kBytes))) {
      refs.push_back(*ref);
    }
  }
  return refs;
}

void add_refs(const Command& command, PayloadRefs& refs) {
  if (const std::string* messages = messages_of(command)) {
    add_refs(*messages, refs);
  }
}

Bytes encode(Entry entry) {
  EntryScratch scratch;
  pb::Entry& to = *scratch;
  PayloadRefs refs;
  to.set_lost_sessions_max(entry.lost_sessions_max);
  to.set_is_level_4(entry.is_level_4);
  to.set_denials_hide_nothing(entry.denials_hide_nothing);
  write_each(*to.mutable_cutoffs(), entry.cutoffs);
  to.set_time_ms(to_milliseconds(entry.time));
  for (Command& command : entry.commands) {
    add_refs(command, refs);
    write(*to.add_commands(), command);
  }
  for (Denial& denial : entry.denials) {
    pb::Denial& one = *to.add_denials();
    one.set_topic(std::move(denial.topic));
    for (const SessionNumber session : denial.sessions) {
      one.add_sessions(session.value());
    }
  }
  if (refs.empty()) {
    return bytes_of(to);
  }
  Bytes bytes;
  for (const PayloadRef& ref : refs) {
    append(bytes, kRefField);
    append_ref(bytes, ref);
  }
  append(bytes, bytes_of(to));
  return bytes;
}

Result<Entry, RecordError> decode_entry(ByteView bytes) {
  EntryScratch from;
  if (!from.parse(bytes)) {
    return fail(RecordError::kMalformed);
  }
  Entry entry{.time = from_milliseconds(from->time_ms()),
              .lost_sessions_max = from->lost_sessions_max(),
              .is_level_4 = from->is_level_4(),
              .denials_hide_nothing = from->denials_hide_nothing()};
  entry.commands.reserve(static_cast<std::size_t>(from->commands_size()));
  FieldReader fields;
  entry.cutoffs = read_each(fields, from->cutoffs());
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
