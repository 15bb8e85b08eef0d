// A job file as /v1/jobs/parse receives it: the text, the values of its variables, and the files that it reads.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "core/base/budget.hpp"
#include "core/base/rng.hpp"
#include "core/model/job.hpp"

namespace core::api {

struct JobText {
  using Strings = std::map<std::string, std::string>;

  std::string source;
  /// The content of a variable file.
  std::string variables;
  /// The values of -var flags, which override `variables`. If it is set, the text is a stored submission: `variables`
  /// may then be several files joined together, and the last value of a name wins.
  std::optional<Strings> variable_flags = {};
  /// What `file`, `filebase64` and `fileexists` see, by the path that the job names. If it is not set, they are
  /// refused.
  std::optional<Strings> files = {};
};

/// Reads "JobHCL", "Variables", "VariableFlags" and "Files" (in Base64). The error names the invalid field.
std::expected<JobText, std::string> job_text_in(const boost::json::object& body);

/// Parses the job without touching any disk. `uuidv4` draws from `rng`. The error has the file, line and column.
std::expected<model::Job, std::string> job_of_text(const JobText& text, Rng& rng, base::Budget& budget,
                                                   boost::json::object* as_written);

}  // namespace core::api
