#include "tests/testkit/world_shards.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace godwit::testkit {

WorldShards::WorldShards(const WorldProcess* process, std::uint16_t thread_count,
                         const Instant& now)
    : now_(now) {
  if (process == nullptr) {
    own_disk_ = std::make_unique<shard_server::Disk>();
    node_ = std::make_unique<shard_server::NodeKit>(*own_disk_, 1, now,
                                                    shard_server::ServerLimits(), thread_count);
  } else {
    node_ = std::make_unique<shard_server::NodeKit>(
        process->disk, process->life, now, process->limits, thread_count, process->options);
  }
  if (node_->misfit()) {
    throw DiskRefused();
  }
  if (!node_->problem().empty()) {
    throw std::runtime_error(node_->problem());
  }
  if (process != nullptr && process->disk.is_clustered()) {
    is_clustered_ = true;  // The shards cannot settle without the other nodes.
    return;
  }
  // As in broker/node/shards/node_shards.cc, no client is admitted before every shard has
  // attached this process.
  constexpr int kTurnsMax = 100'000;
  for (int turns = 0; !have_settled(node_->server().shards()); ++turns) {
    if (turns == kTurnsMax) {
      throw std::runtime_error("the start never ends " + node_->server().shards().failure());
    }
    // The only voter of a converted store waits for an election timeout.
    node_->pass(std::chrono::milliseconds(turns > 1'000 ? 10 : 0));
    node_->turn_alone();
    node_->cycle();
  }
  node_->server().forget_routes_told();
}

void WorldShards::introduce(front::Front& front) {
  for_each_route(node_->server().shards(),
                 [&](const records::RouteTold& route) { front.know_route(route); });
  for_each_group(node_->server().shards(),
                 [&](TenantId tenant, records::GroupId group) { front.know_group(tenant, group); });
  for (const shard_server::LocalShard& local : node_->server().shards()) {
    shard::Shard& shard = local.replica->shard();
    const auto read = shard.for_each_retained([&](records::ShardTime time, ByteView record) {
      front.know_retained(whole(node_->server(), record), shard.time() - time, now_);
    });
    CHECK(read.has_value());
  }
}

Instant WorldShards::next_deadline() const {
  if (is_clustered_ || !commits_) {
    return node_->server().next_deadline();
  }
  // The heartbeats of replicas without peers are left out, because tests skip long times.
  Instant soonest = kNever;
  for (std::uint16_t number = 0; std::cmp_less(number, node_->server().shards().size()); ++number) {
    soonest = std::min(soonest, node_->server().shards().at(ShardId(number)).next_deadline(false));
  }
  return soonest;
}

void WorldShards::take(records::ShardMail& mail) {
  has_mail_ = has_mail_ || !mail.empty();
  node_->server().take(mail);
}

bool WorldShards::due() const {
  return has_mail_ || (commits_ && node_->gathers()) || node_->has_news() ||
         next_deadline() <= now_;
}

void WorldShards::step(bool commits) {
  node_->be_at(now_);
  const auto has_turn = [&] { return has_mail_ || node_->has_news() || next_deadline() <= now_; };
  if (commits_ && node_->gathers() && (commits || !has_turn())) {
    node_->cycle();
    return;
  }
  has_mail_ = false;
  node_->turn();
  if (const std::string& failure = node_->server().shards().failure(); !failure.empty()) {
    throw std::runtime_error(failure);
  }
}

std::vector<records::Answers::One> WorldShards::run(records::ShardMail& mail) {
  take(mail);
  while (due()) {
    step(true);
  }
  return take_answers();
}

void WorldShards::finish() {
  node_->turn();
  node_->server().save_all();
  node_->turn();
  node_->cycle();
}

}  // namespace godwit::testkit
