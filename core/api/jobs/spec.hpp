// What the API asks of job specifications, behind one small door (jobspec.md).
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/budget.hpp"
#include "core/base/rng.hpp"
#include "core/model/plan.hpp"
#include "core/server/requests/job_limits.hpp"

namespace core::api {

/// A job as the API's JSON has it. The error names the place ("Job.TaskGroups[0].Count: ...").
std::expected<model::Job, std::string> job_of_json(boost::json::value value);

/// Fills in what was left out, as the server would have it.
void complete_job(model::Job& job);

struct Verdict {
  std::vector<std::string> errors;
  std::vector<std::string> warnings;
};
Verdict judge_job(const model::Job& job, const server::JobLimits& limits);
/// Why this version does not take the job; "" when it does.
std::string refusal_of(const model::Job& job);
/// Why a registered job may not become `after`; "" when it may.
std::string refusal_of_change(const model::Job& before, const model::Job& after);
/// As Go prints several errors: "2 errors occurred:\n\t* ...". Empty for none.
std::string errors_text(const std::vector<std::string>& errors);
std::string warnings_text(const std::vector<std::string>& warnings);

/// A job file; `variables` as in a variable file, chance for `uuidv4` from `rng`. There are no files for it to read.
/// The error has file, line and column.
std::expected<model::Job, std::string> job_of_text(const std::string& text, const std::string& variables, Rng& rng,
                                                   base::Budget& budget, boost::json::object* as_written);

/// JobDiff (http-api.md §2), with what the scheduler would do of a plan's `updates` by group. Either job may be null.
boost::json::value diff_json(const model::Job* before, const model::Job* after,
                             const std::map<std::string, model::DesiredUpdates>& updates = {});

}  // namespace core::api
