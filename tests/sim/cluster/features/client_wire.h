// A ClientWire carries the bytes between a client::Client and its connection to a FrontWorld. It
// never runs that world, and may be destroyed after it.
#pragma once

#include <cstddef>

#include "broker/client/client.h"
#include "tests/testkit/test_client.h"

namespace godwit::cluster_sim {

class ClientWire {
 public:
  ClientWire(testkit::TestClient& socket, client::Client& its_client, client::ClientEvents& events)
      : socket_(socket), client_(its_client), events_(events) {
    socket_.decodes = false;
  }

  // These two return whether any bytes have moved.
  bool read(Instant now) {
    const Bytes bytes = socket_.take_bytes();
    if (!bytes.empty()) {
      append(unread_, bytes);
      const auto used = static_cast<std::ptrdiff_t>(client_.receive(unread_, now, events_));
      unread_.erase(unread_.begin(), unread_.begin() + used);
    }
    if (socket_.closed) {
      client_.lost(events_);
    }
    return !bytes.empty();
  }
  bool write(Instant now) {
    const ByteView bytes = client_.output();
    if (bytes.empty()) {
      return false;
    }
    socket_.push_raw(bytes);
    client_.sent(bytes.size(), now);
    return true;
  }
  void cut() { socket_.cut(); }

 private:
  testkit::TestClient& socket_;
  client::Client& client_;
  client::ClientEvents& events_;
  Bytes unread_;
};

}  // namespace godwit::cluster_sim
