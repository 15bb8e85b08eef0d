#include "core/client/services/script_checks.hpp"

#include <algorithm>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace core::client {
namespace {

constexpr std::uint64_t longest_output = 4096;  // as much as Consul keeps
constexpr std::int32_t warning_code = 1;

std::string body_of(const world::ProgramRan& answer) {
  const char* status = "critical";
  if (answer.error.empty() && answer.exit_code == 0) status = "passing";
  if (answer.error.empty() && answer.exit_code == warning_code) status = "warning";
  const std::string output = answer.error.empty() ? answer.output + answer.errors : answer.error;
  return boost::json::serialize(boost::json::object{{"Status", status}, {"Output", output.substr(0, longest_output)}});
}

}  // namespace

void ScriptChecks::set(Now now, const std::string& alloc_id, std::vector<Script> scripts) {
  std::set<std::string> wanted;
  for (Script& script : scripts) {
    const std::string id = script.check_id;
    wanted.insert(id);
    if (const auto found = all_.find(id); found != all_.end())
      found->second.script = std::move(script);
    else
      all_.emplace(id, One{.alloc_id = alloc_id, .script = std::move(script), .due = now.instant});
  }
  std::erase_if(all_,
                [&](const auto& entry) { return entry.second.alloc_id == alloc_id && !wanted.contains(entry.first); });
}

std::vector<world::RunProgram> ScriptChecks::take_due(Now now) {
  std::vector<world::RunProgram> out;
  for (auto& [id, one] : all_) {
    if (one.running || one.due > now.instant) continue;
    world::RunProgram program = one.script.program;
    program.token = ++last_run_;
    program.output_limit = longest_output;
    one.running = program.token;
    out.push_back(std::move(program));
  }
  return out;
}

void ScriptChecks::ran(Now now, const world::ProgramRan& answer, consul::Connection& connection,
                       world::Effects& effects) {
  const auto found = std::ranges::find_if(all_, [&](const auto& one) { return one.second.running == answer.token; });
  if (found == all_.end()) return;  // of a task that has ended meanwhile
  One& one = found->second;
  one.running.reset();
  one.due = now.instant + one.script.interval;
  one.report = body_of(answer);
  report(found->first, one, connection, effects);
}

void ScriptChecks::report_again(const std::set<std::string>& services, consul::Connection& connection,
                                world::Effects& effects) {
  for (const auto& [id, one] : all_)
    if (!one.report.empty() && services.contains(one.script.service_id)) report(id, one, connection, effects);
}

void ScriptChecks::report(const std::string& check_id, const One& one, consul::Connection& connection,
                          world::Effects& effects) {
  connection.put("/v1/agent/check/update/" + consul::escaped(check_id), one.report, effects);
}

Instant ScriptChecks::deadline() const {
  Instant out = Instant::never();
  for (const auto& [id, one] : all_)
    if (!one.running) out = std::min(out, one.due);
  return out;
}

}  // namespace core::client
