set(revision_file "${CMAKE_CURRENT_BINARY_DIR}/revision.cc")
set(write_revision
    "${CMAKE_COMMAND}" "-DTOP=${PROJECT_SOURCE_DIR}" "-DOUT=${revision_file}" -P
    "${CMAKE_CURRENT_SOURCE_DIR}/revision.cmake"
)
add_custom_target(app_revision BYPRODUCTS "${revision_file}" COMMAND ${write_revision})

add_room(app
  SOURCES access_load.cc address.cc ask_password.cc cli.cc cli_config.cc cli_connection_flags.cc
          cli_generated.cc cli_import.cc cli_passwd.cc cli_pub_sub.cc cli_recover.cc cli_serve.cc
          cli_source_flags.cc cli_tree.cc cli_version.cc clocks.cc cluster_plan.cc cluster_view.cc
          commit_thread.cc companions.cc completion.cc completion_fish.cc completion_values.cc
          completion_zsh.cc config_apply.cc config_changes.cc config_check.cc
          config_check_cluster.cc config_load.cc config_reference.cc config_sample.cc config_show.cc
          config_table.cc config_toml.cc config_toml_cause.cc config_value.cc current_logins.cc
          disk_failure.cc early_signals.cc environment.cc file.cc hash_renewal.cc import.cc
          import_access.cc import_acl.cc import_conf.cc import_listeners.cc import_notes.cc
          import_options.cc import_passwords.cc import_settings.cc leader_watch.cc listen_problem.cc listeners.cc
          loaded.cc log_output.cc log_sink.cc man_page.cc metric_sums.cc mosquitto_hint.cc node.cc
          node_peers.cc node_shards.cc node_store.cc node_time.cc old_copy_watch.cc open_files.cc
          operations.cc option_rows_cluster.cc option_rows_general.cc option_rows_limits.cc
          option_rows_listeners.cc option_rows_storage.cc origins.cc passwd.cc pem_file.cc
          profile.cc progress_ledger.cc pub_sub_debug.cc pub_sub_format.cc pub_sub_json.cc
          pub_sub_lines.cc pub_sub_properties.cc pub_sub_publish.cc pub_sub_session.cc
          pub_sub_stream.cc pub_sub_subscribe.cc pub_sub_url.cc recover.cc reload.cc report.cc
          run.cc serve.cc service_manager.cc shard_ports.cc shutdown.cc start_log.cc
          storage_probe.cc stored_shards.cc sys_topics.cc text_decode.cc tls_load.cc version.cc
          warnings.cc "${revision_file}"
  HEADERS access_load.h address.h ask_password.h cli.h cli_connection_flags.h cli_source_flags.h
          cli_subcommand.h cli_tree.h clocks.h cluster_plan.h cluster_view.h commit_thread.h
          companions.h completion.h completion_values.h config.h config_changes.h config_check.h
          config_check_cluster.h config_load.h config_reference.h config_sample.h config_show.h
          config_table.h config_toml_cause.h config_value.h current_logins.h disk_failure.h
          early_signals.h environment.h exit_code.h file.h hash_renewal.h import.h import_access.h
          import_acl.h import_conf.h import_listeners.h import_notes.h import_options.h
          import_passwords.h import_settings.h io_share.h leader_watch.h listen_problem.h listener_kind.h
          listeners.h loaded.h log_output.h log_sink.h man_page.h metric_sums.h mosquitto_hint.h
          node.h node_peers.h node_shards.h node_store.h node_time.h old_copy_watch.h open_files.h
          operations.h option_field.h option_rows.h origins.h passwd.h password_limits.h pem_file.h profile.h
          progress_ledger.h pub_sub.h pub_sub_debug.h pub_sub_format.h pub_sub_json.h
          pub_sub_lines.h pub_sub_properties.h pub_sub_session.h pub_sub_stream.h pub_sub_url.h
          recover.h reload.h report.h run.h serve.h service_manager.h setting.h start_log.h
          stop_request.h storage_probe.h stored_shards.h sys_topics.h text_decode.h tls_load.h
          version.h warnings.h
  MAY_USE base mqtt session routing access crypto front client net admin storage rocksdb raft replica
          records shard shard_server peer transport
  PACKAGES CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json tomlplusplus::tomlplusplus)

if(TARGET room_app)
  add_dependencies(room_app app_revision)
  string(TOLOWER "${CMAKE_BUILD_TYPE}" build)
  if(NOT build)
    set(build release) # A parent project without a build type gets an optimised program.
  endif()
  if(GODWIT_SANITIZE)
    string(APPEND build "-${GODWIT_SANITIZE}")
  endif()
  set_source_files_properties(
    version.cc PROPERTIES COMPILE_DEFINITIONS
                          "GODWIT_VERSION=\"${PROJECT_VERSION}\";GODWIT_BUILD=\"${build}\""
  )
endif()

# Sessions that live in shards allocate and free on different threads, where the malloc of the C
# library takes up to half of the broker's time (docs/performance.md). The sanitizers bring their own.
if(GODWIT_SANITIZE)
  set(allocator "")
else()
  set(allocator PkgConfig::jemalloc)
endif()
add_room_executable(godwit SOURCES main.cc MAY_USE app PACKAGES ${allocator})
