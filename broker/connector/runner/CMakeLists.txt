add_room(runner
  SOURCES board.cc carrier.cc kinds.cc link.cc runner.cc sample.cc start_mark.cc trial.cc
  HEADERS board.h carrier.h kinds.h link.h runner.h sample.h start_mark.h surroundings.h trial.h
  MAY_USE base os mqtt crypto client net outbound reader connector selection
  PACKAGES fmt::fmt)

# A kind whose option is off has no room.
foreach(kind bridge webhook postgresql kafka rabbitmq)
  if(TARGET room_${kind})
    string(TOUPPER ${kind} name)
    target_link_libraries(room_runner PRIVATE room_${kind})
    target_compile_definitions(room_runner PRIVATE GODWIT_HAS_${name})
  endif()
endforeach()
