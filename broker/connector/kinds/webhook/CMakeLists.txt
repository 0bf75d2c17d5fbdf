if(NOT GODWIT_WEBHOOK)
  return()
endif()

add_room(webhook
  SOURCES attempt.cc poster.cc request.cc
  HEADERS attempt.h poster.h request.h
  MAY_USE base os mqtt access crypto client outbound reader transfer connector
  PACKAGES CURL::libcurl fmt::fmt)
