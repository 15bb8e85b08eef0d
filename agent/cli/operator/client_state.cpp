// `nomad operator client-state` prints the stored state of a stopped client.
#include <filesystem>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/call.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/operator/state_json.hpp"
#include "core/client/store.hpp"
#include "core/describe/json.hpp"

namespace agent::cli {
namespace {

// Shows only the name of each step, because its state may contain tokens and secrets.
Json stored_tasks_json(core::client::StoredTasks stored) {
  for (auto& [name, task] : stored.tasks)
    for (std::string& step : task.steps) step = step.substr(0, step.find(':')) + ":*****";
  return core::describe::to_json(stored);
}

}  // namespace

int client_state(Call& call) {
  if (!call.parse_one("<nomad-data-dir>")) return call.exit();
  const std::string& given = call.args[0];
  std::string folder = given;
  for (const char* const below : {"/client", ""})
    if (std::error_code ignored; std::filesystem::exists(given + below + "/client-id", ignored)) folder = given + below;
  const core::world::DirectoryRead read = read_directory(folder);
  if (!read.error.empty()) return call.fail("failed to open client state: " + read.error);
  const core::client::StoredState found = core::client::load_state(read);
  if (found.node_id.empty())
    return call.fail(
        fmt::format("failed to open client state: there is no file \"client-id\" in {} or {}/client", given, given));
  for (const std::string& refused : found.refused) call.warn(refused);
  boost::json::object allocations;
  for (const auto& [id, stored] : found.allocs) {
    const auto tasks = found.tasks.find(id);
    allocations[id] =
        boost::json::object{{"Alloc", core::describe::to_json(stored.alloc)},
                            {"Tasks", tasks == found.tasks.end() ? Json() : stored_tasks_json(tasks->second)}};
  }
  call.output(pretty(without_secrets(boost::json::object{{"NodeID", found.node_id},
                                                         {"Metadata", core::describe::to_json(found.metadata)},
                                                         {"Allocations", std::move(allocations)}})));
  return 0;
}

}  // namespace agent::cli
