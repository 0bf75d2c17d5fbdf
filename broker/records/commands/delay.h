// A delayed message travels to the shard of its topic with a Delay, and waits there as a will of no
// session (docs/internals/history.md).
//
//   kind u8, by password u8, seconds u32, sizes of client id and user name u16 each, both texts,
//   the grant to the end
//
// Pure; thread: any.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/encoding/big_endian.h"

namespace godwit::records {

// No access rule applies to the message of an operator or a connector.
enum class Delayed : std::uint8_t { kNo, kByClient, kByBroker };
[[nodiscard]] constexpr Delayed to_delayed(std::uint64_t number) {
  return number <= 2 ? static_cast<Delayed>(number) : Delayed::kByClient;
}

struct Delay {
  Delayed kind = Delayed::kByClient;
  bool by_password = false;
  std::uint32_t seconds = 0;
  std::string_view client_id = {};
  std::string_view user_name = {};
  std::string_view grant = {};

  [[nodiscard]] Bytes bytes() const {
    Bytes to;
    put_big_endian(to, static_cast<std::uint64_t>(kind), 1);
    put_big_endian(to, by_password ? 1 : 0, 1);
    put_big_endian(to, seconds, 4);
    put_big_endian(to, client_id.size(), 2);
    put_big_endian(to, user_name.size(), 2);
    for (const std::string_view text : {client_id, user_name, grant}) {
      append(to, as_bytes(text));
    }
    return to;
  }
  // Any bytes give a value.
  [[nodiscard]] static Delay from(ByteView bytes) {
    BigEndianReader reader(bytes);
    Delay delay{reader.number(1) == 2 ? Delayed::kByBroker : Delayed::kByClient,
                reader.number(1) != 0, static_cast<std::uint32_t>(reader.number(4))};
    const std::size_t client_id_size = reader.number(2);
    const std::size_t user_name_size = reader.number(2);
    delay.client_id = as_text(reader.run(client_id_size));
    delay.user_name = as_text(reader.run(user_name_size));
    delay.grant = as_text(reader.run(reader.left()));
    return delay;
  }
};

// The delayed messages that wait in one shard, or in all.
struct DelayedUse {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;

  void add(DelayedUse other) {
    messages += other.messages;
    bytes += other.bytes;
  }
  friend bool operator==(const DelayedUse&, const DelayedUse&) = default;
};

// The limits count so much for a message besides its record, and its Delay.
inline constexpr std::uint64_t kDelayedListedBytes = 400;

}  // namespace godwit::records
