// A simulated network between shard servers in one thread. It loses, delays and damages data as the
// test wants. Peer batches between two nodes keep their order, as in a stream.
#pragma once

#include <array>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "broker/shard_server/server/shard_server.h"
#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {

inline constexpr std::size_t kNodes = 3;
// A cluster that grows has this many places, so that one node is too many unless it spreads.
inline constexpr std::size_t kPlacesMax = membership::kEverywhereNodesMax + 1;

// The founders are counted from 1, their places from 0.
[[nodiscard]] constexpr NodeId node_at(std::size_t place) { return NodeId(place + 1); }
[[nodiscard]] constexpr std::size_t place_of(NodeId node) {
  return static_cast<std::size_t>(node.value()) - 1;
}

// A longer peer batch does not fit into the stream between two nodes (peer::Settings).
inline constexpr std::size_t kStreamBytesMax = std::size_t{32} << 20U;

struct NetworkFaults {
  std::size_t frames_lost = 0;           // In percent.
  std::size_t peer_batches_lost = 0;     // In percent.
  std::size_t peer_batches_changed = 0;  // In percent; as by a broken or hostile sender.
  std::size_t chunks_damaged = 0;        // In percent.
  Duration delay_max{};
  Duration frames_delay_max{};        // Additional delay of Raft frames.
  Duration peer_batches_delay_max{};  // Additional delay of peer batches.
};

class ServerNetwork {
 public:
  // Returns the shard server at a place, or null if that node does not run.
  using ServerAt = std::function<ShardServer*(std::size_t place)>;
  ServerNetwork(std::uint64_t seed, ServerAt server_at, std::size_t places = kNodes);

  void set_faults(const NetworkFaults& faults) { faults_ = faults; }
  // Cuts the node off from all others, or connects it again.
  void cut_off(std::size_t node, bool is_cut_off) { cut_off_.at(node) = is_cut_off; }
  [[nodiscard]] bool is_cut_off(std::size_t node) const { return cut_off_.at(node); }
  // Each direction of a link counts its faults, so that they can overlap.
  enum class Fault : std::uint8_t {
    kCut,  // It ends both directions.
    kDrops,
    kHoldsFrames,
    kHoldsPeerBatches,
  };
  // `change` is 1 when the fault begins, and -1 when it ends.
  void disturb(std::size_t from, std::size_t to, Fault fault, int change = 1);
  [[nodiscard]] bool is_clear(std::size_t one, std::size_t other) const;
  // Cuts the link between two nodes.
  void cut(std::size_t one, std::size_t other) { disturb(one, other, Fault::kCut); }
  // Cuts all links between these two nodes and the others.
  void split(std::size_t one, std::size_t other);
  // Keeps what is sent to a process that stands still, until it goes on.
  void freeze(std::size_t node, bool is_frozen) { frozen_.at(node) = is_frozen; }
  [[nodiscard]] bool is_frozen(std::size_t node) const { return frozen_.at(node); }
  // Traffic between two nodes can be held back and arrives afterwards, as with TCP. Raft frames and
  // peer batches have separate streams.
  enum class Streams : std::uint8_t { kBoth, kFrames, kPeerBatches };
  void hold(std::size_t one, std::size_t other, Streams streams = Streams::kBoth);
  void delay_frames_to(std::size_t node, Duration delay) { frame_delays_[node] = delay; }
  // The other nodes take every second process at this place for one of 0.1.0, and must send it no
  // verdict. The first such process is the next one.
  void roll_back_in_turns(std::size_t node) { rolls_back_ = node; }
  // Ends the faults of all links.
  void mend();
  // Reports the end of a process: data on its way to it is lost, and the other nodes are notified.
  void ended(std::size_t node);

  // Takes the outgoing traffic of a node's shard server.
  void take_from(std::size_t node, ToPeers to_peers, Instant now);
  // Delivers everything that has arrived by `now`.
  void deliver(Instant now);
  // Returns whether the node was given anything since the last call, and so needs a turn.
  [[nodiscard]] bool take_news(std::size_t node) {
    return std::exchange(has_news_.at(node), false);
  }
  [[nodiscard]] bool moves_snapshots() const { return !transfers_.empty(); }
  // Returns the nodes to which this one has sent Raft messages since the last call.
  [[nodiscard]] std::set<NodeId> take_raft_partners(std::size_t node) {
    return std::exchange(raft_partners_.at(node), {});
  }
  // Empty: nothing is wrong.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  template <class Content>
  struct Sent {
    std::size_t from;
    std::size_t to;
    Instant due;
    Content content;
    NodeId sender = {};  // The id that the node at `from` had when it sent this.
  };
  struct SentReport {
    records::LaneId process;
    Bytes bytes;
  };
  // A Link is what one node knows about the process at another place, as in cluster/peer.
  struct Link {
    NodeId as;  // The id of a member, or that of a guest.
    NodeId own_id;
    NodeId other_id;
    records::LaneId process;
    bool knows_verdicts = true;
    friend bool operator==(const Link&, const Link&) = default;
  };
  // The links of a place stay as they are while its Footing does, and it dials the same addresses.
  struct Footing {
    records::LaneId process;
    NodeId id;
    std::uint64_t version = 0;
    bool is_cut_off = false;
    friend bool operator==(const Footing&, const Footing&) = default;
  };
  // A Transfer is a snapshot that is being sent.
  struct Transfer {
    std::size_t from;
    std::size_t to;
    SnapshotToSend sending;
    bool awaits_word = false;  // Waits for confirmation that the last chunk is written.
  };

