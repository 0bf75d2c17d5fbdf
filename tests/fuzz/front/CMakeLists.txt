add_fuzz_target(front LARGE
  SOURCES fuzz_front.cc
  MAY_USE base mqtt testkit fuzz_testkit)
