// Job file functions that need the file system or random numbers.
#pragma once

#include <string>

#include "agent/cli/streams.hpp"
#include "core/hcl/function.hpp"

namespace agent::cli {

/// Returns `file`, `filebase64`, `fileexists`, `fileset`, `abspath`, `pathexpand`, `bcrypt` and `uuidv4` for the job
/// file at `path` ("-" for standard input). Relative paths resolve against the job file's directory, then against the
/// working directory, which is what Nomad uses. `io` must outlive the functions.
core::hcl::Functions job_functions(const Streams& io, const std::string& path);

}  // namespace agent::cli
