// The users that tasks run as, by the names that jobs have for them.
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

/// Why a user cannot be had; `error` is the errno of a lookup that failed, 0 when there is none of that name.
struct NoUser {
  std::string text;
  int error = 0;
};

/// By the file `passwd` where one is given and has the name, else by what the host knows.
std::expected<User, NoUser> find_user(const std::string& name, const std::string& passwd = "");

/// Replaces USER, LOGNAME and HOME in `env` ("NAME=value").
void set_user_variables(std::vector<std::string>& env, const User& user);
/// The same for those that `env` lacks or has inherited from the agent.
void complete_user_variables(std::vector<std::string>& env, const User& user);
/// Replaces them in `env` by those that `of_task` has.
void copy_user_variables(std::vector<std::string>& env, const std::vector<std::string>& of_task);

/// The first id of the user's that is in a list of numbers and ranges ("0,1000-1999"): "uid 0"; "" when none is.
std::string find_denied_id(const TaskUser& user, const std::string& denied_uids, const std::string& denied_gids);

}  // namespace io_real::host
