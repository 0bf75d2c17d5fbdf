#include "broker/shard_server/server/lane_exchange.h"

#include <algorithm>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

using records::Destination;
using records::LaneSequence;

// --- outboxes ------------------------------------------------------------------------------------

void LaneExchange::send(LocalShard& source, const Destination& to, LaneSequence sequence,
                        const records::OutboxRow& row) {
  const auto age =
      std::max(source.replica->clock().at(shards_.now()) - row.time, std::chrono::milliseconds(0));
  if (const auto* node = std::get_if<NodeId>(&to)) {
    if (const AttachedProcess* process = source.leadership->processes().find(*node);
        process != nullptr && process->attachment != records::Attachment()) {
      router_.send(*node, kRouter,
                   ForNode{source.id, sequence, records::aged(row.message, age),
                           sequence < process->first_message, age});
    }
    return;
  }
  const auto shard = std::get<ShardId>(to);
  constexpr std::uint64_t kRunMessagesMax = 64;  // Each may be for many sessions.
  Run& run = runs_[shard];
  // P-30: a newer message must not pass in a batch that is let in for its parked ones.
  if (run.batch.rank == row.rank && run.next == sequence &&
      sequence < records::after(run.batch.first, kRunMessagesMax) &&
      run.batch.messages.size() + row.message.size() <= shards_.limits().entry_bytes_max) {
    run.batch.messages += records::aged(row.message, age);
  } else {
    send_run(shard, std::exchange(run.batch, {records::lane_of(source.id), sequence,
                                              records::aged(row.message, age), 0, row.rank}));
  }
  run.next = records::after(sequence);
}

void LaneExchange::send_runs() {
  for (auto& [shard, run] : runs_) {
    send_run(shard, std::move(run.batch));
  }
  runs_.clear();
}

void LaneExchange::send_run(ShardId to, records::PublishBatch batch) {
  if (batch.messages.empty()) {
    return;
  }
  if (Handover* handover = router_.handover()) {
    handover->batches.push_back({to, std::move(batch)});
  } else if (Leadership* leadership = shards_.leadership(to)) {
    leadership->propose(std::move(batch));
  } else if (const auto leader = shards_.leader_of(to)) {
    peer_sessions_.to(*leader).batches.push_back({to, std::move(batch)});
  }  // Otherwise the batch is resent when the shard has a leader.
}

void LaneExchange::resend(LocalShard& source, const Destination& to, LaneSequence from) {
  source.replica->shard().outboxes().for_each(
      [&](const Destination& destination, LaneSequence sequence, const records::OutboxRow& row) {
        if (destination == to && sequence >= from) {
          send(source, to, sequence, row);
        }
      });
  send_runs();
}

void LaneExchange::resend_to(ShardId to) {
  for (LocalShard& source : shards_) {
    if (source.leadership && !planted(Mutant::kOutboxNotResent)) {
      resend(source, to);
    }
  }
}

// Destinations recognise the messages that they already have. Nodes get theirs when they attach.
void LaneExchange::leads(LocalShard& local) {
  forget_gaps();
  if (planted(Mutant::kOutboxNotResent)) {
    return;
  }
  for (const KnownShard& other : shards_.known()) {
    resend(local, other.id());
    if (other.id() != local.id && shards_.leadership(other.id()) != nullptr) {
      resend(shards_.at(other.id()), local.id);
    }
  }
}

void LaneExchange::follows(ShardId shard) {
  resend_to(shard);
  // An acknowledgement may have gone to the previous leader, or nowhere if no leader was known.
  const records::LaneId lane = records::lane_of(shard);
  for (const LocalShard& by : shards_) {
    const auto taken = by.leadership ? by.replica->shard().lanes().last(lane) : std::nullopt;
    if (taken && *taken > LaneSequence() && !planted(Mutant::kTakenToldOnce)) {
      tell({by.id, lane, *taken, true});
    }
  }
}

// --- acknowledgements ----------------------------------------------------------------------------

void LaneExchange::tell(const records::LaneStatus& status) {
  LocalShard& by = shards_.at(status.of);
  if (status.lane == shards_.identity().process) {
    hear_of_own_lane(by.client.lane(), status);
  } else if (!records::is_shard_lane(status.lane)) {
    if (const AttachedProcess* process = by.leadership->processes().find(status.lane)) {
      router_.send(process->node, status);
    }
  } else if (Handover* handover = router_.handover()) {
    handover->statuses.push_back(status);
  } else if (shards_.leadership(records::shard_of(status.lane)) != nullptr) {
    hear_of_outbox(status);
  } else if (const auto leader = shards_.leader_of(records::shard_of(status.lane))) {
    router_.send(*leader, status);
  }
}

void LaneExchange::hear(const records::LaneStatus& status) {
  if (records::is_shard_lane(status.lane)) {
    hear_of_outbox(status);
  } else if (KnownShard* by = shards_.known().find(status.of);
             by != nullptr && status.lane == shards_.identity().process) {
    by->client().lane_answered();
    hear_of_own_lane(by->client().lane(), status);
  }
}

void LaneExchange::take_over(Handover& handover) {
  for (records::LaneBatch& one : std::exchange(handover.batches, {})) {
    send_run(one.to, std::move(one.batch));
  }
  for (const records::LaneStatus& status : std::exchange(handover.statuses, {})) {
    tell(status);
  }
}

void LaneExchange::hear_of_own_lane(Lane& lane, const records::LaneStatus& status) {
  if (status.is_taken) {
    lane.note_extended(status.last_extended);
    lane.taken(status.sequence, router_.to_fronts());
  } else if (!status.cutoffs.empty()) {
    lane.cut_off(status.cutoffs, router_.to_fronts());
  } else if (lane.rewind(status.sequence, router_.to_fronts())) {
    probe_.lane_lost();
  }
}

void LaneExchange::hear_of_outbox(const records::LaneStatus& status) {
  LocalShard* source = shards_.find(records::shard_of(status.lane));
  if (source == nullptr || !source->leadership) {
    return;
  }
  if (status.is_taken) {
    if (source->replica->shard().outboxes().waits(status.of, status.sequence)) {
      const records::OutboxDone done{Destination(status.of), status.sequence};
      source->leadership->propose(done);
      Answers answers;
      source->leadership->replies().answer_taken(done, answers);
      router_.send(answers);
    }
  } else if (LaneSequence& last = gaps_[{source->id, status.of}]; status.sequence > last) {
    // Each batch after a gap gets its own refusal. Only the first refusal needs to cause a resend.
    last = status.sequence;
    resend(*source, status.of, status.sequence);
  }
}

}  // namespace godwit::shard_server
