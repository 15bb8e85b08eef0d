# The real world: carries effects out with Boost.Asio. The simulator has of it what the operators' commands are linked with.
add_subdirectory(thread)
add_subdirectory(net)
if(NOMAD_PROGRAMS)
  foreach(part disk host dns fetch outgoing engine volumes telemetry loop)
    add_subdirectory(${part})
  endforeach()
endif()
