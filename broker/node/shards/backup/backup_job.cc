#include "broker/node/shards/backup/backup_job.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/access/crypto/kernel_random.h"
#include "broker/node/store/backup_files.h"

namespace godwit::node {
namespace {

constexpr std::size_t kBackupPieceBytes = shard_server::BackupWindow::kAnswerBytesMax;
constexpr std::size_t kBackupPiecesMax = 8;
// A backup that nobody has fetched for this long gives way to a new one.
constexpr Duration kBackupGivesWayAfter = std::chrono::seconds(3);
// After this time it is given up, because its snapshot keeps removed rows on the disk.
constexpr Duration kBackupPatience = std::chrono::minutes(10);
constexpr Duration kCatchingUpPatience = std::chrono::seconds(20);
constexpr Duration kBackupRetryInterval = std::chrono::milliseconds(100);
constexpr int kBackupViewsMax = 10;
constexpr std::uint64_t kFirstBackupIdMax = admin::kBackupIdsOfNode / 2;

std::unexpected<Error> given_up() {
  return fail(
      Error{"this backup is over: it was not fetched in time, was cancelled, or has been fetched "
            "to its end"});
}

std::unexpected<Error> not_begun() {
  return fail(Error{"the node has restarted since that backup began, or has never begun it"});
}

}  // namespace

BackupJob::BackupJob(Needs needs)
    : needs_(std::move(needs)),
      made_(needs_.metrics.add({MetricKind::kCounter, "godwit_backups_total",
                                "Backups that this node has ended.", "result", "made"})),
      failed_(needs_.metrics.add({MetricKind::kCounter, "godwit_backups_total",
                                  "Backups that this node has ended.", "result", "failed"})),
      last_made_(needs_.metrics.add(
          {MetricKind::kGauge, "godwit_backup_last_made_timestamp_seconds",
           "When this process last handed over a full backup, as Unix time; 0 if never."})),
      first_id_(1 + crypto::KernelRandom().next_u64() % kFirstBackupIdMax) {}

BackupJob::~BackupJob() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    order_.reset();
  }
  changed_.notify_all();
}

// --- the service thread --------------------------------------------------------------------------

Result<std::uint64_t> BackupJob::begin() {
  const Instant now = needs_.clock.now();
  if (order_ && now < fetched_at_ + kBackupGivesWayAfter) {
    return fail(Error{"another backup of this node is under way"});
  }
  if (order_) {
    end("another backup has begun");
  }
  if (next_id_ == first_id_) {
    runner_.start("backup", [this] { run(); });
  }
  fetched_at_ = now;
  needs_.log.info("backup_started");
  const std::lock_guard lock(mutex_);
  order_ = {next_id_++, now, needs_.access()};
  changed_.notify_all();
  return order_->id;
}

Result<std::optional<std::string>> BackupJob::next(std::uint64_t id,
                                                   std::optional<std::uint64_t> offset) {
  if (!order_ || order_->id != id) {
    return has_begun(id) ? given_up() : not_begun();
  }
  if (!window_.confirm(offset.value_or(window_.sent()))) {
    return fail(Error{fmt::format("the backup can go on only at an offset from {} to {}",
                                  window_.confirmed(), window_.sent())});
  }
  fetched_at_ = needs_.clock.now();
  std::unique_lock lock(mutex_);
  if (window_.is_empty() && !pieces_.empty()) {
    window_.fill(std::move(pieces_.front()));
    pieces_.pop_front();
    changed_.notify_all();
  }
  if (!window_.is_empty() || !outcome_) {
    return window_.answer();
  }
  const Result<void> outcome = *outcome_;
  lock.unlock();
  end(outcome ? "" : outcome.error().text);
  return outcome ? Result<std::optional<std::string>>() : fail(outcome.error());
}

Result<void> BackupJob::cancel(std::uint64_t id) {
  if (order_ && order_->id == id) {
    end("the command could not fetch or write it");
  }
  return has_begun(id) ? Result<void>() : not_begun();
}

void BackupJob::look() {
  if (order_ && needs_.clock.now() >= fetched_at_ + kBackupPatience) {
    end("nobody fetches it");
  }
}

void BackupJob::end(std::string_view why) {
  if (why.empty()) {
    made_.increment();
    last_made_.set(
        static_cast<std::int64_t>(os::SystemWallClock().milliseconds_since_1970() / 1000));
    needs_.log.info("backup_made", {{"bytes", std::to_string(window_.confirmed())}});
  } else {
    failed_.increment();
    needs_.log.warn("backup_failed", {{"what", why}});
  }
  window_ = {};
  const std::lock_guard lock(mutex_);
  order_.reset();
  outcome_.reset();
  pieces_.clear();
  changed_.notify_all();
}

// --- the job's thread ----------------------------------------------------------------------------

