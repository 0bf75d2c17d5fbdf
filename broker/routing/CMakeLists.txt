add_room(routing
  SOURCES group_spread.cc process_routes.cc route_table.cc shared_group.cc topic_index.cc
          fingerprints/fingerprint_table.cc fingerprints/level_fingerprints.cc
          retained/retained_store.cc retained/retained_walk.cc
          tree/entry_set.cc tree/filter_tree.cc tree/level_table.cc
  HEADERS group_spread.h linear_hash.h mix_hash.h process_routes.h route_table.h shared_group.h
          slab.h subscription_bits.h topic_index.h
          fingerprints/fingerprint_table.h fingerprints/level_fingerprints.h
          retained/retained_store.h retained/retained_walk.h retained/topic_order.h
          tree/entry_set.h tree/filter_tree.h tree/level_table.h tree/match_memo.h
  MAY_USE base mqtt
)
