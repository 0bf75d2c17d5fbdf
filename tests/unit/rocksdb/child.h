// Child runs rocksdb_child (child_main.cc) and reads its output.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include <sys/types.h>

#include "base/os/file.h"

namespace godwit::storage::rocks {

// The destructor kills the process if it still runs.
class Child {
 public:
  // Throws if the program cannot be started.
  Child(const std::string& mode, const std::string& folder);
  ~Child();
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  [[nodiscard]] pid_t pid() const { return pid_; }
  // Waits for a line of the child's output. Returns nothing if the child has ended.
  [[nodiscard]] std::optional<std::string> read_line();
  // Sends SIGKILL, which is like a power cut for the process.
  void kill();
  // Closes the child's input, waits for its end, and returns the status from waitpid.
  int wait();
  // Returns all that the child wrote to standard error. Call it after wait().
  [[nodiscard]] std::string errors();

 private:
  pid_t pid_ = -1;
  int status_ = 0;
  os::Descriptor input_;
  os::Descriptor output_;
  os::Descriptor errors_;
  std::string unread_;
};

}  // namespace godwit::storage::rocks
