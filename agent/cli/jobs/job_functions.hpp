// Functions of job files that need the machine: its files, and chance.
#pragma once

#include <string>

#include "agent/cli/streams.hpp"
#include "core/hcl/function.hpp"

namespace agent::cli {

/// `file`, `filebase64`, `fileexists`, `fileset`, `abspath`, `pathexpand`, `bcrypt` and `uuidv4`, for the job file at
/// `path`
/// ("-": standard input). Relative paths begin at the job file's folder; what is not there is looked for in the working
/// directory, where Nomad looks. `io` must outlive them.
core::hcl::Functions job_functions(const Streams& io, const std::string& path);

}  // namespace agent::cli
