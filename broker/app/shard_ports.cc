// How fronts reach the shards of their node: beside the host, or by mail.
#include <algorithm>
#include <utility>

#include "broker/app/node_shards.h"

namespace godwit::app {

class NodeShards::Here final : public front::ShardPort {
 public:
  explicit Here(NodeShards& shards) : shards_(shards) {}

  void exchange(records::ShardMail& mail, std::vector<records::Answer>& answers,
                Instant now) override {
    const bool is_asked = take(mail);
    const bool has_news = take_inbox() || is_asked;
    if (!has_news && !shards_.host_.has_work() && now < deadline_) {
      return;
    }
    if (!takes_part()) {
      deadline_ = kNever;
      return;
    }
    shards_.host_.turn();
    if (!shards_.host_.failure().empty()) {
      shards_.fail_with(shards_.host_.failure());
    }
    if (auto work = shards_.host_.take_work(); !work.empty()) {
      shards_.commit_thread_.post(std::move(work));
    }
    if (shards_.peers_ != nullptr) {
      shards_.peers_->send(shards_.host_.take_to_peers());
      shards_.cluster_.exchange(shards_.host_, now);
      shards_.peers_->tell_progress(shards_.host_, now);
      shards_.readiness_ =
          shards_.host_.is_ready() ? admin::Readiness::kReady : admin::Readiness::kLeaders;
    }
    hand_out(answers);
    deadline_ = shards_.host_.next_deadline();
  }

  [[nodiscard]] Instant next_deadline() const override { return deadline_; }

  void leave() override { shards_.host_.leave(); }

  [[nodiscard]] bool finish() override {
    if (said_goodbye_ + 1 < shards_.ports_.size()) {
      return false;
    }
    if (!shards_.host_.is_idle()) {
      return false;
    }
    // Until now others could wait for the word of every front: what it knows, whom it has let go.
    if (!shards_.is_over_.exchange(true)) {
      for (std::size_t thread = 1; thread < shards_.mailboxes_.size(); ++thread) {
        shards_.mailboxes_[thread]->post_always(net::ShardAnswers{});
      }
    }
    return true;
  }

 private:
  // Nothing is decided before all nodes have met (companions.h).
  [[nodiscard]] bool takes_part() const {
    return shards_.peers_ == nullptr || shards_.peers_->has_met_all();
  }

  bool take(records::ShardMail& mail) {
    if (mail.empty()) {
      return false;
    }
    shards_.host_.take(mail);
    return true;
  }

  bool take_inbox() {
    shards_.inbox_->drain(items_);
    if (items_.empty()) {
      return false;
    }
    for (auto& item : items_) {
      if (auto* mail = std::get_if<records::ShardMail>(&item)) {
        take(*mail);
      } else if (const auto* finished = std::get_if<std::vector<host::Finished>>(&item)) {
        for (const host::Finished& one : *finished) {
          shards_.host_.finish(one);
        }
      } else if (auto* news = std::get_if<std::vector<post::News>>(&item)) {
        shards_.news_waiting_ -= news->size();
        for (post::News& one : *news) {
          if (takes_part() || std::holds_alternative<post::Met>(one)) {
            std::visit([this](auto& its) { take(its); }, one);
          }
        }
      } else if (const auto* policy = std::get_if<access::Policy>(&item)) {
        shards_.host_.set_policy(*policy);
      } else {
        ++said_goodbye_;
      }
    }
    items_.clear();
    return true;
  }

  void take(post::FrameFrom& from) { shards_.host_.receive(from.node, std::move(from.frame)); }
  void take(post::LetterFrom& from) { shards_.host_.receive(from.node, std::move(from.letter)); }
  void take(post::ChunkFrom& from) {
    if (!shards_.host_.receive_chunk(from.node, from.chunk)) {
      shards_.peers_->refuse(from);
    }
  }
  void take(const post::Met& met) {
    shards_.host_.met(met.peer.node, met.level >= peer::kVerdictLevel);
    shards_.peers_->meet(met);
  }
  void take(const post::ProgressFrom& from) { shards_.peers_->old_copies().hear(from); }
  void take(const post::Unreachable& lost) { shards_.host_.unreachable(lost.node); }
  void take(const post::SnapshotSent& snapshot) {
    shards_.host_.snapshot_sent(snapshot.id, snapshot.group, snapshot.to, snapshot.sent);
  }

  void hand_out(std::vector<records::Answer>& answers) {
    records::Answers all = shards_.host_.take_answers();
    tell_routes_first(all);
    for (records::Answers::One& one : all.all) {
      if (one.to == ThreadIndex(0)) {
        answers.push_back(std::move(one.answer));
      } else {
        others_.resize(shards_.mailboxes_.size());
        others_[one.to.value()].push_back(std::move(one.answer));
      }
    }
    post_to_others();
  }

  // Whoever acts on another answer of this turn must not overtake the routes on their way to a
  // third front (P-1), nor what is retained there (P-10).
  void tell_routes_first(records::Answers& all) {
    const auto goes_first = [](const records::Answers::One& one) {
      return one.to != ThreadIndex(0) &&
             (std::holds_alternative<records::RouteTold>(one.answer) ||
              std::holds_alternative<records::NodeRouteTold>(one.answer) ||
              std::holds_alternative<records::RetainedTold>(one.answer));
    };
    for (records::Answers::One& one : all.all) {
      if (goes_first(one)) {
        others_.resize(shards_.mailboxes_.size());
        others_[one.to.value()].push_back(std::move(one.answer));
      }
    }
    post_to_others();
    std::erase_if(all.all, goes_first);
  }

  void post_to_others() {
    for (std::size_t thread = 1; thread < others_.size(); ++thread) {
      if (!others_[thread].empty()) {
        // Bounded by what was asked, so it never waits for room.
        shards_.mailboxes_[thread]->post_always(
            net::ShardAnswers{std::exchange(others_[thread], {})});
      }
    }
  }

  NodeShards& shards_;
  Instant deadline_ = Instant::min();
  std::size_t said_goodbye_ = 0;  // Other fronts.
  // Reused from turn to turn.
  std::vector<InboxItem> items_;
  std::vector<std::vector<records::Answer>> others_;
};

class NodeShards::There final : public front::ShardPort {
 public:
  explicit There(NodeShards& shards) : shards_(shards) {}

  void exchange(records::ShardMail& mail, std::vector<records::Answer>& /*answers*/,
                Instant /*now*/) override {
    if (!mail.empty()) {
      // Bounded by what clients may leave unanswered.
      shards_.inbox_->post_always(std::exchange(mail, {}));
    }
  }
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  void leave() override {}  // The host hears of it on its own thread.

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
