# Compilers, warnings, packages; then the folders in dependency order.
cmake_minimum_required(VERSION 4.4)
file(STRINGS core/base/release.hpp release REGEX "^#define NOMAD_VERSION ")
string(REGEX MATCH "[0-9.]+" release "${release}")
project(nomad VERSION ${release} LANGUAGES CXX)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS core/base/release.hpp)

# The arm64 programs come from Debian 12's cross-compiler, which is GCC 12.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING)
  message(FATAL_ERROR "The build needs GCC 16 or later, but ${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

# A project that takes this one in (FetchContent, add_subdirectory) wants its libraries: of them only what it links is built, and
# packages that only the programs and the tests need are not asked for.
include(CMakeDependentOption)
option(NOMAD_PROGRAMS "Build nomad and nomad-sim" ${PROJECT_IS_TOP_LEVEL})
cmake_dependent_option(NOMAD_TESTS "Build the tests and the benchmarks" ${PROJECT_IS_TOP_LEVEL} NOMAD_PROGRAMS OFF)
if(NOT PROJECT_IS_TOP_LEVEL)
  set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
  set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)  # rapidcheck_gtest and the like, as find_package(nomad) finds them, too
  if(NOT DEFINED CMAKE_UNITY_BUILD)
    set(CMAKE_UNITY_BUILD ON)
  endif()
endif()

option(NOMAD_MUTANTS "Compile the known bugs of simulator/mutants in, behind a run-time switch (tests only)" OFF)
set(NOMAD_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= wants them")

# A library's sources are compiled as one unit: they read their headers once and share what they instantiate. So names in
# unnamed namespaces are to be unique within a library. -DCMAKE_UNITY_BUILD=OFF compiles each source alone.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0 CACHE STRING "Sources that are compiled together when CMAKE_UNITY_BUILD is on; 0 for all")

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/scripts/compile-cached ${PROJECT_SOURCE_DIR} ${CCACHE})
endif()

# Warnings are errors with the compilers that CI has. Another compiler may warn of more, which must not stop a user's build.
# .ci/run sets NOMAD_WERROR, so that warnings stop CI with any compiler.
if(NOMAD_TESTS AND ("$ENV{NOMAD_WERROR}" OR "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 19)\\."))
  set(warnings_are_errors -Werror)
endif()
add_compile_options(-Wall -Wextra -Wpedantic ${warnings_are_errors} -Wnon-virtual-dtor -Woverloaded-virtual
  -fno-math-errno -ffp-contract=off)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # False alarms of GCC's optimiser over inlined library code.
  add_compile_options(-Wno-maybe-uninitialized -Wno-restrict -Wno-stringop-overflow -Wno-array-bounds
    -Wno-stringop-overread -Wno-dangling-pointer -Wno-missing-field-initializers -fpch-preprocess)
  # GCC collects garbage from 128 MiB on, which a precompiled header alone fills: a sixth of the time, for some 200 MB more.
  add_compile_options("SHELL:--param ggc-min-heapsize=1500000")
  # Calls into shared libraries go through their address, without a stub: new, delete and memcmp are called all the time.
  add_compile_options(-fno-plt)
  # These make the programs smaller. Our allocators ignore the size that 50,000 calls of delete would compute, and the linker
  # can only drop or fold a function that has its own section.
  add_compile_options(-fno-sized-deallocation -ffunction-sections)
  find_program(MOLD mold)
  if(MOLD)
    # Debian 13's mold cannot read the linker script through which GCC 16 adds libatomic, and nothing here needs that library.
    add_link_options(-fuse-ld=mold -fno-link-libatomic)
  endif()
else()
  # GCC 12's library sorts stably with a function that it calls deprecated itself, and Clang says so.
  add_compile_options(-Wno-missing-field-initializers -Wno-missing-designated-field-initializers -Wno-deprecated-declarations)
  add_link_options(-fuse-ld=lld-19)
endif()
# A local name may be that of something in another source that is compiled together with this one.
if(NOT CMAKE_UNITY_BUILD)
  add_compile_options(-Wshadow)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wshadow=local)
endif()
if(NOMAD_MUTANTS)
  add_compile_definitions(NOMAD_MUTANTS)
