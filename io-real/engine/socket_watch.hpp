// Watches a Unix socket's path for changes, without polling.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

namespace io_real::engine {

/// Calls `changed` whenever `path` or one of its parents may have been created or had its permissions changed. begin()
/// returns false if no inotify watch is available.
class SocketWatch {
 public:
  SocketWatch(boost::asio::io_context& loop, std::string path, std::function<void()> changed);
  bool begin();
  void end();

 private:
  void watch_folders();
  void wait();

  std::string path_;
  std::function<void()> changed_;
  boost::asio::posix::stream_descriptor events_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // lets queued handlers detect that this object is gone
};

}  // namespace io_real::engine
