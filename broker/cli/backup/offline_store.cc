#include "broker/cli/backup/offline_store.h"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>

#include "base/os/exit_code.h"
#include "base/os/user_file.h"
#include "broker/node/store/node_time.h"
#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/members/stored_member.h"

namespace godwit::cli {

using storage::rocks::NodeDirectory;

Result<void> OfflineStore::find(const std::string& path) {
  if (!os::file_exists(path)) {
    return fail(Error{fmt::format("{}: there is no such directory", path)});
  }
  path_ = path;
  auto directory = NodeDirectory::open(path, {});
  if (!directory || !directory->identity()) {
    return fail(directory ? Error{fmt::format("{}: there is no store yet", path)}
                          : directory.error());
  }
  directory_.emplace(*std::move(directory));
  return {};
}

Result<void> OfflineStore::create(const std::string& path,
                                  const storage::rocks::Identity& identity) {
  path_ = path;
  auto directory = NodeDirectory::open(path, {});
  if (!directory) {
    return fail(std::move(directory.error()));
  }
  if (directory->identity()) {
    return fail(Error{fmt::format(
        "{}: there is a store already. Move the directory away, or name another one.", path)});
  }
  return directory_.emplace(*std::move(directory)).found(identity, *this);
}

Result<void> OfflineStore::open(const storage::rocks::RowsOptions& options) {
  auto opened = directory_->open_store({}, options, *this);
  if (!opened) {
    return fail(std::move(opened.error()));
  }
  opened_.emplace(*std::move(opened));
  return {};
}

std::uint64_t OfflineStore::time() const {
  return node::NodeTime(path_, os::BootClock(), os::SystemWallClock()).now();
}

void OfflineStore::end(std::string_view what) {
  fmt::print(stderr, "godwit: the disk failed: {}\n{}\n", what, advice_);
  std::_Exit(os::kExitDisk);
}

StoredPlacement::StoredPlacement(const storage::Reader& rows, std::uint16_t shard_count) {
  // The addresses of the seeds do not matter here.
  if (const auto record = shard_server::read_record(rows, {{"1", "2", "3"}, shard_count + 1U})) {
    record_ = record->value_or(membership::Record());
  } else {
    is_unreadable_ = true;
  }
}

bool StoredPlacement::is_elsewhere(ShardId shard) const {
  return shard_server::is_elsewhere(record_, shard_server::group_of(shard));
}

}  // namespace godwit::cli
