#include "broker/routing/retained/retained_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/routing/retained/topic_order.h"
#include "tests/unit/routing/small_topics.h"
#include "tests/unit/routing/values.h"

namespace godwit::routing {
namespace {

using ::testing::ElementsAre;
using testing::filter;
using ::testing::IsEmpty;
using testing::name;

constexpr RetainedLimits kNoLimits;

Instant at_seconds(int seconds) { return Instant{} + std::chrono::seconds(seconds); }

mqtt::MessageRef message(std::string_view topic, std::string_view payload = "x",
                         std::optional<std::uint32_t> expiry_seconds = {}, int received = 0) {
  mqtt::Publish publish;
  publish.topic = name(topic);
  publish.payload = as_bytes(payload);
  publish.retain = true;
  publish.message_expiry_interval = expiry_seconds;
  return mqtt::MessageRef::make(publish, at_seconds(received));
}

// Returns all matching topics, read in slices.
std::vector<std::string> read_all(RetainedStore& store, std::string_view text,
                                  std::size_t slice = 1000, Instant now = {}) {
  std::vector<std::string> topics;
  std::string after;
  bool more = true;
  while (more) {
    std::vector<mqtt::MessageRef> out;
    more = store.read(kTenant, filter(text), now, slice, after, out);
    EXPECT_LE(out.size(), slice);
    for (const mqtt::MessageRef& ref : out) {
      topics.emplace_back(ref->topic().text());
    }
  }
  return topics;
}

// MQTT-3.3.1-5
TEST(RetainedStore, a_message_replaces_the_one_of_its_topic) {
  RetainedStore store(kNoLimits);
  EXPECT_EQ(store.set(kTenant, message("a", "first")), RetainOutcome::kStored);
  EXPECT_EQ(store.set(kTenant, message("a", "second")), RetainOutcome::kReplaced);
  EXPECT_EQ(store.size(), 1U);
  std::vector<mqtt::MessageRef> out;
  std::string after;
  store.read(kTenant, filter("a"), {}, 10, after, out);
  ASSERT_EQ(out.size(), 1U);
  EXPECT_EQ(as_text(out[0]->payload()), "second");
}

// MQTT-3.3.1-6, MQTT-3.3.1-7
TEST(RetainedStore, an_empty_payload_removes_and_is_never_kept) {
  RetainedStore store(kNoLimits);
  EXPECT_EQ(store.set(kTenant, message("a", "")), RetainOutcome::kNothing);
  store.set(kTenant, message("a"));
  store.set(kTenant, message("b"));
  EXPECT_EQ(store.set(kTenant, message("a", "")), RetainOutcome::kRemoved);
  EXPECT_THAT(read_all(store, "#"), ElementsAre("b"));
  EXPECT_EQ(store.size(), 1U);
}

// E-076
TEST(RetainedStore, an_interval_of_0_is_over_at_once_and_counts_as_empty) {
  RetainedStore store(kNoLimits);
  EXPECT_EQ(store.set(kTenant, message("a", "x", 0)), RetainOutcome::kNothing);
  store.set(kTenant, message("a"));
  EXPECT_EQ(store.set(kTenant, message("a", "x", 0)), RetainOutcome::kRemoved);
  EXPECT_EQ(store.size(), 0U);
}

TEST(RetainedStore, a_subtree_is_one_range_in_its_order) {
  RetainedStore store(kNoLimits);
  for (const char* topic : {"ab", "a!", "a/b", "a", "b", "a//", "a/", "a/b/c", "a/b!", "a/c"}) {
    store.set(kTenant, message(topic));
  }
  EXPECT_THAT(read_all(store, "#"),
              ElementsAre("a", "a/", "a//", "a/b", "a/b/c", "a/b!", "a/c", "a!", "ab", "b"));
  EXPECT_THAT(read_all(store, "a/#"), ElementsAre("a", "a/", "a//", "a/b", "a/b/c", "a/b!", "a/c"));
}

TEST(RetainedStore, a_slice_goes_on_where_the_last_one_ended_although_topics_change) {
  RetainedStore store(kNoLimits);
  for (const char* topic : {"a/1", "a/2", "a/3", "a/4"}) {
    store.set(kTenant, message(topic));
  }
  std::vector<mqtt::MessageRef> out;
  std::string after;
  EXPECT_TRUE(store.read(kTenant, filter("a/+"), {}, 2, after, out));
  EXPECT_EQ(after, "a/2");
  store.set(kTenant, message("a/2", ""));
  store.set(kTenant, message("a/3", ""));
  store.set(kTenant, message("a/22"));
  store.set(kTenant, message("a/11"));
  EXPECT_FALSE(store.read(kTenant, filter("a/+"), {}, 10, after, out));
  ASSERT_EQ(out.size(), 4U);
  EXPECT_EQ(out[2]->topic().text(), "a/22");
  EXPECT_EQ(out[3]->topic().text(), "a/4");
}

TEST(RetainedStore, what_a_reader_holds_outlives_its_replacement) {
  RetainedStore store(kNoLimits);
  store.set(kTenant, message("a", "old"));
  std::vector<mqtt::MessageRef> out;
  std::string after;
  store.read(kTenant, filter("a"), {}, 1, after, out);
  store.set(kTenant, message("a", "new"));
  EXPECT_EQ(as_text(out[0]->payload()), "old");
}

TEST(RetainedStore, tenants_do_not_see_each_other) {
  RetainedStore store(kNoLimits);
  store.set(TenantId{1}, message("a"));
  EXPECT_THAT(read_all(store, "#"), IsEmpty());
  EXPECT_EQ(store.set(TenantId{2}, message("a", "")), RetainOutcome::kNothing);
  EXPECT_EQ(store.size(), 1U);
}

// E-039
TEST(RetainedStore, an_expired_message_is_removed_by_the_read_that_meets_it) {
  RetainedStore store(kNoLimits);
  store.set(kTenant, message("a", "x", 10, 5));
  store.set(kTenant, message("b"));
  EXPECT_THAT(read_all(store, "#", 10, at_seconds(14)), ElementsAre("a", "b"));
  EXPECT_THAT(read_all(store, "#", 10, at_seconds(15)), ElementsAre("b"));
  EXPECT_EQ(store.size(), 1U);
  EXPECT_EQ(store.bytes(), message("b")->size_bytes());
}

TEST(RetainedStore, expired_messages_that_nobody_reads_are_swept_in_slices) {
  RetainedStore store(kNoLimits);
  for (int i = 0; i < 100; ++i) {
    const TenantId tenant{i < 50 ? 0U : 7U};
    store.set(tenant, message("t/" + std::to_string(i), "x", i % 2 == 0 ? 10 : 1000));
  }
  EXPECT_EQ(store.remove_expired(at_seconds(9), 1000), 0U);
  std::size_t removed = 0;
  for (int call = 0; call < 8; ++call) {
    const std::size_t now_removed = store.remove_expired(at_seconds(10), 15);
    EXPECT_LE(now_removed, 15U);
    removed += now_removed;
  }
  EXPECT_EQ(removed, 50U);
  EXPECT_EQ(store.size(), 50U);
  // The sweep wraps around and runs to the end.
  EXPECT_EQ(
      store.remove_expired(at_seconds(2000), 1000) + store.remove_expired(at_seconds(2000), 1000),
      50U);
  EXPECT_EQ(store.bytes(), 0U);
}

// The publisher may already have been told that the message is stored.
TEST(RetainedStore, keeps_what_is_beyond_its_limits) {
  RetainedStore store({.messages_max = 1, .bytes_max = 300});
  EXPECT_EQ(store.left().messages_max, 1U);
  EXPECT_EQ(store.left().bytes_max, 300U);
  const std::string payload(200, 'x');
  EXPECT_EQ(store.set(kTenant, message("a", payload)), RetainOutcome::kStored);
  EXPECT_EQ(store.set(kTenant, message("b", payload)), RetainOutcome::kStored);
  EXPECT_EQ(store.size(), 2U);
  EXPECT_EQ(store.bytes_of(kTenant, mqtt::TopicName::from_checked("b")),
            message("b", payload)->size_bytes());
  EXPECT_EQ(store.bytes_of(kTenant, mqtt::TopicName::from_checked("c")), 0U);
  EXPECT_EQ(store.bytes_of(TenantId{1}, mqtt::TopicName::from_checked("b")), 0U);
  EXPECT_EQ(store.left().messages_max, 0U);
  EXPECT_EQ(store.left().bytes_max, 0U);
}

TEST(RetainedStore, says_what_is_beyond_its_limits) {
  const std::size_t small = message("a", "x")->size_bytes();
  RetainedStore store({.messages_max = 2, .bytes_max = 2 * small + 5});
  const auto is_full_for = [&](std::string_view topic, std::size_t more) {
    return store.is_full_for(kTenant, mqtt::TopicName::from_checked(topic), small + more);
  };
  EXPECT_FALSE(is_full_for("a", small + 5));
  EXPECT_TRUE(is_full_for("a", small + 6));
  store.set(kTenant, message("a", "x"));
  store.set(kTenant, message("b", "x"));
  EXPECT_TRUE(is_full_for("c", 0));
  EXPECT_FALSE(is_full_for("a", 5));
  EXPECT_TRUE(is_full_for("a", 6));
}

// A slice has a bound even if nothing matches.
TEST(RetainedStore, a_slice_looks_at_64_entries_for_each_it_may_return) {
  RetainedStore store(kNoLimits);
  for (int i = 0; i < 1000; ++i) {
    store.set(kTenant, message("a/" + std::to_string(i) + "/x"));
  }
  std::vector<mqtt::MessageRef> out;
  std::string after;
  int calls = 1;
  while (store.read(kTenant, filter("a/+/y"), {}, 1, after, out)) {
    ++calls;
  }
  EXPECT_THAT(out, IsEmpty());
  EXPECT_GE(calls, 1000 / 64);
  EXPECT_LE(calls, 1000 / 64 + 1);
}

TEST(RetainedStore, a_filter_reads_only_the_ranges_that_can_match) {
  RetainedStore store(kNoLimits);
  for (int i = 0; i < 10'000; ++i) {
    store.set(kTenant, message("a/" + std::to_string(i % 10) + "/deep/" + std::to_string(i)));
    store.set(kTenant, message("$SYS/" + std::to_string(i)));
  }
  store.set(kTenant, message("a/7/state"));
  store.set(kTenant, message("b/state"));
  // Each read fits into one slice of 64 entries, although the store has 20,000.
  for (const char* text : {"b/#", "a/+/state", "+/+/state", "b/+", "+", "a/7/state", "c", "/#"}) {
    std::vector<mqtt::MessageRef> out;
    std::string after;
    EXPECT_FALSE(store.read(kTenant, filter(text), {}, 2, after, out)) << text;
    EXPECT_LE(out.size(), 1U) << text;
  }
}

// Each level maps to whether it has a message, and whether it has children.
using LevelMap = std::map<std::string, std::pair<bool, bool>>;

LevelMap all_levels(RetainedStore& store, LevelsRead read, Instant now) {
  LevelMap all;
  for (bool has_more = true; has_more;) {
    const auto levels = store.read_levels(kTenant, read, now);
    has_more = !levels || levels->has_more;
    for (const RetainedLevel& one : levels.value_or(RetainedLevels()).all) {
      EXPECT_TRUE(all.try_emplace(one.name, one.has_message, one.has_children).second);
      read.after = one.name;
    }
  }
  return all;
}

TEST(RetainedStore, lists_the_levels_below_any_topic) {
  RetainedStore store(kNoLimits);
  std::map<std::optional<std::string>, LevelMap> wanted;
  int count = 0;
  for (const std::string& topic : testing::joins({"a", "a!", "", "$x", "\u00e4"}, 3)) {
    const bool expires = ++count % 3 != 0;
    store.set(kTenant, message(topic, "x", expires ? std::optional(1U) : std::nullopt));
    std::optional<std::string> below;
    for (std::size_t at = 0; !expires && at <= topic.size(); at = below->size() + 1) {
      const std::size_t end = std::min(topic.find('/', at), topic.size());
      auto& [has_message, has_children] = wanted[below][topic.substr(at, end - at)];
      (end == topic.size() ? has_message : has_children) = true;
      below = topic.substr(0, end);
    }
  }
  wanted["nowhere"];
  for (const auto& [below, levels] : wanted) {
    for (const std::size_t count_max : {1U, 100U}) {
      EXPECT_EQ(all_levels(store, {below, {}, count_max}, at_seconds(5)), levels)
          << below.value_or("the top");
    }
  }
}

TEST(RetainedStore, bounds_the_expired_messages_that_one_read_of_levels_removes) {
  RetainedStore store(kNoLimits);
  for (int number = 0; number < 10'000; ++number) {
    store.set(kTenant, message("a/" + std::to_string(number), "x", 1));
  }
  store.set(kTenant, message("b"));
  EXPECT_FALSE(store.read_levels(kTenant, {}, at_seconds(5)));
  EXPECT_EQ(all_levels(store, {}, at_seconds(5)), (LevelMap{{"b", {true, false}}}));
}

TEST(RetainedCache, keeps_what_is_not_on_disk_and_counts_stubs_for_the_limits) {
  const std::string large(100, 'x');
  RetainedStore store({.cache_bytes = 250});
  for (const char* topic : {"a", "b", "c", "d"}) {
    store.set(kTenant, message(topic, large, 60), true);
  }
  store.set(kTenant, message("small"), true);
  store.set(kTenant, message("unwritten", large));
  const std::size_t bytes = store.bytes();
  store.trim();
  EXPECT_EQ(store.bytes(), bytes);
  EXPECT_EQ(store.memory_bytes(), bytes - 200);
  EXPECT_EQ(store.find(kTenant, name("a")).print, PayloadPrint::of(as_bytes(large)));
  EXPECT_EQ(store.find(kTenant, name("unwritten")).print.size, 0);
  EXPECT_THAT(read_all(store, "#", 10, at_seconds(60)), ElementsAre("small", "unwritten"));
  EXPECT_EQ(store.memory_bytes(), store.bytes());
}

TEST(RetainedCache, keeps_small_payloads_in_its_half_while_large_ones_pass) {
  RetainedStore store({.cache_bytes = 10'000});
  const auto fill = [&](const std::string& prefix, std::size_t size) {
    std::size_t kept = 0;
    for (int number = 0; number < 50; ++number) {
      store.set(kTenant, message(prefix + std::to_string(number), std::string(size, 'x')), true);
      store.trim();
    }
    for (int number = 0; number < 50; ++number) {
      kept += store.find(kTenant, name("s" + std::to_string(number))).message->payload().size();
    }
    return kept;
  };
  EXPECT_EQ(fill("s", 100), 5'000);
  EXPECT_EQ(fill("l", 1'000), 5'000);
  EXPECT_FALSE(store.has_cache_for(100));
}

TEST(RetainedCache, lets_a_payload_go_only_while_the_shard_has_that_one) {
  const std::string on(40, '1');
  const std::string off(40, '0');
  RetainedStore store({.cache_bytes = 0});
  const auto is_stub_after = [&](std::initializer_list<std::string> stored) {
    for (const std::string& one : stored) {
      store.confirm(kTenant, name("a"), PayloadPrint::of(as_bytes(one)));
    }
    store.trim();
    return store.find(kTenant, name("a")).message->payload().empty();
  };
  store.set(kTenant, message("a", on));
  EXPECT_FALSE(is_stub_after({off}));
  EXPECT_FALSE(is_stub_after({on, off}));
  EXPECT_TRUE(is_stub_after({on}));
}

}  // namespace
}  // namespace godwit::routing
