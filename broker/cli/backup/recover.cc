#include "broker/cli/backup/recover.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <string>
#include <utility>

#include "base/os/exit_code.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/cli/backup/offline_store.h"
#include "broker/config/print/report.h"
#include "broker/node/store/peer_disks.h"
#include "broker/node/store/stored_shards.h"
#include "broker/shard_server/backup/backup_gatherer.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/accepted_loss.h"

namespace godwit::cli {
namespace {

namespace rocks = storage::rocks;

std::unexpected<Problems> refuse_recovery(std::string text) {
  return fail(Problems{Error{std::move(text)}});
}

// Returns the error for a store whose remaining data was never a state of the node.
Error no_way_on(const std::string& directory) {
  return Error{
      fmt::format("{}: this is no loss that could be accepted: what is left was never the state of "
                  "the node. Restore a backup, or begin with an empty directory.",
                  directory)};
}

// Returns the error for a node of a cluster: only a node that is alone can accept a loss.
Error others_count_on_it(const std::string& directory) {
  return Error{
      fmt::format("{}: this is a node of a cluster, and the others count on what it has "
                  "acknowledged, so no loss can be accepted here. Start the node: it copies what "
                  "is damaged from the others. If it does not start, move the directory away.",
                  directory)};
}

// Recovery examines an opened store, prints its findings, and accepts a loss if told to.
class Recovery {
 public:
  Recovery(const RecoverCommand& command, rocks::OpenedStore& opened, const Say& say)
      : command_(command), opened_(opened), say_(say) {}

  [[nodiscard]] Result<RecoverOutcome, Problems> run() {
    tell_of_store();
    const auto count = node::read_shard_count(rows(), markers());
    if (!count) {
      return count.error().kind == storage::ErrorKind::kDamaged
                 ? nothing_left(count.error().text)
                 : refuse_recovery(count.error().text);
    }
    const StoredPlacement placement(rows(), count->value_or(0));
    if (command_.accept_loss && placement.may_be_spread()) {
      return fail(Problems{others_count_on_it(command_.directory)});
    }
    std::vector<node::StoredShard> shards;
    std::vector<ShardId> elsewhere;
    for (node::StoredShard& one : node::read_shards(rows(), markers(), count->value_or(0))) {
      if (placement.is_elsewhere(one.shard)) {
        elsewhere.push_back(one.shard);
      } else {
        shards.push_back(std::move(one));
      }
    }
    tell_of_shards(shards);
    if (!elsewhere.empty()) {
      say_(
          fmt::format("Only other nodes have {}. `godwit backup FILE --stopped` needs their "
                      "directories too, each after --with.",
                      shard_server::list_of_shards(elsewhere)));
    }
    const auto lacking = std::ranges::count_if(
        shards, [](const node::StoredShard& shard) { return !shard.missing.empty(); });
    if (lacking == 0 && !dropped()) {
      say_(elsewhere.empty() ? "Nothing is missing; the node starts."
                             : "Nothing is missing of its own shards; the node starts.");
      return RecoverOutcome{.starts = true};
    }
    if (!command_.accept_loss) {
      say_(
          fmt::format("{} of {} shards may lack something that was acknowledged. Nothing was "
                      "changed; with --accept-loss the node goes on with what is there.",
                      lacking, shards.size()));
      return RecoverOutcome{};
    }
    return accept(shards);
  }

 private:
  [[nodiscard]] storage::Store& rows() const { return *opened_.rows.store; }
  [[nodiscard]] storage::MarkerStore& markers() const { return *opened_.markers.file; }
  [[nodiscard]] bool dropped() const { return opened_.rows.recovery.dropped; }

  void tell_of_store() {
    for (const std::string& line : opened_.rows.recovery.lines) {
      say_(line);
    }
    if (opened_.markers.missing) {
      say_("The file of the end markers was missing and was made anew.");
    }
  }

