#include "core/client/alloc/folder_access.hpp"

#include <set>
#include <string>
#include <utility>

namespace core::client {

world::FolderAccess folder_access(const model::TaskGroup& group, const Options& options, const drivers::Rows& rows) {
  world::FolderAccess access;
  std::set<std::pair<std::string, std::string>> parties;  // the distinct (driver, user) pairs of the tasks
  bool has_confined_task = false;
  for (const model::Task& task : group.tasks) {
    const drivers::Row* const row = rows.find(task.driver);
    if (row == nullptr) continue;
    const drivers::Abilities& driver = row->abilities;
    const bool is_on_host = driver.files == drivers::Files::host;
    const std::string user = is_on_host && task.user != "root" ? task.user : "";
    if (!user.empty()) access.users.push_back(user);
    if (driver.changes_user && user.empty() && !has_private_folders(options)) access.any_user = true;
    has_confined_task = has_confined_task || !is_on_host;
    parties.emplace(task.driver, user);
  }
  access.nosuid = has_confined_task || parties.size() > 1;
  return access;
}

}  // namespace core::client
