#include "tests/sim/cluster/nodes/brokers.h"

#include <stdexcept>

#include "tests/sim/cluster/features/grants.h"
#include "tests/sim/cluster/nodes/settings.h"

namespace godwit::cluster_sim {

namespace {

constexpr Duration kStopMax = std::chrono::seconds(10);
constexpr Duration kLookInterval = std::chrono::milliseconds(100);
constexpr std::size_t kStepsMax = 100'000;

void add_dropped(const Machine& machine, std::map<std::string, std::size_t>& sums) {
  for (const char* reason : {"queue_full", "expired", "session_ended", "qos0_not_queued"}) {
    sums[reason] +=
        static_cast<std::size_t>(machine.node->metric("godwit_messages_dropped_total", reason));
  }
}

void pass_time(Machine& machine, Duration time) {
  machine.clock += time;
  if (machine.runs()) {
    machine.node->pass_time(time);
    machine.kit().be_at(machine.clock);
  }
}

}  // namespace

Brokers::Brokers(const Script& script, History& history, const sim::Trace& trace,
                 Observer& observer)
    : history_(history),
      trace_(trace),
      observer_(observer),
      limits_(limits_of(plan_)),
      options_(front_options_of(plan_, script)),
      network_(
          plan_.seed,
          [this](std::size_t place) {
            const Machine& one = all_[place];
            return one.runs() && one.disk.is_clustered() ? &one.server() : nullptr;
          },
          plan_.places()) {
  if (plan_.line.has("rolls_back")) {
    network_.roll_back_in_turns(plan_.line.number("rolls_back") - 1);
  }
  const auto policy = sim_policy("");
  for (std::size_t place = 0; place < plan_.places(); ++place) {
    Machine& machine = all_.emplace_back(place, plan_.seed);
    machine.disk = first_disk_of(plan_, place);
    machine.policy = policy;

    machine.lives =
        static_cast<std::uint8_t>(machine.chance.below(128));  // It seeds the elections.
    machine.is_wanted = place < plan_.nodes || machine.disk.is_edge;
    // The monotonic clocks have nothing in common.
    const Duration ahead = machine.chance.between(Duration(), Duration(std::chrono::hours(1)));
    machine.clock = kBegin + ahead;
    machine.disk.wall_ahead = machine.chance.between(Duration(), plan_.line.time("skew")) - ahead;
  }
}

// --- time ----------------------------------------------------------------------------------------

void Brokers::tick() {
  history_.now += plan_.tick;
  for (Machine& machine : all_) {
    // Leases allow for a tenth, so a drifting clock is 4 % fast or slow.
    const Duration drift = machine.drifts > 0 ? plan_.tick / 25 : Duration();
    const Duration time = plan_.tick + ((machine.place + plan_.seed) % 2 == 0 ? drift : -drift);
    history_.drifted += drift;
    pass_time(machine, time);
    if (!machine.runs() && machine.is_wanted && machine.down == 0) {
      start(machine);
    }
  }
  network_.deliver(history_.now);
  const bool looks = history_.now >= next_look_;
  next_look_ += looks ? kLookInterval : Duration();
  for (Machine& machine : all_) {
    if (looks) {
      note_troubles(machine);
    }
    if (machine.moves() && network_.take_news(machine.place)) {
      machine.node->shards().wake();
    }
    if (machine.moves()) {
      work(machine);
    }
    if (machine.moves() && exits(machine)) {
      end(machine, true);
    }
  }
}

// Now and then the threads get only a few steps, so that faults and input find work half done.
void Brokers::work(Machine& machine) {
  if (machine.stalls == 0 && std::exchange(machine.has_stalled_thread, false)) {
    machine.node->go_on(machine.node->thread_count() - 1);
    machine.node->shards().wake();
  }
  const std::size_t most = machine.chance.one_in(machine.disk.is_clustered() ? 8 : 2)
                               ? machine.chance.below(6)
                               : kStepsMax;
  std::size_t steps = 0;
  while (machine.runs() && steps < most && (machine.node->step() || commit(machine))) {
    ++steps;
  }
  if (steps == kStepsMax) {
    throw std::runtime_error(fmt::format("node {} keeps itself busy", machine.place));
  }
  if (steps == most) {
    history_.short_ticks.push_back({history_.now, machine.place});
  }
  if (steps == 0 || !machine.runs()) {
    return;
  }
  if (machine.disk.is_clustered()) {
    network_.take_from(machine.place, machine.kit().take_to_peers(), history_.now);
  }
  if (const std::int64_t count = machine.refusals.now();
      std::exchange(machine.refusals_seen, count) != count) {
    history_.troubles.push_back(
        {Trouble::kRefusal, {history_.now, history_.stamp()}, bit(machine.place)});
  }
  observer_.worked(machine);
}

bool Brokers::commit(Machine& machine) {
  if (!machine.kit().gathers()) {
    return false;
  }
  if (machine.synced_at == kNever) {
    machine.synced_at = history_.now + machine.chance.between(Duration(), plan_.line.time("sync"));
    machine.synced_at += Duration(machine.chance.one_in(3) ? 1 : 0);
  }
  if (!machine.disk.is_edge && (machine.hangs > 0 || history_.now < machine.synced_at)) {
    return false;
  }
  machine.synced_at = kNever;
  if (machine.kit().creation() != nullptr && !machine.disk.is_edge) {
    observer_.writes_record(machine);
  }
  if (machine.runs()) {
    machine.kit().cycle();
  }
  return true;
}

void Brokers::look_at_space(Machine& machine) {
  const bool is_member = machine.runs() && machine.disk.is_clustered();
  if (is_member) {
    machine.server().set_load({.lacks_space = machine.full > 0});
  }
  machine.space_is_low =
      machine.full > 0 ||
      (is_member && machine.server().peers().gossip().is_all_full(machine.clock));
}

void Brokers::note_troubles(Machine& machine) {
  look_at_space(machine);
  if (machine.absence != nullptr &&
      (machine.is_ready() || (!machine.is_wanted && !machine.runs()))) {
    std::exchange(machine.absence, nullptr)->period.until = history_.stamp();
  }
  Bits shards = 0;
  for (std::uint16_t shard = 0; shard < plan_.shards && machine.runs(); ++shard) {
    Machine* leader = leader_of(shard_server::group_of(ShardId(shard)));
    const bool is_led = leader != nullptr && leader->hangs + machine.hangs + noise == 0 &&
                        !is_kept_from_beginning(*leader, ShardId(shard)) &&
                        (leader == &machine || network_.is_clear(leader->place, machine.place));
    shards |= is_led ? 0 : bit(shard);
  }
  Trouble*& last = machine.without_leaders;
  if (last != nullptr && last->shards != shards) {
    std::exchange(last, nullptr)->period.until = history_.now;
  }
  if (last == nullptr && shards != 0) {
    last = &history_.troubles.emplace_back(
        Trouble{Trouble::kNoLeader, {history_.now - kLookInterval}, bit(machine.place), shards});
  }
}

// A follower that votes for a leader may need a snapshot before it can take the first entry.
bool Brokers::is_kept_from_beginning(Machine& leader, ShardId shard) const {
  const auto is_out_of_reach = [&](const Machine& other) {
    return &other != &leader && !network_.is_clear(leader.place, other.place);
  };
  const raft::Raft& core = leader.shards().core(shard);
  return core.log().term_at(core.commit()).value_or(core.term()) != core.term() &&
         std::ranges::any_of(all_, is_out_of_reach);
}

Machine* Brokers::leader_of(raft::GroupId group) {
  Machine* leader = nullptr;
  raft::Term term;
  for (Machine& machine : all_) {
    const raft::Raft* core = machine.runs() ? machine.shards().driver().find(group) : nullptr;
    if (core != nullptr && core->leader() != nullptr && core->term() > term) {
      leader = &machine;
      term = core->term();
    }
  }
  return leader;
}

// --- processes -----------------------------------------------------------------------------------

void Brokers::start(Machine& machine) {
  // A real process draws a unique id. Here it consists of these two numbers, and a converted store
  // takes the node number of another machine.
  for (const std::uint8_t last = machine.lives;
       !process_ids_.emplace(machine.disk.node, ++machine.lives).second;) {
    if (machine.lives == last) {
      throw std::runtime_error("a node has started more often than the simulator can count");
    }
  }
  const testkit::WorldProcess process{machine.disk, machine.lives, machine.clock, limits_,
                                      driver_options_of(plan_, machine.disk.is_clustered())};
  testkit::WorldOptions options = options_;
  options.seed = machine.chance.next_u64();
  // Each start may have other threads and another limit.
  options.thread_count =
      static_cast<std::uint16_t>(1 + machine.chance.below(plan_.line.number("threads", 1)));
  if (retained_max_ > 0) {
    options.retained.messages_max = machine.chance.below(retained_max_ + 1);
  }
  if (plan_.line.has("parts") || plan_.line.has("refuses")) {
    const std::size_t most = plan_.line.number("parts", 1);
    const std::size_t parts =
        plan_.line.has("mixed") ? 1 + (machine.place + machine.lives) % most : most;
    options.group_rules = {
        {"$share/*", static_cast<std::uint8_t>(parts),
         plan_.line.has("refuses") ? records::WhenFull::kRefuse : records::WhenFull::kUnsaid}};
  }
  options.space_is_low = &machine.space_is_low;
  options.policy = machine.policy;
  options.process = &process;
  note_absence(machine);
  const bool has_lost_writes = machine.disk.has_lost_writes;
  try {
    machine.node = std::make_unique<testkit::FrontWorld>(options);
  } catch (const testkit::DiskRefused&) {
    trace_.say(history_.now, "node {} refuses disk {}", machine.place, machine.disk.serial);
    machine.is_wanted = false;
    return;
  }
  trace_.say(history_.now, "node {} starts with disk {} and {} threads", machine.place,
             machine.disk.serial, options.thread_count);
  if (has_lost_writes && machine.shards().core(ShardId()).term() > raft::Term()) {
    throw std::runtime_error("a replica takes part although its store has lost writes");
  }
  machine.removed_as.reset();
  history_.was_alone = history_.was_alone || !machine.disk.is_clustered();
  // A node alone goes through its whole start at once. That time passes for everybody.
  const Duration start_time = machine.node->now() - machine.clock;
  history_.now += start_time;
  for (Machine& other : all_) {
    if (&other != &machine && start_time > Duration()) {
      pass_time(other, start_time);
    }
  }
  machine.clock += start_time;
  use_grants(*machine.node);
  machine.node->shards().leave_commits_to_caller();
  machine.node->shards().wake();
  machine.refusals = machine.node->reading("godwit_publish_refused_total");
  machine.refusals_seen = 0;
  look_at_space(machine);
  observer_.started(machine);
}

void Brokers::note_absence(Machine& machine) {
  if (machine.absence == nullptr) {
    machine.absence = &history_.troubles.emplace_back(
        Trouble{Trouble::kEnd, {history_.stamp()}, bit(machine.place)});
  }
}

void Brokers::stop(Machine& machine) {
  if (!machine.listens() || !machine.moves()) {
    return;
  }
  trace_.say(history_.now, "node {} stops", machine.place);
  note_absence(machine);
  machine.stops_since = history_.now;
  if (machine.disk.is_clustered()) {
    machine.server().leave();
  }
  machine.node->stop();
  machine.node->shards().wake();
}

bool Brokers::exits(Machine& machine) {
  const bool is_clustered = machine.disk.is_clustered();
  if (is_clustered && machine.record().is_replaced()) {
    machine.is_wanted = machine.disk.is_edge;
    machine.removed_as = machine.record().node;
    return true;
  }
  if (is_clustered && machine.server().members().has_retired()) {
    machine.is_wanted = false;
    machine.removed_as = machine.record().node;
    stop(machine);
  }
  if (!machine.stops_since || history_.now >= *machine.stops_since + kStopMax) {
    return machine.stops_since.has_value();
  }
  machine.node->settle();  // The fronts have posted all their mail then.
  machine.node->shards().wake();
  for (std::size_t thread = 0; thread < machine.node->thread_count(); ++thread) {
    if (!machine.node->front(thread).is_settled()) {
      return false;
    }
  }
  if (machine.node->connection_count() > 0 ||
      !(is_clustered ? machine.kit().may_end() : machine.server().is_idle())) {
    return false;
  }
  if (!is_clustered) {
    machine.node->finish();
  }
  return true;
}

void Brokers::kill(Machine& machine) {
  if (!machine.runs()) {
    return;
  }
  end(machine, false);
  if (machine.chance.one_in(2)) {
    trace_.say(history_.now, "node {} has lost its power", machine.place);
    machine.disk.store.lose_power(machine.chance.below(machine.disk.store.unsynced() + 1));
    machine.disk.markers.lose_power();
  }
}

void Brokers::end(Machine& machine, bool is_orderly) {
  trace_.say(history_.now, "node {} {}", machine.place, is_orderly ? "exits" : "is killed");
  note_absence(machine);
  observer_.ends(machine, is_orderly);
  add_dropped(machine, dropped_);
  machine.node.reset();
  if (!is_orderly || !machine.stops_since || history_.now >= *machine.stops_since + kStopMax) {
    history_.troubles.push_back(
        {Trouble::kCrash, {history_.now, history_.stamp()}, bit(machine.place)});
  }
  machine.stops_since.reset();
  machine.has_stalled_thread = false;
  machine.synced_at = kNever;
  network_.ended(machine.place);
}

shard_server::Disk Brokers::take_disk(Machine& machine) {
  kill(machine);
  shard_server::Disk empty = first_disk_of(plan_, machine.place);
  empty.members = {NodeId(1), NodeId(2), NodeId(3)};
  empty.serial = ++last_serial_;
  empty.known_level = machine.disk.known_level;
  empty.wall_ahead = machine.disk.wall_ahead;
  machine.is_wanted = true;
  return std::exchange(machine.disk, std::move(empty));
}

void Brokers::lift_limits() {
  if ((std::exchange(retained_max_, 0) > 0 || plan_.line.has("narrow")) &&
      history_.limits_lifted == kNever) {
    history_.limits_lifted = history_.stamp();
    limits_.waiting_bytes_max = limits_.outbox_bytes_max =
        shard_server::ServerLimits().waiting_bytes_max;
    std::ranges::for_each(all_, [&](Machine& machine) { kill(machine); });
  }
}

std::map<std::string, std::size_t> Brokers::dropped() const {
  std::map<std::string, std::size_t> sums = dropped_;
  for (const Machine& machine : all_) {
    if (machine.runs()) {
      add_dropped(machine, sums);
    }
  }
  return sums;
}

}  // namespace godwit::cluster_sim
