# Loaded into the broker by failing_calls.py and wall_clock.py, so not parts of a program as all else.
foreach(library failing_calls wall_clock)
  add_library(${library} MODULE ${library}.cc)
  set_target_properties(
    ${library} PROPERTIES PREFIX "" LINK_OPTIONS "" LIBRARY_OUTPUT_DIRECTORY
                                                    "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}"
  )
  target_compile_options(${library} PRIVATE -fPIC)
endforeach()
# It is also loaded into the programs that start the broker, which have no sanitizer.
target_compile_options(wall_clock PRIVATE -fno-sanitize=all)
