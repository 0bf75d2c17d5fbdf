# godwit_add_test(NAME <name> COMMAND <program or target> [<argument>...] [BROKER_ARGS <flag>...])
#
# Adds a CTest test that runs beside a broker of its own. It is for projects that take Godwit by
# FetchContent or find_package; docs/operations/cmake.md has examples.
function(godwit_add_test)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "NAME" "COMMAND;BROKER_ARGS")
  if(NOT DEFINED arg_NAME OR NOT DEFINED arg_COMMAND OR DEFINED arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "Write godwit_add_test(NAME name COMMAND program ... [BROKER_ARGS ...])")
  endif()
  # The list is changed as a text, because list() would split an argument at its semicolons.
  list(GET arg_COMMAND 0 program)
  if(TARGET "${program}")
    string(LENGTH "${program}" length)
    string(SUBSTRING "${arg_COMMAND}" ${length} -1 arguments)
    set(arg_COMMAND "$<TARGET_FILE:${program}>${arguments}")
  endif()
  add_test(NAME "${arg_NAME}"
           COMMAND "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/with-broker" "$<TARGET_FILE:godwit::godwit>"
                   ${arg_BROKER_ARGS} -- ${arg_COMMAND}
  )
endfunction()
