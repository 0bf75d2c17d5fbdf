add_room(host
  SOURCES arrivals.cc command_size.cc correspondence.cc envoy.cc gossip.cc host.cc host_effects.cc host_gossip.cc host_leaders.cc host_leases.cc
    host_letters.cc host_peers.cc host_retained.cc lane.cc leases.cc letter_pieces.cc node_routes.cc probe.cc queue_guard.cc reads.cc seat.cc seat_clients.cc seat_leader.cc shard_turn.cc
  HEADERS arrivals.h command_size.h correspondence.h delay.h driver_options.h envoy.h gossip.h guests.h host.h lane.h leases.h letter_pieces.h node_routes.h mutant.h peers.h probe.h queue_guard.h reads.h registered.h request.h seat.h shard_clock.h shard_turn.h speakers.h terms.h turned_away.h
  MAY_USE base mqtt access session routing records storage shard raft replica
  PACKAGES fmt::fmt)
