#include "broker/admin/api/continuation.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "broker/admin/api/arguments.h"

namespace godwit::admin {

namespace {

// The other node may catch up first, and a deletion then takes up to kChangeTime.
constexpr Duration kContinuationTime = kChangeTime + std::chrono::seconds(5);
// The storage node may pass the request on. The commands of `godwit` wait for 20 seconds.
constexpr Duration kRelayTime = kContinuationTime + std::chrono::seconds(4);

Outcome<Response> respond_here(Call& call, const Route& route) {
  // A node of 0.3.0 would ignore the argument, and list the clients of no tenant.
  if (!call.text("tenant").empty() && !call.host().has(membership::Feature::kTenants)) {
    return problem(kRefused, describe_lack(membership::Feature::kTenants));
  }
  const Outcome<void> may_begin = call.catch_up(route);
  return may_begin ? route.handler->respond(call) : fail(may_begin.error());
}

const Route* route_of(const ContinueQuestion& question) {
  const auto here = question.target.starts_with(kApiPrefix) ? routes_at(question.target)
                                                            : std::vector<const Route*>();
  const auto route = std::ranges::find(here, question.method, &Route::method);
  return route == here.end() ? nullptr : *route;
}

// The node that asks has checked the caller, so the call has none.
template <class Respond>
Outcome<Response> respond_for_node(Agent& agent, const Route& route,
                                   const ContinueQuestion& question, const Respond& respond) {
  const auto arguments = read_arguments(route, question.target, question.body);
  if (!arguments) {
    return fail(arguments.error());
  }
  const Operator nobody;
  Call call(agent, nobody, *arguments);
  return respond(call);
}

Outcome<Response> respond_to(Agent& agent, const ContinueQuestion& question) {
  const Route* route = route_of(question);
  if (route == nullptr || !route->is_continued) {
    return problem(
        kUnavailable,
        "The node that has begun this runs a version that cannot continue it for another.");
  }
  return respond_for_node(agent, *route, question,
                          [&](Call& call) { return respond_here(call, *route); });
}

Outcome<Response> outcome_of(const ContinueReply& reply) {
  const auto body = from_base64(reply.body_base64);
  if (!body) {
    return problem(kUnavailable, "The answer of the other node cannot be read.");
  }
  return reply.status == 200
             ? Outcome<Response>(Response{200, reply.content_type, std::string(as_text(*body))})
             : problem(kind_with(reply.status), std::string(as_text(*body)));
}

// Returns the first storage node that is ready, or else one that answers. A change is sent only
// once, so it must not go to a node that has just fallen silent.
Outcome<std::string> choose_storage_node(const Call& call) {
  ClusterFacts page;
  if (const auto visited =
          call.visits().service([&] { page = call.host().operations().cluster(); });
      !visited) {
    return fail(visited.error());
  }
  std::string answers;
  for (const MemberFacts& node : page.nodes) {
    const auto gathered = call.ask(StatusQuestion(), node.address);
    if (!gathered.replies.empty()) {
      answers = node.address;
      if (gathered.replies.front().second.ready) {
        break;
      }
    }
  }
  if (answers.empty()) {
    return problem(kUnavailable,
                   "Only a storage node can answer this, and this edge node reaches none or is no "
                   "member yet. Nothing is changed. Ask a storage node.");
  }
  return answers;
}

Outcome<Response> relay(const Call& call, const Route& route, const Request& request) {
  const auto node = choose_storage_node(call);
  if (!node) {
    return fail(node.error());
  }
  const auto gathered = call.ask(
      RelayQuestion{{std::string(route.method), request.target, request.body}}, *node, kRelayTime);
  if (gathered.replies.empty()) {
    return problem(route.method == "GET" ? kUnavailable : kUnconfirmed,
                   "This edge node has passed the request to a storage node, and has no answer." +
                       sentences_about(gathered.missing));
  }
  return outcome_of(gathered.replies.front().second);
}

}  // namespace

Outcome<Response> respond_anywhere(Call& call, const Route& route, const Request& request) {
  if (route.needs_storage && call.host().shape().is_edge) {
    return relay(call, route, request);
  }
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
  return outcome_of(gathered.replies.front().second);
}

ContinueReply continue_here(Agent& agent, const ContinueQuestion& question) {
  return reply_of(respond_to(agent, question));
}

ContinueReply respond_for_edge(Agent& agent, const ContinueQuestion& question) {
  const Route* route = route_of(question);
  if (route == nullptr || !route->needs_storage || agent.host().shape().is_edge) {
    return reply_of(problem(
        kUnavailable, "The storage node runs a version that cannot do this for an edge node."));
  }
  const Request request{
      .method = question.method, .target = question.target, .body = question.body};
  return reply_of(respond_for_node(agent, *route, question, [&](Call& call) {
    return respond_anywhere(call, *route, request);
  }));
}

ContinueReply reply_of(const Outcome<Response>& outcome) {
  return outcome
             ? ContinueReply{outcome->status, outcome->content_type,
                             to_base64(as_bytes(outcome->body))}
             : ContinueReply{
                   outcome.error().kind.status, {}, to_base64(as_bytes(outcome.error().detail))};
}

}  // namespace godwit::admin
