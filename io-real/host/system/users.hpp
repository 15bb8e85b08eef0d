// Looks up the users that tasks run as.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

struct User {
  std::string name;
  std::string home;
  TaskUser ids;
};

/// A failed user lookup. `error` is the errno, or 0 if the user does not exist.
struct NoUser {
  std::string text;
  int error = 0;
};

/// Looks in the file `passwd`, if given, and then in the host's user database.
std::expected<User, NoUser> find_user(const std::string& name, const std::string& passwd = "");

/// Replaces USER, LOGNAME and HOME in `env` ("NAME=value").
void set_user_variables(std::vector<std::string>& env, const User& user);
/// Sets USER, LOGNAME and HOME only if they are missing or inherited from the agent.
void complete_user_variables(std::vector<std::string>& env, const User& user);
/// Copies USER, LOGNAME and HOME from `of_task` to `env`.
void copy_user_variables(std::vector<std::string>& env, const std::vector<std::string>& of_task);

/// Checks the user's UID and GIDs against deny lists such as "0,1000-1999". Returns the first denied ID, such as "uid
/// 0" or "gid 1000", or "" if none is denied.
std::string find_denied_id(const TaskUser& user, const std::string& denied_uids, const std::string& denied_gids);

}  // namespace io_real::host
