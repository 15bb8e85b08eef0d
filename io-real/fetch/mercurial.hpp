// Clones repositories by running `hg`.
#pragma once

#include <string>

#include "io-real/fetch/git.hpp"

namespace io_real::fetch {

/// Clones and updates to the source's revision. Returns an error message, or "" on success.
std::string clone_mercurial(const Clone& what);

}  // namespace io_real::fetch
