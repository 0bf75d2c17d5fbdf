#include "broker/node/shards/backup/backup_exchange.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <memory>

namespace godwit::node {
namespace {

// Beside a busy thread of the node, the backup gets a quarter of a processor. At the lowest
// priority it would get a seventieth.
constexpr int kBackupNiceness = 5;
// A further question gets no answer, and its gatherer repeats it or does without this node.
constexpr std::size_t kBackupQuestionsMax = 64;
constexpr Duration kStoreViewPatience = std::chrono::seconds(5);
constexpr Duration kViewExpiryInterval = std::chrono::seconds(10);
// A gatherer that waits for an answer notices after this time that its backup is over.
constexpr Duration kBackupCancelInterval = std::chrono::milliseconds(100);

shard_server::StoreView store_view_of(shard_server::ShardServer& server, const NodeStore& store) {
  shard_server::StoreView view{store.rows().snapshot()};
  for (std::uint16_t number = 0; number < store.shard_count(); ++number) {
    const ShardId shard(number);
    const shard_server::LocalShard* local = server.shards().current(shard);
    if (local != nullptr &&
        local->replica->applied() <= server.shards().core(shard).log().durable()) {
      view.replicas.push_back(
          {shard, local->replica->applied(), server.members().has_all_until(shard)});
    }
  }
  return view;
}

}  // namespace

// Linux keeps a priority for each thread. A failure only makes the backup compete with clients.
void lower_priority_for_backups() {
  const int usual = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  static_cast<void>(
      ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), usual + kBackupNiceness));
}

// --- asking --------------------------------------------------------------------------------------

// This node needs no network, and one that is being removed may end before the backup does.
std::vector<BackupExchange::Port::Holder> BackupExchange::Port::holders() const {
  const auto known = exchange_.shards_.cluster().snapshot();
  std::vector<membership::Node> nodes = known->state.value_or(membership::State()).nodes;
  std::ranges::sort(nodes, {}, [&](const membership::Node& node) {
    return std::pair(node.id != known->self, node.is_retiring);
  });
  std::vector<Holder> all;
  all.reserve(nodes.size());
  for (const membership::Node& node : nodes) {
    all.push_back({node.id, node.address});
  }
  return all;
}

std::map<NodeId, std::string> BackupExchange::Port::ask(std::span<const Holder> nodes,
                                                        const std::string& question,
                                                        Duration patience) {
  using Answer = std::optional<std::string>;
  const Instant until = now() + patience;
  // A promise that this function shares is never broken.
  std::map<NodeId, std::shared_ptr<std::promise<Answer>>> promises;
  std::map<NodeId, std::future<Answer>> futures;
  for (const Holder& node : nodes) {
    const auto promise = promises[node.id] = std::make_shared<std::promise<Answer>>();
    futures[node.id] = promise->get_future();
    exchange_.call(node.id, question,
                   [promise](Answer one) { promise->set_value(std::move(one)); });
  }
  std::map<NodeId, std::string> answers;
  for (auto& [node, future] : futures) {
    std::future_status status = future.wait_for(Duration());
    while (status != std::future_status::ready && now() < until && wait({})) {
      status = future.wait_for(kBackupCancelInterval);
    }
    if (Answer answer = status == std::future_status::ready ? future.get() : std::nullopt) {
      answers.emplace(node, *std::move(answer));
    }
  }
  return answers;
}

void BackupExchange::call(NodeId to, const std::string& question, Reply reply) {
  const std::lock_guard lock(calling_);
  if (is_stopping_) {
    reply(std::nullopt);
  } else if (to == shards_.cluster().snapshot()->self) {
    take(question, std::move(reply));
  } else {
    shards_.peers()->calls().call(to, question, std::move(reply));
  }
}

// --- answering -----------------------------------------------------------------------------------

void BackupExchange::take(std::string question, Reply reply) {
  std::unique_lock lock(mutex_);
  if (is_stopping_ || questions_.size() == kBackupQuestionsMax) {
    lock.unlock();
    reply(std::nullopt);
    return;
  }
  if (!std::exchange(has_started_, true)) {
    runner_.start("backup-holder", [this] { run(); });
  }
  questions_.emplace_back(std::move(question), std::move(reply));
  changed_.notify_all();
}

void BackupExchange::stop() {
  {
    const std::scoped_lock lock(calling_, mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  runner_.join();
}

void BackupExchange::run() {
  lower_priority_for_backups();
  shard_server::BackupHolder holder([this] { return take_view(); }, store_.shard_count(),
                                    crypto::make_hash_key());
  while (true) {
    holder.expire(clock_.now());
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kViewExpiryInterval,
                      [&] { return is_stopping_ || !questions_.empty(); });
    if (is_stopping_) {
      return;
    }
    if (!questions_.empty()) {
      const auto [question, reply] = std::move(questions_.front());
      questions_.pop_front();
      lock.unlock();
      reply(holder.answer(question, clock_.now()));
    }
  }
}

Result<shard_server::StoreView> BackupExchange::take_view() {
  const auto promise = std::make_shared<std::promise<shard_server::StoreView>>();
  auto view = promise->get_future();
  shards_.post([promise, &store = store_](shard_server::ShardServer& server) {
    promise->set_value(store_view_of(server, store));
  });
  if (view.wait_for(kStoreViewPatience) != std::future_status::ready) {
    return fail(Error{"its shards do not answer"});
  }
  return view.get();
}

}  // namespace godwit::node
