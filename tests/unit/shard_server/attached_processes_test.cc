#include "broker/shard_server/leader/attached_processes.h"

#include <gtest/gtest.h>
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

constexpr NodeId kNode{2};
constexpr records::Attachment kFirstAttachment{5};

TEST(AttachedProcesses, are_found_by_their_attachment) {
  AttachedProcesses attached_processes;
  attached_processes.add(kNode, process(1), {});
  EXPECT_EQ(attached_processes.attachment_of(kNode), records::Attachment());
  ASSERT_EQ(attached_processes.next_new(), attached_processes.find(process(1)));
  attached_processes.find(process(1))->attachment = kFirstAttachment;
  EXPECT_EQ(attached_processes.attachment_of(kNode), kFirstAttachment);
  EXPECT_EQ(attached_processes.next_new(), nullptr);
}

TEST(AttachedProcesses, are_one_a_node) {
  AttachedProcesses attached_processes;
  attached_processes.add(kNode, process(1), {});
  attached_processes.add(kNode, process(2), {});
  EXPECT_EQ(attached_processes.find(process(1)), nullptr);
  EXPECT_EQ(attached_processes.all().size(), 1U);
}

// The registration lets a shard replica tell earlier requests from those that are sent again.
TEST(AttachedProcesses, begin_another_registration_with_each_attach_request) {
  AttachedProcesses attached_processes;
  EXPECT_EQ(attached_processes.registration_of(kNode), 0U);
  attached_processes.add(kNode, process(1), {});
  const Registration first = attached_processes.registration_of(kNode);
  attached_processes.add(kNode, process(1), {});
  EXPECT_GT(first, 0U);
  EXPECT_GT(attached_processes.registration_of(kNode), first);
}

// A leader drops a process whose lease has ended (P-7) just after its new attach request.
TEST(AttachedProcesses, are_not_sent_away_with_their_former_selves) {
  AttachedProcesses attached_processes;
  attached_processes.add(kNode, process(1), {});
  attached_processes.find(process(1))->attachment = kFirstAttachment;
  attached_processes.add(kNode, process(1), {});
  attached_processes.leave(kFirstAttachment);
  EXPECT_NE(attached_processes.find(process(1)), nullptr);
  attached_processes.find(process(1))->attachment = records::Attachment(9);
  attached_processes.leave(records::Attachment(9));
  EXPECT_EQ(attached_processes.find(process(1)), nullptr);
}

}  // namespace
}  // namespace godwit::shard_server
