// SimTenants has two tenants whose clients use the same ids and topics: a writer with a will, and a
// persistent reader of `#`. No other client matches their mounts, so it judges them by itself
// (docs/tenants.md). It needs feature level 4.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/tenancy/tenants.h"
#include "tests/sim/cluster/features/peers.h"

namespace godwit::cluster_sim {

class SimTenants {
 public:
  struct Setup {
    std::uint64_t seed = 0;
    std::size_t count = 0;  // Each writer sends so many messages,
    Duration every{};       // with this pause.
    // While the messages are written, each node suspends the first tenant, or allows it only one
    // connection, at times of its own.
    bool is_steered = false;
  };

  SimTenants(const Setup& setup, const Crowd::Nodes& nodes);
  ~SimTenants();

  void tick(Instant now);
  void process_ended(std::size_t place);
  // Returns who still waits for what; empty means nobody.
  [[nodiscard]] std::string look_at_waits() const;
  // Returns the first broken promise, or an empty text.
  [[nodiscard]] std::string complaint() const;

 private:
  class Writer;
  class Reader;
  struct Customer {
    std::string name;
    std::unique_ptr<Writer> writer;
    std::unique_ptr<Reader> reader;
  };
  struct AtNode {
    testkit::FrontWorld* node = nullptr;
    std::shared_ptr<const tenancy::Tenants> tenants;
    Instant restricted_until = kNever;  // kNever means that the first tenant is not restricted.
  };

  // Gives a process its tenants before their first client connects there.
  void introduce(testkit::FrontWorld& node, std::size_t place);
  void steer(AtNode& its);
  static void set(AtNode& its, const std::vector<tenancy::Tenant>& changes);
  [[nodiscard]] std::string complaint_about(const Customer& customer) const;

  const Setup setup_;
  Crowd crowd_;
  std::vector<Customer> customers_;
  std::map<std::size_t, AtNode> at_places_;
  std::size_t restrictions_left_;
};

}  // namespace godwit::cluster_sim
