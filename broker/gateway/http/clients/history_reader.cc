#include "broker/gateway/http/clients/history_reader.h"

#include <fmt/format.h>

#include "broker/client/messages/message_json.h"

namespace godwit::door {
namespace {

std::string history_json(const client::HistoryMessage& message) {
  std::string json = client::message_json(*message.original);
  json.pop_back();
  return fmt::format(R"({},"time_milliseconds":{},"position":"{}"}})", json,
                     message.time_milliseconds.value_or(0), message.position);
}

}  // namespace

void HistoryReader::serve(Connection& caller) {
  const Call& call = caller.request().call;
  is_stream_ = call.kind == Call::kListen;
  room_ = call.messages_max;
  if (call.until) {
    until_milliseconds_ = call.until->at(context().port.settings().milliseconds_since_1970());
  }
  if (const auto asked = subscribe(call.filters, {}, client::properties_for_marks()); !asked) {
    end(problem_of(asked.error()));
  }
}

void HistoryReader::granted() {
  if (is_stream_) {
    callers.front()->begin_stream();
  }
}

void HistoryReader::message(const mqtt::Publish& packet) {
  if (!is_open()) {
    return;
  }
  const client::HistoryMessage message = client::read_history_message(packet);
  if (!is_stream_) {
    add_to_page(message);
  } else if (message.original) {
    callers.front()->write(fmt::format("id: {}\nevent: message\ndata: {}\n\n", message.position,
                                       history_json(message)));
  } else {  // A browser keeps the id of an event without data, and tells no script.
    callers.front()->write(fmt::format("id: {}\n{}\n", message.position,
                                       message.is_end ? "event: live\ndata: {}\n" : ""));
  }
}

void HistoryReader::add_to_page(const client::HistoryMessage& message) {
  if (message.original && message.time_milliseconds >= until_milliseconds_) {
    return answer(false);
  }
  if (message.original && (room_ == 0 || items_.size() >= Limits::kBatchBytes)) {
    return answer(true);
  }
  position_ = message.position;
  if (message.original) {
    --room_;
    items_.append(items_.empty() ? "" : ",").append(history_json(message));
  } else if (message.is_end) {
    answer(false);
  }
}

void HistoryReader::answer(bool has_more) {
  callers.front()->answer({.body = fmt::format(R"({{"messages":[{}],"next":"{}","more":{}}})",
                                               items_, position_, has_more),
                           .content_type = "application/json"});
}

// A search that has not come to its end goes on with the next page.
void HistoryReader::time_out(Connection& caller) {
  if (position_.empty()) {
    DoorClient::time_out(caller);
  } else {
    answer(true);
  }
}

void HistoryReader::failed(mqtt::ReasonCode reason, std::string_view text) {
  Problem problem = problem_of(reason);
  if (reason == mqtt::ReasonCode::kTopicFilterInvalid) {
    problem = {Problem::kNoHistory};
  } else if (reason == mqtt::ReasonCode::kImplementationSpecificError) {
    problem = {Problem::kStartGone};
  }
  if (const std::string_view why = text.empty() ? reason_ : text; !why.empty()) {
    problem.detail = fmt::format("The history cannot be read: {}.", why);
  }
  end(problem);
}

}  // namespace godwit::door
