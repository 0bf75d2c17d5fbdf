add_room(cli
  SOURCES command_line.cc
          backup/backup.cc backup/backup_flags.cc backup/offline_store.cc backup/recover.cc
          backup/recover_flags.cc backup/restore.cc backup/stopped_nodes.cc
          bench/bench.cc bench/flags.cc bench/fleet.cc bench/ledger.cc bench/report.cc
          common/ask_password.cc common/running_node.cc common/source_flags.cc common/subcommand.cc
          common/table_text.cc
          config/config.cc config/flags.cc
          ctl/cluster_change.cc ctl/cluster_flags.cc ctl/cluster_status.cc ctl/console.cc ctl/ctl.cc
          ctl/connector_options.cc ctl/ctl_flags.cc ctl/live_views.cc ctl/user_import.cc
          ctl/user_list.cc ctl/user_table.cc
          import/access.cc import/acl.cc import/conf.cc import/flags.cc import/import.cc
          import/listeners.cc import/notes.cc import/options.cc import/passwords.cc
          import/bridges.cc import/plugins.cc import/settings.cc
          manual/cli_tree.cc manual/completion.cc manual/completion_fish.cc
          manual/completion_values.cc manual/completion_zsh.cc manual/flags.cc manual/man_page.cc
          pub_sub/connection_flags.cc pub_sub/flags.cc pub_sub/lines.cc pub_sub/output/debug.cc
          pub_sub/output/format.cc pub_sub/output/json.cc pub_sub/properties.cc pub_sub/publish.cc
          pub_sub/session.cc pub_sub/stream.cc pub_sub/subscribe.cc pub_sub/url.cc
          serve/flags.cc
          users/flags.cc users/passwd.cc users/token.cc
  HEADERS command_line.h
          backup/backup.h backup/offline_store.h backup/recover.h backup/stopped_nodes.h
          bench/bench.h bench/fleet.h bench/latencies.h bench/ledger.h bench/report.h
          common/ask_password.h common/flags.h common/running_node.h common/source_flags.h
          common/subcommand.h common/table_text.h
          config/config.h
          ctl/cluster_change.h ctl/cluster_status.h ctl/connector_options.h ctl/console.h ctl/ctl.h
          ctl/live_views.h ctl/user_import.h ctl/user_list.h ctl/user_table.h
          import/access.h import/acl.h import/bridges.h
          import/conf.h import/import.h import/listeners.h
          import/notes.h import/options.h import/passwords.h import/plugins.h import/settings.h
          manual/cli_tree.h manual/completion.h manual/completion_values.h manual/man_page.h
          manual/manual.h
          pub_sub/connection_flags.h pub_sub/lines.h pub_sub/output/debug.h pub_sub/output/format.h
          pub_sub/output/json.h pub_sub/properties.h pub_sub/pub_sub.h pub_sub/session.h
          pub_sub/stream.h pub_sub/url.h
          serve/serve.h
          users/passwd.h users/token.h
  MAY_USE base os mqtt access crypto client http net admin rocksdb membership shard_server peer config node
          connector tenancy
  PACKAGES CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json)

# A source belongs to the first batch that names it or its folder.
add_batch(cli commands COLD READS cli11 nlohmann
  SOURCES command_line.cc backup/ bench/flags.cc common/ config/ ctl/ import/ manual/
          pub_sub/connection_flags.cc pub_sub/flags.cc serve/ users/)
add_batch(cli clients READS nlohmann SOURCES bench/ pub_sub/)

# Memory for sessions in shards is allocated and freed on different threads. The malloc of the C
# library then takes up to half of the broker's time (ADR 0054), so the program uses
# jemalloc. The sanitizers bring their own allocator.
if(GODWIT_SANITIZE)
  set(allocator "")
else()
  set(allocator PkgConfig::jemalloc)
endif()
add_room_executable(godwit SOURCES main.cc MAY_USE cli child PACKAGES ${allocator})
link_cold_batches_last(godwit)
