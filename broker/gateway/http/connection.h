// A Connection is the HTTP state of one socket. It serves one request at a time:
//
//   kIdle ─► kHead ─► kLogin ─► kBody ─► kServed ─► kIdle, or kClosing ─► kClosed
//              └─► kMoving                  └─► kStream ─► kClosing
//
// A connection in kMoving goes to another thread, which reads the request again from its head.
//
// The socket is read while nothing is buffered, so that a hang-up is noticed in every phase.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "broker/gateway/gateway.h"
#include "broker/gateway/http/call.h"
#include "broker/gateway/http/context.h"
#include "broker/gateway/http/responder.h"
#include "broker/http/body.h"
#include "broker/http/writer.h"

namespace godwit::door {

struct Request {
  http::Body body;
  Call call = {};
  std::string answer_fields = {};  // Any answer has these whole lines.
  bool keeps_alive = false;
  bool is_head = false;
  bool expects_continue = false;
  bool is_from_script = false;   // A script of a web page has sent it.
  bool is_event_source = false;  // It asks for a stream, and accepts server-sent events.
  mqtt::PacketId packet_id = mqtt::kNoPacketId;  // It is set once a PUBLISH waits for its PUBACK.
  // These are set if the connection moves.
  ThreadIndex home = ThreadIndex(0);
  std::string head_text = {};
};

struct Answer {
  unsigned status = 200;
  std::string_view body = {};
  std::string_view content_type = "application/json";
  std::string_view fields = {};  // These are whole lines.
};

class Connection {
 public:
  // The router must answer a request, hand it to a responder, or move it.
  using Router = std::function<void(Connection&, const http::Head&)>;

  Connection(Context& context, front::ConnectionIndex index, std::uint16_t listener);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Goes on with the buffered input and `input`, which may be empty.
  void receive(std::string_view input, const Router& router);
  // Makes the door call `receive` in the next turn.
  void wake() { context_.due.add(index_); }
  void sweep();
  void stop();
  // These functions do the work of Gateway::depart and Gateway::arrive.
  [[nodiscard]] std::unique_ptr<gateway::Luggage> pack();
  void unpack(std::unique_ptr<gateway::Luggage> luggage, const Router& router);

  [[nodiscard]] const front::Connection& socket() const { return context_.port.at(index_); }
  [[nodiscard]] std::uint16_t listener() const { return listener_; }
  [[nodiscard]] bool is_closed() const { return phase_ == Phase::kClosed; }
  [[nodiscard]] bool is_backed_up() const {
    return socket().write_buffer.size() > Limits::kUnsentBytes;
  }

  // The request exists from its head until its answer begins.
  [[nodiscard]] Request& request() { return *request_; }
  // A responder may hand on a request that it has been served.
  void hand_to(Responder& responder);
  void move_to(ThreadIndex home);
  void wait_for(Duration time) { deadline_ = context_.now() + time; }
  void answer(const Answer& answer);
  // Answers with an error. A stream gets the error as its last event.
  void refuse(const Problem& problem);
  // Answers with the head of a stream, which `write` continues.
  void begin_stream();
  void write(std::string_view text);

 private:
  enum class Phase : std::uint8_t {
    kIdle,
    kHead,
    kMoving,
    kLogin,
    kBody,
    kServed,
    kStream,
    kClosing,
    kClosed
  };

  void advance(std::string_view& input, const Router& router);
  void take_head(std::string_view& input, const Router& router);
  void begin_request(const http::Head& head, const Router& router);
  void take_body(std::string_view& input);
  void write_head(http::ResponseHead head);
  void end_request(bool keeps_alive);
  void leave_responder();
  void close();
  void count_held_bytes();
  void note_reading();

  Context& context_;
  const front::ConnectionIndex index_;
  const std::uint16_t listener_;
  Phase phase_ = Phase::kIdle;
  Instant deadline_;
  std::string input_;
  std::size_t input_used_ = 0;
  std::unique_ptr<Request> request_;
  Responder* responder_ = nullptr;
  std::list<Connection*>::iterator place_;  // This is the entry in Responder::callers.
  std::size_t held_bytes_ = 0;
  // The output would have this size if the socket had taken nothing since `read_at_`.
  std::size_t unsent_bytes_ = 0;
  Instant read_at_;
};

}  // namespace godwit::door
