#include "broker/shard_server/server/leading/proposer.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void Proposer::use(const access::Logins* logins, bool is_incomplete) {
  rules_.logins = is_incomplete ? nullptr : logins;
  rules_.may_lack_rules = is_incomplete;
  if (std::exchange(performer_.holds().all, is_incomplete)) {
    release_wills(/*only_letters=*/false);
  }
}

void Proposer::set_letter_flow(records::LetterFlow flow) {
  if (std::exchange(performer_.holds().letters, flow) == records::LetterFlow::kWait &&
      !planted(Mutant::kLettersWaitForGood)) {
    release_wills(/*only_letters=*/true);
  }
}

void Proposer::set_has_lost_shard(bool has_lost) {
  if (std::exchange(performer_.holds().behind_exchanges, !has_lost) && has_lost) {
    release_wills(/*only_letters=*/false);
  }
}

void Proposer::release_wills(bool only_letters) {
  for (LocalShard& local : shards_) {
    if (local.leadership) {
      performer_.resend_wills(local, only_letters);
    }
  }
}

void Proposer::set_policy(const access::Policy& policy) {
  rules_.policy = policy;
  for (LocalShard& local : shards_) {
    if (local.leadership) {
      local.leadership->set_policy(policy);
    }
  }
}

void Proposer::met(NodeId node, bool knows_verdicts) {
  peers_.raft_sender().met(node, knows_verdicts);
  partners_changed();
}

void Proposer::partners_changed() {
  std::vector<NodeId> partners = peers_.sessions().partners();
  std::erase_if(partners, is_edge);  // They apply no entries.
  peers_.raft_sender().keep_only(partners);
  rules_.writes_verdicts = peers_.raft_sender().all_know_verdicts();
}

void Proposer::lead(LocalShard& local) {
  local.step_down(router_.to_fronts());  // The core may have led in an earlier term as well.
  const raft::LogIndex last = shards_.core(local.id).log().last().index;
  const Instant now = shards_.now();
  local.replica->lead(last, now);
  local.led_term = shards_.core(local.id).term();
  local.leadership.emplace(
      Leadership::Needs{shards_.identity(), shards_.limits(), rules_, *local.replica,
                        local.client.lane(), peers_.sessions().cutoffs(),
                        peers_.sessions().parked()},
      last, now);
}

// --- requests ------------------------------------------------------------------------------------

void Proposer::ask(LocalShard& local, Request request, NodeId asker) {
  // A front that asks directly gets its answers directly.
  Answers routed;
  Answers& answers = asker == NodeId() ? router_.to_fronts() : routed;
  if (local.leadership) {
    if (auto* open = std::get_if<records::Open>(&request.command);
        open != nullptr && local.leadership->feeds().has(asker)) {
      // P-17: an outline lacks the epochs of the latest sessions.
      open->namesake_until =
          std::max(open->namesake_until, shards_.namesakes().until(open->user_name, local.id));
    }
    const bool may_register = asker != NodeId() &&
                              std::holds_alternative<records::Open>(request.command) &&
                              has_lease(local.id);
    local.leadership->request(std::move(request), asker, may_register, answers);
  } else {
    answers.tell(request.from, Refused{request.token, Refusal::kUnavailable}, asker);
  }
  router_.send(routed);
}

void Proposer::admit(LocalShard& local, Instant now) {
  const auto is_reached = [&](NodeId node) {
    // A cutoff closes the node's registered clients, so one that may be back soon is awaited.
    return node == shards_.identity().node || peers_.sessions().is_open(node) ||
           (shards_.identity().has_cutoffs() && !peers_.nobody_reaches(node));
  };
  Answers answers;
  local.leadership->admit(is_reached, has_lease(local.id), now, answers);
  router_.send(answers);
}

bool Proposer::has_lease(ShardId shard) const {
  const auto until = shards_.core(shard).lease_until();
  return until && shards_.now() < *until;
}

// --- entries -------------------------------------------------------------------------------------

