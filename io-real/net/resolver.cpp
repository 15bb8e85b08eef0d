// getaddrinfo on threads of our own: Asio's resolver has one thread, and joins it at exit, so a name server
// that does not answer would hold up both the other names and the end of the process.
#include "io-real/net/resolver.hpp"

#include <deque>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "io-real/thread/signals_blocked.hpp"

namespace io_real::net {
namespace world = core::world;

/// Shared with the lookup threads, which may outlive the Resolver.
struct Resolver::State {
  std::mutex mutex;
  std::deque<world::ResolveName> waiting;
  std::size_t threads = 0;
  bool closed = false;
  Report report;
};

Resolver::Resolver(Report report) : state_(std::make_shared<State>()) { state_->report = std::move(report); }

Resolver::~Resolver() {
  const std::lock_guard lock(state_->mutex);
  state_->closed = true;
  state_->waiting.clear();
}

void Resolver::carry_out(world::ResolveName name) {
  std::unique_lock lock(state_->mutex);
  if (state_->waiting.size() == max_waiting_lookups)
    return state_->report(world::NameResolved{name.token, {}, "too many concurrent DNS lookups"});
  state_->waiting.push_back(std::move(name));
  if (state_->threads == max_lookup_threads) return;
  ++state_->threads;
  lock.unlock();
  const thread::SignalsBlocked blocked;
  std::thread([state = state_] {
    std::unique_lock held(state->mutex);
    while (!state->waiting.empty()) {
      const auto asked = std::move(state->waiting.front());
      state->waiting.pop_front();
      held.unlock();
      const Addresses found = look_up(asked.name);
      auto answer =
          found ? world::NameResolved{asked.token, *found, ""} : world::NameResolved{asked.token, {}, found.error()};
      held.lock();
      if (!state->closed) state->report(std::move(answer));
    }
    --state->threads;
  }).detach();
}

}  // namespace io_real::net
