#include "broker/connector/kinds/postgresql/plain_insert.h"

#include <gtest/gtest.h>

namespace godwit::postgresql {
namespace {

TEST(PlainInsert, RenumbersParametersButNotQuotedTexts) {
  const auto insert = as_plain_insert(
      R"(INSERT into s."a $1"(b) Values ($2, 'it''s $1)', lower($1)) on conflict (b) do nothing;)");
  ASSERT_TRUE(insert);
  EXPECT_EQ(insert->table, R"(s."a $1")");
  EXPECT_EQ(insert->repeated(2, 2),
            R"(INSERT into s."a $1"(b) Values ($2, 'it''s $1)', lower($1)),)"
            R"( ($4, 'it''s $1)', lower($3)) on conflict (b) do nothing;)");
}

TEST(PlainInsert, AcceptsCastsAndOperators) {
  EXPECT_TRUE(as_plain_insert("insert into t values (default, ($1::jsonb->>'a')::real * 1.5)\n"));
}

TEST(PlainInsert, LeavesAloneWhatCouldChangeItsMeaning) {
  for (const char* rest :
       {"select $1", "values ($1), ($2)", "values ($1) limit 1", "values ($1) returning a",
        "values ($1) on conflict (a) do update set b = 1", "values ((select max(a) from t), $1)",
        "values ((table u), $1)", "values (latest($1))", "values (\"latest\"($1))",
        "values (own.lower($1))", "values (own1.lower($1))", "values (($1::t).latest)",
        "values ($$ $1 $$, $1)", "values (e'\\'', $1, e'\\'')", "values (/* ' */ $1 /* ' */)",
        "values ($1", "values ('", ""}) {
    EXPECT_FALSE(as_plain_insert(std::string("insert into t ") + rest)) << rest;
  }
}

}  // namespace
}  // namespace godwit::postgresql