endif()
if(NOMAD_SANITIZE)
  add_compile_options(-fsanitize=${NOMAD_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${NOMAD_SANITIZE})
endif()
add_compile_definitions(NOMAD_OWN_BUILD)

find_package(Threads REQUIRED)
find_package(Python3 3.15 REQUIRED COMPONENTS Interpreter)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json url container)
find_package(fmt REQUIRED)
find_package(Protobuf REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(fyaml REQUIRED IMPORTED_TARGET libfyaml)
pkg_check_modules(re2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(xxhash REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(zstd REQUIRED IMPORTED_TARGET libzstd)
find_package(rapidcheck REQUIRED)
if(NOMAD_PROGRAMS)
  find_package(spdlog REQUIRED)
  # The programs' allocator: a simulated run, and a server under load, make and drop millions of small values a second.
  # Sanitizers bring their own.
  find_package(mimalloc REQUIRED)
  add_library(allocator INTERFACE)
  if(NOT NOMAD_SANITIZE)
    target_link_libraries(allocator INTERFACE -Wl,--no-as-needed mimalloc -Wl,--as-needed)
  endif()
endif()
if(NOMAD_TESTS)
  find_package(GTest REQUIRED)
  find_package(benchmark REQUIRED)
endif()
# What these packages want of who links them. All targets have it, so that one precompiled header does for all.
add_compile_options(-pthread)
add_compile_definitions(BOOST_CONTAINER_DYN_LINK BOOST_CONTAINER_NO_LIB BOOST_JSON_DYN_LINK BOOST_JSON_NO_LIB FMT_SHARED)

set(folders core/base core/crypto core/artifact core/describe core/world core/parts core/consul core/vault core/telemetry core/cron core/model core/webhook core/hcl core/acl core/template core/cloud core/jobspec core/wire core/storage core/raft core/gossip
  core/state core/keyring core/trust core/scheduler core/server core/migration core/plugins core/drivers core/client core/adoption core/api core/agent io-real io-sim agent simulator)
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
endforeach()

if(NOMAD_PROGRAMS)
  add_subdirectory(ui)
endif()

include(precompiled.cmake)
nomad_targets_of(all_targets ${PROJECT_SOURCE_DIR})

# What runs once a command, a start or a request is optimised less: it compiles a sixth faster. What the simulator and a busy
# server spend their time in is not.
if(NOMAD_PROGRAMS AND CMAKE_CXX_FLAGS MATCHES "-O2")
  nomad_targets_of(targets agent core/acl core/adoption core/api core/artifact core/cloud core/consul core/cron core/drivers core/hcl
    core/jobspec core/migration core/plugins core/template core/vault io-real/engine io-real/fetch io-real/host io-real/loop
    io-real/net/http io-real/outgoing)
  list(APPEND targets simulator_api simulator_generated simulator_debug simulator_page simulator_scenario simulator_serve simulator_shards
    simulator_try)
  # -O2 turns these options on, and a unit without them cannot use the precompiled header.
  if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_SYSTEM_PROCESSOR}" STREQUAL "GNU x86_64")
    set(like_the_header -munroll-only-small-loops -mvzeroupper)
  endif()
  # -O1 aligns only member functions, and mold 1.10 may fold one into an equal function at an odd address. A pointer to
  # the member then reads as that of a virtual function.
  foreach(target IN LISTS targets)
    target_compile_options(${target} PRIVATE -O1 -falign-functions=2 ${like_the_header})
  endforeach()
endif()
# The Clang builds with the known bugs or with sanitizers are for the tests alone. What a simulated run hardly calls is not
# optimised there, which more than halves Clang's time for it.
if(NOMAD_PROGRAMS AND (NOMAD_MUTANTS OR NOMAD_SANITIZE) AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT CMAKE_CXX_FLAGS MATCHES "-O0")
  nomad_targets_of(targets agent core/acl core/api core/artifact core/cloud core/consul core/cron core/drivers core/hcl core/jobspec
    core/adoption core/migration core/plugins core/telemetry core/template core/vault core/webhook core/wire/csi io-real)
  list(APPEND targets simulator_rehearse simulator_scenario simulator_shards simulator_try)
  foreach(target IN LISTS targets)
    target_compile_options(${target} PRIVATE -O0)
  endforeach()
  nomad_precompile(headers_of_libraries_unoptimised TARGETS ${targets} OPTIONS -O0)
endif()
nomad_precompile(headers_of_libraries TARGETS ${all_targets})
# By default, inlining may enlarge a unit by 40 %. GCC 16 uses all of that, which makes the programs a third larger. The
# precompiled header needs the limit too, because its value replaces a unit's own.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
  nomad_targets_of(targets ${PROJECT_SOURCE_DIR})
  foreach(target IN LISTS targets)
    target_compile_options(${target} PRIVATE --param=inline-unit-growth=10)
  endforeach()
endif()
if(NOMAD_TESTS AND NOMAD_MUTANTS AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  include(tests/coverage.cmake)
endif()

if(NOMAD_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()

# What other projects find of it, and what is installed.
add_subdirectory(simulator/package)
if(NOMAD_PROGRAMS)
  add_subdirectory(packaging)
endif()
