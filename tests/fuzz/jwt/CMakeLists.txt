add_fuzz_target(jwt SOURCES fuzz_jwt.cc MAY_USE base access login jwt)
