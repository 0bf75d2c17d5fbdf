#include "broker/gateway/relay/child/program.h"

#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <new>

#include "base/os/clocks.h"
#include "base/os/exit_code.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/gateway/relay/child/host.h"
#include "broker/gateway/relay/child/sandbox.h"

namespace godwit::child {
namespace {

constexpr const char* kProcessName = "godwit-amqp";
constexpr std::size_t kReadBytes = std::size_t{256} << 10U;
constexpr Duration kWaitMax = std::chrono::minutes(1);

template <class Visit>
void visit_numbers(Options& options, Visit visit) {
  // The bindings fail to compile when a new setting is missing here.
  [[maybe_unused]] auto& [links, idle, expiry, rejected_topic, codec, id_bytes, queues, creates,
                          releases] = options.translator;
  auto& [packet_bytes, levels, properties] = codec;
  const auto visit_all = [&](auto&... numbers) { (visit(numbers), ...); };
  visit_all(options.memory_bytes_max, links, idle, expiry, id_bytes, packet_bytes, levels,
            properties, queues, creates, releases);
}

std::optional<Options> parse_options(std::span<char* const> arguments) {
  Options options;
  std::size_t next = 0;
  bool is_valid = true;
  visit_numbers(options, [&]<class Number>(Number& number) {
    const std::string_view word = next < arguments.size() ? arguments[next++] : "";
    std::uint64_t value = 0;
    is_valid = is_valid && std::from_chars(word.begin(), word.end(), value).ec == std::errc();
    number = static_cast<Number>(value);
    is_valid = is_valid && static_cast<std::uint64_t>(number) == value;
  });
  if (!is_valid || next + 1 != arguments.size()) {
    return std::nullopt;
  }
  options.translator.rejected_topic = arguments[next];
  return options;
}

// The write may block, because the node never stops reading for a peer's sake.
void tell_node(ByteView bytes) {
  while (!bytes.empty()) {
    const ssize_t count = write(kPairDescriptor, bytes.data(), bytes.size());
    if (count >= 0) {
      bytes = bytes.subspan(static_cast<std::size_t>(count));
    } else if (errno != EINTR) {
      std::_Exit(os::kExitOk);
    }
  }
}

// This function allocates nothing.
void log_at_node(std::string_view text) {
  text = text.substr(0, std::min(text.find_last_not_of('\n') + 1, relay::Frame::kBodyBytesMax));
  tell_node(relay::head_of({.kind = relay::Kind::kLog, .body = as_bytes(text)}));
  tell_node(as_bytes(text));
}

[[noreturn]] void give_up(std::string_view why) {
  log_at_node(why);
  std::_Exit(os::kExitFailure);
}

// A failed CHECK and Proton write to `stderr`, which has no descriptor here.
void send_errors_to_node() {
  cookie_io_functions_t functions{};
  functions.write = [](void*, const char* text, std::size_t size) {
    log_at_node({text, size});
    return static_cast<ssize_t>(size);
  };
  if (FILE* stream = fopencookie(nullptr, "w", functions)) {
    setlinebuf(stream);
    stderr = stream;
  }
  std::set_new_handler([] { give_up("out of memory; raise amqp.memory_bytes_max"); });
}

void serve_node(Options options) {
  const os::BootClock clock;
  crypto::KernelRandom random;
  Host host(std::move(options.translator), options.memory_bytes_max, random);
  Bytes buffer(kReadBytes);
  tell_node(relay::head_of({relay::Kind::kAlive}));
  for (;;) {
    const Instant now = clock.now();
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(
        std::clamp(host.next_deadline(), now, now + kWaitMax) - now);
    pollfd pair{kPairDescriptor, POLLIN, 0};
    ByteView input;
    if (poll(&pair, 1, static_cast<int>(wait.count())) > 0) {
      const ssize_t count = read(kPairDescriptor, buffer.data(), buffer.size());
      if (count <= 0) {
        return;
      }
      input = ByteView(buffer).first(static_cast<std::size_t>(count));
    }
    tell_node(host.turn(input, clock.now()));
  }
}

}  // namespace

std::vector<std::string> command_line(Options options) {
  std::vector<std::string> words = {kProcessName, std::string(kCommand)};
  visit_numbers(options, [&](auto number) { words.push_back(std::to_string(number)); });
  words.push_back(std::move(options.translator.rejected_topic));
  return words;
}

void run(std::span<char* const> arguments) {
  std::optional<Options> options = parse_options(arguments);
  if (!options) {
    std::fputs("godwit: only a node runs this command\n", stderr);
    std::_Exit(os::kExitUsage);
  }
  prctl(PR_SET_NAME, kProcessName);
  // This ends a child that hangs. If the node has died already, the pair is closed.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  // The initializers of libraries have opened descriptors since the start.
  closefrom(kPairDescriptor + 1);
  for (int low = 0; low < (is_sanitized() ? STDERR_FILENO : kPairDescriptor); ++low) {
    close(low);
  }
  send_errors_to_node();
  if (const auto entered = enter_sandbox(options->memory_bytes_max); !entered) {
    give_up(entered.error().text);
  }
  serve_node(std::move(*options));
  std::_Exit(os::kExitOk);  // Handlers at exit may need what the sandbox forbids.
}

}  // namespace godwit::child
