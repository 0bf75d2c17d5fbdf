add_room(config
  SOURCES address.cc changes.cc cluster_plan.cc connectors.cc load.cc
          checks/check.cc checks/check_cluster.cc
          files/access_load.cc files/hash_renewal.cc files/loaded.cc files/still_in_force.cc
          files/connector_files.cc files/listener_warnings.cc files/tls_load.cc files/warnings.cc
          options/rows_logins.cc options/rows_cluster.cc options/rows_connectors.cc
          options/rows_gateways.cc options/rows_general.cc
          options/rows_limits.cc options/rows_listeners.cc options/rows_storage.cc options/table.cc
          checks/check_rates.cc checks/check_sign_on.cc checks/check_tenants.cc
          print/reference.cc print/report.cc print/sample.cc print/show.cc
          sources/apply.cc sources/environment.cc sources/mosquitto_hint.cc sources/profile.cc
          sources/sizing.cc sources/threads.cc sources/toml.cc sources/toml_cause.cc
          sources/origins.cc sources/value.cc
  HEADERS address.h changes.h cluster_plan.h config.h connectors.h listener_kind.h load.h
          checks/check.h checks/check_cluster.h checks/check_rates.h checks/check_sign_on.h checks/check_tenants.h
          files/access_load.h files/hash_renewal.h files/loaded.h files/still_in_force.h
          files/connector_files.h files/listener_warnings.h files/tls_load.h files/warnings.h
          options/field.h options/first_user.h options/rows.h options/table.h
          print/reference.h print/report.h print/sample.h print/show.h
          sources/environment.h sources/mosquitto_hint.h sources/profile.h sources/setting.h
          sources/origins.h sources/sizing.h sources/threads.h sources/toml_cause.h sources/value.h
  MAY_USE base os mqtt access session routing crypto records front gateway net admin membership shard_server
          peer rocksdb outbound reader connector selection login chain tenancy
  PACKAGES fmt::fmt nlohmann_json::nlohmann_json tomlplusplus::tomlplusplus)

add_batch(config config COLD READS nlohmann
  SOURCES address.cc changes.cc cluster_plan.cc connectors.cc load.cc checks/ files/
          options/ print/ sources/)
