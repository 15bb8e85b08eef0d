// The images of a simulated engine. An image exists once its pull completes. A pull is aborted if its caller
// disconnects.
#pragma once

#include <map>
#include <set>
#include <string>

#include "io-sim/engine/http.hpp"
#include "io-sim/host/task_life.hpp"

namespace io_sim::engine {

class Images {
 public:
  static std::string pulled_name(const Request& request);

  Reply inspect(const std::string& name, const ImageLife& life);
  Reply pull(const Request& request, const ImageLife& life, core::Duration usual);
  /// Simulates loading an image archive. The next missing image that is inspected is assumed to have been in the
  /// archive.
  Reply load();
  Reply remove(const std::string& name, bool is_in_use);

  void answered(core::world::EngineCallId call);
  void cancel(core::world::EngineCallId call) { pulls_.erase(call); }
  void cancel_all() { pulls_.clear(); }

  const std::set<std::string>& names() const { return names_; }

 private:
  std::set<std::string> names_;
  std::map<core::world::EngineCallId, std::string> pulls_;
  bool loaded_ = false;
};

}  // namespace io_sim::engine
