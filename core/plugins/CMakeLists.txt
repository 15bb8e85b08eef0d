# External plugins: their lifecycle, their calls and their configuration schemas.
add_library(core_plugins STATIC)
file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
file(GLOB headers RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.hpp)
target_sources(core_plugins PRIVATE ${sources} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${headers})
target_link_libraries(core_plugins PUBLIC core_wire_plugin core_world PRIVATE core_hcl core_scheduler core_wire_serf fmt::fmt Boost::json)
