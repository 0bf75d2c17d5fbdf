#include "cluster/peer/wire/raft_messages.h"

#include <gtest/gtest.h>

#include "cluster/replica/message_codec.h"

namespace godwit::peer {
namespace {

using raft::GroupId;
using raft::ReplicaId;
using raft::Term;

raft::Message message(std::uint32_t group, raft::MessageBody body) {
  return {GroupId(group), ReplicaId(1), ReplicaId(2), Term(5), std::move(body)};
}

TEST(ReadMessages, gives_back_what_was_added) {
  Frames frames;
  add_message(message(1, raft::TimeoutNow{}), frames);
  add_message(message(2, raft::Heartbeat{}), frames);
  Bytes bytes = encode_batch_head(BatchNumber(1));
  append(bytes, std::move(frames).take());
  const auto batch = decode_batch(bytes);
  ASSERT_TRUE(batch.has_value());
  EXPECT_EQ(batch->frames[1].header.group, GroupId(2));
  EXPECT_EQ(batch->frames[1].header.term, Term(5));
  const auto read = read_messages(batch->frames);
  ASSERT_TRUE(read.has_value());
  ASSERT_EQ(read->messages.size(), 2U);
  EXPECT_TRUE(std::holds_alternative<raft::Heartbeat>(read->messages[1].body));
}

TEST(ReadMessages, refuses_a_header_that_says_something_else_than_the_message) {
  Bytes body;
  replica::encode(message(1, raft::TimeoutNow{}), body);
  const FrameHeader header{.group = GroupId(1), .term = Term(5), .kind = kRaftMessage};
  const auto read = [&](FrameHeader changed) {
    return read_messages(std::vector<Frame>{{changed, body}}).has_value();
  };
  EXPECT_TRUE(read(header));
  EXPECT_FALSE(read({.group = GroupId(2), .term = Term(5), .kind = kRaftMessage}));
  EXPECT_FALSE(read({.group = GroupId(1), .term = Term(4), .kind = kRaftMessage}));
  EXPECT_FALSE(read({.group = GroupId(1), .term = Term(5), .kind = 2}));
  body.pop_back();
  EXPECT_FALSE(read(header));
}

}  // namespace
}  // namespace godwit::peer
