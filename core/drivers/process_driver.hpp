// Base class for drivers whose tasks are processes that the host starts and supervises (core/world/host.hpp). The host
// reports task state directly to the client.
#pragma once

#include <expected>
#include <optional>

#include "core/drivers/driver.hpp"

namespace core::drivers {

class ProcessDriver : public Driver {
 public:
  void begin(Now now, const world::HostFingerprinted& host, Out& out) final;
  void start(Now now, TaskOrder order, Out& out) final;
  void recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
               Out& out) final;
  void signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) override;
  void kill(Now now, const world::TaskKey& key, Out& out) final;
  void adjust(Now now, world::AdjustTask wanted, Out& out) final;
  void run(Now now, world::RunProgram program, Out& out) final;
  void open_session(Now now, const world::OpenSession& session, Out& out) final;
  void tell_session(Now now, const SessionWord& word, Out& out) final;
  void measure(Now now, const world::MeasureTask& what, Out& out) final;

 protected:
  /// Returns the driver's fingerprint for this host, with `driver` set.
  virtual Found judge(const world::HostFingerprinted& host) = 0;
  /// Sets the driver-specific fields of `start`: command, arguments and isolation. The other fields come from `order`.
  virtual std::expected<void, Refused> prepare(const TaskOrder& order, world::StartTask& start) = 0;
  /// Removes the environment variables that the task must not see. `config` is null when the environment is for an
  /// additional program, such as a script check.
  virtual void hide_variables(const boost::json::value& /*config*/, std::map<std::string, std::string>& /*env*/) const {
  }

 private:
  std::string name_;
};

}  // namespace core::drivers
