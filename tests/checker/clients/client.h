// One simulated client: an identity, its session state, and its behaviour. It follows the
// standard's rules for clients, so that any violation in the history is the broker's fault.
// Thread: the clients' thread.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <unordered_map>

#include "tests/bench/load/transport.h"
#include "tests/checker/clients/outgoing.h"
#include "tests/checker/clients/plan.h"
#include "tests/checker/clients/scene.h"

namespace godwit::checker {

class Client {
 public:
  Client(std::uint16_t number, const Persona& persona, Scene& scene);

  // Does the work that is due; it is called once per turn.
  void live(std::uint64_t now);
  // Tells the client that an unrest begins.
  void stir(std::uint64_t now);
  void say_goodbye(std::uint64_t now);
  // Makes an offline client reconnect at once, near the end of the run.
  void come_back() { back_at_ns_ = 0; }
  // Publishes the last message of each topic and QoS.
  void send_fences();

  void on_connected(const bench::Connection& line);
  // Returns false if the packet violates the protocol.
  bool on_packet(const bench::Connection& line, const bench::Frame& frame);
  void on_lost(const bench::Connection& line);

  // Returns whether the client has had all of its subscriptions once.
  [[nodiscard]] bool has_arrived() const { return has_arrived_; }
  // Returns whether the client is connected, subscribed, and without an open publish.
  [[nodiscard]] bool is_settled() const;
  // Returns whether the client is settled and has all retained messages that it came for.
  [[nodiscard]] bool has_visited() const;
  // Returns whether the client has ended its session.
  [[nodiscard]] bool is_gone() const { return is_gone_ && current().stage == Stage::kClosed; }
  [[nodiscard]] std::size_t open_publishes() const { return outgoing_.open(); }

 private:
  enum class Stage : std::uint8_t {
    kClosed,
    kOpening,  // Until CONNACK.
    kUp,
    kLeaving,  // DISCONNECT was sent; the broker closes when it has processed it.
  };

  // One connection. A client that moves without a DISCONNECT leaves its former connection open.
  struct Line {
    bench::Connection connection;
    Stage stage = Stage::kClosed;
    std::uint32_t number = 0;
    std::uint8_t node = 0;
    std::uint64_t heard_ns = 0;
    std::uint64_t asked_ns = 0;  // Time of an unanswered PINGREQ; 0 means none.
    bool leaves_will = false;    // The broker has to publish the will.
  };

  [[nodiscard]] Line& current() { return lines_[current_]; }
  [[nodiscard]] const Line& current() const { return lines_[current_]; }
  [[nodiscard]] bool is_current(const bench::Connection& line) const {
    return &line == &current().connection;
  }
  [[nodiscard]] Line& line_of(const bench::Connection& line) {
    return is_current(line) ? current() : lines_[1 - current_];
  }
  // Returns whether the client has left this connection for another one.
  [[nodiscard]] bool is_former(const Line& line) const { return &line != &current(); }
  [[nodiscard]] Way way();
  void note(What what, const Line& line, Event event);

  // Connections: client.cc.
  void connect(std::uint64_t now);
  void hang_up(Line& line);
  void lost(Line& line, bool by_peer);
  void move(std::uint64_t now);
  void go_elsewhere(std::uint64_t now);
  void watch_silence(std::uint64_t now);
  bool on_connack(const bench::Frame& frame);
  void publish_when_due(std::uint64_t now);
  [[nodiscard]] const Outlet& next_outlet();

  // Behaviour during unrest: client_unrest.cc.
  void rest(std::uint64_t now);  // Called on a new connection.
  void take_part(std::uint64_t now);
  void reset(Line& line);
  [[nodiscard]] bool is_member() const { return !wishes_.empty() && wishes_[0].group > 0; }
  [[nodiscard]] bool is_stuck() const;
  [[nodiscard]] std::uint32_t choose_node() const;

  // Subscriptions and received messages: client_receive.cc.
  void subscribe();
  bool on_suback(const bench::Frame& frame);
  bool on_publish(Line& line, const bench::Frame& frame);
  void delivered(const Line& line, const bench::Publish& publish);
  void release(std::uint16_t packet_id);
  void answer(bench::PacketType type, std::uint16_t packet_id);
  void send_answers(std::uint64_t now);
  void change_mind(std::uint64_t now);

  const std::uint16_t number_;
  const std::string id_;
  const Persona& persona_;
  Scene& scene_;

  std::array<Line, 2> lines_;
  std::size_t current_ = 0;
  std::uint32_t connections_ = 0;
  std::uint64_t back_at_ns_ = 0;  // When it connects, if it has no connection.
  std::uint64_t moves_at_ns_ = 0;
  std::uint64_t takes_part_at_ns_ = 0;
  std::uint64_t publishes_at_ns_ = 0;
  std::size_t outlets_used_ = 0;

  Outgoing outgoing_;
  std::vector<Wish> wishes_;    // Differs from the persona's when it reads retained messages.
  std::size_t subscribed_ = 0;  // Wishes subscribed so far, in order.
  bool is_asking_ = false;      // Waits for a SUBACK or UNSUBACK.
  std::uint64_t changes_mind_at_ns_ = 0;
  // Acknowledgements are sent in order when they are due, and never over another connection.
  struct Answer {
    std::uint64_t due_ns = 0;
    bench::PacketType type{};
    std::uint16_t packet_id = 0;
  };
  std::deque<Answer> answers_;
  // Packet ids of received QoS 2 messages without PUBREL, with the connection of their last copy.
  std::unordered_map<std::uint16_t, std::uint32_t> unreleased_;
  std::set<Topic> found_;  // Topics with a retained message on this connection.
  bool has_arrived_ = false;
  bool is_gone_ = false;
  bool has_read_ = false;  // It has read the retained messages that it came for.
};

}  // namespace godwit::checker
