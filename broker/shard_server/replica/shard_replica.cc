#include "broker/shard_server/replica/shard_replica.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/records/commands/command_codec.h"
#include "broker/records/group_list.h"
#include "broker/shard_server/common/command_size.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

namespace {

// Limit on a shard's cache of stored messages. A node has 64 shards, and may have little memory.
constexpr std::size_t kCachedBytesMax = std::size_t{1} << 20U;

shard::ShardSetup setup_of(ShardId shard, const ServerIdentity& identity,
                           std::uint32_t generation) {
  return {.shard = shard,
          .generation = generation,
          .hash_key = identity.hash_key,
          .is_clustered = identity.is_clustered,
          .shard_count = identity.shard_count,
          .bodies = {.cache_bytes_max = kCachedBytesMax}};
}

}  // namespace

ShardReplica::ShardReplica(ShardId shard, const ServerIdentity& identity,
                           const ServerLimits& limits, const storage::Reader& store,
                           const Start& start)
    : identity_(identity),
      limits_(limits),
      store_(store),
      state_(std::make_unique<State>(setup_of(shard, identity, start.generation), store)),
      applied_(start.applied),
      saved_(start.applied.last.index),
      now_(identity.started),
      clock_(identity.wall_at_start, identity.started),
      read_back_(start.last),
      front_routes_(identity.thread_count),
      lane_(identity.process, [this](std::string_view record) { return receivers_of(record); }) {}

// --- requests ------------------------------------------------------------------------------------

void ShardReplica::request(Request request, Answers& answers, NodeId asker) {
  auto* open = std::get_if<records::Open>(&request.command);
  if (!leads_ || (open != nullptr && asker != NodeId() && !may_open(open->attachment))) {
    answers.tell(request.from, Refused{request.token, Refusal::kUnavailable}, asker);
    return;
  }
  if (open == nullptr) {
    take(std::move(request), false, answers, asker);
    return;
  }
  if (!knows_clients_) {
    if (early_.size() < limits_.waiting_requests_max) {
      early_.push_back({std::move(request), asker});
    } else {
      answers.tell(request.from, Refused{request.token, Refusal::kBusy}, asker);
    }
    return;
  }
  const shard::DurableSession* there = shard().sessions().find(open->tenant, open->client_id);
  if (auto event = answer_of(*open, there, asker)) {
    answers.tell(request.from, Told{shard().id(), *std::move(event)}, asker);
    if (request.token != Token()) {
      answers.tell(request.from, Done{request.token}, asker);
    }
    return;
  }
  const bool is_asked_again = there != nullptr && is_open(*open, *there);
  open->gone_user_name = gone_user_of(*open, there);
  take(std::move(request), is_asked_again, answers, asker);
}

void ShardReplica::take(Request request, bool is_asked_again, Answers& answers, NodeId asker) {
  const std::size_t bytes = bytes_of(request.command);
  const auto refuse = [&](Refusal reason) {
    refused_publishers_.refused(request.command);
    answers.tell(request.from, Refused{request.token, reason}, asker);
  };
  if (bytes > limits_.record_bytes_max) {
    refuse(Refusal::kTooLarge);
    return;
  }
  if (refused_publishers_.includes(request.command) ||
      (can_be_refused(request.command) && !is_asked_again && is_full_for(request.command, bytes))) {
    refuse(Refusal::kBusy);
    return;
  }
  refused_publishers_.taken(request.command);
  std::optional<std::uint64_t> opens;
  if (const auto* open = std::get_if<records::Open>(&request.command)) {
    make_way_for(*open);
    opens = open->client_hash;
    opening_.insert(open->client_hash);
  }
  waiting_bytes_ += bytes;
  const Goal goal = goal_of(request.command, asker);
  // A retained batch may hold a message that is also still in the lane. The shard drops the
  // retained copy only if the lane's copy enters the log first (P-10).
  const records::LaneSequence lane_end = goal.fills ? lane_.end() : records::LaneSequence();
  waiting_.push_back({Asker{asker, request.from, processes_.registration_of(asker)}, request.token,
                      std::move(request.command), opens, goal, lane_end});
}

// A resent Open that is already applied is not refused for a full queue. The front may not know
// that the session is open, and could not close it after a refusal.
bool ShardReplica::is_open(const records::Open& open, const shard::DurableSession& there) {
  return there.connected() && there.row.attachment == open.attachment &&
         there.row.connection == open.connection;
}

