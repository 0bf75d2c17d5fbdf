// RabbitMQ does not remember how far a consumer has read a stream. So each queue of `in` has a
// bookmark, which says that it is no stream, or where to go on. The code is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/encoding/siphash.h"
#include "broker/connector/kinds/rabbitmq/frames.h"
#include "broker/connector/port.h"
#include "broker/outbound/url.h"

namespace godwit::rabbitmq {

class StreamPlaces {
 public:
  StreamPlaces(const connector::Definition& definition, connector::Bookmarks& bookmarks)
      : starts_at_oldest_(definition.start_at == connector::StartAt::kOldest),
        url_(outbound::parse_url(definition.url).value_or(outbound::Url{})),
        bookmarks_(bookmarks) {}

  // Notes the host of this stream. Returns false if its bookmark was made at another one.
  bool note_host(std::string_view queue) {
    const std::string name = "host " + name_of(queue);
    const std::uint64_t host = siphash({}, as_bytes(url_.endpoint.host));
    const bool is_same = bookmarks_.find(name).value_or(host) == host;
    bookmarks_.set(name, host);
    return is_same;
  }

  // Returns the value of the consumer's argument, or nothing for a queue that is no stream.
  [[nodiscard]] std::optional<amqp_field_value_t> argument_for(std::string_view queue) const {
    const auto mark = bookmarks_.find(name_of(queue));
    if (!mark) {
      return amqp_field_value_t{AMQP_FIELD_KIND_UTF8,
                                {.bytes = bytes_of(starts_at_oldest_ ? "first" : "next")}};
    }
    if (*mark == kNoStream) {
      return std::nullopt;
    }
    return *mark >= kOffsets ? amqp_field_value_t{AMQP_FIELD_KIND_I64, {.u64 = *mark - kOffsets}}
                             : amqp_field_value_t{AMQP_FIELD_KIND_TIMESTAMP, {.u64 = *mark}};
  }

  void is_no_stream(std::string_view queue) { bookmarks_.set(name_of(queue), kNoStream); }
  // Until its first message no offset is known, so the time stands for the place.
  void has_begun(std::string_view queue, std::uint64_t seconds_since_1970) {
    if (!bookmarks_.find(name_of(queue))) {
      bookmarks_.set(name_of(queue), starts_at_oldest_ ? kOffsets : seconds_since_1970);
    }
  }
  // Returns false if the offset lies before the last one.
  bool has_read(std::string_view queue, std::uint64_t offset) {
    const std::uint64_t mark = kOffsets + offset % kOffsets + 1;
    const bool goes_on = bookmarks_.find(name_of(queue)).value_or(0) < mark;
    bookmarks_.set(name_of(queue), mark);
    return goes_on;
  }

 private:
  // A bookmark between these two is a time.
  static constexpr std::uint64_t kNoStream = 0;
  static constexpr std::uint64_t kOffsets = std::uint64_t{1} << 62U;

  // The path names the virtual host.
  [[nodiscard]] std::string name_of(std::string_view queue) const {
    return (url_.path.empty() ? "/" : url_.path) + ' ' + std::string(queue);
  }

  bool starts_at_oldest_;
  outbound::Url url_;
  connector::Bookmarks& bookmarks_;
};

}  // namespace godwit::rabbitmq
