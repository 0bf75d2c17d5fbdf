#include "tests/sim/cluster/world.h"

#include <fmt/format.h>

#include <array>
#include <deque>
#include <exception>

#include "tests/sim/chance.h"
#include "tests/sim/cluster/brokers.h"
#include "tests/sim/cluster/client_plan.h"
#include "tests/sim/node/client.h"

namespace godwit::cluster_sim {
namespace {

using mqtt::Qos;
using node_sim::ClientPlan;
using node_sim::SimClient;
using testkit::FrontWorld;

constexpr std::uint64_t kClients = 5;
constexpr std::uint64_t kSteps = 3'000;
// Number of retained topics if `lacks_places_`.
constexpr std::uint64_t kTopicsKept = 2 * kClients;
constexpr int kHealingRoundsMax = 6'000;
// These rounds last longer than any lease, election or retry.
constexpr int kQuietRounds = 500;

class World {
 public:
  World(std::uint64_t seed, bool readable)
      : chance_(seed),
        lacks_places_(seed % 4 == 0),
        loses_disk_(seed % 4 == 1),
        trace_(readable),
        layout_(layout_of(seed)),
        brokers_(seed, layout_) {
    for (std::uint64_t number = 0; number < kClients; ++number) {
      clients_.emplace_back(draw_plan(chance_, number, lacks_places_, layout_.loses_shards()),
                            ledger_, trace_);
      at_.push_back(0);
    }
    faults_ = {.frames_lost = chance_.one_in(2) ? below(10) : 0,
               .peer_batches_lost = chance_.one_in(2) ? below(10) : 0,
               .delay_max = std::chrono::milliseconds(20 * below(5))};
    has_group_ = chance_.one_in(2);
    has_rules_ = has_group_ && chance_.one_in(2);
    goes_away_one_in_ = 300 + below(1'000);
    // Long steps of time let leases expire; short ones make many events overlap.
    pass_milliseconds_max_ = chance_.one_in(4) ? 500 : 50 * pace();
    layout_.limits.unwritten_time_max = std::chrono::milliseconds(1 + below(200));
    layout_.limits.entries_in_flight_max = 1 + below(4);
    layout_.limits.entry_bytes_max = 1 + below(2'000);
    for (std::size_t place = 0; place < places_; ++place) {
      start(place);
    }
  }

  testkit::SeedOutcome run() {
    if (!layout_.has_only_founders()) {
      brokers_.gather();
    }
    network_.set_faults(faults_);
    for (std::uint64_t step = 0; step < kSteps * pace() && is_well(); ++step) {
      brokers_.operate();
      this->step();
      ++outcome_.steps;
    }
    if (is_well()) {
      come_back();
      network_.set_faults({});
      heal();
    }
    if (is_well() && brokers_.server(0).shards().identity().level < layout_.level) {
      violate("the cluster has not played at the feature level of its seed");
    }
    violate(ledger_.judge());
    outcome_.acknowledged = ledger_.acknowledged_count();
    outcome_.simulated = now() - kBegin;
    outcome_.trace = trace_.hash();
    return outcome_;
  }

 private:
  [[nodiscard]] Instant now() const { return brokers_.now(); }
  std::uint64_t below(std::uint64_t count) { return chance_.below(count); }
  // With further nodes a run has more and longer steps, so that its faults outlast the leases.
  [[nodiscard]] std::uint64_t pace() const { return layout_.has_only_founders() ? 1 : 2; }
  // Records the first violation; an empty text means none.
  void violate(const std::string& what) {
    if (outcome_.violation.empty()) {
      outcome_.violation = what;
    }
  }
  bool is_well() {
    violate(ledger_.complaint());
    violate(brokers_.problem());
    for (const SimClient& client : clients_) {
      violate(client.complaint());
    }
    return outcome_.violation.empty();
  }

  // --- nodes -----------------------------------------------------------------------------------

  void start(std::size_t place) {
    testkit::WorldOptions options;
    options.seed = chance_.next_u64();
    options.thread_count = static_cast<std::uint16_t>(1 + below(2));
    if (lacks_places_) {
      // The limit differs at each start, and is lower than the clients need.
      options.retained.messages_max = *options.seed % kTopicsKept;
    }
    brokers_.start(place, options);
    trace_.say(now(), "node {} starts, with {} threads", place, options.thread_count);
  }

  void go_away() {
    come_back();
    ledger_.nodes_part();
    for (SimClient& client : clients_) {
      client.nodes_part();
    }
    away_ = below(places_);
    if (layout_.loses_shards() && !chance_.one_in(layout_.is_spread ? 2 : 4)) {
      return lose_one_or_two();
    }
    if (layout_.edges > 0 && chance_.one_in(2)) {
      return trouble_edge();
    }
    if (chance_.one_in(6)) {
      return be_slow();
    }
    if (chance_.one_in(4)) {
      part(*away_, (*away_ + 1 + below(places_ - 1)) % places_);
      return leave_behind(*away_);
    }
    if (chance_.one_in(2)) {
      trace_.say(now(), "node {} is cut off", *away_);
      network_.cut_off(*away_, true);
      return leave_behind(*away_);
    }
    // A node that is ready has its votes, so the others can do without any one disk.
    const bool loses_disk =
        loses_disk_ && *away_ < layout_.storage_nodes && brokers_.are_ready(layout_.storage_nodes);
    const bool all_die = chance_.one_in(4);
    for (std::size_t place = 0; place < places_; ++place) {
      if (all_die || place == *away_) {
        die(place);
      }
    }
    if (loses_disk) {
      trace_.say(now(), "node {} has lost its disk", *away_);
      brokers_.lose_disk(*away_);
    }
    for (std::size_t place = 0; place < places_; ++place) {
      if (place != *away_ && !brokers_.runs(place)) {
        start(place);
      }
    }
  }

  // Some shards lose their majority. A single node instead misses routes, before the next fault.
  void lose_one_or_two() {
    const std::size_t other = below(layout_.storage_nodes);
    lasts_until_ = now() + std::chrono::seconds(10 + below(5));
    if (other != *away_ && chance_.one_in(2)) {
      die(*away_);
      return die(other);
    }
    trace_.say(now(), "nodes {} and {} are cut off together", *away_, other);
    network_.split(*away_, other);
    leave_behind(*away_);
  }
  void trouble_edge() {
    const std::size_t place = away_.emplace(layout_.storage_nodes + below(layout_.edges));
    if (!brokers_.listens(place) || chance_.one_in(4)) {
      return die(place);
    }
    if (chance_.one_in(3)) {
      trace_.say(now(), "node {} stops", place);
      return brokers_.stop(place);
    }
    const std::uint64_t how = below(3);
    trace_.say(now(), "node {} is {}", place,
               std::array{"frozen", "cut off", "frozen and cut off"}.at(how));
    network_.freeze(place, how != 1);
    network_.cut_off(place, how != 0);
    lasts_until_ = now() + std::chrono::seconds(below(16));  // It may be dropped meanwhile.
    leave_behind(place);
  }
  void restart_if_it_exits(std::size_t place) {
    if (brokers_.exits(place)) {
      die(place);
      start(place);
    }
  }

  // Slows the links between all nodes, with a different delay each time.
  void be_slow() {
    shard_server::NetworkFaults faults = faults_;
    const bool are_peer_batches = chance_.one_in(2);
    Duration& delay_max =
        are_peer_batches ? faults.peer_batches_delay_max : faults.frames_delay_max;
    delay_max = std::chrono::milliseconds(below(2000));
    trace_.say(now(), "{} take up to {} ms",
               are_peer_batches ? "peer batches" : "elections and logs",
               delay_max / std::chrono::milliseconds(1));
    network_.set_faults(faults);
  }
  void part(std::size_t one, std::size_t other) {
    if (chance_.one_in(2)) {
      trace_.say(now(), "nodes {} and {} do not reach each other", one, other);
      return network_.cut(one, other);
    }
    using enum shard_server::ServerNetwork::Streams;
    static constexpr std::array kStreams{kBoth, kFrames, kPeerBatches};
    static constexpr std::array kWhat{"in all", "of elections and logs", "in letters"};
    const std::size_t which = below(kStreams.size());
    trace_.say(now(), "nodes {} and {} hear each other late, {}", one, other, kWhat.at(which));
    network_.hold(one, other, kStreams.at(which));
  }
  void die(std::size_t place) {
    shard_server::Disk& disk = brokers_.disk(place);
    const std::size_t unsynced = disk.store.unsynced();
    const std::size_t kept = chance_.one_in(2) ? unsynced : below(unsynced + 1);
    trace_.say(now(), "node {} dies; {} of {} unsynced writes are left", place, kept, unsynced);
    disk.store.lose_power(kept);
    if (chance_.one_in(2)) {
      disk.markers.lose_power();
    }
    for (std::size_t number = 0; number < clients_.size(); ++number) {
      if (at_[number] == place) {
        clients_[number].process_ended();
      }
      clients_[number].node_ended(brokers_.node(place));
    }
    ledger_.process_ended();
    brokers_.end(place);
  }
  // Moves some clients to another node before this node knows that it is cut off.
  void leave_behind(std::size_t place) {
    for (std::size_t number = 0; number < clients_.size(); ++number) {
      if (at_[number] == place && clients_[number].online() && chance_.one_in(2)) {
        connect(number, place);
      }
    }
  }
  void come_back() {
    for (std::size_t place = 0; place < places_; ++place) {
      if (!brokers_.runs(place)) {
        start(place);
      }
    }
    if (away_) {
      trace_.say(now(), "node {} is back", *away_);
      network_.cut_off(*away_, false);
      network_.freeze(*away_, false);
      network_.mend();
      network_.set_faults(faults_);
    }
    away_.reset();
  }

  // --- steps -----------------------------------------------------------------------------------

  void step() {
    if (lasts_until_ && now() >= *lasts_until_) {
      lasts_until_.reset();
      return chance_.one_in(2) ? go_away() : come_back();
    }
    if (!lasts_until_ && chance_.one_in(goes_away_one_in_)) {
      return go_away();
    }
    if (!lasts_until_ && away_ && chance_.one_in(500)) {
      return come_back();
    }
    const std::size_t number = below(clients_.size());
    SimClient& client = clients_[number];
    switch (below(16)) {
      case 0:
        return chance_.one_in(8) || !client.connected() ? come_or_go(number) : void();
      case 1:
      case 2:
        for (std::uint64_t left = chance_.one_in(6) ? 8 : 1; left > 0; --left) {
          speak(client);
        }
        return;
      case 3:
        return chance_.one_in(4) ? ask(client) : void();
      case 4:
      case 5:
      case 6:
        client.exchange();
        return;
      case 7:
      case 8:
        return brokers_.pass(std::chrono::milliseconds(below(pass_milliseconds_max_)));
      default:
        return work(below(places_), below(6));
    }
  }

  void work(std::size_t first, std::uint64_t steps) {
    for (std::size_t more = 0; more < pace() * pace(); ++more) {
      const std::size_t place = (first + more) % places_;
      brokers_.work(place, steps);
      restart_if_it_exits(place);
    }
  }

  void come_or_go(std::size_t number) {
    SimClient& client = clients_[number];
    if (!client.connected() || (client.online() && chance_.one_in(4))) {
      return connect(number);
    }
    if (client.online() && chance_.one_in(3)) {
      client.disconnect(chance_.one_in(4));
      if (chance_.one_in(3)) {
        connect(number);  // The CONNECT at one node races with the DISCONNECT at another.
      }
      return;
    }
    client.cut();
  }

  // Connects the client to any running node except `but`.
  void connect(std::size_t number, std::size_t but = SIZE_MAX) {
    std::size_t place = below(places_);
    while (!brokers_.listens(place) || place == but) {
      place = below(places_);
    }
    at_[number] = place;
    FrontWorld& node = brokers_.node(place);
    trace_.say(now(), "{} goes to node {}", clients_[number].plan().name, place);
    clients_[number].connect(node, below(node.thread_count()));
  }

  void speak(SimClient& client) {
    if (!client.online()) {
      return;
    }
    node_sim::Message message{.topic = fmt::format("t/{}", below(3)), .qos = Qos(below(3))};
    if (has_group_ && chance_.one_in(4)) {
      client.publish({.topic = "share/1", .qos = message.qos}, 0);
      return;
    }
    if (chance_.one_in(4)) {
      if (lacks_places_ && message.qos == Qos::kExactlyOnce) {
        // At QoS 2, a client that misses a refusal resends the message after its later ones.
        message.qos = Qos::kAtLeastOnce;
      }
      message.topic = fmt::format("{}{}/{}", node_sim::kKeptTopics, client.plan().name,
                                  static_cast<int>(message.qos));
      message.removes = chance_.one_in(5);
    }
    client.publish(message, chance_.one_in(10) ? below(3'000) : 0);
  }

  void ask(SimClient& client) {
    static constexpr std::array kFilters{"t/0", "t/1", "t/+", "t/#", "kept/#", "will/#", "#"};
    if (!client.online()) {
      return;
    }
    if (has_rules_ && chance_.one_in(10)) {
      return change_rules(below(places_));
    }
    if (has_group_ && chance_.one_in(3)) {
      return client.join();
    }
    // The last filter is left out if there is a group: it would also match the group's messages.
    const std::string filter = kFilters.at(below(kFilters.size() - (has_group_ ? 1 : 0)));
    if (chance_.one_in(5)) {
      client.unsubscribe(filter);
    } else {
      client.subscribe(filter);
    }
  }

  // Changes the rules at this node so that a random client may not see the group's messages.
  void change_rules(std::size_t place) {
    const std::string& name = clients_[below(clients_.size())].plan().name;
    const bool has_others = chance_.one_in(2);
    trace_.say(now(), "at node {} {} may see {} of the group", place, name,
               has_others ? "little" : "nothing");
    ledger_.group().has_rules();
    brokers_.set_policy(place, node_sim::rules_against(name, has_others));
  }

  // --- the end ---------------------------------------------------------------------------------

  void heal() {
    trace_.say(now(), "all is well");
    for (std::size_t place = 0; place < places_; ++place) {
      brokers_.set_policy(place, access::Policy::allow_all());
    }
    bring_to_end();
    violate(brokers_.are_ready(places_) ? "" : "a node is not ready");
    if (!is_well()) {
      return;
    }
    // These messages expose any client whose session has survived only in part.
    for (SimClient& client : clients_) {
      for (const Qos qos : {Qos::kAtMostOnce, Qos::kAtLeastOnce, Qos::kExactlyOnce}) {
        client.publish({.topic = fmt::format("t/{}", below(3)), .qos = qos}, 0);
        ledger_.expect(ledger_.last());
      }
    }
    bring_to_end();
    look_at_retained();
    for (std::size_t place = 0; place < places_; ++place) {
      if (brokers_.node(place).metric("godwit_node_routes_differed_total") > 0) {
        violate("a node knew other routes of another one than that has");
      }
    }
  }

  // Connects a new client to each node, which asks for all retained messages.
  void look_at_retained() {
    const int quiet_rounds = layout_.has_only_founders() ? kQuietRounds : kQuietRounds / 3;
    for (std::size_t place = 0; place < places_ && is_well(); ++place) {
      SimClient& reader = clients_.emplace_back(ClientPlan{.name = fmt::format("reader-{}", place)},
                                                ledger_, trace_);
      at_.push_back(place);
      reader.connect(brokers_.node(place), 0);
      bring_to_end(quiet_rounds);
      reader.subscribe("kept/#");
      bring_to_end(quiet_rounds);
      if (is_well()) {  // Otherwise the reader may have no session.
        violate(reader.judge());
      }
    }
  }

  // Connects all clients and runs until all pending exchanges have finished.
  void bring_to_end(int quiet_rounds = kQuietRounds) {
    int quiet = 0;
    for (int round = 0; round < kHealingRoundsMax && is_well(); ++round) {
      bool is_busy = false;
      for (std::size_t number = 0; number < clients_.size(); ++number) {
        SimClient& client = clients_[number];
        if (!client.connected()) {
          connect(number);
        }
        is_busy = client.exchange() || !client.online() || !client.idle() || is_busy;
      }
      for (std::size_t place = 0; place < places_; ++place) {
        restart_if_it_exits(place);
        is_busy = is_busy || !brokers_.rests(place);
      }
      brokers_.round();
      quiet = is_busy ? 0 : quiet + 1;
      if (quiet > quiet_rounds) {
        for (SimClient& client : clients_) {
          client.broker_is_quiet();
        }
        return;
      }
    }
    for (const SimClient& client : clients_) {
      if (!client.online() || !client.idle()) {
        violate(client.plan().name + (client.online() ? " waits for answers" : " is not let in"));
      }
    }
    violate("it never ends");
  }

  sim::Chance chance_;
  const bool lacks_places_;  // The limit on retained messages is below the number of topics.
  const bool loses_disk_;
  sim::Trace trace_;
  node_sim::Ledger ledger_;
  std::deque<SimClient> clients_;
  std::vector<std::size_t> at_;  // The node that each client has connected to.
  shard_server::NetworkFaults faults_;
  std::uint64_t goes_away_one_in_ = 1;
  bool has_group_ = false;
  bool has_rules_ = false;
  std::uint64_t pass_milliseconds_max_ = 1;
  Layout layout_;
  Brokers brokers_;
  shard_server::ServerNetwork& network_ = brokers_.network();
  const std::size_t places_ = layout_.places();
  std::optional<Instant> lasts_until_;  // No other fault comes before that.
  std::optional<std::size_t> away_;
  testkit::SeedOutcome outcome_;
};

}  // namespace

testkit::SeedOutcome run_world(std::uint64_t seed, bool readable) {
  try {
    return World(seed, readable).run();
  } catch (const std::exception& error) {  // Thrown by the testkit.
    return {.violation = error.what()};
  }
}

}  // namespace godwit::cluster_sim
