// The MailBudget bounds the QoS 0 messages for other nodes that wait for the shard server. Nothing
// answers them, so no front would stop sending while the shard server stalls.
//
// Thread: any. Each front has its own counter of drops.
#pragma once

#include <atomic>

#include "base/telemetry/metrics.h"
#include "broker/shard_server/common/request.h"

namespace godwit::node {

class MailBudget {
 public:
  static constexpr std::size_t kBytesMax = std::size_t{32} << 20U;

  // Drops these messages from the mail if the budget is spent.
  void admit(records::ShardMail& mail, Metric& dropped) {
    if (mail.node_publishes.empty()) {
      return;
    }
    if (bytes_ < kBytesMax) {
      bytes_ += bytes_of(mail);
      return;
    }
    for (const records::NodePublish& message : mail.node_publishes) {
      dropped.add(std::ssize(message.nodes));
    }
    mail.node_publishes.clear();
  }

  void release(const records::ShardMail& mail) { bytes_ -= bytes_of(mail); }

 private:
  [[nodiscard]] static std::size_t bytes_of(const records::ShardMail& mail) {
    std::size_t bytes = mail.node_publishes.empty() ? 0 : sizeof(mail);
    for (const records::NodePublish& message : mail.node_publishes) {
      bytes += sizeof(message) + message.record.size();
    }
    return bytes;
  }

  std::atomic<std::size_t> bytes_ = 0;
};

}  // namespace godwit::node
