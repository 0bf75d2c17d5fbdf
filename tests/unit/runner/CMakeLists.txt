add_room_test(runner LABELS threaded SOURCES board_test.cc MAY_USE base connector)
