#include "tests/model/rights/venue.h"

#include "tests/model/rights/real.h"

#include "broker/tenancy/tenants.h"

namespace godwit::rights {
namespace {

class NumberMethod final : public access::AuthenticationMethod,
                           public access::AuthenticationExchange {
 public:
  explicit NumberMethod(const std::vector<access::Principal>& principals)
      : principals_(&principals) {}
  [[nodiscard]] std::string_view name() const override { return kMethod; }
  [[nodiscard]] std::unique_ptr<access::AuthenticationExchange> begin() const override {
    return std::make_unique<NumberMethod>(*principals_);
  }
  access::ExchangeAnswer step(ByteView data) override {
    return {access::AuthenticationVerdict::kAccepted,
            principals_->at(std::stoul(std::string(as_text(data))))};
  }

 private:
  const std::vector<access::Principal>* principals_;
};

}  // namespace

Venue::Venue(const Scene& scene)
    : chance_(scene.seed),
      user_of_tenant_(scene.has_tenant() ? scene.standings[0].user : ""),
      options_{.is_in_memory = scene.setup == Setup::kMemory,
               .thread_count = scene.threads,
               .seed = scene.seed} {
  const Rules* earlier = nullptr;
  for (const Standing& standing : scene.standings) {
    principals_.push_back(principal_of(standing));
    policies_.push_back(earlier != nullptr && *earlier == standing.rules
                            ? policies_.back()
                            : policy_of(standing.rules));
    earlier = &standing.rules;
  }
  options_.policy = policies_.front();
  if (scene.setup != Setup::kCluster) {
    start_single(Instant(std::chrono::hours(1)));
    return;
  }
  cluster_ = std::make_unique<testkit::BrokerCluster>(options_);
  for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
    add(cluster_->node(place));
  }
}

void Venue::start_single(Instant begins) {
  const testkit::WorldProcess process{disk_, ++life_, begins, {}};
  testkit::WorldOptions options = options_;
  options.process = &process;
  nodes_.clear();
  single_.reset();
  single_ = std::make_unique<testkit::FrontWorld>(options);
  add(*single_);
}

void Venue::add(testkit::FrontWorld& node) {
  node.authenticate = [this](const access::Credentials& credentials) {
    const std::string name = credentials.user_name.value_or("");
    access::Principal principal{TenantId(0), kWitness};
    if (name == kNeighbour) {
      principal = principal_of({.user = kWitness, .has_grant = true, .claims = {{kNeighbour}}});
    } else if (name != kWitness) {
      principal = principals_.at(std::stoul(name));
    }
    return access::AuthenticationResult{access::AuthenticationVerdict::kAccepted, principal};
  };
  if (!user_of_tenant_.empty()) {
    const std::vector<std::string> names{kOwnMount, kNeighbour};
    const auto tenants = std::make_shared<tenancy::Tenants>();
    tenants->set({{.name = names[0], .user = user_of_tenant_, .mount = names[0] + '/'}});
    tenants->set({{.name = names[1], .role = names[1], .mount = names[1] + '/'}});
    node.set_tenants(tenants, names);
  }
  access::AuthenticationMethods::List methods;
  methods.push_back(std::make_unique<NumberMethod>(principals_));
  node.methods = access::AuthenticationMethods(std::move(methods));
  nodes_.push_back(&node);
}

testkit::TestClient& Venue::open() {
  testkit::FrontWorld& node = *nodes_[chance_() % nodes_.size()];
  return node.open(chance_() % options_.thread_count);
}

void Venue::settle() { pass(std::chrono::milliseconds(cluster_ ? 200 : 0)); }

void Venue::pass(Duration time) {
  if (cluster_) {
    cluster_->pass(time);
  } else {
    single_->advance(time);
  }
}

void Venue::use_rules(std::size_t standing) {
  if (options_.policy != policies_.at(standing)) {
    options_.policy = policies_.at(standing);
    for (testkit::FrontWorld* node : nodes_) {
      node->set_policy(*options_.policy);
    }
    settle();
  }
}

void Venue::restart() {
  if (chance_() % 2 == 0) {
    single_->stop();
    single_->finish();
  }
  start_single(single_->now());
}

}  // namespace godwit::rights
