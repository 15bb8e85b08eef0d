// Clones repositories by running `git`.
#pragma once

#include <string>
#include <string_view>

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

/// Writes the source's key and sets GIT_SSH_COMMAND to the `ssh` command to use. Returns an error message or "".
std::string prepare_ssh(const Clone& what);
/// Writes a file that only its owner can read.
bool write_secret(const std::string& path, std::string_view text);

}  // namespace io_real::fetch
