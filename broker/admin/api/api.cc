#include "broker/admin/api/api.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/admin/api/arguments.h"
#include "broker/admin/api/call.h"
#include "broker/admin/api/connectors/reservation.h"
#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/continuation.h"
#include "broker/admin/api/openapi.h"
#include "broker/http/conditions.h"

namespace godwit::admin {
namespace {

constexpr std::string_view kDone = "done";
// A request that has waited this long for a thread is not begun, since its caller may have left.
constexpr Duration kWaitingTime = std::chrono::seconds(8);

std::unexpected<Problem> too_busy() {
  return problem(kUnavailable, "The node stops, or too many requests wait. Try again.");
}

// Names the first and the last user of an import's batch. A line without a colon may be a secret.
std::string audited_batch(std::string_view lines) {
  const auto name_in = [](std::string_view line) {
    return !line.contains(':') ? "" : line.substr(0, line.find(':'));
  };
  lines.remove_suffix(lines.ends_with('\n') ? 1 : 0);
  return fmt::format("{} users, from {} to {}", std::ranges::count(lines, '\n') + 1,
                     name_in(lines.substr(0, lines.find('\n'))),
                     name_in(lines.substr(lines.rfind('\n') + 1)));
}

// Returns the arguments that are no secret and no payload.
std::string audited_arguments(const Route& route, Json arguments) {
  constexpr std::size_t kTextBytesMax = 1'024;
  if (route.command == "users import") {
    arguments["batch"] = audited_batch(arguments.value("users", ""));
  }
  for (const Parameter& parameter : route.parameters) {
    if (parameter.is_private) {
      arguments.erase(std::string(parameter.name));
    }
  }
  for (Json& value : arguments) {
    if (value.is_string() && value.get_ref<const std::string&>().size() > kTextBytesMax) {
      value = value.get_ref<const std::string&>().substr(0, kTextBytesMax) + "...";
    }
  }
  return text_of(arguments);
}

}  // namespace

Api::Api(const Needs& needs) : needs_(needs) {
  const auto add = [&](std::string_view outcome) {
    outcomes_[outcome] = &needs.metrics.add({MetricKind::kCounter, "godwit_admin_requests_total",
                                             "Requests to the administration, by their outcome.",
                                             "outcome", outcome});
  };
  needs.agent.continue_by(std::bind_front(continue_here, std::ref(needs.agent)));
  needs.agent.relay_by(std::bind_front(&Api::serve_edge, this));
  add(kDone);
  std::ranges::for_each(kProblemKinds, add, &ProblemKind::name);
}

Outcome<Api::Admitted> Api::admit(const Request& request, const http::Peer& peer) const {
  auto who = callers_.identify(request, peer);
  if (!who) {
    return fail(std::move(who.error()));
  }
  const std::vector<const Route*> here = routes_at(request.target);
  const auto route =
      std::ranges::find(here, request.method == "HEAD" ? "GET" : request.method, &Route::method);
  if (here.empty()) {
    return problem(kNotFound, "There is no such path. /api/v1/openapi.json lists what there is.");
  }
  if (route == here.end()) {
    return problem(kWrongMethod, "The header field Allow lists the methods of this path.");
  }
  if (!includes(who->role, (*route)->serves_backups ? Role::kBackup : (*route)->role)) {
    return problem(
        kForbidden,
        fmt::format("This needs the role {}, and {}{} has {}.", name_of((*route)->role),
                    who->authenticator.empty() ? "the token " : "", who->name, name_of(who->role)));
  }
  return Admitted{*route, *std::move(who)};
}

Result<std::size_t, Response> Api::screen(const http::Head& head, const http::Peer& peer) {
  const Request& request = head.request;
  if (request.target == std::string(kApiPrefix) + "openapi.json" &&
      (request.method == "GET" || request.method == "HEAD")) {
    return fail(count(Response{200, "application/json", openapi_document()}));
  }
  const auto admitted = admit(request, peer);
  if (!admitted) {
    return fail(refuse(request, peer, admitted.error()));
  }
  if (!head.has_readable_body()) {
    return fail(count(problem(kNoLength, http::kUnreadableBody)));
  }
  if (const auto unmet = http::unmet_field(request)) {
    return fail(refuse(*unmet));
  }
  // Only a publish needs a large body.
  constexpr std::size_t kSmallBodyBytesMax = std::size_t{256} << 10U;
  const std::size_t bytes_max =
      admitted->route->path == "publish" ? kBodyBytesMax : kSmallBodyBytesMax;
  if (head.body_bytes > bytes_max) {
    return fail(
        count(problem(kTooLarge, fmt::format("This request takes at most {} bytes.", bytes_max))));
  }
  return bytes_max;
}

Response Api::refuse(const http::Refusal& refusal) {
  return count(problem(kind_with(refusal.status), refusal.sentence()));
}

Response Api::refuse(const Request& request, const http::Peer& peer, const Problem& why) {
  if (why.kind.status == kUnauthenticated.status || why.kind.status == kForbidden.status) {
    needs_.log.client_event(LogLevel::kWarn, "admin_refused",
                            {{"peer", peer.name}, {"detail", why.detail}});
  }
  Response response = count(fail(why));
  if (why.kind.status == kWrongMethod.status) {
    std::vector<std::string_view> methods;
    std::ranges::transform(routes_at(request.target), std::back_inserter(methods), &Route::method);
    response.fields.push_back({"Allow", fmt::to_string(fmt::join(methods, ", "))});
  } else if (why.kind.status == kUnauthenticated.status) {
    response.fields.push_back({"WWW-Authenticate", callers_.challenge_for(request)});
  }
  return response;
}

void Api::serve(Request request, const http::Peer& peer, std::function<void(Response)> reply) {
  // The tokens may have changed while the body arrived.
  auto admitted = admit(request, peer);
  if (!admitted) {
    reply(refuse(request, peer, admitted.error()));
    return;
  }
  const Instant until = needs_.agent.host().now() + kWaitingTime;
  if (!workers_.post(
          [this, its = *std::move(admitted), whole = std::move(request), peer, reply, until] {
            const bool is_late =
                needs_.agent.visits().is_stopping() || needs_.agent.host().now() > until;
            reply(is_late ? count(too_busy()) : run(its, whole, peer));
          })) {
    reply(count(too_busy()));
  }
}

void Api::serve_edge(RelayQuestion question,
                     const std::function<void(const ContinueReply&)>& reply) {
  const Instant until = needs_.agent.host().now() + kWaitingTime;
  if (!workers_.post([this, request = std::move(question.request), reply, until] {
        const bool is_late =
            needs_.agent.visits().is_stopping() || needs_.agent.host().now() > until;
        reply(is_late ? reply_of(too_busy()) : respond_for_edge(needs_.agent, request));
      })) {
    reply(reply_of(too_busy()));
  }
}

void Api::prepare_letters(LetterStep step, const LetterStepDone& done) {
  if (!own_steps_.post([this, step, done] {
        done(take_letter_step(Call(needs_.agent, {}, Json::object()), step));
      })) {
    done(too_busy());
  }
}

void Api::find_settled(const SettledFound& done) {
  if (!own_steps_.post([this, done] {
        done(find_settled_connectors(Call(needs_.agent, {}, Json::object())));
      })) {
    done({});
  }
}

Response Api::run(const Admitted& admitted, const Request& request, const http::Peer& peer) {
  const Route& route = *admitted.route;
  const auto arguments = read_arguments(route, request.target, request.body);
  if (!arguments) {
    return count(fail(arguments.error()));
  }
  Call call(needs_.agent, admitted.who, *arguments);
  Outcome<Response> outcome = respond_anywhere(call, route, request);
  if (route.is_audited) {
    // A person may have the name of a token.
    const std::string& by = admitted.who.authenticator;
    const Log audit = by.empty() ? needs_.audit : needs_.audit.with("authenticator", by);
    audit.info("admin_act", {{"who", admitted.who.name},
                             {"peer", peer.name},
                             {"act", fmt::format("{} {}", route.method, route.path)},
                             {"arguments", audited_arguments(route, *arguments)},
                             {"outcome", outcome ? kDone : outcome.error().kind.name}});
  }
  Response response = count(std::move(outcome));
  if (std::string ignored = http::ignored_fields(request, false); !ignored.empty()) {
    response.fields.push_back({std::string(http::kIgnoredField), std::move(ignored)});
  }
  return response;
}

Response Api::count(Outcome<Response> outcome) {
  {
    const std::lock_guard lock(metrics_mutex_);
    outcomes_.at(outcome ? kDone : outcome.error().kind.name)->increment();
  }
  Response response = outcome ? *std::move(outcome)
                              : Response{outcome.error().kind.status, "application/problem+json",
                                         problem_document(outcome.error())};
  response.fields.push_back({"X-Content-Type-Options", "nosniff"});
  return response;
}

}  // namespace godwit::admin
