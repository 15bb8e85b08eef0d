// Normalizes a Nomad configuration file for the strict decoder.
//
// Nomad accepts keys in any letter case, duplicate keys, and unknown keys in some blocks. Such files must also work
// here, but every ignored key produces a warning.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/hcl/body.hpp"

namespace agent::config {

struct FileNotes {
  std::vector<std::string> warnings;  // for example, "WARNING: agent.hcl:3:5: rpc has no effect: ..."
  // Maps each key, such as "server.encrypt", to the position where it was last set, such as "agent.hcl:7:3".
  std::map<std::string, std::string> places;
};

std::string warning_at(const core::hcl::Range& range, const std::string& text);
/// Returns `; did you mean "x"?`, or "" if no name in `known` is similar.
std::string did_you_mean(std::string_view name, const std::vector<std::string>& known);

/// Returns the normalized body of the file. Invalid entries are kept so that the decoder reports them. The result
/// refers to the same source text as `file`.
std::shared_ptr<const core::hcl::Body> sift(const core::hcl::Body& file, FileNotes& notes);

}  // namespace agent::config