bool ShardReplica::is_full_for(const records::Command& command, std::size_t bytes) const {
  return waiting_.size() >= limits_.waiting_requests_max ||
         (waiting_bytes_ + bytes > limits_.waiting_bytes_max && !waiting_.empty()) ||
         (std::holds_alternative<records::Qos2Receive>(command) &&
          shard().outboxes().bytes() > limits_.outbox_bytes_max);
}

void ShardReplica::propose(records::Command command) {
  waiting_bytes_ += bytes_of(command);
  waiting_.push_back({.command = std::move(command)});
}

void ShardReplica::append_to_lane(Publish publish, Answers& answers) {
  if ((!leads_ && !follows_) || lane_.is_lost()) {
    answers.tell(publish.from, Refused{publish.token, Refusal::kUnavailable});
  } else if (publish.record.size() > limits_.record_bytes_max) {
    answers.tell(publish.from, Refused{publish.token, Refusal::kTooLarge});
  } else if (lane_.bytes() + publish.record.size() > limits_.waiting_bytes_max &&
             lane_.bytes() > 0) {
    answers.tell(publish.from, Refused{publish.token, Refusal::kBusy});
  } else {
    lane_.add(std::move(publish), now_);
  }
}

void ShardReplica::answer(std::vector<Waiting>& told, Answers& answers, bool done) {
  for (const Waiting& one : told) {
    if (one.opens) {
      opening_.erase(opening_.find(*one.opens));
    }
    if (!one.from || one.token == Token()) {
      continue;
    }
    if (done && one.goal.opens) {
      // A process that has since asked to attach again resends its request.
      if (AttachedProcess* attached_process = processes_.find(one.from->node);
          attached_process != nullptr && attached_process->registration == one.from->registration) {
        attached_process->pending_opens[*one.goal.opens] = {one.from->thread, one.token};
      }
    } else if (done && one.goal.routes) {
      answer_when_known({routes_, news_for(one.goal.groups), one}, answers);
    } else if (done && is_under_way(one.goal)) {
      under_way_.push_back(one);
    } else if (done) {
      answer_done(one, answers);
    } else if (one.from->node == NodeId()) {  // Shard clients resend to the next leader.
      answers.tell(one.from->thread, Refused{one.token, Refusal::kUnavailable});
    }
  }
}

void ShardReplica::answer_done(const Waiting& one, Answers& answers) {
  if (one.from->node == NodeId() || is_heard(one)) {
    answers.tell(one.from->thread, Done{one.token}, one.from->node);
  }
}

// A process that asks to attach again has missed the effects of earlier entries, and resends its
// requests. It must resend all subscription changes of a session, because their order matters: if a
// SUBSCRIBE were done and the UNSUBSCRIBE before it were resent, the SUBSCRIBE would be undone.
bool ShardReplica::is_heard(const Waiting& one) {
  const NodeId node = one.from->node;
  if (planted(Mutant::kAnswersNewcomers)) {
    return true;
  }
  return one.goal.routes ? processes_.registration_of(node) == one.from->registration
                         : processes_.attachment_of(node) != records::Attachment();
}

ShardReplica::Goal ShardReplica::goal_of(const records::Command& command, NodeId asker) {
  Goal goal;
  if (const auto* unsubscribe = std::get_if<records::Unsubscribe>(&command)) {
    goal.routes = unsubscribe->by.session;
  }
  if (const auto* subscribe = std::get_if<records::Subscribe>(&command)) {
    goal.routes = subscribe->by.session;
    for (const records::Subscribe::One& one : subscribe->subscriptions) {
      if (one.options.group && !std::ranges::count(goal.groups, one.options.group->shard)) {
        goal.groups.push_back(one.options.group->shard);
      }
    }
  }
  if (const auto* batch = std::get_if<records::RetainedBatch>(&command)) {
    goal.fills = batch->by.session;
  }
  if (const auto* release = std::get_if<records::Qos2Release>(&command);
      release != nullptr && asker != NodeId()) {
    goal.releases = *release;
  }
  if (const auto* open = std::get_if<records::Open>(&command);
      open != nullptr && asker != NodeId() && !planted(Mutant::kOpenDoneTooEarly)) {
    goal.opens = open->connection;
  }
  return goal;
}

