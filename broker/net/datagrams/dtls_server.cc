#include "broker/net/datagrams/dtls_server.h"

#include <algorithm>

#include "base/check.h"
#include "broker/front/connections/ownership/proven_names.h"

namespace godwit::net {

using gateway::DatagramPeer;
using DtlsState = DtlsConnection::State;

namespace {

constexpr std::string_view kKeyIsGone = "the pre-shared key was removed or changed";

bool needs_association(const DtlsRecord& record) {
  return record.is_encrypted && record.content != DtlsContent::kHandshake;
}

}  // namespace

DatagramPeer DtlsServer::Peer::id() const {
  DatagramPeer numbered = address;
  numbered.association = association;
  return numbered;
}

std::size_t DtlsServer::Hash::operator()(const DatagramPeer& address) const {
  return siphash(key, {reinterpret_cast<const std::byte*>(&address), sizeof(address)});
}

void DtlsServer::set_contexts(std::vector<std::shared_ptr<const TlsContext>> contexts) {
  contexts_ = std::move(contexts);
  unchecked_.clear();
  for (auto next = finished_.order.begin(); next != finished_.order.end();) {
    const auto peer = next++;
    if (peer->connection.has_lost_key(*contexts_[peer->address.socket])) {
      end(peer, DtlsEnd::kKeyRemoved, kKeyIsGone);
    } else if (!peer->connection.chain().empty()) {
      unchecked_.push_back(peer->address);
    }
  }
}

void DtlsServer::check_next_certificate() {
  const auto found = finished_.places.find(unchecked_.back());
  unchecked_.pop_back();
  if (found != finished_.places.end() &&
      found->second->connection.is_revoked_by(*contexts_[found->first.socket])) {
    end(found->second, DtlsEnd::kRevoked, front::kCertificateIsRevoked);
  }
}

void DtlsServer::receive(const Datagram& datagram, Instant now) {
  ByteView rest = datagram.bytes;
  bool had_hello = false;
  do {
    const std::optional<DtlsRecord> record = take_dtls_record(rest);
    const std::optional<DtlsHello> hello = record ? client_hello_in(*record) : std::nullopt;
    // One datagram gets at most one cookie.
    if (!record || (hello && std::exchange(had_hello, true))) {
      needs_.probe.dropped(DatagramDrop::kBadRecord);
      return;
    }
    if (hello) {
      take_hello(datagram.peer, *record, *hello, now);
    } else {
      take_record(datagram.peer, *record);
    }
  } while (!rest.empty());
}

void DtlsServer::take_hello(const DatagramPeer& from, const DtlsRecord& record,
                            const DtlsHello& hello, Instant now) {
  const std::optional<DtlsCookie> cookie = cookies_.check(from, hello, now);
  if (!cookie) {
    needs_.queue.push(from, hello_verify_request(record, cookies_.make(from, hello, now)));
    needs_.probe.cookie_sent();
    return;
  }
  if (const auto known = finished_.places.find(from);
      known != finished_.places.end() && known->second->cookie == *cookie) {
    needs_.probe.dropped(DatagramDrop::kBadRecord);
    return;
  }
  if (const auto begun = unfinished_.places.find(from); begun != unfinished_.places.end()) {
    if (begun->second->cookie == *cookie) {
      keep_for_step(begun->second, record);
      return;
    }
    give_up(begun->second, DtlsOutcome::kAbandoned, "the peer began another handshake");
  }
  if (unfinished_.order.size() >= limits_.unfinished_max) {
    give_up(unfinished_.order.begin(), DtlsOutcome::kCrowdedOut,
            "more handshakes than limits.handshakes_max");
  }
  const auto peer = unfinished_.order.emplace(unfinished_.order.end(), contexts_[from.socket],
                                              DtlsIo{needs_.queue, from});
  unfinished_.places.emplace(from, peer);
  peer->cookie = *cookie;
  peer->deadline = now + kHandshakeDeadline;
  peer->due = agenda_.emplace(now, peer);
  append(peer->input, record.whole);
  needs_.probe.handshake_began();
}

// An encrypted Finished goes to both: it ends the new handshake, or repeats the end of the old one.
void DtlsServer::take_record(const DatagramPeer& from, const DtlsRecord& record) {
  const auto begun = unfinished_.places.find(from);
  // A peer that resumes has the last word, so its first request follows its Finished at once.
  const bool has_begun = begun != unfinished_.places.end() &&
                         (!needs_association(record) || (begun->second->connection.is_resumed() &&
                                                         !begun->second->input.empty()));
  if (has_begun) {
    keep_for_step(begun->second, record);
  }
  const auto known = finished_.places.find(from);
  const bool is_known = known != finished_.places.end();
  if (is_known && record.is_encrypted) {
    decrypt(known->second, record);
  } else if (!has_begun) {
    needs_.probe.dropped(is_known ? DatagramDrop::kBadRecord : DatagramDrop::kNoAssociation);
  }
}

void DtlsServer::keep_for_step(Place peer, const DtlsRecord& record) {
  if (peer->input.size() + record.whole.size() > kInputBytesMax) {
    needs_.probe.dropped(DatagramDrop::kHandshakeInput);
    return;
  }
  if (peer->input.empty()) {
    schedule(peer, Instant::min());  // Begun handshakes go first, so that their work is not lost.
  }
  append(peer->input, record.whole);
}

void DtlsServer::decrypt(Place peer, const DtlsRecord& record) {
  const ByteView plain = peer->connection.read(record, plain_);
  if (!plain.empty()) {
    finished_.order.splice(finished_.order.end(), finished_.order, peer);
    needs_.gateway.receive(peer->id(), plain);
  } else if (peer->connection.state() == DtlsState::kClosed) {
    end(peer, DtlsEnd::kByPeer, {});
  } else if (peer->connection.state() == DtlsState::kFailed) {
    end(peer, DtlsEnd::kFailed, peer->connection.problem());
  } else if (record.content != DtlsContent::kHandshake) {
    needs_.probe.dropped(DatagramDrop::kBadRecord);
  }
}

void DtlsServer::schedule(Place peer, Instant at) {
  agenda_.erase(peer->due);
  peer->due = agenda_.emplace(at, peer);
}

void DtlsServer::step(Instant now) {
  if (!unchecked_.empty()) {
    check_next_certificate();
    return;
  }
  const Place peer = agenda_.begin()->second;
  if (now >= peer->deadline) {
    give_up(peer, DtlsOutcome::kLate, "the handshake took too long");
    return;
  }
  DtlsConnection& connection = peer->connection;
  const Bytes input = std::exchange(peer->input, {});
  ByteView rest = input;
  std::vector<DtlsRecord> early;
  while (const std::optional<DtlsRecord> record = take_dtls_record(rest)) {
    if (needs_association(*record)) {
      early.push_back(*record);
    } else {
      connection.shake_hands(*record);
    }
  }
  const DatagramPeer address = peer->address;
  if (connection.state() == DtlsState::kShakingHands) {
    schedule(peer, std::min(peer->deadline, now + connection.repeat_flight()));
  }
  if (connection.state() == DtlsState::kOpen) {
    admit(peer);
  } else if (connection.state() == DtlsState::kFailed) {
    give_up(peer, DtlsOutcome::kFailed, connection.problem());
  } else if (connection.state() == DtlsState::kClosed) {
    give_up(peer, DtlsOutcome::kAbandoned, "the peer gave up");
  }
  for (const DtlsRecord& record : early) {
    take_record(address, record);
  }
}

void DtlsServer::admit(Place peer) {
  // The keys and the revocation lists may have been reloaded during the handshake.
  const TlsContext& context = *contexts_[peer->address.socket];
  if (const bool is_revoked = peer->connection.is_revoked_by(context);
      is_revoked || peer->connection.has_lost_key(context)) {
    peer->connection.close();
    give_up(peer, DtlsOutcome::kFailed, is_revoked ? front::kCertificateIsRevoked : kKeyIsGone);
    return;
  }
  if (const auto old = finished_.places.find(peer->address); old != finished_.places.end()) {
    end(old->second, DtlsEnd::kReplaced, {});
  } else if (finished_.order.size() >= limits_.peers_max) {
    end(finished_.order.begin(), DtlsEnd::kCrowdedOut, "more peers than coap.dtls_peers_max");
  }
  agenda_.erase(peer->due);
  unfinished_.places.erase(peer->address);
  finished_.order.splice(finished_.order.end(), unfinished_.order, peer);
  finished_.places.emplace(peer->address, peer);
  peer->association = ++last_association_;
  needs_.probe.handshake_ended(DtlsOutcome::kDone);
  needs_.probe.association_began(peer->connection.is_resumed());
}

void DtlsServer::give_up(Place peer, DtlsOutcome how, std::string_view what) {
  needs_.probe.handshake_ended(how);
  needs_.log.client_event(LogLevel::kInfo, "dtls_refused",
                          {{"peer", address_text(peer->address)}, {"what", what}});
  agenda_.erase(peer->due);
  unfinished_.places.erase(peer->address);
  unfinished_.order.erase(peer);
}

void DtlsServer::end(Place peer, DtlsEnd why, std::string_view what) {
  needs_.probe.association_ended(why);
  if (!what.empty()) {
    needs_.log.client_event(
        LogLevel::kInfo, "dtls_closed",
        {{"peer", address_text(peer->address)}, {"user", peer->connection.name()}, {"what", what}});
  }
  needs_.gateway.lost(peer->id());
  // A peer with a new association cannot read the goodbye of its old one.
  if (why != DtlsEnd::kReplaced) {
    peer->connection.close();
  }
  finished_.places.erase(peer->address);
  finished_.order.erase(peer);
}

DtlsServer::Peer* DtlsServer::find(const DatagramPeer& id) const {
  DatagramPeer address = id;
  address.association = 0;
  const auto found = finished_.places.find(address);
  const bool exists =
      found != finished_.places.end() && found->second->association == id.association;
  return exists ? &*found->second : nullptr;
}

void DtlsServer::send(const DatagramPeer& peer, ByteView datagram) {
  Peer* found = find(peer);
  if (found == nullptr) {
    needs_.probe.dropped(DatagramDrop::kNoAssociation);
  } else if (!found->connection.write(datagram)) {
    needs_.probe.dropped(DatagramDrop::kSendFailed);
  }
}

const DtlsConnection& DtlsServer::connection_of(const DatagramPeer& peer) const {
  const Peer* found = find(peer);
  CHECK(found != nullptr);
  return found->connection;
}

void DtlsServer::close_all() {
  for (Peer& peer : finished_.order) {
    peer.connection.close();
  }
}

}  // namespace godwit::net
