// The Fleet has the clients, the connector, the past, the tenants and the backup of a run. It
// carries out their lines.
#pragma once

#include "tests/sim/cluster/clients/client.h"
#include "tests/sim/cluster/features/backup.h"
#include "tests/sim/cluster/features/connector.h"
#include "tests/sim/cluster/features/past.h"
#include "tests/sim/cluster/features/tenants.h"
#include "tests/sim/cluster/nodes/brokers.h"

namespace godwit::cluster_sim {

class Fleet {
 public:
  Fleet(Brokers& brokers, History& history, sim::Trace& trace, Outcome& outcome)
      : brokers_(brokers), history_(history), trace_(trace), outcome_(outcome) {}

  // Returns false if the verb is not the fleet's. A line for a client that does not exist is void.
  bool act(const Line& line);
  void back_up(const Machine& machine, const std::string& client_id);
  // Adds a clean client that connects only once.
  SimClient& add_visitor(const std::string& name, Machine& machine);
  void tick();
  void node_ends(const Machine& machine);
  // From now on all clients want to be connected, at one of these places, and wait patiently.
  void gather(Bits places);
  // Returns who still waits for what; empty means nobody.
  [[nodiscard]] std::string look_at_waits() const;
  // Writes what the connector's target has into the history, and adds the complaints of features.
  void close_books(Outcome& verdict);

  [[nodiscard]] SimClient* find(std::string_view name);
  [[nodiscard]] std::deque<SimClient>& clients() { return clients_; }

 private:
  void act(const Line& line, SimClient& client);
  void attend(SimClient& client);
  void add_connector(const Line& line);
  void attend_connector();
  void add_past(const Line& line);
  [[nodiscard]] Crowd::Nodes nodes_for_peers();
  void attend_backup();
  // Returns a node that listens, if possible not at the places `but`. Returns null if there is
  // none.
  [[nodiscard]] Machine* choose(sim::Chance& chance, Bits but = 0);

  Brokers& brokers_;
  History& history_;
  sim::Trace& trace_;
  Outcome& outcome_;
  sim::Chance chance_{~history_.plan.seed};
  std::optional<Bits> gathers_at_;
  std::deque<SimClient> clients_;
  struct Part {
    Part(const Line& line, mqtt::Part part, std::uint64_t seed)
        : connector(line.word(0), line.has("qos0"), part, seed) {}
    SimConnector connector;
    std::size_t place = 0;
    bool moves = false;
  };
  std::deque<Part> parts_;  // Those of the connector.
  std::optional<SimBackup> backup_;
  std::optional<SimPast> past_;
  std::optional<SimTenants> tenants_;
  Backup begun_backup_;
};

}  // namespace godwit::cluster_sim
