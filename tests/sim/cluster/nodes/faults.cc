#include "tests/sim/cluster/nodes/faults.h"

#include <algorithm>

namespace godwit::cluster_sim {

using LinkFault = shard_server::ServerNetwork::Fault;

namespace {

// The first thread also runs the shards, so `freeze` stands for its stall.
void stall(Machine& machine, int change) {
  machine.stalls += change;
  if (change > 0 && machine.runs() && machine.node->thread_count() > 1) {
    machine.node->stall_after_reading(machine.node->thread_count() - 1);
    machine.has_stalled_thread = true;
  }
}

}  // namespace

bool Faults::knows(std::string_view verb) {
  static constexpr auto kVerbs =
      std::to_array<std::string_view>({"kill", "stop", "strike", "freeze", "stall", "hang", "fill",
                                       "drift", "cut", "hold", "isolate", "noise"});
  return std::ranges::count(kVerbs, verb) > 0;
}

void Faults::begin(const Line& line, const std::vector<Machine*>& targets) {
  if (line.verb == "strike") {
    strikes_.push_back({&line, line.number("skip")});
    return;
  }
  ++count_;
  if (line.verb == "noise") {
    make_noise(line);
  } else if (line.verb == "isolate") {
    isolate(line, targets);
  } else if (line.verb == "cut" || line.verb == "hold") {
    const std::size_t one = targets.at(0)->place;
    const std::size_t other = targets.at(1)->place;
    strike_link(line, one, one == other ? (one + 1) % history_.plan.places() : other);
  } else {
    std::ranges::for_each(targets, [&](Machine* one) { strike_node(line, *one); });
  }
}

// Without places there is no trouble to note.
void Faults::add(const Line& line, Bits places, Switch turn) {
  turn(1);
  const Trouble trouble{
      line.verb == "fill" ? Trouble::kFullDisk : Trouble::kDelay, {history_.stamp()}, places};
  active_.push_back({&line, line.has("stays") ? kNever : history_.now + line.time("for"),
                     std::move(turn), &history_.troubles.emplace_back(trouble)});
}

void Faults::strike_node(const Line& line, Machine& machine) {
  static const std::map<std::string_view, int Machine::*> kCounts{{"freeze", &Machine::frozen},
                                                                  {"hang", &Machine::hangs},
                                                                  {"fill", &Machine::full},
                                                                  {"drift", &Machine::drifts}};
  trace_.say(history_.now, "{} strikes node {}", line.verb, machine.place);
  if (line.verb == "stall") {
    return add(line, bit(machine.place), [&machine](int change) { stall(machine, change); });
  }
  const auto count = kCounts.find(line.verb);
  if (count == kCounts.end()) {
    line.verb == "stop" ? brokers_.stop(machine) : brokers_.kill(machine);
    return add(line, 0, [&machine](int change) { machine.down += change; });
  }
  add(line, bit(machine.place), [this, &machine, count](int change) {
    machine.*count->second += change;
    brokers_.network().freeze(machine.place, machine.frozen > 0);
    Brokers::look_at_space(machine);
  });
  active_.back().cut =
      line.verb == "freeze" ? cut_between(bit(machine.place), ~bit(machine.place)) : nullptr;
}

// `oneway` and `stream` choose the first or the second of two. Without them, both are struck.
void Faults::strike_link(const Line& line, std::size_t one, std::size_t other) {
  trace_.say(history_.now, "{} strikes the link of nodes {} and {}", line.verb, one, other);
  const auto strike = [this, &line](std::size_t from, std::size_t to, int change) {
    shard_server::ServerNetwork& network = brokers_.network();
    if (line.verb == "cut") {
      return network.disturb(from, to, line.has("oneway") ? LinkFault::kDrops : LinkFault::kCut,
                             change);
    }
    network.disturb(from, to, LinkFault::kHoldsPeerBatches,
                    line.number("stream") != 2 ? change : 0);
    network.disturb(from, to, LinkFault::kHoldsFrames, line.number("stream") != 1 ? change : 0);
  };
  add(line, bit(one) | bit(other), [strike, one, other, way = line.number("oneway")](int change) {
    strike(one, other, way != 2 ? change : 0);
    strike(other, one, way != 1 ? change : 0);
  });
  active_.back().cut = cut_between(bit(one), bit(other));
}

Faults::Switch Faults::cut_between(Bits ones, Bits others) {
  return [this, ones, others](int change) {
    for (const Machine& one : brokers_) {
      for (const Machine& other : brokers_) {
        const bool is_struck = (ones & bit(one.place)) != 0 && (others & bit(other.place)) != 0;
        brokers_.network().disturb(one.place, other.place, LinkFault::kCut, is_struck ? change : 0);
      }
    }
  };
}

void Faults::isolate(const Line& line, const std::vector<Machine*>& side) {
  Bits places = 0;
  for (const Machine* one : side) {
    trace_.say(history_.now, "node {} is isolated", one->place);
    places |= bit(one->place);
  }
  add(line, places, [this, side, places](int change) {
    cut_between(places, ~places)(change);
    std::ranges::for_each(side, [&](Machine* one) { one->isolated += change; });
  });
}

// The latest noise replaces earlier ones, and lasts until all are over.
void Faults::make_noise(const Line& line) {
  brokers_.network().set_faults({.frames_lost = line.number("frames"),
                                 .peer_batches_lost = line.number("batches"),
                                 .chunks_damaged = line.number("chunks"),
                                 .delay_max = line.time("delay"),
                                 .frames_delay_max = line.time("frame_delay"),
                                 .peer_batches_delay_max = line.time("batch_delay")});
  add(line, kAll, [this](int change) {
    if ((brokers_.noise += change) == 0) {
      brokers_.network().set_faults({});
    }
  });
}

// The node dies before the write, between its rows and its markers, or right after it.
void Faults::before_record(Machine& machine) {
  const bool drops = !machine.kit().creation()->dropped.empty();
  const auto strike = std::ranges::find_if(
      strikes_, [&](const Strike& one) { return drops || !one.line->has("drop"); });
  if (strike == strikes_.end() || (!drops && strike->skips-- > 0)) {
    return;
  }
  const Line& line = *strike->line;
  strikes_.erase(strike);
  if (line.number("write") == 1) {
    machine.kit().cycle_without_markers(machine.disk);
  } else if (line.number("write") == 2) {
    machine.kit().cycle();
  }
  ++count_;
  strike_node(line, machine);
}

void Faults::end_due(bool all) {
  if (all) {
    strikes_.clear();
  }
  constexpr Duration kSilenceMax = std::chrono::seconds(6);  // As in cluster/peer/ports/settings.h.
  active_.remove_if([&](Active& one) {
    const bool is_over = all || history_.now >= one.until;
    const bool is_cut =
        one.cut && !is_over && history_.now > one.trouble->period.from + kSilenceMax;
    if (std::exchange(one.is_cut, is_cut) != is_cut) {
      one.cut(is_cut ? 1 : -1);
    }
    if (!is_over) {
      return false;
    }
    trace_.say(history_.now, "over: {}", text_of(*one.line));
    one.turn(-1);
    // What was sent last is still delayed.
    one.trouble->period.until =
        history_.stamp() + std::max(one.line->time("frame_delay"), one.line->time("batch_delay"));
    return true;
  });
}

bool Faults::has_passing() const {
  return std::ranges::any_of(active_, [](const Active& one) { return one.until != kNever; });
}

}  // namespace godwit::cluster_sim
