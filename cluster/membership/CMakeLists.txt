add_room(membership
  SOURCES codec.cc membership.cc next_configuration.cc plan.cc removal.cc report.cc state.cc
          votes.cc wait.cc
          contacts/edges.cc contacts/founding.cc contacts/links.cc
          spread/goals.cc spread/moves.cc spread/progress.cc spread/ring.cc spread/roster.cc
  HEADERS codec.h membership.h mutant.h next_configuration.h plan.h removal.h report.h state.h
          votes.h wait.h
          contacts/edges.h contacts/founding.h contacts/links.h
          spread/goals.h spread/moves.h spread/progress.h spread/ring.h spread/roster.h
  MAY_USE base raft proto
  PACKAGES fmt::fmt)
