// Carries out RunProgram and EndWork for a Host: starts a program on a worker thread, and hands it to Programs.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "core/world/world.hpp"
#include "io-real/host/aside.hpp"
#include "io-real/host/programs/programs.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {

class HelperPrograms {
 public:
  HelperPrograms(boost::asio::io_context& loop, const LaunchPad& pad, Aside aside,
                 std::function<void(core::world::Event)> deliver)
      : loop_(loop), pad_(pad), aside_(std::move(aside)), deliver_(std::move(deliver)), programs_(loop) {}

  /// Delivers ProgramRan, unless EndWork comes first.
  void carry_out(const core::world::RunProgram& effect);
  void carry_out(const core::world::EndWork& effect);
  /// Runs a program and calls `done`. One without a token, such as a probe of the fingerprint, cannot be ended.
  void run(const core::world::RunProgram& effect, Programs::Done done);

 private:
  void started(const core::world::RunProgram& effect, StartedProgram program, Programs::Done done);
  void limit_start(core::world::WorkToken token);

  boost::asio::io_context& loop_;
  const LaunchPad& pad_;
  Aside aside_;
  std::function<void(core::world::Event)> deliver_;
  Programs programs_;
  std::map<core::world::WorkToken, std::uint64_t> work_;  // the program of each; 0 while it is being started
  std::map<core::world::WorkToken, std::shared_ptr<boost::asio::steady_timer>> start_timers_;
};

}  // namespace io_real::host
