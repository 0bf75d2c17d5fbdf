add_room(node
  SOURCES listeners/gateway_settings.cc listeners/listeners.cc node.cc reload.cc serve.cc shutdown.cc start_log.cc
          admin/administration.cc admin/current_logins.cc admin/live_access.cc admin/node_host.cc
          admin/tenant_census.cc admin/tenant_metrics.cc
          connectors/connector_metrics.cc connectors/connectors.cc connectors/plan.cc
          connectors/letter_topics.cc connectors/slot.cc connectors/start_wait.cc
          connectors/survey.cc
          listeners/amqp_supervisor.cc listeners/io_settings.cc listeners/listener_facts.cc
          process/listen_problem.cc process/log_output.cc process/log_sink.cc
          process/service_manager.cc
          shards/backup/backup_exchange.cc shards/backup/backup_job.cc shards/client_drain.cc
          shards/cluster_steering.cc shards/cluster_view.cc
          shards/feature_level.cc shards/leader_watch.cc shards/membership_log.cc
          shards/node_peers.cc shards/node_shards.cc shards/old_copy_watch.cc shards/shard_ports.cc
          status/cpu_grant.cc status/operations.cc status/span_export.cc
          store/backup_files.cc store/commit_thread.cc store/disk_failure.cc store/node_store.cc
          store/node_time.cc store/peer_disks.cc store/retained/retained_start.cc
          store/retained/row_reader.cc store/shard_store.cc store/storage_probe.cc
          store/memory/edge_store.cc store/memory/store_in_memory.cc store/stored_shards.cc store/memory/volatile_store.cc
          shards/workers/lent_turns.cc shards/workers/worker_threads.cc
  HEADERS listeners/gateway_settings.h listeners/listeners.h node.h reload.h serve.h start_log.h
          admin/administration.h admin/current_logins.h admin/live_access.h
          admin/login_gate.h admin/node_host.h admin/tenant_census.h admin/tenant_metrics.h
          connectors/connector_metrics.h connectors/connectors.h connectors/plan.h
          connectors/letter_topics.h connectors/slot.h connectors/start_wait.h
          connectors/survey.h
          listeners/amqp_supervisor.h listeners/io_settings.h listeners/listener_facts.h
          process/control_socket.h process/listen_problem.h process/log_output.h process/log_sink.h
          process/io_share.h process/service_manager.h process/stop_request.h
          shards/backup/backup_exchange.h shards/backup/backup_job.h shards/client_drain.h
          shards/cluster_steering.h shards/cluster_view.h shards/leader_watch.h
          shards/membership_log.h shards/node_peers.h shards/node_shards.h shards/old_copy_watch.h
          status/cpu_grant.h status/operations.h status/span_export.h
          store/backup_files.h store/commit_thread.h store/disk_failure.h store/node_store.h
          store/node_time.h store/peer_disks.h store/retained/retained_size.h
          store/retained/retained_start.h
          store/retained/row_reader.h store/shard_store.h store/storage_probe.h
          store/memory/edge_store.h store/memory/store_in_memory.h store/stored_shards.h store/memory/volatile_store.h
          shards/workers/lent_turns.h shards/workers/mail_budget.h shards/workers/worker_threads.h
  MAY_USE base os mqtt access crypto routing front records session shard gateway coap door net admin storage rocksdb membership replica
          shard_server peer transport otlp config relay child connector runner login chain tenancy
  PACKAGES fmt::fmt nlohmann_json::nlohmann_json)

add_batch(node wiring COLD
  SOURCES node.cc reload.cc serve.cc shutdown.cc start_log.cc admin/administration.cc admin/node_host.cc
          connectors/ listeners/ process/listen_problem.cc process/service_manager.cc status/)
add_batch(node data_path READS nlohmann SOURCES admin/ process/ shards/ store/)
