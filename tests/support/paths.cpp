#include "tests/support/paths.hpp"

namespace tests {

std::string source_dir() { return NOMAD_SOURCE_DIR; }

std::string nomad_sim() { return NOMAD_PROGRAMS_DIR "/nomad-sim"; }

std::string clang_nomad_sim() { return NOMAD_SOURCE_DIR "/build/clang/bin/nomad-sim"; }

}  // namespace tests
