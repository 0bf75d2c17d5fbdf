#include "broker/cli/backup/backup.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "base/encoding/percent.h"
#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "base/os/file.h"
#include "broker/admin/api/route.h"
#include "broker/cli/backup/stopped_nodes.h"
#include "broker/cli/common/running_node.h"
#include "broker/cli/common/table_text.h"
#include "broker/config/print/report.h"
#include "broker/shard_server/backup/backup_check.h"

namespace godwit::cli {

namespace {

constexpr Duration kBackupPollInterval = std::chrono::milliseconds(20);
constexpr Duration kBackupProgressInterval = std::chrono::seconds(5);

std::unexpected<Error> not_whole(const std::string& why) {
  return fail(Error{"the backup is not whole: " + why});
}

// A BackupOutput is standard output or a file, and verifies what it gets. A file gets its name only
// when it is whole, so a failure leaves an earlier backup of that name as it was.
class BackupOutput {
 public:
  explicit BackupOutput(std::string path) : path_(std::move(path)) {}
  BackupOutput(const BackupOutput&) = delete;
  BackupOutput& operator=(const BackupOutput&) = delete;
  ~BackupOutput() {
    if (file_) {
      ::unlink(unfinished_.c_str());
    }
  }

  [[nodiscard]] Result<void> open() {
    if (path_ == "-") {
      return ::isatty(STDOUT_FILENO) == 0
                 ? Result<void>()
                 : fail(Error{
                       "a backup is no text for a terminal. Name a file, or redirect the output."});
    }
    if (struct stat found{}; ::stat(path_.c_str(), &found) == 0 && !S_ISREG(found.st_mode)) {
      return fail(Error{path_ + ": this is no regular file. Name one, or - for standard output."});
    }
    unfinished_ = path_ + ".unfinished-XXXXXX";
    file_ = os::Descriptor(::mkostemp(unfinished_.data(), O_CLOEXEC));
    return file_ ? Result<void>() : fail(os::system_error(path_, "cannot create"));
  }

  [[nodiscard]] Result<void> write(ByteView bytes) {
    if (const auto fits = check_.add(bytes); !fits) {
      return not_whole(fits.error().text);
    }
    const int to = file_ ? file_.get() : STDOUT_FILENO;
    for (ByteView rest = bytes; !rest.empty();) {
      const ssize_t count = ::write(to, rest.data(), rest.size());
      if (count < 0 && errno != EINTR) {
        return fail(os::system_error(path_, "cannot write"));
      }
      rest = rest.subspan(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    }
    // One large sync at the end would hold up those of a node on the same disk.
    if (file_ && !bytes.empty() && ::fdatasync(to) != 0) {
      return fail(os::system_error(path_, "cannot write"));
    }
    bytes_ += bytes.size();
    if (const Instant now = os::BootClock().now(); now >= next_line_) {
      next_line_ = now + kBackupProgressInterval;
      fmt::print(stderr, "{}\n", bytes_ == 0 ? "The node reads its shards." : size() + " so far.");
    }
    return {};
  }

  [[nodiscard]] std::uint64_t written_bytes() const { return bytes_; }
  [[nodiscard]] bool is_whole() const { return check_.result().has_value(); }

  [[nodiscard]] Result<void> finish() {
    if (const auto whole = check_.result(); !whole) {
      return not_whole(whole.error().text);
    }
    if (file_) {
      if (auto renamed = os::rename_file(unfinished_, path_); !renamed) {
        return renamed;
      }
      file_ = {};
    }
    fmt::print(stderr, "The backup is whole: {}.\n", size());
    return {};
  }

 private:
  [[nodiscard]] std::string size() const {
    return fmt::format("{:.1f} MiB", static_cast<double>(bytes_) / (1U << 20U));
  }

  const std::string path_;
  std::string unfinished_;
  os::Descriptor file_;
  shard_server::BackupCheck check_;
  std::uint64_t bytes_ = 0;
  Instant next_line_ = os::BootClock().now() + kBackupProgressInterval;
};

// A node of 0.2.0 takes no offset, and would answer a repeated request with the next piece.
Result<void> fetch_pieces(const RunningNode& node, const std::string& path, bool takes_offset,
                          BackupOutput& output) {
  http::Request request{"POST",
                        std::string(admin::kApiPrefix) + path + "/next",
                        {{"Content-Type", "application/json"}}};
  while (true) {
    if (takes_offset) {
      request.body = admin::text_of(admin::Json{{"offset", output.written_bytes()}});
    }
    const auto bytes = takes_offset ? node.fetch_patiently(request) : node.fetch(request);
    if (!bytes) {
      // Only the bytes say whether they are whole. The lines after the first help to find a node.
      const std::string& why = bytes.error().text;
      return output.is_whole() || bytes.error().status == 410
                 ? Result<void>()
                 : not_whole(why.substr(0, why.find('\n')));
    }
    if (auto written = output.write(as_bytes(*bytes)); !written) {
      return written;
    }
    if (bytes->empty()) {
      std::this_thread::sleep_for(kBackupPollInterval);
    }
  }
}

Result<void> fetch_backup(const RunningNode& node, BackupOutput& output) {
  const auto begun = node.call("POST", "backups");
  if (!begun) {
    return fail(Error{begun.error().text});
  }
  const std::string path = "backups/" + percent_encoded(cell_of(*begun, "id"));
  Result<void> fetched = fetch_pieces(node, path, begun->contains("takes_offset"), output);
  if (!fetched) {
    static_cast<void>(node.call("DELETE", path));  // Otherwise it ends by itself.
  }
  return fetched;
}

}  // namespace

int run_command(const BackupCommand& command) {
  if (command.file == "verify") {
    fmt::print(stderr, "This makes a backup named \"verify\". To check one, add its name.\n");
  }
  Result<config::Config, Problems> config =
      !command.directory.empty() || !command.remote.address.empty() ? config::Config()
      : command.is_stopped ? config::load_config(command.sources)
                           : local_config(command.sources);
  if (!config) {
    return config::report(config.error());
  }
  if (!command.directory.empty()) {
    config->storage.directory = command.directory;
  }
  if (config->cluster.is_edge()) {
    return config::report(
        {Error{"an edge node has no store to back up. Run this on a storage node, or name any node "
               "with --http"}});
  }
  if (!config->storage.enabled) {
    return config::report({Error{"storage.enabled is false, so the node has no store to back up"}});
  }
  const auto node = RunningNode::find(command.sources, config->storage.directory, command.remote);
  if (!node) {
    return config::report(node.error());
  }
  BackupOutput output(command.file);
  if (auto opened = output.open(); !opened) {
    return config::report({std::move(opened.error())});
  }
  // A closed pipe and a limit on the size of files become errors of a write.
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
  static_cast<void>(std::signal(SIGXFSZ, SIG_IGN));
  const auto write = [&](ByteView bytes) { return output.write(bytes); };
  Result<void> done = command.is_stopped ? back_up_stopped_nodes(command, *config, write)
                                         : fetch_backup(*node, output);
  done = done ? output.finish() : done;
  return done ? os::kExitOk : complain(done.error().text);
}

}  // namespace godwit::cli
