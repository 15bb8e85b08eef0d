#include "io-sim/host/programs.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "io-sim/host/secret_providers.hpp"
#include "io-sim/outside/web.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

// The host's own directories are not simulated, so only a path in an allocation directory can be missing.
bool Programs::exists(const std::string& path) const {
  const Host& host = link_.world().host(link_.node());
  for (const auto& [alloc_id, tasks] : host.folders()) {
    const std::size_t at = path.find('/' + alloc_id + '/');
    if (at == std::string::npos) continue;
    const std::string within = path.substr(at + alloc_id.size() + 2) + '/';
    std::vector<std::string> all{"alloc/data/", "alloc/logs/", "alloc/tmp/"};
    for (const std::string& task : tasks)
      for (const char* const folder : {"/local/", "/secrets/", "/tmp/"}) all.push_back(task + folder);
    for (auto file = host.files().lower_bound({alloc_id, ""});
         file != host.files().end() && file->first.first == alloc_id; ++file)
      all.push_back(file->first.second + '/');
    return std::ranges::any_of(all, [&](const std::string& one) { return one.starts_with(within); });
  }
  return true;
}

// A container listens on its task's ports, from when the task is healthy for the first time.
CommandResult Programs::read_sockets(const std::string& cgroup_file) const {
  const Engine* const engine = link_.world().engine(link_.node());
  if (engine == nullptr) return {.exit_code = 1};
  for (const auto& [id, container] : engine->containers()) {
    const HostTask* const task = tasks_.running(container.launch.key);
    if (cgroup_file != "/proc/" + std::to_string(container.pid) + "/cgroup" || !container.runs() || task == nullptr)
      continue;
    CommandResult out{.output = "0::/docker/" + id + "\n  sl  local_address rem_address   st\n"};
    if (link_.now() - task->runs_since >= task->life.healthy_after)
      for (const std::uint16_t port : task->own_ports) {
        std::array<char, 4> hex{};
        char* const end = std::to_chars(hex.data(), hex.data() + hex.size(), port, 16).ptr;
        out.output += "   0: 00000000:" + std::string(hex.data(), end) + " 00000000:0000 0A\n";
      }
    return out;
  }
  return {.exit_code = 1};
}

CommandResult Programs::run_on_host(const world::RunProgram& program) const {
  if (program.argv.size() == 3 && program.argv[0] == "test") return {.exit_code = exists(program.argv[2]) ? 0 : 1};
  if (program.argv.size() > 3 && program.argv[0] == "cat" && program.argv[2].ends_with("/cgroup"))
    return read_sockets(program.argv[2]);
  if (program.argv.size() < 2 || program.argv[0] != "cat") return run_command(program.argv, true);
  const std::string& path = program.argv.back();
  if (const auto found = machinery_.files.find(path); found != machinery_.files.end()) return {.output = found->second};
  if (path == "/etc/resolv.conf") return {.output = "nameserver 10.0.0.53\nsearch test\n"};
  return {.exit_code = 1};
}

void Programs::on(const world::RunProgram& program) {
  if (program.env.contains("CNI_COMMAND")) return networks_.run_plugin(program);
  if (PacketFilter::is_nft(program)) return;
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
