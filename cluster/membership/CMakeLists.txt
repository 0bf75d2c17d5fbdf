add_room(membership
  SOURCES codec.cc features.cc membership.cc plan.cc removal.cc report.cc state.cc wait.cc
          contacts/edges.cc contacts/founding.cc contacts/links.cc contacts/rise.cc
          spread/copies.cc spread/goals.cc spread/moves.cc spread/progress.cc spread/ring.cc spread/roster.cc
          voters/next_configuration.cc voters/votes.cc
  HEADERS codec.h features.h membership.h mutant.h plan.h removal.h report.h state.h wait.h
          contacts/edges.h contacts/founding.h contacts/links.h contacts/rise.h
          spread/copies.h spread/goals.h spread/moves.h spread/progress.h spread/ring.h spread/roster.h
          voters/next_configuration.h voters/votes.h
  MAY_USE base raft proto
  PACKAGES fmt::fmt)
