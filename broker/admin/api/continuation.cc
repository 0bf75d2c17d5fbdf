#include "broker/admin/api/continuation.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/admin/api/arguments.h"

namespace godwit::admin {

namespace {

// The other node may catch up first, and a deletion then takes up to kChangeTime.
constexpr Duration kContinuationTime = kChangeTime + std::chrono::seconds(5);

Outcome<Response> respond_here(Call& call, const Route& route) {
  const Outcome<void> may_begin = call.catch_up(route);
  return may_begin ? route.handler->respond(call) : fail(may_begin.error());
}

Outcome<Response> respond_to(Agent& agent, const ContinueQuestion& question) {
  const auto here = question.target.starts_with(kApiPrefix) ? routes_at(question.target)
                                                            : std::vector<const Route*>();
  const auto route = std::ranges::find(here, question.method, &Route::method);
  if (route == here.end() || !(*route)->is_continued) {
    return problem(
        kUnavailable,
        "The node that has begun this runs a version that cannot continue it for another.");
  }
  const auto arguments = read_arguments(**route, question.target, question.body);
  if (!arguments) {
    return fail(arguments.error());
  }
  const Operator nobody;
  Call call(agent, nobody, *arguments);
  return respond_here(call, **route);
}

}  // namespace

Outcome<Response> respond_anywhere(Call& call, const Route& route, const Request& request) {
  Outcome<Response> own = respond_here(call, route);
  if (own || own.error().begun_at.empty()) {
    return own;
  }
  const auto gathered =
      call.ask(ContinueQuestion{std::string(route.method), request.target, request.body},
               own.error().begun_at, kContinuationTime);
  if (!gathered.missing.empty()) {
    return problem(kUnavailable, "Only the node that has begun this can continue it." +
                                     sentences_about(gathered.missing));
  }
  if (gathered.replies.empty()) {
    return own;
  }
  const ContinueReply& reply = gathered.replies.front().second;
  const auto body = from_base64(reply.body_base64);
  if (!body) {
    return problem(kUnavailable, "The answer of the node that has begun this cannot be read.");
  }
  return reply.status == 200
             ? Outcome<Response>(Response{200, reply.content_type, std::string(as_text(*body))})
             : problem(kind_with(reply.status), std::string(as_text(*body)));
}

ContinueReply continue_here(Agent& agent, const ContinueQuestion& question) {
  const Outcome<Response> outcome = respond_to(agent, question);
  return outcome
             ? ContinueReply{outcome->status, outcome->content_type,
                             to_base64(as_bytes(outcome->body))}
             : ContinueReply{
                   outcome.error().kind.status, {}, to_base64(as_bytes(outcome.error().detail))};
}

}  // namespace godwit::admin
