add_room(admin
  SOURCES handlers.cc json.cc tokens.cc workers.cc
          agent/agent.cc agent/node_status.cc agent/scans.cc agent/stored_access.cc
          agent/shard_answers.cc agent/trace_logs.cc agent/visits.cc
          api/api.cc api/arguments.cc api/call.cc api/continuation.cc api/access/flapping_routes.cc api/openapi.cc api/route.cc
          api/cluster/level_rise.cc api/cluster/outage_routes.cc api/cluster/shard_reader.cc
          api/masked_options.cc api/connectors/connector_changes.cc api/connectors/connector_routes.cc
          api/connectors/letter.cc api/connectors/letter_queue.cc api/connectors/letter_routes.cc
          api/connectors/letter_sweep.cc api/connectors/requeues.cc api/connectors/skip.cc api/connectors/survey.cc
          api/connectors/reservation.cc
          api/access/access_routes.cc api/access/callers.cc api/access/records.cc api/access/user_end.cc
          api/access/user_import_routes.cc api/access/user_routes.cc
          api/routes/client_routes.cc api/routes/explanation.cc api/routes/listener_routes.cc
          api/routes/list_routes.cc api/routes/lookup.cc api/routes/message_routes.cc
          api/routes/node_routes.cc api/routes/publishing.cc api/routes/retained_routes.cc
          api/routes/session_change.cc api/routes/trace_routes.cc
          api/history/delayed_routes.cc api/history/history_read.cc api/history/past_routes.cc
          api/history/plot.cc api/history/replay.cc
          api/access/tenant_records.cc api/access/tenant_removal.cc api/access/tenant_routes.cc
          agent/tenant_exchange.cc agent/questions/remains.cc
          api/routes/history_routes.cc metrics/history.cc
          metrics/metric_sums.cc metrics/metrics_text.cc metrics/process_metrics.cc
          metrics/sys_topics.cc metrics/thread_times.cc
  HEADERS cluster_page.h control.h handlers.h json.h operations.h readiness.h tokens.h workers.h
          agent/agent.h agent/host.h agent/json_values.h agent/node_status.h agent/problem.h
          agent/questions/questions.h agent/scans.h agent/stored_access.h agent/trace_logs.h agent/visits.h
          agent/questions/connector_questions.h
          agent/shard_answers.h agent/questions/shard_questions.h api/cluster/level_rise.h api/cluster/shard_reader.h
          api/api.h api/arguments.h api/call.h api/continuation.h api/openapi.h api/route.h
          api/masked_options.h api/connectors/letter_step.h api/connectors/reservation.h api/routes/retained_routes.h
          api/connectors/connector_changes.h api/connectors/letter.h api/connectors/letter_queue.h
          api/connectors/letter_sweep.h api/connectors/requeues.h api/connectors/skip.h api/connectors/survey.h
          api/routes/explanation.h api/routes/lookup.h api/routes/publishing.h
          api/routes/session_change.h api/access/callers.h api/access/records.h api/access/user_end.h
          api/history/history_read.h api/history/plot.h api/history/replay.h
          metrics/metric_sums.h metrics/metrics_text.h metrics/process_metrics.h
          metrics/history.h metrics/sys_topics.h metrics/thread_times.h
          api/access/tenant_records.h api/access/tenant_removal.h
          agent/tenant_exchange.h agent/questions/tenant_questions.h agent/questions/remains.h
          page/page.h
  MAY_USE base mqtt access session records shard front http connector membership tenancy
  PACKAGES fmt::fmt prometheus-cpp::core
  PUBLIC_PACKAGES nlohmann_json::nlohmann_json)

# The handlers have threads of their own. The rest works for them on the threads of the data path,
# or reads and writes all their JSON.
add_batch(admin api COLD READS nlohmann SOURCES api/ agent/agent.cc handlers.cc)
add_batch(admin rest READS nlohmann SOURCES agent/ metrics/ json.cc tokens.cc workers.cc)

add_web_page(admin page)
