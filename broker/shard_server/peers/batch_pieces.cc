#include "broker/shard_server/peers/batch_pieces.h"

#include <utility>
#include <variant>
#include <vector>

#include "broker/records/message_record.h"
#include "broker/shard_server/common/command_size.h"

namespace godwit::shard_server {

using records::PeerBatch;

namespace {

// A reference weighs as much as its payload, which the reader's node puts in its place.
struct AnswerBytes {
  std::size_t operator()(const records::Delivered& delivered) const {
    return records::whole_size(as_bytes(delivered.record));
  }
  std::size_t operator()(const records::ForNode& message) const {
    return records::whole_size(as_bytes(message.record));
  }
  std::size_t operator()(const records::RetainedFound& found) const {
    return found.record.empty() ? 0 : records::whole_size(as_bytes(found.record));
  }
  std::size_t operator()(const records::HistorySlice& slice) const {
    return slice.messages.size() + records::whole_size(as_bytes(slice.record));
  }
  template <class Other>
  std::size_t operator()(const Other& /*small*/) const {
    return 0;
  }
};

std::size_t weight_of(const records::LaneBatch& batch) { return batch.batch.messages.size(); }
std::size_t weight_of(const records::Request& request) { return bytes_of(request.command); }
std::size_t weight_of(const records::Answers::One& answer) {
  return std::visit(AnswerBytes(), answer.answer);
}
std::size_t weight_of(const records::AttachRequest& attach_request) {
  std::size_t bytes = 0;
  for (const records::Open& open : attach_request.clients) {
    bytes += bytes_of(open);
  }
  return bytes;
}
std::size_t weight_of(const records::NodeRoute& route) { return route.filter.size(); }
std::size_t weight_of(const records::Unregistered& /*client*/) {
  return sizeof(records::Unregistered);  // Above 0, so that the sender tracks when it is read.
}
std::size_t weight_of(const records::Relayed& relayed) { return relayed.record.size(); }

// The reader makes an answer of each route, which is far larger. A load comes as fast as it is
// acknowledged, so its weight decides how much memory that takes.
std::size_t weight_of(const records::OutlinePiece& piece) {
  constexpr std::size_t kLoadFactor = 8;
  return piece.changes.size() * (piece.part > 0 ? kLoadFactor : 1);
}

template <class Item>
std::size_t weight_of_all(const std::vector<Item>& items) {
  std::size_t bytes = 0;
  for (const Item& item : items) {
    bytes += weight_of(item);
  }
  return bytes;
}

class Cutter {
 public:
  Cutter(PeerBatch& piece, std::size_t bytes_max, std::deque<PeerBatch>& pieces)
      : piece_(piece),
        bytes_max_(bytes_max),
        pieces_(pieces),
        bytes_(shard_server::weight_of(piece)) {}

  template <class Item>
  void add(std::vector<Item> PeerBatch::* list, std::vector<Item> items) {
    for (Item& item : items) {
      const std::size_t bytes = weight_of(item);
      if (bytes > 0 && bytes_ > 0 && bytes_ + bytes > bytes_max_) {
        const auto written = piece_.written;
        pieces_.push_back(std::exchange(piece_, {.written = written}));
        bytes_ = 0;
      }
      bytes_ += bytes;
      (piece_.*list).push_back(std::move(item));
    }
  }

 private:
  PeerBatch& piece_;
  const std::size_t bytes_max_;
  std::deque<PeerBatch>& pieces_;
  std::size_t bytes_;
};

}  // namespace

std::size_t weight_of(const PeerBatch& peer_batch) {
  return weight_of_all(peer_batch.attach_requests) + weight_of_all(peer_batch.unregistered) +
         weight_of_all(peer_batch.batches) + weight_of_all(peer_batch.requests) +
         weight_of_all(peer_batch.answers) + weight_of_all(peer_batch.node_routes.changes) +
         (peer_batch.node_routes.slice ? weight_of_all(peer_batch.node_routes.slice->routes) : 0) +
         weight_of_all(peer_batch.relayed) + weight_of_all(peer_batch.outline_pieces);
}

void cut(PeerBatch peer_batch, std::size_t bytes_max, std::deque<PeerBatch>& pieces) {
  if (weight_of(peer_batch) > bytes_max) {
    // The lists are added in the order in which a peer batch is read (server/batch_exchange.cc).
    auto relayed = std::exchange(peer_batch.relayed, {});
    auto answers = std::exchange(peer_batch.answers, {});
    auto attach_requests = std::exchange(peer_batch.attach_requests, {});
    auto unregistered = std::exchange(peer_batch.unregistered, {});
    auto batches = std::exchange(peer_batch.batches, {});
    auto requests = std::exchange(peer_batch.requests, {});
    Cutter cutter(peer_batch, bytes_max, pieces);
    cutter.add(&PeerBatch::relayed, std::move(relayed));
    cutter.add(&PeerBatch::answers, std::move(answers));
    cutter.add(&PeerBatch::attach_requests, std::move(attach_requests));
    cutter.add(&PeerBatch::unregistered, std::move(unregistered));
    cutter.add(&PeerBatch::batches, std::move(batches));
    cutter.add(&PeerBatch::requests, std::move(requests));
  }
  pieces.push_back(std::move(peer_batch));
}

PeerBatch take_unordered(PeerBatch& draft) {
  return {.lease_request = std::exchange(draft.lease_request, 0),
          .lease_length = std::exchange(draft.lease_length, {}),
          .lease_fresh_length = std::exchange(draft.lease_fresh_length, {}),
          .statuses = std::exchange(draft.statuses, {}),
          .witness_query = std::exchange(draft.witness_query, {}),
          .witness_reply = std::exchange(draft.witness_reply, {}),
          .outage_query = std::exchange(draft.outage_query, {}),
          .outage_reports = std::exchange(draft.outage_reports, {})};
}

PeerBatch take_leases(PeerBatch& draft) {
  PeerBatch urgent = take_unordered(draft);
  const bool all_prolong = draft.attach_replies.empty() &&
                           std::ranges::none_of(draft.leases, [](const records::Lease& lease) {
                             return lease.attachment == records::Attachment();
                           });
  if (all_prolong) {
    urgent.leases = std::exchange(draft.leases, {});
  }
  return urgent;
}

}  // namespace godwit::shard_server
