#include "core/client/services/script_checks.hpp"

#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace core::client {
namespace {

constexpr std::uint64_t longest_output = 4096;  // Consul's limit for check output
constexpr std::int32_t warning_code = 1;

CheckStatus status_by(const world::ProgramRan& answer) {
  if (!answer.error.empty()) return CheckStatus::critical;
  if (answer.exit_code == 0) return CheckStatus::passing;
  return answer.exit_code == warning_code ? CheckStatus::warning : CheckStatus::critical;
}

}  // namespace

void ScriptChecks::set(Now now, const std::string& alloc_id, std::vector<Script> scripts) {
  std::set<std::string> wanted;
  for (Script& script : scripts) {
    const std::string id = script.check_id;
    wanted.insert(id);
    if (!all_.contains(id)) due_.set(id, now.instant);
    all_[id].script = std::move(script);
  }
  if (const auto before = by_alloc_.extract(alloc_id))
    for (const std::string& id : before.mapped()) {
      if (wanted.contains(id)) continue;
      if (const auto gone = all_.extract(id); gone && gone.mapped().running) running_.erase(*gone.mapped().running);
      due_.erase(id);
    }
  if (!wanted.empty()) by_alloc_.emplace(alloc_id, std::move(wanted));
}

std::vector<world::RunProgram> ScriptChecks::take_due(Now now) {
  std::vector<world::RunProgram> out;
  for (const std::string& id : due_.due(now.instant)) {
    One& one = all_.at(id);
    due_.erase(id);
    world::RunProgram program = one.script.program;
    program.token = ++last_run_;
    program.output_limit = longest_output;
    one.running = program.token;
    running_.emplace(program.token, id);
    out.push_back(std::move(program));
  }
  return out;
}

std::optional<std::string> ScriptChecks::ran(Now now, const world::ProgramRan& answer) {
  const auto run = running_.extract(answer.token);
  if (!run) return std::nullopt;  // the check was removed while its script ran
  One& one = all_.at(run.mapped());
  one.running.reset();
  due_.set(run.mapped(), now.instant + one.script.interval);
  one.cannot_run = answer.code == world::ErrorCode::no_resources;
  if (one.cannot_run) return run.mapped();
  one.status = status_by(answer);
  one.output = (answer.error.empty() ? answer.output + answer.errors : answer.error).substr(0, longest_output);
  return run.mapped();
}

void ScriptChecks::report_again(const std::set<std::string>& services, consul::Connection& connection,
                                world::Effects& effects) {
  for (const auto& [id, one] : all_)
    if (one.status != CheckStatus::unknown && services.contains(one.script.service_id)) report(id, connection, effects);
}

void ScriptChecks::report(const std::string& check_id, consul::Connection& connection, world::Effects& effects) const {
  const One& one = all_.at(check_id);
  const char* const status = one.status == CheckStatus::passing   ? "passing"
                             : one.status == CheckStatus::warning ? "warning"
                                                                  : "critical";
  connection.put("/v1/agent/check/update/" + consul::escaped(check_id),
                 boost::json::serialize(boost::json::object{{"Status", status}, {"Output", one.output}}), effects,
                 one.script.secret);
}

CheckStatus ScriptChecks::status_of(const std::string& check_id) const {
  const auto found = all_.find(check_id);
  return found == all_.end() ? CheckStatus::unknown : found->second.status;
}

Instant ScriptChecks::deadline() const { return due_.earliest(); }

}  // namespace core::client
