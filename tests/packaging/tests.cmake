# Tests the package's files without installing it. tests/e2e/agents/package_test.py tests the installation.
add_test(NAME packaging.units COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/packaging/units_test.py)
set_tests_properties(packaging.units PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
add_test(NAME packaging.setup COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/packaging/setup_test.py -v)

# Tests the single-file programs and the README's commands in minimal Debian 12 and 13 roots.
if(TARGET nomad)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/packaging)
  add_test(NAME packaging.single_file COMMAND ${Python3_EXECUTABLE} -B ${folder}/single_file_test.py -v)
  add_test(NAME packaging.debian_12 COMMAND ${Python3_EXECUTABLE} -B ${folder}/readme_test.py -v Readme.test_debian_12)
  add_test(NAME packaging.debian_13 COMMAND ${Python3_EXECUTABLE} -B ${folder}/readme_test.py -v Readme.test_debian_13)
  # Run these tests serially: each uses all cores, and packaging.single_file shares build/package with other tests.
  set_tests_properties(packaging.single_file packaging.debian_12 packaging.debian_13 PROPERTIES RUN_SERIAL ON SKIP_RETURN_CODE 77
    ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>")
endif()
