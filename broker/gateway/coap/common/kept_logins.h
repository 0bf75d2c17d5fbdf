// A token does not fit into the options of a request. So a device sends it once, as the payload of
// POST /login, and gets a short handle for its later requests. The handle only stands for the
// credentials: each local client logs in with them again.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/encoding/siphash.h"
#include "base/telemetry/metrics.h"
#include "broker/gateway/coap/codec/request.h"

namespace godwit::coap {

struct KeptLogin {
  std::uint16_t listener = 0;
  std::string user_name;  // The device has claimed it. It may be empty.
  std::string password;
  std::string proven_user = {};
  std::uint64_t end_milliseconds = 0;  // It counts from 1970, and 0 means no end.
  std::string handle = {};
};

class KeptLogins {
 public:
  // `dropped` counts the logins, finished or not, that give way to newer ones.
  KeptLogins(HashKey key, std::size_t bytes_max, Metric& dropped)
      : key_(key), bytes_max_(bytes_max), dropped_(dropped) {}

  // Takes the payload of a request. Returns nothing if an earlier block is missing, an empty text
  // if more blocks follow, and else the whole password. The two numbers are keyed hashes.
  [[nodiscard]] std::optional<std::string> collect(std::uint64_t sender, std::uint64_t datagram,
                                                   const Request& request);
  // Keeps an accepted login, and returns its handle. Equal credentials get the same handle. The
  // logins that have not been used for the longest time give way.
  [[nodiscard]] std::string keep(KeptLogin login);
  // Returns null for an unknown handle, and for one of another listener.
  [[nodiscard]] std::shared_ptr<const KeptLogin> find(std::string_view handle,
                                                      std::uint16_t listener);

 private:
  using Order = std::list<std::shared_ptr<const KeptLogin>>;
  struct Unfinished {
    std::uint64_t sender;
    std::string password;
    // The answer to the last block may be lost. Only a repeat of that datagram finds the password.
    std::optional<std::uint64_t> last_datagram = {};
  };

  // The hash is keyed, so that the time of a search tells nothing about a handle.
  [[nodiscard]] std::uint64_t place_of(std::string_view handle) const {
    return siphash(key_, as_bytes(handle));
  }
  void forget(std::uint64_t place);

  const HashKey key_;
  const std::size_t bytes_max_;
  Metric& dropped_;
  std::list<Unfinished> unfinished_;  // The last gives way.
  Order order_;                       // The first gives way.
  std::unordered_map<std::uint64_t, Order::iterator> places_;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::coap
