// Compose's interpolation, such as `${NAME:-default}`, and its environment files.
#pragma once

#include <string>
#include <string_view>

#include "agent/cli/compose/project.hpp"

namespace agent::cli::compose {

/// Interpolates all values in and below `node`, and notes in the project which variables went into each. `room` is the
/// number of bytes that variables may still add.
void interpolate(Project& project, Node& node, const Variables& variables, std::size_t& room);

/// Reads an environment file into `out`. Its references see `outer` first, and then `out`. With `is_raw`, each line is
/// NAME=VALUE as it stands. `file` is its number among the project's sources.
void read_env_file(Project& project, std::size_t file, std::string_view text, bool is_raw, const Variables& outer,
                   Variables& out, std::size_t& room);

}  // namespace agent::cli::compose
