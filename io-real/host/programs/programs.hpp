// Tracks running programs (program.hpp) until they exit, time out or are cancelled. All calls are made on the loop's
// thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>

#include "core/world/work.hpp"
#include "io-real/host/programs/program.hpp"

namespace io_real::host {

class Programs {
 public:
  using Done = std::function<void(core::world::ProgramRan)>;

  explicit Programs(boost::asio::io_context& loop) : loop_(loop) {}
  ~Programs();
  Programs(const Programs&) = delete;
  Programs& operator=(const Programs&) = delete;

  /// Takes ownership of a started program and returns an ID for `end`. `done` is called once, unless `end` is called
  /// first.
  std::uint64_t add(const core::world::RunProgram& what, StartedProgram started, Done done);
  void end(std::uint64_t program);

 private:
  struct Running;
  struct Stream;

  void wait_for_end(const std::shared_ptr<Running>& program, core::Duration timeout);
  static void read_on(const std::shared_ptr<Running>& program, Stream& stream);
  void finish(const std::shared_ptr<Running>& program, Failure failure);

  boost::asio::io_context& loop_;
  std::map<std::uint64_t, std::shared_ptr<Running>> running_;
  std::uint64_t last_ = 0;
};

}  // namespace io_real::host
