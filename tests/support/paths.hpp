// The paths of the checkout and its programs. Only paths.cpp is compiled with these paths, so that all other test
// sources hit the compiler cache in any checkout.
#pragma once

#include <string>

namespace tests {

/// Returns the root directory of the checkout, without a trailing slash.
std::string source_dir();

/// Returns the path of the `nomad-sim` from the same build as this test.
std::string nomad_sim();

/// Returns the path of the `nomad-sim` built with the `clang` preset, in which known bugs can be enabled at run time.
std::string clang_nomad_sim();

}  // namespace tests
