// A dockerd and a registry of the test's own, and an agent's driver that speaks to them.
#pragma once

#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/drivers/driver.hpp"
#include "io-real/host/system/fd.hpp"

namespace tests {

/// tests/e2e/docker_engine.py as a process. It ends with this object, with all that it started.
class RealEngine {
 public:
  RealEngine();
  ~RealEngine();
  RealEngine(const RealEngine&) = delete;
  RealEngine& operator=(const RealEngine&) = delete;

  /// What the machine lacks to run one, or "". An engine that failed to start lacks nothing, and has no `image`.
  const std::string& missing() const { return missing_; }
  /// "stop", "start", "kill", "registry-stop", "registry-start"
  void tell(const std::string& order);

  std::string endpoint;
  std::string image;  // in the registry

 private:
  std::string line();

  std::string missing_;
  int process_ = 0;
  io_real::host::Fd to_;
  std::FILE* from_ = nullptr;
};

/// One life of an agent, as far as its docker driver goes.
class DockerAgent {
 public:
  DockerAgent(const std::filesystem::path& folder, const std::string& endpoint);
  ~DockerAgent();

  void start(const std::string& task, boost::json::value config);
  void recover(const std::string& task, const std::string& container);
  void signal(const std::string& task, const std::string& name);
  void kill(const std::string& task);
  void forget(const std::string& task);
  void run(const std::string& task, std::vector<std::string> argv);

  /// The next news that is a `Wanted`; a failure, and an empty one, when none comes in time.
  template <class Wanted>
  Wanted wait_for();
  /// Lets time pass until the driver waits for nothing but the engine's going.
  void run_for(core::Duration time);

 private:
  struct Parts;
  bool turn(core::Duration longest);
  std::vector<core::drivers::News>& news();
  std::string told();
  std::unique_ptr<Parts> parts_;
};

}  // namespace tests
