// AttachedProcesses are the processes that own sessions of a shard, as its leader knows them. Each
// one greets, is attached by a log entry unless it is attached already (P-7), and is then welcomed.
//
// Owned by a shard replica, used on its thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "broker/shard_server/common/request.h"

namespace godwit::shard_server {

// A registration lasts from one attach request to the next, after which the attached process
// resends unanswered requests.
using Registration = std::uint64_t;

// An attached process's Open is not done until its client may begin or another connection has taken
// over (P-9). The notice of that can be lost, and then the attached process resends the Open.
struct Opening {
  ThreadIndex thread;
  Token token;
};

struct AttachedProcess {
  NodeId node;
  records::LaneId process;
  Registration registration = 0;
  // This is the first message for this process in the shard's lane to its node.
  records::LaneSequence first_message;
  records::Attachment attachment;  // 0 until the attached process is welcomed.
  bool is_attaching = false;       // A pending log entry will assign the attachment.
  std::map<records::ConnectionNumber, Opening> pending_opens;
  // Holds the attached process's clients that the previous leader had registered, until the
  // attached process is welcomed.
  std::optional<std::vector<records::Open>> registered = {};
};

class AttachedProcesses {
 public:
  // Adds an attached process and replaces any earlier attached process of the same node.
  void add(NodeId node, const records::LaneId& process, std::vector<records::Open> registered) {
    leave(node);
    all_.push_back({.node = node,
                    .process = process,
                    .registration = ++registrations_,
                    .registered = std::move(registered)});
  }
  void leave(NodeId node) {
    std::erase_if(all_, [&](const AttachedProcess& attached_process) {
      return attached_process.node == node;
    });
  }
  // Removes the attached process with this attachment. An attached process that has greeted again
  // since then stays.
  void leave(records::Attachment attachment) {
    std::erase_if(all_, [&](const AttachedProcess& attached_process) {
      return attached_process.attachment == attachment;
    });
  }
  void clear() { all_.clear(); }

  // Each `find` returns null if there is no such attached process.
  [[nodiscard]] AttachedProcess* find(const records::LaneId& process) {
    return find_if([&](const AttachedProcess& attached_process) {
      return attached_process.process == process;
    });
  }
  [[nodiscard]] AttachedProcess* find(records::Attachment attachment) {
    return find_if([&](const AttachedProcess& attached_process) {
      return attached_process.attachment == attachment;
    });
  }
  [[nodiscard]] AttachedProcess* find(NodeId node) {
    return find_if(
        [&](const AttachedProcess& attached_process) { return attached_process.node == node; });
  }
  // Returns 0 if the node has no attached process here.
  [[nodiscard]] Registration registration_of(NodeId node) {
    const AttachedProcess* attached_process = find(node);
    return attached_process == nullptr ? 0 : attached_process->registration;
  }
  // Returns 0 if the node has no attached process that has been welcomed.
  [[nodiscard]] records::Attachment attachment_of(NodeId node) {
    const AttachedProcess* attached_process = find(node);
    return attached_process == nullptr ? records::Attachment() : attached_process->attachment;
  }
  // Returns an attached process whose attach request has not been handled yet, or null.
  [[nodiscard]] AttachedProcess* next_new() {
    return find_if([](const AttachedProcess& attached_process) {
      return attached_process.attachment == records::Attachment() && !attached_process.is_attaching;
    });
  }
  [[nodiscard]] const std::vector<AttachedProcess>& all() const { return all_; }

 private:
  template <class Is>
  [[nodiscard]] AttachedProcess* find_if(Is is) {
    for (AttachedProcess& attached_process : all_) {
      if (is(attached_process)) {
        return &attached_process;
      }
    }
    return nullptr;
  }

  Registration registrations_ = 0;
  std::vector<AttachedProcess> all_;
};

}  // namespace godwit::shard_server
