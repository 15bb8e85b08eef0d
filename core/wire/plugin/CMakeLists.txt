# The messages of Nomad's plugin protocol: base, drivers and devices.
add_library(core_wire_plugin STATIC)
file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
file(GLOB headers RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.hpp)
target_sources(core_wire_plugin PRIVATE ${sources} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${headers})
target_link_libraries(core_wire_plugin PUBLIC core_wire_protobuf PRIVATE fmt::fmt)
