// The clients of a storm. Each connects, acknowledges what comes, and tries the next node when it
// is refused, cut off or tired of waiting.
#pragma once

#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "tests/sim/storm/slow_cluster.h"

namespace godwit::storm_sim {

inline constexpr std::string_view kStormTopic = "storm";

enum class Habit : std::uint8_t {
  kFetches,     // The client fetches every message that has waited for it.
  kNeverReads,  // The client has a session with messages, but never reads them.
  kHangsUp,     // The client closes its connection right after CONNECT, again and again.
  kSharesId,    // These clients share one client id, and none reconnects after a takeover.
};

struct CrowdPlan {
  std::vector<Habit> habits;  // One entry per client.
  std::size_t messages = 0;
  std::uint16_t receive_maximum = 0;
  Duration patience = Duration::max();  // How long a client waits for CONNACK.
  Duration spread{};                    // The clients start within this time.
};

class Crowd {
 public:
  struct Counts {
    std::size_t refused = 0;
    std::size_t cut_off = 0;  // A living node has closed a connection that it had accepted.
    std::size_t repeats = 0;  // The client had acknowledged the message before, at a living node.
    std::size_t sessions_lost = 0;
  };

  // The cluster must outlive the crowd.
  Crowd(SlowCluster& cluster, CrowdPlan plan, std::uint64_t seed);

  // Makes every client with a session of its own subscribe and disconnect.
  void begin_to_subscribe();
  void begin_storm();
  void tick();
  // Call this before the node is killed.
  void lose_node(std::size_t place);

  [[nodiscard]] std::size_t unfinished() const { return unfinished_; }
  [[nodiscard]] const Counts& counts() const { return counts_; }

 private:
  struct Client {
    Habit habit = Habit::kFetches;
    std::string id;
    std::size_t place = 0;
    testkit::TestClient* connection = nullptr;
    Instant due = kNever;  // When the client connects, or gives up waiting.
    bool is_in = false;
    bool has_lost_node = false;
    std::size_t received = 0;
  };

  void connect(Client& client);
  void try_again(Client& client);
  void read(Client& client);
  void take(Client& client, const mqtt::Connack& connack);
  void take(Client& client, const mqtt::Publish& publish);
  void finish(Client& client);
  [[nodiscard]] Duration up_to(Duration most);

  SlowCluster* cluster_;
  const CrowdPlan plan_;
  std::mt19937_64 chance_;
  std::vector<Client> clients_;
  bool is_storm_ = false;
  std::size_t unfinished_ = 0;
  Counts counts_;
};

}  // namespace godwit::storm_sim
