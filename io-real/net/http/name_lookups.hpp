// Resolves hostnames for the dialers of one loop. Each name is resolved on its own thread, and concurrent requests for
// it share the result, so a slow lookup does not delay other names. Internal to this directory.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "io-real/net/lookup.hpp"

namespace io_real::net::http {

/// Maximum number of distinct names being resolved. Further lookups fail.
inline constexpr std::size_t max_names_at_once = 256;

/// An Asio service. Get the loop's instance with boost::asio::use_service<NameLookups>(loop).
class NameLookups : public boost::asio::execution_context::service {
 public:
  using key_type = NameLookups;
  static inline boost::asio::execution_context::id id;
  using LookUp = std::function<Addresses(const std::string& name)>;
  using Done = std::function<void(const Addresses&)>;

  /// `loop` must be an io_context. `blocking` is the resolver function, which runs on separate threads.
  explicit NameLookups(boost::asio::execution_context& loop, LookUp blocking = look_up);

  /// Resolves `name` and calls `done` on the loop's thread, never before this function returns.
  void find(const std::string& name, Done done);

 private:
  struct Shared;
  struct Waiting {
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> keeps_loop_running;
    std::vector<Done> all;
  };
  /// Does not wait for lookups in progress, which can take 30 seconds.
  void shutdown() override;
  void found(const std::string& name, const Addresses& addresses);

  boost::asio::io_context& loop_;
  std::shared_ptr<Shared> shared_;
  std::map<std::string, Waiting> waiting_;
};

}  // namespace io_real::net::http