bool ShardReplica::is_under_way(const Goal& goal) {
  if (goal.releases) {
    const shard::DurableSession* session = shard().sessions().find(goal.releases->by);
    if (session == nullptr) {
      return false;
    }
    // If the id is present but not released, the client has used it for a new message.
    const auto found = session->received_qos2.find(goal.releases->packet_id);
    return found != session->received_qos2.end() && found->second.released;
  }
  const shard::DurableSession* session =
      goal.fills ? shard().sessions().find(*goal.fills) : nullptr;
  return session != nullptr && session->connected() && !session->queue.empty();
}

void ShardReplica::answer_completed(Answers& answers) {
  std::erase_if(under_way_, [&](const Waiting& one) {
    if (is_under_way(one.goal)) {
      return false;
    }
    answer_done(one, answers);
    return true;
  });
}

void ShardReplica::answer_opened(Answers& answers) {
  const auto answer = [&](records::Attachment attachment, records::ConnectionNumber connection) {
    AttachedProcess* attached_process =
        attachment == records::Attachment() ? nullptr : processes_.find(attachment);
    if (attached_process == nullptr) {
      return;
    }
    if (const auto opening = attached_process->pending_opens.extract(connection)) {
      answers.tell(opening.mapped().thread, Done{opening.mapped().token}, attached_process->node);
    }
  };
  for (const shard::Event& event : effects_.events) {
    if (const auto* opened = std::get_if<shard::Opened>(&event)) {
      answer(opened->owner.attachment, opened->owner.connection);
    } else if (const auto* refused = std::get_if<shard::OpenRefused>(&event)) {
      answer(refused->attachment, refused->connection);
    } else if (const auto* fence = std::get_if<shard::Fence>(&event)) {
      answer(fence->former.attachment, fence->former.connection);
    }
  }
}

// --- entries -------------------------------------------------------------------------------------

bool ShardReplica::something_waits(Instant now) const {
  const auto due = shard().next_deadline();
  return !waiting_.empty() || lane_.has_unsent() || (due && *due <= shard_time(now));
}

void ShardReplica::complete(records::Command& command) const {
  auto* open = std::get_if<records::Open>(&command);
  if (open != nullptr && open->attachment == records::Attachment()) {
    open->attachment = attachment_;
  } else if (auto* acks = std::get_if<records::Acks>(&command)) {
    acks->count_until_fenced = counts_late_acks_;
  }
}

std::size_t ShardReplica::receivers_of(std::string_view record) const {
  BigEndianReader reader(as_bytes(record));
  const records::MessageRecord message = records::take_record(reader).value();
  return shard().sessions().match(message.tenant, message.topic, message.publisher).size();
}

void ShardReplica::take_waiting(records::Entry& entry) {
  std::size_t bytes = 0;
  std::size_t work = 0;
  while (!waiting_.empty() && !lane_.has_unsent_before(waiting_.front().lane_end)) {
    Waiting& one = waiting_.front();
    const std::size_t its_bytes = bytes_of(one.command);
    if (bytes + its_bytes > limits_.entry_bytes_max && bytes > 0) {
      return;  // The lane's messages follow once these commands are in the log.
    }
    if (work >= limits_.entry_work_max) {
      break;
    }
    work += work_of(one.command);
    bytes += its_bytes;
    waiting_bytes_ -= its_bytes;
    complete(one.command);
    entry.commands.push_back(std::move(one.command));
    entry_.push_back({one.from, one.token, {}, one.opens, one.goal});
    waiting_.pop_front();
  }
  if (bytes >= limits_.entry_bytes_max) {
    return;
  }
  if (auto batch = lane_.next_batch(limits_.entry_bytes_max, now_)) {
    entry.commands.emplace_back(*std::move(batch));
  }
}

std::optional<raft::Payload> ShardReplica::next_entry(Instant now) {
  now_ = now;
  if (!knows_all() || in_flight_.size() >= limits_.entries_in_flight_max) {
    return std::nullopt;
  }
  records::Entry entry{.time = shard_time(now)};
  entry_.clear();
  // An entry has at most one Attach, because the entry's index is the attachment.
  if (AttachedProcess* attached_process = processes_.next_new()) {
    attached_process->is_attaching = true;
    records::Attach attach{attached_process->node, attached_process->process};
    if (writes_verdicts_ && limits_.session_expiry_seconds_max != UINT32_MAX) {
      attach.expiry_seconds_max = limits_.session_expiry_seconds_max;
    }
    entry.commands.emplace_back(attach);
  }
  // No waiting command enters the log before this process is attached.
  if (attachment_ != records::Attachment() && something_waits(now)) {
    take_waiting(entry);
    if (writes_verdicts_) {
      guard_.judge(entry, shard());
    }
  } else if (entry.commands.empty()) {
    return std::nullopt;
  }
  return std::make_shared<const Bytes>(records::encode(std::move(entry)));
}

