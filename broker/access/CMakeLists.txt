add_room(access
  SOURCES address_range.cc bans.cc grant.cc permission.cc secret_bytes.cc
          authentication/authentication_methods.cc authentication/authenticator.cc
          authentication/logins.cc authentication/scram_sha256.cc
          passwords/mosquitto_hash.cc passwords/password_edit.cc passwords/password_file.cc
          passwords/password_line.cc passwords/scram_message.cc passwords/scram_verifier.cc
          passwords/imported_hash.cc passwords/stand_ins.cc passwords/stored_users.cc passwords/drawn_secret.cc
          rules/policy.cc rules/rule.cc rules/rule_parser.cc
          rules/filter_search.cc rules/pattern.cc rules/rule_set.cc rules/rule_tree.cc
  HEADERS address_range.h bans.h grant.h lines.h permission.h principal.h secret_bytes.h sha256.h
          authentication/authentication.h authentication/authentication_methods.h
          authentication/authenticator.h authentication/authenticators.h
          authentication/login_cache.h authentication/logins.h authentication/scram_sha256.h
          passwords/mosquitto_hash.h passwords/password_edit.h passwords/password_file.h
          passwords/password_limits.h passwords/password_line.h passwords/scram_message.h
          passwords/scram_verifier.h passwords/imported_hash.h passwords/stand_ins.h passwords/stored_users.h
          passwords/drawn_secret.h authentication/users.h
          rules/policy.h rules/rule.h rules/rule_parser.h
          rules/filter_search.h rules/pattern.h rules/rule_set.h rules/rule_tree.h
  MAY_USE base mqtt)
