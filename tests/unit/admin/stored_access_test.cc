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
  for (const auto& [key, entry] : stored.all(kRuleRecord, "a/#")) {
    names += entry.record.name + ' ';
  }
  EXPECT_EQ(names, "ab b ");
}

}  // namespace
}  // namespace godwit::admin
