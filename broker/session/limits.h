// The limits of sessions and connections. Each limit has a name, a default, an option and a metric,
// and is documented in docs/operations/limits.md.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::session {

struct SessionLimits {
  mqtt::CodecLimits codec;

  // Time allowed from the end of the handshake to a complete CONNECT (E-109). Password checks do
  // not count.
  Duration connect_deadline = std::chrono::seconds(5);
  // Time that a client may wait for its session after its login. The session's owner may be a
  // failed node, whose lease has to expire first (P-7).
  Duration session_deadline = std::chrono::seconds(15);
  // Maximum size of a CONNECT. The broker reads no more than this before authentication.
  std::uint32_t connect_packet_size_max = 64U << 10U;
  std::uint32_t client_id_bytes_max = 1024;

  // The longest keep alive that the broker grants to a 5.0 client (Server Keep Alive). 0 means no
  // limit: a client gets what it requests, and may also turn keep alive off.
  std::uint16_t keep_alive_seconds_max = 0;

  // The Receive Maximum that is announced to 5.0 clients. A client with more unfinished QoS 1 and 2
  // publishes gets 0x93.
  std::uint16_t receive_maximum = 64;
  // Maximum number of QoS 1 and 2 messages in flight to one client. The client's own Receive
  // Maximum may be lower (E-054).
  std::uint16_t send_window_max = 1'000;

  // The Topic Alias Maximum that is announced to 5.0 clients (0x94 if exceeded). It also limits the
  // aliases that the broker assigns for one client, whose own maximum may be lower. 0 means none.
  std::uint16_t topic_alias_maximum = 32;
  // Maximum bytes of the aliased topics of one connection, in each direction. Above the limit, an
  // alias from the client gets 0x97, and the broker sends its own topics in full.
  std::size_t topic_alias_bytes_max = std::size_t{64} << 10U;

  // Maximum number of messages queued for one session. One more message drops the oldest, and the
  // drop is counted.
  std::uint32_t queue_messages_max = 10'000;
  // Maximum bytes queued for one session. The same number of bytes may also be in flight to a
  // persistent session; further messages are queued.
  std::size_t queue_bytes_max = std::size_t{64} << 20U;
  // Maximum bytes that wait for one socket. Above the limit, QoS 0 messages are dropped and
  // counted, and QoS 1 and 2 messages are queued. If replies add another maximum_packet_size, the
  // broker stops reading input.
  std::size_t write_buffer_max = std::size_t{1} << 20U;

  std::uint32_t subscriptions_max = 10'000;
  // The longest Session Expiry Interval that the broker grants. UINT32_MAX grants any request,
  // including "never expires".
  std::uint32_t session_expiry_seconds_max = UINT32_MAX;
};

}  // namespace godwit::session
