add_room(app
  SOURCES main.cc run.cc
          bench/bench.cc bench/fleet.cc bench/ledger.cc bench/report.cc
          cli/cli.cc cli/connection_flags.cc cli/source_flags.cc cli/subcommands/backup.cc
          cli/subcommands/bench.cc cli/subcommands/cluster.cc cli/subcommands/config.cc
          cli/subcommands/ctl.cc cli/subcommands/generated.cc cli/subcommands/import.cc
          cli/subcommands/passwd.cc cli/subcommands/pub_sub.cc cli/subcommands/recover.cc
          cli/subcommands/serve.cc cli/subcommands/version.cc
          config/address.cc config/changes.cc config/check.cc config/check_cluster.cc
          config/cluster_plan.cc config/load.cc config/options/rows_cluster.cc
          config/options/rows_general.cc config/options/rows_limits.cc
          config/options/rows_listeners.cc config/options/rows_storage.cc config/options/table.cc
          config/origins.cc config/print/reference.cc config/print/report.cc config/print/sample.cc
          config/print/show.cc config/sources/apply.cc config/sources/environment.cc
          config/sources/mosquitto_hint.cc config/sources/profile.cc config/sources/sizing.cc
          config/sources/toml.cc config/sources/toml_cause.cc config/sources/value.cc
          load/access_load.cc load/hash_renewal.cc load/loaded.cc load/still_in_force.cc
          load/tls_load.cc load/warnings.cc
          manual/cli_tree.cc manual/completion.cc manual/completion_fish.cc
          manual/completion_values.cc manual/completion_zsh.cc manual/man_page.cc
          node/admin/administration.cc node/admin/current_logins.cc node/admin/live_access.cc
          node/admin/node_host.cc node/listen_problem.cc node/listeners.cc node/node.cc
          node/process/log_output.cc node/process/log_sink.cc node/process/service_manager.cc
          node/reload.cc node/serve.cc node/shards/backup_job.cc node/shards/cluster_steering.cc
          node/shards/cluster_view.cc node/shards/leader_watch.cc node/shards/membership_log.cc
          node/shards/node_peers.cc node/shards/node_shards.cc node/shards/old_copy_watch.cc
          node/shards/shard_ports.cc node/shutdown.cc node/start_log.cc node/status/operations.cc
          node/status/span_export.cc
          pub_sub/debug.cc pub_sub/format.cc pub_sub/json.cc pub_sub/lines.cc pub_sub/properties.cc
          pub_sub/publish.cc pub_sub/session.cc pub_sub/stream.cc pub_sub/subscribe.cc
          pub_sub/url.cc
          store/backup_files.cc store/commit_thread.cc store/disk_failure.cc store/node_store.cc
          store/node_time.cc store/peer_disks.cc store/shard_store.cc store/storage_probe.cc
          store/stored_shards.cc store/volatile_store.cc
          tools/ask_password.cc tools/backup.cc tools/cluster_change.cc tools/cluster_status.cc
          tools/ctl/console.cc tools/ctl/ctl.cc tools/ctl/live_views.cc tools/ctl/token.cc
          tools/import/access.cc tools/import/acl.cc tools/import/conf.cc tools/import/import.cc
          tools/import/listeners.cc tools/import/notes.cc tools/import/options.cc
          tools/import/passwords.cc tools/import/plugins.cc tools/import/settings.cc
          tools/offline_store.cc tools/passwd.cc tools/recover.cc tools/restore.cc
          tools/running_node.cc tools/table_text.cc
  HEADERS run.h
          bench/bench.h bench/fleet.h bench/latencies.h bench/ledger.h bench/report.h
          cli/cli.h cli/connection_flags.h cli/source_flags.h cli/subcommand.h
          config/address.h config/changes.h config/check.h config/check_cluster.h
          config/cluster_plan.h config/config.h config/listener_kind.h config/load.h
          config/options/field.h config/options/first_user.h config/options/rows.h
          config/options/table.h config/origins.h config/print/reference.h config/print/report.h
          config/print/sample.h config/print/show.h config/sources/environment.h
          config/sources/mosquitto_hint.h config/sources/profile.h config/sources/setting.h
          config/sources/sizing.h config/sources/toml_cause.h config/sources/value.h
          load/access_load.h load/hash_renewal.h load/loaded.h load/still_in_force.h load/tls_load.h
          load/warnings.h
          manual/cli_tree.h manual/completion.h manual/completion_values.h manual/man_page.h
          node/admin/administration.h node/admin/current_logins.h node/admin/live_access.h
          node/admin/node_host.h node/io_share.h node/listen_problem.h node/listeners.h node/node.h
          node/process/control_socket.h node/process/log_output.h node/process/log_sink.h
          node/process/service_manager.h node/process/stop_request.h node/reload.h node/serve.h
          node/shards/backup_job.h node/shards/cluster_steering.h node/shards/cluster_view.h
          node/shards/leader_watch.h node/shards/membership_log.h node/shards/node_peers.h
          node/shards/node_shards.h node/shards/old_copy_watch.h node/start_log.h
          node/status/operations.h node/status/span_export.h
          pub_sub/debug.h pub_sub/format.h pub_sub/json.h pub_sub/lines.h pub_sub/properties.h
          pub_sub/pub_sub.h pub_sub/session.h pub_sub/stream.h pub_sub/url.h
          store/backup_files.h store/commit_thread.h store/disk_failure.h store/node_store.h
          store/node_time.h store/peer_disks.h store/shard_store.h store/storage_probe.h
          store/stored_shards.h store/volatile_store.h
          tools/ask_password.h tools/backup.h tools/cluster_change.h tools/cluster_status.h
          tools/ctl/console.h tools/ctl/ctl.h tools/ctl/live_views.h tools/ctl/token.h
          tools/import/access.h tools/import/acl.h tools/import/conf.h tools/import/import.h
          tools/import/listeners.h tools/import/notes.h tools/import/options.h
          tools/import/passwords.h tools/import/plugins.h tools/import/settings.h
          tools/offline_store.h tools/passwd.h tools/recover.h tools/running_node.h
          tools/table_text.h
  MAY_USE base os mqtt session routing access crypto front client net admin storage rocksdb raft
          membership replica records shard shard_server peer transport otlp
  PACKAGES CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json tomlplusplus::tomlplusplus)

# A source belongs to the first batch that names it or its folder.
add_batch(app clients READS nlohmann
  SOURCES bench/ pub_sub/ load/hash_renewal.cc node/process/log_sink.cc)
add_batch(app node SOURCES node/ store/)
add_batch(app cli COLD READS cli11 SOURCES cli/ manual/)
add_batch(app tools COLD READS nlohmann SOURCES config/print/show.cc run.cc tools/)
add_batch(app config COLD SOURCES config/ load/)

# Memory for sessions in shards is allocated and freed on different threads. The malloc of the C
# library then takes up to half of the broker's time (docs/performance.md), so the program uses
# jemalloc. The sanitizers bring their own allocator.
if(GODWIT_SANITIZE)
  set(allocator "")
else()
  set(allocator PkgConfig::jemalloc)
endif()
add_room_executable(godwit SOURCES main.cc MAY_USE app PACKAGES ${allocator})
link_cold_batches_last(godwit)
