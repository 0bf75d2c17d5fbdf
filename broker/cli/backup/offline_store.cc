#include "broker/cli/backup/offline_store.h"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>

#include "base/os/exit_code.h"
#include "base/os/user_file.h"
#include "broker/node/store/node_time.h"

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

}  // namespace godwit::cli
