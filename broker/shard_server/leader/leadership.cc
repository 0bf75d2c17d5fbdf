#include "broker/shard_server/leader/leadership.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/records/commands/command_codec.h"
#include "broker/shard_server/common/command_size.h"
#include "broker/shard_server/leader/batches/parked_order.h"
#include "broker/shard_server/leader/batches/slices.h"
#include "cluster/membership/state.h"

namespace godwit::shard_server {

using membership::Feature;

Leadership::Leadership(const Needs& needs, raft::LogIndex last, Instant now)
    : needs_(needs),
      leads_from_(last),
      since_(now),
      knows_clients_(!needs.identity.is_clustered),
      granted_leases_(now),
      proposals_(needs.limits, needs.lane, needs.identity.is_clustered),
      registrar_(needs.identity, needs.rules, needs.replica, processes_, proposals_, needs.cutoffs),
      replies_(needs.identity.node, needs.replica, processes_, granted_leases_) {
  processes_.add(needs.identity.node, needs.identity.process, {});
  std::uint64_t from_the_start = 0;
  for (const records::Cutoff& cutoff : shard().lanes().cutoffs().take_news(from_the_start)) {
    needs.cutoffs.raise(cutoff);
  }
  for (const auto& [to, newest] : shard().outboxes().lasts()) {
    if (const auto parked = shard().outboxes().last_parked(to); parked != records::LaneSequence()) {
      const records::OutboxRow* row = shard().outboxes().find(to, parked);
      needs.parked.raise(
          {shard().id(), std::get<ShardId>(to), parked, row == nullptr ? 0 : row->rank});
    }
  }
  if (needs.rules.policy) {
    guard_.set_policy(*needs.rules.policy);
  }
}

void Leadership::end(Answers& answers) {
  proposals_.abandon(answers);
  replies_.abandon(answers);
}

// --- requests ------------------------------------------------------------------------------------

void Leadership::request(Request request, NodeId asker, bool has_lease, Answers& answers) {
  if (auto* subscribe = std::get_if<records::Subscribe>(&request.command);
      subscribe != nullptr && !needs_.identity.may_store(Feature::kParts)) {
    for (records::Subscribe::One& one : subscribe->subscriptions) {
      one.options.when_full = records::WhenFull::kUnsaid;
    }
  }
  const auto* opens = std::get_if<records::Open>(&request.command);
  if (opens == nullptr) {
    take(std::move(request), asker, false, answers);
  } else if (asker != NodeId() && !registrar_.may_open(opens->attachment)) {
    answers.tell(request.from, Refused{request.token, Refusal::kUnavailable}, asker);
  } else if (knows_clients_) {
    open(std::move(request), asker, has_lease, answers);
  } else if (early_.size() < needs_.limits.waiting_requests_max) {
    early_.push_back({std::move(request), asker});
  } else {
    answers.tell(request.from, Refused{request.token, Refusal::kBusy}, asker);
  }
}

void Leadership::propose_uncounted(records::PublishBatch batch) {
  auto parts = cut_by_receivers(batch, shard(), Lane::kBatchCopiesMax);
  if (parts.empty() || planted(Mutant::kEdgeBatchesUncut)) {
    propose(std::move(batch));
    return;
  }
  for (records::PublishBatch& part : parts) {
    proposals_.add_filling(std::move(part));
  }
}

void Leadership::open(Request request, NodeId asker, bool has_lease, Answers& answers) {
  auto& command = std::get<records::Open>(request.command);
  // A replica might drop the grant, and so widen the rights, or give a part all topics.
  if ((!command.login.grant.empty() && !needs_.identity.may_store(Feature::kGrants)) ||
      (!command.choices.part.is_whole() && !needs_.identity.may_store(Feature::kParts)) ||
      (command.choices.keep_seconds != 0 && !needs_.identity.may_store(Feature::kHistories))) {
    answers.tell(request.from, Refused{request.token, Refusal::kUnavailable}, asker);
    return;
  }
  if (!needs_.identity.may_store(Feature::kQueueChoices)) {
    command.choices = {};
  } else if (!needs_.identity.may_store(Feature::kQueuedQos0)) {
    command.choices.qos0 = records::QueuedQos0::kNone;
  }
  const shard::DurableSession* there = shard().sessions().find(command.tenant, command.client_id);
  if (auto event = registrar_.answer_of(command, there, asker, has_lease)) {
    answers.tell(request.from, Told{shard().id(), *std::move(event)}, asker);
    if (request.token != Token()) {
      answers.tell(request.from, Done{request.token}, asker);
    }
    return;
  }
  // A resent Open that is already applied is not refused for a full queue. The front may not know
  // that the session is open, and could not close it after a refusal.
  const bool is_asked_again = there != nullptr && is_open(command, *there);
  // P-17: a new user does not resume the session of an earlier one with the same name.
  if (there != nullptr && command.namesake_until != records::Epoch() &&
      there->row.epoch <= command.namesake_until && there->row.by_certificate != true &&
      command.login.grant.empty() && !there->is_connector()) {
    command.clean_start = true;
  }
  command.gone_user_name = registrar_.gone_user_of(command, there);
  take(std::move(request), asker, is_asked_again, answers);
}

void Leadership::take(Request request, NodeId asker, bool is_asked_again, Answers& answers) {
  const std::size_t bytes = bytes_of(request.command);
  const auto refuse = [&](Refusal reason) {
    refused_publishers_.refused(request.command);
    answers.tell(request.from, Refused{request.token, reason}, asker);
  };
  if (bytes > needs_.limits.record_bytes_max) {
    refuse(Refusal::kTooLarge);
    return;
  }
  if ((std::holds_alternative<records::Requeue>(request.command) &&
       !needs_.identity.may_store(Feature::kQueueChoices)) ||
      (std::holds_alternative<records::Renew>(request.command) &&
       !needs_.identity.may_store(Feature::kGrants))) {
    refuse(Refusal::kUnavailable);
    return;
  }
  if (refused_publishers_.includes(request.command) ||
      (can_be_refused(request.command) && !is_asked_again && is_full_for(request.command, bytes))) {
    refuse(Refusal::kBusy);
    return;
  }
  refused_publishers_.taken(request.command);
  if (auto* await = std::get_if<records::AwaitArrival>(&request.command);
      await != nullptr && await->with_all_nodes) {
    await->outboxes.nodes = shard().lanes().nodes();
  }
  PendingRequest pending{.node = asker,
                         .thread = request.from,
                         .registration = processes_.registration_of(asker),
                         .token = request.token,
                         .goal = goal_of(request.command, asker, needs_.identity.shard_count)};
  if (const auto* opens = std::get_if<records::Open>(&request.command)) {
    registrar_.begin_open(*opens);
    pending.client_hash = opens->client_hash;
  }
  // Copies in outboxes are awaited once their message is applied, so the wait needs no entry.
  if (pending.goal.arrival && !pending.goal.arrival->last.empty() && knows_all()) {
    replies_.add(std::move(pending), since_, answers);
    return;
  }
  proposals_.add(std::move(request.command), std::move(pending));
}

bool Leadership::is_full_for(const records::Command& command, std::size_t bytes) const {
  return proposals_.is_full_for(bytes) ||
         (std::holds_alternative<records::Qos2Receive>(command) &&
          shard().outboxes().bytes() - shard().outboxes().parked_bytes() >
              needs_.limits.outbox_bytes_max);
}

void Leadership::admit(const std::function<bool(NodeId)>& is_reached, bool has_lease, Instant now,
                       Answers& answers) {
  const auto has_spoken = [&](const auto& attached) {
    const NodeId node = attached.second.node;
    return processes_.attachment_of(node) != records::Attachment() || !is_reached(node);
  };
  if (now < since_ + kClientsToldMax && !planted(Mutant::kAdmitsTooEarly) &&
      !std::ranges::all_of(shard().lanes().attachments(), has_spoken)) {
    return;
  }
  knows_clients_ = true;
  registrar_.go_on_without_reports();
  for (Early& early : std::exchange(early_, {})) {
    request(std::move(early.request), early.asker, has_lease, answers);
  }
}

// --- the log -------------------------------------------------------------------------------------

std::optional<raft::Payload> Leadership::next_entry(Instant now) {
  if (proposals_.entries_in_flight() >= needs_.limits.entries_in_flight_max) {
    return std::nullopt;
  }
  if (parked_taken_ != needs_.parked.raises()) {
    await_parked();
  }
  shard::Sessions& sessions = shard().sessions();
  const bool slices = needs_.identity.has(Feature::kSlices);
  records::Entry entry{.time = needs_.replica.clock().at(now),
                       .lost_sessions_max = slices ? needs_.limits.slice_sessions_max : 0,
                       .is_level_4 = needs_.identity.has_cutoffs()};
  // An entry has at most one Attach, because the entry's index is the attachment.
  if (AttachedProcess* process = processes_.next_new()) {
    process->is_attaching = true;
    records::Attach attach{process->node, process->process};
    if (needs_.rules.writes_verdicts && needs_.limits.session_expiry_seconds_max != UINT32_MAX) {
      attach.expiry_seconds_max = needs_.limits.session_expiry_seconds_max;
    }
    entry.commands.emplace_back(attach);
  }
  // No waiting command enters the log before this process is attached.
  if (attachment_ != records::Attachment() &&
      (proposals_.due(sessions, now) <= now || is_due(now))) {
    const bool may_have_broadcasts = slices && sessions.size() > needs_.limits.slice_sessions_max;
    proposals_.fill(entry, may_have_broadcasts ? &shard() : nullptr, now);
    complete(entry, now);
  } else if (entry.commands.empty()) {
    return std::nullopt;
  }
  return std::make_shared<const Bytes>(records::encode(std::move(entry)));
}

bool Leadership::is_due(Instant now) const {
  const auto due = shard().next_deadline();
  return due && *due <= needs_.replica.clock().at(now);
}

void Leadership::await_parked() {
  proposals_.release_batches();
  ParkedOrder order(needs_.parked, shard().id(), shard().lanes());
  if (order.is_over() || planted(Mutant::kOvertakesParked)) {
    parked_taken_ = needs_.parked.raises();
    return;
  }
  rare_branch<"a shard waits for parked messages">();
  proposals_.hold_batches([&](const records::PublishBatch& batch) {
    order.see(batch);
    return false;
  });
  const bool is_settled = proposals_.entries_in_flight() == 0 && !proposals_.has_cut_batch();
  proposals_.hold_batches([&](const auto& batch) { return order.holds(batch, is_settled); });
}

void Leadership::complete(records::Entry& entry, Instant now) {
  entry.cutoffs = needs_.cutoffs.take_news(cutoffs_logged_);
  std::erase_if(entry.cutoffs,
                [&](const auto& one) { return shard().lanes().cutoffs().includes(one); });
  for (records::Command& command : entry.commands) {
    auto* opens = std::get_if<records::Open>(&command);
    // The Open of a client that has gone has such an epoch too. Without its choices, the session of
    // a connector would count as a client's, and shut the connector out.
    if (opens != nullptr && opens->registered != records::Epoch() &&
        !shard::is_of_connector(*opens)) {
      opens->choices = {};  // A client with choices is registered only below their feature level.
    }
    if (opens != nullptr) {
      opens->yields_after = {};
    }
    if (opens != nullptr && opens->attachment == records::Attachment()) {
      opens->attachment = attachment_;
    } else if (auto* acks = std::get_if<records::Acks>(&command)) {
      // At level 1 any replica may be rolled back to 0.1.0, and then ignore the flag in this entry.
      acks->count_until_fenced =
          !needs_.identity.is_clustered || needs_.identity.has(Feature::kLateAcknowledgements);
    } else if (auto* batch = std::get_if<records::PublishBatch>(&command);
               batch != nullptr && needs_.identity.is_clustered) {
      needs_.rules.late_receivers.add_to(*batch, needs_.identity.node, now);
    }
  }
  if (needs_.rules.writes_verdicts) {
    guard_.judge(entry, shard(), needs_.rules.may_lack_rules);
    entry.denials_hide_nothing =
        !entry.denials.empty() && needs_.identity.may_store(Feature::kRetainedVersions);
  }
}

void Leadership::applied(raft::LogPosition at, Instant now, Answers& answers) {
  guard_.follow(needs_.replica.effects(), shard().sessions());
  proposals_.review_acks();
  if (auto entry = proposals_.take_applied(at.index)) {
    for (PendingRequest& request : entry->requests) {
      if (request.client_hash) {
        registrar_.end_open(*request.client_hash);
      }
      if (entry->at == at) {
        replies_.add(std::move(request), now, answers);
      } else {
        request.abandon(answers);  // The entry of another leader has replaced this one.
      }
    }
  }
  replies_.answer_reached(answers);
}

Instant Leadership::next_deadline(bool is_held) const {
  // The proposer admits no clients in a round, or before the leader knows all.
  const Instant admits =
      early_.empty() || is_held || !knows_all() ? kNever : since_ + kClientsToldMax;
  // While an entry is in flight, its commit causes the next turn.
  const bool can_propose =
      !is_held && attachment_ != records::Attachment() && proposals_.entries_in_flight() == 0;
  if (!can_propose) {
    return admits;
  }
  const auto due = shard().next_deadline();
  return std::min(
      {admits, proposals_.acks_due(), due ? needs_.replica.clock().when(*due) : kNever});
}

// --- processes that own sessions -----------------------------------------------------------------

bool Leadership::is_attached(NodeId node) const {
  return std::ranges::any_of(shard().lanes().attachments(), [&](const auto& one) {
    return one.second.node == node && !processes_.is_lost(one.first);
  });
}

AttachedProcess* Leadership::attach(const shard::Attached& attached) {
  AttachedProcess* process = processes_.find(attached.process);
  if (process == nullptr) {
    return nullptr;
  }
  process->attachment = attached.attachment;
  process->first_message = attached.first_message;
  if (process->process == needs_.identity.process) {
    attachment_ = attached.attachment;
  }
  return process;
}

void Leadership::dismiss_lost_owners(const LengthOf& length_of, Instant now) {
  for (const auto& [attachment, row] : shard().lanes().attachments()) {
    if (row.node != needs_.identity.node &&
        granted_leases_.has_lost_sessions(row.node, now, length_of(row.node, row.process)) &&
        processes_.mark_lost(attachment)) {
      propose(records::OwnerLost{attachment});
      if (planted(Mutant::kForgetsAttachRequests)) {
        processes_.leave(row.node);
      }
      processes_.leave(attachment);
      registrar_.lose(row.node);
    }
  }
}

}  // namespace godwit::shard_server
