#include "broker/shard_server/guests.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

constexpr NodeId kNode{2};
constexpr records::Attachment kFirstAttachment{5};

TEST(Guests, are_welcome_by_their_attachment) {
  Guests guests;
  guests.greet(kNode, process(1), {});
  EXPECT_EQ(guests.attachment_of(kNode), records::Attachment());
  ASSERT_EQ(guests.next_new(), guests.find(process(1)));
  guests.find(process(1))->attachment = kFirstAttachment;
  EXPECT_EQ(guests.attachment_of(kNode), kFirstAttachment);
  EXPECT_EQ(guests.next_new(), nullptr);
}

TEST(Guests, are_one_a_node) {
  Guests guests;
  guests.greet(kNode, process(1), {});
  guests.greet(kNode, process(2), {});
  EXPECT_EQ(guests.find(process(1)), nullptr);
  EXPECT_EQ(guests.all().size(), 1U);
}

// By which a shard replica knows what was asked before, and is asked again.
TEST(Guests, begin_another_visit_with_each_greeting) {
  Guests guests;
  EXPECT_EQ(guests.visit_of(kNode), 0U);
  guests.greet(kNode, process(1), {});
  const Visit first = guests.visit_of(kNode);
  guests.greet(kNode, process(1), {});
  EXPECT_GT(first, 0U);
  EXPECT_GT(guests.visit_of(kNode), first);
}

// A leader gives up a process whose lease has ended (P-7), of whom a greeting has just come.
TEST(Guests, are_not_sent_away_with_their_former_selves) {
  Guests guests;
  guests.greet(kNode, process(1), {});
  guests.find(process(1))->attachment = kFirstAttachment;
  guests.greet(kNode, process(1), {});
  guests.leave(kFirstAttachment);
  EXPECT_NE(guests.find(process(1)), nullptr);
  guests.find(process(1))->attachment = records::Attachment(9);
  guests.leave(records::Attachment(9));
  EXPECT_EQ(guests.find(process(1)), nullptr);
}

}  // namespace
}  // namespace godwit::shard_server
