#include "cluster/replica/driver.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "cluster/replica/disk/end_marker.h"
#include "cluster/replica/mutant.h"

namespace godwit::replica {
namespace {

// Housekeeping is rare without writes: no marker changes, and log compaction is not urgent.
constexpr Duration kIdleHouseKeepingInterval = std::chrono::seconds(1);

void for_each_replica_on(NodeId node, const auto& groups, const auto& visit) {
  for (const auto& [id, one] : groups) {
    for (const raft::Member& member : one->raft.configuration().members()) {
      if (member.node == node) {
        visit(*one, member.replica);
      }
    }
  }
}

void answer_reads(Group& group, Observer& observer) {
  while (const auto token = group.take_read()) {
    observer.read_ready(group.id, *token);
  }
}

}  // namespace

Driver::Driver(const Ports& ports, const DriverOptions& options)
    : ports_(ports),
      options_(options),
      snapshots_(options.snapshots_max),
      apply_time_(options.apply_time) {}

Driver::~Driver() = default;

void Driver::add(raft::Identity identity, raft::Recovered recovered) {
  CHECK(!groups_.contains(identity.group));
  auto added = std::make_unique<Group>(raft::Setup{.identity = identity,
                                                   .options = options_.raft,
                                                   .recovered = std::move(recovered),
                                                   .random = ports_.random,
                                                   .probe = ports_.probe},
                                       ports_.clock.now());
  Group& group = *groups_.emplace(identity.group, std::move(added)).first->second;
  list_groups();
  touch(group);
}

void Driver::list_groups() {
  timers_.clear();
  by_id_.clear();
  for (const auto& [id, one] : groups_) {
    by_id_.resize(id.value());
    by_id_.push_back(one.get());
    one->timer = timers_.size();
    timers_.push_back({one->raft.next_deadline(), one.get()});
  }
}

void Driver::remove(raft::GroupId group) {
  groups_.erase(group);
  std::erase(dirty_, group);
  list_groups();
}

Group* Driver::group(raft::GroupId id) {
  return id.value() < by_id_.size() ? by_id_[id.value()] : nullptr;
}

const raft::Raft* Driver::find(raft::GroupId group) const {
  const Group* found = find_group(group);
  return found == nullptr ? nullptr : &found->raft;
}

const Group* Driver::find_group(raft::GroupId group) const {
  return group.value() < by_id_.size() ? by_id_[group.value()] : nullptr;
}

std::optional<Instant> Driver::writes_since() const {
  return writes_.empty() ? std::nullopt : std::optional(writes_.front().since);
}

void Driver::touch(Group& group) {
  timers_[group.timer].due = group.raft.next_deadline();
  if (!std::exchange(group.dirty, true)) {
    dirty_.push_back(group.id);
  }
}

// --- incoming events -----------------------------------------------------------------------------

void Driver::receive(NodeId from, Frame frame) {
  const Instant now = ports_.clock.now();
  for (raft::Message& message : frame.messages) {
    Group* to = group(message.group);
    // A replica that was replaced is addressed until it has left the configuration.
    if (to == nullptr || to->replica != message.to) {
      ports_.probe.message_for_nobody();
      continue;
    }
    const raft::ReplicaId sender = message.from;
    // Refusals are counted by the core.
    if (to->raft.step(std::move(message), now)) {
      to->note_address(sender, from);
    }
    touch(*to);
  }
}

void Driver::written(WriteNumber number) {
  CHECK(!writes_.empty() && writes_.front().number == number);
  const Write write = std::move(writes_.front());
  writes_.pop_front();
  next_house_keeping_ = std::min(next_house_keeping_, ports_.clock.now() + kMarkInterval);
  for (const Write::Part& part : write.parts) {
    Group* to = group(part.group);
    if (to == nullptr || to->replica != part.replica) {
      continue;  // The replica was removed during the write.
    }
    Group::Waiting waiting = to->take_written(part.persist);
    if (waiting.snapshot && !planted(Mutant::kSkipsInstall)) {
      ports_.state_machine.install(to->id, *waiting.snapshot);
    }
    if (waiting.snapshot) {
      to->installed(waiting.snapshot->meta);
    }
    post(*to, std::move(waiting.messages), waiting_messages_);
    to->raft.persisted(part.persist);
    touch(*to);
  }
}

void Driver::fetched(raft::GroupId group_id, raft::Fetched fetched) {
  if (Group* to = group(group_id)) {
    to->raft.fetched(std::move(fetched));
    touch(*to);
  }
}

void Driver::snapshot_sent(raft::GroupId group_id, raft::ReplicaId to,
                           std::optional<raft::LogPosition> sent) {
  snapshots_.end(group_id, to);
  if (Group* from = group(group_id)) {
    if (!sent) {
      from->release_log(to);
    }
    from->raft.snapshot_sent(to, sent);
    touch(*from);
  }
}

void Driver::unreachable(NodeId node) {
  for_each_replica_on(node, groups_, [&](Group& one, raft::ReplicaId replica) {
    one.raft.unreachable(replica);
    touch(one);
  });
}

void Driver::lost(NodeId node) {
  const Instant now = ports_.clock.now();
  for_each_replica_on(node, groups_, [&](Group& one, raft::ReplicaId replica) {
    one.raft.lost(replica, now);
    touch(one);
  });
}

void Driver::delayed(NodeId node) {
  const Instant now = ports_.clock.now();
  for_each_replica_on(node, groups_,
                      [&](Group& one, raft::ReplicaId replica) { one.raft.delayed(replica, now); });
  list_groups();
}

// --- requests ------------------------------------------------------------------------------------

template <class Request>
std::invoke_result_t<Request, raft::Raft&> Driver::ask(raft::GroupId group_id, Request request) {
  Group* to = group(group_id);
  if (to == nullptr) {
    return fail(raft::ProposeError::kNotLeader);
  }
  touch(*to);
  return request(to->raft);
}

Result<raft::Proposed, raft::ProposeError> Driver::propose(raft::GroupId group_id,
                                                           std::span<const raft::Payload> batch) {
  return ask(group_id, [&](raft::Raft& raft) { return raft.propose(batch); });
}

Result<raft::Proposed, raft::ProposeError> Driver::change_configuration(
    raft::GroupId group_id, const raft::Configuration& target) {
  return ask(group_id, [&](raft::Raft& raft) { return raft.change_configuration(target); });
}

Result<void, raft::ProposeError> Driver::read(raft::GroupId group_id, raft::ReadToken token) {
  return ask(group_id, [&](raft::Raft& raft) { return raft.read(token); });
}

void Driver::tell_commit(raft::GroupId group_id) {
  if (Group* to = group(group_id)) {
    touch(*to);
    to->raft.tell_commit();
  }
}

Result<void, raft::ProposeError> Driver::transfer_leadership(raft::GroupId group_id,
                                                             raft::ReplicaId target) {
  return ask(group_id, [&](raft::Raft& raft) { return raft.transfer_leadership(target); });
}

// --- the turn ------------------------------------------------------------------------------------

Duration Driver::begin_turn() {
  const Instant now = ports_.clock.now();
  for (const auto& [due, one] : timers_) {
    if (now >= due && now >= one->raft.next_deadline()) {
      one->raft.tick(now);
      touch(*one);
    }
  }
  if (now >= next_house_keeping_) {
    next_house_keeping_ = now + kIdleHouseKeepingInterval;
    keep_house();
  }
  apply_time_ =
      is_behind_ ? std::min(2 * apply_time_, options_.apply_time_max) : options_.apply_time;
  apply_until_ = now + apply_time_;
  return apply_time_;
}

namespace {

// Such a log is applied whatever the limits of the turn are.
bool must_apply(const raft::Log& log, const DriverOptions& options) {
  return log.has_committed() && log.memory_bytes() > options.unapplied_bytes_max;
}

}  // namespace

void Driver::apply_early(raft::GroupId group_id, EntryReceiver& receiver, Instant until) {
  Group& one = *group(group_id);
  const raft::Log& log = one.raft.log();
  for (std::size_t done = 0; log.has_committed(); ++done) {
    if (!must_apply(log, options_) &&
        (done >= options_.readies_per_turn_max || ports_.clock.now() >= until)) {
      return;
    }
    const raft::LogIndex before = log.applied();
    const std::vector<raft::Entry> committed = one.raft.ready(raft::Apply::kOnly).committed;
    if (committed.empty()) {
      return;
    }
    if (!std::exchange(one.has_begun, true) && before >= one.apply_goal) {
      one.apply_goal = log.commit();
    }
    one.apply(receiver, committed);
  }
}

void Driver::continue_turn() {
  Gathered gathered = std::exchange(waiting_messages_, {});
  // Groups that are touched from now on, or have work left over, wait for the next turn.
  std::vector<Group*> had_their_time;
  for (const raft::GroupId id : std::exchange(dirty_, {})) {
    Group& one = *group(id);
    one.dirty = false;
    const bool is_served = serve(one, gathered);
    timers_[one.timer].due = one.raft.next_deadline();
    if (!one.raft.has_ready()) {
      continue;
    }
    if (is_served) {
      had_their_time.push_back(&one);  // This group goes behind the groups that still wait.
    } else {
      touch(one);
    }
  }
  for (Group* one : had_their_time) {
    touch(*one);
  }
  is_behind_ = !dirty_.empty();
  send_snapshots();
  hand_over(std::move(gathered));
}

// A group keeps its place in the queue until it has applied all that was committed when its service
// began. With equal time shares, a slow node would fall ever further behind in the groups that it
// follows, while the groups that it leads would accept work at full speed.
bool Driver::serve(Group& group, Gathered& gathered) {
  const raft::Log& log = group.raft.log();
  bool has_begun = std::exchange(group.has_begun, false);
  if (has_begun) {
    answer_reads(group, ports_.observer);
  }
  for (std::size_t done = 0; group.raft.has_ready(); ++done) {
    const bool may_pause = !must_apply(log, options_);
    if (may_pause && done >= options_.readies_per_turn_max) {
      break;
    }
    if (may_pause && log.has_committed() && ports_.clock.now() >= apply_until_) {
      perform(group, group.raft.ready(raft::Apply::kLater), gathered);
      return has_begun && log.applied() >= group.apply_goal;
    }
    if (!std::exchange(has_begun, true) && log.applied() >= group.apply_goal) {
      group.apply_goal = log.commit();
    }
    perform(group, group.raft.ready(), gathered);
  }
  return true;
}

void Driver::perform(Group& group, raft::Ready ready, Gathered& gathered) {
  if (ready.role) {
    // A follower frees the payloads of held entries, so a hold must not reach into a later term.
    for (const raft::Member& member : group.raft.configuration().members()) {
      group.release_log(member.replica);
    }
    ports_.observer.role_changed(group.id, *ready.role);
  }
  post(group, std::move(ready.messages), gathered);
  if (ready.persist) {
    raft::Persist& persist = *ready.persist;
    if (planted(Mutant::kSendsBeforeWritten)) {
      post(group, std::exchange(persist.messages, {}), gathered);
    }
    group.await_write({persist.number, persist.snapshot, std::exchange(persist.messages, {})});
    gathered.writes.push_back({group.id, group.replica, std::move(persist)});
  }
  group.apply(ports_.state_machine, ready.committed);
  for (const raft::ReadState& read : ready.reads) {
    group.await_read(read);
  }
  answer_reads(group, ports_.observer);
  for (const raft::ReadToken token : ready.lost_reads) {
    ports_.observer.read_lost(group.id, token);
  }
  for (const raft::Fetch& wanted : ready.fetches) {
    fetch(group, wanted);
  }
  for (const raft::ReplicaId to : ready.snapshots) {
    if (const auto node = group.address_of(to)) {
      snapshots_.add({group.id, to, *node});
    }
  }
}

void Driver::fetch(Group& group, const raft::Fetch& fetch) {
  if (fetch.first == raft::LogIndex(1) && group.log_size.bytes() > options_.replayed_bytes_max) {
    group.raft.fetched({.to = fetch.to});  // The core takes the entries as gone.
  } else {
    ports_.log_store.fetch(group.id, fetch);
  }
}

void Driver::post(Group& group, std::vector<raft::Message> messages, Gathered& gathered) {
  for (raft::Message& message : messages) {
    const auto node = group.address_of(message.to);
    if (!node) {
      continue;
    }
    if (const auto* append = std::get_if<raft::AppendRequest>(&message.body);
        append != nullptr && !ports_.transport.may_send(*node, group.id, append->entries)) {
      group.raft.withheld(message.to, next(append->previous.index));
    } else {
      gathered.frames[*node].messages.push_back(std::move(message));
    }
  }
}

void Driver::send_snapshots() {
  while (const auto item = snapshots_.take()) {
    // The replica may have stopped leading, or the follower may have caught up, during the wait.
    Group* from = group(item->group);
    const raft::Progress* peer = from == nullptr ? nullptr : from->peer_of(item->to);
    if (peer == nullptr || peer->state() != raft::ProgressState::kSnapshot ||
        !send_snapshot(*from, item->to, item->node)) {
      snapshots_.end(item->group, item->to);
    }
  }
}

bool Driver::send_snapshot(Group& group, raft::ReplicaId to, NodeId node) {
  auto snapshot = ports_.state_machine.snapshot(group.id);
  if (!snapshot) {
    group.raft.snapshot_sent(to, std::nullopt);
    return false;
  }
  if (planted(Mutant::kSnapshotClaimsMore)) {
    snapshot->meta.last.index = std::max(snapshot->meta.last.index, group.raft.commit());
  }
  group.hold_log(to, snapshot->meta.last.index);
  ports_.transport.send_snapshot(
      node, {group.id, group.replica, to, group.raft.term(), *std::move(snapshot)});
  return true;
}

void Driver::hand_over(Gathered gathered) {
  if (!gathered.writes.empty()) {
    last_write_ = WriteNumber(last_write_.value() + 1);
    Write write{.number = last_write_, .since = ports_.clock.now()};
    for (const GroupWrite& part : gathered.writes) {
      write.parts.push_back({part.group, part.replica, part.persist.number});
    }
    writes_.push_back(std::move(write));
    ports_.log_store.write(last_write_, std::move(gathered.writes));
  }
  for (auto& [node, frame] : gathered.frames) {
    ports_.transport.send(node, std::move(frame));
  }
}

Instant Driver::next_deadline() const {
  Instant soonest = next_house_keeping_;
  for (const Timer& timer : timers_) {
    soonest = std::min(soonest, timer.due);
  }
  return soonest;
}

void Driver::keep_house() {
  for (const auto& [id, one] : groups_) {
    const raft::Log& log = one->raft.log();
    const auto term = log.term_at(log.durable());
    const raft::LogPosition durable{term.value_or(raft::Term(0)), log.durable()};
    if (term && durable > one->marked) {
      one->marked = durable;
      ports_.log_store.mark(id, durable);
    }
    const raft::LogIndex saved = planted(Mutant::kCompactsUnsaved)
                                     ? one->applied()
                                     : std::min(one->applied(), ports_.state_machine.durable(id));
    if (saved.value() > one->compacted.value() + 2 * options_.log_entries_kept) {
      compact(*one, raft::LogIndex(saved.value() - options_.log_entries_kept));
    }
    if (one->log_size.bytes() > 2 * options_.log_bytes_kept) {
      compact(*one, std::min(saved, one->log_size.last_before(options_.log_bytes_kept)));
    }
  }
}

void Driver::shorten_log(raft::GroupId group_id, raft::LogIndex last) {
  if (Group* of = group(group_id)) {
    compact(*of, std::min({last, of->applied(), ports_.state_machine.durable(group_id)}));
  }
}

void Driver::compact(Group& group, raft::LogIndex wanted) {
  const raft::LogIndex last = group.compactable(wanted, options_.log_entries_held_max);
  if (last > group.compacted) {
    group.compacted = last;
    group.log_size.remove(last);
    ports_.log_store.compact(group.id, last);
    group.raft.compacted(last);
  }
}

}  // namespace godwit::replica
