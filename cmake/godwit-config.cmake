# find_package(godwit) gives the program as godwit::godwit, and the function godwit_add_test.
include("${CMAKE_CURRENT_LIST_DIR}/godwit-targets.cmake")
include("${CMAKE_CURRENT_LIST_DIR}/godwit_add_test.cmake")
