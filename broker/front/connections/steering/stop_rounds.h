// StopRounds closes the clients of a stopping front when the wills of all fronts have reached them.
// In each round every front writes to all others, so a round moves a will by one hop.
//
// Thread: the front's. Pure.
#pragma once

#include <array>
#include <string>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/delivery/mailroom.h"

namespace godwit::front {

class StopRounds {
 public:
  StopRounds(const FrontSettings& settings, ConnectionTable& connections, Lifecycle& lifecycle,
             Mailroom& mailroom)
      : settings_(settings),
        connections_(connections),
        lifecycle_(lifecycle),
        mailroom_(mailroom) {}

  // Call it when this front has published its wills.
  void begin(std::string_view server_reference, Instant now) {
    until_ = now + kPatience;
    server_reference_ = server_reference;
    close_clients(/*with_open=*/false);  // Their wills would come too late.
    next_round();
    advance();
  }
  void hear(const StopRound& mail) {
    ++heard_.at(mail.round);
    advance();
  }
  // A front that is stalled must not keep the clients of this one from their DISCONNECT.
  void tick(Instant now) {
    while (is_running() && now >= until_) {
      next_round();
    }
  }
  [[nodiscard]] Instant next_deadline() const { return is_running() ? until_ : kNever; }
  [[nodiscard]] bool is_running() const { return begun_ > 0 && begun_ <= kRounds; }

 private:
  static constexpr std::uint8_t kRounds = 2;  // A will for a shared group passes the group's home.
  static constexpr Duration kPatience = std::chrono::seconds(2);

  void advance() {
    while (is_running() && heard_.at(begun_ - 1U) + 1 == settings_.thread_count) {
      next_round();
    }
  }
  void next_round() {
    if (begun_ < kRounds) {
      mailroom_.control_to_others([&] { return StopRound{begun_}; });
    } else {
      close_clients(/*with_open=*/true);
    }
    ++begun_;
  }
  void close_clients(bool with_open) {
    connections_.for_each([&](Connection& connection) {
      connection.reads_no_more = true;
      if (connection.has_client() && (with_open || !connection.is<Open>())) {
        lifecycle_.stop(connection, server_reference_);
      }
    });
  }

  const FrontSettings& settings_;
  ConnectionTable& connections_;
  Lifecycle& lifecycle_;
  Mailroom& mailroom_;
  std::string server_reference_;
  Instant until_;
  std::uint8_t begun_ = 0;
  std::array<std::uint16_t, kRounds> heard_{};  // So many other fronts have begun each round.
};

}  // namespace godwit::front
