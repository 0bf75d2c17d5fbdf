#include "storage/rocksdb/node_directory.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/check.h"

namespace godwit::storage::rocks {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kFormat = "FORMAT";
constexpr std::string_view kFormatUnfinished = "FORMAT.new";  // Exists while a store is created.
constexpr std::string_view kFormatRaised = "FORMAT.next";     // Exists while FORMAT is rewritten.
constexpr std::string_view kLock = "LOCK";
constexpr std::string_view kRows = "rows";
constexpr std::string_view kMarkers = "markers";
constexpr std::string_view kBallast = "ballast";
constexpr std::size_t kFormatBytesMax = 4096;

Result<void> make_folder(const std::string& path) {
  if (::mkdir(path.c_str(), 0700) == 0) {
    const std::string parent = fs::path(path).parent_path().string();
    return os::sync_folder(parent.empty() ? "." : parent);
  }
  if (errno != EEXIST) {
    return fail(os::system_error(path, "cannot make the folder"));
  }
  return {};
}

// Returns true for a name that an empty directory may hold. A dedicated volume has lost+found.
bool is_nothing(const std::string& name) {
  static constexpr std::array<std::string_view, 3> kNothing = {kLock, kBallast, "lost+found"};
  return std::find(kNothing.begin(), kNothing.end(), name) != kNothing.end();
}

// Returns the first file, by name, that makes the directory count as not empty.
Result<std::optional<std::string>> first_file(const std::string& path) {
  std::error_code error;
  std::optional<std::string> first;
  for (fs::directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (!is_nothing(name) && (!first || name < *first)) {
      first = name;
    }
  }
  if (error) {
    return fail(Error{fmt::format("{}: cannot list the folder: {}", path, error.message())});
  }
  return first;
}

// Returns nothing if the directory is empty, or if the creation of its store was interrupted.
Result<std::optional<Identity>> identity_in(const std::string& folder) {
  const std::string path = fmt::format("{}/{}", folder, kFormat);
  if (os::exists(path)) {
    const auto text = os::read_file(path, kFormatBytesMax);
    if (!text) {
      return fail(text.error());
    }
    auto parsed = parse_format(path, *text);
    if (!parsed) {
      return fail(std::move(parsed.error()));
    }
    return *parsed;
  }
  if (os::exists(fmt::format("{}/{}", folder, kFormatUnfinished))) {
    return std::nullopt;  // The other files were never used; found() begins again.
  }
  const auto first = first_file(folder);
  if (!first) {
    return fail(first.error());
  }
  if (*first) {
    return fail(Error{fmt::format(
        "{}: the folder is not empty (it has \"{}\"), but the file FORMAT, which says whose store "
        "it is, is missing. If this is the store of a node, put FORMAT back from a backup; if not, "
        "give the node a folder of its own.",
        folder, **first)});
  }
  return std::nullopt;
}

// Returns whether this process may read, write and enter the folder. If not, errno says why.
bool may_use(const std::string& folder) {
  return ::faccessat(AT_FDCWD, folder.c_str(), R_OK | W_OK | X_OK, AT_EACCESS) == 0;
}

}  // namespace

void OpenedStore::keep_synced_end(Sync sync) const {
  const Bytes end = encode(rows.store->synced_end());
  markers.file->write(std::array{Marker{kSyncedEndSlot, end}}, sync);
}

NodeDirectory::NodeDirectory(std::string path, LockFile lock, const DirectoryOptions& options)
    : path_(std::move(path)),
      lock_(std::move(lock)),
      space_(path_, options.watermark),
      ballast_(file(kBallast), options.ballast) {}

std::string NodeDirectory::file(std::string_view name) const {
  return fmt::format("{}/{}", path_, name);
}

Result<NodeDirectory> NodeDirectory::open(const std::string& path,
                                          const DirectoryOptions& options) {
  auto made = make_folder(path);
  if (!made) {
    return fail(std::move(made.error()));
  }
  auto lock = LockFile::take(fmt::format("{}/{}", path, kLock));
  if (!lock) {
    return fail(std::move(lock.error()));
  }
  NodeDirectory directory(path, std::move(*lock), options);
  const auto space = directory.space_.measure();
  if (!space) {
    return fail(space.error());
  }
  const auto released = directory.ballast_.release_if_low(*space);
  if (!released) {
    return fail(released.error());
  }
  directory.ballast_released_ = *released;
  auto read = directory.read_identity();
  if (!read) {
    return fail(std::move(read.error()));
  }
  return directory;
}

