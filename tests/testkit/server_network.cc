#include "tests/testkit/server_network.h"

#include <fmt/format.h>

#include <algorithm>
#include <bitset>
#include <utility>

#include "broker/records/commands/command_codec.h"
#include "broker/records/peers/peer_batch_codec.h"

namespace godwit::shard_server {
namespace {

constexpr Duration kStep = std::chrono::milliseconds(20);

bool carries_verdict(const raft::Message& message) {
  const auto* append = std::get_if<raft::AppendRequest>(&message.body);
  return append != nullptr && message.group != membership::kMetaGroup &&
         std::ranges::any_of(append->entries, [](const raft::Entry& entry) {
           return entry.kind == raft::EntryKind::kCommand &&
                  records::has_verdict(records::decode_entry(entry.bytes()).value());
         });
}

}  // namespace

ServerNetwork::ServerNetwork(std::uint64_t seed, ServerAt server_at, std::size_t places)
    : random_(seed), server_at_(std::move(server_at)), places_(places), ways_(places * places) {
  for (Way& one : ways_) {
    one.random.seed(random_());
  }
}

void ServerNetwork::disturb(std::size_t from, std::size_t to, Fault fault, int change) {
  way(from, to).faults.at(static_cast<std::size_t>(fault)) += change;
  reviewed_.at(from).reset();
}

void ServerNetwork::split(std::size_t one, std::size_t other) {
  for (std::size_t place = 0; place < places_; ++place) {
    if (place != one && place != other) {
      cut(one, place);
      cut(other, place);
    }
  }
}

void ServerNetwork::hold(std::size_t one, std::size_t other, Streams streams) {
  for (const auto& [from, to] : {std::pair(one, other), std::pair(other, one)}) {
    disturb(from, to, Fault::kHoldsFrames, streams != Streams::kPeerBatches ? 1 : 0);
    disturb(from, to, Fault::kHoldsPeerBatches, streams != Streams::kFrames ? 1 : 0);
  }
}

void ServerNetwork::mend() {
  for (Way& one : ways_) {
    one.faults = {};
  }
  reviewed_ = {};
}

bool ServerNetwork::is_clear(std::size_t one, std::size_t other) const {
  return connected(one, other) && !is_frozen(one) && !is_frozen(other) &&
         std::ranges::max(way(one, other).faults) == 0 &&
         std::ranges::max(way(other, one).faults) == 0;
}

bool ServerNetwork::connected(std::size_t one, std::size_t other) const {
  const bool is_cut = way(one, other).has(Fault::kCut) || way(other, one).has(Fault::kCut);
  return runs(one) && runs(other) && !is_cut_off(one) && !is_cut_off(other) && !is_cut;
}

// --- links ---------------------------------------------------------------------------------------

NodeId ServerNetwork::id_at(std::size_t node) const {
  return server_at_(node)->shards().identity().node;
}

std::optional<ServerNetwork::Link> ServerNetwork::link_now(std::size_t from, std::size_t to) const {
  if (from == to || !connected(from, to) ||
      std::ranges::count(dialed_.at(from).value(), address_at(to)) == 0) {
    return std::nullopt;
  }
  constexpr std::uint64_t kFirstGuest = std::uint64_t{1} << 63U;
  const std::optional<membership::State>& state =
      server_at_(from)->members().membership().record().state;
  const membership::Self& other = server_at_(to)->members().membership().self();
  const membership::Node* node = state ? state->find_member(other.address) : nullptr;
  const bool is_member = node != nullptr && node->id == id_at(to) && node->may_have(other.disk);
  return Link{is_member ? id_at(to) : NodeId(kFirstGuest + to), id_at(from), id_at(to),
              server_at_(to)->shards().identity().process, to != rolls_back_ || !is_rolled_back_};
}

ServerNetwork::Footing ServerNetwork::footing_of(std::size_t node) const {
  ShardServer* server = server_at_(node);
  if (server == nullptr) {
    return {};
  }
  const ServerIdentity& identity = server->shards().identity();
  const auto& state = server->members().membership().record().state;
  return {identity.process, identity.node, state ? state->version : 0, is_cut_off(node)};
}

void ServerNetwork::review_link(std::size_t from, std::size_t to) {
  ShardServer& server = told(from);
  const std::optional<Link> link = link_now(from, to);
  const std::optional<Link> former = std::exchange(links_.at(from).at(to), link);
  if (former && link && former != link) {
    server.unreachable(former->as);
  }
  if (link && former != link) {
    server.members().connected(
        {address_at(to), link->as, link->process.bytes, link->knows_verdicts});
  } else if (former != link) {
    server.members().disconnected(address_at(to), membership::Contact::kSilent);
  }
}

void ServerNetwork::review_links() {
  std::bitset<kAddresses> changed;
  for (std::size_t place = 0; place < places_; ++place) {
    if (const Footing footing = footing_of(place); reviewed_.at(place) != footing) {
      reviewed_.at(place) = footing;
      changed.set(place);
    }
  }
  for (std::size_t from = 0; changed.any() && from < places_; ++from) {
    if (!runs(from)) {
      continue;
    }
    last_ids_.at(from) = id_at(from);
    if (!dialed_.at(from)) {
      dialed_.at(from) = server_at_(from)->members().membership().addresses();
    }
    for (std::size_t to = 0; to < places_; ++to) {
      if (changed.test(from) || changed.test(to)) {
        review_link(from, to);
      }
    }
  }
}

std::optional<std::size_t> ServerNetwork::reached(std::size_t from, NodeId to) const {
  for (std::size_t place = 0; place < places_; ++place) {
    if (const std::optional<Link>& link = links_.at(from).at(place); link && link->as == to) {
      return place;
    }
  }
  return std::nullopt;
}

void ServerNetwork::ended(std::size_t node) {
  // The snapshot transfers from and to this node end with it.
  for (Transfer& transfer : std::exchange(transfers_, {})) {
    if (transfer.from != node && transfer.to != node) {
      transfers_.push_back(std::move(transfer));
    } else if (transfer.from != node) {
      end(transfer, false);
    }
  }
  std::erase_if(frames_, [&](const auto& one) { return one.to == node; });
  std::erase_if(peer_batches_, [&](const auto& one) { return one.to == node; });
  std::erase_if(reports_, [&](const auto& one) { return one.to == node; });
  for (std::size_t other = 0; other < places_; ++other) {
    if (other != node && runs(other)) {
      told(other).unreachable(last_ids_.at(node));
    }
  }
  is_rolled_back_ = is_rolled_back_ != (node == rolls_back_);
  links_.at(node) = {};
  dialed_.at(node).reset();
  reviewed_.at(node).reset();
  last_due_.at(node) = {};
  review_links();
}

// --- out -----------------------------------------------------------------------------------------

void ServerNetwork::look_for_verdicts(std::size_t node, const ToPeers& to_peers) {
  for (const auto& [to, frame] : to_peers.frames) {
    const auto place = is_rolled_back_ ? reached(node, to) : std::nullopt;
    if (place && !links_.at(node).at(*place)->knows_verdicts &&
        std::ranges::any_of(frame.messages, carries_verdict)) {
      problem_ = "a node that was rolled back is sent a verdict";
    }
  }
}

void ServerNetwork::take_from(std::size_t node, ToPeers to_peers, Instant now) {
  look_for_verdicts(node, to_peers);
  if (to_peers.acquaintances) {
    dialed_.at(node) = std::move(to_peers.acquaintances->addresses);
    reviewed_.at(node).reset();
  }
  review_links();
  for (const ReportTo& report : to_peers.reports) {
    send(node, report, now);
  }
  for (auto& [to, frame] : to_peers.frames) {
    if (is_edge(to) || is_edge(id_at(node))) {
      problem_ = "an edge node takes part in a Raft group";
    }
    raft_partners_.at(node).insert(to);
    const auto place = reached(node, to);
    if (!place || way(node, *place).loses(faults_.frames_lost)) {
      told(node).unreachable(to);
      continue;
    }
    const Instant due =
        way(node, *place)
            .arrival(now + frame_delays_[*place], faults_.delay_max + faults_.frames_delay_max);
    frames_.push_back({node, *place, due, std::move(frame), id_at(node)});
  }
  for (BatchTo& peer_batch : to_peers.peer_batches) {
    send(node, std::move(peer_batch), now);
  }
  for (SnapshotToSend& snapshot : to_peers.snapshots) {
    // A transfer from a node to itself fails in the next round.
    const std::size_t to = reached(node, snapshot.to).value_or(node);
    transfers_.push_back({node, to, std::move(snapshot)});
  }
  for (const ChunkTaken& taken : to_peers.taken) {
    note_taken(node, taken);
  }
}

Instant ServerNetwork::Way::arrival(Instant now, Duration delay_max) {
  const auto steps = static_cast<std::uint64_t>(delay_max / kStep) + 1;
  return now + kStep * static_cast<int>(random() % steps);
}

void ServerNetwork::send(std::size_t node, const ReportTo& report, Instant now) {
  const auto to = reached(node, report.to);
  if (!to || way(node, *to).loses(faults_.peer_batches_lost)) {
    told(node).unreachable(report.to);
    return;
  }
  reports_.push_back(
      {node,
       *to,
       way(node, *to).arrival(now, faults_.delay_max + faults_.peer_batches_delay_max),
       {server_at_(node)->shards().identity().process, membership::encode(report.report)}});
}

void ServerNetwork::send(std::size_t node, BatchTo peer_batch, Instant now) {
  const std::size_t to = reached(node, peer_batch.to).value_or(node);
  if (to == node || way(node, to).loses(faults_.peer_batches_lost)) {
    told(node).unreachable(peer_batch.to);
    return;
  }
  const Instant due =
      std::max(last_due_.at(to).at(node),
               way(node, to).arrival(now, faults_.delay_max + faults_.peer_batches_delay_max));
  Bytes bytes = records::encode(std::move(peer_batch.peer_batch), true);
  if (bytes.size() > kStreamBytesMax) {
    told(node).unreachable(peer_batch.to);
    return;
  }
  if (way(node, to).loses(faults_.peer_batches_changed)) {
    change(bytes);
  }
  last_due_.at(to).at(node) = due;
  peer_batches_.push_back({node, to, due, std::move(bytes), id_at(node)});
}

void ServerNetwork::change(Bytes& peer_batch) {
  has_changed_peer_batches_ = true;
  for (std::uint64_t count = 1 + random_() % 3; count > 0; --count) {
    peer_batch[random_() % peer_batch.size()] = static_cast<std::byte>(random_());
  }
}

void ServerNetwork::note_taken(std::size_t node, const ChunkTaken& taken) {
  const auto transfer = std::find_if(
      transfers_.begin(), transfers_.end(),
      [&](const Transfer& one) { return one.sending.id == taken.snapshot && one.to == node; });
  if (transfer == transfers_.end()) {
    return;  // Its connection is gone.
  }
  transfer->awaits_word = false;
  if (taken.complete) {
    end(*transfer, true);
    transfers_.erase(transfer);
  }
}

// --- in ------------------------------------------------------------------------------------------

void ServerNetwork::deliver_reports(Instant now) {
  for (auto& one : take_arrived(reports_, now)) {
    if (!connected(one.from, one.to)) {
      continue;  // The report is sent again when the link is back.
    }
    if (auto report = membership::decode_report(
            one.content.bytes, server_at_(one.to)->members().membership().self().shape)) {
      told(one.to).members().hear(address_at(one.from), one.content.process.bytes,
                                  *std::move(report));
    } else {
      problem_ = "a report cannot be read";
    }
  }
}

void ServerNetwork::deliver(Instant now) {
  review_links();
  deliver_reports(now);
  for (auto& one : take_arrived(peer_batches_, now)) {
    if (accepts(one.to, one.from, one.sender)) {
      receive(one.sender, one.to, one.content);
    } else if (runs(one.from)) {
      told(one.from).unreachable(last_ids_.at(one.to));
    }
  }
  for (auto& one : take_arrived(frames_, now)) {
    if (accepts(one.to, one.from, one.sender)) {
      told(one.to).receive(one.sender, std::move(one.content));
    }
  }
  move_snapshots();
}

void ServerNetwork::receive(NodeId from, std::size_t to, ByteView bytes) {
  auto peer_batch =
      records::decode_peer_batch(bytes, server_at_(to)->shards().identity().shard_count);
  if (peer_batch) {
    told(to).receive(from, *std::move(peer_batch));
  } else if (has_changed_peer_batches_) {
    told(to).unreachable(from);  // As broker/shard_server/transport does.
  } else {
    problem_ = fmt::format("a letter is {}", records::name_of(peer_batch.error()));
  }
}

// --- snapshots -----------------------------------------------------------------------------------

void ServerNetwork::move_snapshots() {
  for (Transfer& transfer : std::exchange(transfers_, {})) {
    if (move(transfer)) {
      transfers_.push_back(std::move(transfer));
    } else {
      end(transfer, false);
    }
  }
}

bool ServerNetwork::move(Transfer& transfer) {
  const NodeId sender = last_ids_.at(transfer.from);
  if (!accepts(transfer.to, transfer.from, sender)) {
    if (runs(transfer.to) && transfer.to != transfer.from) {
      told(transfer.to).unreachable(sender);
    }
    return false;
  }
  if (transfer.awaits_word || is_frozen(transfer.from) || is_frozen(transfer.to) ||
      way(transfer.from, transfer.to).has(Fault::kHoldsFrames)) {
    return true;
  }
  auto chunk = transfer.sending.chunks->next();
  if (!chunk || !*chunk) {
    problem_ = chunk ? "a snapshot has no end" : chunk.error().text;
    return false;
  }
  if (way(transfer.from, transfer.to).loses(faults_.chunks_damaged)) {
    (**chunk)[random_() % (*chunk)->size()] ^= std::byte{1};
  }
  transfer.awaits_word = true;
  return told(transfer.to).receive_chunk(sender, **chunk).has_value();
}

void ServerNetwork::end(const Transfer& transfer, bool arrived) {
  if (runs(transfer.from)) {
    told(transfer.from)
        .snapshot_sent(transfer.sending.id, transfer.sending.group, transfer.sending.replica,
                       arrived ? std::optional(transfer.sending.last) : std::nullopt);
  }
}

}  // namespace godwit::shard_server
