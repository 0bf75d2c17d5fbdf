#include "broker/gateway/local/local_clients.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <utility>

namespace godwit::gateway {

LocalClient* LocalClients::find_shared(const Caller& caller) {
  if (const auto found = caller.purpose ? shared_.find(key_of(caller)) : shared_.end();
      found != shared_.end()) {
    Entry& entry = all_.at(found->second.value());
    if (auto* client = static_cast<LocalClient*>(entry.client.get()); client->is_current()) {
      return client;
    }
    stop_sharing(entry);
  }
  return nullptr;
}

Result<LocalClient*, mqtt::ReasonCode> LocalClients::log_in(const Caller& caller,
                                                            client::ClientSettings settings,
                                                            const Make& make) {
  settings.connects_once = true;
  settings.keep_alive_seconds = 0;
  settings.limits.in_flight_max = client::kInFlightCeiling;
  if (settings.client_id.empty()) {
    // No two threads hash the same number.
    const std::uint64_t number =
        ++made_ * port().settings().thread_count + port().settings().self.value();
    settings.client_id =
        fmt::format("{}{:016x}", caller.id_prefix,
                    siphash(settings_.id_key, std::as_bytes(std::span(&number, 1))));
  }
  if (!client::check(settings)) {
    return fail(mqtt::ReasonCode::kClientIdentifierNotValid);
  }
  front::ConnectionIndex index;
  auto* client = static_cast<LocalClient*>(
      connect(caller, [&](LocalContext& context, front::ConnectionIndex its) {
        index = its;
        return make({context, index, std::move(settings)});
      }));
  if (client == nullptr) {
    return fail(mqtt::ReasonCode::kServerShuttingDown);
  }
  if (caller.purpose && settings_.shared_clients.take_one_of(Limits::kSharedClients)) {
    all_.at(index.value()).shared = shared_.emplace(key_of(caller), index).first;
  } else {
    client->retire();
  }
  return client;
}

LocalConnection* LocalClients::connect(const Caller& caller, const MakeConnection& make) {
  front::Turn turn{now()};
  const auto index = front_.accept({.address = std::string(caller.address),
                                    .answered_early = caller.answered_early,
                                    .shakes_hands = true,
                                    .kind = front::PeerKind::kLocalClient,
                                    .is_quiet = caller.is_quiet,
                                    .listener_number = caller.listener},
                                   turn);
  if (!index) {
    return nullptr;
  }
  front_.identified(*index,
                    {.certificate_name = std::string(caller.certificate_name),
                     .certificate_chain = std::string(caller.certificate_chain)},
                    turn);
  const Entry& entry = all_[index->value()] = {make(context_, *index), shared_.end()};
  next_sweep_ = std::min(next_sweep_, now() + Limits::kSweep);
  return entry.client.get();
}

ThreadIndex LocalClients::home_of(std::string_view user, std::string_view name) const {
  const std::uint64_t hash =
      siphash({siphash(settings_.id_key, as_bytes(user)), 0}, as_bytes(name));
  const std::uint64_t first = settings_.first_home;
  return ThreadIndex(
      static_cast<std::uint16_t>(first + hash % (port().settings().thread_count - first)));
}

void LocalClients::stop_sharing(Entry& entry) {
  if (entry.shared != shared_.end()) {
    shared_.erase(std::exchange(entry.shared, shared_.end()));
    settings_.shared_clients.add(-1);
  }
}

// The key begins with a keyed hash, so that the time of a search tells nothing about a password.
// Only its last part can have a line end.
const std::string& LocalClients::key_of(const Caller& caller) {
  fmt::memory_buffer key;
  fmt::format_to(fmt::appender(key), FMT_COMPILE("{:x}\n{}\n{}\n{}\n{}\n{}\n{}"),
                 siphash(settings_.id_key, as_bytes(caller.credentials)), caller.credentials,
                 caller.listener, caller.host(), caller.purpose.value_or(""),
                 caller.certificate_chain, caller.certificate_name);
  return key_.assign(key.data(), key.size());
}

LocalConnection* LocalClients::find(front::ConnectionIndex index) {
  const auto found = all_.find(index.value());
  return found == all_.end() ? nullptr : found->second.client.get();
}

void LocalClients::remove(front::ConnectionIndex index) {
  const auto removed = all_.extract(index.value());
  CHECK(!removed.mapped().client->has_requests());
  stop_sharing(removed.mapped());
  front_.release(index);
}

void LocalClients::flush(front::ConnectionIndex index, front::Turn& turn) {
  set_now(turn.now);
  if (LocalConnection* client = find(index)) {
    client->receive(front_, turn);
  }
}

void LocalClients::resume(front::ConnectionIndex index) {
  if (LocalConnection* client = find(index)) {
    client->wake();
  }
}

void LocalClients::close(front::ConnectionIndex index, front::Turn& turn) {
  flush(index, turn);
  if (LocalConnection* client = find(index)) {
    client->lost();
    remove(index);
  }
}

void LocalClients::follow_rules() {
  if (std::exchange(rules_version_, port().rules_version()) != port().rules_version()) {
    std::ranges::for_each(all_, [](const auto& one) { one.second.client->rules_changed(); });
  }
}

void LocalClients::advance(front::Turn& turn) {
  set_now(turn.now);
  if (turn.now >= next_sweep_) {
    std::ranges::for_each(all_, [](const auto& one) { one.second.client->sweep(); });
    next_sweep_ = all_.empty() ? kNever : turn.now + Limits::kSweep;
  }
  context_.due.work_off([&](front::ConnectionIndex index) {
    LocalConnection* client = find(index);
    if (client == nullptr) {
      return;
    }
    client->take_turn(front_, turn);
    // A client that has disconnected is freed without waiting for the front.
    if (!client->is_open()) {
      if (front_.awaits_authentication(front_.at(index).id)) {
        withdraw_(front_.at(index).id);
      }
      front_.lost(index, turn);
      remove(index);
    }
  });
}

void LocalClients::poll_all(front::Turn& turn) {
  set_now(turn.now);
  context_.polled.work_off([&](front::ConnectionIndex index) {
    if (LocalConnection* client = find(index)) {
      client->poll(front_, turn);
    }
  });
}

}  // namespace godwit::gateway