Result<void> NodeDirectory::check(const std::string& path, const ExpectedIdentity& expected) {
  if (!os::exists(path)) {
    const fs::path normal = path.substr(0, path.find_last_not_of('/') + 1);
    const std::string parent = normal.has_parent_path() ? normal.parent_path().string() : ".";
    if (!may_use(parent + "/.")) {
      return fail(os::system_error(path, "cannot make the folder"));
    }
    return {};
  }
  if (!may_use(path + "/.")) {
    return fail(os::system_error(path, "cannot write into the folder"));
  }
  for (const std::string_view name : {kLock, kMarkers, kRows}) {
    const std::string inner = fmt::format("{}/{}", path, name);
    if (os::exists(inner) && ::faccessat(AT_FDCWD, inner.c_str(), R_OK | W_OK, AT_EACCESS) != 0) {
      return fail(os::system_error(inner, "cannot write"));
    }
  }
  const auto identity = identity_in(path);
  if (!identity) {
    return fail(identity.error());
  }
  return *identity ? compare(path, **identity, expected) : Result<void>();
}

Result<void> NodeDirectory::read_identity() {
  auto identity = identity_in(path_);
  if (!identity) {
    return fail(std::move(identity.error()));
  }
  identity_ = *identity;
  return {};
}

Result<void> NodeDirectory::clear_unfinished() const {
  for (const std::string_view name : {kRows, kMarkers}) {
    std::error_code error;
    fs::remove_all(file(name), error);
    if (error) {
      return fail(Error{fmt::format("{}: cannot remove: {}", file(name), error.message())});
    }
  }
  return {};
}

Result<void> NodeDirectory::found(const Identity& identity, Fatal& fatal) {
  CHECK(!identity_);
  // FORMAT gets its name last, so its presence means that the store is complete. Until then
  // FORMAT.new marks the files as unused, so that an interrupted creation does not look like
  // damage.
  Result<void> done = os::write_file(file(kFormatUnfinished), format_text(identity));
  if (done) {
    done = os::sync_folder(path_);
  }
  if (done) {
    done = clear_unfinished();
  }
  if (done) {
    done = MarkerFile::make(file(kMarkers));
  }
  if (done) {
    done = RocksStore::make(file(kRows), fatal);
  }
  if (done) {
    done = os::rename_file(file(kFormatUnfinished), file(kFormat));
  }
  if (done) {
    identity_ = identity;
  }
  return done;
}

Result<void> NodeDirectory::remove_store() {
  identity_.reset();
  const Result<void> renamed = os::rename_file(file(kFormat), file(kFormatUnfinished));
  return renamed ? clear_unfinished() : renamed;
}

Result<void> NodeDirectory::raise_format(unsigned format) {
  Identity raised = identity_.value();
  if (std::exchange(raised.format, format) >= format) {
    return {};
  }
  // FORMAT.new must not be used here: without FORMAT, it would mark the store as unused.
  const std::string next = file(kFormatRaised);
  Result<void> done = os::write_file(next, format_text(raised));
  if (done) {
    done = os::rename_file(next, file(kFormat));
  }
  if (done) {
    identity_->format = format;
  }
  return done;
}

Result<OpenedStore> NodeDirectory::open_store(const ExpectedIdentity& expected, RowsOptions options,
                                              Fatal& fatal) const {
  CHECK(identity_.has_value());
  auto same = compare(path_, *identity_, expected);
  if (!same) {
    return fail(std::move(same.error()));
  }
  auto markers = MarkerFile::open(file(kMarkers), fatal);
  if (!markers) {
    return fail(std::move(markers.error()));
  }
  if (const auto kept = markers->file->read(kSyncedEndSlot)) {
    options.synced_end = decode_synced_end(*kept);
  }
  auto rows = RocksStore::open(file(kRows), options, fatal);
  if (!rows) {
    return fail(std::move(rows.error()));
  }
  return OpenedStore{std::move(*rows), std::move(*markers)};
}

}  // namespace godwit::storage::rocks
