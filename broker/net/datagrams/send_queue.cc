#include "broker/net/datagrams/send_queue.h"

#include <algorithm>
#include <cstring>

namespace godwit::net {
namespace {

// An emptied line with more capacity than this has held a burst, and is freed.
constexpr std::size_t kLineBytesKept = std::size_t{256} << 10U;

struct QueuedHead {
  gateway::DatagramPeer peer;
  std::size_t size = 0;
};

}  // namespace

void SendQueue::push(const gateway::DatagramPeer& peer, ByteView datagram) {
  Line& line = lines_[peer.socket];
  const QueuedHead head{peer, datagram.size()};
  if (line.bytes.size() + sizeof(head) + datagram.size() > kBytesMax) {
    probe_.dropped(DatagramDrop::kSendQueue);
    return;
  }
  append(line.bytes, {reinterpret_cast<const std::byte*>(&head), sizeof(head)});
  append(line.bytes, datagram);
  ++count_;
}

SendQueue::Left SendQueue::flush() {
  Left left = Left::kNothing;
  for (Line& line : lines_) {
    bool has_room = true;
    for (std::size_t call = 0; call < kCallsMax && has_room && line.sent < line.bytes.size();
         ++call) {
      has_room = send_batch(line);
    }
    if (line.sent > line.bytes.size() / 4) {
      line.bytes.erase(line.bytes.begin(),
                       line.bytes.begin() + static_cast<std::ptrdiff_t>(line.sent));
      line.sent = 0;
    }
    if (!line.bytes.empty()) {
      left = std::max(left, has_room ? Left::kMore : Left::kBlocked);
    } else if (line.bytes.capacity() > kLineBytesKept) {
      line.bytes = Bytes();
    }
  }
  return left;
}

bool SendQueue::send_batch(Line& line) {
  batch_.clear();
  ByteView rest = ByteView(line.bytes).subspan(line.sent);
  while (!rest.empty() && batch_.size() < UdpSocket::kBatchMax) {
    QueuedHead head;
    std::memcpy(static_cast<void*>(&head), rest.data(), sizeof(head));
    batch_.push_back({head.peer, rest.subspan(sizeof(head), head.size)});
    rest = rest.subspan(sizeof(head) + head.size);
  }
  const std::size_t done = line.socket->send(batch_, probe_);
  for (std::size_t i = 0; i < done; ++i) {
    line.sent += sizeof(QueuedHead) + batch_[i].bytes.size();
  }
  count_ -= done;
  return done > 0;
}

}  // namespace godwit::net
