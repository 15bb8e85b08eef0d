#include "agent/daemon/host_thread.hpp"

#include <thread>
#include <variant>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io-real/engine/engine.hpp"
#include "io-real/host/alloc/task_socket.hpp"
#include "io-real/host/programs/sessions.hpp"
#include "io-real/outgoing/calls.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace agent::daemon {
namespace {

template <class Effect, class Carrier>
concept CarriedBy = requires(Carrier& carrier, const Effect& effect) { carrier.carry_out(effect); };

}  // namespace

struct HostThread::Impl {
  boost::asio::io_context context{1};
  // Has the context take its own descriptors now, and not when the first work comes and there may be none left.
  boost::asio::steady_timer first_use{context};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{context.get_executor()};
  io_real::fetch::Fetcher fetcher;
  io_real::host::Host host;
  io_real::engine::Engine engine;
  io_real::outgoing::Calls calls;
  io_real::host::Sessions sessions;
  io_real::host::Plugins plugins;
  std::thread thread;

  Impl(const io_real::host::Host::Config& config, io_real::fetch::Fetcher::Config fetches,
       const std::function<void(core::world::Event)>& deliver, io_real::host::Plugins::WhenHandled when_handled)
      : fetcher(context, std::move(fetches), deliver),
        host(context, config, deliver),
        engine(context, {.alloc_dir = config.alloc_dir, .state_dir = config.state_dir}, deliver),
        calls(context, deliver),
        sessions(context, config.state_dir, deliver),
        plugins(context, config.state_dir, deliver, std::move(when_handled)),
        thread([this] { context.run(); }) {}
  ~Impl() {
    context.stop();
    thread.join();
  }

  template <class OneOf>
  void post(OneOf effect) {
    boost::asio::post(context, [this, effect = std::move(effect)] {
      core::base::visit([this](const auto& each) { this->on(each); }, effect);
    });
  }

  // An effect that no carrier takes does not compile. Nor does one that several take, until it has its own overload.
  void on(const CarriedBy<io_real::fetch::Fetcher> auto& effect) { fetcher.carry_out(effect); }
  void on(const CarriedBy<io_real::host::Host> auto& effect) { host.carry_out(effect); }
  void on(const CarriedBy<io_real::engine::Engine> auto& effect) { engine.carry_out(effect); }
  void on(const CarriedBy<io_real::outgoing::Calls> auto& effect) { calls.carry_out(effect); }
  void on(const CarriedBy<io_real::host::Sessions> auto& effect) { sessions.carry_out(effect); }
  void on(const CarriedBy<io_real::host::Plugins> auto& effect) { plugins.carry_out(effect); }
  void on(const core::world::EndWork& effect) {
    host.carry_out(effect);
    fetcher.carry_out(effect);
    calls.carry_out(effect);
  }
  void on(const core::world::RemoveAllocDir& effect) {
    fetcher.carry_out(effect);
    host.carry_out(effect);
  }
};

HostThread::HostThread(io_real::host::Host::Config config, io_real::fetch::Fetcher::Config fetches,
                       std::function<void(core::world::Event)> deliver,
                       io_real::host::Plugins::WhenHandled when_handled)
    : alloc_dir_(config.alloc_dir) {
  const io_real::thread::SignalsBlocked blocked;  // the host starts threads, too
  impl_ = std::make_unique<Impl>(config, std::move(fetches), deliver, std::move(when_handled));
}

HostThread::~HostThread() = default;

std::expected<int, std::string> HostThread::open(const core::world::OpenTaskSocket& wanted) {
  auto socket = io_real::host::open_task_socket(alloc_dir_, wanted);
  if (!socket) return std::unexpected(std::move(socket.error()));
  return socket->release();
}
void HostThread::remove(const core::world::CloseTaskSocket& gone) {
  io_real::host::remove_task_socket(alloc_dir_, gone);
}

void HostThread::carry_out(io_real::loop::WorkEffect effect) { impl_->post(std::move(effect)); }
void HostThread::carry_out(io_real::loop::ClientEffect effect) { impl_->post(std::move(effect)); }

}  // namespace agent::daemon
