// A Request is what a message asks of the broker. docs/coap.md describes the resources.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/gateway/coap/codec/block.h"
#include "broker/gateway/coap/codec/message.h"
#include "broker/gateway/coap/codec/problem.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::coap {

inline constexpr std::size_t kClientNameBytesMax = 64;
inline constexpr std::size_t kPasswordBytesMax = std::size_t{16} << 10U;

// The views point into the datagram.
struct Request {
  enum Kind : std::uint8_t {
    kPublish,
    kSet,
    kForget,
    kRead,
    kObserve,
    kCancel,
    kDiscover,
    kLogin,
    kFetch,
    kEndQueue
  };

  Kind kind = kRead;
  // For kDiscover this is the filter of the topics to list, or empty if none are asked for.
  std::string topic;
  ByteView payload;
  std::optional<std::uint16_t> format;
  std::optional<std::uint16_t> accept;
  std::optional<std::uint32_t> max_age_seconds;
  std::optional<Block> block1;
  Block block2;
  bool has_observe = false;
  std::optional<std::uint32_t> echo;
  std::optional<ByteView> tag;  // RFC 9175 section 3.2: an empty one differs from none.
  std::uint8_t no_response = 0;

  std::string_view client_name;
  std::string_view user_name;  // Only kLogin has one.
  std::optional<std::string_view> login_handle;
  std::optional<std::uint32_t> session_expiry_seconds;
  std::optional<std::uint64_t> ack;  // This is the ETag of a fetched message.
  bool keeps_session = false;
  bool lists_collection = false;  // The link to /ps passes the filter of kDiscover.

  [[nodiscard]] bool publishes() const { return kind <= kForget; }
  [[nodiscard]] bool is_for_queue() const { return kind == kFetch || kind == kEndQueue; }
  [[nodiscard]] bool has_more_blocks() const { return block1 && block1->has_more; }
};

inline constexpr auto kRequestNames =
    std::to_array<std::string_view>({"publish", "set", "forget", "read", "observe", "cancel",
                                     "discover", "login", "fetch", "end_queue"});

// The message must be well formed, and have a code of class 0.
[[nodiscard]] Result<Request, Problem> parse_request(const Message& message,
                                                     const mqtt::CodecLimits& limits);

}  // namespace godwit::coap
