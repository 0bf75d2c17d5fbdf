// Guests are the processes that own sessions of a shard, as its leader knows them. Each one greets,
// is attached by a log entry unless it is attached already (P-7), and is then welcomed.
//
// Owned by a shard replica, used on its thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "broker/shard_server/request.h"

namespace godwit::shard_server {

// A visit lasts from one greeting to the next, after which the guest resends unanswered requests.
using Visit = std::uint64_t;

// A guest's Open is not done until its client may begin or another connection has taken over (P-9).
// The notice of that can be lost, and then the guest resends the Open.
struct Opening {
  ThreadIndex thread;
  Token token;
};

struct Guest {
  NodeId node;
  records::LaneId process;
  Visit visit = 0;
  // This is the first message for this process in the shard's lane to its node.
  records::LaneSequence first_message;
  records::Attachment attachment;  // 0 until the guest is welcomed.
  bool is_attaching = false;       // A pending log entry will assign the attachment.
  std::map<records::ConnectionNumber, Opening> openings;
  // Holds the guest's clients that the previous leader had registered, until the guest is welcomed.
  std::optional<std::vector<records::Open>> registered = {};
};

class Guests {
 public:
  // Adds a guest and replaces any earlier guest of the same node.
  void greet(NodeId node, const records::LaneId& process, std::vector<records::Open> registered) {
    leave(node);
    all_.push_back({.node = node,
                    .process = process,
                    .visit = ++visits_,
                    .registered = std::move(registered)});
  }
  void leave(NodeId node) {
    std::erase_if(all_, [&](const Guest& guest) { return guest.node == node; });
  }
  // Removes the guest with this attachment. A guest that has greeted again since then stays.
  void leave(records::Attachment attachment) {
    std::erase_if(all_, [&](const Guest& guest) { return guest.attachment == attachment; });
  }
  void clear() { all_.clear(); }

  // Each `find` returns null if there is no such guest.
  [[nodiscard]] Guest* find(const records::LaneId& process) {
    return find_if([&](const Guest& guest) { return guest.process == process; });
  }
  [[nodiscard]] Guest* find(records::Attachment attachment) {
    return find_if([&](const Guest& guest) { return guest.attachment == attachment; });
  }
  [[nodiscard]] Guest* find(NodeId node) {
    return find_if([&](const Guest& guest) { return guest.node == node; });
  }
  // Returns 0 if the node has no guest here.
  [[nodiscard]] Visit visit_of(NodeId node) {
    const Guest* guest = find(node);
    return guest == nullptr ? 0 : guest->visit;
  }
  // Returns 0 if the node has no guest that has been welcomed.
  [[nodiscard]] records::Attachment attachment_of(NodeId node) {
    const Guest* guest = find(node);
    return guest == nullptr ? records::Attachment() : guest->attachment;
  }
  // Returns a guest whose greeting has not been handled yet, or null.
  [[nodiscard]] Guest* next_new() {
    return find_if([](const Guest& guest) {
      return guest.attachment == records::Attachment() && !guest.is_attaching;
    });
  }
  [[nodiscard]] const std::vector<Guest>& all() const { return all_; }

 private:
  template <class Is>
  [[nodiscard]] Guest* find_if(Is is) {
    for (Guest& guest : all_) {
      if (is(guest)) {
        return &guest;
      }
    }
    return nullptr;
  }

  Visit visits_ = 0;
  std::vector<Guest> all_;
};

}  // namespace godwit::shard_server
