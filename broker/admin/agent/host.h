// The administration reaches its node through this port. The application implements it.
//
// Any thread may call a function, unless its comment says otherwise. None of those blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/encoding/siphash.h"
#include "broker/access/passwords/drawn_secret.h"
#include "broker/admin/agent/stored_access.h"
#include "broker/admin/control.h"
#include "broker/admin/operations.h"
#include "broker/front/front.h"
#include "broker/shard/shard.h"
#include "cluster/membership/features.h"

namespace godwit::admin {

inline constexpr std::string_view kAloneName = "local";

struct Member {
  NodeId id;
  std::string name;  // This is its address in the cluster, or kAloneName.
  bool is_self = false;
  bool is_earlier = false;  // It was last seen with a version without administration.
};

struct ShardFacts {
  std::uint16_t shard = 0;
  std::optional<std::string> leader;
  std::uint64_t term = 0;
  std::uint64_t applied = 0;  // This is the last entry that the replica here has applied.
  std::vector<std::string> voters;
  std::uint64_t sessions = 0;
  std::uint64_t queued_messages = 0;
  std::uint64_t queued_bytes = 0;
};

struct ReloadFacts {
  bool applied = false;
  std::vector<std::string> changed;
  std::vector<std::string> need_restart;
  std::vector<std::string> problems;
  std::vector<std::string> still_in_force;  // A refused reload has failed to take these away.
};

struct ListenerFacts {
  std::string node;
  std::string name;
  std::string protocol;   // It is "mqtt", "http", "coap" or "amqp".
  std::string transport;  // It is "tcp", "websocket" or "udp".
  std::vector<std::string> addresses;
  bool tls = false;
  std::string client_certificates;
  bool proxy_protocol = false;
  std::string durability;  // It is "none" if nothing is stored.
  std::uint64_t connections = 0;
  std::uint64_t node_connections_max = 0;  // All listeners of the node share this limit.
  std::vector<std::string> rates;          // These tables [[rate]] can apply to its clients.
};

inline constexpr std::string_view kLogRooms = "app access admin front net peer shards storage";

struct LogLevelFacts {
  std::string room;
  std::string level;
};

// These facts do not change while the process runs.
struct HostShape {
  std::uint16_t front_count = 1;
  std::uint16_t shard_count = 1;
  bool is_clustered = false;
  HashKey placement_key;
  std::uint64_t process = 0;  // This number is chosen at random.
  Instant started;
  bool is_edge = false;  // The node has no replicas and no disk.
};

// A ReplicaView is what this node has of a shard during one call.
struct ReplicaView {
  // It is null without a replica, and while a spread cluster fills the replica.
  shard::Shard* shard = nullptr;
  records::ShardTime now = {};
  // This is the last entry that the replica has applied, or else the outline. 0 means unknown.
  std::uint64_t applied = 0;
  // In a spread cluster, this number changes when the sessions get other slots.
  std::uint64_t copy = 0;
};

class Host {
 public:
  virtual ~Host() = default;

  [[nodiscard]] virtual const HostShape& shape() const = 0;
  [[nodiscard]] virtual Instant now() const = 0;
  [[nodiscard]] virtual std::uint64_t milliseconds_since_1970() const = 0;
  [[nodiscard]] virtual std::uint64_t random() = 0;
  // Returns the sum of all rows of a metric.
  [[nodiscard]] virtual std::uint64_t metric(std::string_view name) const = 0;
  [[nodiscard]] virtual std::shared_ptr<const AccessState> access() const = 0;
  [[nodiscard]] virtual connector::Control* connectors() const = 0;  // It may be null.
  // This one blocks for tens of milliseconds.
  [[nodiscard]] virtual Result<std::string> hash(std::string_view password, bool for_scram) = 0;
  [[nodiscard]] virtual access::DrawnSecret draw_secret() = 0;
  // Returns whether the feature level allows this feature.
  [[nodiscard]] virtual bool has(membership::Feature feature) const = 0;

  // Returns all members, sorted by name. This node is always among them.
  [[nodiscard]] virtual std::vector<Member> members() const = 0;
  // Returns whether each shard has three or five copies, so that a storage node may lack it.
  [[nodiscard]] virtual bool is_spread() const = 0;
  // Returns the names of the nodes that should have a replica, the most promising one first.
  [[nodiscard]] virtual std::vector<std::string> holders_of(ShardId shard) const = 0;
  // `reply` is called once on any thread, with nothing if no answer will come.
  using Reply = std::function<void(std::optional<std::string>)>;
  virtual void call(NodeId to, const std::string& question, Reply reply) = 0;

  // These run a function on the thread that owns its arguments. A thread that has ended drops it.
  virtual void on_front(ThreadIndex thread,
                        std::function<void(front::Front&, front::Turn&)> call) = 0;
  virtual void on_shard(ShardId shard, std::function<void(const ReplicaView&)> call) = 0;
  virtual void on_service(std::function<void()> call) = 0;
  // Describes the shards that `on_shard` would show.
  virtual void describe_shards(std::function<void(std::vector<ShardFacts>)> take) = 0;
  // Lets publishes leave out those of `shards` that are lost, and then describes all lost ones.
  virtual void exclude(std::vector<std::uint16_t> shards, std::function<void(LostShards)> take) = 0;
  // Sends a command to the shard's leader, unless there is none by `until`. No reply comes.
  virtual void request(ShardId shard, records::Command command, Instant until) = 0;
  virtual void trace_shards(std::shared_ptr<const session::Traces> traces) = 0;
  virtual void trace_links(std::shared_ptr<const session::Traces> traces) = 0;

  // Begins to raise the feature level, if that is possible and still needed. It may sync a file.
  // Call it only during `on_shard`, and repeat it until it is done.
  [[nodiscard]] virtual LevelRise raise_level(std::uint32_t target) = 0;
  // Returns why the members cannot keep five copies now, or an empty text.
  [[nodiscard]] virtual std::string hindrance_of_five_copies() const = 0;
  // Asks the cluster for so many copies of each shard. No reply comes.
  virtual void ask_for_copies(std::uint32_t copies) = 0;

  // --- only on the service thread ----------------------------------------------------------------

  [[nodiscard]] virtual const Operations& operations() const = 0;
  [[nodiscard]] virtual Steering* steering() = 0;  // It is null on a node that is alone.
  [[nodiscard]] virtual Backups* backups() = 0;    // It is null without a disk.
  [[nodiscard]] virtual ReloadFacts reload() = 0;
  // Returns the running configuration as TOML, without secrets.
  [[nodiscard]] virtual std::string configuration() const = 0;
  // Returns the listeners by their numbers, without `node` and `connections`.
  [[nodiscard]] virtual std::vector<ListenerFacts> listeners() const = 0;
  [[nodiscard]] virtual std::vector<LogLevelFacts> log_levels() const = 0;
  // `room` is a word of kLogRooms, or "all".
  virtual void set_log_level(std::string_view room, std::string_view level) = 0;
};

}  // namespace godwit::admin
