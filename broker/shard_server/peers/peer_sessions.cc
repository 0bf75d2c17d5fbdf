#include "broker/shard_server/peers/peer_sessions.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/peers/batch_pieces.h"

namespace godwit::shard_server {

using records::PeerBatch;

namespace {

// Returns until when a draft may wait for company. `soon` is the time for acknowledgements.
Instant patience_of(const PeerBatch& draft, Instant soon) {
  constexpr std::size_t kWaitingItemsMax = 64;
  const auto has_time = [](const records::Answers::One& one) {
    const auto* done = std::get_if<records::Done>(&one.answer);
    return done != nullptr && done->has_time;
  };
  const std::size_t items = draft.requests.size() + draft.answers.size();
  const bool renews = !draft.leases.empty() || draft.witness_reply.number != 0;
  if ((items == 0 && !renews) || items > kWaitingItemsMax || !draft.has_nothing_else() ||
      !std::ranges::all_of(draft.requests, &records::Request::has_time) ||
      !std::ranges::all_of(draft.answers, has_time)) {
    return Instant::min();
  }
  return std::min(items > 0 ? soon : kNever,
                  renews ? draft.renewals_due.value_or(Instant::min()) : kNever);
}

}  // namespace

std::vector<NodeId> PeerSessions::partners() const {
  std::vector<NodeId> nodes;
  nodes.reserve(partners_.size());
  for (const auto& [node, partner] : partners_) {
    nodes.push_back(node);
  }
  return nodes;
}

PeerBatch& PeerSessions::to(NodeId node) {
  const auto found = partners_.find(node);
  return found != partners_.end() ? found->second.draft : dropped_ = {};
}

void PeerSessions::lost(NodeId node) {
  if (const auto found = partners_.find(node); found != partners_.end()) {
    found->second.begin_anew();
  }
}

bool PeerSessions::is_open(NodeId node) const {
  const auto found = partners_.find(node);
  return found != partners_.end() && found->second.is_heard;
}

bool PeerSessions::is_current(NodeId from, const PeerBatch& peer_batch) const {
  if (!is_open(from)) {
    return false;
  }
  const Partner& partner = partners_.at(from);
  return !partner.is_over && peer_batch.from == partner.process &&
         peer_batch.peer_epoch == partner.theirs && peer_batch.to == self_ &&
         peer_batch.hears == partner.ours;
}

void PeerSessions::Partner::begin_anew() {
  if (is_heard) {
    ++ours;
    is_heard = false;
  }
  cutoffs_told = parked_told = timed = 0;
  unsent.clear();
  unread.clear();
  unread_bytes = 0;
  untold_bytes = 0;
}

void PeerSessions::Partner::hear_first(const PeerBatch& first) {
  owes_answer = true;  // A repeat needs an answer too: the last answer was lost.
  if (first.from == process && first.peer_epoch <= theirs) {
    is_over = is_over && !planted(Mutant::kRevivesPeerSession);
    return;
  }
  if (first.from != process) {
    delay = {};
    relayed = 0;
  }
  process = first.from;
  theirs = first.peer_epoch;
  read = 0;
  is_over = false;
}

void PeerSessions::Partner::confirm_up_to(std::uint64_t last) {
  while (!unread.empty() && unread.front().number <= last) {
    unread_bytes -= unread.front().bytes;
    unread.pop_front();
  }
}

void PeerSessions::Partner::time_round_trip(const PeerBatch& reply, std::size_t weight,
                                            Instant now) {
  if (timed == 0 || reply.has_read < timed) {
    return;
  }
  timed = 0;
  // Any other batch may have waited at its writer, and got its `has_read` later.
  if (weight == 0 || reply.lease_request != 0) {
    delay.bound(reply.written, now - timed_at, now);
  }
}

PeerSessions::Partner* PeerSessions::with_room(NodeId node) {
  const auto found = partners_.find(node);
  // A draft gets its timestamp only after older pieces are sent, so a message that is added before
  // then would not show how long it waited.
  const bool has_room = found != partners_.end() && found->second.is_heard &&
                        found->second.unsent.empty() &&
                        found->second.unread_bytes + found->second.brought_bytes < kUnreadBytesMax;
  return has_room ? &found->second : nullptr;
}

bool PeerSessions::bring(NodeId node, const std::string& record, std::uint32_t hand_ons) {
  Partner* partner = with_room(node);
  if (partner == nullptr) {
    return false;
  }
  partner->brought_bytes += record.size();
  // The first front passes the message on to the other fronts.
  partner->draft.answers.push_back(
      {ThreadIndex(0), records::ForNode{.record = record, .hand_ons = hand_ons}});
  return true;
}

bool PeerSessions::bring(NodeId by, records::Relayed message) {
  Partner* partner = with_room(by);
  if (partner == nullptr) {
    return false;
  }
  partner->brought_bytes += message.record.size();
  partner->draft.relayed.push_back(std::move(message));
  return true;
}

std::uint64_t PeerSessions::peer_epoch_with(NodeId node) const { return partners_.at(node).ours; }

bool PeerSessions::hear(const records::Relayed& message) {
  const auto found = partners_.find(message.from);
  if (found == partners_.end() || found->second.process != message.process) {
    return false;
  }
  Partner& partner = found->second;
  if (message.number != 0 && message.number <= partner.relayed && !planted(Mutant::kRelaysSwap)) {
    return false;  // A later message has come through another relay.
  }
  partner.relayed = std::max(partner.relayed, message.number);
  // After a gap, the epoch of the peer batches that were read last is not known.
  if (partner.theirs != 0 && message.peer_epoch == partner.theirs + 1) {
    rare_branch<"a relayed message ends a peer session">();
    partner.is_over = true;
    return true;
  }
  // The first peer batch of a peer session is empty, so it cannot have overtaken the message.
  return message.peer_epoch == partner.theirs && !partner.is_over && partner.read <= 1;
}

PeerSessions::Heard PeerSessions::hear(NodeId from, const PeerBatch& peer_batch, Instant now) {
  const auto known = partners_.find(from);
  if (known == partners_.end()) {
    return {};
  }
  Partner& partner = known->second;
  if (peer_batch.number == 1) {
    partner.hear_first(peer_batch);
  }
  if (peer_batch.from != partner.process || peer_batch.peer_epoch != partner.theirs) {
    // After a gap in each direction, both nodes ignore the answer that tells them of it.
    if (peer_batch.from == partner.process && partner.theirs == 0 && peer_batch.hears == 0) {
      partner.begin_anew();
    }
    return {};
  }
  if (partner.is_over) {
    partner.owes_answer = true;  // The answer tells the peer that its batches are ignored.
    return {};
  }
  const bool is_first_again = peer_batch.number == 1 && partner.read == 1;
  if (!is_first_again && peer_batch.number != partner.read + 1 &&
      !planted(Mutant::kReadsBehindGap)) {
    if (peer_batch.number > partner.read) {
      rare_branch<"a peer batch is missing">();
      partner.theirs = 0;  // The answer tells the peer that its batches are ignored.
      partner.owes_answer = true;
    }
    return {};
  }
  partner.read = peer_batch.number;
  const std::size_t weight = weight_of(peer_batch);
  partner.untold_bytes += weight;
  const bool begins = peer_batch.number == 1 && !is_first_again;
  const bool was_heard = partner.is_heard;
  if (peer_batch.to == self_ && peer_batch.hears == partner.ours) {
    partner.is_heard = true;
    partner.confirm_up_to(peer_batch.has_read);
    partner.time_round_trip(peer_batch, weight, now);
  } else {
    partner.begin_anew();
  }
  return {.in_order = true,
          .opens = partner.is_heard && (!was_heard || begins),
          .age = partner.delay.hear(peer_batch.written, now)};
}

bool PeerSessions::is_due(Partner& partner, bool owes_word, Instant now) const {
  partner.waits_until =
      std::min(partner.waits_until, patience_of(partner.draft, now + link_delay_));
  if (now < partner.waits_until && partner.is_heard && !owes_word && partner.unsent.empty() &&
      link_delay_ > Duration()) {
    return false;
  }
  partner.waits_until = kNever;
  if (!partner.is_heard) {
    partner.draft = {};  // The content is written again when the peer session opens.
    partner.brought_bytes = 0;
    if (now < partner.next_try && !owes_word) {
      return false;
    }
    partner.next_try = now + kRetryInterval;
  }
  return true;
}

void PeerSessions::take(Instant now, std::vector<BatchTo>& peer_batches) {
  const auto shown = std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch());
  for (auto& [node, partner] : partners_) {
    const bool owes_word = partner.owes_answer || partner.untold_bytes >= kUntoldBytesMax;
    if (!is_due(partner, owes_word, now)) {
      continue;
    }
    if (partner.is_heard && (partner.timed == 0 || partner.timed > partner.written)) {
      partner.timed = partner.written + 1;
      partner.timed_at = now;
    }
    bool is_written = false;
    while (partner.has_news() && partner.unread_bytes < kUnreadBytesMax) {
      if (partner.unsent.empty()) {
        partner.draft.written = shown;
        cut(std::exchange(partner.draft, {}), kBatchBytesMax, partner.unsent);
        partner.brought_bytes = 0;
      }
      peer_batches.push_back({node, write(partner, std::move(partner.unsent.front()))});
      partner.unsent.pop_front();
      is_written = true;
    }
    const bool must_write = !is_written && (owes_word || !partner.is_heard);
    if (!must_write && partner.draft.empty()) {
      continue;
    }
    PeerBatch urgent = take_leases(partner.draft);
    urgent.written = shown;
    if (!urgent.empty() || must_write) {
      peer_batches.push_back({node, write(partner, std::move(urgent))});
    }
  }
}

PeerBatch PeerSessions::write(Partner& partner, PeerBatch peer_batch) const {
  partner.owes_answer = false;
  partner.untold_bytes = 0;
  peer_batch.from = self_;
  peer_batch.peer_epoch = partner.ours;
  peer_batch.number = partner.written = partner.is_heard ? partner.written + 1 : 1;
  peer_batch.to = partner.process;
  peer_batch.hears = partner.is_over ? 0 : partner.theirs;
  peer_batch.has_read = partner.read;
  if (partner.is_heard && !planted(Mutant::kCutoffsStayAtHome)) {
    peer_batch.cutoffs = cutoffs_.take_news(partner.cutoffs_told);
    peer_batch.parked = parked_.take_news(partner.parked_told);
  }
  if (const std::size_t bytes = weight_of(peer_batch); bytes > 0) {
    partner.unread.push_back({peer_batch.number, bytes});
    partner.unread_bytes += bytes;
  }
  return peer_batch;
}

Instant PeerSessions::next_deadline() const {
  Instant soonest = kNever;
  for (const auto& [node, partner] : partners_) {
    soonest = std::min(soonest, partner.is_heard ? partner.waits_until : partner.next_try);
  }
  return soonest;
}

}  // namespace godwit::shard_server
