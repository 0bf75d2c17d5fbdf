#include "tests/sim/cluster/play/liveness.h"

#include <algorithm>
#include <bit>

#include "tests/sim/cluster/invariants/rest.h"

namespace godwit::cluster_sim {

namespace {

constexpr Duration kLeasesEnd = std::chrono::seconds(6);
constexpr Duration kServiceMax = std::chrono::seconds(10);
constexpr Duration kBacklogMax = std::chrono::seconds(60);
constexpr Duration kTightBacklogMax = std::chrono::seconds(120);
// After a change of members, the shards have their witnesses within this time.
constexpr Duration kAppointment = std::chrono::seconds(3);

class Outage {
 public:
  explicit Outage(Stage& stage) : stage_(stage) {
    for (const Machine& one : stage.brokers) {
      places_ |= one.is_wanted && one.down + one.frozen + one.isolated + one.hangs + one.full == 0
                     ? bit(one.place)
                     : 0;
    }
  }

  void check() {
    // A lost shard keeps its witnesses, while the meta group may get more voters.
    const bool had_three_witnesses = has_three_witnesses();
    stage_.fleet.gather(places_);
    stage_.pass(kLeasesEnd);
    find_lost_shards();
    const bool may_serve = std::popcount(places_) >= 3 && history_.ordered_since != kNever &&
                           std::popcount(lost_) < history_.plan.shards;
    if (stage_.outcome.excuses(Excuse::kNoMajority, lost_ != 0 && !may_serve)) {
      return;
    }
    if (lost_ != 0 &&
        !stage_.await(kServiceMax / 2, [&] { return look_at_nodes() + look_at_routes(); })
             .empty() &&
        (stage_.outcome.excuses(Excuse::kFurtherFault, may_lack_witnesses()) ||
         stage_.outcome.excuses(Excuse::kThreeWitnesses,
                                had_three_witnesses || has_three_witnesses()) ||
         stage_.outcome.excuses(Excuse::kReplicasBehind, are_replicas_behind()))) {
      return;
    }
    if (stage_.outcome.excuses(Excuse::kSourceIsLost, awaits_parked_of_lost_shard())) {
      return;
    }
    ++stage_.outcome.counts[lost_ == 0 ? "judged lasting faults" : "judged lost shards"];
    if (!await("survivor-is-unready", [&] { return look_at_nodes(); })) {
      return;
    }
    Machine& machine = stage_.brokers.at(static_cast<std::size_t>(std::countr_zero(places_)));
    const std::string topic = healthy_name("probe/");
    SimClient& visitor = stage_.fleet.add_visitor(healthy_name("visitor-"), machine);
    visitor.order(Line{0, "publish", {"", topic}}.with("qos").with("retain"));
    visitor.order(Line{0, "subscribe", {"", topic}}.with("qos"));
    for (SimClient& client : stage_.fleet.clients()) {
      client.order(Line{0, "publish", {"", "t/1"}}.with("qos"));
    }
    await("connect-waits-for-lost-shard", [&] { return look_at_clients(false); });
    await("request-waits-for-lost-shard", [&] { return look_at_clients(true); });
    // A node keeps the former kind of read for half a minute after a rise.
    if (stage_.outcome.excuses(Excuse::kBelowLevel4,
                               lost_ != 0 &&
                                   (history_.was_alone || history_.plan.line.has("level")) &&
                                   history_.is_below_level_4(began_ - std::chrono::seconds(30)))) {
      return;
    }
    await("read-waits-for-lost-shard", [&] {
      const auto written = std::ranges::find(history_.messages, topic, &Message::topic);
      const bool is_owed = visitor.is_served() && written->completed != kNever;
      return is_owed && visitor.session()->arrivals.empty()
                 ? "the retained message of a healthy shard does not come"
                 : "";
    });
  }

 private:
  void find_lost_shards() {
    for (std::uint16_t shard = 0; shard < history_.plan.shards; ++shard) {
      const raft::GroupId group = shard_server::group_of(ShardId(shard));
      const Machine* leader = stage_.brokers.leader_of(group);
      const bool is_led = leader != nullptr && (places_ & bit(leader->place)) != 0;
      const bool lacks_voters = std::ranges::any_of(stage_.brokers, [&](const Machine& one) {
        const raft::Raft* core = (places_ & bit(one.place)) != 0 && one.runs()
                                     ? one.shards().driver().find(group)
                                     : nullptr;
        return core != nullptr && may_lack_majority(core->configuration());
      });
      lost_ |= !is_led && lacks_voters ? bit(shard) : 0;
    }
  }

  [[nodiscard]] bool is_away(NodeId node) const {
    return std::ranges::none_of(stage_.brokers, [&](const Machine& one) {
      return (places_ & bit(one.place)) != 0 && one.takes_part() && one.record().node == node;
    });
  }

