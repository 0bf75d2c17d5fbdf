// Says why the client refuses a request. Nothing has been sent, and the connection is unaffected.
#pragma once

#include <cstdint>
#include <string_view>

namespace godwit::client {

enum class RequestError : std::uint8_t {
  kOffline,             // Before CONNACK, or after the connection has ended.
  kWindowFull,          // The server's or our limit on messages in flight is reached: wait.
  kOutputFull,          // More than output_bytes_max bytes wait for the socket: wait.
  kTooManyRequests,     // requests_max requests are not answered yet: wait.
  kTooLarge,            // Over the server's Maximum Packet Size (MQTT-3.2.2-15).
  kQosNotSupported,     // Over the server's Maximum QoS (MQTT-3.2.2-11).
  kRetainNotSupported,  // MQTT-3.2.2-14
  kWildcardSubscriptionsNotSupported,
  kSubscriptionIdentifiersNotSupported,
  kSharedSubscriptionsNotSupported,
};

// Returns the end of a sentence, such as "it is larger than the broker takes".
[[nodiscard]] std::string_view request_error_text(RequestError error);

// Says whether the same request may succeed later on this connection.
[[nodiscard]] constexpr bool is_passing(RequestError error) {
  return error == RequestError::kWindowFull || error == RequestError::kOutputFull ||
         error == RequestError::kTooManyRequests;
}

}  // namespace godwit::client
