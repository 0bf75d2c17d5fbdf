// With `copy_retained`, a RetainedCopy makes the broker put its retained messages into the
// connector's queue at each connection to the target. It subscribes to the filters again for that.
//
//   the backlog goes out ─► the target's retained messages come in ─► ours go out
//
// If topics go both ways, this order lets a change on either side win over the other side's old
// value. Otherwise nothing waits for the second step.
//
// The session owns it. The class is pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "broker/client/client.h"
#include "broker/connector/routes.h"
#include "broker/connector/session/window.h"

namespace godwit::connector {

// These are the options of every filter of a connector.
inline constexpr mqtt::SubscriptionOptions kFilterOptions{
    .qos = mqtt::Qos::kAtLeastOnce,
    .no_local = true,
    .retain_as_published = true,
    .retain_handling = mqtt::RetainHandling::kDoNotSend};

class RetainedCopy {
 public:
  // MQTT does not say when the last retained message has come. So long a silence stands for that.
  static constexpr Duration kQuiet = std::chrono::seconds(1);

  RetainedCopy(const Definition& definition, const Routes& routes, const Window& window)
      : definition_(definition), routes_(routes), window_(window) {}

  void begin(Instant now);
  void end() { stage_ = Stage::kNone; }
  // A retained message is on its way in.
  void note_incoming(Instant now) { quiet_at_ = now + kQuiet; }
  // `life_filter` is a filter of the session that brings nothing.
  void advance(client::Client& client, std::string_view life_filter, Instant now);
  void answered(mqtt::PacketId id);

  [[nodiscard]] Instant last_asked() const { return last_asked_; }
  [[nodiscard]] bool has_caught_up() const { return stage_ != Stage::kBacklog; }
  [[nodiscard]] Instant next_due() const {
    return stage_ == Stage::kIncoming ? std::min(quiet_at_, latest_) : kNever;
  }

 private:
  enum class Stage : std::uint8_t { kNone, kBacklog, kIncoming };

  [[nodiscard]] bool is_backlog_out(client::Client& client, std::string_view life_filter,
                                    Instant now);
  [[nodiscard]] bool ask_for_retained(client::Client& client, Instant now) const;

  const Definition& definition_;
  const Routes& routes_;
  const Window& window_;
  Stage stage_ = Stage::kNone;
  Instant since_;
  Instant quiet_at_;
  Instant latest_;
  Instant last_asked_;
  std::optional<mqtt::PacketId> probe_;
  std::optional<std::uint64_t> probed_after_;  // The last sequence at the last probe.
};

}  // namespace godwit::connector
