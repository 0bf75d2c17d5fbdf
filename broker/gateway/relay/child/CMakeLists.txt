add_room(child
  SOURCES guest.cc host.cc process.cc program.cc sandbox.cc
  HEADERS guest.h host.h process.h program.h sandbox.h
  MAY_USE base os crypto amqp relay
  PACKAGES fmt::fmt PkgConfig::seccomp)
if(GODWIT_SANITIZE AND TARGET room_child)
  target_compile_definitions(room_child PRIVATE GODWIT_SANITIZED)
endif()
