#include "io-real/volumes/volumes.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <span>
#include <vector>
#include "io-real/host/system/folder.hpp"
#include "io-real/volumes/grpc.hpp"

namespace io_real::volumes {
namespace {

namespace fs = std::filesystem;
using Result = std::expected<std::string, std::string>;

std::unexpected<std::string> failed(std::string_view what, const std::string& path, int error = errno) {
  return std::unexpected(fmt::format("{} {}: {}", what, path, std::strerror(error)));
}

std::string list_plugins(const fs::path& folder) {
  std::string out;
  if (!fs::exists(folder)) return out;
  for (const fs::directory_entry& file : fs::directory_iterator(folder))
    if (::access(file.path().c_str(), X_OK) == 0 && file.is_regular_file())
      out += file.path().filename().string() + '\0';
  return out;
}

Result make_volume(const std::string& path, mode_t mode, uid_t uid, gid_t gid) {
  fs::create_directories(fs::path(path).parent_path());
  if (::mkdir(path.c_str(), 0700) != 0) return errno == EEXIST ? Result() : failed("mkdir", path);
  if (::chown(path.c_str(), uid, gid) == 0 && ::chmod(path.c_str(), mode) == 0) return {};
  const int error = errno;
  ::rmdir(path.c_str());
  return failed("set owner and mode of", path, error);
}

// Creates world-writable directories below a private `top`. A containerized plugin may run as any user, and sees only
// the directories below `top`.
void make_folders(const fs::path& top, std::span<const std::string> paths) {
  fs::create_directories(top);
  fs::permissions(top, fs::perms::owner_all);
  ::umask(0);
  for (const std::string& path : paths) fs::create_directories(path);
}

// Removes the sockets and empty directories in `paths`, and their empty parents below `top`. Never removes a regular
// file or a non-empty directory, because a volume may still be mounted there.
void prune(const std::string& top, std::span<const std::string> paths) {
  for (const std::string& path : paths) {
    std::error_code ignored;
    if (fs::is_socket(path, ignored)) ::unlink(path.c_str());
    for (fs::path at = path; at.native().starts_with(top + "/"); at = at.parent_path()) ::rmdir(at.c_str());
  }
}

// Deletes the volume's directory. Anything mounted inside it is left in place and makes the removal fail.
Result remove_volume(const fs::path& path) {
  const host::Folder parent = host::Folder::at(path.parent_path());
  const bool is_gone = parent ? parent.remove(path.filename()) : errno == ENOENT;
  return is_gone ? Result() : failed("remove", path);
}

Result carry_out(std::string_view what, const std::string& path, std::span<const std::string> more) {
  if (what == "plugins") return list_plugins(path);
  if (what == "stat") return ::access(path.c_str(), F_OK) == 0 ? Result() : failed("stat", path);
  if (what == "grpc" && more.size() == 1) {
    const char* const timeout = std::getenv("GRPC_TIMEOUT");
    return call_grpc(path, more[0], {std::istreambuf_iterator<char>(std::cin), {}}, timeout != nullptr ? timeout : "");
  }
  if (what == "mkdir" && more.size() == 3)
    return make_volume(path, static_cast<mode_t>(std::stoll(more[0])), static_cast<uid_t>(std::stoll(more[1])),
                       static_cast<gid_t>(std::stoll(more[2])));
  if (what == "remove") return remove_volume(path);
  if (what == "folders")
    make_folders(path, more);
  else if (what == "prune")
    prune(path, more);
  else
    return std::unexpected("unknown operation");
  return {};
}

}  // namespace

int volumes_main(int argc, char** argv) {
  if (argc < 4) return 2;
  Result result;
  try {
    result = carry_out(argv[2], argv[3], std::vector<std::string>(argv + 4, argv + argc));
  } catch (const std::exception& error) {
    result = std::unexpected(error.what());
  }
  if (result)
    std::cout << *result << std::flush;
  else
    std::cerr << result.error();
  return result && std::cout ? 0 : 1;
}

}  // namespace io_real::volumes
