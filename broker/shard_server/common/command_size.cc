#include "broker/shard_server/common/command_size.h"

#include <optional>
#include <variant>
#include <vector>

namespace godwit::shard_server {
namespace {

// These sizes are estimates for the numbers and flags.
constexpr std::size_t kCommandBytes = 64;
constexpr std::size_t kSubscriptionBytes = 48;
constexpr std::size_t kFilterBytes = 8;
constexpr std::size_t kAckBytes = 3;

struct Size {
  std::size_t operator()(const records::PublishBatch& batch) const { return batch.messages.size(); }
  std::size_t operator()(const records::PublishSlice& slice) const {
    return slice.batch.messages.size() + slice.sessions.size();
  }
  std::size_t operator()(const records::RetainedBatch& batch) const {
    return batch.messages.size() + of(batch.read);
  }
  std::size_t operator()(const records::Qos2Receive& receive) const {
    return receive.message.size() + of(receive.destinations);
  }
  std::size_t operator()(const records::Requeue& requeue) const { return requeue.message.size(); }
  std::size_t operator()(const records::WillFire& fire) const { return of(fire.destinations); }
  std::size_t operator()(const records::AwaitArrival& await) const { return of(await.outboxes); }
  std::size_t operator()(const records::Open& open) const {
    return open.client_id.size() + open.user_name.size() + of(open.will) +
           open.login.grant.encoded().size() +
           (open.gone_user_name ? open.gone_user_name->size() : 0) +
           (open.announced_address ? open.announced_address->size() : 0);
  }
  std::size_t operator()(const records::Renew& renew) const {
    return renew.login.grant.encoded().size();
  }
  std::size_t operator()(const records::WillSet& set) const { return of(set.will); }
  std::size_t operator()(const records::Subscribe& subscribe) const {
    std::size_t bytes = 0;
    for (const records::Subscribe::One& one : subscribe.subscriptions) {
      bytes += kSubscriptionBytes + one.filter.size() + of(one.options.retained_read);
    }
    return bytes;
  }
  std::size_t operator()(const records::Unsubscribe& unsubscribe) const {
    std::size_t bytes = 0;
    for (const std::string& filter : unsubscribe.filters) {
      bytes += kFilterBytes + filter.size();
    }
    return bytes;
  }
  std::size_t operator()(const records::GroupAssign& assign) const {
    return assign.client_id.size() + assign.filter.size();
  }
  std::size_t operator()(const records::Acks& acks) const {
    return acks.acks.size() * kAckBytes + acks.others.size() * sizeof(records::Acks::Other);
  }
  template <class Other>
  std::size_t operator()(const Other& /*command*/) const {
    return 0;
  }
  static std::size_t of(const std::vector<records::RetainedPosition>& positions) {
    constexpr std::size_t kPositionBytes = 12;
    std::size_t bytes = 0;
    for (const records::RetainedPosition& position : positions) {
      bytes += kPositionBytes + position.topic.size();
    }
    return bytes;
  }
  static std::size_t of(const std::optional<records::Will>& will) {
    return will ? will->message.size() : 0;
  }
  static std::size_t of(const records::Destinations& to) {
    constexpr std::size_t kShardBytes = 2;
    constexpr std::size_t kNodeBytes = 10;
    return to.shards.size() * kShardBytes + to.nodes.size() * kNodeBytes + to.groups.size();
  }
};

}  // namespace

std::size_t bytes_of(const records::Command& command) {
  return kCommandBytes + std::visit(Size(), command);
}

std::size_t work_of(const records::Command& command) {
  constexpr std::size_t kOpenWork = 64;
  if (const auto* acks = std::get_if<records::Acks>(&command)) {
    return acks->acks.size() + acks->others.size();
  }
  return std::holds_alternative<records::Open>(command) ? kOpenWork : 1;
}

bool can_be_refused(const records::Command& command) {
  if (const auto* acks = std::get_if<records::Acks>(&command)) {
    return acks->others
        .empty();  // The others would not hear of it; their shard client bounds them.
  }
  return !std::holds_alternative<records::Close>(command) &&
         !std::holds_alternative<records::Fenced>(command) &&
         !std::holds_alternative<records::AwaitArrival>(command) &&
         !std::holds_alternative<records::WillSet>(command) &&
         !std::holds_alternative<records::Renew>(command) &&
         !std::holds_alternative<records::WillFire>(command) &&
         !std::holds_alternative<records::OutboxDone>(command);
}

}  // namespace godwit::shard_server
