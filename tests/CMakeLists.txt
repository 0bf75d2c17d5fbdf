# Every folder below that has a CMakeLists.txt takes part; tests/unit/<room> and tests/fuzz/<room>
# need no entry here.

# A machine that only builds the broker has no GoogleTest.
if(NOT GTest_FOUND)
  return()
endif()

# In this order: later ones may use what earlier ones define.
foreach(folder testkit conformance model scenarios sim bench faults checker)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()

file(
  GLOB lists CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}"
  unit/*/CMakeLists.txt
  fuzz/CMakeLists.txt
  fuzz/*/CMakeLists.txt
)
foreach(list IN LISTS lists)
  get_filename_component(folder "${list}" DIRECTORY)
  add_subdirectory(${folder})
endforeach()
