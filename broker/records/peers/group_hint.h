// The messages by which a node learns to which members of a shared group it may send straight
// (P-11). broker/shard_server/client/group_way.h explains them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/records/group_list.h"
#include "broker/records/ids.h"

namespace godwit::records {

// Asks the leader of a group's shard for members that have room.
struct GroupQuery {
  TenantId tenant;
  GroupId group;
  std::uint64_t number = 0;
  std::string after = {};     // The list begins behind this client id.
  bool awaits_room = false;   // The leader answers when the queue is empty and a member has room.
  bool awaits_lanes = false;  // It names members when they have all that the group has given them.
};

struct GroupHint {
  struct Member {
    std::string client_id;
    ShardId shard;
    friend bool operator==(const Member&, const Member&) = default;
  };
  GroupId group;
  std::uint64_t number = 0;  // The number of the query.
  std::string filter = {};
  std::vector<Member> members = {};  // They are sorted by client id.
  // These count the messages in the group's queue, and those that have left it for members. Both
  // are 0 if the group cannot be served straight.
  std::uint64_t waiting = 0;
  std::uint64_t served = 0;
  // On a single node, the members have all messages of the group's queue before this one.
  QueueSequence arrived_before = {};
};

}  // namespace godwit::records
