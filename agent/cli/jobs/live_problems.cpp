#include "agent/cli/jobs/live_problems.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "agent/cli/jobs/problem_format.hpp"
#include "agent/cli/output/columns.hpp"

namespace agent::cli {
namespace {

constexpr core::Duration evidence_timeout = std::chrono::seconds(2);
constexpr core::Duration between_looks = std::chrono::seconds(3);
constexpr std::size_t max_with_evidence = 50;  // as many as the overview lists
constexpr std::size_t max_quoted_lines = 3;
constexpr std::size_t max_quoted_bytes = 300;

void quote_log(Api& api, const Json& problem, const std::string& task, const char* type, boost::json::array& out) {
  const auto log =
      api.bytes("/v1/client/fs/logs/" + url_escaped(text(problem, "AllocID")),
                {{"task", task}, {"type", type}, {"origin", "end"}, {"offset", "1500"}, {"plain", "true"}});
  if (!log) return;
  std::vector<std::string> lines = lines_of(*log);
  std::erase(lines, "");
  // A task in a crash loop prints the same lines again and again.
  std::set<std::string> seen;
  for (std::size_t at = lines.size() - std::min(lines.size(), max_quoted_lines); at < lines.size(); ++at)
    if (seen.insert(lines[at]).second)
      out.emplace_back(fmt::format("{}: {}", type, lines[at].substr(0, max_quoted_bytes)));
}

boost::json::array evidence_of(Api& api, const Json& problem) {
  boost::json::array out;
  if (text(problem, "Reason") == "check") {
    const Json checks =
        api.get("/v1/client/allocation/" + url_escaped(text(problem, "AllocID")) + "/checks").value_or(Json());
    for (const auto& [id, check] : members(checks)) {
      if (text(*check, "Status") != "failure" || out.size() == max_quoted_lines) continue;
      const std::int64_t status = number(*check, "StatusCode");
      out.emplace_back(fmt::format("check: {}{}", status > 0 ? fmt::format("HTTP status {} ", status) : "",
                                   text(*check, "Output").substr(0, max_quoted_bytes)));
    }
  }
  const std::string task = text(problem, text(problem, "Task").empty() ? "LogTask" : "Task");
  if (!task.empty())
    for (const char* const type : {"stderr", "stdout"}) quote_log(api, problem, task, type, out);
  return out;
}

bool may_have_evidence(const Json& problem) {
  // After "restarts", the log ends with the lines of the new process.
  const std::string kind = text(problem, "Kind");
  return !text(problem, "AllocID").empty() && kind != "restarts" &&
         (has(problem, "ExitCode") || text(problem, "Reason") == "check" || kind == "prestart-waiting" ||
          kind.starts_with("run-"));
}

}  // namespace

Json with_evidence(Call& call, Json rows) {
  if (!rows.is_array()) return rows;
  Api api(call.io(), call.api().options());
  api.options().patience = evidence_timeout;
  const std::int64_t until = call.io().now() + evidence_timeout.count();
  std::set<std::string> causes;
  for (Json& row : rows.get_array()) {
    if (items(row, "Problems").empty()) continue;
    for (Json& problem : row.at("Problems").get_array()) {
      if (causes.size() == max_with_evidence || call.io().now() > until) return rows;
      if (!may_have_evidence(problem) || !causes.insert(text(problem, "CauseID")).second) continue;
      api.options().name_space = text(problem, "Namespace");
      problem.get_object().emplace("Evidence", evidence_of(api, problem));
    }
  }
  return rows;
}

void ProblemMonitor::look(const Json& about, bool is_last) {
  const std::int64_t now = call_.io().now();
  if (look_at_ == 0) look_at_ = now + between_looks.count();
  if (!is_last && now < look_at_) return;
  look_at_ = now + between_looks.count();
  // HashiCorp's agents lack this route.
  const auto health =
      call_.api().get("/v1/jobs/health", {{"job", text(about, "JobID")}, {"namespace", text(about, "Namespace")}});
  if (!health || items(*health).empty()) return;
  boost::json::array fresh;
  for (const Json& problem : items(items(*health).front(), "Problems"))
    if (printed_.insert(text(problem, "CauseID") + text(problem, "Kind")).second) fresh.push_back(problem);
  if (fresh.empty()) return;
  boost::json::array rows;
  rows.emplace_back(boost::json::object{{"Problems", std::move(fresh)}});
  call_.output(format_job_problems(with_evidence(call_, std::move(rows)).at(0), call_.style(verbose_)));
}

}  // namespace agent::cli
