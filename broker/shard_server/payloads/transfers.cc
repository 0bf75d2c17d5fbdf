#include "broker/shard_server/payloads/transfers.h"

#include <algorithm>

namespace godwit::shard_server {

using NoteKind = records::PayloadNote::Kind;

Transfers::Transfers(PayloadStore& store, PeerNodes& peers, std::size_t copy_bytes_per_second,
                     MetricSheet& metrics)
    : store_(store),
      peers_(peers),
      copy_bytes_per_second_(copy_bytes_per_second),
      declined_(
          metrics.add({MetricKind::kCounter, "godwit_large_payload_offers_declined_total",
                       "Large payloads not taken ahead, because the disk is full or behind."})),
      failed_(metrics.add({MetricKind::kCounter, "godwit_large_payload_fetches_failed_total",
                           "Large payloads that were needed and that no node has sent."})) {}

void Transfers::send(NodeId to, records::PayloadNote note) {
  peers_.output().peer_batches.push_back({to, {.note = std::move(note)}});
}

// --- the source ----------------------------------------------------------------------------------

std::set<NodeId> Transfers::offer(const PayloadRef& ref,
                                  const std::function<bool(NodeId)>& is_chosen) {
  std::set<NodeId> nodes;
  for (const NodeId node : peers_.sessions().partners()) {
    // An edge node fetches only the payloads that its clients get.
    if (peers_.sessions().is_open(node) && !is_edge(node) && is_chosen(node)) {
      send_piece(node, ref, 0);
      nodes.insert(node);
    }
  }
  return nodes;
}

void Transfers::send_piece(NodeId to, const PayloadRef& ref, std::uint32_t piece) {
  if (const auto bytes = store_.read_piece(ref, piece)) {
    send(to, {NoteKind::kPiece, ref, piece, std::string(as_text(*bytes))});
  } else {
    send(to, {NoteKind::kLack, ref});
  }
}

// --- the receiver --------------------------------------------------------------------------------

Transfers::Place Transfers::find_or_add(const PayloadRef& ref, NodeId source) {
  const auto [at, is_new] = by_ref_.try_emplace(ref);
  if (is_new) {
    at->second = fetches_.insert(fetches_.end(),
                                 {.ref = ref, .source = source, .asked = store_.pieces_of(ref)});
    store_.use(ref);
  }
  return at->second;
}

void Transfers::need(const PayloadRef& ref, NodeId from, Need need, Instant now,
                     bool awaits_offer) {
  const bool is_new = !is_fetching(ref);
  Fetch& fetch = *find_or_add(ref, from);
  fetch.need = std::max(fetch.need, need);
  fetch.lacking.erase(from);
  if (need != Need::kSnapshot) {
    fetch.begins = std::min(is_new ? kNever : fetch.begins, awaits_offer ? now + kOfferDelay : now);
  } else if (is_new) {
    fetch.begins = std::max(now, next_copy_);
    next_copy_ = fetch.begins + std::chrono::microseconds(std::size_t{ref.size} * 1'000'000 /
                                                          copy_bytes_per_second_);
  }
}

void Transfers::hear(NodeId from, const records::PayloadNote& note, Instant now) {
  store_.touch(note.ref);
  if (note.kind == NoteKind::kWant) {
    send_piece(from, note.ref, note.piece);
  } else if (note.kind == NoteKind::kPiece) {
    take_piece(from, note, now);
  } else if (const auto found = by_ref_.find(note.ref); note.kind == NoteKind::kLack &&
                                                        found != by_ref_.end() &&
                                                        found->second->source == from) {
    found->second->lacking.insert(from);
    change_source(found->second);
  }
}

void Transfers::take_piece(NodeId from, const records::PayloadNote& note, Instant now) {
  const PayloadRef& ref = note.ref;
  const bool is_offer = note.piece == 0 && !is_fetching(ref);
  if (is_offer && (peers_.load().lacks_space || fetches_.size() >= kOffersMax ||
                   store_.unwritten_bytes() >= kOfferedBytesMax)) {
    declined_.increment();
    send(from, {NoteKind::kDone, ref});
    return;
  }
  if (!is_offer && !is_fetching(ref)) {
    return;
  }
  const auto fetch = find_or_add(ref, from);
  if (note.piece == 0) {
    fetch->offered_by = from;
    fetch->begins = Instant::min();
  }
  if (note.piece == store_.pieces_of(ref)) {
    if (!store_.add_piece(ref, as_bytes(note.bytes))) {
      fetch->lacking.insert(from);
      change_source(fetch);
      return;
    }
    fetch->asked = std::max(fetch->asked, note.piece + 1);
    fetch->deadline =
        fetch->asked > note.piece + 1 ? now + kPatience * (1U << fetch->silences) : kNever;
  }
  if (store_.has(ref)) {
    end(fetch);
  }
}

void Transfers::unreachable(NodeId node) {
  for (auto next = fetches_.begin(); next != fetches_.end();) {
    if (const auto fetch = next++; fetch->source == node) {
      fetch->lacking.insert(node);
      change_source(fetch);
    }
  }
}

void Transfers::advance(Instant now) {
  for (auto next = fetches_.begin(); next != fetches_.end();) {
    if (const auto fetch = next++; now >= fetch->deadline) {
      ++fetch->silences;
      change_source(fetch);
    }
  }
  std::map<NodeId, std::uint32_t> on_their_way;
  for (const Fetch& fetch : fetches_) {
    if (fetch.deadline != kNever) {
      on_their_way[fetch.source] += fetch.asked - store_.pieces_of(fetch.ref);
    }
  }
  next_deadline_ = kNever;
  for (const Need need : {Need::kPeerBatch, Need::kAppend, Need::kSnapshot, Need::kNone}) {
    for (Fetch& fetch : fetches_) {
      if (fetch.need == need) {
        ask(fetch, on_their_way[fetch.source], now);
      }
    }
  }
}

void Transfers::ask(Fetch& fetch, std::uint32_t& on_their_way, Instant now) {
  // One piece at a time still comes while offers and this node's clients keep the disk behind.
  const std::size_t unwritten = store_.unwritten_bytes();
  const bool may_ask = now >= fetch.begins && unwritten < 2 * kOfferedBytesMax;
  const std::uint32_t slow = fetch.need == Need::kNone ? 0 : 1;
  const std::uint32_t asked_max = unwritten < kUnwrittenBytesMax ? kAskedMax : slow;
  for (; may_ask && on_their_way < asked_max && fetch.asked < fetch.ref.pieces(); ++on_their_way) {
    send(fetch.source, {NoteKind::kWant, fetch.ref, fetch.asked++});
    fetch.deadline = std::min(fetch.deadline, now + kPatience * (1U << fetch.silences));
  }
  next_deadline_ = std::min(next_deadline_, now < fetch.begins ? fetch.begins : fetch.deadline);
}

void Transfers::change_source(Place fetch) {
  std::vector<NodeId> nodes = peers_.sessions().partners();
  std::erase_if(nodes, [&](NodeId node) {
    return fetch->lacking.contains(node) || !peers_.sessions().is_open(node);
  });
  if (fetch->need == Need::kNone || nodes.empty() || fetch->silences > kSilencesMax) {
    end(fetch);
    return;
  }
  const auto next = std::ranges::upper_bound(nodes, fetch->source);
  fetch->source = next == nodes.end() ? nodes.front() : *next;
  fetch->asked = store_.pieces_of(fetch->ref);
  fetch->deadline = kNever;
}

void Transfers::end(Place fetch) {
  if (fetch->need != Need::kNone && !store_.has(fetch->ref)) {
    failed_.increment();
  }
  if (fetch->offered_by != NodeId() && fetch->ref.pieces() > 1) {
    send(fetch->offered_by, {NoteKind::kDone, fetch->ref});
  }
  store_.release(fetch->ref);
  by_ref_.erase(fetch->ref);
  fetches_.erase(fetch);
}

}  // namespace godwit::shard_server
