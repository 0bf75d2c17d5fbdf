#include "tests/sim/cluster/play/operator.h"

#include <algorithm>
#include <stdexcept>

#include "broker/shard_server/members/store_conversion.h"
#include "cluster/membership/spread/copies.h"
#include "cluster/replica/disk/rows.h"
#include "tests/sim/cluster/invariants/rest.h"

namespace godwit::cluster_sim {

bool Operator::act(const Line& line, Machine& machine) {
  static const std::map<std::string_view, bool (Operator::*)(const Line&, Machine&)> kVerbs{
      {"join", &Operator::join},           {"remove", &Operator::remove},
      {"spread", &Operator::spread},       {"raise", &Operator::raise},
      {"upgrade", &Operator::upgrade},     {"convert", &Operator::convert},
      {"mount", &Operator::mount},         {"wipe", &Operator::wipe},
      {"damage", &Operator::damage},       {"copy", &Operator::copy},
      {"roll-back", &Operator::roll_back}, {"copies", &Operator::copies}};
  const auto verb = kVerbs.find(line.verb);
  if (verb == kVerbs.end()) {
    throw std::invalid_argument("this verb is unknown: " + line.verb);
  }
  return !machine.disk.is_edge && (this->*verb->second)(line, machine);
}

// --- members -------------------------------------------------------------------------------------

Machine* Operator::anyone_to_ask() {
  for (std::size_t left = history_.plan.room; left > 0; --left) {
    if (Machine& one = brokers_.at(++asked_ % history_.plan.room);
        one.takes_part() && one.moves()) {
      one.node->shards().wake();
      return &one;
    }
  }
  return nullptr;
}

// Three seeds with empty directories found a second cluster (docs/internals/membership.md).
bool Operator::join(const Line& /*line*/, Machine& machine) {
  const bool has_seed = std::any_of(brokers_.begin(), brokers_.end(), [&](const Machine& seed) {
    const membership::Node* member = members_.member_at(seed.place);
    return seed.place < membership::kSeeds && member != nullptr && !member->is_retiring &&
           seed.takes_part();
  });
  if (!has_seed || machine.runs() || members_.member_at(machine.place) != nullptr) {
    return false;
  }
  brokers_.take_disk(machine);
  return true;
}

// The leader has to refuse what the node that is asked has not checked.
bool Operator::remove(const Line& line, Machine& machine) {
  const membership::Node* member = members_.member_at(machine.place);
  Machine* asked = anyone_to_ask();
  if (member == nullptr || asked == nullptr) {
    return false;
  }
  if (line.has("to_one")) {
    members_.allow_fewer_than_three();
  }
  removals_.push_back({machine.place,
                       {member->id, line.has("to_one")},
                       history_.now + membership::Membership::kRemovalPatience});
  asked->server().members().ask_for(removals_.back().request);
  return true;
}

bool Operator::spread(const Line& /*line*/, Machine& /*machine*/) {
  wanted_copies_ = wanted_copies_.value_or(membership::kVoters);
  return true;
}

// The first request is not checked, so the leader has to refuse what is impossible.
bool Operator::copies(const Line& line, Machine& /*machine*/) {
  Machine* asked = wanted_copies_ ? nullptr : anyone_to_ask();
  if (asked != nullptr) {
    wanted_copies_ = line.word(0) == "5" ? membership::kMostVoters : membership::kVoters;
    ask_for_copies(*asked);
  }
  return asked != nullptr;
}

void Operator::ask_for_copies(Machine& asked) {
  asked.server().members().ask_for_copies(wanted_copies_.value());
  copies_until_ = history_.now + membership::Membership::kRemovalPatience + std::chrono::seconds(1);
}

void Operator::insist_on_copies() {
  const membership::State* state = members_.newest();
  if (state != nullptr && state->is_spread() && wanted_copies_ == state->copies) {
    wanted_copies_.reset();
  }
  Machine* asked = wanted_copies_ ? anyone_to_ask() : nullptr;
  if (asked == nullptr) {
    return;
  }
  if (wanted_copies_ == membership::kVoters ||
      !membership::hindrance_of_five(*asked->record().state,
                                     asked->server().members().membership().peers())) {
    ask_for_copies(*asked);
  } else if (history_.now > copies_until_ && !faults_.has_passing()) {
    wanted_copies_.reset();
  }
}

bool Operator::insist() {
  insist_on_copies();
  const membership::State* state = members_.newest();
  std::erase_if(removals_, [&](const Removal& one) {
    const membership::Node* member = members_.member_at(one.place);
    if (member == nullptr || member->is_retiring) {
      return true;
    }
    // Removing a further node of a cluster with spare ones is allowed, unless five copies need its
    // zone.
    const bool must_succeed =
        one.place >= membership::kSeeds && state->nodes.size() > state->copies &&
        (state->copies == membership::kVoters || !history_.plan.line.has("zones"));
    if (Machine* asked =
            must_succeed && member->id == one.request.node ? anyone_to_ask() : nullptr) {
      asked->server().members().ask_for(one.request);
      return false;
    }
    return history_.now > one.until;
  });
  return wanted_copies_ || !removals_.empty();
}

// A node that runs alone founds a cluster with its data, and the last node of a cluster runs alone.
bool Operator::convert(const Line& /*line*/, Machine& /*machine*/) {
  const auto last = std::ranges::find_if(brokers_, &Machine::is_wanted);
  if (std::ranges::count_if(brokers_, &Machine::is_wanted) != 1 ||
      history_.plan.room < membership::kSeeds ||
      (last->disk.is_clustered() &&
       (members_.newest()->nodes.size() > 1 || !look_at_placement(brokers_, members_).empty()))) {
    return false;
  }
  brokers_.kill(*last);
  shard_server::Disk& disk = last->disk;
  const bool to_cluster = !disk.is_clustered();
  const auto done =
      shard_server::convert_store(disk.store, disk.markers,
                                  {.change = {.to_cluster = to_cluster,
                                              .placement_key = history_.plan.placement_key(),
                                              .shard_count = disk.shards}});
  if (!done) {
    throw std::runtime_error(done.error().text);
  }
  disk.store.lose_power(0);
  disk.markers.lose_power();
  disk.node = shard_server::node_at(to_cluster ? last->place : 0);
  disk.members = to_cluster ? std::vector{NodeId(1), NodeId(2), NodeId(3)} : std::vector{NodeId(1)};
  members_ = MemberInvariants(history_.plan);
  members_.allow_fewer_than_three();
  history_.ordered_since = history_.level_4_since = kNever;
  for (std::size_t seed = 0; seed < membership::kSeeds && to_cluster; ++seed) {
    if (seed != last->place) {
      brokers_.take_disk(brokers_.at(seed));
    }
  }
  return true;
}

// --- levels --------------------------------------------------------------------------------------

bool Operator::raise(const Line& line, Machine& machine) {
  const auto level = static_cast<std::uint32_t>(line.number("level", membership::kNewestLevel));
  if (!machine.disk.is_clustered()) {
    brokers_.kill(machine);
    machine.disk.level = std::max(machine.disk.level, level);
    return true;
  }
  if (machine.moves()) {
    machine.server().members().promise_level(level);
    machine.node->shards().wake();
  }
  return machine.moves();
}

bool Operator::upgrade(const Line& /*line*/, Machine& machine) {
  brokers_.kill(machine);
  machine.disk.known_level = membership::kNewestLevel;
  return true;
}

bool Operator::reach_level() {
  Machine& first = brokers_.at(0);
  if (first.shards().identity().level >= history_.plan.level) {
    return true;
  }
  raise(history_.plan.line, first);
  return false;
}

// --- disks ---------------------------------------------------------------------------------------

void Operator::swap_disk(Machine& machine, shard_server::Disk& other) {
  brokers_.kill(machine);
  other.known_level = machine.disk.known_level;
  std::swap(machine.disk, other);
  machine.removed_as.reset();  // The removal was recorded on the other disk.
  machine.is_wanted = true;
}

// Two empty nodes and a third that knows nothing may found anew.
bool Operator::mount(const Line& line, Machine& machine) {
  if (history_.plan.line.has("unfounded")) {
    unsteady_ = unsteady_.value_or(machine.place);
  }
  if (unsteady_ ? machine.place != unsteady_ : machine.place == keeper_) {
    return false;
  }
  std::vector<shard_server::Disk>& shelf = shelves_.at(machine.place);
  if (line.has("former") && !shelf.empty()) {
    swap_disk(machine, shelf[line.number("former") % shelf.size()]);
  } else {
    shelf.push_back(brokers_.take_disk(machine));
  }
  return true;
}

bool Operator::harm(Machine& machine) {
  const membership::State* state = members_.newest();
  const Machine* leader = brokers_.leader_of(membership::kMetaGroup);
  const auto is_steady = [&](const Machine& one) {
    const raft::Raft* meta =
        one.takes_part() ? one.shards().driver().find(membership::kMetaGroup) : nullptr;
    if (meta == nullptr) {
      return one.takes_part() && state->copies == membership::kMostVoters;
    }
    return one.shards().identity().level >= one.server().members().level_to_mark() &&
           meta->log().applied() ==
               leader->shards().driver().find(membership::kMetaGroup)->log().last().index;
  };
  if (state == nullptr || leader == nullptr || !machine.takes_part() || !removals_.empty() ||
      state->nodes.size() < membership::kVoters ||
      std::ranges::count_if(brokers_, is_steady) != std::ssize(state->nodes) ||
      !look_at_placement(brokers_, members_).empty()) {
    return false;
  }
  keeper_ = (machine.place + 1) % membership::kSeeds;
  brokers_.kill(machine);
  return true;
}

bool Operator::wipe_two(Machine& one, Machine& other) {
  const auto seed = std::ranges::find_if(brokers_, [&](const Machine& third) {
    return third.place < membership::kSeeds && third.takes_part() && &third != &one &&
           &third != &other;
  });
  const membership::State* state = members_.newest();
  if (state == nullptr || state->copies != membership::kMostVoters || wanted_copies_ ||
      seed == brokers_.end() || !other.takes_part() || !harm(one)) {
    return false;
  }
  keeper_ = seed->place;
  brokers_.take_disk(one);
  brokers_.take_disk(other);
  return true;
}

bool Operator::wipe(const Line& line, Machine& machine) {
  if (line.has("also")) {
    return wipe_two(machine,
                    brokers_.at((machine.place + line.number("also")) % history_.plan.nodes));
  }
  if (!harm(machine)) {
    return false;
  }
  brokers_.take_disk(machine);
  return true;
}

// `groups` has a bit for each group. `row` chooses its marker, its state or its name.
bool Operator::damage(const Line& line, Machine& machine) {
  if (!harm(machine)) {
    return false;
  }
  machine.disk.may_be_damaged = true;
  for (std::uint32_t number = 0; number <= machine.disk.shards; ++number) {
    const raft::GroupId group(number);
    if ((line.number("groups") & bit(number)) == 0) {
      continue;
    }
    if (!line.has("row")) {
      machine.disk.markers.write(std::array{storage::Marker{number, {}}}, storage::Sync::kYes);
      continue;
    }
    storage::Batch batch;
    batch.put(storage::Table::kNode,
              line.number("row") == 1 ? replica::state_key(group) : replica::replica_key(group),
              as_bytes("?"));
    machine.disk.store.write(batch, storage::Sync::kYes);
  }
  return true;
}

bool Operator::copy(const Line& /*line*/, Machine& machine) {
  copy_ = machine.disk;
  return true;
}

// Unless the store notices it, the node may vote with what it has. That is safe only while both
// other nodes have everything, and no other fault comes.
bool Operator::roll_back(const Line& line, Machine& /*machine*/) {
  if (!copy_) {
    return false;
  }
  Machine& machine = brokers_.at(shard_server::place_of(copy_->node));
  const bool is_safe =
      line.has("noticed") || (!faults_.has_any() && look_at_logs(brokers_).empty());
  if (copy_->id() != machine.disk.id() || !is_safe || !harm(machine)) {
    return false;
  }
  swap_disk(machine, *copy_);
  copy_.reset();
  machine.disk.has_lost_writes = line.has("noticed");
  machine.disk.may_be_damaged = true;
  return true;
}

// --- the end of faults ---------------------------------------------------------------------------

void Operator::mend(bool gives_up_founder) {
  for (Machine& machine : brokers_) {
    if (machine.disk.is_edge || !machine.disk.is_clustered()) {
      continue;
    }
    if (const membership::Node* member = members_.member_at(machine.place)) {
      mend_member(machine, *member);
    } else if (members_.newest() == nullptr) {
      if (gives_up_founder && unsteady_ && (!machine.runs() || machine.record().state)) {
        shelves_.at(machine.place).push_back(brokers_.take_disk(machine));
      }
    } else if (machine.listens()) {
      using enum membership::Obstacle;
      const auto& wait = machine.server().members().wait();
      if (machine.record().state ||
          (wait && (wait->obstacle == kFull || wait->obstacle == kRingFull))) {
        machine.is_wanted = false;
        brokers_.kill(machine);
      }
    }
  }
}

void Operator::mend_member(Machine& machine, const membership::Node& member) {
  std::vector<shard_server::Disk>& shelf = shelves_.at(machine.place);
  if (const auto its = std::ranges::find(shelf, member.disk, &shard_server::Disk::id);
      its != shelf.end()) {
    swap_disk(machine, *its);
  } else if (member.disk == machine.disk.id() &&
             machine.removed_as.value_or(member.id) != member.id) {
    // It was dropped and admitted again while it stored its first admission. Its log asks for an
    // empty disk (docs/internals/membership.md).
    brokers_.take_disk(machine);
  } else if (member.disk == machine.disk.id()) {
    // A node that retires ends by itself, and is started again as by a supervisor.
    machine.is_wanted = machine.is_wanted ||
                        (!machine.runs() && (!member.is_retiring || machine.chance.one_in(20)));
  } else if (machine.runs() ? machine.record().state.has_value() : !machine.is_wanted) {
    shelf.push_back(brokers_.take_disk(machine));
  }
}

}  // namespace godwit::cluster_sim
