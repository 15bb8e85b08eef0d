#include "io-sim/host/secret_providers.hpp"

#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace io_sim {
namespace {

std::string list_secret_providers(const Machinery& machinery) {
  const std::string prefix = std::string(secret_provider_folder) + '/';
  std::string out;
  for (const auto& [path, version] : machinery.files)
    if (path.starts_with(prefix)) out += path.substr(prefix.size()) + '\0';
  return out;
}

std::string fetched_secret(const core::world::RunProgram& program) {
  const auto variable = [&](const char* name) {
    const auto found = program.env.find(name);
    return found == program.env.end() ? "" : found->second;
  };
  const std::string& path = program.argv.back();
  boost::json::object answer;
  if (path == "missing")
    answer["error"] = "no such secret";
  else
    answer["result"] = boost::json::object{
        {"password", provided_password(variable("NOMAD_JOB_ID"), path)}, {"label", path}, {"token", variable("TOKEN")}};
  return boost::json::serialize(answer);
}

}  // namespace

std::string provided_password(std::string_view job_id, std::string_view path) {
  return std::string(secret_mark).append(job_id).append("-").append(path);
}

bool run_secret_provider(AgentLink& link, const Machinery& machinery, const core::world::RunProgram& program) {
  using core::world::ProgramRan;
  if (program.inside || program.argv.size() < 2) return false;
  // Every client lists the providers at startup, so answer without drawing a random number.
  if (program.argv.back() == secret_provider_folder) {
    link.tell(ProgramRan{.token = program.token, .output = list_secret_providers(machinery)});
    return true;
  }
  if (!program.argv.front().starts_with(secret_provider_folder)) return false;
  const auto file = machinery.files.find(program.argv.front());
  const bool fetches = program.argv[1] == "fetch";
  ProgramRan ran{.token = program.token};
  if (file == machinery.files.end())
    ran.error = "no such file or directory";
  else if (fetches)
    ran.output = fetched_secret(program);
  else
    ran.output = boost::json::serialize(boost::json::object{{"type", "secrets"}, {"version", file->second}});
  // A failing provider still prints the secret to stdout and stderr, so that leaks through error messages are detected.
  const auto fail = [ran](const CallFailure& failure) {
    ProgramRan failed{.token = ran.token, .exit_code = 1, .output = ran.output, .errors = ran.output};
    if (failure.kind == CallFailure::Kind::timed_out) {
      failed.error = failure.text();
      failed.code = failure.code();
    }
    return failed;
  };
  OutsideCall call{.token = program.token,
                   .takes = link.program_time(),
                   .timeout = program.timeout,
                   .serve = [ran] { return ran; },
                   .fail = fail};
  if (fetches) call.service = Service("secrets");
  link.call(std::move(call));
  return true;
}

}  // namespace io_sim
