#include "io-real/fetch/beneath.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace io_real::fetch {

using host::Fd;

std::optional<std::vector<std::string>> components_of(std::string_view path) {
  if (path.starts_with('/') || path.find('\0') != std::string_view::npos) return std::nullopt;
  std::vector<std::string> components;
  while (!path.empty()) {
    const auto one = path.substr(0, path.find('/'));
    if (one == "..") return std::nullopt;
    if (!one.empty() && one != ".") components.emplace_back(one);
    path.remove_prefix(std::min(path.size(), one.size() + 1));
  }
  return components;
}

Fd make_folders(int root, const std::vector<std::string>& components) {
  constexpr int folder = O_RDONLY | O_DIRECTORY;
  Fd at = open_below(root, ".", folder);
  std::string path;
  for (const auto& name : components) {
    if (!at) return at;
    path += path.empty() ? name : '/' + name;
    if (::mkdirat(at.get(), name.c_str(), 0755) != 0 && errno != EEXIST) return Fd();
    // Resolve from the root each time, because a symlink may point upwards as long as it stays below the root.
    at = open_below(root, path, folder);
  }
  return at;
}

std::string walk_error(std::string_view path, int error) {
  if (error == EXDEV) return std::string(path) + ": a symlink in the path escapes the directory";
  return host::errno_text(path, error);
}

}  // namespace io_real::fetch
