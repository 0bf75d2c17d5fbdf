#include "tests/testkit/front_world.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <limits>
#include <stdexcept>

#include "broker/front/common/rates/rate_ledger.h"
#include "broker/front/common/writes/retained_writes.h"
#include "broker/front/connections/steering/steering.h"
#include "tests/testkit/world_shards.h"

namespace godwit::testkit {

FrontWorld::~FrontWorld() = default;

FrontWorld::FrontWorld(const WorldOptions& options)
    : chance_(options.seed.value_or(0)),
      in_order_(!options.seed.has_value()),
      now_(options.process == nullptr ? Instant(std::chrono::hours(1)) : options.process->begins),
      is_in_memory_(options.is_in_memory),
      threads_(options.thread_count) {
  authenticate = [](const access::Credentials& credentials) {
    return access::AuthenticationResult{
        .verdict = access::AuthenticationVerdict::kAccepted,
        .principal = {.tenant = TenantId(0), .user_name = credentials.user_name.value_or("")}};
  };
  const auto policy = options.policy != nullptr ? options.policy : access::Policy::allow_all();
  shards_ = std::make_unique<WorldShards>(options.process, options.thread_count, now_);
  now_ = shards_->kit().now();
  const auto rate_ledger = std::make_shared<front::RateLedger>();
  const auto retained_writes = std::make_shared<front::RetainedWrites>();
  const auto memory_use =
      options.thread_count > 1 ? std::make_shared<front::MemoryUse>(options.thread_count) : nullptr;
  for (std::uint16_t i = 0; i < options.thread_count; ++i) {
    const front::ShardSettings shards{
        .count = shards_->server().shards().identity().shard_count,
        .node = shards_->server().shards().identity().node,
        .is_clustered = options.process != nullptr && options.process->disk.is_clustered(),
        .is_in_memory = options.is_in_memory,
        .placement_key = options.placement_key,
        .reads_values = !options.is_in_memory && shards_->server().shards().identity().has(
                                                     membership::Feature::kRetainedOnDisk),
        .space_is_low = options.space_is_low,
        .routes = &shards_->kit().routes()};
    const front::FrontSettings settings{.self = ThreadIndex(i),
                                        .thread_count = options.thread_count,
                                        .hash_key = {1, 2},
                                        .limits = options.limits,
                                        .turn = options.turn,
                                        .offers = options.offers,
                                        .shards = shards,
                                        .share_strategy = options.share_strategy,
                                        .retained = options.retained,
                                        .memory_budget_bytes = options.memory_budget_bytes,
                                        .logins = options.logins,
                                        .stages = {&clock_, options.spans, options.untraced_one_in},
                                        .queue_rules = options.queue_rules,
                                        .client_events = options.client_events,
                                        .memory_use = memory_use,
                                        .rates = options.rates,
                                        .rate_ledger = rate_ledger,
                                        .retained_writes = retained_writes,
                                        .beat = options.beat,
                                        .group_rules = options.group_rules,
                                        .delayed = options.delayed};
    Thread& thread = threads_[i];
    thread.front = std::make_unique<front::Front>(settings, policy, random_, *thread.metrics,
                                                  Log(log_sink), now_);
  }
  shards_->server().use(options.logins);
  shards_->server().set_policy(*policy);
  for (Thread& thread : threads_) {
    shards_->introduce(*thread.front);
  }
  settle();
}

TestClient& FrontWorld::open(std::size_t thread, bool answered_early, front::PeerKind kind) {
  front::Turn turn{now_};
  front::PeerInfo peer{"test", "tcp"};
  peer.answered_early = answered_early;
  peer.kind = kind;
  const auto index = threads_[thread].front->accept(peer, turn);
  if (!index) {
    throw std::runtime_error("the connection was not taken");
  }
  clients_.push_back(std::make_unique<TestClient>(*this, thread, *index));
  clients_.back()->peer_ = std::move(peer);
  threads_[thread].clients[*index] = clients_.back().get();
  return *clients_.back();
}

mqtt::Connect FrontWorld::plain_connect() {
  mqtt::Connect connect;
  connect.version = mqtt::ProtocolVersion::k3_1_1;
  connect.clean_start = true;
  return connect;
}

mqtt::Connect FrontWorld::v5_connect(bool clean_start) {
  mqtt::Connect connect;
  connect.clean_start = clean_start;
  return connect;
}

TestClient& FrontWorld::connect(std::string_view client_id, const mqtt::Connect& options,
                                std::size_t thread) {
  TestClient& client = open(thread);
  mqtt::Connect connect = options;
  connect.client_id = client_id;
  client.send(connect);
  EXPECT_EQ(client.expect<mqtt::Connack>().reason_code, mqtt::ReasonCode::kSuccess);
  return client;
}

TestClient& FrontWorld::connect(std::string_view client_id, const ConnectSpec& spec,
                                std::size_t thread) {
  TestClient& client = open(thread);
  client.send_connect(client_id, spec);
  EXPECT_EQ(client.expect<mqtt::Connack>().reason_code, mqtt::ReasonCode::kSuccess);
  return client;
}

void FrontWorld::settle() {
  constexpr int kEndless = 1'000'000;
  int steps = 0;
  while (step()) {
    if (++steps == kEndless) {
      ADD_FAILURE() << "the fronts keep themselves busy";
      throw std::runtime_error("the fronts keep themselves busy");
    }
  }
}

void FrontWorld::advance(Duration duration) {
  const Instant end = now_ + duration;
  settle();
  while (now_ < end) {
    Instant next = std::min(end, std::max(shards_->next_deadline(), now_ + Duration(1)));
    for (const Thread& thread : threads_) {
      next = std::min(next, std::max(thread.front->next_deadline(), now_ + Duration(1)));
    }
    now_ = next;
    settle();
  }
}

void FrontWorld::stop() {
  for (Thread& thread : threads_) {
    thread.stop_asked = true;
  }
  settle();
}

void FrontWorld::finish() { shards_->finish(); }

void FrontWorld::identify(TestClient& client, front::PeerIdentity identity) {
  front::Turn turn{now_};
  front(client.thread_).identified(client.index_, std::move(identity), turn);
}

void FrontWorld::set_policy(const access::Policy& policy) {
  shards_->server().set_policy(policy);
  for (Thread& thread : threads_) {
    front::Turn turn{now_};
    thread.front->set_policy(policy, turn);
    finish_turn(thread, turn);
  }
}

void FrontWorld::set_tenants(const std::shared_ptr<const tenancy::Tenants>& tenants,
                             std::span<const std::string> changed) {
  for (Thread& thread : threads_) {
    front::Turn turn{now_};
    thread.front->steering(turn).set_tenants(tenants, changed);
    thread.front->tick(turn);
    finish_turn(thread, turn);
  }
}

void FrontWorld::publish_internal(std::string_view topic, std::string_view payload) {
  threads_[0].internal_publishes.emplace_back(topic, payload);
  settle();
}

access::AuthenticationResult FrontWorld::answer(access::AuthenticationQuestion question) const {
  if (auto* step = std::get_if<access::ExchangeStep>(&question)) {
    return authenticate_step ? authenticate_step(*step) : methods.step(std::move(*step));
  }
  return authenticate(std::get<access::Credentials>(question));
}

void FrontWorld::answer_authentications() {
  for (Thread& thread : threads_) {
    for (front::Authenticate& asked : std::exchange(thread.held_authentications, {})) {
      thread.authentications.push_back({asked.connection, answer(std::move(asked.question))});
    }
  }
  settle();
}

std::size_t FrontWorld::connection_count() const {
  std::size_t sum = 0;
  for (const Thread& thread : threads_) {
    sum += thread.front->connection_count();
  }
  return sum;
}

std::size_t FrontWorld::write_buffer_bytes() const {
  std::size_t sum = 0;
  for (const Thread& thread : threads_) {
    for (const auto& [index, client] : thread.clients) {
      sum += thread.front->write_buffer(index).size();
    }
  }
  return sum;
}

std::vector<const MetricSheet*> FrontWorld::sheets() const {
  std::vector<const MetricSheet*> all;
  for (const Thread& thread : threads_) {
    all.push_back(thread.metrics.get());
  }
  all.push_back(&shards_->metrics());
  return all;
}

FrontWorld::Reading FrontWorld::reading(std::string_view name) const {
  Reading reading;
  for (const MetricSheet* sheet : sheets()) {
    for (const MetricSheet::Row& row : sheet->rows()) {
      if (row.name.name == name) {
        reading.metrics_.push_back(&row.metric);
      }
    }
  }
  EXPECT_FALSE(reading.metrics_.empty()) << "no metric " << name;
  return reading;
}

Histogram::Totals FrontWorld::stage(Stage stage) const { return totals_of(stage, sheets()); }

std::int64_t FrontWorld::metric(std::string_view name, std::string_view label_value) const {
  std::int64_t sum = 0;
  bool found = false;
  for (const MetricSheet* sheet : sheets()) {
    for (const MetricSheet::Row& row : sheet->rows()) {
      if (row.name.name != name) {
        continue;
      }
      if (!label_value.empty() && row.name.label_value != label_value) {
        continue;
      }
      sum += row.metric.read();
      found = true;
    }
  }
  EXPECT_TRUE(found) << "no metric " << name << " " << label_value;
  return sum;
}

}  // namespace godwit::testkit
