#include "broker/admin/agent/agent.h"

#include <algorithm>
#include <utility>

#include "broker/admin/agent/json_values.h"
#include "broker/admin/agent/scans.h"
#include "broker/connector/session/parts.h"
#include "broker/front/common/rates/rate_ledger.h"
#include "broker/front/connections/steering/directory.h"
#include "broker/front/connections/steering/steering.h"
#include "broker/front/packets/operator_publishes.h"

namespace godwit::admin {
namespace {

// A node has this long to apply a record that a majority has stored.
constexpr Duration kRecordTime = std::chrono::seconds(2);

bool is_filter_or_empty(std::string_view text) {
  return text.empty() || !mqtt::TopicFilter::check(text, {.topic_levels_max = UINT16_MAX});
}

}  // namespace

void Agent::take(std::string question, const Host::Reply& reply) {
  if (!workers_.post([this, its = std::move(question), reply] { answer_or_relay(its, reply); })) {
    reply(std::nullopt);
  }
}

void Agent::answer_or_relay(std::string_view question, const Host::Reply& reply) {
  const Envelope envelope = parse_as<Envelope>(question).value_or(Envelope());
  auto relayed = envelope.name == Fields<RelayQuestion>::kName
                     ? parse_as<RelayQuestion>(envelope.body)
                     : std::nullopt;
  if (!relayed) {
    reply(answer(question));
    return;
  }
  relay_(*std::move(relayed), [reply](const ContinueReply& result) {
    reply(text_of(json_of(Envelope{.body = text_of(json_of(result))})));
  });
}

template <class Question, class... Others>
Outcome<std::string> Agent::dispatch(const Envelope& question) {
  if (question.name != Fields<Question>::kName) {
    if constexpr (sizeof...(Others) > 0) {
      return dispatch<Others...>(question);
    }
    return problem(kUnavailable, "The node runs a version that does not know this request.");
  }
  const auto parsed = parse_as<Question>(question.body);
  if (!parsed) {
    return problem(kInvalid, "The node cannot read the request.");
  }
  const auto reply = reply_to(*parsed);
  if (!reply) {
    return fail(reply.error());
  }
  return text_of(json_of(*reply));
}

std::string Agent::answer(std::string_view question) {
  auto body =
      dispatch<LookQuestion, SteerQuestion, ConnectionsQuestion, BacklogsQuestion, TraceStart,
               TraceRead, StatusQuestion, HistoryQuestion, RecordQuestion, ConfigurationQuestion,
               ReloadQuestion, LogLevelsQuestion, ContinueQuestion, ConnectorsQuestion,
               TrialQuestion, SampleQuestion, SkipQuestion, FlappingQuestion, ListenersQuestion,
               OfShard<AddresseeQuestion>, OfShard<HoldingQuestion>, OfShard<MarkQuestion>,
               OfShard<SessionsQuestion>, OfShard<SubscribersQuestion>, OfShard<GroupsQuestion>,
               OfShard<WaitingQuestion>, OfShard<QueuesQuestion>, OfShard<UserQuestion>,
               OfShard<PrefixQuestion>, OfShard<TableQuestion>, OfShard<BlockersQuestion>,
               OfShard<DelayedQuestion>, OfShard<DueQuestion>, ExcludeQuestion, UsesQuestion,
               TenantsQuestion, OfShard<RemainsQuestion>>(
          parse_as<Envelope>(question).value_or(Envelope()));
  const Envelope reply = body ? Envelope{.body = *std::move(body)}
                              : Envelope{std::string(body.error().kind.name), body.error().detail,
                                         body.error().kind.status};
  return text_of(json_of(reply));
}

void Agent::look() {
  traces_.look();
  status_.look();
  tenants_.look();
}

void Agent::stop() {
  visits_.stop();
  workers_.stop();
}

std::string Agent::own_name() const {
  const std::vector<Member> members = host_.members();
  return std::ranges::find_if(members, &Member::is_self)->name;
}

// --- clients -------------------------------------------------------------------------------------

Outcome<LookReply> Agent::reply_to(const LookQuestion& question) {
  const std::shared_ptr<const AccessState> access = host_.access();
  LookReply reply;
  reply.link_drops = status_.link_drops();
  const auto visited = visits_.fronts([&](front::Front& front, front::Turn& turn) {
    front::Directory& directory = front.directory(turn);
    keep_later(reply.closed, directory.last_closing(question.client_id));
    keep_later(reply.refused, directory.last_refusal(question.client_id));
    if (const session::SessionView* view = directory.find(question.client_id)) {
      reply.connection = view->connection();
      reply.in_front = look_at(*view, question, *access->policy);
      reply.is_over_budget = front.operator_messages(turn).publishes.is_over_budget();
    }
  });
  return after(visited, reply);
}

Outcome<SteerReply> Agent::reply_to(const SteerQuestion& question) {
  using Act = front::Steering::Act;
  const auto act = static_cast<Act>(question.act);
  if (act > Act::kUnsubscribe || !is_filter_or_empty(question.filter) ||
      (act == Act::kUnsubscribe) == question.filter.empty()) {
    return problem(kInvalid, "The node does not know this act.");
  }
  const front::Steering::Order order{act, question.client_id,
                                     records::SessionNumber(question.session),
                                     mqtt::TopicFilter::from_checked(question.filter)};
  SteerReply reply;
  const auto visited = visits_.fronts([&](front::Front& front, front::Turn& turn) {
    reply.effect =
        std::max(reply.effect, static_cast<std::uint8_t>(front.steering(turn).carry_out(order)));
  });
  return after(visited, reply);
}

Outcome<FlappingReply> Agent::reply_to(const FlappingQuestion& question) {
  std::shared_ptr<front::RateLedger> ledger;
  const auto visited = visits_.fronts(
      [&](front::Front& front, front::Turn& turn) { ledger = front.steering(turn).rate_ledger(); });
  FlappingReply reply;
  if (visited && ledger != nullptr) {
    const Instant now = host_.now();
    reply.has_lifted = question.lifts && ledger->lift(question.client_id, now);
    for (const auto& [who, end] :
         ledger->bans({question.client_id, question.user}, question.limit, now)) {
      reply.items.push_back({who.first, who.second, session::whole_seconds(end - now)});
    }
  }
  return after(visited, reply);
}

Outcome<ConnectionsReply> Agent::reply_to(const ConnectionsQuestion& question) {
  ConnectionsReply reply;
  PageRoom room(question.limit);
  Scan scan{.where = Scan::Where::kFronts, .from = question.from, .room = &room};
  const auto next = run_scan(host_, visits_, scan, [&](const session::SessionView& view) {
    if (!is_selected(view, question.selection)) {
      return 0;
    }
    reply.items.push_back(view.connection().value());
    room.take(view.client_id().size() + view.user().size());
    return 1;
  });
  if (!next) {
    return fail(next.error());
  }
  reply.next = *next;
  return reply;
}

Outcome<BacklogsReply> Agent::reply_to(const BacklogsQuestion& question) {
  auto items = largest_backlogs(host_, visits_, {Scan::Where::kFronts}, question);
  if (!items) {
    return fail(items.error());
  }
  return BacklogsReply{*std::move(items)};
}

// --- traces --------------------------------------------------------------------------------------

Outcome<Nothing> Agent::reply_to(const TraceStart& question) {
  if (!is_filter_or_empty(question.filter)) {
    return problem(kInvalid, "The filter is not valid.");
  }
  Nothing reply;
  if (const auto begun = traces_.start(question, question.shards_at == own_name()); !begun) {
    return fail(begun.error());
  }
  // Each thread takes its calls in order, so the trace runs when these have returned.
  const auto visited = visits_.fronts([](front::Front& /*front*/, front::Turn& /*turn*/) {});
  return after(visited ? visits_.shard_server([] {}) : visited, reply);
}

Outcome<TraceReply> Agent::reply_to(const TraceRead& question) {
  const auto own = std::ranges::find(question.from, own_name(), &TraceCursor::node);
  return traces_.read(question.id, own == question.from.end() ? 0 : own->next, question.ends_it);
}

// --- connectors ----------------------------------------------------------------------------------

Outcome<ConnectorsQuestion::Reply> Agent::reply_to(const ConnectorsQuestion& question) {
  ConnectorsQuestion::Reply reply;
  for (connector::Status& status : connectors_of(host_)) {
    if (question.name.empty()) {
      reply.emplace_back(std::move(status)).definition.clear();
    } else if (connector::whole_of(status.name) == question.name) {
      reply.push_back(std::move(status));
    }
  }
  return reply;
}

Outcome<TrialQuestion::Reply> Agent::reply_to(const TrialQuestion& question) {
  const std::unique_lock lock(trial_mutex_, std::try_to_lock);
  if (!lock.owns_lock()) {
    return problem(kUnavailable, "It is busy with another test. Try again.");
  }
  const Result<void> tried = host_.connectors() != nullptr
                                 ? host_.connectors()->test(question.name)
                                 : fail(Error{"The node runs no connectors."});
  return tried ? std::nullopt : std::optional(tried.error().text);
}

Outcome<SampleReply> Agent::reply_to(const SampleQuestion& question) {
  const auto tried = host_.connectors() != nullptr
                         ? host_.connectors()->try_message(question.name, question.sample)
                         : fail(Error{"the node runs no connectors"});
  return tried ? SampleReply{{}, *tried} : SampleReply{tried.error().text};
}

Outcome<SkipReply> Agent::reply_to(const SkipQuestion& question) {
  const std::unique_lock lock(trial_mutex_, std::try_to_lock);
  if (!lock.owns_lock() || host_.connectors() == nullptr) {
    return SkipReply{{.is_busy = !lock.owns_lock()}};
  }
  return SkipReply{host_.connectors()->skip(question.name, question.first_id, question.count)};
}

// --- the node ------------------------------------------------------------------------------------

Outcome<NodeFacts> Agent::reply_to(const StatusQuestion& /*question*/) {
  NodeFacts reply;
  return after(visits_.service([&] { reply = status_.facts(); }), reply);
}

Outcome<HistoryQuestion::Reply> Agent::reply_to(const HistoryQuestion& /*question*/) {
  HistoryQuestion::Reply reply;
  return after(visits_.service([&] { reply = status_.last_hour(); }), reply);
}

Outcome<RecordReply> Agent::reply_to(const RecordQuestion& question) {
  const auto is_in_force = [&] {
    const std::shared_ptr<const AccessState> access = host_.access();
    const auto entry = access->stored.find(question.key);
    return (entry ? StoredAccess::value_of(entry->record) : "") == question.value;
  };
  const Instant until = host_.now() + kRecordTime;
  if (const auto current = question.key.empty() ? visits_.catch_up(until) : Outcome<void>();
      !current) {
    return problem(kUnavailable,
                   current.error().detail + " It applies the change when it catches up.");
  }
  while (!question.key.empty() && !is_in_force()) {
    if (!visits_.pause(until)) {
      return problem(kUnavailable,
                     "The node is behind, and applies the change when it catches up.");
    }
  }
  // The fronts have the new rules and bans when they have taken these calls.
  RecordReply reply{.knows_ranges = true,
                    .knows_certificates = true,
                    .ignores_user_names = host_.access()->ignores_user_names,
                    .lacks_user = !host_.access()->has_user(question.user)};
  const auto visited = visits_.fronts([&](front::Front& front, front::Turn& turn) {
    reply.serves_user =
        reply.serves_user || (!question.user.empty() && front.steering(turn).serves(question.user));
  });
  return after(visited, reply);
}

Outcome<ConfigurationReply> Agent::reply_to(const ConfigurationQuestion& /*question*/) {
  ConfigurationReply reply;
  return after(visits_.service([&] { reply.toml = host_.configuration(); }), reply);
}

Outcome<ListenersQuestion::Reply> Agent::reply_to(const ListenersQuestion& /*question*/) {
  ListenersQuestion::Reply reply;
  auto visited = visits_.service([&] { reply = host_.listeners(); });
  std::vector<std::uint64_t> counts(reply.size());
  for (std::uint16_t thread = 0; thread < host_.shape().front_count; ++thread) {
    for (std::optional<std::uint32_t> slot = 0; slot && visited;) {
      visited = visits_.front(ThreadIndex(thread), [&](front::Front& front, front::Turn& turn) {
        slot = front.directory(turn).count_by_listener(*slot, counts);
      });
    }
  }
  for (std::size_t number = 0; number < reply.size(); ++number) {
    reply[number].connections = counts[number];
  }
  return after(visited, reply);
}

Outcome<ReloadFacts> Agent::reply_to(const ReloadQuestion& /*question*/) {
  ReloadFacts reply;
  auto visited = visits_.service([&] { reply = host_.reload(); });
  if (visited && reply.applied) {
    // A front takes its mail in order, so it has the new rules and rates when it answers.
    visited = visits_.fronts([](front::Front&, front::Turn&) {});
  }
  return after(visited, reply);
}

Outcome<LogLevelsReply> Agent::reply_to(const LogLevelsQuestion& question) {
  LogLevelsReply reply;
  const auto visited = visits_.service([&] {
    if (question.change) {
      host_.set_log_level(question.change->room, question.change->level);
    }
    reply.levels = host_.log_levels();
  });
  return after(visited, reply);
}

}  // namespace godwit::admin