void ShardReplica::proposed(raft::LogPosition at, std::size_t bytes) {
  in_flight_.push_back({at, bytes, std::move(entry_)});
  bytes_in_flight_ += bytes;
}

Result<void, shard::ApplyError> ShardReplica::apply(const raft::Entry& entry,
                                                    const raft::Configuration& configuration,
                                                    Instant now, Answers& answers) {
  now_ = now;
  effects_.clear();
  applied_ = {entry.position(), configuration};
  if (entry.kind == raft::EntryKind::kCommand) {
    auto applied = shard().apply(entry.index.value(), entry.bytes(), effects_);
    if (!applied) {
      return applied;
    }
    guard_.follow(effects_, shard().sessions());
    if (follows_ && entry.index > read_back_) {
      clock_.hear(shard().time(), now);
    }
  }
  if (follows_ && planted(Mutant::kLosesQuietTime)) {
    clock_ = ShardClock(shard().time(), now);
  }
  changed_ = changed_.value_or(now_);
  if (std::ranges::any_of(effects_.events, [](const shard::Event& event) {
        return std::holds_alternative<shard::RouteChanged>(event);
      })) {
    routes_ = entry.index;
    if (identity_.is_clustered) {
      front_routes_.told(entry.index);  // The fronts are told with this entry's effects.
    }
  }
  if (!in_flight_.empty() && in_flight_.front().at.index == entry.index) {
    answer(in_flight_.front().told, answers, in_flight_.front().at == entry.position());
    bytes_in_flight_ -= in_flight_.front().bytes;
    in_flight_.pop_front();
  }
  answer_opened(answers);
  answer_completed(answers);
  return {};
}

Result<void, shard::ApplyError> ShardReplica::install(const raft::SnapshotMeta& applied,
                                                      std::uint32_t generation) {
  CHECK(!leads_);
  auto state = std::make_unique<State>(setup_of(shard().id(), identity_, generation), store_);
  if (auto loaded = state->shard.load(); !loaded) {
    return loaded;
  }
  effects_.clear();  // The effects point into the old state.
  std::swap(state_, state);
  if (saving_) {
    replaced_ = std::move(state);
    saving_.reset();
  }
  applied_ = applied;
  saved_ = applied.last.index;
  routes_ = applied.last.index;
  changed_.reset();
  return {};
}

// --- saving the state ----------------------------------------------------------------------------

std::optional<replica::StateWrite> ShardReplica::save_if_due(Instant now) {
  now_ = now;
  const bool due = changed_ && (now >= *changed_ + limits_.unwritten_time_max ||
                                shard().unwritten_bytes() >= limits_.unwritten_bytes_max);
  return due && !saving() ? std::optional(save()) : std::nullopt;
}

replica::StateWrite ShardReplica::save() {
  CHECK(!saving());
  saving_ = applied_.last.index;
  changed_.reset();
  raft::SnapshotMeta applied = applied_;
  if (planted(Mutant::kAppliesTwice) && applied.last.index > raft::LogIndex(1)) {
    applied.last.index = raft::previous(applied.last.index);
  }
  if (planted(Mutant::kStateOvertakesLog)) {
    applied.last.index = raft::next(applied.last.index);
  }
  return {group_of(shard().id()), state_->generation, applied,
          &state_->overlay.push(shard().flush())};
}

void ShardReplica::saved() {
  if (std::exchange(replaced_, nullptr)) {
    return;
  }
  state_->overlay.drop_oldest();
  saved_ = *std::exchange(saving_, std::nullopt);
}

bool ShardReplica::is_idle() const {
  return waiting_.empty() && in_flight_.empty() && lane_.bytes() == 0 &&
         shard().outboxes().bytes() == 0 && shard().wills().due().empty();
}

Instant ShardReplica::next_deadline(bool is_held) const {
  Instant soonest = changed_ && !saving() ? *changed_ + limits_.unwritten_time_max : kNever;
  // While an entry is in flight, its commit causes the next turn.
  const bool can_propose = !is_held && attachment_ != records::Attachment() && in_flight_.empty();
  if (const auto due = shard().next_deadline(); due && can_propose) {
    soonest = std::min(soonest, clock_.when(*due));
  }
  return early_.empty() ? soonest : std::min(soonest, led_since_ + kClientsToldMax);
}

}  // namespace godwit::shard_server
