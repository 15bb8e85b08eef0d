#include "io-real/host/system/users.hpp"

#include <grp.h>
#include <pwd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <memory>
#include <string_view>
#include <vector>

#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

constexpr std::size_t entry_bytes = 16 * 1024;

struct CloseFile {
  void operator()(std::FILE* file) const { std::fclose(file); }
};

User describe(const passwd& entry) {
  return {entry.pw_name, entry.pw_dir, {entry.pw_uid, entry.pw_gid, {entry.pw_gid}}};
}

// Returns 0 or an errno. ENOENT means that the user is not in the file.
int find_in_file(const std::string& name, const std::string& path, User& user) {
  const std::unique_ptr<std::FILE, CloseFile> file(std::fopen(path.c_str(), "re"));
  if (!file) return errno;
  std::vector<char> buffer(entry_bytes);
  passwd entry{};
  passwd* found = nullptr;
  int error = 0;
  while ((error = ::fgetpwent_r(file.get(), &entry, buffer.data(), buffer.size(), &found)) == 0)
    if (entry.pw_name == name) return user = describe(entry), 0;
  return error;
}

// Whether a range such as "3" or "3-7" contains `id`.
bool holds(std::string_view range, std::uint64_t id) {
  const char* const end = range.data() + range.size();
  std::uint64_t first = 0;
  const auto read = std::from_chars(range.data(), end, first);
  if (read.ec != std::errc{}) return false;
  std::uint64_t last = first;
  if (read.ptr != end && (*read.ptr != '-' || std::from_chars(read.ptr + 1, end, last).ec != std::errc{})) return false;
  return first <= id && id <= last;
}

bool is_listed(std::string_view list, std::uint64_t id) {
  while (!list.empty()) {
    const auto length = std::min(list.find(','), list.size());
    if (holds(list.substr(0, length), id)) return true;
    list.remove_prefix(std::min(length + 1, list.size()));
  }
  return false;
}

bool is_user_variable(const std::string& pair) {
  return pair.starts_with("USER=") || pair.starts_with("LOGNAME=") || pair.starts_with("HOME=");
}

}  // namespace

void set_user_variables(std::vector<std::string>& env, const User& user) {
  copy_user_variables(env, {"USER=" + user.name, "LOGNAME=" + user.name, "HOME=" + user.home});
}

void complete_user_variables(std::vector<std::string>& env, const User& user) {
  std::vector<std::string> chosen;
  for (const auto& [name, value] : {std::pair{"USER", user.name}, {"LOGNAME", user.name}, {"HOME", user.home}}) {
    const std::string start = std::string(name) + "=";
    const auto given = std::ranges::find_if(env, [&](const std::string& pair) { return pair.starts_with(start); });
    const char* const agents = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing sets one
    const bool is_from_job = given != env.end() && (agents == nullptr || *given != start + agents);
    chosen.push_back(is_from_job ? *given : start + value);
  }
  copy_user_variables(env, chosen);
}

void copy_user_variables(std::vector<std::string>& env, const std::vector<std::string>& of_task) {
  std::erase_if(env, is_user_variable);
  std::ranges::copy_if(of_task, std::back_inserter(env), is_user_variable);
}

std::expected<User, NoUser> find_user(const std::string& name, const std::string& passwd_file) {
  User user;
  const int in_file = passwd_file.empty() ? ENOENT : find_in_file(name, passwd_file, user);
  if (in_file == 0) return user;
  if (may_pass(in_file)) return std::unexpected(NoUser{errno_text("user: read " + passwd_file, in_file), in_file});
  std::vector<char> buffer(entry_bytes);
  passwd entry{};
  passwd* found = nullptr;
  const int error = ::getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr && error != 0 && error != ENOENT && error != ESRCH)
    return std::unexpected(NoUser{errno_text("user: lookup " + name, error), error});
  if (found == nullptr) return std::unexpected(NoUser{"user: unknown user " + name});
  user = describe(entry);
  constexpr int max_groups = 1024;
  std::vector<gid_t> groups(max_groups);
  int count = max_groups;
  if (::getgrouplist(name.c_str(), entry.pw_gid, groups.data(), &count) >= 0)
    user.ids.groups.assign(groups.begin(), groups.begin() + count);
  return user;
}

std::string find_denied_id(const TaskUser& user, const std::string& denied_uids, const std::string& denied_gids) {
  if (is_listed(denied_uids, user.uid)) return "uid " + std::to_string(user.uid);
  for (const auto gid : user.groups)
    if (is_listed(denied_gids, gid)) return "gid " + std::to_string(gid);
  return is_listed(denied_gids, user.gid) ? "gid " + std::to_string(user.gid) : "";
}

}  // namespace io_real::host
