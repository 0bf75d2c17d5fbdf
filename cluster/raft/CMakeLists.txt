add_room(raft
  SOURCES probe.cc raft.cc raft_step.cc
          roles/candidate.cc roles/follower.cc roles/leader.cc roles/leader_replies.cc
          roles/leader_sending.cc roles/progress.cc roles/rounds.cc roles/voting.cc
          state/configuration_history.cc state/log.cc state/self.cc
          types/configuration.cc types/configuration_codec.cc types/message_check.cc
  HEADERS mutant.h probe.h raft.h setup.h
          roles/candidate.h roles/follower.h roles/leader.h roles/progress.h roles/quorum.h
          roles/rounds.h roles/transition.h roles/voting.h
          state/configuration_history.h state/log.h state/self.h
          types/configuration.h types/entry.h types/ids.h types/message.h types/message_check.h
          types/options.h types/ready.h types/recovered.h types/refusal.h
  MAY_USE base)
