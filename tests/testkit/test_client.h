// The client's end of a connection in a FrontWorld. It sends bytes or packets and stores replies.
#pragma once

#include <cstdint>
#include <deque>
#include <initializer_list>
#include <limits>
#include <memory>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "broker/front/common/ids.h"
#include "broker/front/state/peer.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/codec/encoder.h"
#include "tests/testkit/connect_spec.h"

namespace godwit::testkit {

class FrontWorld;

// A packet a client has received, with the bytes behind its views.
struct ReceivedPacket {
  std::shared_ptr<const Bytes> bytes;
  mqtt::Packet packet;
};

class TestClient {
 public:
  TestClient(FrontWorld& world, std::size_t thread, front::ConnectionIndex index);

  // Sends bytes or a packet, and then lets the world settle.
  void send_raw(ByteView bytes);
  void send_raw(std::initializer_list<int> bytes);
  template <class Packet>
  void send(const Packet& packet) {
    push(packet);
    settle();
  }
  // Puts bytes or a packet into the socket without running the world.
  void push_raw(ByteView bytes);
  template <class Packet>
  void push(const Packet& packet) {
    Bytes bytes;
    if constexpr (std::is_same_v<Packet, mqtt::Connect>) {
      version = packet.version;
      mqtt::encode(packet, bytes);
    } else {
      mqtt::encode(packet, version, bytes);
    }
    push_raw(bytes);
  }
  void push_connect(std::string_view client_id, const ConnectSpec& spec);
  void send_connect(std::string_view client_id, const ConnectSpec& spec) {
    push_connect(client_id, spec);
    settle();
  }
  // Sends one byte at a time, with a turn for each.
  void send_byte_by_byte(ByteView bytes);

  // Breaks the connection without a DISCONNECT. `cut` does so without running the world.
  void drop();
  void cut();

  // Packets received and not yet looked at, oldest first.
  [[nodiscard]] bool has_packets() const { return !packets.empty(); }
  // Takes the next packet; the test fails unless it is of this kind. Its views stay valid.
  template <class Packet>
  Packet expect() {
    return std::get<Packet>(take(mqtt::Packet(Packet{}).index()));
  }
  // Takes all PUBLISH packets received so far; other packets stay.
  std::vector<mqtt::Publish> take_publishes();
  // Takes the first packet of this kind; other packets stay.
  template <class Packet>
  Packet find() {
    return std::get<Packet>(take_first(mqtt::Packet(Packet{}).index()));
  }
  // Takes the raw bytes received since the last call.
  Bytes take_bytes();

  // Returns whether neither end has closed the connection.
  [[nodiscard]] bool open() const { return !closed && !lost_; }
  // Returns whether the broker has read everything that was sent.
  [[nodiscard]] bool was_heard() const { return unsent_.empty(); }
  // Returns the thread that now serves the connection.
  [[nodiscard]] std::size_t thread() const { return thread_; }
  [[nodiscard]] front::ConnectionIndex connection_index() const { return index_; }

  mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k3_1_1;
  bool closed = false;  // The broker has closed the connection.
  // If false, received bytes are not decoded, because the test cannot know their MQTT version.
  bool decodes = true;
  // Bytes per turn that the socket takes; 0 means that its buffers are full. `read` sets it.
  std::size_t reads_bytes_max = std::numeric_limits<std::size_t>::max();
  void stop_reading() { reads_bytes_max = 0; }
  void go_on_reading();
  std::deque<ReceivedPacket> packets;

 private:
  friend class FrontWorld;
  void settle();
  mqtt::Packet take(std::size_t kind);
  mqtt::Packet take_first(std::size_t kind);
  void received(ByteView bytes);
  void parse();

  FrontWorld* world_;
  front::PeerInfo peer_;
  std::size_t thread_;
  front::ConnectionIndex index_;
  bool gone_ = false;              // The front has no such connection, or not yet.
  bool lost_ = false;              // The network has failed; the front hears of it in its turn.
  bool input_due_ = false;         // There are bytes that the front has not been shown.
  bool waits_for_socket_ = false;  // The last flush left bytes unsent.
  Bytes stream_;                   // From the broker, for take_bytes.
  Bytes unparsed_;                 // From the broker.
  Bytes unsent_;                   // To the broker, held back or incomplete.
  std::vector<std::shared_ptr<const Bytes>> kept_;
};

}  // namespace godwit::testkit
