# The layers between socket and packets, alone and in their chain.
add_fuzz_target(proxy_header SOURCES fuzz_proxy_header.cc MAY_USE layers_testkit)
add_fuzz_target(websocket
  SOURCES fuzz_websocket.cc frame_reference.cc
  MAY_USE layers_testkit fuzz_testkit)
add_fuzz_target(http SOURCES fuzz_http.cc MAY_USE base mqtt client door)
add_fuzz_target(tls SOURCES fuzz_tls.cc MAY_USE layers_testkit)
foreach(name layers secure_layers)
  add_fuzz_target(${name} SOURCES fuzz_layers.cc MAY_USE layers_testkit fuzz_testkit)
endforeach()
if(TARGET fuzz_layers)
  target_compile_definitions(fuzz_layers PRIVATE GODWIT_FUZZ_TLS=0)
  target_compile_definitions(fuzz_secure_layers PRIVATE GODWIT_FUZZ_TLS=1)
endif()
