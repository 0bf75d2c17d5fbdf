// The Performer performs the effects of the entries of shards that are led here. They become
// answers for the process that has the connection, and messages for other shards and nodes.
//
// The shard server has one, and so has each worker. Pure.
#pragma once

#include <utility>

#include "broker/records/commands/dead_letter.h"
#include "broker/shard_server/server/lane_exchange.h"

namespace godwit::shard_server {

// Each function takes a shard that has a leadership.
class Performer {
 public:
  Performer(const ServerIdentity& identity, AnswerRouter& router, LaneExchange& lanes)
      : identity_(identity), router_(router), lanes_(lanes) {}

  void perform(LocalShard& local, const shard::Effects& effects);
  // Sends the due wills to a front again, because the former leader's front may not have matched
  // them.
  void resend_wills(LocalShard& local, bool only_letters = false);
  // Holds says which due wills are kept from the fronts.
  struct Holds {
    bool all = false;
    bool behind_exchanges = false;  // Those at QoS 2 whose client has such a message under way.
    records::LetterFlow letters = records::LetterFlow::kPublish;
  };
  [[nodiscard]] Holds& holds() { return holds_; }
  // Replies to the attach requests of processes that an earlier entry has attached already.
  void reply_to_attached(LocalShard& local);

 private:
  // Handlers has one function for each kind of effect.
  struct Handlers;

  // Sends the attach reply, and then everything that waits for the process.
  void attach(LocalShard& local, const shard::Attached& attached);

  const ServerIdentity& identity_;
  AnswerRouter& router_;
  LaneExchange& lanes_;
  Holds holds_;
};

}  // namespace godwit::shard_server
