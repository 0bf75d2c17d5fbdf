// A Response is the code, the options and the payload of an answer or a notification.
#pragma once

#include <optional>

#include "base/time.h"
#include "broker/gateway/coap/codec/block.h"
#include "broker/gateway/coap/codec/message.h"
#include "broker/gateway/coap/codec/problem.h"
#include "broker/mqtt/message.h"

namespace godwit::coap {

struct Response {
  using Number = std::optional<std::uint32_t>;

  Code code = Code::kContent;
  Number etag = {};
  std::optional<std::uint64_t> receipt = {};  // A fetched message has this ETag of eight bytes.
  Number observe = {};
  Number format = {};
  Number max_age_seconds = {};
  Number block2 = {};
  Number block1 = {};
  Number size2 = {};
  Number size1 = {};
  Number echo = {};
  ByteView payload = {};

  [[nodiscard]] bool has_more_blocks() const { return block2 && Block::from(*block2).has_more; }
};

// The payload of each result points into the argument.
[[nodiscard]] Response response_of(const Problem& problem);
// The block must begin within the message.
[[nodiscard]] Response response_of(const mqtt::Message& message, Block block, Instant now);

// Takes all of `head` but its code.
void encode(Head head, const Response& response, Bytes& out);

}  // namespace godwit::coap
