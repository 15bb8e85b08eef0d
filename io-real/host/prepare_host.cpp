#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>

#include "io-real/host/host.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"

namespace io_real::host {

std::string Host::prepare(const Config& config) {
  struct Folder {
    const std::filesystem::path& path;
    mode_t mode;
  };
  for (const auto& [path, mode] : {Folder{config.state_dir, 0700}, Folder{config.alloc_dir, 0711}}) {
    std::error_code error;
    const bool made = std::filesystem::create_directories(path, error);
    if (error) return "mkdir " + path.string() + ": " + error.message();
    if (made && ::chmod(path.c_str(), mode) != 0) {
      std::string failed = errno_text("chmod " + path.string(), errno);
      ::rmdir(path.c_str());  // or the next start would take its mode for the operator's choice
      return failed;
    }
    if (::access(path.c_str(), W_OK | X_OK) != 0) return errno_text("access " + path.string(), errno);
  }
  // Without it, each task that runs would seem to be of an earlier boot.
  return boot_id().empty() ? errno_text(std::string("read ") + boot_id_file, errno) : "";
}

}  // namespace io_real::host
