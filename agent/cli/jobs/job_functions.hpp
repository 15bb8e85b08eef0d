// Job file functions that need the file system or random numbers.
#pragma once

#include <string>

#include "agent/cli/streams.hpp"
#include "core/hcl/function.hpp"

namespace agent::cli {

/// Returns the functions `file`, `filebase64`, `fileexists`, `fileset`, `abspath`, `pathexpand`, `bcrypt` and `uuidv4`
/// for the job file at `path` ("-" for standard input). A relative path is looked up first in the job file's directory,
/// then in the working directory. Nomad uses only the working directory. `io` must outlive the functions.
core::hcl::Functions job_functions(const Streams& io, const std::string& path);

}  // namespace agent::cli
