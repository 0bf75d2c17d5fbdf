// Names the sessions that the broker stores for AMQP, and finds or ends one without serving it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/gateway/amqp/links/uplink.h"

namespace godwit::amqp {

[[nodiscard]] std::string_view container_of(const Context& context);

// Stored sessions have these ids, so their form may not change. A link's `filter` is part of its
// id only if no Subscription Identifier can describe it, and may be empty if it is not known.
[[nodiscard]] std::string durable_id_of(const Context& context, std::string_view link_name,
                                        std::string_view filter);
[[nodiscard]] std::string keeper_id_of(const Context& context, std::string_view name);

// Returns the settings that resume a session, or begin one that is kept.
[[nodiscard]] client::ClientSettings resuming_settings(const Context& context, std::string id);

// A SessionErrand is one login. Like any other, it takes the session from its present client.
class SessionErrand {
 public:
  enum class Kind : std::uint8_t { kFind, kErase };

  SessionErrand(Context& context, std::string id, Kind kind);

  // It is called in each round until it returns true or fails. The connection is then closed.
  Result<bool, Refusal> advance();
  void close() { uplink_.close(uplink_.has_empty_session()); }
  // A search that was cut off leaves an empty session, which does not count.
  [[nodiscard]] bool has_found() const { return !uplink_.has_empty_session(); }

 private:
  const Kind kind_;
  Uplink uplink_;
};

}  // namespace godwit::amqp
