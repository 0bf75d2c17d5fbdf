add_fuzz_target(front
  SOURCES fuzz_front.cc
  MAY_USE base mqtt testkit fuzz_testkit)
