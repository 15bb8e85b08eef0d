# What the package brings, without installing it (tests/e2e/package_test.py does that).
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME packaging.units COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/packaging/units_test.py)
set_tests_properties(packaging.units PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
