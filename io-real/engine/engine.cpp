#include "io-real/engine/engine.hpp"

#include <map>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "io-real/engine/call.hpp"
#include "io-real/engine/collector.hpp"

namespace io_real::engine {

namespace asio = boost::asio;
namespace world = core::world;

class Engine::Impl {
 public:
  Impl(asio::io_context& loop, Config config, Deliver deliver)
      : loop_(loop), config_(std::move(config)), deliver_(std::move(deliver)) {}

  void call(const world::CallEngine& what) {
    calls_[what.call] = std::make_unique<Call>(loop_, config_.alloc_dir, what, [this](world::EngineAnswered answer) {
      // Release the ID first, because delivering the answer may start a call with the same ID. The old call's handler
      // is still on the stack.
      if (!answer.more) forget(calls_, answer.call);
      deliver_(std::move(answer));
    });
  }
  void collect(const world::CollectContainerLogs& what) {
    const CollectorPlace place{.alloc_dir = config_.alloc_dir, .state_dir = config_.state_dir};
    collectors_[what.call] =
        std::make_unique<Collector>(loop_, place, what, [this, call = what.call](std::string error) {
          forget(collectors_, call);
          deliver_(world::EngineAnswered{call, 0, "", false, std::move(error)});
        });
  }
  void give(const world::SendToEngine& word) {
    if (const auto found = calls_.find(word.call); found != calls_.end()) found->second->give(word);
  }
  void end(world::EngineCallId call) {
    calls_.erase(call);
    if (const auto ended = collectors_.extract(call)) ended.mapped()->stop();
  }

 private:
  template <class Owner>
  void forget(std::map<world::EngineCallId, std::unique_ptr<Owner>>& all, world::EngineCallId call) {
    if (auto done = all.extract(call)) asio::post(loop_, [last = std::move(done.mapped())] {});
  }

  asio::io_context& loop_;
  Config config_;
  Deliver deliver_;
  std::map<world::EngineCallId, std::unique_ptr<Call>> calls_;
  std::map<world::EngineCallId, std::unique_ptr<Collector>> collectors_;
};

Engine::Engine(asio::io_context& loop, Config config, Deliver deliver)
    : impl_(std::make_unique<Impl>(loop, std::move(config), std::move(deliver))) {}
Engine::~Engine() = default;

void Engine::carry_out(const world::CallEngine& effect) { impl_->call(effect); }
void Engine::carry_out(const world::EndEngineCall& effect) { impl_->end(effect.call); }
void Engine::carry_out(const world::SendToEngine& effect) { impl_->give(effect); }
void Engine::carry_out(const world::CollectContainerLogs& effect) { impl_->collect(effect); }

}  // namespace io_real::engine
