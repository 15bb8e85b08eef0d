# The examples as a project of somebody else's, with an installed package or with a git URL of the project:
#
#   cmake -S . -B build -Dnomad_DIR=<prefix>/lib/cmake/nomad
#   cmake -S . -B build -DNOMAD_GIT=<URL> [-DNOMAD_REVISION=<branch, tag or commit>]
cmake_minimum_required(VERSION 4.4)
project(nomad_property_examples CXX)

if(NOMAD_GIT)
  set(NOMAD_REVISION main CACHE STRING "The branch, tag or commit to take")
  include(FetchContent)
  FetchContent_Declare(nomad GIT_REPOSITORY ${NOMAD_GIT} GIT_TAG ${NOMAD_REVISION})
  FetchContent_MakeAvailable(nomad)
else()
  find_package(nomad REQUIRED)
endif()
find_package(GTest REQUIRED)

add_executable(examples election_property.cpp log_property.cpp gossip_property.cpp)
target_link_libraries(examples PRIVATE nomad::generators rapidcheck_gtest GTest::gtest_main)

enable_testing()
add_test(NAME examples COMMAND examples)
