// The members of a group: voters, learners and, during a change, the outgoing voters (joint
// consensus, thesis section 4.3).
//
// These are pure value types. A Configuration that comes from `make` or `decode` is valid.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "cluster/raft/types/ids.h"

namespace godwit::raft {

inline constexpr std::size_t kVotersMax = 9;    // Limit for each half of a joint configuration.
inline constexpr std::size_t kLearnersMax = 9;  // Limit for learners, in addition to the voters.

// A replica and the node that hosts it. The core identifies members by replica; the node is for the
// code that sends the messages.
struct Member {
  ReplicaId replica;
  NodeId node;
  // clang-tidy takes the comparison's hidden zero for a null pointer.
  friend constexpr auto operator<=>(const Member&,
                                    const Member&) = default;  // NOLINT(modernize-use-nullptr)
};

enum class ConfigurationError : std::uint8_t {
  kNoVoter,
  kTooManyMembers,
  kReplicaTwice,    // The same replica twice in one half, or as voter and learner.
  kReplicaZero,     // 0 is not a valid replica id.
  kTwoNodesForOne,  // One replica on two nodes.
  kBadEncoding,     // Only from decode.
};

class Configuration {
 public:
  // Creates a configuration without members. A new replica that is to join a group starts with it.
  Configuration() = default;

  // `outgoing` is empty unless the configuration is joint. A learner may be an outgoing voter.
  struct Parts {
    std::vector<Member> voters;
    std::vector<Member> outgoing;
    std::vector<Member> learners;
    friend bool operator==(const Parts&, const Parts&) = default;
  };
  [[nodiscard]] static Result<Configuration, ConfigurationError> make(Parts parts);

  // Returns the payload of a kConfiguration entry; docs/internals/raft.md describes each byte.
  [[nodiscard]] Bytes encode() const;
  [[nodiscard]] static Result<Configuration, ConfigurationError> decode(ByteView bytes);

  // Each list is sorted by replica.
  [[nodiscard]] const std::vector<Member>& voters() const { return parts_.voters; }
  [[nodiscard]] const std::vector<Member>& outgoing() const { return parts_.outgoing; }
  [[nodiscard]] const std::vector<Member>& learners() const { return parts_.learners; }

  [[nodiscard]] bool empty() const { return parts_.voters.empty(); }
  [[nodiscard]] bool joint() const { return !parts_.outgoing.empty(); }
  // Returns whether `replica` is a voter in either half.
  [[nodiscard]] bool is_voter(ReplicaId replica) const;
  [[nodiscard]] bool is_member(ReplicaId replica) const;
  [[nodiscard]] std::optional<NodeId> node_of(ReplicaId replica) const;
  // Returns every member once, sorted.
  [[nodiscard]] std::vector<Member> members() const;

  // Returns the next configuration on the way to `target`: `target` itself if only learners change,
  // otherwise the joint configuration between the two.
  [[nodiscard]] Result<Configuration, ConfigurationError> step_towards(
      const Configuration& target) const;
  // Returns the configuration that this joint configuration leads to.
  [[nodiscard]] Configuration without_outgoing() const;

  friend bool operator==(const Configuration&, const Configuration&) = default;

 private:
  explicit Configuration(Parts parts) : parts_(std::move(parts)) {}

  Parts parts_;
};

}  // namespace godwit::raft
