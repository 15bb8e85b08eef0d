// The order in which the loop hands events to its machine, when many wait.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "io-real/loop/loop.hpp"
#include "tests/io-real/loop/quiet_loop.hpp"
#include "tests/io-real/loop/toy_machine.hpp"

namespace {

namespace world = core::world;
using tests::loop::loopback;
using tests::loop::open;
using tests::loop::quiet;
using tests::loop::Toy;

// So that a machine may gather what comes together.
TEST(Loop, WakesAMachineThatIsDueWhenAllIsToldThatCameTogether) {
  const auto loop = open(quiet());
  std::string told;
  Toy* self = nullptr;
  Toy toy([&](core::Now now, const world::Event& event, world::Effects& effects) {
    if (core::base::holds_alternative<world::Computed>(event)) {
      told += 'c';
      self->wake_at = now.instant;
      return;
    }
    if (told.empty()) {
      for (std::uint64_t i = 1; i <= 3; ++i) loop->post(world::Computed{{i}});
      return;
    }
    told += 'w';
    // Due once more, and then no more.
    self->wake_at = told.ends_with("ww") ? core::Instant::never() : now.instant;
    if (told.ends_with("ww")) effects.push_back(world::Exited{4, ""});
  });
  self = &toy;
  EXPECT_EQ(loop->run(toy, nullptr, nullptr), 4);
  EXPECT_EQ(told, "cccww");
}

TEST(Loop, PeersWaitWhileTooManyEventsDo) {
  // A crowd that sends faster than the machine handles. What is read and not handled yet is bounded, and whoever
  // waited is heard to the end.
  constexpr std::size_t peers = 100;
  constexpr std::size_t bytes_each = 1 << 20;
  auto config = quiet();
  config.rpc = loopback;
  config.stream_limits.connections_per_ip = peers;
  const auto loop = open(std::move(config));
  std::uint64_t next_stream = 2;
  std::size_t received = 0;
  std::size_t ended = 0;
  bool crowded = false;
  Toy toy([&](core::Now, const world::Event& event, world::Effects& effects) {
    if (core::base::holds_alternative<world::Woken>(event) && next_stream == 2)
      for (std::size_t i = 0; i < peers; ++i, next_stream += 2) {
        effects.push_back(world::OpenStream{{next_stream}, *loop->rpc_address()});
        effects.push_back(world::SendStream{{next_stream}, std::string(bytes_each, 'x')});
        effects.push_back(world::CloseStream{{next_stream}});
      }
    if (const auto* bytes = core::base::get_if<world::StreamReceived>(&event)) received += bytes->bytes.size();
    if (std::exchange(crowded, true) == false)
      for (std::size_t i = 0; i < 2 * io_real::loop::max_waiting_events; ++i) loop->post(world::Computed{{i}});
    if (core::base::holds_alternative<world::StreamClosed>(event) && ++ended == peers)
      effects.push_back(world::Exited{0, ""});
  });
  EXPECT_EQ(loop->run(toy, nullptr, nullptr), 0);
  EXPECT_EQ(received, peers * bytes_each);
}

TEST(Loop, AnUrgentStreamIsReadBeforeACrowdThatSentEarlier) {
  constexpr std::uint64_t peers = 450;  // the last one is urgent
  auto config = quiet();
  config.rpc = loopback;
  config.stream_limits.connections_per_ip = peers;
  const auto loop = open(std::move(config));
  std::uint64_t received = 0;
  bool has_opened = false;
  Toy toy([&](core::Now, const world::Event& event, world::Effects& effects) {
    const auto send_on_all = [&] {
      for (std::uint64_t i = 1; i <= peers; ++i) effects.push_back(world::SendStream{{2 * i}, i == peers ? "!" : "."});
    };
    if (!std::exchange(has_opened, true)) {
      for (std::uint64_t i = 1; i <= peers; ++i) effects.push_back(world::OpenStream{{2 * i}, *loop->rpc_address()});
      send_on_all();
    }
    const auto* bytes = core::base::get_if<world::StreamReceived>(&event);
    if (bytes == nullptr) return;
    if (bytes->bytes == "!" && !toy.urgent.empty()) return effects.push_back(world::Exited{0, ""});
    if (bytes->bytes == "!") toy.urgent.push_back(bytes->stream);
    if (++received == peers) send_on_all();
  });
  EXPECT_EQ(loop->run(toy, nullptr, nullptr), 0);
  EXPECT_LT(received - peers, peers * 2 / 3);
}

TEST(Loop, AnUrgentStreamOvertakesAFullQueueAndKeepsItsOwnOrder) {
  constexpr std::size_t crowd = 20 * io_real::loop::max_waiting_events;
  auto config = quiet();
  config.rpc = loopback;
  const auto loop = open(std::move(config));
  bool has_opened = false;
  std::size_t handled = 0;
  std::string received;
  Toy toy([&](core::Now, const world::Event& event, world::Effects& effects) {
    if (!std::exchange(has_opened, true)) {
      effects.push_back(world::OpenStream{{2}, *loop->rpc_address()});
      effects.push_back(world::SendStream{{2}, "0"});
    }
    if (core::base::holds_alternative<world::Computed>(event)) ++handled;
    const auto* bytes = core::base::get_if<world::StreamReceived>(&event);
    if (bytes == nullptr) return;
    if (toy.urgent.empty())
      for (std::size_t i = 0; i < crowd; ++i) loop->post(world::Computed{{i}});
    toy.urgent = {bytes->stream};
    received += bytes->bytes;
    if (received.size() == 4) return effects.push_back(world::Exited{0, ""});
    effects.push_back(world::SendStream{{2}, std::to_string(received.size())});
  });
  EXPECT_EQ(loop->run(toy, nullptr, nullptr), 0);
  EXPECT_EQ(received, "0123");
  EXPECT_LT(handled, crowd / 2);
}

TEST(Loop, AMachineThatIsDueIsWokenBetweenSlowEvents) {
  constexpr std::size_t crowd = 100;
  const auto loop = open(quiet());
  std::size_t handled = 0;
  Toy toy([&](core::Now now, const world::Event& event, world::Effects& effects) {
    if (core::base::holds_alternative<world::Woken>(event) && handled != 0) effects.push_back(world::Exited{0, ""});
    if (!core::base::holds_alternative<world::Computed>(event)) return;
    ++handled;
    toy.wake_at = now.instant;
    std::this_thread::sleep_for(std::chrono::milliseconds{10});
  });
  for (std::size_t i = 0; i < crowd; ++i) loop->post(world::Computed{{i}});
  EXPECT_EQ(loop->run(toy, nullptr, nullptr), 0);
  EXPECT_LT(handled, 10);
}

TEST(Loop, EventsOfOneSourceKeepTheirOrder) {
  const auto loop = open(quiet());
  constexpr std::uint64_t each = 5000;
  constexpr std::uint64_t sources = 3;
  std::vector<std::uint64_t> last(sources);
  std::uint64_t count = 0;
  Toy toy([&](core::Now, const world::Event& event, world::Effects& effects) {
    const auto* done = core::base::get_if<world::Computed>(&event);
    if (!done) return;
    auto& expected = last[done->token.value / each];
    EXPECT_EQ(done->token.value % each, expected++);
    if (++count == sources * each) effects.push_back(world::Exited{0, ""});
  });
  std::vector<std::thread> threads;
  for (std::uint64_t source = 0; source < sources; ++source)
    threads.emplace_back([&, source] {
      for (std::uint64_t i = 0; i < each; ++i) loop->post(world::Computed{{source * each + i}});
    });
  EXPECT_EQ(loop->run(toy, nullptr, nullptr), 0);
  for (auto& thread : threads) thread.join();
}

}  // namespace
