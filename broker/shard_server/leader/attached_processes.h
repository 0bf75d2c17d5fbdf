// AttachedProcesses are the processes that own sessions of a shard, as its leader knows them. A
// process sends an attach request. A log entry attaches it, unless it is attached already (P-7).
// Then the leader sends the attach reply.
//
// Owned by a leadership, used on its thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "broker/shard_server/common/request.h"

namespace godwit::shard_server {

// A registration lasts from one attach request of a process to the next. After each attach request,
// the process resends its unanswered requests.
using Registration = std::uint64_t;

// An applied Open that is not answered with Done yet. Done waits until the client may get its
// CONNACK or another connection has taken over (P-9). The event that reports this can be lost, and
// the process must then still have the Open to resend it.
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
  records::Attachment attachment;  // 0 until the attach reply is sent.
  bool is_attaching = false;       // A pending log entry will assign the attachment.
  std::map<records::ConnectionNumber, Opening> pending_opens;
  // Holds the process's clients that the previous leader had registered, until the attach reply.
  std::optional<std::vector<records::Open>> registered = {};
};

class AttachedProcesses {
 public:
  // Adds a process that asks to attach, and replaces any earlier process of the same node.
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
  // Removes the process with this attachment. A process that has since asked to attach again stays.
  void leave(records::Attachment attachment) {
    std::erase_if(all_, [&](const AttachedProcess& attached_process) {
      return attached_process.attachment == attachment;
    });
  }
  // Notes that the end of an attachment is proposed. Returns false if that was noted before.
  bool mark_lost(records::Attachment attachment) { return lost_.insert(attachment).second; }
  [[nodiscard]] bool is_lost(records::Attachment attachment) const {
    return lost_.contains(attachment);
  }

  // Each `find` returns null if there is no such process.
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
  // Returns 0 if no process of the node has asked to attach.
  [[nodiscard]] Registration registration_of(NodeId node) {
    const AttachedProcess* attached_process = find(node);
    return attached_process == nullptr ? 0 : attached_process->registration;
  }
  // Returns 0 if no process of the node has been sent its attach reply.
  [[nodiscard]] records::Attachment attachment_of(NodeId node) {
    const AttachedProcess* attached_process = find(node);
    return attached_process == nullptr ? records::Attachment() : attached_process->attachment;
  }
  // Returns a process whose attach request has not been handled yet, or null.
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
  std::set<records::Attachment> lost_;
};

}  // namespace godwit::shard_server
