// Tests the parts that the verdict on a killed broker relies on: the account of owed messages, the
// clients' half of a session, and the file that carries both from run to run.
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <string>
#include <vector>

#include "tests/bench/load/account.h"
#include "tests/bench/load/filler.h"
#include "tests/bench/load/journal.h"
#include "tests/bench/load/kept_clients.h"
#include "tests/bench/load/open_publishes.h"

namespace godwit::bench {
namespace {

// ---- Account

// Returns two publishers with three accepted messages each, and two subscribers to both.
Account account_with_debts() {
  Account account(2, 2, false);
  for (std::uint32_t publisher = 0; publisher < 2; ++publisher) {
    for (std::uint32_t sequence = 0; sequence < 3; ++sequence) {
      account.publish(publisher);
      account.accept(publisher, sequence);
    }
  }
  return account;
}

Account::Delivery delivery(std::uint32_t sequence, bool flagged = false) {
  Account::Delivery each;
  each.sequence = sequence;
  each.flagged = flagged;
  return each;
}

TEST(Account, is_owed_what_was_taken_over_and_has_not_come) {
  Account account = account_with_debts();
  EXPECT_EQ(account.owed(0), 6U);
  EXPECT_EQ(account.deliver(delivery(0)), Judgement::kFirst);
  EXPECT_EQ(account.deliver(delivery(2)), Judgement::kFirst);
  EXPECT_EQ(account.owed(0), 4U);
  EXPECT_EQ(account.owed(1), 6U);
  EXPECT_EQ(account.deliver(delivery(1)), Judgement::kReordered);
  EXPECT_EQ(account.owed(0), 3U);
}

TEST(Account, is_not_owed_what_nobody_took_over) {
  Account account(1, 1, true);
  account.publish(0);
  account.publish(0);
  EXPECT_EQ(account.owed(0), 0U);
  // The message may arrive anyway, even before its acknowledgement.
  EXPECT_EQ(account.deliver(delivery(0)), Judgement::kFirst);
  account.accept(0, 0);
  EXPECT_EQ(account.owed(0), 0U);
}

TEST(Account, accepts_a_repeat_only_with_a_cause) {
  Account account = account_with_debts();
  account.deliver(delivery(0));
  account.deliver(delivery(1));
  EXPECT_EQ(account.deliver(delivery(1, true)), Judgement::kDuplicate) << "no connection broke";
  account.connect(0);
  EXPECT_EQ(account.deliver(delivery(1, true)), Judgement::kRepeat);
  EXPECT_EQ(account.deliver(delivery(1, false)), Judgement::kDuplicate) << "DUP is missing";
  account.settle(0);
  account.connect(0);
  EXPECT_EQ(account.deliver(delivery(1, true)), Judgement::kDuplicate) << "it was settled";
}

TEST(Account, lets_a_publisher_cause_duplicates_at_qos_1_but_not_at_qos_2) {
  Account account = account_with_debts();
  account.deliver(delivery(0));
  account.repeat(0, 0);
  EXPECT_EQ(account.deliver(delivery(0)), Judgement::kRepeat);
  Account::Delivery once = delivery(0, true);
  once.exactly_once = true;
  account.connect(0);
  EXPECT_EQ(account.deliver(once), Judgement::kDuplicate);
}

TEST(Account, calls_misrouted_what_was_not_said_or_not_asked_for) {
  Account account(2, 2, true);
  account.publish(0);
  account.publish(1);
  EXPECT_EQ(account.deliver(delivery(1)), Judgement::kMisrouted);
  Account::Delivery others = delivery(0);
  others.publisher = 1;
  EXPECT_EQ(account.deliver(others), Judgement::kMisrouted);
  EXPECT_EQ(account.deliver(delivery(0)), Judgement::kFirst);
}

// ---- OpenPublishes

TEST(OpenPublishes, are_found_by_id_and_kept_in_order) {
  OpenPublishes open;
  for (std::uint32_t sequence = 0; sequence < 3; ++sequence) {
    open.begin(sequence, 1);
  }
  open.end(*open.find(2));
  EXPECT_EQ(open.find(2), nullptr);
  EXPECT_EQ(open.find(4), nullptr);
  EXPECT_EQ(open.find(0), nullptr);
  EXPECT_EQ(open.size(), 3U) << "the oldest one is still open";
  open.end(*open.find(1));
  ASSERT_EQ(open.size(), 1U);
  EXPECT_EQ(open.in_order().front().sequence, 2U);
}

TEST(OpenPublishes, go_on_with_id_1_after_the_last_one) {
  OpenPublishes open;
  for (std::uint32_t sequence = 0; sequence < 65534; ++sequence) {
    open.begin(sequence, 1);
    open.end(*open.find(open.in_order().front().packet_id));
  }
  open.begin(70000, 1);
  open.begin(70001, 1);
  ASSERT_NE(open.find(65535), nullptr);
  ASSERT_NE(open.find(1), nullptr);
  EXPECT_EQ(open.find(65535)->sequence, 70000U);
  EXPECT_EQ(open.find(1)->sequence, 70001U);
}

// ---- KeptClients

Record event(Event what, std::uint32_t sequence = 0, std::uint16_t packet_id = 0) {
  Record record;
  record.event = what;
  record.sequence = sequence;
  record.packet_id = packet_id;
  return record;
}

Record came(std::uint32_t sequence, std::uint16_t packet_id, std::uint8_t qos, bool duplicate) {
  Record record = event(Event::kDelivered, sequence, packet_id);
  record.qos = qos;
  record.duplicate = duplicate;
  return record;
}

Record up(Event what, bool present) {
  Record record = event(what);
  record.present = present;
  return record;
}

class KeptClientsTest : public testing::Test {
 protected:
  KeptClientsTest() {
    Options options;
    options.kept = Kept::kAll;
    clients_.emplace_back(options);
    tell({up(Event::kSubscriberUp, false), event(Event::kSubscribed),
          up(Event::kPublisherUp, false)});
  }

