#include "core/webhook/announcement.hpp"

namespace core::webhook {

boost::json::object announcement_json(const model::AnnouncedProblem& problem) {
  const bool is_resolved = problem.resolved_at.is_set();
  return {{"ID", problem.id},
          {"Status", is_resolved ? "resolved" : "open"},
          {"CauseID", problem.cause_id},
          {"Kind", problem.kind},
          {"Title", problem.title},
          {"Severity", problem.critical ? "critical" : "warning"},
          {"Cause", problem.cause},
          {"Advice", problem.advice},
          {"Namespace", problem.namespace_},
          {"JobID", problem.job_id},
          {"Machine", problem.machine},
          {"OpenTime", problem.opened_at.unix_ns},
          {"ResolveTime", is_resolved ? boost::json::value(problem.resolved_at.unix_ns) : boost::json::value()}};
}

}  // namespace core::webhook
