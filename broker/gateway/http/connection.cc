#include "broker/gateway/http/connection.h"

#include <algorithm>
#include <utility>

#include "broker/gateway/http/events.h"

namespace godwit::door {
namespace {

// The input of a moving connection stays in the node's budget.
class MovingInput final : public gateway::Luggage {
 public:
  MovingInput(std::string input, Instant read_at, gateway::NodeCount held_bytes)
      : input_(std::move(input)), read_at_(read_at), held_bytes_(std::move(held_bytes)) {
    held_bytes_.add(std::ssize(input_));
  }
  ~MovingInput() override { held_bytes_.add(-std::ssize(input_)); }
  MovingInput(const MovingInput&) = delete;
  MovingInput& operator=(const MovingInput&) = delete;

  [[nodiscard]] Instant read_at() const { return read_at_; }
  [[nodiscard]] std::string take() {
    held_bytes_.add(-std::ssize(input_));
    return std::exchange(input_, {});
  }

 private:
  std::string input_;
  const Instant read_at_;
  const gateway::NodeCount held_bytes_;
};

}  // namespace

Connection::Connection(Context& context, front::ConnectionIndex index, std::uint16_t listener)
    : context_(context),
      index_(index),
      listener_(listener),
      deadline_(context.now() + Limits::kIdleSocket),
      read_at_(context.now()) {
  context_.probe.connections.increment();
}

Connection::~Connection() {
  leave_responder();
  context_.budget.hold(held_bytes_, 0);
  context_.probe.connections.decrement();
}

// --- requests ------------------------------------------------------------------------------------

void Connection::receive(std::string_view input, const Router& router) {
  const bool is_buffered = !input_.empty();
  if (is_buffered) {
    input = std::string_view(input_.append(input)).substr(input_used_);
  }
  advance(input, router);
  if (phase_ >= Phase::kStream) {
    input = {};
  }
  // Used bytes are dropped once they are half of the buffer, so that copying takes linear time.
  if (!is_buffered || input.size() <= input_.size() / 2) {
    std::string(input).swap(input_);
  }
  input_used_ = input_.size() - input.size();
  const std::size_t held_before = held_bytes_;
  count_held_bytes();
  // A short request passes, so that an acknowledgement can make room.
  if (held_bytes_ > std::max(held_before, Limits::kShortBytes) && context_.budget.is_full() &&
      phase_ != Phase::kServed) {
    if (request_ != nullptr) {
      request_->keeps_alive = false;
    }
    refuse({Problem::kQuotaExceeded});
  }
  if (is_closed()) {
    return;
  }
  context_.port.set_reading(index_,
                            input.empty() || phase_ == Phase::kHead || phase_ == Phase::kBody);
  if (phase_ == Phase::kIdle && !is_buffered && !input.empty()) {
    wake();  // A pipelined request follows one that was answered at once.
  }
}

// One call begins at most one request, so that a pipeline does not delay other connections.
void Connection::advance(std::string_view& input, const Router& router) {
  if (phase_ == Phase::kIdle) {
    // RFC 9112 section 2.2: empty lines before a request are ignored.
    input.remove_prefix(std::min(input.find_first_not_of("\r\n"), input.size()));
    if (input.empty() || is_backed_up()) {
      return;
    }
    phase_ = Phase::kHead;
    wait_for(Limits::kHead);
  }
  if (phase_ == Phase::kHead) {
    take_head(input, router);
  }
  if (phase_ == Phase::kLogin && responder_->has_logged_in()) {
    phase_ = Phase::kBody;
    wait_for(Limits::kBodyStep);
    write(std::exchange(request_->expects_continue, false) ? http::kContinue : "");
  }
  if (phase_ == Phase::kBody) {
    take_body(input);
  }
}

void Connection::take_head(std::string_view& input, const Router& router) {
  const auto head = http::parse_head(input, Limits::kHeadBytes, "");
  if (!head) {
    refuse(problem_of(head.error()));
  } else if (head->has_value()) {
    begin_request(**head, router);
    if (phase_ == Phase::kMoving) {
      request_->head_text = input.substr(0, (*head)->size);
    }
    input.remove_prefix((*head)->size);
  }
}

void Connection::begin_request(const http::Head& head, const Router& router) {
  const http::Request& request = head.request;
  const std::size_t bytes_max = context_.codec().maximum_packet_size;
  request_ = std::make_unique<Request>(
      Request{.body = http::Body(head.body_bytes, bytes_max),
              .keeps_alive = head.keep_alive && !head.version_1_0,
              .is_head = request.method == "HEAD",
              .expects_continue = head.expects_continue(),
              .is_from_script = request.field("Sec-Fetch-Dest") == "empty"});
  router(*this, head);
}

void Connection::hand_to(Responder& responder) {
  leave_responder();
  responder_ = &responder;
  place_ = responder.callers.insert(responder.callers.end(), this);
  phase_ = Phase::kLogin;
  wait_for(Limits::kAnswer);
}

void Connection::take_body(std::string_view& input) {
  http::Body& body = request_->body;
  const std::size_t steps = body.text().size() / Limits::kBodyStepBytes;
  if (const auto taken = body.take(input); !taken) {
    refuse(problem_of(taken.error()));
  } else if (!request_->call.publishes() && body.text().size() > Limits::kShortBytes) {
    refuse({Problem::kTooLarge, "This route takes no body."});
  } else if (body.is_complete() && body.text().size() + input.size() > Limits::kShortBytes &&
             context_.budget.is_full()) {
    refuse({Problem::kQuotaExceeded});
  } else if (body.is_complete()) {
    phase_ = Phase::kServed;
    wait_for(Limits::kAnswer);
    responder_->serve(*this);
  } else if (body.text().size() / Limits::kBodyStepBytes > steps) {
    wait_for(Limits::kBodyStep);
  }
}

void Connection::count_held_bytes() {
  context_.budget.hold(held_bytes_,
                       input_.size() + (request_ == nullptr ? 0 : request_->body.text().size()));
}

// --- moves ---------------------------------------------------------------------------------------

void Connection::move_to(ThreadIndex home) {
  request_->home = home;
  phase_ = Phase::kMoving;
  wait_for(Limits::kAnswer);
  context_.clients.leaving().add(index_);
}

std::unique_ptr<gateway::Luggage> Connection::pack() {
  if (phase_ != Phase::kMoving) {
    return nullptr;
  }
  note_reading();
  context_.budget.hold(held_bytes_, 0);
  auto luggage =
      std::make_unique<MovingInput>(std::move(request_->head_text.append(input_, input_used_)),
                                    read_at_, context_.budget.of_node);
  luggage->to = request_->home;
  return luggage;
}

void Connection::unpack(std::unique_ptr<gateway::Luggage> luggage, const Router& router) {
  auto& moved = static_cast<MovingInput&>(*luggage);
  read_at_ = moved.read_at();
  unsent_bytes_ = socket().write_buffer.size();
  receive(moved.take(), router);
}

// --- answers -------------------------------------------------------------------------------------

void Connection::write(std::string_view text) {
  unsent_bytes_ += text.size();
  context_.port.write(index_, text);
}

void Connection::write_head(http::ResponseHead head) {
  if (request_ != nullptr) {
    head.fields = request_->answer_fields.append(head.fields);
  }
  head.date = context_.date.at(context_.port.settings().milliseconds_since_1970());
  context_.head.clear();
  http::append_head(context_.head, head);
  write(context_.head);
}

void Connection::answer(const Answer& answer) {
  // The next request cannot be found behind a body that is not read.
  const bool keeps_alive =
      request_ != nullptr && request_->keeps_alive && request_->body.is_complete();
  write_head({answer.status, answer.content_type, answer.body.size(), answer.fields, keeps_alive});
  write(request_ != nullptr && request_->is_head ? "" : answer.body);
  end_request(keeps_alive);
}

void Connection::refuse(const Problem& problem) {
  // A message that the broker has got may still be stored, whatever has gone wrong since.
  if (request_ != nullptr && request_->packet_id != mqtt::kNoPacketId &&
      problem.kind != Problem::kUnconfirmed) {
    return refuse({Problem::kUnconfirmed});
  }
  context_.probe.refused[problem.kind]->increment();
  // An EventSource gives up at any status but 200, and tries again when a stream ends.
  if (request_ != nullptr && request_->is_event_source && problem.is_passing()) {
    begin_stream();
  }
  if (phase_ == Phase::kStream) {
    write(last_event(problem));
    return end_request(false);
  }
  const unsigned status = kProblems[problem.kind].status;
  std::string fields =
      problem.is_passing() ? "Retry-After: " + std::to_string(problem.retry_seconds) + "\r\n" : "";
  if (status == 401) {
    // Basic would make the browser ask for a password, behind the back of the script.
    fields = request_->is_from_script
                 ? "WWW-Authenticate: Bearer realm=\"godwit\"\r\n"
                 : "WWW-Authenticate: Basic realm=\"godwit\", charset=\"UTF-8\"\r\n";
  }
  answer({.status = status, .body = json_of(problem) + '\n', .fields = fields});
}

void Connection::begin_stream() {
  // X-Accel-Buffering keeps nginx from holding events back.
  write_head({200, "text/event-stream; charset=utf-8", {}, "X-Accel-Buffering: no\r\n"});
  if (request_->is_head) {
    return end_request(false);
  }
  write(kStreamBegins);
  request_ = nullptr;
  phase_ = Phase::kStream;
  wait_for(Limits::kHeartbeat);
  wake();
}

void Connection::end_request(bool keeps_alive) {
  leave_responder();
  request_ = nullptr;
  count_held_bytes();
  phase_ = keeps_alive ? Phase::kIdle : Phase::kClosing;
  wait_for(Limits::kIdleSocket);
  // A closed socket has only a short grace for its output, so a long answer goes out before.
  if (!keeps_alive && !is_backed_up()) {
    close();
  } else if (!input_.empty()) {
    wake();
  }
}

void Connection::leave_responder() {
  if (Responder* responder = std::exchange(responder_, nullptr)) {
    responder->callers.erase(place_);
    responder->left(*this);
  }
}

// --- the end -------------------------------------------------------------------------------------

void Connection::close() {
  leave_responder();
  if (std::exchange(phase_, Phase::kClosed) != Phase::kClosed) {
    context_.port.close(index_);
    wake();
  }
}

void Connection::stop() {
  if (responder_ != nullptr || phase_ == Phase::kMoving) {
    refuse(problem_of(mqtt::ReasonCode::kServerShuttingDown));
  }
  close();
}

void Connection::note_reading() {
  const std::size_t unsent = socket().write_buffer.size();
  if (unsent < std::exchange(unsent_bytes_, unsent) || unsent == 0) {
    read_at_ = context_.now();
  }
}

void Connection::sweep() {
  if (is_closed()) {
    return;
  }
  const bool is_late = context_.now() >= deadline_;
  note_reading();
  if (context_.now() >= read_at_ + Limits::kUnread) {
    context_.probe.unread.increment();
    close();
  } else if (phase_ == Phase::kIdle && !input_.empty()) {
    wake();
  } else if (phase_ == Phase::kIdle || phase_ == Phase::kClosing) {
    if (!is_backed_up() && (is_late || phase_ == Phase::kClosing)) {
      close();
    }
  } else if (is_late && phase_ == Phase::kStream) {
    write(kHeartbeatEvent);
    wait_for(Limits::kHeartbeat);
  } else if (is_late && phase_ == Phase::kServed) {
    responder_->time_out(*this);
  } else if (is_late) {
    const bool waits_for_us = phase_ == Phase::kLogin || phase_ == Phase::kMoving;
    refuse({waits_for_us ? Problem::kUnavailable : Problem::kTooSlow});
  }
}

}  // namespace godwit::door
