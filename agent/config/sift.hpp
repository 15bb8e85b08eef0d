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
  std::vector<std::string> warnings;          // "WARNING: agent.hcl:3:5: rpc has no effect: ..."
  std::map<std::string, std::string> places;  // where each key was set last: "server.encrypt" to "agent.hcl:7:3"
};

std::string warning_at(const core::hcl::Range& range, const std::string& text);
/// Returns `; did you mean "x"?`, or "" if no name in `known` is similar.
std::string did_you_mean(std::string_view name, const std::vector<std::string>& known);

/// Invalid entries are kept for the decoder to report. The result refers to the same source as `file`.
std::shared_ptr<const core::hcl::Body> sift(const core::hcl::Body& file, FileNotes& notes);

}  // namespace agent::config
