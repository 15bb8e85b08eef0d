// Files that a command is given as a URL.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// Whether an argument has a scheme, and so is not the path of a file.
bool is_url(std::string_view argument);

/// The body at an http or https URL, up to max_input_bytes. Redirects are followed. `user:password@` is sent to the
/// URL's own host alone, and Nomad's token to none. `?checksum=sha256:HEX` is verified and not sent.
std::expected<std::string, std::string> download(const Streams& io, const std::string& address);

/// The argument as messages show it: a URL without its password.
std::string without_password(const std::string& argument);

}  // namespace agent::cli
