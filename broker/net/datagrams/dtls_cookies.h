// A cookie proves that a client receives at the address it sends from, and costs the server no
// state (RFC 6347, section 4.2.1). It is a keyed hash of the addresses and the client's random.
//
// Owner and thread: the I/O thread.
#pragma once

#include <array>
#include <cstddef>
#include <optional>

#include "base/encoding/siphash.h"
#include "base/time.h"
#include "broker/gateway/datagram_gateway.h"
#include "broker/net/datagrams/dtls_record.h"

namespace godwit::net {

using DtlsCookie = std::array<std::byte, 16>;

[[nodiscard]] HashKey random_hash_key();

class DtlsCookies {
 public:
  // A secret makes cookies for this long, and they are accepted for as long again.
  static constexpr Duration kSecretAge = std::chrono::minutes(2);

  [[nodiscard]] DtlsCookie make(const gateway::DatagramPeer& peer, const DtlsHello& hello,
                                Instant now);
  // Returns the hello's cookie if it is valid.
  [[nodiscard]] std::optional<DtlsCookie> check(const gateway::DatagramPeer& peer,
                                                const DtlsHello& hello, Instant now);

 private:
  void rotate(Instant now);

  HashKey current_ = random_hash_key();
  HashKey previous_ = random_hash_key();
  Duration::rep period_ = 0;
};

}  // namespace godwit::net
