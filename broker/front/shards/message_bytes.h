// These functions convert publishes to the records that shards store, and back.
//
// Pure; thread: any.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/mqtt/message.h"
#include "broker/records/message_record.h"

namespace godwit::front {

// These fields of a record keep it in order with other messages.
struct Ordering {
  records::Epoch epoch = {};  // It is set if a later connection of the client could overtake.
  records::Stamp stamp = {};
  Bytes supersedes = {};
};

// Returns a message record (broker/records). `publisher` is a client_hash, or 0 for no client.
[[nodiscard]] std::string to_record(const mqtt::Publish& publish, TenantId tenant,
                                    std::uint64_t publisher, const Ordering& ordering = {});
// Returns that record in a buffer which the publishes to several shards can share.
[[nodiscard]] SharedText to_shared_record(const mqtt::Publish& publish, TenantId tenant,
                                          std::uint64_t publisher, const Ordering& ordering = {});
// Returns the record of a message that has waited here, with its remaining lifetime.
[[nodiscard]] std::string to_record(const mqtt::Message& message, TenantId tenant, Instant now);

// Returns the packet that delivers a record which its shard accepted `age` ago. The packet holds
// views into the record. The caller sets packet id, DUP, RETAIN and the lower QoS.
[[nodiscard]] mqtt::Publish to_publish(const records::MessageRecord& record,
                                       std::chrono::milliseconds age);
// Parses a record that this node's own code has written. A malformed record fails a CHECK.
[[nodiscard]] records::MessageRecord read_record(std::string_view record);

}  // namespace godwit::front
