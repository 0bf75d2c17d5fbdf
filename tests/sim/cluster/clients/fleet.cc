#include "tests/sim/cluster/clients/fleet.h"

#include <algorithm>
#include "tests/sim/cluster/clients/packet_text.h"

namespace godwit::cluster_sim {

SimClient* Fleet::find(std::string_view name) {
  const auto found = std::ranges::find(clients_, name, &SimClient::name);
  return found == clients_.end() ? nullptr : &*found;
}

// A load balancer mostly chooses a ready node.
Machine* Fleet::choose(sim::Chance& chance, Bits but) {
  const bool needs_ready = gathers_at_ || !chance.one_in(3);
  std::vector<Machine*> all;
  for (Machine& one : brokers_) {
    if ((needs_ready ? one.is_ready() : one.listens()) &&
        (gathers_at_.value_or(kAll) & bit(one.place)) != 0) {
      all.push_back(&one);
    }
  }
  const auto is_shunned = [&](const Machine* one) { return (but & bit(one->place)) != 0; };
  if (!std::ranges::all_of(all, is_shunned)) {
    std::erase_if(all, is_shunned);
  }
  return all.empty() ? nullptr : chance.pick(all);
}

bool Fleet::act(const Line& line) {
  static constexpr auto kOfClients = std::to_array<std::string_view>(
      {"publish", "subscribe", "unsubscribe", "leave", "drop", "move"});
  if (std::ranges::count(kOfClients, line.verb) > 0) {
    if (SimClient* client = find(line.word(0))) {
      act(line, *client);
    }
  } else if (line.verb == "client") {
    clients_.emplace_back(line, history_, trace_, outcome_);
  } else if (line.verb == "read") {
    if (Machine* machine = choose(chance_)) {
      add_visitor(fmt::format("reader-{}", clients_.size()), *machine)
          .order(Line{0, "subscribe", {"", line.word(0)}}.with("qos"));
    }
  } else if (line.verb == "connector") {
    add_connector(line);
  } else if (line.verb == "past") {
    add_past(line);
  } else if (line.verb == "tenants") {
    tenants_.emplace(SimTenants::Setup{history_.plan.seed, line.number("count", 30),
                                       line.time("every", 100), line.has("steered")},
                     nodes_for_peers());
  } else if (line.verb == "target" && !parts_.empty()) {
    using enum SimConnector::Target;
    const std::string& how = line.word(0);
    for (Part& part : parts_) {
      part.moves = how == "moves";
      part.connector.set_target(how == "rejects" ? kRejects : (how == "fails" ? kFails : kAccepts));
    }
  } else {
    return line.verb == "target";
  }
  return true;
}

void Fleet::act(const Line& line, SimClient& client) {
  if (line.verb == "move") {
    const bool may_stay = !client.connected() || client.chance.one_in(5) || line.words.size() > 1;
    Bits shunned = may_stay ? 0 : bit(client.connection()->place);
    for (const std::string& name : std::span(line.words).subspan(1)) {
      const Machine* leader = brokers_.leader_for(name);
      shunned |= leader == nullptr ? 0 : bit(leader->place);
    }
    if (Machine* machine = choose(client.chance, shunned)) {
      client.connect(*machine);
    }
  } else if (line.verb == "leave" || line.verb == "drop") {
    line.verb == "leave" ? client.leave() : client.drop();
    client.returns_at = line.has("stays") ? kNever : history_.now + line.time("for");
  } else {
    client.order(line);
  }
}

SimClient& Fleet::add_visitor(const std::string& name, Machine& machine) {
  SimClient& client = clients_.emplace_back(Line{0, "client", {name}}.with("clean").with("once"),
                                            history_, trace_, outcome_);
  client.connect(machine);
  return client;
}

void Fleet::gather(Bits places) {
  gathers_at_ = places;
  for (SimClient& client : clients_) {
    client.returns_at = history_.now;
    if (client.connected() && (places & bit(client.connection()->place)) == 0) {
      client.drop();
    }
  }
  for (Part& part : parts_) {
    part.connector.set_target(SimConnector::Target::kAccepts);
  }
}

void Fleet::tick() {
  for (SimClient& client : clients_) {
    attend(client);
    client.exchange();
  }
  if (!parts_.empty()) {
    attend_connector();
  }
  if (past_) {
    past_->tick(history_.now);
  }
  if (tenants_) {
    tenants_->tick(history_.now);
  }
  if (backup_) {
    attend_backup();
  }
}

void Fleet::attend(SimClient& client) {
  const bool gives_up = !gathers_at_ && client.connected() && client.waits() &&
                        history_.now > client.active_at() + client.line().time("patience", 60'000);
  if ((gives_up || (!client.connected() && history_.now >= client.returns_at)) &&
      !client.line().has("once")) {
    if (Machine* machine = choose(client.chance, gives_up ? bit(client.connection()->place) : 0)) {
      client.connect(*machine);
    }
  }
}

void Fleet::add_connector(const Line& line) {
  const auto count = static_cast<std::uint8_t>(line.number("parts", 1));
  Bits shards = 0;
  for (std::uint8_t index = 0; index < count; ++index) {
    SimConnector& connector =
        parts_.emplace_back(line, mqtt::Part{index, count}, history_.plan.seed).connector;
    connector.watcher = [this, index](mqtt::Sender sender, ByteView packet) {
      if (trace_.readable()) {
        trace_.say(history_.now, "the connector's part {} {} {}", index,
                   sender == mqtt::Sender::kClient ? "->" : "<-",
                   packet_text(frames_of(packet).at(0),
                               {.version = mqtt::ProtocolVersion::k5_0, .sender = sender}));
      }
    };
    shards |= bit(history_.shard_of(connector.client_id()));
  }
  history_.connector = {line.word(0), shards, line.has("qos0")};
}

Crowd::Nodes Fleet::nodes_for_peers() {
  const auto choose_node = [this](sim::Chance& chance) {
    const Machine* machine = choose(chance);
    return std::pair(machine == nullptr ? nullptr : machine->node.get(),
                     machine == nullptr ? 0 : machine->place);
  };
  return {choose_node, [this](std::size_t place) { return brokers_.at(place).moves(); },
          [this](const std::string& text) { trace_.say(history_.now, "{}", text); }};
}

void Fleet::add_past(const Line& line) {
  past_.emplace(
      SimPast::Setup{history_.plan.seed, history_.plan.placement_key(),
                     static_cast<std::uint8_t>(line.number("parts", 1)),
                     static_cast<std::uint32_t>(line.number("kept")), line.number("count", 40),
                     line.time("every", 100), line.number("size"), line.has("exactly"),
                     history_.plan.line.time("skew")},
      nodes_for_peers());
}

void Fleet::attend_connector() {
  for (Part& part : parts_) {
    if (std::exchange(part.moves, false) || (!part.connector.connected() && chance_.one_in(10))) {
      if (const Machine* machine = choose(chance_)) {
        trace_.say(history_.now, "{} starts at node {}", part.connector.client_id(),
                   machine->place);
        part.place = machine->place;
        part.connector.start(*machine->node);
      }
    }
    if (brokers_.at(part.place).moves()) {
      part.connector.exchange();
    }
  }
  if (history_.connector->subscribed == kNever &&
      std::ranges::all_of(parts_, [](const Part& one) { return one.connector.is_subscribed(); })) {
    history_.connector->subscribed = history_.stamp();
  }
}

void Fleet::back_up(const Machine& machine, const std::string& client_id) {
  // The client has to stay away, or it would take its messages out of the backup.
  const SimClient* client = find(client_id);
  if (backup_ || !machine.is_ready() || client == nullptr || client->session() == nullptr ||
      client->returns_at != kNever) {
    return;
  }
  begun_backup_ = {history_.stamp(), client_id};
  backup_.emplace(
      BackupNodes{
          history_.plan.places(),
          [this](std::size_t place) {
            return brokers_.at(place).moves() ? brokers_.at(place).node.get() : nullptr;
          },
          [this](std::size_t place) -> shard_server::Disk& { return brokers_.at(place).disk; },
          [this](std::size_t one, std::size_t other) {
            return brokers_.network().is_clear(one, other);
          },
          history_.plan.placement_key()},
      machine.place);
}

void Fleet::attend_backup() {
  backup_->step();
  if (!backup_->is_over() && !gathers_at_) {
    return;
  }
  trace_.say(history_.now, "the backup is over {}", backup_->failure());
  if (backup_->is_taken()) {
    for (const SimBackup::Restored& one : backup_->restore_and_read(begun_backup_.client)) {
      begun_backup_.arrivals.push_back({.message = history_.message_with(as_bytes(one.payload)),
                                        .topic = one.topic,
                                        .is_retained = one.retain});
    }
    history_.backups.push_back(begun_backup_);
  } else if (!history_.plan.line.has("recopy") &&
             !history_.feels(Trouble::kFault, {begun_backup_.began, history_.now})) {
    outcome_.find("backup-fails", backup_->failure());
  }
  backup_.reset();
}

void Fleet::node_ends(const Machine& machine) {
  for (SimClient& client : clients_) {
    client.node_ends(machine);
  }
  for (Part& part : parts_) {
    if (part.place == machine.place) {
      part.connector.process_ended();
    }
  }
  if (past_) {
    past_->process_ended(machine.place);
  }
  if (tenants_) {
    tenants_->process_ended(machine.place);
  }
  if (backup_) {
    backup_->process_ended(machine.place);
  }
}

std::string Fleet::look_at_waits() const {
  for (const SimClient& client : clients_) {
    if (!client.is_served() &&
        (client.connected() || (!client.line().has("once") && client.returns_at != kNever))) {
      return client.name() + (client.online() ? " waits for answers" : " is not accepted");
    }
  }
  // The clients of the history and of tenants may need a shard that has no majority. So they must
  // finish only after all faults have ended.
  for (const std::string& waits :
       {past_ ? past_->look_at_waits() : "", tenants_ ? tenants_->look_at_waits() : ""}) {
    if (gathers_at_ == kAll && !waits.empty()) {
      return waits;
    }
  }
  return std::ranges::all_of(parts_, [](const Part& one) { return one.connector.idle(); })
             ? ""
             : "the connector does not finish";
}

void Fleet::close_books(Outcome& verdict) {
  // A drift stays in a shard's clock, and so the wall clock of a node that starts may be ahead.
  const auto may_be_early = [&](Instant sent, Instant arrived, Duration by) {
    const auto starts = [&](const Trouble& one) {
      return one.kind == Trouble::kEnd && sent < one.period.until &&
             one.period.until < arrived + kTransit;
    };
    return verdict.excuses(
        Excuse::kWallClockAhead,
        by <= history_.drifted && std::ranges::any_of(history_.troubles, starts));
  };
  const auto may_be_refused = [&](Instant sent, Instant resent) {
    return verdict.excuses(Excuse::kRefusalSwaps, history_.has(Trouble::kRefusal, {sent, resent}));
  };
  verdict.find("wrong-past", past_ ? past_->complaint({may_be_early, may_be_refused}) : "");
  verdict.find("wrong-tenant", tenants_ ? tenants_->complaint() : "");
  for (const Part& part : parts_) {
    history_.connector->stored.insert(part.connector.stored().begin(),
                                      part.connector.stored().end());
    verdict.find("wrong-connector", part.connector.complaint());
  }
}

}  // namespace godwit::cluster_sim
