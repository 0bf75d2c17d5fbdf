# Unity builds: several sources of a target are one translation unit, so that the compiler reads
# their headers and instantiates their templates once. docs/building.md has the measurements.

# A batch of this many sources takes the compiler up to a minute and about 1.5 GiB.
set(GODWIT_BATCH_SOURCES_MAX 26)

# tests/model/mutants.py replaces the object of one source, so each such source needs its own.
set(GODWIT_COMPILED_ALONE "")
if(GODWIT_MUTANTS)
  set(mutants "${PROJECT_SOURCE_DIR}/tests/model/mutants.toml")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${mutants}")
  file(STRINGS "${mutants}" GODWIT_COMPILED_ALONE REGEX "^file = ")
  list(TRANSFORM GODWIT_COMPILED_ALONE REPLACE "^file = \"(.*)\"$" "${PROJECT_SOURCE_DIR}/\\1")
endif()

# Cuts the sources of a target into batches of equal size. They are sorted, because sources with
# similar names include the same heavy headers. A generated source changes often and a source of
# another folder has private names of its own, so both stay alone.
function(compile_in_batches target)
  if(NOT GODWIT_UNITY)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  list(SORT sources)
  set(count 0)
  foreach(source IN LISTS sources)
    if(source MATCHES "^(/|\\.\\./)" OR "${CMAKE_CURRENT_SOURCE_DIR}/${source}" IN_LIST
                                        GODWIT_COMPILED_ALONE
    )
      set_source_files_properties("${source}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    elseif(source MATCHES "\\.cc$")
      math(EXPR count "${count} + 1")
    endif()
  endforeach()
  if(count LESS 2)
    return()
  endif()
  math(EXPR batches "(${count} + ${GODWIT_BATCH_SOURCES_MAX} - 1) / ${GODWIT_BATCH_SOURCES_MAX}")
  math(EXPR size "(${count} + ${batches} - 1) / ${batches}")
  set_target_properties(
    ${target} PROPERTIES SOURCES "${sources}" UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${size}
  )
endfunction()
