// The judge of the cluster simulator lets pass only what the manual names, and only with its cause.

#include <gtest/gtest.h>

#include <fstream>
#include <initializer_list>
#include <string>

#include "tests/sim/cluster/judge/judge.h"
#include "tests/sim/cluster/judge/register.h"
#include "tests/sim/cluster/script/shrink.h"
#include "tests/testkit/folders.h"

namespace godwit::cluster_sim {
namespace {

TEST(Excuses, quote_the_manual) {
  for (const Quotation& one : kExcuses) {
    std::ifstream page(testkit::data_path("../../docs/" + std::string(one.page)));
    std::string text;
    for (std::string word; page >> word;) {
      text += word + " ";
    }
    EXPECT_NE(text.find(one.words), std::string::npos) << one.page << ": " << one.words;
    EXPECT_EQ(&kExcuses.at(static_cast<std::size_t>(one.excuse)), &one);
  }
}

TEST(Scripts, shrink_to_what_the_failure_needs) {
  const Script script =
      parse_script("# why\nplan seed=3\n5 hold 0 1 for=9\n7 kill 2 for=4 stays=1\n9 heal\n");
  const auto fails = [](const Script& one) { return first_line(one, "kill").has("stays"); };
  EXPECT_EQ(text_of(shrink(script, 100, fails)), "plan\n7 kill 2 stays=1\n");
}

// A writer sends two messages at QoS 1 to a subscriber.
class Judge : public testing::Test {
 protected:
  Judge() {
    session_.changes.push_back({"t", 1, false, {history_.stamp(), history_.stamp()}});
    history_.messages = {{.number = 1, .topic = "t", .qos = 1},
                         {.number = 2, .topic = "t", .qos = 1}};
    send_both();
  }

  void send_both() {
    Connection& connection = history_.connections.emplace_back(
        Connection{&writer_, 0, history_.stamp(), history_.stamp()});
    for (Message& message : history_.messages) {
      message.attempts.push_back({&connection, history_.stamp()});
    }
    for (Message& message : history_.messages) {
      message.taken = message.completed = history_.stamp();
    }
  }

  // Returns the kinds of the findings.
  std::string verdict_on(std::initializer_list<std::size_t> numbers) {
    session_.arrivals.clear();
    for (const std::size_t number : numbers) {
      session_.arrivals.push_back(
          {&history_.messages.at(number - 1), "t", history_.stamp(), 1, &reading_});
    }
    Outcome outcome;
    judge(history_, outcome);
    std::string kinds;
    for (const auto& [kind, text] : outcome.findings) {
      kinds += kind;
    }
    return kinds;
  }

  Line writer_{0, "client", {"writer"}};
  Line reader_{0, "client", {"reader"}};
  Connection reading_{&reader_, 1, kBegin, kBegin};
  History history_{};
  Session& session_ = history_.sessions.emplace_back(Session{&reader_, {&reading_}});
};

TEST_F(Judge, allows_one_repeat_for_each_resend) {
  EXPECT_EQ(verdict_on({1, 2}), "");
  EXPECT_EQ(verdict_on({1, 1, 2}), "repeated");
  send_both();
  EXPECT_EQ(verdict_on({1, 1, 2}), "");
  EXPECT_EQ(verdict_on({1, 1, 1, 2}), "repeated");
}

TEST_F(Judge, excuses_a_swap_only_after_a_refusal_at_that_node) {
  send_both();
  EXPECT_EQ(verdict_on({2, 1, 2}), "swapped");
  history_.troubles.push_back({Trouble::kRefusal, {kBegin}, bit(1)});
  EXPECT_EQ(verdict_on({2, 1, 2}), "swapped");
  history_.troubles.back().places = bit(0);
  EXPECT_EQ(verdict_on({2, 1, 2}), "");
}

TEST_F(Judge, demands_a_count_for_each_dropped_copy) {
  reader_.with("queue");
  EXPECT_EQ(verdict_on({2}), "lost");
  history_.dropped["queue_full"] = 1;
  EXPECT_EQ(verdict_on({2}), "");
  EXPECT_EQ(verdict_on({}), "lost");
}

TEST_F(Judge, excuses_no_gap_in_a_session_that_has_ended) {
  session_.ended = history_.stamp();
  EXPECT_EQ(verdict_on({1}), "");
  EXPECT_EQ(verdict_on({2}), "lost");
}

TEST_F(Judge, demands_a_cause_for_a_refusal) {
  Message& second = history_.messages.back();
  second.refused = std::exchange(second.taken, second.completed = kNever);
  EXPECT_EQ(verdict_on({1}), "refused-without-cause");
  history_.troubles.push_back({Trouble::kFullDisk, {second.refused}});
  EXPECT_EQ(verdict_on({1}), "");
  EXPECT_EQ(verdict_on({1, 2}), "refused-and-delivered");
}

TEST_F(Judge, lets_no_read_go_back_behind_another) {
  Message& first = history_.messages.front();
  Message& second = history_.messages.back();
  first.retain = second.retain = true;
  second.completed = kNever;
  const Period early{history_.stamp(), history_.stamp()};
  const Period late{history_.stamp(), history_.stamp()};
  Register topic(history_, "t");
  EXPECT_EQ(topic.replacement_of(nullptr, late), &first);
  EXPECT_EQ(topic.replacement_of(&first, late), nullptr);
  topic.note_read(&second, early);
  EXPECT_EQ(topic.replacement_of(&first, late), &second);
}

}  // namespace
}  // namespace godwit::cluster_sim
