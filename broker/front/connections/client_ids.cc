#include "broker/front/connections/client_ids.h"

namespace godwit::front {

std::optional<OpenAnswer> ClientIds::request(const session::SessionKey& key,
                                             ConnectionId connection) {
  const OpenRequest request{.key = key, .connection = connection, .from = settings_.self};
  const ThreadIndex home = home_of(key, settings_);
  if (home == settings_.self) {
    return registry_.open(request);
  }
  mailroom_.control(home, request);
  return std::nullopt;
}

void ClientIds::unwanted(const OpenAnswer& answer) {
  if (answer.owner == settings_.self) {
    keep_or_give_back(answer.key, answer.epoch);
  }
}

void ClientIds::keep_or_give_back(const session::SessionKey& key, std::uint64_t epoch) {
  if (const auto opening = opening_.find(key); opening != opening_.end()) {
    opening->second.epoch = epoch;
  } else if (SessionSlot* slot = sessions_.find(key)) {
    slot->session.epoch = epoch;
  } else {
    give_back(key, epoch);
  }
}

void ClientIds::give_back(const session::SessionKey& key, std::uint64_t epoch) {
  if (opening_.contains(key)) {
    return;
  }
  const ThreadIndex home = home_of(key, settings_);
  const ClientGone gone{.key = key, .epoch = epoch};
  if (home == settings_.self) {
    registry_.gone(gone);
  } else {
    mailroom_.control(home, gone);
  }
}

void ClientIds::begin_open(const session::SessionKey& key, std::uint64_t epoch) {
  Opening& opening = opening_[key];
  ++opening.count;
  opening.epoch = epoch;
}

std::uint64_t ClientIds::end_open(const session::SessionKey& key) {
  const auto opening = opening_.find(key);
  const std::uint64_t epoch = opening->second.epoch;
  if (--opening->second.count == 0) {
    opening_.erase(opening);
  }
  return epoch;
}

void ClientIds::cancel_open(const session::SessionKey& key) {
  keep_or_give_back(key, end_open(key));
}

}  // namespace godwit::front
