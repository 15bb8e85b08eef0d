// The paths of the checkout and its programs. Only paths.cpp is compiled with these paths, so that all other test
// sources hit the compiler cache in any checkout.
#pragma once

#include <string>

namespace tests {

/// The top of the checkout, without a final slash.
std::string source_dir();

/// The `nomad-sim` of the build that this test belongs to.
std::string nomad_sim();

/// The `nomad-sim` of the preset `clang`, which has the known bugs behind their switch.
std::string clang_nomad_sim();

}  // namespace tests
