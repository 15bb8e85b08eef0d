# The program.
add_subdirectory(config)
add_subdirectory(cli)
if(NOMAD_PROGRAMS)
  add_subdirectory(daemon)
  add_subdirectory(adopt)
  add_executable(nomad main.cpp)
  target_link_libraries(nomad PRIVATE allocator agent_adopt agent_cli agent_daemon io_real_engine io_real_fetch io_real_host io_real_volumes)
  target_link_options(nomad PRIVATE -Wl,--gc-sections)
  # Many instantiations of a template have the same code. No address of such a function is compared.
  if(MOLD OR CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    target_link_options(nomad PRIVATE -Wl,--icf=all)
  endif()
endif()