  // During a change, the voters of both halves count.
  [[nodiscard]] bool may_lack_majority(const raft::Configuration& configuration) const {
    const bool has_five =
        configuration.voters().size() >= membership::kMostVoters &&
        (!configuration.joint() || configuration.outgoing().size() >= membership::kMostVoters);
    return std::ranges::count_if(configuration.members(), [&](const raft::Member& member) {
             return configuration.is_voter(member.replica) && is_away(member.node);
           }) > (has_five ? 2 : 1);
  }

  [[nodiscard]] bool may_lack_witnesses() const {
    const auto stays = [&](const Trouble& one) {
      return one.period.until == kNever && (one.places & ~places_) != 0;
    };
    Period loss{kNever, kBegin};  // The faults that stay have begun in this time.
    for (const Trouble& one : history_.troubles) {
      if ((one.kind & Trouble::kFault) != 0 && stays(one)) {
        loss = {std::min(loss.from, one.period.from), std::max(loss.until, one.period.from)};
      }
    }
    const auto is_further = [&](const Trouble& one) {
      return (one.kind & Trouble::kFault) != 0 && (one.places & places_) != 0 && !stays(one) &&
             one.period.meets({loss.until - kAftermath, loss.until + kTransit});
    };
    const auto has_run_throughout = [&](const Machine& one) {
      return (places_ & bit(one.place)) != 0 &&
             !history_.has(Trouble::kEnd, {loss.until}, bit(one.place));
    };
    const auto is_just_before = [&](Instant change) {
      return change + kAppointment > loss.from && change < loss.until + kTransit;
    };
    return std::ranges::any_of(history_.members_changed, is_just_before) ||
           std::ranges::any_of(history_.troubles, is_further) ||
           std::ranges::none_of(stage_.brokers, has_run_throughout);
  }

  [[nodiscard]] bool has_three_witnesses() const {
    const membership::State* state = stage_.members.newest();
    return history_.plan.line.has("zones") && state != nullptr && state->is_spread() &&
           state->nodes.size() > membership::kMostVoters &&
           state->placement.front().voters().size() == membership::kVoters;
  }

  // A replica that has lost its power may have applied less than the outlines of other nodes have.
  [[nodiscard]] bool are_replicas_behind() const {
    for (std::uint16_t shard = 0; shard < history_.plan.shards; ++shard) {
      raft::LogIndex needed;
      raft::LogIndex applied;
      for (const Machine& one : stage_.brokers) {
        if ((places_ & bit(one.place)) != 0 && one.runs()) {
          const auto& known = one.shards().known().at(ShardId(shard));
          needed = std::max(needed, known.routes_changed_at());
          applied = known.follows_outline() ? applied : std::max(applied, known.applied());
        }
      }
      if ((lost_ & bit(shard)) != 0 && applied < needed) {
        return true;
      }
    }
    return false;
  }

  // A shard has returned, and one that had parked messages for it was lost before it sent them.
  [[nodiscard]] bool awaits_parked_of_lost_shard() const {
    for (std::uint16_t shard = 0; shard < history_.plan.shards; ++shard) {
      const Machine* leader = stage_.brokers.leader_of(shard_server::group_of(ShardId(shard)));
      const auto* led = leader == nullptr ? nullptr : leader->shards().led(ShardId(shard));
      const auto* sources =
          led == nullptr ? nullptr : leader->server().peers().sessions().parked().find(led->id);
      if (sources != nullptr && (lost_ & bit(shard)) == 0 &&
          std::ranges::any_of(*sources, [&](const auto& one) {
            const auto& lanes = led->replica->shard().lanes();
            return (lost_ & bit(one.first.value())) != 0 &&
                   lanes.last(records::lane_of(one.first)) < one.second.last;
          })) {
        return true;
      }
    }
    return false;
  }

  [[nodiscard]] bool retains_in_lost_shard(const SimClient& client) const {
    return std::ranges::any_of(history_.messages, [&](const Message& one) {
      return one.qos == 2 && one.retain && !one.is_will && !is_healthy(one.topic) &&
             &one.client() == &client.line() && one.sent() < began_ + kLeasesEnd &&
             one.refused == kNever && one.completed == kNever;
    });
  }

  [[nodiscard]] bool is_healthy(std::string_view name) const {
    return (lost_ & bit(history_.shard_of(name))) == 0;
  }
  [[nodiscard]] std::string healthy_name(std::string name) const {
    while (!is_healthy(name)) {
      name += "x";
    }
    return name;
  }

