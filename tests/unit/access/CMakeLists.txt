add_room_test(access LABELS pure
  SOURCES authentication_methods_test.cc authenticator_test.cc bans_test.cc password_file_test.cc
          policy_oracle_test.cc policy_test.cc scram_message_test.cc scram_sha256_test.cc
          scram_verifier_test.cc stand_ins_test.cc stored_users_test.cc
          grant_test.cc policy_grant_test.cc
  MAY_USE base mqtt crypto rights_testkit)
