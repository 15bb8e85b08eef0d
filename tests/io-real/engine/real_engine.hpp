// A private dockerd and registry, and a docker driver connected to them.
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

/// Runs tests/e2e/docker_engine.py. The destructor stops that process and everything it started.
class RealEngine {
 public:
  RealEngine();
  ~RealEngine();
  RealEngine(const RealEngine&) = delete;
  RealEngine& operator=(const RealEngine&) = delete;

  /// Returns the missing prerequisite, or "". If the engine failed to start, both this and `image` are empty.
  const std::string& missing() const { return missing_; }
  /// Sends one of "stop", "start", "kill", "registry-stop" or "registry-start".
  void tell(const std::string& order);

  std::string endpoint;
  std::string image;  // name of the test image in the private registry

 private:
  std::string line();

  std::string missing_;
  int process_ = 0;
  io_real::host::Fd to_;
  std::FILE* from_ = nullptr;
};

/// The docker driver of one agent process.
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

  /// Returns the next driver event of type `Wanted`. On timeout, fails the test and returns an empty event.
  template <class Wanted>
  Wanted wait_for();
  /// Runs the driver for `time`.
  void run_for(core::Duration time);

 private:
  struct Parts;
  bool turn(core::Duration longest);
  std::vector<core::drivers::News>& news();
  std::string told();
  std::unique_ptr<Parts> parts_;
};

}  // namespace tests
