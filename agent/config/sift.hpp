// A file as people write it for Nomad, reduced to what the strict reader takes.
//
// Nomad reads its configuration leniently: keys in any case, a key set twice, unknown keys in some blocks. Files that
// work there have to work here, but nothing in them is passed over in silence.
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
/// `; did you mean "x"?`, or nothing where none of `known` is near.
std::string did_you_mean(std::string_view name, const std::vector<std::string>& known);

/// Mistakes stay in the body, for the reader to report. It points into the same source as `file`.
std::shared_ptr<const core::hcl::Body> sift(const core::hcl::Body& file, FileNotes& notes);

}  // namespace agent::config
