#include "broker/shard_server/client/namesakes.h"

#include <gtest/gtest.h>

namespace godwit::shard_server {
namespace {

TEST(Namesakes, a_name_is_another_users_if_it_comes_back_with_another_hash) {
  Namesakes names;
  names.left({{"same", "1"}, {"other", "1"}, {"renewed", "$7$101$c2FsdA==$aGFzaA=="}},
             {records::Epoch(5), records::Epoch(7)});
  names.came({{"same", "1"}, {"other", "2"}, {"renewed", "2"}, {"new", "2"}});
  EXPECT_EQ(names.until("other", ShardId(1)), records::Epoch(7));
  for (const char* name : {"same", "renewed", "new"}) {
    EXPECT_EQ(names.until(name, ShardId(1)), records::Epoch()) << name;
  }
}

TEST(Namesakes, the_first_user_stays_a_stranger_when_the_second_leaves_and_returns) {
  Namesakes names;
  names.left({{"bob", "1"}}, {records::Epoch(5)});
  names.came({{"bob", "2"}});
  names.left({{"bob", "2"}}, {records::Epoch(9)});
  names.came({{"bob", "2"}});
  EXPECT_EQ(names.until("bob", ShardId(0)), records::Epoch(5));
}

}  // namespace
}  // namespace godwit::shard_server
