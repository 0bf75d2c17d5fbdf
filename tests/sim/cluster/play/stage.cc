#include "tests/sim/cluster/play/stage.h"

#include <algorithm>

#include "tests/sim/cluster/invariants/rest.h"
#include "tests/testkit/describe_member.h"

namespace godwit::cluster_sim {

namespace {

void hold(const Machine& machine, const std::string& violation) {
  if (!violation.empty()) {
    throw Violation("broken-invariant", fmt::format("node {}: {}", machine.place, violation));
  }
}

}  // namespace

void Stage::tick() {
  faults.end_due();
  brokers.tick();
  fleet.tick();
  if ((history.now - kBegin) % std::chrono::milliseconds(200) < history.plan.tick) {
    staff.insist();
  }
  if (const std::string problem =
          brokers.network().problem() + processes_.look_at_service(is_planned);
      !problem.empty()) {
    throw Violation("broken-invariant", problem);
  }
  const auto note = [&](Instant& since, membership::Feature feature) {
    if (since == kNever && std::ranges::all_of(brokers, [&](const Machine& one) {
          return !one.is_wanted || (one.is_ready() && one.disk.is_clustered() &&
                                    one.shards().identity().has(feature));
        })) {
      since = history.now + 3 * history.plan.tick;
    }
  };
  note(history.ordered_since, membership::Feature::kLargePayloads);
  note(history.level_4_since, membership::Feature::kCutoffs);
  if (const auto* state = members.newest();
      state != nullptr && std::exchange(version_, state->version) != state->version) {
    history.members_changed.push_back(history.now);
    history.has_former_node |= state->last_node.value() > state->nodes.size();
  }
  if (trace.readable()) {
    say_leaders();
  }
}

void Stage::say_members() {
  for (const Machine& machine : brokers) {
    if (machine.runs() && machine.disk.is_clustered()) {
      trace.say(history.now, "node {} {}", machine.place, describe_member(machine.server()));
    }
  }
}

void Stage::say_leaders() {
  const membership::State* state = members.newest();
  std::string text =
      state == nullptr ? "" : fmt::format("state {} at level {}; ", state->version, state->level());
  text += "the leaders of the members and the shards:";
  for (std::uint32_t group = 0; group <= history.plan.shards; ++group) {
    const Machine* leader = brokers.leader_of(raft::GroupId(group));
    text += leader == nullptr ? " -" : fmt::format(" {}", leader->place);
  }
  text += "; ready:";
  for (const Machine& machine : brokers) {
    text += machine.is_ready() ? fmt::format(" {}", machine.place) : "";
  }
  if (std::exchange(said_, text) != text) {
    trace.say(history.now, "{}", text);
  }
}

std::string Stage::await(Duration most, const Look& look) {
  const Instant end = history.now + most;
  const Duration interval = std::min<Duration>(most / 20, std::chrono::milliseconds(100));
  std::string wrong = look();
  for (; !wrong.empty() && history.now < end; wrong = look()) {
    for (const Instant next = history.now + interval; history.now < next;) {
      tick();
    }
  }
  return wrong;
}

void Stage::demand(const char* kind, const Look& look) {
  const std::string wrong = await(std::chrono::minutes(2), look);
  if (!wrong.empty()) {
    throw Violation(kind, wrong);
  }
}

void Stage::rest() {
  // Only a cluster with a node to spare comes to rest without it.
  const auto down = std::ranges::count_if(brokers, [](const Machine& one) { return one.down > 0; });
  if (!faults.has_passing() && down > 0 &&
      (down > 1 || members.newest() == nullptr ||
       members.newest()->nodes.size() <= members.newest()->copies)) {
    faults.end_due(true);
    is_planned = false;
  }
  int looks = 0;
  demand("never-rests", [&] {
    staff.mend(++looks % 30 == 0);
    return staff.insist() || faults.has_passing() ? "a request of the operator is not carried out"
                                                  : look_at_placement(brokers, members);
  });
  is_planned = history.plan.line.has("planned");
}

void Stage::started(Machine& machine) {
  // A node that was killed may return with a higher term, which costs an election.
  is_planned = is_planned && killed_.erase(machine.place) == 0;
  hold(machine, processes_.look_at_start(machine));
  worked(machine);
}

void Stage::worked(Machine& machine) {
  if (machine.takes_part()) {
    hold(machine, members.look(machine, history.now));
  }
  hold(machine, processes_.look(machine));
}

void Stage::writes_record(Machine& machine) {
  worked(machine);  // A strike may leave the write half done, which is not judged.
  hold(machine, members.look_at_drops(machine));
  faults.before_record(machine);
}

void Stage::ends(Machine& machine, bool is_orderly) {
  is_planned = is_planned && (is_orderly || members.member_at(machine.place) == nullptr) &&
               machine.disk.is_clustered();
  if (is_planned) {
    hold(machine, processes_.look_at_planned_exit(machine));
  }
  if (!is_orderly) {
    killed_.insert(machine.place);
  }
  fleet.node_ends(machine);
}

}  // namespace godwit::cluster_sim
