#include "io-real/engine/given_paths.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>

#include "io-real/engine/endpoint.hpp"
#include "io-real/host/alloc/alloc_access.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::engine {
namespace {

// The engine creates missing mount sources, so check the existing part of the path. A dangling symlink is unsafe: it
// may point anywhere once the engine has created another source.
bool stays_inside(const host::Folder& folder, std::filesystem::path path) {
  for (;; path = path.parent_path()) {
    if (folder.open(path, O_PATH)) return true;
    if (errno != ENOENT || path.empty() || folder.open(path, O_PATH | O_NOFOLLOW)) return false;
  }
}

bool is_safe(const std::filesystem::path& alloc_dir, const core::world::TaskKey& key,
             const core::world::GivenPath& given) {
  const auto whole = host::Folder::of_allocation(alloc_dir, key.alloc_id);
  if (!whole) return false;
  if (given.exact) return whole.open_exact(given.path) || errno == ENOENT;
  if (stays_inside(host::Folder::of_task(alloc_dir, key.alloc_id, key.task), given.path)) return true;
  // The job may name another task's directory or the allocation directory directly, but not through a symlink.
  return whole.open_exact(given.path) || errno == ENOENT;
}

}  // namespace

std::string refusal_of_paths(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call) {
  for (const core::world::GivenPath& given : call.paths)
    if (!is_safe(alloc_dir, call.task, given)) return given.refusal;
  return "";
}

bool admit_engine(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call) {
  if (!call.rootless) return true;
  const std::string socket = parse_endpoint(call.endpoint).value_or(Endpoint{}).path;
  struct stat status{};
  if (!socket.empty() && ::stat(socket.c_str(), &status) != 0) return false;
  if (status.st_uid != 0) return host::admit_user(alloc_dir, call.task.alloc_id, status.st_uid);
  const auto alloc = host::Folder::of_allocation(alloc_dir, call.task.alloc_id).exact_folder("");
  return alloc && host::set_access(alloc, {}, true);
}

host::Fd open_body_file(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call) {
  if (call.task.alloc_id.empty()) return host::Fd(::open(call.body_file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  return host::Folder::of_task(alloc_dir, call.task.alloc_id, call.task.task).open_to_read(call.body_file);
}

}  // namespace io_real::engine
