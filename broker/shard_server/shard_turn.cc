#include "broker/shard_server/shard_turn.h"

#include <algorithm>
#include <utility>

namespace godwit::shard_server {
namespace {

// A thread may wake up this long after its deadline just because it shares the machine with others.
constexpr Duration kLatenessIgnored = std::chrono::milliseconds(50);

// A client that acts on another reply of this turn must not overtake the routes (P-1) or retained
// messages (P-10) that are on their way to a third front. The first front is exempt: it runs on
// this thread, and gets all its replies before it reads more input.
bool must_not_be_overtaken(const Answers::One& one) {
  return one.to != ThreadIndex(0) && (std::holds_alternative<records::RouteTold>(one.answer) ||
                                      std::holds_alternative<records::NodeRouteTold>(one.answer) ||
                                      std::holds_alternative<records::RetainedTold>(one.answer));
}

bool is_for_the_table(const Answer& answer) {
  if (const auto* told = std::get_if<RouteTold>(&answer)) {
    return !mqtt::TopicFilter::from_checked(told->filter).is_shared();
  }
  if (const auto* told = std::get_if<records::NodeRouteTold>(&answer)) {
    return !mqtt::TopicFilter::from_checked(told->route.filter).is_shared();
  }
  return std::holds_alternative<records::RoutesSwept>(answer);
}

template <class Change>
void change_table(routing::RouteTable& table, const Change& change,
                  routing::Destination destination, std::uint32_t generation) {
  const auto filter = mqtt::TopicFilter::from_checked(change.filter);
  if (change.add) {
    table.add(change.tenant, filter, destination, generation);
  } else {
    table.remove(change.tenant, filter, destination, generation);
  }
}

void sweep_table(routing::RouteTable& table, const records::RoutesSwept& swept) {
  if (const auto* shard = std::get_if<ShardId>(&swept.of)) {
    table.sweep(routing::Destination::of(*shard), swept.first, swept.generation);
    table.sweep(routing::Destination::of_clean(*shard), swept.first, swept.generation);
    return;
  }
  for (const bool takes_all : {false, true}) {
    table.sweep(routing::Destination::of(std::get<NodeId>(swept.of), takes_all), swept.first,
                swept.generation);
  }
}

void write_table(routing::ProcessRoutes& routes, LateReceivers& receivers, const Answers& answers) {
  routing::ProcessRoutes::Writing writing(routes);
  for (const Answers::One& one : answers.all) {
    if (const auto* lease = std::get_if<records::LeaseState>(&one.answer)) {
      receivers.hear(*lease);
    }
    if (!is_for_the_table(one.answer)) {
      continue;
    }
    if (const auto* route = std::get_if<RouteTold>(&one.answer)) {
      change_table(writing.table(), *route, routing::Destination::of(route->shard),
                   route->generation);
    } else if (const auto* told = std::get_if<records::NodeRouteTold>(&one.answer)) {
      change_table(writing.table(), told->route,
                   routing::Destination::of(told->node, told->route.takes_all), told->generation);
    } else {
      sweep_table(writing.table(), std::get<records::RoutesSwept>(one.answer));
    }
  }
}

}  // namespace

ShardTurn::ShardTurn(ShardServer& server, TurnOutput& output, std::uint16_t front_count)
    : server_(&server),
      output_(&output),
      routes_(std::make_unique<routing::ProcessRoutes>(server.shards().identity().hash_key,
                                                       front_count)),
      answers_(front_count) {
  server.proposer().late_receivers().use(*routes_);
}

void ShardTurn::apply_routes(Answers& answers) {
  if (answers_.size() > 1) {
    std::erase_if(answers.all, [](const Answers::One& one) {
      return one.to != ThreadIndex(0) && is_for_the_table(one.answer);
    });
  }
  write_table(*routes_, server_->proposer().late_receivers(), answers);
}

void ShardTurn::run() {
  server_->begin_turn();
  server_->workers().do_all_here();
  end();
}

void ShardTurn::end() {
  server_->end_turn();
  if (!server_->shards().failure().empty()) {
    return;
  }
  if (auto work = server_->take_work(); !work.empty()) {
    output_->write(std::move(work));
  }
  if (auto reads = server_->values().take_reads(); !reads.empty()) {
    output_->read(std::move(reads));
  }
  output_->send(server_->take_to_peers());
  answer_fronts(server_->take_answers());
  const Instant deadline = server_->next_deadline();
  due_ = server_->has_work() ? Instant::min() : deadline;
  // A node that leads nothing has no deadline for the heartbeats that it has to answer.
  const Instant expected = std::min(deadline, server_->next_heartbeat());
  late_from_.store(expected + kLatenessIgnored, std::memory_order_relaxed);
}

void ShardTurn::answer_fronts(Answers answers) {
  if (answers.all.empty()) {
    return;
  }
  apply_routes(answers);
  for (const bool goes_first : {true, false}) {
    if (goes_first && answers_.size() == 1) {
      continue;
    }
    for (Answers::One& one : answers.all) {
      if (must_not_be_overtaken(one) == goes_first) {
        answers_.at(one.to.value()).push_back(std::move(one.answer));
      }
    }
    post_answers();
  }
}

void ShardTurn::post_answers() {
  for (std::size_t front = 0; front < answers_.size(); ++front) {
    if (!answers_[front].empty()) {
      output_->answer(ThreadIndex(static_cast<std::uint16_t>(front)), answers_[front]);
      answers_[front].clear();
    }
  }
}

}  // namespace godwit::shard_server
