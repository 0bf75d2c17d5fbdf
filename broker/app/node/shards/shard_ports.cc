// These ports connect the fronts to the shard server of their node. The front on the shard server's
// thread calls it directly; the other fronts send mail.
#include <iterator>
#include <utility>

#include "broker/app/node/shards/node_shards.h"

namespace godwit::app {

class NodeShards::Here final : public front::ShardPort {
 public:
  explicit Here(NodeShards& shards) : shards_(shards), turn_(shards.turn_) {}

  void exchange(records::ShardMail& mail, std::vector<records::Answer>& answers,
                Instant now) override {
    take(mail);
    take_inbox();
    if (!turn_.is_due(now)) {
      return;
    }
    if (!takes_part()) {
      turn_.suspend();
      return;
    }
    shards_.first_answers_ = &answers;
    turn_.run();
    if (!shards_.commit_thread_ && turn_.is_due(now)) {
      turn_.run();  // The new entries are written already, so this turn applies them.
    }
    if (!shards_.shard_server_.failure().empty()) {
      shards_.fail_with(shards_.shard_server_.failure());
    }
    if (shards_.peers_ != nullptr) {
      shards_.cluster_.exchange(shards_.shard_server_, now);
      shards_.peers_->tell_progress(shards_.shard_server_, now);
      shards_.readiness_ =
          shards_.shard_server_.is_ready() ? admin::Readiness::kReady : admin::Readiness::kLeaders;
    }
  }

  [[nodiscard]] Instant next_deadline() const override { return turn_.next_deadline(); }

  [[nodiscard]] std::vector<records::WillToMatch> leave() override {
    shards_.shard_server_.leave();
    if (shards_.store_.on_disk() != nullptr) {
      return {};
    }
    return shards_.shard_server_.shards().waiting_wills();
  }

  [[nodiscard]] bool finish() override {
    if (said_goodbye_ + 1 < shards_.ports_.size()) {
      return false;
    }
    if (!shards_.shard_server_.is_idle()) {
      return false;
    }
    // The other fronts may end only now: until here, a request could wait for any front to confirm
    // a route or a closed connection.
    if (!shards_.is_over_.exchange(true)) {
      for (std::size_t thread = 1; thread < shards_.mailboxes_.size(); ++thread) {
        shards_.mailboxes_[thread]->post_always(net::ShardAnswers{});
      }
    }
    return true;
  }

 private:
  // The shard server runs no turn before this node has met all others (store/companions.h).
  [[nodiscard]] bool takes_part() const {
    return shards_.peers_ == nullptr || shards_.peers_->has_met_all();
  }

  void take(records::ShardMail& mail) {
    if (!mail.empty()) {
      shards_.shard_server_.take(mail);
      turn_.note_input();
    }
  }

  void take_inbox() {
    shards_.inbox_->drain(items_);
    if (items_.empty()) {
      return;
    }
    turn_.note_input();
    for (auto& item : items_) {
      if (auto* mail = std::get_if<records::ShardMail>(&item)) {
        take(*mail);
      } else if (const auto* finished = std::get_if<std::vector<shard_server::Finished>>(&item)) {
        for (const shard_server::Finished& one : *finished) {
          shards_.shard_server_.finish(one);
        }
      } else if (auto* events = std::get_if<std::vector<transport::PeerEvent>>(&item)) {
        take_events(*events);
      } else if (const auto* policy = std::get_if<access::Policy>(&item)) {
        shards_.shard_server_.set_policy(*policy);
      } else {
        ++said_goodbye_;
      }
    }
    items_.clear();
  }

  void take_events(std::vector<transport::PeerEvent>& events) {
    shards_.peer_events_waiting_ -= events.size();
    for (transport::PeerEvent& one : events) {
      if (takes_part() || std::holds_alternative<transport::Met>(one)) {
        std::visit([this](auto& its) { take(its); }, one);
      }
    }
  }

  void take(transport::FrameFrom& from) {
    shards_.shard_server_.receive(from.node, std::move(from.frame));
  }
  void take(transport::BatchFrom& from) {
    shards_.shard_server_.receive(from.node, std::move(from.peer_batch));
  }
  void take(transport::ChunkFrom& from) {
    if (!shards_.shard_server_.receive_chunk(from.node, from.chunk)) {
      shards_.peers_->refuse(from);
    }
  }
  void take(const transport::Met& met) {
    shards_.shard_server_.met(met.peer.node, met.level >= peer::kVerdictLevel);
    shards_.peers_->meet(met);
  }
  void take(const transport::ProgressFrom& from) { shards_.peers_->old_copies().hear(from); }
  void take(const transport::Unreachable& lost) { shards_.shard_server_.unreachable(lost.node); }
  void take(const transport::Delayed& late) { shards_.shard_server_.delayed(late.node); }
  void take(const transport::SnapshotSent& snapshot) {
    shards_.shard_server_.snapshot_sent(snapshot.id, snapshot.group, snapshot.to, snapshot.sent);
  }

  NodeShards& shards_;
  shard_server::ShardTurn& turn_;
  std::size_t said_goodbye_ = 0;  // Number of other fronts that have sent Goodbye.
  std::vector<InboxItem> items_;  // Reused from turn to turn.
};

void NodeShards::write(std::vector<replica::CommitWork> work) {
  if (commit_thread_) {
    commit_thread_->post(std::move(work));
  } else {
    write_here(work);
  }
}

void NodeShards::send(shard_server::ToPeers to_peers) {
  if (peers_ != nullptr) {
    peers_->send(std::move(to_peers));
  }
}

void NodeShards::answer(ThreadIndex front, std::vector<records::Answer>& answers) {
  if (front != ThreadIndex(0)) {
    // The number of requests bounds the answers, so this never waits for space in the mailbox.
    mailboxes_[front.value()]->post_always(net::ShardAnswers{std::exchange(answers, {})});
  } else if (first_answers_->empty()) {
    first_answers_->swap(answers);
  } else {
    first_answers_->insert(first_answers_->end(), std::make_move_iterator(answers.begin()),
                           std::make_move_iterator(answers.end()));
  }
}

class NodeShards::There final : public front::ShardPort {
 public:
  explicit There(NodeShards& shards) : shards_(shards) {}

  void exchange(records::ShardMail& mail, std::vector<records::Answer>& /*answers*/,
                Instant /*now*/) override {
    if (!mail.empty()) {
      // The limits on the clients' unanswered requests bound this mail.
      shards_.inbox_->post_always(std::exchange(mail, {}));
    }
  }
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  // Only the first front tells the shard server about the stop.
  [[nodiscard]] std::vector<records::WillToMatch> leave() override { return {}; }

  [[nodiscard]] bool finish() override {
    if (!std::exchange(said_goodbye_, true)) {
      shards_.inbox_->post_always(Goodbye());
    }
    return shards_.is_over_;
  }

 private:
  NodeShards& shards_;
  bool said_goodbye_ = false;
};

std::unique_ptr<front::ShardPort> NodeShards::make_port(ThreadIndex thread) {
  if (thread == ThreadIndex(0)) {
    return std::make_unique<Here>(*this);
  }
  return std::make_unique<There>(*this);
}

}  // namespace godwit::app
