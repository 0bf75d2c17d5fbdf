// These commands begin and end the attachments under which processes own sessions (P-7).

#include <algorithm>

#include "broker/shard/mutant.h"
#include "broker/shard/shard.h"

namespace godwit::shard {
namespace {

// Reports the connections of a session that end with an attachment of `node`, oldest first.
void tell_lost(const DurableSession& session, records::Attachment attachment, NodeId node,
               Effects& effects) {
  const auto tell_of = [&](const auto& one) {
    if (one.attachment == attachment && one.presence.serial != 0) {
      effects.events.emplace_back(ConnectionLost{session.row.tenant, session.row.client_id,
                                                 one.user_name, one.presence.address, node,
                                                 one.connection, one.presence.serial});
    }
  };
  std::ranges::for_each(session.row.formers, tell_of);
  if (session.deliverable()) {
    tell_of(session.row);
  }
}

}  // namespace

using records::Attachment;
using records::SessionNumber;
using records::ShardTime;

void Shard::operator()(const records::Attach& attach) {
  const Attachment attachment(entry_.index);
  const records::AttachmentRow row{attach.node, attach.process, outboxes_.next(attach.node)};
  for (const Attachment ended : lanes_.attach(attachment, row, counters_.time)) {
    detach(ended);
  }
  if (attach.expiry_seconds_max) {
    limit_expiry(*attach.expiry_seconds_max);
  }
  entry_.tell(*lanes_.find(attach.process));
}

// No later connection has a lower epoch than the next one, not even that of a registered client.
void Shard::detach(Attachment attachment) {
  if (entry_.is_level_4) {
    raise({lanes_.attachments().at(attachment).node, setup_.shard, next_epoch()});
  }
  lanes_.detach(attachment);
  end_lost_connections();
}

void Shard::raise(const records::Cutoff& cutoff) {
  if (lanes_.raise(cutoff)) {
    entry_.tell(cutoff);
  }
}

// A connected session keeps the interval that its CONNACK has granted. Sessions that are now
// overdue end in the next entries, a bounded number in each.
void Shard::limit_expiry(std::uint32_t seconds_max) {
  if (expiry_seconds_max_ <= seconds_max) {
    return;  // So all sessions are visited only after an operator has lowered the limit.
  }
  expiry_seconds_max_ = seconds_max;
  sessions_.for_each([&](DurableSession& session) {
    records::SessionRow& row = session.row;
    if (row.expiry_interval_seconds <= seconds_max || row.ended ||
        records::group_of(row.client_id) || session.is_connector()) {
      return;
    }
    if (lanes_.attached(row.attachment)) {
      expiry_seconds_max_ = std::max(expiry_seconds_max_, row.expiry_interval_seconds);
      return;
    }
    const std::chrono::seconds before(std::exchange(row.expiry_interval_seconds, seconds_max));
    sessions_.touch(session);
    if (session.connected()) {
      return;  // Its connection is lost, and the interval begins in a later slice.
    }
    const ShardTime left =
        row.expires ? *row.expires - before : row.absent_since.value_or(counters_.time);
    expiries_.stop(session);
    expiries_.start(session, left + std::chrono::seconds(seconds_max));
  });
}

void Shard::operator()(const records::OwnerLost& lost) {
  const auto found = lanes_.attachments().find(lost.attachment);
  if (found == lanes_.attachments().end()) {
    return;
  }
  // The node's clients are no longer connected, so no message waits for them any more (P-21).
  const NodeId node = found->second.node;
  detach(lost.attachment);
  (*this)(records::OutboxDone{node, outboxes_.last(node)});
}

void Shard::operator()(const records::Enrolment& enrolment) {
  using enum records::Enrolment::Step;
  using records::Witnessing;
  const auto [node, step] = enrolment;
  if (lanes_.is_attached(node) == (step == kRelease || step == kForget)) {
    return;  // The node has come or gone since the leader decided.
  }
  const Witnessing before = lanes_.witnessing_of(node);
  if (step == kEnrol) {
    lanes_.set_enrolled(node, true, before);
  } else if (step == kAppoint && before == Witnessing::kNo && lanes_.has_room_for_witness()) {
    lanes_.set_enrolled(node, true, Witnessing::kAppointed);
  } else if (step == kDismiss && before == Witnessing::kAppointed) {
    lanes_.set_enrolled(node, true, Witnessing::kDismissed);
  } else if (step == kRelease || (step == kDischarge && before == Witnessing::kDismissed)) {
    lanes_.set_enrolled(node, step == kDischarge, Witnessing::kNo);
  } else if (step == kForget && !lanes_.enrolled().contains(node)) {
    lanes_.forget(node);
    outboxes_.forget(node);
  }
}

// A client that has come back at another node waits for its former owner, so its session does not
// wait for a slice.
void Shard::end_lost_connections() {
  for (auto next = lanes_.lost().begin(); next != lanes_.lost().end();) {
    const Attachment attachment = (next++)->first;
    std::vector<SessionNumber> numbers = sessions_.owned_by(attachment, lost_left_);
    lost_left_ -= numbers.size();
    std::ranges::copy_if(taken_over_, std::back_inserter(numbers), [&](SessionNumber number) {
      return std::ranges::count(sessions_.find(number)->row.formers, attachment,
                                &records::Former::attachment) > 0;
    });
    std::sort(numbers.begin(), numbers.end());
    for (const SessionNumber number : numbers) {
      lose_owner(*sessions_.find(number), attachment);
    }
    if (sessions_.owned_by(attachment, 1).empty()) {
      lanes_.forget_lost(attachment);
    }
  }
}

// P-7: the session gets a new epoch, and its will delay and expiry interval start.
void Shard::lose_owner(DurableSession& session, Attachment attachment) {
  tell_lost(session, attachment, lanes_.lost().at(attachment), *entry_.effects);
  const bool was_let_in = session.deliverable();
  const std::size_t gone = end_formers(
      session, [&](const records::Former& former) { return former.attachment == attachment; });
  if (session.row.attachment == attachment) {
    raise_epoch(session);
    end_connection(session, was_let_in && !planted(Mutant::kWillLostWithOwner));
  } else if (gone > 0 && session.deliverable()) {
    begin_connection(session);
  }
}

void Shard::tell_again(Attachment attachment, Effects& effects) {
  for (const SessionNumber number : taken_over_) {
    const DurableSession& session = *sessions_.find(number);
    for (const records::Former& former : session.row.formers) {
      if (former.attachment == attachment) {
        effects.events.emplace_back(session.fence_of(former));
      }
    }
  }
  for (const SessionNumber number : sessions_.owned_by(attachment)) {
    if (const DurableSession& session = *sessions_.find(number); session.deliverable()) {
      delivery_.tell_again(session, effects);
    }
  }
}

}  // namespace godwit::shard
