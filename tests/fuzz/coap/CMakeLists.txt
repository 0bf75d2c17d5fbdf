add_fuzz_target(coap LARGE SOURCES fuzz_coap.cc MAY_USE base mqtt gateway coap coap_testkit)
