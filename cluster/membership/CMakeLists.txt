add_room(membership
  SOURCES codec.cc founding.cc membership.cc next_configuration.cc plan.cc state.cc wait.cc
  HEADERS codec.h founding.h membership.h mutant.h next_configuration.h plan.h report.h state.h
          wait.h
  MAY_USE base raft proto
  PACKAGES fmt::fmt)