  void tell(const std::vector<Record>& records) {
    for (const Record& record : records) {
      clients_[0].apply(record, 0);
    }
  }
  KeptClients& clients() { return clients_[0]; }
  const Findings& found() { return clients_[0].findings(); }

 private:
  std::vector<KeptClients> clients_;
};

TEST_F(KeptClientsTest, are_owed_a_qos_2_message_from_its_pubrec_on) {
  tell({event(Event::kPublished, 0, 1), event(Event::kPublished, 1, 2)});
  tell({event(Event::kReceived, 0, 1)});
  EXPECT_EQ(clients().account().owed(0), 1U);
  tell({event(Event::kAnswered, 0, 1)});
  EXPECT_EQ(clients().account().owed(0), 1U);
  EXPECT_EQ(found().accepted, 1U);
  EXPECT_EQ(found().answered, 1U);
  EXPECT_EQ(clients().open(0).size(), 1U);
}

TEST_F(KeptClientsTest, count_an_answer_that_nobody_waits_for) {
  tell({event(Event::kAnswered, 0, 1)});
  EXPECT_EQ(found().unknown_answers, 1U);
}

TEST_F(KeptClientsTest, take_a_qos_2_message_once_until_its_id_is_released) {
  tell({event(Event::kPublished, 0, 1), event(Event::kPublished, 1, 2)});
  tell({came(0, 9, 2, false), up(Event::kSubscriberUp, true), came(0, 9, 2, true)});
  EXPECT_EQ(found().delivered, 1U);
  EXPECT_EQ(found().repeats, 1U);
  EXPECT_TRUE(clients().await_releases(1));
  tell({came(1, 9, 2, false)});
  EXPECT_EQ(found().reused_ids, 1U) << "the client must take it for the same message";
  EXPECT_EQ(found().delivered, 1U);
  tell({event(Event::kReleased, 0, 9)});
  EXPECT_FALSE(clients().await_releases(1));
  tell({came(0, 9, 2, true)});
  EXPECT_EQ(found().duplicates, 1U) << "it was released";
}

TEST_F(KeptClientsTest, notice_that_the_broker_forgot_their_sessions) {
  tell({event(Event::kPublished, 0, 1)});
  tell({up(Event::kSubscriberUp, true), up(Event::kPublisherUp, true)});
  EXPECT_EQ(found().sessions_lost, 0U);
  EXPECT_EQ(clients().open(0).size(), 1U) << "to be repeated";
  tell({up(Event::kSubscriberUp, false), up(Event::kPublisherUp, false)});
  EXPECT_EQ(found().sessions_lost, 2U);
  EXPECT_FALSE(clients().is_subscribed(0)) << "it has to subscribe again";
  EXPECT_EQ(clients().open(0).size(), 0U);
}

TEST_F(KeptClientsTest, say_what_a_run_added) {
  tell({event(Event::kPublished, 0, 1)});
  const Findings before = found();
  tell({event(Event::kPublished, 1, 2), event(Event::kAnswered, 0, 1)});
  EXPECT_EQ(found().since(before).published, 1U);
  EXPECT_EQ(found().since(before).answered, 1U);
}

// ---- Journal

class JournalTest : public testing::Test {
 protected:
  void TearDown() override { std::remove(path_.c_str()); }

  const std::string path_ = testing::TempDir() + "journal-" + std::to_string(::getpid());
};

TEST_F(JournalTest, is_read_by_the_next_run_without_what_a_crash_cut_off) {
  {
    Journal journal(path_);
    ASSERT_EQ(journal.problem(), "");
    EXPECT_TRUE(journal.read().empty());
    journal.add(event(Event::kPublished, 5, 6));
    journal.add(event(Event::kAnswered, 5, 6));
    journal.write();
    EXPECT_EQ(journal.read().size(), 2U) << "before the process ends";
  }
  ASSERT_EQ(::truncate(path_.c_str(), sizeof(Record) + 3), 0);
  {
    Journal journal(path_);
    journal.add(event(Event::kRefused, 7, 8));
  }
  const std::vector<Record> records = Journal(path_).read();
  ASSERT_EQ(records.size(), 2U);
  EXPECT_EQ(records[0].event, Event::kPublished);
  EXPECT_EQ(records[0].packet_id, 6);
  EXPECT_EQ(records[1].event, Event::kRefused);
  EXPECT_EQ(records[1].sequence, 7U);
}

TEST_F(JournalTest, says_why_it_cannot_be_used) {
  EXPECT_NE(Journal("/nowhere/journal").problem(), "");
}

// ---- Filler

TEST(Filler, belongs_to_one_message_only) {
  for (const std::size_t size : {0U, 1U, 8U, 48U, 51U}) {
    std::vector<std::uint8_t> bytes(size);
    Filler(3, 4).write(bytes);
    EXPECT_TRUE(Filler(3, 4).matches(bytes));
    if (size > 0) {
      EXPECT_FALSE(Filler(3, 5).matches(bytes));
      EXPECT_FALSE(Filler(4, 4).matches(bytes));
      bytes.back() ^= 1;
      EXPECT_FALSE(Filler(3, 4).matches(bytes));
    }
  }
}

}  // namespace
}  // namespace godwit::bench
