#include "broker/tenancy/account.h"

#include <algorithm>

namespace godwit::tenancy {

bool Account::enter(std::uint64_t client, const Quotas& quotas) {
  const std::lock_guard lock(mutex_);
  if (quotas.connections_max != 0 && !connections_of_client_.contains(client) &&
      std::uint64_t{connections_} + connections_elsewhere >= quotas.connections_max) {
    ++refused_connections;
    return false;
  }
  ++connections_of_client_[client];
  connections_ = static_cast<std::uint32_t>(connections_of_client_.size());
  return true;
}

void Account::leave(std::uint64_t client) {
  const std::lock_guard lock(mutex_);
  if (--connections_of_client_.at(client) == 0) {
    connections_of_client_.erase(client);
    --connections_;
  }
}

bool Account::admit_session(const Quotas& quotas, std::uint32_t followed) {
  const std::uint64_t elsewhere = std::max(sessions_elsewhere.load(), followed);
  if (quotas.sessions_max != 0 && sessions_ + elsewhere >= quotas.sessions_max) {
    ++refused_sessions;
    return false;
  }
  ++sessions_;
  return true;
}

void Account::set_sessions(std::uint32_t count) { sessions_ = count; }

std::uint64_t Account::used_percent(const Quotas& quotas) const {
  const auto percent = [](std::uint64_t used, std::uint64_t max) {
    return max == 0 ? 0 : 100 * used / max;
  };
  return std::max(
      {percent(std::uint64_t{connections_} + connections_elsewhere, quotas.connections_max),
       percent(std::uint64_t{sessions_} + sessions_elsewhere, quotas.sessions_max),
       percent(static_cast<std::uint64_t>(retained_bytes.load()), quotas.retained_bytes_max)});
}

}  // namespace godwit::tenancy
