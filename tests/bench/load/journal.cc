#include "tests/bench/load/journal.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace godwit::bench {
namespace {

std::size_t whole_records(int file) {
  struct stat status{};
  return ::fstat(file, &status) == 0 ? static_cast<std::size_t>(status.st_size) / sizeof(Record)
                                     : 0;
}

}  // namespace

Journal::Journal(const std::string& path) {
  if (path.empty()) {
    return;
  }
  file_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (file_ < 0) {
    problem_ = path + ": " + std::strerror(errno);
    return;
  }
  // New records follow the last whole one.
  const auto end = static_cast<off_t>(whole_records(file_) * sizeof(Record));
  if (::ftruncate(file_, end) != 0 || ::lseek(file_, end, SEEK_SET) != end) {
    problem_ = path + ": " + std::strerror(errno);
  }
}

Journal::~Journal() {
  if (file_ >= 0) {
    write();
    ::close(file_);
  }
}

std::vector<Record> Journal::read() const {
  std::vector<Record> records(file_ >= 0 ? whole_records(file_) : 0);
  auto* bytes = reinterpret_cast<char*>(records.data());
  const std::size_t size = records.size() * sizeof(Record);
  std::size_t got = 0;
  while (got < size) {
    const ssize_t more = ::pread(file_, bytes + got, size - got, static_cast<off_t>(got));
    if (more <= 0) {
      break;
    }
    got += static_cast<std::size_t>(more);
  }
  records.resize(got / sizeof(Record));
  return records;
}

void Journal::write() {
  const auto* bytes = reinterpret_cast<const char*>(unwritten_.data());
  std::size_t left = unwritten_.size() * sizeof(Record);
  while (left > 0) {
    const ssize_t written = ::write(file_, bytes, left);
    if (written < 0 && errno == EINTR) {
      continue;
    }
    if (written < 0) {
      // A verdict without its evidence would be worth nothing.
      std::perror("godwit_load: journal");
      std::abort();
    }
    bytes += written;
    left -= static_cast<std::size_t>(written);
  }
  unwritten_.clear();
}

}  // namespace godwit::bench
