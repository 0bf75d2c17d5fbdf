add_room(membership
  SOURCES codec.cc founding.cc links.cc membership.cc next_configuration.cc plan.cc removal.cc
          report.cc state.cc votes.cc wait.cc
  HEADERS codec.h founding.h links.h membership.h mutant.h next_configuration.h plan.h removal.h
          report.h state.h votes.h wait.h
  MAY_USE base raft proto
  PACKAGES fmt::fmt)