void BackupJob::run() {
  lower_priority_for_backups();
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [&] { return is_stopping_ || (order_ && !outcome_); });
    if (is_stopping_) {
      return;
    }
    const Order order = *order_;
    lock.unlock();
    Result<void> outcome = make(order);
    lock.lock();
    if (order_ && order_->id == order.id) {
      outcome_ = std::move(outcome);
    }
  }
}

Result<void> BackupJob::make(const Order& order) {
  const NodeStore& store = needs_.store;
  const shard_server::BackupHeader header{
      store.cluster_id().bytes, store.shard_count(), !store.plan().is_alone(),
      os::SystemWallClock().milliseconds_since_1970(), store.time()};
  const auto files = read_access_files(order.access);
  if (!files) {
    return fail(files.error());
  }
  if (is_spread()) {
    const std::string_view first_line =
        needs_.shards.cluster().snapshot()->state->has(membership::Feature::kRetainedVersions)
            ? shard_server::kThirdFormatFirstLine
            : shard_server::kSecondFormatFirstLine;
    return gather(order, shard_server::begin_backup(header, *files, first_line));
  }
  const auto before = wait_for_entries(order, order.began);
  if (!before) {
    return fail(before.error());
  }
  for (int views = 0; views < kBackupViewsMax; ++views) {
    const auto rows = store.rows().snapshot();
    shard_server::BackupSource source(*rows, header, crypto::make_hash_key());
    const auto fits = read(order, source, *before, needs_.clock.now());
    if (!fits) {
      return fail(fits.error());
    }
    if (*fits) {
      return send_all(order, source.begin(*files), source);
    }
  }
  return fail(
      Error{"the shards of this node lag behind each other, or keep changing their leaders. Try "
            "another node"});
}

bool BackupJob::is_spread() const {
  const auto known = needs_.shards.cluster().snapshot();
  return known->state && known->state->is_spread();
}

Result<void> BackupJob::gather(const Order& order, ByteView beginning) {
  BackupExchange::Port port(exchange_, [&](Duration time) { return pause(order, time); });
  shard_server::BackupGatherer gatherer(port, crypto::KernelRandom().next_u64(),
                                        needs_.store.shard_count());
  const Result<void> prepared = gatherer.prepare();
  return prepared ? send_all(order, beginning, gatherer) : prepared;
}

Result<bool> BackupJob::read(const Order& order, shard_server::BackupSource& source,
                             const Positions& before, Instant viewed) {
  const auto after = wait_for_entries(order, viewed);
  Result<void> done = after ? Result<void>() : fail(after.error());
  while (done && !source.has_read_all()) {
    done = source.read_shard();
    done = done ? pause(order, {}) : done;
  }
  if (!done) {
    return fail(std::move(done.error()));
  }
  return source.lies_between(before, *after) && source.is_consistent();
}

Result<BackupJob::Positions> BackupJob::wait_for_entries(const Order& order, Instant until) {
  // A node that is alone has written all that it has acknowledged.
  while (!needs_.store.plan().is_alone()) {
    const auto known = needs_.shards.cluster().snapshot();
    if (is_spread()) {
      return fail(Error{"the cluster has just become spread. Begin the backup again"});
    }
    if (known->has_all_until >= until && known->applied.size() == needs_.store.shard_count()) {
      return known->applied;
    }
    if (needs_.clock.now() >= until + kCatchingUpPatience) {
      return fail(Error{
          "this node cannot tell whether it has all that was acknowledged: it catches up, or its "
          "cluster has no majority. Try a node that is ready"});
    }
    if (auto paused = pause(order, kBackupRetryInterval); !paused) {
      return fail(std::move(paused.error()));
    }
  }
  return Positions();
}

template <class Source>
Result<void> BackupJob::send_all(const Order& order, ByteView beginning, Source& source) {
  Result<void> sent = send(order, beginning);
  while (sent) {
    const auto record = source.next();
    if (!record || !*record) {
      return record ? Result<void>() : fail(record.error());
    }
    sent = send(order, **record);
  }
  return sent;
}

// Small records share a piece, so that they need no request each.
Result<void> BackupJob::send(const Order& order, ByteView bytes) {
  std::unique_lock lock(mutex_);
  const auto is_current = [&] { return order_ && order_->id == order.id; };
  while (!bytes.empty()) {
    changed_.wait(lock, [&] { return !is_current() || pieces_.size() < kBackupPiecesMax; });
    if (!is_current()) {
      return given_up();
    }
    if (pieces_.empty() || pieces_.back().size() == kBackupPieceBytes) {
      pieces_.emplace_back();
    }
    const std::size_t size = std::min(bytes.size(), kBackupPieceBytes - pieces_.back().size());
    pieces_.back() += as_text(bytes.first(size));
    bytes = bytes.subspan(size);
  }
  return {};
}

Result<void> BackupJob::pause(const Order& order, Duration time) {
  std::unique_lock lock(mutex_);
  const bool is_over =
      changed_.wait_for(lock, time, [&] { return !order_ || order_->id != order.id; });
  return is_over ? given_up() : Result<void>();
}

}  // namespace godwit::node
