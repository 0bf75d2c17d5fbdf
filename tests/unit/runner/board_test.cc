#include "broker/connector/runner/board.h"

#include <gtest/gtest.h>

#include <future>

namespace godwit::runner {
namespace {

class Orders : public testing::Test {
 protected:
  Orders() { board_.name_first("first", "a/b"); }

  // Returns when the order waits on the board, which then refuses any other.
  std::future<connector::Skipped> place(std::uint32_t count) {
    auto answer = std::async(std::launch::async, [this, count] {
      connector::Skipped skipped{.is_busy = true};
      while (skipped.is_busy) {
        skipped = board_.order({"first", count});
      }
      return skipped;
    });
    while (!board_.order({"another", 1}).is_busy &&
           answer.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
    }
    return answer;
  }

  Board board_;
};

TEST_F(Orders, one_that_is_taken_gets_its_report_though_the_message_is_gone) {
  auto answer = place(2);
  EXPECT_EQ(board_.take_order().value().count, 2);
  board_.name_first({}, {});
  board_.report({.messages = 2});
  EXPECT_EQ(answer.get().messages, 2);
}

TEST_F(Orders, one_that_waits_comes_back_when_its_message_is_no_longer_named) {
  for (const char* next : {"", "second"}) {
    board_.name_first("first", "a/b");
    auto answer = place(1);
    board_.name_first(next, "a/b");
    EXPECT_FALSE(board_.take_order());
    // After ten seconds it would come back anyway.
    EXPECT_EQ(answer.wait_for(std::chrono::seconds(8)), std::future_status::ready);
    const connector::Skipped skipped = answer.get();
    EXPECT_EQ(skipped.messages, 0);
    EXPECT_FALSE(skipped.is_unconfirmed);
  }
}

}  // namespace
}  // namespace godwit::runner
