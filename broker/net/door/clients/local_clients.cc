#include "broker/net/door/clients/local_clients.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <utility>

#include "base/encoding/percent.h"
#include "broker/net/door/clients/event_stream.h"
#include "broker/net/door/clients/publisher.h"
#include "broker/net/door/clients/queue_reader.h"
#include "broker/net/door/clients/value_reader.h"
#include "broker/net/door/http/caller.h"

namespace godwit::net {
namespace {

std::string_view certificate_name_of(const front::Connection& socket) {
  return socket.certificate_name == nullptr ? std::string_view() : *socket.certificate_name;
}

std::unique_ptr<LocalClient> make_client(DoorCall::Kind kind, LocalClient::Needs needs) {
  switch (kind) {
    case DoorCall::kRead:
      return std::make_unique<ValueReader>(std::move(needs));
    case DoorCall::kListen:
      return std::make_unique<EventStream>(std::move(needs));
    case DoorCall::kFetch:
      return std::make_unique<QueueReader>(std::move(needs));
    case DoorCall::kDeleteQueue:
      return std::make_unique<QueueRemover>(std::move(needs));
    default:
      return std::make_unique<Publisher>(std::move(needs));
  }
}

}  // namespace

Result<LocalClient*, DoorProblem> LocalClients::for_request(DoorConnection& caller,
                                                            std::string_view authorization) {
  const DoorCall& call = caller.request().call;
  const bool shares = call.publishes() || call.kind == DoorCall::kFetch;
  make_key(caller, authorization);
  if (const auto found = shares ? shared_.find(key_) : shared_.end(); found != shared_.end()) {
    Entry& entry = all_.at(found->second.value());
    if (entry.client->is_current()) {
      return entry.client.get();
    }
    shared_.erase(std::exchange(entry.shared, shared_.end()));
  }
  auto settings = login_of(authorization);
  if (!settings) {
    return fail(settings.error());
  }
  complete(*settings, caller);
  if (!client::check(*settings)) {
    return fail(problem_of(mqtt::ReasonCode::kClientIdentifierNotValid));
  }
  const front::Connection& socket = caller.socket();
  front::Turn turn{context_.now};
  const auto index = front_.accept({.address = socket.address,
                                    .answered_early = socket.answered_early,
                                    .shakes_hands = true,
                                    .kind = front::PeerKind::kLocalClient},
                                   turn);
  if (!index) {
    return fail(problem_of(mqtt::ReasonCode::kServerShuttingDown));
  }
  front_.identified(*index, {.certificate_name = std::string(certificate_name_of(socket))}, turn);
  Entry& entry = all_[index->value()];
  entry.client = make_client(call.kind, {context_, *index, std::move(*settings)});
  entry.shared = shared_.end();
  if (shares && shared_.size() < DoorLimits::kSharedClients) {
    entry.shared = shared_.emplace(key_, *index).first;
  } else {
    entry.client->retire();
  }
  return entry.client.get();
}

// The key begins with a keyed hash, so that the time of a search tells nothing about a password.
// Only its last part can have a line end.
void LocalClients::make_key(DoorConnection& caller, std::string_view authorization) {
  const DoorCall& call = caller.request().call;
  const std::string_view address = caller.socket().address;
  fmt::memory_buffer key;
  fmt::format_to(fmt::appender(key), FMT_COMPILE("{:x}\n{}\n{}\n{}\n{}\n{}\n{}"),
                 siphash(id_key_, as_bytes(authorization)), authorization, caller.listener(),
                 address.substr(0, address.rfind(':')),
                 call.kind == DoorCall::kFetch ? call.name : std::string_view(),
                 call.session_expiry_seconds, certificate_name_of(caller.socket()));
  key_.assign(key.data(), key.size());
}

void LocalClients::complete(client::ClientSettings& settings, DoorConnection& caller) {
  const DoorCall& call = caller.request().call;
  settings.connects_once = true;
  settings.keep_alive_seconds = 0;
  settings.limits.in_flight_max = client::kInFlightCeiling;
  settings.limits.receive_maximum = DoorLimits::kBatchMessages;
  if (call.kind != DoorCall::kFetch && call.kind != DoorCall::kDeleteQueue) {
    ++made_;
    settings.client_id = fmt::format("{}{:016x}", front::kLocalClientPrefix,
                                     siphash(id_key_, std::as_bytes(std::span(&made_, 1))));
    return;
  }
  // Each user has queues of its own. The front refuses a name that the login does not prove.
  const std::string_view certified = certificate_name_of(caller.socket());
  settings.client_id = fmt::format(
      "{}{}/{}", front::kLocalClientPrefix,
      percent_encoded(certified.empty() ? settings.user_name.value_or("") : certified), call.name);
  if (call.kind == DoorCall::kFetch) {
    settings.clean_start = false;
    settings.adopts_session = true;
    settings.acknowledges_late = true;
    settings.session_expiry_seconds = call.session_expiry_seconds;
  }
}

LocalClient* LocalClients::find(front::ConnectionIndex index) {
  const auto found = all_.find(index.value());
  return found == all_.end() ? nullptr : found->second.client.get();
}

void LocalClients::remove(front::ConnectionIndex index) {
  const auto removed = all_.extract(index.value());
  CHECK(removed.mapped().client->callers.empty());
  if (removed.mapped().shared != shared_.end()) {
    shared_.erase(removed.mapped().shared);
  }
  front_.release(index);
}

void LocalClients::hang_up(front::ConnectionIndex index, front::Turn& turn) {
  if (front_.awaits_authentication(front_.at(index).id)) {
    withdraw_(front_.at(index).id);
  }
  front_.lost(index, turn);
  remove(index);
}

void LocalClients::sweep() {
  for (auto& [index, entry] : all_) {
    entry.client->sweep();
  }
}

}  // namespace godwit::net
