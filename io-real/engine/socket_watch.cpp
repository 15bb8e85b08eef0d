#include "io-real/engine/socket_watch.hpp"

#include <sys/inotify.h>
#include <unistd.h>

#include <filesystem>
#include <utility>

namespace io_real::engine {

namespace asio = boost::asio;
namespace fs = std::filesystem;

SocketWatch::SocketWatch(asio::io_context& loop, std::string path, std::function<void()> changed)
    : path_(std::move(path)), changed_(std::move(changed)), events_(loop) {}

bool SocketWatch::begin() {
  const int events = ::inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
  if (events < 0) return false;
  boost::system::error_code error;
  events_.assign(events, error);
  watch_folders();
  wait();
  return true;
}

void SocketWatch::end() {
  boost::system::error_code ignored;
  events_.close(ignored);
}

// Watches the parent directory, or the nearest existing ancestor. If the path is a symlink, also watches its target.
void SocketWatch::watch_folders() {
  constexpr std::uint32_t wanted = IN_CREATE | IN_MOVED_TO | IN_ATTRIB | IN_ONLYDIR;
  std::error_code ignored;
  for (fs::path path : {fs::path(path_), fs::read_symlink(path_, ignored)}) {
    if (path.empty()) continue;
    if (path.is_relative()) path = fs::path(path_).parent_path() / path;
    for (path = path.parent_path(); ::inotify_add_watch(events_.native_handle(), path.c_str(), wanted) < 0;) {
      if (path == path.parent_path()) break;
      path = path.parent_path();
    }
  }
}

void SocketWatch::wait() {
  const auto read = asio::posix::descriptor_base::wait_read;
  events_.async_wait(read, [this, alive = std::weak_ptr(alive_)](const boost::system::error_code& stopped) {
    if (stopped || alive.expired()) return;
    char events[4096];
    while (::read(events_.native_handle(), events, sizeof events) > 0) continue;
    watch_folders();
    wait();
    changed_();
  });
}

}  // namespace io_real::engine
