// Reads and writes the messages of CoAP over UDP (RFC 7252 section 3).
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "base/bytes.h"

namespace godwit::coap {

enum class Type : std::uint8_t { kConfirmable, kNonConfirmable, kAcknowledgement, kReset };

// The upper three bits are the class, and the lower five the detail. codec/problem.h has the
// errors.
enum class Code : std::uint8_t {
  kEmpty = 0,
  kGet = 1,
  kPost = 2,
  kPut = 3,
  kDelete = 4,
  kDeleted = 0x42,
  kChanged = 0x44,
  kContent = 0x45,
  kContinue = 0x5F,
};
[[nodiscard]] constexpr unsigned class_of(Code code) { return static_cast<unsigned>(code) >> 5U; }

enum class OptionNumber : std::uint16_t {
  kUriHost = 3,
  kEtag = 4,
  kObserve = 6,  // RFC 7641
  kUriPort = 7,
  kUriPath = 11,
  kContentFormat = 12,
  kMaxAge = 14,
  kUriQuery = 15,
  kAccept = 17,
  kBlock2 = 23,  // RFC 7959
  kBlock1 = 27,
  kSize2 = 28,
  kProxyUri = 35,
  kProxyScheme = 39,
  kSize1 = 60,
  kEcho = 252,        // RFC 9175
  kNoResponse = 258,  // RFC 7967
  kRequestTag = 292,  // RFC 9175
};

struct Option {
  OptionNumber number = {};
  ByteView value;

  [[nodiscard]] bool is_critical() const { return static_cast<unsigned>(number) % 2 == 1; }
  // The value must have at most four bytes.
  [[nodiscard]] std::uint32_t as_number() const;
};

struct Token {
  std::array<std::byte, 8> bytes = {};
  std::uint8_t size = 0;

  friend bool operator==(const Token&, const Token&) = default;
};

struct Head {
  Type type = {};
  Code code = {};
  std::uint16_t id = 0;
  Token token = {};
};

// The views point into the datagram.
struct Message {
  Head head;
  bool is_well_formed = false;  // Otherwise only the type and the id are known.
  ByteView options;
  ByteView payload;
};

// Returns nothing if the datagram does not begin with a header of version 1.
[[nodiscard]] std::optional<Message> decode(ByteView datagram);

class OptionWalk {
 public:
  explicit OptionWalk(ByteView options) : rest_(options) {}

  // Returns false at the end, at the payload marker, and at a malformed option.
  bool next(Option& option);
  [[nodiscard]] ByteView rest() const { return rest_; }

 private:
  ByteView rest_;
  std::size_t number_ = 0;
};

// A Writer replaces the contents of a buffer. It takes options in ascending order, then the
// payload.
class Writer {
 public:
  Writer(const Head& head, Bytes& out);

  void option(OptionNumber number, ByteView value);
  // Writes nothing if there is no value.
  void number(OptionNumber number, std::optional<std::uint32_t> value);
  void payload(ByteView bytes);

 private:
  Bytes& out_;
  std::size_t number_ = 0;
};

// Changes the id of a message that is written.
void set_id(Bytes& datagram, std::uint16_t id);

}  // namespace godwit::coap
