// A Venue runs the broker of a scene: real fronts and shard servers, of one node or of three. A
// client logs in with the number of a standing, as its user name or as the data of kMethod.
#pragma once

#include <memory>
#include <vector>

#include "tests/model/rights/scene.h"
#include "tests/testkit/broker_cluster.h"

namespace godwit::rights {

inline constexpr const char* kMethod = "JWT";

class Venue {
 public:
  explicit Venue(const Scene& scene);

  // Opens a connection to a random node and thread.
  [[nodiscard]] testkit::TestClient& open();
  void settle();
  void pass(Duration time);
  // Loads the rules of a standing. It leaves equal rules alone, because a reload would hide that
  // the broker has missed a new grant.
  void use_rules(std::size_t standing);
  // Restarts a single node, from saved rows or from its log. Its clients are destroyed.
  void restart();

 private:
  void start_single(Instant begins);
  void add(testkit::FrontWorld& node);

  std::minstd_rand chance_;
  std::string user_of_tenant_;  // It is empty in a scene without tenants.
  std::vector<access::Principal> principals_;
  std::vector<std::shared_ptr<const access::Policy>> policies_;
  testkit::WorldOptions options_;
  shard_server::Disk disk_;
  std::uint8_t life_ = 0;
  std::unique_ptr<testkit::FrontWorld> single_;
  std::unique_ptr<testkit::BrokerCluster> cluster_;
  std::vector<testkit::FrontWorld*> nodes_;
};

}  // namespace godwit::rights
