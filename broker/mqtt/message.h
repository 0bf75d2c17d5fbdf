// An application message that outlives its packet: queued, retained, or a will.
//
// One allocation holds the reference count, the fields and the bytes. A message is immutable. The
// count is not atomic, so a message never leaves the thread that created it. Another thread gets
// the bytes by mail and creates its own message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/time.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::mqtt {

class MessageRef;

class Message {
 public:
  Message(const Message&) = delete;
  Message& operator=(const Message&) = delete;

  [[nodiscard]] TopicName topic() const;
  [[nodiscard]] ByteView payload() const;
  // Returns the received properties, except Topic Alias, Message Expiry Interval and Will Delay
  // Interval.
  [[nodiscard]] PropertiesView properties() const;
  [[nodiscard]] Qos qos() const { return qos_; }
  [[nodiscard]] bool retain() const { return retain_; }
  [[nodiscard]] std::uint64_t retained_version() const;  // As in Publish.
  // Returns the Message Expiry Interval as received (MQTT-3.3.2-5, -6).
  [[nodiscard]] std::optional<std::uint32_t> expiry_interval_seconds() const;
  // Returns the time at which the message arrived here. The expiry interval counts from that time.
  [[nodiscard]] Instant received() const { return received_; }
  [[nodiscard]] bool expired(Instant now) const { return now >= deadline(); }
  [[nodiscard]] Instant deadline() const;
  // Returns the size of this allocation, without a version. A queue charges this size for the
  // message.
  [[nodiscard]] std::size_t size_bytes() const;

 private:
  friend class MessageRef;
  Message() = default;
  ~Message() = default;
  [[nodiscard]] const std::byte* bytes() const {
    return reinterpret_cast<const std::byte*>(this + 1);
  }

  Instant received_{};
  std::uint32_t references_ = 1;
  std::uint32_t payload_size_ = 0;
  std::uint32_t properties_size_ = 0;
  std::uint32_t expiry_interval_ = 0;
  std::uint16_t topic_size_ = 0;
  Qos qos_ = Qos::kAtMostOnce;
  bool retain_ = false;
  bool has_expiry_ = false;
  bool has_version_ = false;  // It follows the payload.
};

// A counted reference to a Message. Only the thread that created the message may use it.
class MessageRef {
 public:
  MessageRef() = default;
  MessageRef(const MessageRef& other) : message_(other.message_) {
    if (message_ != nullptr) {
      ++message_->references_;
    }
  }
  MessageRef(MessageRef&& other) noexcept : message_(std::exchange(other.message_, nullptr)) {}
  MessageRef& operator=(MessageRef other) noexcept {
    std::swap(message_, other.message_);
    return *this;
  }
  ~MessageRef() { release(); }

  // Copies the message out of a packet's views. Topic Alias, Message Expiry Interval and Will Delay
  // Interval are removed from the properties. The packet's topic alias must already be resolved.
  [[nodiscard]] static MessageRef make(const Publish& publish, Instant received);

  [[nodiscard]] explicit operator bool() const { return message_ != nullptr; }
  const Message& operator*() const { return *message_; }
  const Message* operator->() const { return message_; }

 private:
  void release();
  Message* message_ = nullptr;
};

// Returns the packet that delivers `message`, as views into the message. The caller sets packet id,
// DUP, RETAIN and the lower QoS. The Message Expiry Interval that remains at `now` is in its own
// field, which is written in front of the properties.
[[nodiscard]] Publish to_publish(const Message& message, Instant now);

// Returns the arrival time for a message that is made again from the packet of to_publish(), so
// that its deadline stays the same. A packet counts whole seconds, but the time waited has a
// fraction.
[[nodiscard]] Instant arrival_of_rest(const Message& message, Instant now);

}  // namespace godwit::mqtt
