// The part of limits.hpp that a supervisor needs. limits.cpp uses the math library, and loading that would add a third
// to the cost of a supervisor's start.
#include <cerrno>
#include <filesystem>

#include "io-real/host/cgroups/limits.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

bool write_setting(const ControlGroup& group, const GroupSetting& setting) {
  std::string value = setting.value;
  if (value.empty()) {
    const auto above = read_small_file(std::filesystem::path(group.folder).parent_path() / setting.file);
    if (!above) return false;
    value = *above;
  }
  return write_control(group.folder + '/' + setting.file, value);
}

}  // namespace

std::vector<std::string> enter_limit_groups(const std::vector<ControlGroup>& groups, pid_t pid) {
  return apply_limit_groups(groups, [pid](const std::string& folder) { return join_cgroup(folder, pid); });
}

std::vector<std::string> apply_limit_groups(const std::vector<ControlGroup>& groups,
                                            core::base::FunctionRef<bool(const std::string& folder)> join) {
  std::vector<std::string> warnings;
  const auto warn = [&](const GroupSetting& setting, const std::string& why) {
    if (!setting.enforces.empty()) warnings.push_back("The task's " + setting.enforces + " is not enforced: " + why);
  };
  // A host may not support an optional setting, so a failed write of one causes a warning only if the error is
  // transient.
  const auto warn_of_error = [&](const GroupSetting& setting, const std::string& what, int error) {
    if (setting.enforces.empty() && may_pass(error))
      warnings.push_back(errno_text("The task's control group is not fully set up: " + what, error));
    warn(setting, errno_text(what, error));
  };
  for (const ControlGroup& group : groups) {
    std::error_code error;
    if (!group.folder.empty()) std::filesystem::create_directories(group.folder, error);
    for (const GroupSetting& setting : group.settings)
      if (group.folder.empty())
        warn(setting, "the required cgroup controller is not available on this host");
      else if (error)
        warn_of_error(setting, "mkdir " + group.folder, error.value());
      else if (!write_setting(group, setting))
        warn_of_error(setting, "write " + group.folder + '/' + setting.file, errno);
    if (error || group.shared || group.folder.empty() || join(group.folder)) continue;
    const std::string why = errno_text("write " + group.folder + "/cgroup.procs", errno);
    for (const GroupSetting& setting : group.settings) warn(setting, why);
  }
  return warnings;
}

}  // namespace io_real::host