  // With tight limits an entry holds one command, so no client may see progress for seconds.
  [[nodiscard]] bool works_off_backlog() const {
    const auto is_recent = [&](Instant at) {
      return at != kNever && at + 3 * kTransit > history_.now;
    };
    const auto was_answered = [&](const Message& one) {
      return is_recent(one.taken) || is_recent(one.completed) || is_recent(one.refused);
    };
    const auto has_received = [&](const Session& one) {
      return !one.arrivals.empty() && is_recent(one.arrivals.back().at);
    };
    return history_.plan.line.has("tight") ||
           std::ranges::any_of(history_.messages, was_answered) ||
           std::ranges::any_of(history_.sessions, has_received);
  }

  // The kind applies if a shard is lost.
  bool await(const char* kind, const Stage::Look& look) {
    std::string wrong = stage_.await(began_ + kLeasesEnd + kServiceMax - history_.now, look);
    const Duration longest = history_.plan.line.has("tight") ? kTightBacklogMax : kBacklogMax;
    while (!wrong.empty() && history_.now < began_ + longest && works_off_backlog()) {
      wrong = stage_.await(kTransit, look);
    }
    // A loan outlasts its lender for a moment, so the routes may have been known only at first.
    if (!wrong.empty() && !look_at_routes().empty() &&
        stage_.outcome.excuses(Excuse::kFurtherFault, may_lack_witnesses())) {
      return false;
    }
    stage_.outcome.find(lost_ == 0 ? "stalls-with-majorities" : kind, wrong);
    return wrong.empty();
  }

  // A replica of the meta group is new until it has applied the entry that added it. A loss of
  // power can undo that, and only a leader says again what is committed.
  [[nodiscard]] bool awaits_only_meta_leader(const Machine& one) const {
    const Machine* leader = stage_.brokers.leader_of(membership::kMetaGroup);
    if ((leader != nullptr && (places_ & bit(leader->place)) != 0) || !one.takes_part()) {
      return false;
    }
    const raft::Raft* core = one.shards().driver().find(membership::kMetaGroup);
    const membership::Membership& node = one.server().members().membership();
    membership::Report own = node.peers().at(node.self().address).report;
    const bool is_new =
        !own.replicas.empty() &&
        !is_whole(std::exchange(own.replicas.front(), membership::Condition::kVotes));
    return is_new && is_complete(*one.record().state, own) && core != nullptr &&
           may_lack_majority(core->configuration());
  }

  std::string look_at_nodes() {
    for (const Machine& one : stage_.brokers) {
      if ((places_ & bit(one.place)) != 0 && !one.is_ready() &&
          !stage_.outcome.excuses(Excuse::kNewWithoutLeader, awaits_only_meta_leader(one))) {
        return fmt::format("node {} is not ready", one.place);
      }
    }
    return {};
  }

  // After an earlier outage, a node stays ready for a minute although it lacks witnesses.
  std::string look_at_routes() {
    for (const Machine& one : stage_.brokers) {
      for (std::uint16_t shard = 0; shard < history_.plan.shards; ++shard) {
        if ((places_ & bit(one.place)) != 0 && one.runs() && (lost_ & bit(shard)) != 0 &&
            !one.server().leases().may_skip(ShardId(shard), one.shards().now())) {
          return fmt::format("node {} cannot leave shard {} out", one.place, shard);
        }
      }
    }
    return {};
  }

  // A 3.x client is refused by being closed, so it may never be idle.
  [[nodiscard]] bool was_closed(const SimClient& client) const {
    return std::ranges::any_of(history_.connections, [&](const Connection& one) {
      return one.client == &client.line() && one.is_closed_by_broker &&
             one.accepted > began_ + kLeasesEnd && one.accepted != kNever;
    });
  }

  std::string look_at_clients(bool are_online) {
    for (const SimClient& client : stage_.fleet.clients()) {
      if (!is_healthy(client.name()) || client.online() != are_online || was_closed(client) ||
          (client.line().has("once") && !client.connected())) {
        continue;
      }
      if (stage_.outcome.excuses(Excuse::kRetainedInFlight,
                                 are_online && retains_in_lost_shard(client))) {
        continue;
      }
      if (!client.is_served()) {
        return client.name() + (are_online ? " waits for answers" : " is not accepted");
      }
      // A long queue may take its time, as long as it moves.
      const bool moves = history_.now < client.active_at() + kTransit;
      if (std::string queue = look_at_queue(stage_.brokers, history_, client.name());
          !queue.empty() && !moves) {
        return queue;
      }
    }
    return {};
  }

  Stage& stage_;
  const History& history_ = stage_.history;
  const Instant began_ = history_.now;
  Bits places_ = 0;  // These nodes have no fault.
  Bits lost_ = 0;    // These shards have no majority among them.
};

}  // namespace

void check_liveness(Stage& stage) { Outage(stage).check(); }

}  // namespace godwit::cluster_sim
