add_room(tenancy
  SOURCES account.cc definition.cc mount.cc tenants.cc use_table.cc
  HEADERS account.h definition.h mount.h tenants.h use_table.h
  MAY_USE base mqtt access
  PACKAGES fmt::fmt)
