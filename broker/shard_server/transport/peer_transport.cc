#include "broker/shard_server/transport/peer_transport.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/encoding/big_endian.h"
#include "base/encoding/edge_ids.h"
#include "broker/records/peers/peer_batch_codec.h"
#include "cluster/peer/ports/settings.h"
#include "cluster/peer/wire/raft_messages.h"
#include "cluster/replica/message_codec.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"

namespace godwit::transport {

using peer::StreamKind;

namespace {

// These are the kinds of frames on the snapshot and the status stream.
constexpr std::uint16_t kChunk = 1;
constexpr std::uint16_t kPayloadNote = 2;
constexpr std::uint16_t kChunkWord = 1;
constexpr std::uint16_t kProgressNote = 2;
constexpr std::uint16_t kDelayNote = 3;  // It has no body.
constexpr std::uint16_t kReport = 4;
constexpr std::uint16_t kCall = 5;

// Most sends need no token, because an outcome names the node and the stream. Only on the raft
// stream is there a token: the size of the send.
constexpr peer::SendToken kNoToken;

// Returns whether the batch has a frame that only a node with replicas may send.
bool needs_replicas(const peer::Received& received) {
  return std::ranges::any_of(received.frames, [&](const peer::Frame& frame) {
    const std::uint16_t kind = frame.header.kind;
    return received.stream == StreamKind::kRaft ||
           (received.stream == StreamKind::kSnapshot && kind != kPayloadNote) ||
           (received.stream == StreamKind::kStatus &&
            (kind == kProgressNote || kind == kChunkWord));
  });
}

void tell_unreachable(const std::set<NodeId>& nodes, PeerEventReceiver& receiver) {
  std::vector<PeerEvent> events;
  events.reserve(nodes.size());
  for (const NodeId node : nodes) {
    events.emplace_back(Unreachable{node});
  }
  if (!events.empty()) {
    receiver.hear(std::move(events));
  }
}

void tell_parted(Parted parted, PeerEventReceiver& receiver) {
  std::vector<PeerEvent> events;
  events.emplace_back(std::move(parted));
  receiver.hear(std::move(events));
}

}  // namespace

void PeerTransport::open(peer::Sender& sender) {
  sender_ = &sender;
  snapshot_sender_.start();
}

// --- out -----------------------------------------------------------------------------------------

void PeerTransport::send(shard_server::ToPeers to_peers) {
  std::set<NodeId> lost;
  for (const auto& [to, report] : to_peers.reports) {
    if (!post(to, StreamKind::kStatus, kReport, membership::encode(report))) {
      lost.insert(to);
    }
  }
  std::map<NodeId, Output> outputs;
  for (auto& [to, frame] : to_peers.frames) {
    outputs[to].frame = std::move(frame);
  }
  for (auto& [to, peer_batch] : to_peers.peer_batches) {
    outputs[to].peer_batches.push_back(std::move(peer_batch));
  }
  for (auto& [to, output] : outputs) {
    if (!(encodes_on_peer_threads_ ? pass_on(to, std::move(output)) : send_output(to, output))) {
      lost.insert(to);
    }
  }
  for (shard_server::SnapshotToSend& snapshot : to_peers.snapshots) {
    snapshot_sender_.begin(std::move(snapshot));
  }
  for (const shard_server::ChunkTaken& taken : to_peers.taken) {
    const ChunkWord word = taken.complete ? ChunkWord::kComplete : ChunkWord::kNext;
    if (!send_word(taken.from, taken.snapshot, word)) {
      lost.insert(taken.from);
    }
  }
  tell_unreachable(lost, receiver_);
}

bool PeerTransport::pass_on(NodeId to, Output output) {
  return sender_->run_for(to, [this, to, its = std::move(output)]() mutable {
    if (!send_output(to, its)) {
      tell_unreachable({to}, receiver_);
    }
  });
}

bool PeerTransport::send_output(NodeId to, Output& output) {
  bool is_sent = send_frame(to, output.frame);
  for (records::PeerBatch& peer_batch : output.peer_batches) {
    is_sent = send_peer_batch({to, std::move(peer_batch)}) && is_sent;
  }
  return is_sent;
}

void PeerTransport::refuse(const ChunkFrom& chunk) {
  const auto read = replica::read_chunk(chunk.chunk);
  const auto snapshot = read ? read->snapshot : replica::SnapshotId();
  if (!send_word(chunk.node, snapshot, ChunkWord::kRefused)) {
    tell_unreachable({chunk.node}, receiver_);
  }
}

bool PeerTransport::send_progress(NodeId to, const ProgressNote& note) {
  return post(to, StreamKind::kStatus, kProgressNote, encode(note));
}

bool PeerTransport::announce_delay(bool is_late) {
  bool has_told = false;
  for (const NodeId node : backlogs_.at_least(is_late ? 0 : Backlogs::kLongBytes)) {
    has_told = post(node, StreamKind::kStatus, kDelayNote, {}) || has_told;
  }
  return has_told;
}

bool PeerTransport::post(NodeId to, StreamKind stream, std::uint16_t kind, ByteView body) {
  peer::Frames frames;
  frames.add({.kind = kind}, body);
  return sender_->send(to, stream, kNoToken, frames);
}

bool PeerTransport::send_call(NodeId to, ByteView body) {
  return post(to, StreamKind::kStatus, kCall, body);
}

bool PeerTransport::send_frame(NodeId to, const replica::Frame& frame) {
  peer::Frames frames;
  for (const raft::Message& message : frame.messages) {
    peer::add_message(message, frames);
    // The entries of many groups together may exceed the size that a peer accepts at once.
    if (frames.size_bytes() >= peer::SendQueue::kGatheredBytesMax) {
      if (!send_messages(to, frames)) {
        return false;
      }
      frames = {};
    }
  }
  return frames.empty() || send_messages(to, frames);
}

bool PeerTransport::send_messages(NodeId to, peer::Frames& frames) {
  const std::size_t bytes = frames.size_bytes();
  backlogs_.add(to, static_cast<std::int64_t>(bytes));  // The outcome may come at once.
  const bool goes_out = sender_->send(to, StreamKind::kRaft, peer::SendToken(bytes), frames);
  if (!goes_out) {
    backlogs_.add(to, -static_cast<std::int64_t>(bytes));
  }
  return goes_out;
}

bool PeerTransport::send_peer_batch(shard_server::BatchTo peer_batch) {
  const bool is_note = peer_batch.peer_batch.note.has_value();
  const Bytes bytes =
      records::encode(std::move(peer_batch.peer_batch),
                      backlogs_.version(peer_batch.to) >= peer::kSharedMessageVersion);
  if (is_note) {
    return post(peer_batch.to, StreamKind::kSnapshot, kPayloadNote, bytes);
  }
  return BatchParts::cut(bytes, [&](PartKind kind, ByteView part) {
    return post(peer_batch.to, StreamKind::kData, static_cast<std::uint16_t>(kind), part);
  });
}

bool PeerTransport::send_word(NodeId to, replica::SnapshotId snapshot, ChunkWord word) {
  Bytes body;
  put_big_endian(body, snapshot.value(), 8);
  put_big_endian(body, static_cast<std::uint64_t>(word), 1);
  return post(to, StreamKind::kStatus, kChunkWord, body);
}

bool PeerTransport::send_chunk(NodeId to, ByteView chunk) {
  return post(to, StreamKind::kSnapshot, kChunk, chunk);
}

void PeerTransport::ended(const shard_server::SnapshotToSend& snapshot, bool arrived) {
  std::vector<PeerEvent> events;
  events.emplace_back(SnapshotSent{snapshot.id, snapshot.group, snapshot.replica,
                                   arrived ? std::optional(snapshot.last) : std::nullopt,
                                   snapshot.is_unreadable});
  receiver_.hear(std::move(events));
}

// The log is rate-limited because the transfer is retried as long as the other node needs it.
void PeerTransport::unreadable(const storage::StorageError& error) {
  log_.client_event(LogLevel::kError, "snapshot_unreadable", {{"problem", error.text}});
}

void PeerTransport::sent(const std::vector<peer::Sent>& outcomes) {
  std::set<NodeId> lost;
  for (const peer::Sent& one : outcomes) {
    if (one.stream == StreamKind::kRaft) {
      backlogs_.add(one.to, -static_cast<std::int64_t>(one.token.value()));
    }
    if (one.outcome == peer::Outcome::kDelivered) {
      continue;
    }
    if (one.stream == StreamKind::kSnapshot) {
      snapshot_sender_.lost(one.to);
    } else {
      lost.insert(one.to);
    }
  }
  tell_unreachable(lost, receiver_);
}

// --- in ------------------------------------------------------------------------------------------

bool PeerTransport::receive(peer::Received& received) {
  if (!receiver_.has_room()) {
    return false;
  }
  std::vector<PeerEvent> events;
  if (is_edge(received.from) && needs_replicas(received)) {
    probe_.refused_from_edge();
    log_.client_event(
        LogLevel::kWarn, "edge_send_refused",
        {{"address", received.address},
         {"stream", name_of(received.stream)},
         {"detail", "an edge node has sent what only a storage node may send; stop that process"}});
    events.emplace_back(Unreachable{received.from});
  } else if (!read(received, events)) {
    // The sender or this node is faulty. The input is discarded, and both begin a new peer session.
    probe_.was_unreadable();
    events.clear();
    events.emplace_back(Unreachable{received.from});
  }
  if (!events.empty()) {
    receiver_.hear(std::move(events));
  }
  return true;
}

bool PeerTransport::read(const peer::Received& received, std::vector<PeerEvent>& events) {
  // A guest may take itself for a member and send anything. Only its reports count.
  if (peer::is_guest(received.from)) {
    return std::ranges::all_of(received.frames, [&](const peer::Frame& frame) {
      return received.stream != StreamKind::kStatus || frame.header.kind != kReport ||
             read_report(received, frame, events);
    });
  }
  if (received.stream == StreamKind::kRaft) {
    auto frame = peer::read_messages(received.frames);
    if (!frame) {
      return false;
    }
    events.emplace_back(FrameFrom{received.from, *std::move(frame)});
    return true;
  }
  if (received.stream == StreamKind::kData) {
    return read_data(received, events);
  }
  return std::ranges::all_of(received.frames, [&](const peer::Frame& frame) {
    if (received.stream == StreamKind::kStatus) {
      return read_status(received, frame, events);
    }
    if (frame.header.kind == kPayloadNote) {
      return read_note(received.from, frame, events);
    }
    events.emplace_back(ChunkFrom{received.from, Bytes(frame.body.begin(), frame.body.end())});
    return frame.header.kind == kChunk;
  });
}

bool PeerTransport::read_data(const peer::Received& received, std::vector<PeerEvent>& events) {
  std::unique_lock lock(parts_mutex_);
  auto parts = incoming_parts_.extract(incoming_parts_.try_emplace(received.from).first);
  lock.unlock();
  const bool is_read = std::ranges::all_of(received.frames, [&](const peer::Frame& frame) {
    return read_peer_batch(received.from, parts.mapped(), frame, events);
  });
  lock.lock();
  incoming_parts_.insert(std::move(parts));
  return is_read;
}

bool PeerTransport::read_peer_batch(NodeId from, BatchParts& parts, const peer::Frame& frame,
                                    std::vector<PeerEvent>& events) {
  const auto whole = parts.join(frame.header.kind, frame.body);
  if (!whole || !*whole) {
    return whole.has_value();
  }
  auto peer_batch = records::decode_peer_batch(**whole, shard_count_);
  if (!peer_batch) {
    return false;
  }
  probe_.peer_batch_received();
  events.emplace_back(BatchFrom{from, *std::move(peer_batch)});
  return true;
}

bool PeerTransport::read_note(NodeId from, const peer::Frame& frame,
                              std::vector<PeerEvent>& events) const {
  auto peer_batch = records::decode_peer_batch(frame.body, shard_count_);
  if (!peer_batch || !peer_batch->note) {
    return false;
  }
  events.emplace_back(BatchFrom{from, *std::move(peer_batch)});
  return true;
}

bool PeerTransport::read_status(const peer::Received& received, const peer::Frame& frame,
                                std::vector<PeerEvent>& events) {
  if (frame.header.kind == kDelayNote) {
    events.emplace_back(Delayed{received.from});
    return frame.body.empty();
  }
  if (frame.header.kind == kReport) {
    return read_report(received, frame, events);
  }
  if (frame.header.kind == kCall) {
    return calls_.receive(received.from, frame.body);
  }
  if (frame.header.kind != kProgressNote) {
    return read_word(received.from, frame);
  }
  const auto note = decode_progress_note(frame.body);
  if (note) {
    events.emplace_back(ProgressFrom{received.from, received.process, *note});
  }
  return note.has_value();
}

bool PeerTransport::read_report(const peer::Received& received, const peer::Frame& frame,
                                std::vector<PeerEvent>& events) {
  auto report = membership::decode_report(frame.body, shape_);
  if (!report || (is_edge(received.from) && !report->is_edge)) {
    return false;
  }
  events.emplace_back(
      ReportFrom{std::string(received.address), received.process, *std::move(report)});
  return true;
}

bool PeerTransport::read_word(NodeId from, const peer::Frame& frame) {
  BigEndianReader reader(frame.body);
  const replica::SnapshotId snapshot(reader.number(8));
  const std::uint64_t word = reader.number(1);
  const bool is_word = frame.header.kind == kChunkWord && reader.ok() && reader.left() == 0 &&
                       word >= static_cast<std::uint64_t>(ChunkWord::kNext) &&
                       word <= static_cast<std::uint64_t>(ChunkWord::kRefused);
  if (is_word) {
    snapshot_sender_.heard(from, snapshot, static_cast<ChunkWord>(word));
  }
  return is_word;
}

void PeerTransport::peer_up(const peer::Identity& peer, std::uint32_t version) {
  backlogs_.set_version(peer.node, peer::is_guest(peer.node) ? 0 : version);
  if (!peer::is_guest(peer.node)) {
    calls_.up(peer.node, version);
  }
  std::vector<PeerEvent> events;
  events.emplace_back(Met{peer, version});
  receiver_.hear(std::move(events));
}

void PeerTransport::peer_down(const peer::Identity& peer) {
  {
    const std::lock_guard lock(parts_mutex_);
    incoming_parts_.erase(peer.node);
  }
  calls_.down(peer.node);
  backlogs_.set_version(peer.node, 0);
  snapshot_sender_.lost(peer.node);
  tell_unreachable({peer.node}, receiver_);
  tell_parted({peer.address}, receiver_);
}

void PeerTransport::dial_failed(const std::string& address, std::optional<peer::Refusal> why) {
  tell_parted({address, why}, receiver_);
}

}  // namespace godwit::transport
