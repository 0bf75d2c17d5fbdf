#include "tests/sim/cluster/features/peers.h"

#include <fmt/format.h>

#include <stdexcept>

namespace godwit::cluster_sim {

void Peer::attend() {
  if (!wire_ && crowd_.chance.one_in(5)) {
    try {
      connect();
    } catch (const std::runtime_error&) {
      return;  // The node is stopping.
    }
  }
  if (wire_ && crowd_.nodes.moves(place_)) {
    exchange();
  }
}

void Peer::process_ended(std::size_t place) {
  if (wire_ && place_ == place) {
    lose();
  }
}

void Peer::disconnected(const client::Ending& ending) {
  crowd_.nodes.say(fmt::format("{} is disconnected with {}", client_.client_id(),
                               mqtt::reason_code_name(ending.reason)));
  is_over_ = true;
}

void Peer::connect() {
  const auto [node, place] = crowd_.nodes.choose(crowd_.chance);
  if (node != nullptr) {
    place_ = place;
    wire_.emplace(node->open(crowd_.chance.below(node->thread_count())), client_, *this);
    client_.connect(crowd_.now);
    begun_ = crowd_.now;
  }
}

void Peer::exchange() {
  constexpr Duration kConnectPatience = std::chrono::seconds(20);
  wire_->read(crowd_.now);
  if (client_.online()) {
    act();
  }
  if (is_over_ || (!client_.online() && crowd_.now > begun_ + kConnectPatience)) {
    wire_->cut();
    lose();
  } else {
    wire_->write(crowd_.now);
  }
}

void Peer::lose() {
  client_.lost(*this);
  wire_.reset();
  is_over_ = false;
  lost();
}

}  // namespace godwit::cluster_sim
