#include "io-real/host/supervisor/task_command.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::host {
namespace {

// Opens a path from the job. Magic links such as /proc/self/fd/3 are not followed, because they could lead to host
// files.
Fd open_in_own_root(const std::string& path, int flags) { return Folder::at("/").open_as_root(path, flags); }

}  // namespace

bool enter_folder_in_root(const std::string& path) {
  const Fd folder = open_in_own_root(path, O_PATH | O_DIRECTORY);
  return folder && ::fchdir(folder.get()) == 0;
}

std::vector<std::string> places_of_command(const std::string& command) {
  const std::string relative = std::filesystem::path(command).relative_path().string();
  return {"/local/" + relative, '/' + relative};
}

std::string find_command_in_root(const std::string& command) {
  std::vector<std::string> places = places_of_command(command);
  if (!command.contains('/'))
    for (const char* const folder : {"/usr/local/bin/", "/usr/bin/", "/bin/"}) places.push_back(folder + command);
  for (const std::string& place : places) {
    std::string path = std::filesystem::path(place).lexically_normal().string();
    const Fd file = open_in_own_root(path, O_RDONLY | O_NONBLOCK);
    if (file && make_executable(file)) return path;
    if (may_pass(errno)) return "";
  }
  return errno = 0, "";
}

bool make_executable(const Fd& file) {
  struct stat status{};
  if (::fstat(file.get(), &status) != 0) return false;
  if (!S_ISREG(status.st_mode)) return errno = EACCES, false;
  // Ignore a permanent chmod error, because a host file may be mounted read-only and its mode may already be
  // sufficient.
  return (status.st_mode & 0111) == 0111 || ::fchmod(file.get(), (status.st_mode & 0777) | 0111) == 0 ||
         !may_pass(errno);
}

}  // namespace io_real::host
