#include "broker/gateway/relay/child/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include "base/check.h"
#include "broker/gateway/relay/child/sandbox.h"
#include "broker/gateway/relay/frame.h"

namespace godwit::child {
namespace {

// This path names the node's program even after an upgrade has replaced the file.
constexpr const char* kOwnProgram = "/proc/self/exe";
constexpr std::array kInheritedVariables = {
    "LD_LIBRARY_PATH=", "ASAN_OPTIONS=", "UBSAN_OPTIONS=", "TSAN_OPTIONS="};

std::vector<std::string> variables_for_child(std::span<const std::string> environment) {
  // jemalloc otherwise reserves ever larger ranges and keeps them, which count towards the limit.
  std::vector<std::string> variables = {"MALLOC_CONF=retain:false"};
  for (const std::string& variable : environment) {
    if (std::ranges::any_of(kInheritedVariables,
                            [&](const char* name) { return variable.starts_with(name); })) {
      variables.push_back(variable);
    }
  }
  return variables;
}

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(), [](std::string& word) { return word.data(); });
  return pointers;
}

// Returns 0, or an errno.
int spawn(pid_t& pid, int pair, std::vector<std::string> words,
          std::vector<std::string> variables) {
  // These calls fail only for lack of memory.
  posix_spawn_file_actions_t files;
  CHECK(posix_spawn_file_actions_init(&files) == 0);
  CHECK(posix_spawn_file_actions_adddup2(&files, pair, kPairDescriptor) == 0);
  CHECK(posix_spawn_file_actions_addclosefrom_np(&files, kPairDescriptor + 1) == 0);
  for (int low = 0; low < (is_sanitized() ? STDERR_FILENO : kPairDescriptor); ++low) {
    CHECK(posix_spawn_file_actions_addclose(&files, low) == 0);
  }
  // A terminal and systemd signal all processes, but the child must serve until the node stops.
  sigset_t blocked;
  sigemptyset(&blocked);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP, SIGPIPE}) {
    sigaddset(&blocked, number);
  }
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigmask(&attributes, &blocked);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  const int result = posix_spawn(&pid, kOwnProgram, &files, &attributes, pointers_to(words).data(),
                                 pointers_to(variables).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return result;
}

bool becomes_readable(int descriptor, Duration longest) {
  pollfd one{descriptor, POLLIN, 0};
  return TEMP_FAILURE_RETRY(
             poll(&one, 1, static_cast<int>(longest / std::chrono::milliseconds(1)))) > 0;
}

}  // namespace

Result<std::unique_ptr<Process>> Process::start(const Options& options,
                                                std::span<const std::string> environment) {
  // An inherited SIG_IGN would free the child's id before it is reaped, for any process to take.
  std::signal(SIGCHLD, SIG_DFL);
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return fail(Error{"cannot make a socket pair: " + std::generic_category().message(errno)});
  }
  CHECK(fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0);
  pid_t started = 0;
  const int result =
      spawn(started, ends[1], command_line(options), variables_for_child(environment));
  close(ends[1]);
  if (result != 0) {
    close(ends[0]);
    return fail(Error{
        fmt::format("cannot run {}: {}", kOwnProgram, std::generic_category().message(result))});
  }
  return std::unique_ptr<Process>(new Process(started, ends[0]));
}

Process::~Process() {
  kill();
  reap(0);
  if (pair_ >= 0) {
    close(pair_);
  }
}

Result<void> Process::wait_until_ready(Duration longest) {
  if (!becomes_readable(pair_, longest)) {
    return fail(Error{"it does not answer"});
  }
  relay::Kind first{};
  if (recv(pair_, &first, sizeof first, MSG_PEEK) > 0 && first == relay::Kind::kAlive) {
    return {};
  }
  Bytes said(relay::Frame::kBodyBytesMax);
  std::size_t size = 0;
  while (becomes_readable(pair_, longest)) {
    const ssize_t count = read(pair_, said.data() + size, said.size() - size);
    if (count <= 0) {
      break;
    }
    size += static_cast<std::size_t>(count);
  }
  kill();
  reap(0);
  const auto frame = relay::decode(ByteView(said).first(size));
  return fail(Error{frame && *frame ? std::string(as_text((*frame)->body))
                                    : "it has ended with " + *ending_});
}

void Process::kill() const {
  if (!ending_) {
    ::kill(pid_, SIGKILL);
  }
}

const std::optional<std::string>& Process::ending() {
  reap(WNOHANG);
  return ending_;
}

void Process::reap(int flags) {
  int status = 0;
  if (!ending_ && TEMP_FAILURE_RETRY(waitpid(pid_, &status, flags)) != 0) {
    ending_ = WIFSIGNALED(status) ? fmt::format("signal {}", WTERMSIG(status))
                                  : fmt::format("exit code {}", WEXITSTATUS(status));
  }
}

}  // namespace godwit::child
