// Reads and writes the type system of AMQP 1.0 (part 1) in place. Proton's decoder builds a tree,
// and bounds neither its depth nor its size.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.h"

namespace godwit::amqp {

enum class Type : std::uint8_t {
  kUnknown,
  kNull,
  kBoolean,
  kUbyte,
  kUshort,
  kUint,
  kUlong,
  kSigned,
  kFloat,
  kDouble,
  kDecimal,
  kChar,
  kTimestamp,
  kUuid,
  kBinary,
  kString,
  kSymbol,
  kList,
  kMap,
  kArray,
};

enum class Descriptor : std::uint8_t {
  kNone = 0,
  kOpen = 0x10,
  kBegin,
  kAttach,
  kFlow,
  kTransfer,
  kDisposition,
  kDetach,
  kEnd,
  kClose,
  kError = 0x1D,
  kAccepted = 0x24,
  kRejected,
  kReleased,
  kModified,
  kSource,
  kTarget,
  kCoordinator = 0x30,
  kSaslInit = 0x41,
  kSaslResponse = 0x43,
  kHeader = 0x70,
  kDeliveryAnnotations,
  kMessageAnnotations,
  kProperties,
  kApplicationProperties,
  kData,
  kSequence,
  kValue,
  kFooter,
  kOther = 0xFF,
};

// A Value borrows its bytes.
struct Value {
  ByteView bytes;  // These follow the format code and the size.
  Type type = Type::kNull;
  std::uint8_t code = 0x40;
  Descriptor descriptor = Descriptor::kNone;  // This is the outermost one.
  bool is_described_twice = false;

  [[nodiscard]] bool is_null() const { return type == Type::kNull; }
  [[nodiscard]] bool is_text() const { return type == Type::kString || type == Type::kSymbol; }
  [[nodiscard]] bool is_true() const {
    return type == Type::kBoolean && (code == 0x41 || number() != 0);
  }
  [[nodiscard]] std::string_view text() const { return as_text(bytes); }
  [[nodiscard]] std::uint64_t number() const;
};

// Takes a value off the front of `rest`, without looking into a list, map or array.
[[nodiscard]] bool take_value(ByteView& rest, Value& value);

// Elements walks a list, map or array. Any other value has no elements.
class Elements {
 public:
  explicit Elements(const Value& compound);
  bool next(Value& element);
  // Returns whether the walk has used up both the count and the bytes.
  [[nodiscard]] bool is_complete() const { return left_ == 0 && rest_.empty() && is_good_; }

 private:
  ByteView rest_;
  std::uint64_t left_ = 0;
  std::optional<Value> constructor_;  // The elements of an array share it.
  bool is_good_ = true;
};

// No list of the standard has more fields. Those that are missing are null.
using Fields = std::array<Value, 14>;
[[nodiscard]] Fields fields_of(const Value& list);

struct Allowance {
  std::size_t values = 0;
  bool allows_two_descriptors = false;
};
// Checks all that a value contains, against Limits::kNesting and the allowance, which it uses up.
[[nodiscard]] bool is_sound(const Value& value, Allowance& allowance, std::size_t depth = 0);

// A string of AMQP may contain U+0000, unlike one of MQTT.
[[nodiscard]] bool is_utf8(std::string_view text);

// A Writer appends values. It counts the elements of one list or map; another Writer fills each
// nested one.
class Writer {
 public:
  explicit Writer(Bytes& out) : out_(out) {}

  Writer& describe(Descriptor descriptor);
  Writer& null();
  Writer& boolean(bool value);
  Writer& number(Type type, std::uint64_t value);  // The type is kUint or kUlong.
  // Writes a kBinary, kString, kSymbol or kUuid, or null if there is no text.
  Writer& text(Type type, std::optional<std::string_view> value);
  // Begins a kList or kMap. `end` of the returned writer finishes it.
  [[nodiscard]] Writer begin(Type type);
  void end();

 private:
  Writer& put(unsigned code);

  Bytes& out_;
  std::size_t start_ = 0;
  std::uint32_t count_ = 0;
};

inline constexpr std::size_t kFrameHeadBytes = 8;
void append_frame(Bytes& out, std::uint16_t channel, ByteView body);

}  // namespace godwit::amqp
