#include "broker/shard_server/server/apply/workers.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

// A Worker has the roles that send the results of entries, and keeps these results.
class Workers::Worker final : public replica::EntryReceiver {
 public:
  Worker(const Needs& needs, const Applier::Needs& shared, MetricSheet& metrics)
      : shards(needs.shards),
        probe(metrics),
        router(shards, needs.sessions, probe, &handover),
        lanes(shards, needs.sessions, router, probe),
        performer(shards.identity(), router, lanes),
        applier(
            {shards, shared.sources, shared.leases, shared.outlines, router, performer, probe}) {}

  void apply(raft::GroupId group, const raft::Entry& entry,
             const raft::Configuration& configuration) override {
    if (failure) {
      return;
    }
    has_new_configuration = has_new_configuration || entry.kind == raft::EntryKind::kConfiguration;
    if (auto applied = applier.apply(shards.at(shard_of(group)), entry, configuration); !applied) {
      failure.emplace(group, std::move(applied.error().text));
    }
  }

  LocalShards& shards;
  Handover handover;
  Probe probe;
  AnswerRouter router;
  LaneExchange lanes;
  Performer performer;
  Applier applier;

  std::optional<Instant> applies_until;  // Set from its first job of a turn on.
  std::vector<replica::StateWrite> states;
  bool has_new_configuration = false;
  std::optional<std::pair<raft::GroupId, std::string>> failure;
};

Workers::Workers(const Needs& needs, MetricSheet& metrics) : needs_(needs) {
  const ServerIdentity& identity = needs.shards.identity();
  const std::size_t count = std::min(needs.shards.limits().workers, identity.shard_count);
  while (count > 1 && !identity.is_edge && all_.size() < count) {
    all_.push_back(std::make_unique<Worker>(needs, needs.applier.needs(), metrics));
  }
}

Workers::~Workers() = default;

void Workers::lend(Duration apply_time) {
  CHECK(jobs_.empty());
  LocalShards& shards = needs_.shards;
  if (all_.empty() || !shards.failure().empty()) {
    return;
  }
  for (std::size_t one = 0; planted(Mutant::kRoutesComeLate) && one < all_.size(); ++one) {
    Answers late = std::exchange(all_[one]->handover.late, {});
    needs_.applier.needs().router.send(late);
  }
  apply_time_ = apply_time;
  const Instant until = shards.now() + apply_time;
  for (const raft::GroupId group : shards.driver().waiting()) {
    if (!shards.driver().find(group)->log().has_committed()) {
      continue;
    }
    // These two may change what all shards share. After the workers no time may be left for them.
    if (group == membership::kMetaGroup || shards.at(shard_of(group)).kept) {
      shards.driver().apply_early(group, needs_.events, until);
    } else {
      jobs_.push_back({.shard = shard_of(group), .applies = true});
    }
  }
  for (const ShardId shard : needs_.storage.due_saves(all_.size())) {
    const auto job = std::ranges::find(jobs_, shard, &Job::shard);
    (job != jobs_.end() ? *job : jobs_.emplace_back(Job{.shard = shard})).saves = true;
  }
  if (!jobs_.empty()) {
    choose_homes();
  }
}

// The workers have the node's replicas in turn. The numbers of the shards follow the placement, and
// might all have the same remainder.
void Workers::choose_homes() {
  homes_.resize(needs_.shards.size());
  std::uint16_t next = 0;
  for (std::size_t shard = 0; shard < homes_.size(); ++shard) {
    homes_[shard] = next;
    if (needs_.shards.holds(ShardId(static_cast<std::uint16_t>(shard))) && ++next == all_.size()) {
      next = 0;
    }
  }
  for (Job& job : jobs_) {
    job.home = homes_[job.shard.value()];
  }
}

bool Workers::work(std::size_t worker, const Job& job) {
  Worker& by = *all_.at(worker);
  if (!by.applies_until) {
    by.applies_until = needs_.shards.now() + apply_time_;
    by.performer.holds() = needs_.applier.needs().performer.holds();
  }
  if (job.applies) {
    needs_.shards.driver().apply_early(group_of(job.shard), by, *by.applies_until);
  }
  if (job.saves && !by.failure) {
    by.states.push_back(needs_.shards.replica(job.shard).save());
  }
  return !needs_.shards.core(job.shard).log().has_committed();
}

void Workers::do_all_here() {
  for (const Job& job : jobs_) {
    work(0, job);
  }
}

bool Workers::collect() {
  if (jobs_.empty()) {
    return false;
  }
  for (const auto& worker : all_) {
    if (!std::exchange(worker->applies_until, std::nullopt)) {
      continue;
    }
    if (worker->failure) {
      needs_.shards.fail_with(worker->failure->first, worker->failure->second);
    }
    if (std::exchange(worker->has_new_configuration, false)) {
      needs_.members.wake();
    }
    for (replica::StateWrite& state : std::exchange(worker->states, {})) {
      needs_.shards.queue().save(std::move(state));
    }
    pass_on_answers(*worker);
  }
  // A status may end a request of another shard, whose Done has to follow that shard's events.
  for (const auto& worker : all_) {
    needs_.lanes.take_over(worker->handover);
  }
  for (const Job& job : jobs_) {
    needs_.storage.follow_payloads(needs_.shards.replica(job.shard));
  }
  needs_.events.note_change();
  jobs_.clear();
  return true;
}

void Workers::pass_on_answers(Worker& worker) {
  const Applier::Needs& exchange = needs_.applier.needs();
  std::vector<Answers::One>& to = exchange.router.to_fronts().all;
  std::vector<Answers::One>& answers = worker.router.to_fronts().all;
  if (planted(Mutant::kDoneOvertakesEvents)) {
    std::stable_partition(answers.begin(), answers.end(), [](const Answers::One& one) {
      return std::holds_alternative<Done>(one.answer);
    });
  }
  std::size_t next = 0;
  const auto pass_on_until = [&](std::size_t end) {
    for (; next < end; ++next) {
      to.push_back(std::move(answers[next]));
    }
  };
  const Instant now = needs_.shards.now();
  for (const Handover::Progress& progress : worker.handover.progress) {
    pass_on_until(planted(Mutant::kEventsOvertakeLease) ? answers.size() : progress.after);
    exchange.leases.follow(progress.made, now);
  }
  pass_on_until(answers.size());
  worker.handover.progress.clear();
  exchange.router.take_over(worker.handover);

  constexpr std::size_t kKeptAnswersMax = 1'024;  // The memory of a broadcast is given back.
  answers.clear();
  if (answers.capacity() > kKeptAnswersMax) {
    answers.shrink_to_fit();
  }
}

}  // namespace godwit::shard_server