  void tell_of_shards(const std::vector<node::StoredShard>& shards) {
    say_(fmt::format("{:>5}  {:>6}  {:>12}  {:>12}  {}", "shard", "term", "last index", "applied",
                     "missing"));
    for (const node::StoredShard& shard : shards) {
      if (!shard.recovery) {
        say_(fmt::format("{:>5}  {:>6}  {:>12}  {:>12}  {}", shard.shard.value(), "?", "?", "?",
                         shard.missing));
        continue;
      }
      const raft::Recovered& found = shard.recovery->recovered;
      say_(fmt::format("{:>5}  {:>6}  {:>12}  {:>12}  {}", shard.shard.value(),
                       found.hard_state.term.value(), replica::end_of(found).index.value(),
                       found.applied.last.index.value(),
                       shard.missing.empty() ? "nothing" : shard.missing));
    }
  }

  Result<RecoverOutcome, Problems> accept(const std::vector<node::StoredShard>& shards) {
    const bool readable = std::ranges::all_of(
        shards, [](const node::StoredShard& shard) { return shard.recovery.has_value(); });
    if (!readable) {
      return refuse_recovery(fmt::format(
          "{}: of a shard with `?` nothing is left that a node could go on with. Restore a backup, "
          "or begin with an empty directory.",
          command_.directory));
    }
    for (const node::StoredShard& shard : shards) {
      if (!shard.missing.empty() || dropped()) {
        shard_server::accept_loss_of(
            {shard.shard, static_cast<std::uint16_t>(shards.size()), crypto::make_hash_key()},
            *shard.recovery, rows(), markers());
      }
      if (!shard.missing.empty()) {
        say_(fmt::format("Shard {} goes on with what is there.", shard.shard.value()));
      }
    }
    return finish();
  }

  // Handles rows that end before the first shard was created, or that lack the number of shards.
  Result<RecoverOutcome, Problems> nothing_left(const std::string& why) {
    const auto first = rows().scan(storage::Table::kNode, {})->next();
    if (!first || *first) {
      return refuse_recovery(fmt::format(
          "{}: {}. Restore a backup, or begin with an empty directory.", command_.directory, why));
    }
    if (!command_.accept_loss) {
      say_("All rows are lost. Nothing was changed; with --accept-loss the node starts empty.");
      return RecoverOutcome{};
    }
    for (std::uint32_t slot = 0; slot < rocks::kSyncedEndSlot; ++slot) {
      if (markers().read(slot)) {
        markers().write(std::array{storage::Marker{slot, {}}}, storage::Sync::kNo);
      }
    }
    return finish();
  }

  Result<RecoverOutcome, Problems> finish() {
    rows().write({}, storage::Sync::kYes);
    opened_.keep_synced_end(storage::Sync::kYes);
    say_("The loss is accepted; the node starts.");
    return RecoverOutcome{.starts = true};
  }

  const RecoverCommand& command_;
  rocks::OpenedStore& opened_;
  const Say& say_;
};

}  // namespace

Result<RecoverOutcome, Problems> recover_store(const RecoverCommand& command, const Say& say) {
  OfflineStore store(
      "If the disk is well, a file is damaged: restore a backup, or begin with an empty "
      "directory.");
  if (auto found = store.find(command.directory); !found) {
    return refuse_recovery(std::move(found.error().text));
  }
  if (command.accept_loss && node::has_peer_disks(command.directory)) {
    return fail(Problems{others_count_on_it(command.directory)});
  }
  if (auto opened = store.open({.accept_damaged_log = command.accept_loss}); !opened) {
    Problems problems{std::move(opened.error())};
    if (command.accept_loss) {
      problems.push_back(no_way_on(command.directory));
    }
    return fail(std::move(problems));
  }
  // A shard that cannot be read to its end would look like one that lacks its newest entries.
  if (auto whole = store.rows().verify_checksums(); !whole) {
    return fail(Problems{Error{std::move(whole.error().text)}, no_way_on(command.directory)});
  }
  return Recovery(command, store.opened(), say).run();
}

int run_command(const RecoverCommand& command) {
  const auto outcome = recover_store(command, [](std::string_view line) {
    fmt::print(stdout, "{}\n", line);
    std::fflush(stdout);
  });
  if (!outcome) {
    return config::report(outcome.error());
  }
  return outcome->starts ? os::kExitOk : os::kExitUsage;
}

}  // namespace godwit::cli
