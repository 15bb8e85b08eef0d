#include "agent/daemon/calls_thread.hpp"

#include <cstdint>
#include <cstdlib>
#include <map>
#include <thread>
#include <utility>
#include <variant>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "io-real/host/alloc/task_files.hpp"
#include "io-real/host/programs/programs.hpp"
#include "io-real/outgoing/calls.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace agent::daemon {

namespace world = core::world;

struct CallsThread::Impl {
  boost::asio::io_context context{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{context.get_executor()};
  std::function<void(world::Event)> deliver;
  io_real::outgoing::Calls calls{context, deliver};
  io_real::host::Programs programs{context};
  std::map<world::WorkToken, std::uint64_t> running;  // maps each token to its ID in `programs`
  std::thread thread;

  explicit Impl(std::function<void(world::Event)> to) : deliver(std::move(to)), thread([this] { context.run(); }) {}
  ~Impl() {
    context.stop();
    thread.join();
  }

  void on(const world::CallHttp& effect) { calls.carry_out(effect); }
  void on(const world::ConnectTcp& effect) { calls.carry_out(effect); }
  void on(const world::ReadTaskFile& effect) { deliver(io_real::host::read_task_file({}, effect)); }
  void on(const world::RunProgram& effect) {
    const char* const path = std::getenv("PATH");
    auto started = io_real::host::start_program({}, path == nullptr ? "" : path, effect);
    if (!started)
      return deliver(
          world::ProgramRan{.token = effect.token, .error = started.error().text, .code = started.error().code});
    running[effect.token] = programs.add(effect, std::move(*started), [this](world::ProgramRan ran) {
      running.erase(ran.token);
      deliver(std::move(ran));
    });
  }
  void on(const world::EndWork& effect) {
    calls.carry_out(effect);
    if (const auto program = running.extract(effect.token)) programs.end(program.mapped());
  }
};

CallsThread::CallsThread(std::function<void(core::world::Event)> deliver) {
  const io_real::thread::SignalsBlocked blocked;
  impl_ = std::make_unique<Impl>(std::move(deliver));
}

CallsThread::~CallsThread() = default;

void CallsThread::carry_out(io_real::loop::WorkEffect effect) {
  boost::asio::post(impl_->context, [impl = impl_.get(), effect = std::move(effect)] {
    core::base::visit([impl](const auto& each) { impl->on(each); }, effect);
  });
}

}  // namespace agent::daemon
