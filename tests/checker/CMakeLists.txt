# Clients that attack a cluster, and the judge of what they saw. They use no room: a mistake shared
# with the broker would not be seen.

add_library(checker STATIC)
target_sources(
  checker
  PRIVATE
    clients/client.cc
    clients/client_receive.cc
    clients/client_unrest.cc
    clients/crowd.cc
    clients/outgoing.cc
    clients/plan.cc
    clients/thief.cc
    history.cc
    judge/agreement_rule.cc
    judge/answer_rule.cc
    judge/delivery_rule.cc
    judge/facts.cc
    judge/group_rule.cc
    judge/healing_rule.cc
    judge/judge.cc
    judge/loss_rule.cc
    judge/majority_rule.cc
    judge/order_rule.cc
    judge/reach_rule.cc
    judge/retained_rule.cc
    judge/session_rule.cc
    judge/tally.cc
    judge/verdict.cc
    judge/will_rule.cc
    message.cc
    options.cc
    recovery.cc
    show.cc
)
compile_in_batches(checker)
use_precompiled_headers(checker)
target_link_libraries(checker PUBLIC bench_load)

add_executable(godwit_checker main.cc)
target_link_libraries(godwit_checker PRIVATE checker)

add_test_suite(
  checker_test
  SOURCES
    away_test.cc
    chronicle.cc
    healing_test.cc
    judge_test.cc
    message_test.cc
    reach_test.cc
    retained_test.cc
  MAY_USE checker
)
