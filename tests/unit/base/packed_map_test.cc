#include "base/containers/packed_map.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <thread>
#include <vector>

namespace godwit {
namespace {

struct PackedAndPlain {
  PackedMap packed;
  std::map<std::string, std::string> plain;

  void set(const std::string& key, const std::string& value) {
    EXPECT_EQ(packed.set(key, value), !plain.contains(key) || plain[key] != value);
    plain[key] = value;
  }
  void erase(const std::string& key) { EXPECT_EQ(packed.erase(key), plain.erase(key) == 1); }
  void compare(const std::string& first) const {
    using Entries = std::vector<std::pair<std::string, std::string>>;
    ASSERT_EQ(packed.size(), plain.size());
    EXPECT_EQ(packed.find(first).has_value(), plain.contains(first));
    Entries scanned;
    packed.scan(first, [&](std::string_view key, std::string_view value) {
      scanned.emplace_back(key, value);
      return true;
    });
    EXPECT_TRUE(scanned == Entries(plain.lower_bound(first), plain.end()));
    std::size_t position = 0;
    for (const auto& [key, value] : plain) {
      ASSERT_TRUE(packed.find(key) == value && packed.value_at(position++) == value);
    }
  }
};

TEST(PackedMap, and_its_earlier_copies_agree_with_a_plain_map_while_it_grows_and_shrinks) {
  std::seed_seq seed{1};
  std::mt19937 random(seed);
  const auto text = [&] {
    std::string letters(random() % 10, '\0');
    for (char& letter : letters) {
      letter = static_cast<char>(random() % 4 * 0x55);
    }
    return letters.append(random() % 100 == 0 ? random() % 20'000 : 0, 'x');
  };
  PackedAndPlain both;
  std::vector<PackedAndPlain> copies;
  for (int round = 0; round < 8; ++round) {
    for (int step = 0; step < 2'000; ++step) {
      both.set(text(), step % 50 == 0 ? text() : "same" + text());
      both.erase(text());
    }
    const auto& kept = copies.emplace_back(both).plain;
    auto one = kept.lower_bound(text());
    for (int step = 0; step < 500 && one != kept.end(); ++step, ++one) {
      both.erase(one->first);
    }
  }
  for (const auto& [key, value] : copies.back().plain) {
    both.erase(key);
  }
  EXPECT_TRUE(both.packed.empty());
  for (const PackedAndPlain& copy : copies) {
    copy.compare(text());
  }
}

TEST(PackedMap, may_be_changed_while_another_thread_reads_a_copy) {
  PackedAndPlain both;
  for (const char* value : {"a", "b", "c"}) {
    const std::jthread reader([both] { both.compare(""); });
    for (int key = 0; key < 3'000; ++key) {
      both.set(std::to_string(key), value);
    }
  }
}

}  // namespace
}  // namespace godwit
