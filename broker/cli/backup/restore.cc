#include <fcntl.h>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <utility>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "base/os/user_file.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/cli/backup/backup.h"
#include "broker/cli/backup/offline_store.h"
#include "broker/cli/common/running_node.h"
#include "broker/config/print/report.h"
#include "broker/node/store/node_time.h"
#include "broker/node/store/stored_shards.h"
#include "broker/shard_server/backup/backup_check.h"
#include "broker/shard_server/backup/backup_intake.h"
#include "broker/shard_server/backup/more_shards.h"

namespace godwit::cli {

namespace {

using shard_server::AccessFile;
using shard_server::BackupHeader;
using shard_server::BackupParser;

constexpr Duration kRestoreProgressInterval = std::chrono::seconds(5);

// A BackupInput reads the records of a file or of standard input.
class BackupInput {
 public:
  explicit BackupInput(std::string path) : path_(std::move(path)) {}

  // Returns the next bytes, which are none at the end. A caller of `open` does not call it.
  [[nodiscard]] Result<ByteView> read() {
    if (!file_) {
      file_ = os::Descriptor(path_ == "-" ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                                          : ::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    }
    if (!file_) {
      return fail(os::system_error(path_, "cannot open"));
    }
    ssize_t count = 0;
    while ((count = ::read(file_.get(), piece_.data(), piece_.size())) < 0) {
      if (errno != EINTR) {
        return fail(os::system_error(path_, "cannot read"));
      }
    }
    return ByteView(piece_).first(static_cast<std::size_t>(count));
  }

  [[nodiscard]] Result<BackupHeader> open() {
    const auto first = next();
    if (!first) {
      return fail(first.error());
    }
    const bool is_header = *first && (*first)->kind == shard_server::BackupRecordKind::kHeader;
    const auto header = is_header ? shard_server::read_backup_header((*first)->body) : std::nullopt;
    return header ? Result<BackupHeader>(*header) : fail(about_it({"it is empty or damaged"}));
  }

  // Returns nothing at the end of the input.
  [[nodiscard]] Result<std::optional<BackupParser::Record>> next() {
    while (true) {
      if (auto record = parser_.next(); !record || *record) {
        return record ? record : fail(about_it(record.error()));
      }
      const auto piece = read();
      if (!piece) {
        return fail(piece.error());
      }
      if (piece->empty()) {
        return parser_.has_rest() ? fail(about_it({"it is cut off in the middle of a record"}))
                                  : Result<std::optional<BackupParser::Record>>();
      }
      parser_.add(*piece);
    }
  }

  [[nodiscard]] Error about_it(const Error& error) const { return {path_ + ": " + error.text}; }

 private:
  const std::string path_;
  os::Descriptor file_;
  Bytes piece_ = Bytes(std::size_t{1} << 20U);
  BackupParser parser_;
};

std::string path_of(AccessFile which, const std::string& folder) {
  return folder + (which == AccessFile::kPasswords ? "/passwords" : "/rules");
}

Result<void> check_access_folder(const std::string& folder) {
  if (::access((folder + "/.").c_str(), W_OK) != 0) {
    return fail(os::system_error(folder, "cannot write into the folder"));
  }
  for (const AccessFile which : {AccessFile::kPasswords, AccessFile::kRules}) {
    if (os::file_exists(path_of(which, folder))) {
      return fail(Error{path_of(which, folder) +
                        ": the file exists. Move it away, or name another folder."});
    }
  }
  return {};
}

// Returns the files of the backup.
Result<shard_server::AccessFiles> fill(OfflineStore& store, const BackupHeader& header,
                                       std::uint16_t shard_count, BackupInput& input) {
  if (auto opened = store.open(); !opened) {
    return fail(std::move(opened.error()));
  }
  shard_server::BackupIntake intake(store.rows(), store.markers(), header);
  Instant next_line = os::BootClock().now() + kRestoreProgressInterval;
  auto record = input.next();
  for (; record && *record; record = input.next()) {
    if (const auto taken = intake.take(**record); !taken) {
      return fail(input.about_it(taken.error()));
    }
    if (os::BootClock().now() >= next_line) {
      next_line += kRestoreProgressInterval;
      fmt::print(stderr, "{} of {} shards so far.\n", intake.whole_shards(), header.shard_count);
    }
  }
  if (!record) {
    return fail(record.error());
  }
  if (auto set = node::NodeTime::set(store.path(), header.node_time_ms, header.made_at_ms); !set) {
    return fail(std::move(set.error()));
  }
  if (const auto whole =
          intake.finish(records::from_milliseconds(store.time()), crypto::make_hash_key());
      !whole) {
    return fail(input.about_it(whole.error()));
  }
  if (shard_count != header.shard_count) {
    fmt::print(stderr, "Dividing {} shards into {}.\n", header.shard_count, shard_count);
    const auto divided = shard_server::multiply_shards(store.rows(), store.markers(), header,
                                                       shard_count, crypto::make_hash_key());
    if (!divided) {
      return fail(input.about_it(divided.error()));
    }
  }
  // No node starts without this row, so none starts with a store that is half restored.
  storage::Batch last;
  node::put_shard_count(shard_count, last);
  store.rows().write(last, storage::Sync::kYes);
  store.opened().keep_synced_end(storage::Sync::kYes);
  return intake.files();
}

Result<void> write_access_files(const shard_server::AccessFiles& files, const std::string& folder) {
  if (folder.empty()) {
    fmt::print("{}", files.empty()
                         ? ""
                         : "Stored users, rules and connectors are restored. The backup also has a "
                           "password file or a rules file, which --access-files writes.\n");
    return {};
  }
  for (const auto& [which, content] : files) {
    if (auto written = os::replace_file(path_of(which, folder), content); !written) {
      return written;
    }
    fmt::print("Wrote {}.\n", path_of(which, folder));
  }
  return {};
}

Result<BackupHeader> verify_whole(BackupInput input) {
  shard_server::BackupCheck check;
  while (true) {
    const auto piece = input.read();
    if (!piece) {
      return fail(piece.error());
    }
    if (const auto fits = piece->empty() ? check.result() : check.add(*piece); !fits) {
      return fail(input.about_it(fits.error()));
    }
    if (piece->empty()) {
      return check.header();
    }
  }
}

std::string made_at(const BackupHeader& header) {
  return fmt::format("{:%F %T} UTC",
                     fmt::gmtime(static_cast<std::time_t>(header.made_at_ms / 1000)));
}

storage::rocks::Identity identity_for(const BackupHeader& header) {
  storage::rocks::Identity identity{.cluster = {header.cluster},
                                    .format = storage::rocks::kNewestFormat};
  crypto::fill_random(identity.node.bytes);
  crypto::fill_random(identity.disk.bytes);
  return identity;
}

}  // namespace

int run_command(const VerifyBackupCommand& command) {
  const auto header = verify_whole(BackupInput(command.file));
  if (!header) {
    return complain(header.error().text);
  }
  fmt::print("{}: the backup of {} is whole. It has {} shards.\n", command.file, made_at(*header),
             header->shard_count);
  return os::kExitOk;
}

int run_command(const RestoreCommand& command) {
  if (auto usable =
          command.access_files.empty() ? Result<void>() : check_access_folder(command.access_files);
      !usable) {
    return config::report({std::move(usable.error())});
  }
  BackupInput input(command.file);
  const auto header = input.open();
  if (!header) {
    return complain(header.error().text);
  }
  const std::uint16_t count = command.shard_count != 0 ? command.shard_count : header->shard_count;
  if (count % header->shard_count != 0) {
    return config::report({Error{fmt::format(
        "--shards {0}: the backup has {1} shards, and a restore can only divide each into equal "
        "parts. Name a multiple of {1}",
        count, header->shard_count)}});
  }
  OfflineStore store("Empty the directory before the next attempt.");
  if (auto created = store.create(command.directory, identity_for(*header)); !created) {
    return config::report({std::move(created.error())});
  }
  const auto files = fill(store, *header, count, input);
  if (!files) {
    const Result<void> emptied = store.destroy();
    return complain(files.error().text + "\n" +
                    (emptied ? "Nothing was restored." : emptied.error().text));
  }
  fmt::print(
      "{} has the backup of {}. Its node needs storage.shards = {}. For a cluster, "
      "cluster.id is in the line \"cluster\" of the file FORMAT there.\n"
      "Up to five nodes will each copy all of it, until you run `godwit cluster copies 3`.\n"
      "A shard will have three voters. For five, run `godwit cluster copies 5` instead.\n",
      command.directory, made_at(*header), count);
  const auto written = write_access_files(*files, command.access_files);
  return written ? os::kExitOk : complain(written.error().text);
}

}  // namespace godwit::cli
