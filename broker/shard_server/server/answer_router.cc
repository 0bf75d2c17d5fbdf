#include "broker/shard_server/server/answer_router.h"

#include <iterator>
#include <utility>

#include "broker/records/message_record.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void AnswerRouter::take_over(Handover& handover) {
  for (const records::Cutoff& cutoff : std::exchange(handover.cutoffs, {})) {
    send(cutoff);
  }
  for (const records::Parked& parked : std::exchange(handover.parked, {})) {
    send(parked);
  }
  for (const auto& [client_hash, epoch] : std::exchange(handover.publishers, {})) {
    publisher_epochs_.hear(client_hash, epoch, shards_.now());
  }
  const auto append = [](auto& to, auto& items) {
    if (to.empty()) {
      to.swap(items);
    } else {
      to.insert(to.end(), std::make_move_iterator(items.begin()),
                std::make_move_iterator(items.end()));
    }
  };
  for (auto& [node, its] : handover.drafts) {
    records::PeerBatch& draft = draft_for(node);
    append(draft.attach_replies, its.attach_replies);
    append(draft.lanes, its.lanes);
    append(draft.answers, its.answers);
  }
  handover.drafts.clear();
}

void AnswerRouter::send(Answers& answers) {
  for (Answers::One& one : answers.all) {
    if (one.node == NodeId()) {
      to_fronts_.all.push_back(std::move(one));  // The front has asked without a shard client.
    } else {
      send(one.node, one.to, std::move(one.answer));
    }
  }
}

void AnswerRouter::send(NodeId node, ThreadIndex to, Answer answer) {
  if (node == shards_.identity().node) {
    receive({to, std::move(answer)});
  } else {
    draft_for(node).answers.push_back({to, std::move(answer)});
  }
}

void AnswerRouter::send(const records::Cutoff& cutoff) {
  if (handover_ != nullptr) {
    handover_->cutoffs.push_back(cutoff);
  } else {
    peer_sessions_.cutoffs().raise(cutoff);
  }
}

void AnswerRouter::send(const records::Parked& parked) {
  if (handover_ != nullptr) {
    handover_->parked.push_back(parked);
  } else {
    peer_sessions_.parked().raise(parked);
  }
}

void AnswerRouter::deliver(NodeId node, ThreadIndex to, Delivered&& delivered) {
  if (node == shards_.identity().node) {
    to_fronts_.tell(to, std::move(delivered));
  } else {
    draft_for(node).answers.push_back({to, std::move(delivered)});
  }
}

void AnswerRouter::receive(Answers::One one) {
  const auto* done = std::get_if<Done>(&one.answer);
  const auto* refused = std::get_if<Refused>(&one.answer);
  if (done != nullptr || refused != nullptr) {
    const Token token = done != nullptr ? done->token : refused->token;
    if (KnownShard* known = shards_.known().find(shard_of(token))) {
      known->client().answered(one.answer, to_fronts_);
    }
    return;
  }
  if (auto* message = std::get_if<records::ForNode>(&one.answer);
      message != nullptr && message->sequence == records::LaneSequence()) {
    receive(std::move(*message));
    return;
  }
  if (auto* told = std::get_if<Told>(&one.answer)) {
    note(*told);
  }
  to_fronts_.tell(one.to, std::move(one.answer));
}

void AnswerRouter::note(Told& told) {
  if (KnownShard* known = shards_.known().find(told.shard)) {
    known->client().hear(told.event);
    if (auto* completed = std::get_if<records::Qos2Completed>(&told.event)) {
      known->client().forgive(*completed);
    }
  }
  const auto* opened = std::get_if<records::Opened>(&told.event);
  if (opened == nullptr || !shards_.identity().is_clustered) {
    return;
  }
  if (handover_ != nullptr) {
    handover_->publishers.push_back({opened->client_hash, opened->owner.epoch});
  } else {
    publisher_epochs_.hear(opened->client_hash, opened->owner.epoch, shards_.now());
  }
}

// A late retained message is delivered, and shared groups promise no order.
void AnswerRouter::drop_late(records::ForNode& message) {
  BigEndianReader reader(as_bytes(message.record));
  const auto record = records::take_record(reader);
  if (!message.is_old && record && !record->retain && !record->is_for_groups_only &&
      !record->has_expired()) {
    probe_.message_overtaken(message.record);
    message.is_old = true;
  }
}

void AnswerRouter::receive(records::ForNode message) {
  BigEndianReader reader(as_bytes(message.record));
  const auto record = records::take_record(reader);
  if (record && record->epoch != records::Epoch() &&
      !publisher_epochs_.hear(record->publisher, record->epoch, shards_.now()) &&
      !planted(Mutant::kAcceptsOldEpochs)) {
    probe_.message_overtaken(message.record);
    return;
  }
  // The first front passes the message on to the other fronts.
  to_fronts_.tell(ThreadIndex(0), std::move(message));
}

}  // namespace godwit::shard_server
