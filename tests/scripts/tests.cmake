# Tests the scripts that decide whether CI passes. Each test runs a copy of a script in its own small Git repository.
file(GLOB script_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/scripts/*_test.py)
foreach(file IN LISTS script_tests)
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME scripts.${name} COMMAND ${Python3_EXECUTABLE} -B ${file} -v)
endforeach()
