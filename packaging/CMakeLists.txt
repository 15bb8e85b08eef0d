# Installs the programs, manual pages, shell completions, example scenarios, dashboard and alerts. Everything else that
# the programs need is compiled into them. simulator/package installs the libraries.
include(GNUInstallDirs)
add_subdirectory(single-file)
install(TARGETS nomad nomad-sim RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT nomad)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios monitoring shop DESTINATION ${CMAKE_INSTALL_DATADIR}/nomad COMPONENT nomad)
install(FILES completions/nomad completions/nomad-sim
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT nomad)
install(FILES completions/_nomad DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions COMPONENT nomad)
install(FILES completions/nomad.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT nomad)

# The manual pages are generated from the programs' help output.
install(CODE "
  execute_process(COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/manual.py
      $<TARGET_FILE:nomad> $<TARGET_FILE:nomad-sim> ${CMAKE_CURRENT_BINARY_DIR} COMMAND_ERROR_IS_FATAL ANY)
  file(INSTALL ${CMAKE_CURRENT_BINARY_DIR}/nomad.1 ${CMAKE_CURRENT_BINARY_DIR}/nomad-sim.1
    DESTINATION \${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_MANDIR}/man1)" COMPONENT nomad)
