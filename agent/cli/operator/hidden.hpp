// Tells what a response leaves out, because the token may not read it.
#pragma once

#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// If the command names a namespace whose jobs the response hides, returns the error to fail with. Otherwise "".
std::string closed_namespace(const Call& call, const Json& response);
/// Warns of all that the response hides.
void warn_of_hidden(Call& call, const Json& response);
/// Returns `nothing`, such as "No problems", limited to what the token can read if the response hides anything.
std::string nothing_found(const std::string& nothing, const Json& response);

}  // namespace agent::cli
