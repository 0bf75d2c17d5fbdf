#include "tests/sim/cluster/play/world.h"

#include <algorithm>

#include "tests/sim/cluster/features/grants.h"
#include "tests/sim/cluster/invariants/rest.h"
#include "tests/sim/cluster/judge/judge.h"
#include "tests/sim/cluster/play/liveness.h"

namespace godwit::cluster_sim {

namespace {

class World {
 public:
  World(const Script& script, bool readable) : script_(script), stage_(script, readable) {}

  Outcome run() {
    try {
      open();
      play_lines();
      stage_.demand("never-rests",
                    [&] { return stage_.faults.has_passing() ? "a fault lasts too long" : ""; });
      if (stage_.faults.has_any() && stage_.members.newest() != nullptr) {
        check_liveness(stage_);
      }
      heal();
      ask_judge();
      look_at_disks();
    } catch (const Violation& violation) {
      stage_.say_members();
      stage_.outcome.find(violation.kind, violation.what());
    } catch (const std::runtime_error& error) {
      stage_.outcome.find("node-fails", error.what());
    }
    auto& counts = stage_.outcome.counts;
    counts["acknowledged"] =
        history_.messages.size() -
        static_cast<std::size_t>(std::ranges::count(history_.messages, kNever, &Message::taken));
    counts["faults"] += stage_.faults.count();
    counts["seconds"] = static_cast<std::size_t>((history_.now - kBegin) / std::chrono::seconds(1));
    counts["trace"] = stage_.trace.hash();
    return stage_.outcome;
  }

 private:
  void open() {
    stage_.tick();
    if (history_.plan.line.has("unfounded")) {
      return;
    }
    stage_.demand("never-rests", [&] {
      return stage_.brokers.at(0).is_ready() && stage_.staff.reach_level()
                 ? ""
                 : "the cluster does not reach its level";
    });
    if (history_.plan.line.has("spread")) {
      stage_.staff.act({0, "spread"}, stage_.brokers.at(0));
    }
    stage_.rest();
    stage_.pass(std::chrono::milliseconds(100));
    // The start excuses nothing.
    std::ranges::for_each(history_.troubles, [](Trouble& one) {
      one.places = one.period.until == kNever ? one.places : 0;
    });
  }

  // The time of the script stands still while a line waits.
  void play_lines() {
    Instant begin = history_.now;
    for (const Line& line : script_) {
      while (history_.now < begin + std::chrono::milliseconds(line.at)) {
        stage_.tick();
      }
      const Instant before = history_.now;
      if (stage_.trace.readable()) {
        const bool names_client = line.verb == "client";
        stage_.trace.say(
            before, "> {}{}", text_of(line),
            names_client ? fmt::format(" (shard {})", history_.shard_of(line.word(0))) : "");
      }
      act(line);
      begin += history_.now - before;
    }
  }

