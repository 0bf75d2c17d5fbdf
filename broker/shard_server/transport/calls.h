// Calls carries an operator's questions to other nodes, and their answers back. Both are texts that
// only broker/admin reads. A call is never repeated: its caller waits for a while, and gives up.
//
// The PeerTransport owns it. Any thread may call it; a mutex guards its state.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "base/ids.h"

namespace godwit::transport {

class Calls {
 public:
  // This bounds questions and answers, so that they do not delay the notes on their stream.
  static constexpr std::size_t kTextBytesMax = std::size_t{4} << 20U;
  // One more call ends the oldest, whose caller has long given up.
  static constexpr std::size_t kOpenMax = 256;

  // Sends one frame. Returns false if it does not go out.
  using Send = std::function<bool(NodeId to, ByteView body)>;
  // It is called once, on any thread, with nothing if no answer will come. It must not block.
  using Reply = std::function<void(std::optional<std::string>)>;
  // Takes a question on the peer thread. It must not block.
  using Handler = std::function<void(std::string question, Reply reply)>;

  // `first_number` differs from process to process, because an answer may outlive its caller.
  Calls(Send send, std::uint64_t first_number)
      : send_(std::move(send)), last_number_(first_number) {}

  // Without a handler, calls get no answer. The old handler no longer runs when this returns.
  void set_handler(Handler handler);
  void call(NodeId to, const std::string& question, Reply reply);
  // Returns the peer version of the latest streams to the node, or 0 if there never were any.
  [[nodiscard]] std::uint32_t last_version_of(NodeId node) const;

  // The PeerTransport calls these functions. `receive` returns false for a malformed frame.
  void up(NodeId node, std::uint32_t version);
  void down(NodeId node);
  [[nodiscard]] bool receive(NodeId from, ByteView body);

 private:
  enum class Kind : std::uint8_t { kQuestion = 1, kAnswer = 2, kNoAnswer = 3 };
  struct Link {
    std::uint32_t version = 0;
    bool is_up = false;
  };
  struct Open {
    NodeId to;
    Reply reply;
  };

  [[nodiscard]] bool post(NodeId to, Kind kind, std::uint64_t number, std::string_view text) const;
  void end(NodeId to, std::uint64_t number, std::optional<std::string> answer);

  const Send send_;
  std::mutex handler_mutex_;
  Handler handler_;
  mutable std::mutex mutex_;  // Guards the following fields.
  std::map<NodeId, Link> links_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_number_;
};

}  // namespace godwit::transport
