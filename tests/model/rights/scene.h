// A Scene is what one seed draws: a client whose rights change twice, a filter, and topics. A case
// is one of these topics on one path. The scene also says which cases the model allows.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

#include "tests/model/rights/reading.h"

namespace godwit::rights {

enum class Path { kLive, kPublish, kQueued, kWill, kGroup, kRetained };
inline constexpr std::array<std::string_view, 6> kPathNames = {"live", "publish", "queued",
                                                               "will", "group",   "retained"};
inline constexpr std::size_t kCasesOfPath = 4;

// The other party of each case is this user, who may do everything.
inline constexpr const char* kWitness = "witness";
// The client's tenant, if it has one, has a neighbour. A client of that has the same id, may do
// everything too, and listens to all its topics.
inline constexpr const char* kOwnMount = "a";
inline constexpr const char* kNeighbour = "b";

// A Change says how the client comes by its second grant.
enum class Change { kNone, kAuth, kLogin, kTakeover };
enum class Setup { kDisk, kMemory, kCluster };

struct Scene {
  std::uint64_t seed = 0;
  Setup setup = Setup::kDisk;
  std::uint16_t threads = 1;
  Change change = Change::kNone;
  bool is_v5 = true;
  bool is_persistent = false;  // The path `queued` always has a persistent session and QoS 1 or 2.
  std::uint8_t qos = 1;
  bool leaves_late = false;  // The queue holds messages that were sent and not acknowledged.
  bool delays_will = false;
  bool restarts = false;  // A single node restarts while the client is away.

  // The client subscribes or sets its will under the first standing, and messages are published
  // under the second. It fetches its queue under the third, whose rules also judge a will that
  // is delayed, or is caused by a takeover.
  std::array<Standing, 3> standings = {};
  Topic filter = {};
  Topics of_filter = {};  // These stand for all topics that the filter matches.
  Topics read = {};
  Topics written = {};

  [[nodiscard]] const Topics& topics(Path path) const;
  [[nodiscard]] int qos_on(Path path) const { return qos == 0 && path == Path::kQueued ? 1 : qos; }
  [[nodiscard]] bool may_subscribe(Path path) const;
  // A new login sets a new will, whereas AUTH keeps the will.
  [[nodiscard]] std::size_t standing_of_will() const { return change == Change::kAuth ? 0 : 1; }
  [[nodiscard]] bool may_set_will(const Topic& topic) const;
  // Returns the positions in `topics(path)` of the messages that must arrive.
  [[nodiscard]] std::vector<std::size_t> arriving(Path path) const;
  // Returns those that must arrive at the neighbour.
  [[nodiscard]] std::vector<std::size_t> arriving_next_door(Path path) const;
  [[nodiscard]] bool has_tenant() const { return !standings[0].tenant.empty(); }
};

// Returns a topic of each class that patterns of so many levels, and a `#`, can tell apart. A name
// with a slash makes a deny of these clients longer, which adds classes.
[[nodiscard]] Topics all_topics(std::size_t levels, std::span<const Standing> clients = {});
// Returns many narrow lines for the same people, so that an index of them has to branch.
[[nodiscard]] Lines draw_crowd(std::uint64_t seed);
[[nodiscard]] Scene draw_scene(std::uint64_t seed, bool may_have_tenant = true);

}  // namespace godwit::rights
