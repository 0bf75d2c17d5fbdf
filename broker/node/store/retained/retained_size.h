// Estimates the memory that stored retained messages will take in the fronts. Pure; thread: any.
#pragma once

#include <cstddef>

#include "broker/mqtt/message.h"
#include "broker/records/message_record.h"
#include "broker/routing/retained/retained_store.h"

namespace godwit::node {

struct RetainedSize {
  std::size_t resident_bytes = 0;
  std::size_t payload_bytes = 0;  // These may leave the memory.

  void add(ByteView record) {
    BigEndianReader reader(record);
    const auto message = records::take_record(reader);
    if (!message || message->tenant == kOwnTenant) {
      return;
    }
    const auto ref = records::ref_in(record);
    const std::size_t size = ref ? ref->size : message->payload.size();
    const std::size_t leaving = size >= routing::kStubbedBytesMin ? size : 0;
    resident_bytes += sizeof(mqtt::Message) + records::whole_size(record) - leaving;
    payload_bytes += leaving;
  }
};

}  // namespace godwit::node
