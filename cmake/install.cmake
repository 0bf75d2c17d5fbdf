# This file says what `cmake --install` installs. Only the target godwit has to be built for it.

include(CMakePackageConfigHelpers)
include(GNUInstallDirs)

install(TARGETS godwit EXPORT godwit-targets)
if(GODWIT_OWN_LIBSTDCXX)
  cmake_path(SET folder NORMALIZE "${CMAKE_INSTALL_BINDIR}/../lib/godwit")
  install(FILES "${GODWIT_OWN_LIBSTDCXX}" DESTINATION "${folder}" RENAME libstdc++.so.6)
endif()
install(FILES LICENSE NOTICE CHANGELOG.md DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/godwit")
install(DIRECTORY docs DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/godwit" USE_SOURCE_PERMISSIONS)
install(FILES deploy/systemd/godwit.sysusers DESTINATION lib/sysusers.d RENAME godwit.conf)
install(DIRECTORY deploy/grafana deploy/prometheus DESTINATION "${CMAKE_INSTALL_DATADIR}/godwit"
        PATTERN source EXCLUDE
)

# A later version does all that an earlier one did (docs/compatibility.md).
set(version_file "${PROJECT_BINARY_DIR}/godwit-config-version.cmake")
write_basic_package_version_file("${version_file}" COMPATIBILITY AnyNewerVersion ARCH_INDEPENDENT)
set(package_folder "${CMAKE_INSTALL_DATADIR}/godwit")
install(EXPORT godwit-targets NAMESPACE godwit:: DESTINATION "${package_folder}")
install(FILES cmake/godwit-config.cmake cmake/godwit_add_test.cmake "${version_file}"
        DESTINATION "${package_folder}"
)
install(PROGRAMS cmake/with-broker DESTINATION "${package_folder}")

install(
  CODE "
  set(godwit_source [[${PROJECT_SOURCE_DIR}]])
  set(godwit_program [[$<TARGET_FILE:godwit>]])
  set(godwit_is_foreign [[${CMAKE_CROSSCOMPILING}]])
  set(godwit_emulator [[${CMAKE_CROSSCOMPILING_EMULATOR}]])
  set(godwit_bin [[${CMAKE_INSTALL_BINDIR}]])
  set(godwit_etc [[${CMAKE_INSTALL_SYSCONFDIR}]])
  set(godwit_man [[${CMAKE_INSTALL_MANDIR}]])
  set(godwit_share [[${CMAKE_INSTALL_DATAROOTDIR}]])"
)
install(SCRIPT cmake/install_generated.cmake)
