#include "core/api/jobs/spec.hpp"

#include "core/api/jobs/job_text.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/jobspec.hpp"
#include "core/jobspec/support.hpp"

namespace core::api {

std::expected<model::Job, std::string> job_of_json(boost::json::value value) {
  if (!value.is_object()) return std::unexpected("Job: expected an object");
  return jobspec::job_from_json(std::move(value.get_object()));
}

void complete_job(model::Job& job) {
  jobspec::canonicalize(job, job.region, job.namespace_);
  jobspec::add_implied_constraints(job);
}

Verdict judge_job(const model::Job& job, const server::JobLimits& limits) {
  jobspec::Validation found = jobspec::validate(
      job, {.max_count = limits.max_count, .max_priority = limits.max_priority, .time_zones = limits.time_zones.get()});
  return {std::move(found.errors), std::move(found.warnings)};
}

std::string refusal_of(const model::Job& job) { return jobspec::refused_here(job); }

std::string refusal_of_change(const model::Job& before, const model::Job& after) {
  return jobspec::refused_change(before, after);
}

std::string errors_text(const std::vector<std::string>& errors) {
  return errors.empty() ? std::string{} : jobspec::multi_error(errors);
}

std::string warnings_text(const std::vector<std::string>& warnings) { return jobspec::multi_warning(warnings); }

std::expected<model::Job, std::string> job_of_text(const std::string& text, const std::string& variables, Rng& rng,
                                                   base::Budget& budget, boost::json::object* as_written) {
  return job_of_text(JobText{text, variables}, rng, budget, as_written);
}

boost::json::value diff_json(const model::Job* before, const model::Job* after,
                             const std::map<std::string, model::DesiredUpdates>& updates) {
  jobspec::JobDiff difference = jobspec::diff(before, after);
  if (!updates.empty()) jobspec::annotate(difference, updates);
  return describe::to_json(difference);
}

}  // namespace core::api