void Proposer::propose() {
  const Instant now = shards_.now();
  std::size_t bytes_in_flight = 0;
  std::size_t entries_in_flight = 0;
  shards_.for_each_busy([&](const LocalShard& local) {
    if (local.leadership) {
      bytes_in_flight += local.leadership->proposals().bytes_in_flight();
      entries_in_flight += local.leadership->proposals().entries_in_flight();
    }
  });
  gathers_ = false;
  is_in_round_ = entries_in_flight >= shards_.limits().round_entries && now < round_ends_;
  if (is_in_round_) {
    return;
  }
  const auto propose_next = [&](LocalShard& local) {
    const std::size_t before = bytes_in_flight;
    if (!propose(local, bytes_in_flight, now) && !first_) {
      // A shard that has just proposed an entry waits behind all others.
      first_ = bytes_in_flight > before ? shards_.after(local.id) : local.id;
    }
  };
  const std::size_t before = bytes_in_flight;
  shards_.for_each_busy(propose_next, std::exchange(first_, std::nullopt).value_or(ShardId()));
  if (bytes_in_flight > before && now >= next_acks_ && !first_) {
    take_acks_along(now);
    shards_.for_each_busy(propose_next);
  }
}

void Proposer::take_acks_along(Instant now) {
  const Duration delay = shards_.limits().ack_delay;
  next_acks_ = now + delay / 8;
  for (const LocalShard& local : std::as_const(shards_)) {
    if (local.leadership && local.leadership->proposals().acks_due() <= now + delay / 3) {
      shards_.at(local.id).leadership->proposals().hurry_acks(now);
    }
  }
}

bool Proposer::propose(LocalShard& local, std::size_t& bytes_in_flight, Instant now) {
  Leadership* leadership = local.ready_leadership();
  if (leadership == nullptr) {
    return true;
  }
  performer_.reply_to_attached(local);
  if (!leadership->knows_clients()) {
    admit(local, now);
  }
  if (now < gathering_.ends() &&
      leadership->proposals().is_on_beat(local.replica->shard().sessions())) {
    gathers_ = true;
    return true;
  }
  while (!is_handed_over(local.id)) {
    if (bytes_in_flight >= shards_.limits().bytes_in_flight_max &&
        leadership->proposals().has_much_waiting()) {
      return false;
    }
    auto entry = leadership->next_entry(now);
    if (!entry) {
      break;
    }
    const std::size_t bytes = (*entry)->size();
    const auto proposed =
        shards_.driver().propose(group_of(local.id), std::array{*std::move(entry)});
    if (!proposed) {
      // The core has just stopped leading. No other error is possible: the leader's limits are
      // within those of Raft.
      CHECK(proposed.error() == raft::ProposeError::kNotLeader);
      local.step_down(router_.to_fronts());
      break;
    }
    leadership->proposed(proposed->first, bytes);
    leadership->entry_times().proposed(proposed->first.index, now);
    bytes_in_flight += bytes;
    round_ends_ = now + shards_.limits().round_delay;
    if (planted(Mutant::kAnswersBeforeCommit)) {
      local.client.lane().taken(records::LaneSequence(UINT64_MAX), router_.to_fronts());
    }
  }
  return true;
}

bool Proposer::is_handed_over(ShardId shard) const {
  return shards_.core(shard).refuses_proposals() == raft::ProposeError::kTransferring;
}

bool Proposer::is_held(const LocalShard& local) const {
  return local.leadership && (is_in_round_ || is_handed_over(local.id) ||
                              (gathers_ && local.leadership->proposals().has_urgent()) ||
                              (first_ && local.leadership->proposals().has_much_waiting()));
}

void Proposer::let_shards_rest() {
  if (shards_.identity().is_edge || shards_.identity().is_spread) {
    shards_.known().for_each_busy([&](const KnownShard& known) {
      if (!shards_.holds(known.id()) && !known.client().has_news()) {
        shards_.busy().rest(known.id(), kNever);
      }
    });
  }
  shards_.for_each_busy([&](const LocalShard& local) {
    const bool has_work = local.leadership ? local.client.has_unsent() ||
                                                 !local.leadership->may_rest() || is_held(local)
                                           : local.client.has_news();
    if (!has_work) {
      shards_.busy().rest(local.id, local.next_deadline(false));
    }
  });
}

Instant Proposer::next_deadline() const {
  Instant soonest = std::min({shards_.busy().next_deadline(), is_in_round_ ? round_ends_ : kNever,
                              gathers_ ? gathering_.ends() : kNever});
  shards_.for_each_busy([&](const LocalShard& local) {
    soonest = std::min(soonest, local.next_deadline(is_held(local)));
  });
  return soonest;
}

}  // namespace godwit::shard_server
