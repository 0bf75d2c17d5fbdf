add_room_test(front LABELS pure
  SOURCES abandoned_test.cc access_test.cc admission_test.cc auth_test.cc backpressure_test.cc
          bad_input_test.cc cluster_bounds_test.cc cluster_clean_test.cc cluster_groups_test.cc
          cluster_lease_test.cc cluster_load_test.cc cluster_loss_test.cc cluster_move_test.cc
          cluster_costs_test.cc cluster_payloads_test.cc cluster_retained_limit_test.cc
          cluster_retained_test.cc cluster_rights_test.cc cluster_start_test.cc cluster_test.cc
          connect_refused_test.cc connect_test.cc denied_queue_test.cc durable_test.cc
          client_events_test.cc grant_test.cc login_end_test.cc queue_rules_test.cc stages_test.cc
          forwarding_test.cc gauges_test.cc keep_alive_test.cc large_message_test.cc
          offers_test.cc peer_test.cc pending_acks_test.cc pending_retained_test.cc publish_test.cc
          reauthentication_test.cc resume_test.cc resumed_test.cc retained_race_test.cc
          retained_read_test.cc retained_reads_bound_test.cc retained_resume_test.cc
          retained_test.cc session_test.cc shard_publisher_test.cc shared_handover_test.cc
          shared_rights_test.cc shared_simulation_test.cc shared_subscription_test.cc
          shared_spread_test.cc rate_ledger_test.cc rates_test.cc
          simulated_client.cc simulated_client_packets.cc simulation_test.cc steady_path_test.cc
          stop_test.cc subscribe_order_test.cc subscribe_test.cc subscription_identifier_test.cc
          takeover_test.cc threads_test.cc topic_alias_test.cc turn_test.cc v311_test.cc
          shard_link_test.cc will_test.cc
          cluster_retained_order_test.cc
          ../routing/allocation_count.cc
          retained_writes_test.cc
          group_leaves_test.cc
          tenants_test.cc
  MAY_USE tenancy testkit)
