// Clones repositories by running `git`.
#pragma once

#include <string>

#include "core/artifact/source.hpp"

namespace io_real::fetch {

struct Clone {
  const core::artifact::Source& source;
  std::string url;     // without credentials, because command lines are world-readable
  std::string home;    // contains `.gitconfig` and the credential files that clone() writes
  std::string folder;  // the clone's directory, which git creates
  bool insecure = false;
};

/// Clones and checks out, including submodules. Returns an error message, or "" on success.
std::string clone(const Clone& what);

}  // namespace io_real::fetch
