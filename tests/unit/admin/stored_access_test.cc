#include "broker/admin/agent/stored_access.h"

#include <gtest/gtest.h>

namespace godwit::admin {
namespace {

using std::chrono::seconds;

TEST(StoredAccess, a_ban_ends_at_its_own_time_however_late_it_is_learned) {
  const Instant now = Instant() + seconds(100);
  const std::string key = StoredAccess::key_of(kBanRecord, "client:a");
  const auto deadline = [&](std::optional<std::uint64_t> ends) {
    StoredAccess stored;
    stored.set(key, StoredAccess::value_of({"client:a", "", ends}), now, 50'000);
    return stored.find(key)->deadline;
  };
  EXPECT_EQ(deadline(60'000), now + seconds(10));
  EXPECT_EQ(deadline(40'000), now);
  EXPECT_GT(deadline(UINT64_MAX), now);
  EXPECT_EQ(deadline(std::nullopt), kNever);
}

TEST(StoredAccess, lists_one_kind_in_the_order_of_names_and_forgets_what_it_cannot_read) {
  StoredAccess stored;
  for (const char* name : {"b", "a/#", "ab", "c"}) {
    for (const std::string_view kind : {kBanRecord, kRuleRecord, kUserRecord}) {
      stored.set(StoredAccess::key_of(kind, name), StoredAccess::value_of({name, "x"}), {}, 0);
    }
  }
  stored.set(StoredAccess::key_of(kRuleRecord, "c"), "{", {}, 0);
  std::string names;
  for (const auto& entry : stored.all(kRuleRecord, "a/#")) {
    names += entry.record.name + ' ';
  }
  EXPECT_EQ(names, "ab b ");
}

TEST(StoredAccess, gives_a_user_back_as_it_was_stored) {
  using enum StoredAccess::Change;
  StoredAccess stored;
  for (const char* name : {"plain", "ä", "a\\", R"(a","text":"b)"}) {
    const std::string key = StoredAccess::key_of(kUserRecord, name);
    const std::string value = StoredAccess::value_of({name, name});
    EXPECT_EQ(stored.set(key, value, {}, 0), kSet);
    EXPECT_EQ(stored.set(key, value, {}, 0), kNone);
    EXPECT_EQ(StoredAccess::value_of(stored.find(key).value().record), value);
    EXPECT_EQ(stored.set(key, "", {}, 0), kRemoved);
  }
  EXPECT_EQ(stored.size(), 0U);
}

TEST(StoredAccess, forgets_a_ban_at_its_latest_end_and_leaves_earlier_copies_alone) {
  StoredAccess stored;
  const auto ban = [&](const char* name, std::uint64_t ends) {
    stored.set(StoredAccess::key_of(kBanRecord, name), StoredAccess::value_of({name, "", ends}), {},
               0);
  };
  ban("address:10.0.0.0/8", 1'000);
  ban("client:a", 1'000);
  ban("client:a", 3'000);
  const auto before = stored.bans();
  stored.remove_expired(Instant() + seconds(2));
  EXPECT_EQ(stored.count(kBanRecord), 1U);
  EXPECT_TRUE(stored.bans()->find({"a", "", ""}, Instant() + seconds(2)));
  EXPECT_FALSE(stored.bans()->find({"", "", "10.0.0.1"}, {}));
  EXPECT_TRUE(before->find({"", "", "10.0.0.1"}, {}));
}

}  // namespace
}  // namespace godwit::admin
