#include "agent/cli/migrate/findings.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/output/columns.hpp"

namespace agent::cli::migrate {
namespace {

struct SeverityRow {
  const char* finding;
  const char* verdict;  // overall result when this is the highest severity found
  int exit_code;
  const char* summary;
};
constexpr std::array severity_rows{
    SeverityRow{"note", "runs", 0, "Everything runs here."},
    SeverityRow{"differs", "differs", 3, "Nothing is blocked, but some things differ here."},
    SeverityRow{"blocked", "blocked", 2, "Some things are blocked here."},
};
const SeverityRow& row_of(Severity severity) { return severity_rows.at(static_cast<std::size_t>(severity)); }

Severity worst_of(const std::vector<Finding>& findings) {
  Severity worst = Severity::note;
  for (const Finding& finding : findings) worst = std::max(worst, finding.severity);
  return worst;
}

Severity worst_of(const Findings& findings) {
  Severity worst = worst_of(findings.cluster);
  for (const JobFindings& job : findings.jobs) worst = std::max(worst, worst_of(job.findings));
  return worst;
}

// Collapses whitespace and control characters into single spaces. This is needed because error lists contain newlines
// and tabs, and names are untrusted input.
std::string on_one_line(std::string_view words) {
  std::string out;
  for (const char c : words) {
    const bool is_blank = static_cast<unsigned char>(c) <= ' ' || c == '\x7f';
    if (!is_blank || (!out.empty() && out.back() != ' ')) out += is_blank ? ' ' : c;
  }
  return trimmed(out);
}

std::string section_text(const std::string& title, const std::vector<Finding>& findings) {
  if (findings.empty()) return "";
  std::string out = on_one_line(title) + '\n';
  for (const Finding& finding : findings)
    out += fmt::format("  {}: {}\n", row_of(finding.severity).finding, on_one_line(finding.message));
  return out + '\n';
}

Json section_json(const std::vector<Finding>& findings) {
  boost::json::array out;
  for (const Finding& finding : findings)
    out.push_back(boost::json::object{{"Severity", row_of(finding.severity).finding},
                                      {"Kind", finding.kind},
                                      {"Message", on_one_line(finding.message)}});
  return out;
}

}  // namespace

int exit_code_of(const Findings& findings) {
  return findings.unread.empty() ? row_of(worst_of(findings)).exit_code : 1;
}

std::string findings_text(const Findings& findings) {
  std::vector<Row> table{{"Namespace", "ID", "Type", "Status", "Verdict"}};
  std::string reasons;
  std::array<std::size_t, severity_rows.size()> counts{};
  for (const JobFindings& job : findings.jobs) {
    const Severity worst = worst_of(job.findings);
    ++counts.at(static_cast<std::size_t>(worst));
    table.push_back({on_one_line(job.name_space), on_one_line(job.id), on_one_line(job.type), on_one_line(job.status),
                     row_of(worst).verdict});
    reasons += section_text(fmt::format("Job \"{}\" in namespace \"{}\"", job.id, job.name_space), job.findings);
  }
  std::string out = findings.jobs.empty() ? "" : format_table(table) + "\n\n";
  out += reasons + section_text("Cluster", findings.cluster);
  if (!findings.unread.empty()) out += "Not checked\n";
  for (const std::string& what : findings.unread) out += fmt::format("  {}\n", on_one_line(what));
  if (!findings.unread.empty()) out += '\n';
  out += fmt::format("Jobs checked: {} (runs: {}, differs: {}, blocked: {})\n", findings.jobs.size(), counts[0],
                     counts[1], counts[2]);
  if (findings.ended_launches > 0)
    out += fmt::format("Finished launches of periodic and parameterized jobs, skipped: {}\n", findings.ended_launches);
  return out + (findings.unread.empty() ? row_of(worst_of(findings)).summary
                                        : "The check is incomplete, so there is no verdict for the cluster.");
}

Json findings_json(const Findings& findings) {
  boost::json::array jobs;
  for (const JobFindings& job : findings.jobs)
    jobs.push_back(boost::json::object{{"Namespace", job.name_space},
                                       {"ID", job.id},
                                       {"Type", job.type},
                                       {"Status", job.status},
                                       {"Verdict", row_of(worst_of(job.findings)).verdict},
                                       {"Findings", section_json(job.findings)}});
  boost::json::array unread;
  for (const std::string& what : findings.unread) unread.emplace_back(on_one_line(what));
  return boost::json::object{{"Verdict", findings.unread.empty() ? row_of(worst_of(findings)).verdict : "incomplete"},
                             {"Jobs", std::move(jobs)},
                             {"Cluster", section_json(findings.cluster)},
                             {"NotChecked", std::move(unread)},
                             {"EndedLaunches", findings.ended_launches}};
}

bool is_blocked(const Findings& findings) {
  return !findings.unread.empty() || worst_of(findings) == Severity::blocked;
}

}  // namespace agent::cli::migrate
