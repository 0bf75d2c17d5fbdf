#include "broker/node/store/backup_files.h"

#include <utility>

#include "base/os/user_file.h"

namespace godwit::node {

Result<shard_server::AccessFiles> read_access_files(const config::AccessConfig& config) {
  using shard_server::AccessFile;
  shard_server::AccessFiles files;
  for (const auto& [which, path] : {std::pair(AccessFile::kPasswords, config.password_file),
                                    std::pair(AccessFile::kRules, config.rules_file)}) {
    if (path.empty()) {
      continue;
    }
    auto content = os::read_file(path, shard_server::kBackupBodyBytesMax);
    if (!content) {
      return fail(std::move(content.error()));
    }
    files[which] = *std::move(content);
  }
  return files;
}

}  // namespace godwit::node
