add_room_test(config
  SOURCES address_test.cc config_changes_test.cc config_hostile_test.cc config_listeners_test.cc
          config_sample_test.cc config_show_test.cc config_test.cc default_bind_test.cc
          environment_test.cc gateway_options_test.cc hash_renewal_test.cc profile_test.cc
          connectors_test.cc saved_files_test.cc secret_test.cc sizing_test.cc threads_test.cc
  MAY_USE reader node)
