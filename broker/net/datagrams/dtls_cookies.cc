#include "broker/net/datagrams/dtls_cookies.h"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <bit>
#include <cstring>

#include "base/check.h"

namespace godwit::net {
namespace {

DtlsCookie cookie_under(const HashKey& secret, const gateway::DatagramPeer& peer, ByteView random) {
  constexpr std::size_t kRandomBytes = 32;
  CHECK(random.size() == kRandomBytes);
  std::array<std::byte, sizeof(peer) + kRandomBytes + 1> input{};
  std::memcpy(input.data(), &peer, sizeof(peer));
  std::memcpy(&input[sizeof(peer)], random.data(), kRandomBytes);
  const std::uint64_t first_half = siphash(secret, input);
  input.back() = std::byte{1};
  return std::bit_cast<DtlsCookie>(std::array{first_half, siphash(secret, input)});
}

}  // namespace

HashKey random_hash_key() {
  std::array<unsigned char, sizeof(HashKey)> bytes{};
  CHECK(RAND_bytes(bytes.data(), sizeof(HashKey)) == 1);
  return std::bit_cast<HashKey>(bytes);
}

void DtlsCookies::rotate(Instant now) {
  const Duration::rep period = now.time_since_epoch() / kSecretAge;
  if (period != period_) {
    previous_ = period == period_ + 1 ? current_ : random_hash_key();
    current_ = random_hash_key();
    period_ = period;
  }
}

DtlsCookie DtlsCookies::make(const gateway::DatagramPeer& peer, const DtlsHello& hello,
                             Instant now) {
  rotate(now);
  return cookie_under(current_, peer, hello.random);
}

std::optional<DtlsCookie> DtlsCookies::check(const gateway::DatagramPeer& peer,
                                             const DtlsHello& hello, Instant now) {
  if (hello.cookie.size() != sizeof(DtlsCookie)) {
    return std::nullopt;
  }
  rotate(now);
  for (const HashKey& secret : {current_, previous_}) {
    const DtlsCookie cookie = cookie_under(secret, peer, hello.random);
    if (CRYPTO_memcmp(cookie.data(), hello.cookie.data(), cookie.size()) == 0) {
      return cookie;
    }
  }
  return std::nullopt;
}

}  // namespace godwit::net
