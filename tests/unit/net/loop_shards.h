// LoopShards gives the I/O threads of a BrokerLoop real shards on a disk in memory. Whichever
// thread has a request runs the shards until they are idle, so a test needs no turns for them.
#pragma once

#include <deque>
#include <mutex>
#include <vector>

#include "broker/front/shards/shard_port.h"
#include "broker/net/io/io_mail.h"
#include "tests/testkit/world_shards.h"

namespace godwit::net::test {

class LoopShards {
 public:
  LoopShards(std::uint16_t thread_count, Instant now)
      : now_(now), shards_(nullptr, thread_count, now_) {
    for (std::uint16_t thread = 0; thread < thread_count; ++thread) {
      ports_.emplace_back(*this, ThreadIndex(thread));
    }
  }

  [[nodiscard]] front::ShardPort& port(std::size_t thread) { return ports_[thread]; }
  [[nodiscard]] routing::ProcessRoutes& routes() { return shards_.kit().routes(); }
  void connect(std::vector<IoMailbox*> mailboxes) { mailboxes_ = std::move(mailboxes); }

 private:
  class Port final : public front::ShardPort {
   public:
    Port(LoopShards& shards, ThreadIndex thread) : shards_(shards), thread_(thread) {}
    void exchange(records::ShardMail& mail, std::vector<records::Answer>& answers,
                  Instant now) override {
      if (!mail.empty()) {
        shards_.exchange(thread_, mail, answers, now);
      }
    }
    [[nodiscard]] Instant next_deadline() const override { return kNever; }
    [[nodiscard]] std::vector<records::WillToMatch> leave() override { return {}; }
    [[nodiscard]] bool finish() override { return true; }

   private:
    LoopShards& shards_;
    ThreadIndex thread_;
  };

  void exchange(ThreadIndex asker, records::ShardMail& mail, std::vector<records::Answer>& answers,
                Instant now) {
    const std::lock_guard lock(mutex_);
    now_ = std::max(now_, now);
    for (records::Answers::One& one : shards_.run(mail)) {
      if (one.to == asker) {
        answers.push_back(std::move(one.answer));
      } else {
        mailboxes_[one.to.value()]->post_always(ShardAnswers{{std::move(one.answer)}});
      }
    }
  }

  std::mutex mutex_;
  Instant now_;
  testkit::WorldShards shards_;
  std::deque<Port> ports_;
  std::vector<IoMailbox*> mailboxes_;
};

}  // namespace godwit::net::test