  // A Way is one direction of a link. Its own chance keeps other links from changing its fate.
  struct Way {
    [[nodiscard]] bool has(Fault fault) const {
      return faults.at(static_cast<std::size_t>(fault)) > 0;
    }
    [[nodiscard]] bool loses(std::size_t percent) {
      return has(Fault::kDrops) || (percent > 0 && random() % 100 < percent);
    }
    [[nodiscard]] Instant arrival(Instant now, Duration delay_max);

    std::array<int, 4> faults{};
    std::minstd_rand random;
  };

  [[nodiscard]] Way& way(std::size_t from, std::size_t to) { return ways_.at(from * places_ + to); }
  [[nodiscard]] const Way& way(std::size_t from, std::size_t to) const {
    return ways_.at(from * places_ + to);
  }
  ShardServer& told(std::size_t node) {
    has_news_.at(node) = true;
    return *server_at_(node);
  }
  [[nodiscard]] bool runs(std::size_t node) const { return server_at_(node) != nullptr; }
  [[nodiscard]] bool connected(std::size_t one, std::size_t other) const;
  template <class Content>
  [[nodiscard]] bool is_under_way(const Sent<Content>& one, Instant now) const {
    constexpr Fault kHolds =
        std::is_same_v<Content, replica::Frame> ? Fault::kHoldsFrames : Fault::kHoldsPeerBatches;
    return one.due > now || is_frozen(one.to) || way(one.from, one.to).has(kHolds);
  }
  // Removes and returns what has arrived.
  template <class Content>
  [[nodiscard]] std::list<Sent<Content>> take_arrived(std::list<Sent<Content>>& all,
                                                      Instant now) const {
    std::list<Sent<Content>> arrived;
    for (auto next = all.begin(); next != all.end();) {
      if (const auto one = next++; !is_under_way(*one, now)) {
        arrived.splice(arrived.end(), all, one);
      }
    }
    return arrived;
  }
  [[nodiscard]] NodeId id_at(std::size_t node) const;
  [[nodiscard]] std::optional<Link> link_now(std::size_t from, std::size_t to) const;
  [[nodiscard]] Footing footing_of(std::size_t node) const;
  void review_link(std::size_t from, std::size_t to);
  // Tells each node which of its links have changed.
  void review_links();
  // Returns the place that `from` reaches under this id.
  [[nodiscard]] std::optional<std::size_t> reached(std::size_t from, NodeId to) const;
  // Returns whether the node at `to` takes the one at `from` for the member `sender`.
  [[nodiscard]] bool accepts(std::size_t to, std::size_t from, NodeId sender) const {
    return connected(from, to) && reached(to, sender) == from;
  }
  void look_for_verdicts(std::size_t node, const ToPeers& to_peers);
  void send(std::size_t node, const ReportTo& report, Instant now);
  void deliver_reports(Instant now);
  void send(std::size_t node, BatchTo peer_batch, Instant now);
  void receive(NodeId from, std::size_t to, ByteView bytes);
  void change(Bytes& peer_batch);
  void note_taken(std::size_t node, const ChunkTaken& taken);
  void move_snapshots();
  // Advances the transfer; returns false when it has ended.
  bool move(Transfer& transfer);
  void end(const Transfer& transfer, bool arrived);

  std::mt19937_64 random_;
  ServerAt server_at_;
  const std::size_t places_;
  NetworkFaults faults_;
  bool has_changed_peer_batches_ = false;
  std::array<bool, kAddresses> cut_off_{};
  std::array<bool, kAddresses> has_news_{};
  std::array<bool, kAddresses> frozen_{};
  std::optional<std::size_t> rolls_back_;
  bool is_rolled_back_ = false;
  std::vector<Way> ways_;
  std::map<std::size_t, Duration> frame_delays_;  // By receiver.
  std::list<Sent<replica::Frame>> frames_;
  std::list<Sent<Bytes>> peer_batches_;
  std::list<Sent<SentReport>> reports_;
  std::array<std::array<std::optional<Link>, kAddresses>, kAddresses> links_;
  // The addresses that each node dials; empty until it has said so.
  std::array<std::optional<std::vector<membership::Address>>, kAddresses> dialed_;
  std::array<NodeId, kAddresses> last_ids_{};  // The id of the last process at each place.
  std::array<std::optional<Footing>, kAddresses> reviewed_;
  // The last peer batch to a place, from each other place, arrives at this time.
  std::array<std::array<Instant, kAddresses>, kAddresses> last_due_{};
  std::array<std::set<NodeId>, kAddresses> raft_partners_;
  std::vector<Transfer> transfers_;
  std::string problem_;
};

}  // namespace godwit::shard_server
