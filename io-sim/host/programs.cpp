#include "io-sim/host/programs.hpp"

#include "io-sim/host/secret_providers.hpp"
#include "io-sim/outside/web.hpp"

namespace io_sim {

namespace world = core::world;

CommandResult Programs::run_on_host(const world::RunProgram& program) const {
  if (program.argv.size() < 2 || program.argv[0] != "cat") return run_command(program.argv, true);
  const std::string& path = program.argv.back();
  if (const auto found = machinery_.files.find(path); found != machinery_.files.end()) return {.output = found->second};
  if (path == "/etc/resolv.conf") return {.output = "nameserver 10.0.0.53\nsearch test\n"};
  return {.exit_code = 1};
}

void Programs::on(const world::RunProgram& program) {
  if (program.env.contains("CNI_COMMAND")) return networks_.run_plugin(program);
  if (run_secret_provider(link_, machinery_, program)) return;
  if (Volumes::is_helper(program)) return volumes_.run_helper(program);
  if (!program.inside && program.argv.front() == "consul") return run_consul(link_, program);
  if (program.inside && link_.lacks_descriptors())
    return link_.tell(
        world::ProgramRan{
            .token = program.token, .error = "pipe: too many open files", .code = world::ErrorCode::no_resources},
        link_.file_time());
  const HostTask* const task = program.inside ? tasks_.running(*program.inside) : nullptr;
  if (program.inside && task == nullptr)
    return link_.tell(world::ProgramRan{.token = program.token, .error = "the task is not running"});
  const CommandResult result =
      task == nullptr ? run_on_host(program) : run_command(program.argv, task->is_healthy(link_.now()));
  world::ProgramRan ran{
      .token = program.token,
      .exit_code = result.exit_code,
      .output = (result.copies_input ? program.input : result.output).substr(0, program.output_limit)};
  link_.call({.token = program.token,
              .takes = link_.program_time() + result.takes,
              .timeout = program.timeout,
              .serve = [ran = std::move(ran)] { return ran; },
              .fail =
                  [token = program.token](const CallFailure& failure) {
                    return world::ProgramRan{.token = token, .error = failure.text(), .code = failure.code()};
                  }});
}

}  // namespace io_sim
