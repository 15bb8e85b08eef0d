// A driver whose tasks are processes that the host starts and keeps for us (core/world/host.hpp): the host's own events
// tell the client how they are.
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
  /// What it can do on this host; `driver` is filled in.
  virtual Found judge(const world::HostFingerprinted& host) = 0;
  /// Fills in what is the driver's own: command, arguments, isolation. The rest of `start` is as the order has it.
  virtual std::expected<void, Refused> prepare(const TaskOrder& order, world::StartTask& start) = 0;
  /// Removes the variables that a task is not to get. `config` is null for a program that runs beside the task.
  virtual void hide_variables(const boost::json::value& /*config*/, std::map<std::string, std::string>& /*env*/) const {
  }

 private:
  std::string name_;
};

}  // namespace core::drivers