  void act(const Line& line) {
    if (line.verb == "plan" || stage_.fleet.act(line)) {
      return;
    }
    if (Faults::knows(line.verb)) {
      const std::vector<Machine*> targets = targets_of(line);
      same_ = targets.empty() || line.verb != "kill" ? same_ : targets.front()->place;
      stage_.faults.begin(line, targets);
    } else if (line.verb == "await") {
      stage_.await(line.time("most", 10'000),
                   [&] { return has_happened(line.word(0)) ? "" : "not yet"; });
    } else if (line.verb == "rest") {
      rest(line);
    } else if (line.verb == "heal") {
      stage_.faults.end_due(true);
    } else if (line.verb == "backup") {
      stage_.fleet.back_up(machine_of(line.word(0)), line.word(1));
    } else if (line.verb == "rules") {
      history_.troubles.push_back({Trouble::kRules,
                                   {history_.stamp()},
                                   bit(machine_of(line.word(0)).place),
                                   bit(history_.shard_of(line.word(1)))});
      set_rules(machine_of(line.word(0)), fmt::format("deny client {} subscribe share/{}\n",
                                                      line.word(1), line.has("some") ? "1" : "#"));
    } else {
      operate(line);
    }
  }

  void operate(const Line& line) {
    // An old copy that goes unnoticed is safe only between two rests.
    const bool needs_rest = line.verb == "roll-back" && !line.has("noticed");
    if (needs_rest) {
      stage_.faults.end_due(true);
      stage_.rest();
      stage_.await(std::chrono::seconds(2), [&] { return look_at_logs(stage_.brokers); });
    }
    const bool names_no_node = line.words.empty() || line.verb == "copies";
    for (Machine* machine : names_no_node ? std::vector{&stage_.brokers.at(0)} : targets_of(line)) {
      if (stage_.staff.act(line, *machine)) {
        ++stage_.outcome.counts["operator: " + line.verb];
        newcomer_ = line.verb == "join" ? machine->place : newcomer_;
      }
    }
    if (needs_rest) {
      stage_.rest();
    }
  }

  bool has_happened(const std::string& what) {
    if (what == "founder") {
      return stage_.brokers.at(0).takes_part();
    }
    const SimClient* client = stage_.fleet.find(what);
    return client != nullptr ? client->is_served() : stage_.fleet.look_at_waits().empty();
  }

  // The line may bound the replicas that were made so far, and the Raft partners of a node at rest.
  void rest(const Line& line) {
    stage_.rest();
    if (const std::size_t made = stage_.members.shard_replicas_made();
        made > line.number("made", SIZE_MAX)) {
      stage_.outcome.find("moves-too-much", fmt::format("{} replicas were made", made));
    }
    for (int second = 0; second < 2 && line.has("partners"); ++second) {
      stage_.pass(std::chrono::seconds(1));
      for (const Machine& one : stage_.brokers) {
        // The first second has the end of the moves.
        if (stage_.brokers.network().take_raft_partners(one.place).size() >
                line.number("partners") &&
            second > 0) {
          stage_.outcome.find("too-many-partners", fmt::format("node {} has them", one.place));
        }
      }
    }
  }

  static void set_rules(Machine& machine, const std::string& rules) {
    machine.policy = sim_policy(rules);
    if (machine.runs()) {
      machine.node->set_policy(*machine.policy);
    }
  }

  // A role that nobody has now means the first node.
  Machine& machine_of(std::string_view word) {
    const std::string_view name = word.substr(word.find(':') + 1);
    std::size_t place = 0;
    if (word.starts_with("at:")) {
      const SimClient* client = stage_.fleet.find(name);
      place =
          client == nullptr || client->connection() == nullptr ? 0 : client->connection()->place;
    } else if (word.starts_with("leader:")) {
      const Machine* leader = stage_.brokers.leader_for(name);
      place = leader == nullptr ? 0 : leader->place;
    } else if (word == "free") {
      const auto found = std::ranges::find(stage_.brokers, false, &Machine::is_wanted);
      place = found == stage_.brokers.end() ? 0 : found->place;
    } else if (word == "same") {
      place = same_;
    } else {
      place = word == "new" ? newcomer_ : parse_number(word);
    }
    return stage_.brokers.at(place % history_.plan.places());
  }

  std::vector<Machine*> targets_of(const Line& line) {
    std::vector<Machine*> targets;
    for (const std::string& word : line.words) {
      if (word == "all") {
        std::ranges::for_each(stage_.brokers, [&](Machine& one) { targets.push_back(&one); });
      } else {
        targets.push_back(&machine_of(word));
      }
    }
    return targets;
  }

  // --- the end ---------------------------------------------------------------------------------

  std::string look_at_work() {
    std::string wrong = stage_.fleet.look_at_waits();
    for (const SimClient& client : stage_.fleet.clients()) {
      if (wrong.empty() && client.online()) {
        const bool is_quiet = history_.now > client.active_at() + 10 * history_.plan.tick;
        wrong = is_quiet ? look_at_queue(stage_.brokers, history_, client.name())
                         : client.name() + " gets no rest";
      }
    }
    return wrong.empty() ? look_at_waits(stage_.brokers) : wrong;
  }

  void finish_work() {
    stage_.demand("never-ends", [&] { return look_at_work(); });
  }

  void heal() {
    stage_.trace.say(history_.now, "all faults end");
    stage_.faults.end_due(true);
    if (history_.has(Trouble::kRules, {kBegin})) {
      std::ranges::for_each(stage_.brokers, [](Machine& one) { set_rules(one, ""); });
    }
    stage_.fleet.gather(kAll);
    stage_.rest();
    // A client that cannot be told of a refusal tries until the operator makes room.
    const auto is_closed_again = [since = history_.now +
                                          std::chrono::seconds(1)](const Connection& one) {
      return one.is_closed_by_broker && one.ended > since;
    };
    stage_.demand("never-ends", [&] {
      if (std::ranges::count_if(history_.connections, is_closed_again) > 1) {
        stage_.brokers.lift_limits();
      }
      return history_.has(Trouble::kFault | Trouble::kFullDisk, {history_.now - kSettling})
                 ? "a node is away"
                 : look_at_work();
    });
    stage_.rest();
    history_.rested = history_.stamp();
    // These messages expose any session or route that has survived only in part.
    for (SimClient& client : stage_.fleet.clients()) {
      for (std::size_t qos = 0; qos < 3 && !client.line().has("once"); ++qos) {
        client.order(
            Line{0, "publish", {"", fmt::format("t/{}", client.chance.below(3))}}.with("qos", qos));
      }
    }
    finish_work();
    history_.healed = history_.stamp();
    for (Machine& machine : stage_.brokers) {
      if (machine.runs()) {
        stage_.fleet.add_visitor(fmt::format("last-{}", machine.place), machine)
            .order(Line{0, "subscribe", {"", "#"}}.with("qos"));
      }
    }
    finish_work();
  }

  // Not every wait inside a node can be seen. So a verdict against it stands only after some time.
  void ask_judge() {
    for (const int seconds : {1, 10, 0}) {
      history_.dropped = stage_.brokers.dropped();
      Outcome verdict = stage_.outcome;
      stage_.fleet.close_books(verdict);
      judge(history_, verdict);
      if (verdict.findings == stage_.outcome.findings || seconds == 0) {
        stage_.outcome = verdict;
        return;
      }
      stage_.pass(std::chrono::seconds(seconds));
    }
  }

  void look_at_disks() {
    stage_.outcome.find("stores-differ", stage_.await(std::chrono::seconds(30), [&] {
      return look_at_stores(stage_.brokers, history_);
    }));
    // Whatever was damaged is gone, so a start must not find any of it.
    for (Machine& machine : stage_.brokers) {
      if (std::exchange(machine.disk.may_be_damaged, false)) {
        stage_.brokers.kill(machine);
      }
    }
    stage_.tick();
  }

  // Within this time, nodes that reach each other have exchanged their routes and their status.
  static constexpr Duration kSettling = std::chrono::milliseconds(1'500);

  const Script& script_;
  Stage stage_;
  History& history_ = stage_.history;
  std::size_t newcomer_ = 0;
  std::size_t same_ = 0;  // The place of the last kill.
};

}  // namespace

Outcome play(const Script& script, bool readable) { return World(script, readable).run(); }

}  // namespace godwit::cluster_sim
