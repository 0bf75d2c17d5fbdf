#include "tests/sim/cluster/nodes/settings.h"

#include "broker/shard_server/driver_options.h"
#include "tests/sim/chance.h"
#include "tests/testkit/server_network.h"

namespace godwit::cluster_sim {

shard_server::ServerLimits limits_of(const Plan& plan) {
  shard_server::ServerLimits limits = shard_server::with_delays({});
  sim::Chance chance(plan.line.number("tight"));
  if (plan.line.has("tight")) {
    limits =
        shard_server::limits_of_seed(3 * plan.line.number("tight") + 2);  // Such seeds are tight.
    limits.entries_in_flight_max = 1 + chance.below(4);
    // One session an entry, and one entry at a time, would not keep up with the clients.
    limits.slice_sessions_max +=
        limits.entries_in_flight_max <= 2 && plan.line.number("tight") > 3 ? 2 : 0;
    limits.entry_bytes_max = 100 + chance.below(2'000);
    limits.outline_history_bytes_max = 1 + chance.below(1'000);
    limits.outline_piece_bytes = 1 + chance.below(200);
    limits.piece_bytes =
        static_cast<std::uint32_t>(plan.line.number("pieces", 1'000 + chance.below(1'000)));
    limits.straight_warm_up = 1;
    limits.straight_window_min = limits.straight_window_min_at_level_3 = 1;
  }
  if (plan.line.has("short_logs")) {
    limits.unwritten_time_max = std::chrono::milliseconds(1 + sim::mix(plan.seed) % 400);
    limits.snapshot_chunk_bytes = 500 + sim::mix(plan.seed) % 5'000;
  }
  if (plan.line.has("rolls_back")) {
    limits.session_expiry_seconds_max = UINT32_MAX - 1;  // Each Attach has a verdict.
  }
  if (plan.line.has("narrow")) {
    limits.waiting_bytes_max = limits.outbox_bytes_max = 4'000 + plan.line.number("narrow");
  }
  if (plan.line.has("beat")) {
    limits.link_delay = shard_server::with_delays({}).link_delay;
  }
  limits.workers = static_cast<std::uint16_t>(plan.line.number("workers", 1));
  return limits;
}

replica::DriverOptions driver_options_of(const Plan& plan, bool is_clustered) {
  replica::DriverOptions options = shard_server::driver_options(is_clustered);
  if (is_clustered && plan.line.has("short_logs")) {
    options.log_entries_kept = 4;  // A replica that lags needs a snapshot.
  }
  return options;
}

testkit::WorldOptions front_options_of(const Plan& plan, const Script& script) {
  testkit::WorldOptions options{.placement_key = plan.placement_key()};
  options.delayed.messages_max = 1'000;
  if (const std::size_t tight = plan.line.number("tight"); tight % 2 == 1) {
    options.limits.send_window_max = static_cast<std::uint16_t>(4 + tight % 17);
    options.turn.fanout_receivers_max = 1 + tight % 3;
  }
  if (plan.line.has("beat")) {
    options.beat = {front::BeatMode::kFixed, plan.line.time("beat")};
  }
  if (plan.line.has("cache")) {
    options.retained.cache_bytes = plan.line.number("cache");
  }
  for (const Line& line : script) {
    if (line.verb == "client" && line.has("queue")) {
      options.queue_rules.push_back(
          {{.client_id = line.word(0)},
           {.messages_max = static_cast<std::uint32_t>(line.number("queue")),
            .refuses = line.has("refuses"),
            .dead_letters = line.has("letters")}});
    }
  }
  return options;
}

shard_server::Disk first_disk_of(const Plan& plan, std::size_t place) {
  shard_server::Disk disk{.node = shard_server::node_at(place),
                          .level = plan.level,
                          .is_edge = place >= plan.room,
                          .shards = plan.shards,
                          .recopy_after = plan.line.time("recopy", 600'000)};
  if (plan.nodes > 1 || place > 0) {
    disk.members = {NodeId(1), NodeId(2), NodeId(3)};
  }
  if (plan.nodes > 1 && plan.level < membership::kNewestLevel && place < membership::kSeeds) {
    disk.serial = 0;
  }
  if (const std::size_t outdated = plan.line.number("outdated");
      outdated == place + 1 || outdated > membership::kSeeds) {
    disk.known_level = std::max(plan.level, membership::kChangesLevel);
  }
  if (const std::size_t zones = plan.line.number("zones"); zones > 0) {
    disk.zone = std::to_string(sim::mix(plan.seed + place) % zones);
  }
  return disk;
}

}  // namespace godwit::cluster_sim
