# This script runs during `cmake --install`, with the variables that install.cmake sets. It writes
# what the program prints about itself, and what depends on the prefix, which is not known earlier.
cmake_policy(VERSION 4.4)

get_filename_component(godwit_prefix "${CMAKE_INSTALL_PREFIX}/" ABSOLUTE)
set(godwit_zsh site-functions)
if(godwit_prefix STREQUAL "/usr")
  cmake_path(ABSOLUTE_PATH godwit_etc BASE_DIRECTORY /)
  if(EXISTS /etc/debian_version)
    set(godwit_zsh vendor-completions)
  endif()
endif()
foreach(folder godwit_bin godwit_etc godwit_man godwit_share)
  cmake_path(ABSOLUTE_PATH ${folder} BASE_DIRECTORY "${godwit_prefix}")
endforeach()

function(godwit_install_text path text)
  message(STATUS "Installing: $ENV{DESTDIR}${path}")
  file(WRITE "$ENV{DESTDIR}${path}" "${text}")
  file(CHMOD "$ENV{DESTDIR}${path}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${path}")
  return(PROPAGATE CMAKE_INSTALL_MANIFEST_FILES)
endfunction()

function(godwit_install_output path)
  if(godwit_is_foreign AND NOT godwit_emulator)
    message(WARNING "${path} is left out, because CMAKE_CROSSCOMPILING_EMULATOR is not set")
    return()
  endif()
  execute_process(
    COMMAND ${godwit_emulator} "${godwit_program}" ${ARGN}
    OUTPUT_VARIABLE text COMMAND_ERROR_IS_FATAL ANY
  )
  godwit_install_text("${path}" "${text}")
  return(PROPAGATE CMAKE_INSTALL_MANIFEST_FILES)
endfunction()

function(godwit_install_template path template)
  file(READ "${godwit_source}/${template}" text)
  string(CONFIGURE "${text}" text @ONLY)
  godwit_install_text("${path}" "${text}")
  return(PROPAGATE CMAKE_INSTALL_MANIFEST_FILES)
endfunction()

# These files belong to the operator, so they are never replaced and stay out of the manifest.
function(godwit_install_configuration folder)
  if(EXISTS "$ENV{DESTDIR}${folder}/godwit.toml")
    message(STATUS "Keeping: $ENV{DESTDIR}${folder}/godwit.toml")
    return()
  endif()
  godwit_install_template("${folder}/godwit.toml" deploy/godwit.toml.in)
  if(NOT EXISTS "$ENV{DESTDIR}${folder}/passwords")
    godwit_install_text("${folder}/passwords" "")
    file(CHMOD "$ENV{DESTDIR}${folder}/passwords" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ)
  endif()
endfunction()

godwit_install_output("${godwit_man}/man1/godwit.1" man)
godwit_install_output("${godwit_share}/bash-completion/completions/godwit" completion bash)
godwit_install_output("${godwit_share}/zsh/${godwit_zsh}/_godwit" completion zsh)
godwit_install_output("${godwit_share}/fish/vendor_completions.d/godwit.fish" completion fish)
set(godwit_units "${godwit_prefix}/lib/systemd/system")
foreach(unit godwit.service godwit-backup.service)
  godwit_install_template("${godwit_units}/${unit}" deploy/systemd/${unit}.in)
endforeach()
file(INSTALL "${godwit_source}/deploy/systemd/godwit-backup.timer" TYPE FILE
     DESTINATION "${godwit_units}"
)
file(INSTALL "${godwit_source}/deploy/backup/backups.sh" TYPE PROGRAM RENAME backups
     DESTINATION "${godwit_share}/godwit"
)
godwit_install_configuration("${godwit_etc}/godwit")
