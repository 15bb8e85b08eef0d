# The toolchain file for cross-compiling to arm64. CMAKE_SYSROOT must name a folder that arm64-root has made.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -L ${CMAKE_SYSROOT})  # needed because the build runs make_contract

# Make `char` signed, as it is on amd64, where the tests run. -Wno-psabi silences notes about ABI changes since older
# GCC versions.
set(CMAKE_CXX_FLAGS_INIT "-fsigned-char -Wno-psabi")
# Link with GNU ld, because mold does not work around the errata of the Cortex-A53, a common CPU in small machines.
set(MOLD OFF CACHE FILEPATH "")

set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu/pkgconfig:${CMAKE_SYSROOT}/usr/share/pkgconfig)
