// Gateways holds the gateways of one I/O thread, and the local clients of all of them.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "base/check.h"
#include "broker/gateway/gateway.h"
#include "broker/gateway/local/local_clients.h"

namespace godwit::gateway {

// The threads of a node must get copies of one value, because the copies share the node's limits.
struct GatewaySettings {
  using Make = std::function<std::unique_ptr<Gateway>(LocalClients&, MetricSheet&)>;
  std::map<GatewayId, Make> makers;
  LocalSettings clients;
};

class Gateways {
 public:
  Gateways(const GatewaySettings& settings, front::Front& front, MetricSheet& metrics,
           LocalClients::Withdraw withdraw)
      : clients_(front, settings.clients, std::move(withdraw)) {
    for (const auto& [id, make] : settings.makers) {
      all_.emplace_back(id, make(clients_, metrics));
    }
  }

  [[nodiscard]] LocalClients& clients() { return clients_; }
  // The caller names the kind that the gateway with this id has.
  template <class Kind = StreamGateway>
  [[nodiscard]] Kind& at(GatewayId id, Instant now) {
    const auto found = std::ranges::find(all_, id, &Entry::first);
    CHECK(found != all_.end());
    clients_.set_now(now);
    return static_cast<Kind&>(*found->second);
  }

  // Call it at most once a turn, before Front::tick, so that no turn goes round in circles.
  void advance(front::Turn& turn) {
    clients_.set_now(turn.now);
    clients_.follow_rules();
    std::ranges::for_each(all_, &Gateway::advance, &Entry::second);
    clients_.advance(turn);
  }
  [[nodiscard]] Instant next_deadline() const {
    Instant next = clients_.next_deadline();
    for (const auto& [id, gateway] : all_) {
      next = std::min(next, gateway->next_deadline());
    }
    return next;
  }
  void stop(Instant now) {
    clients_.set_now(now);
    std::ranges::for_each(all_, &Gateway::stop, &Entry::second);
  }

 private:
  using Entry = std::pair<GatewayId, std::unique_ptr<Gateway>>;
  LocalClients clients_;
  std::vector<Entry> all_;  // These are destroyed first.
};

}  // namespace godwit::gateway
