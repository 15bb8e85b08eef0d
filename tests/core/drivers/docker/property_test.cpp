// For any requests, lost responses, agent crashes and engine outages: a task never has more than one container, every
// start finishes, and nothing remains after all tasks are removed.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>
#include <boost/json/object.hpp>

#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

namespace drivers = core::drivers;
namespace world = core::world;
using namespace std::chrono_literals;

constexpr int task_count = 3;
const boost::json::value redis = boost::json::object{{"image", "redis:7"}};

// The client's view of a task.
enum class Known { nothing, starting, running };

class World {
 public:
  World() {
    for (int i = 0; i < task_count; ++i) jobs_.emplace_back("task" + std::to_string(i), redis, i + 1);
    rig_.loses_answer = [this] { return ++answers_ % loses_every_ == 0; };
    rig_.lives["task1"].runs = 20s;  // the other tasks run until they are stopped
  }

  void step(int what, int which, int time) {
    const DockerJob& job = jobs_[static_cast<std::size_t>(which)];
    Known& known = known_[job.key];
    switch (what) {
      case 0:
      case 1:
        if (known == Known::nothing) {
          known = Known::starting;
          rig_.start(job);
        }
        break;
      case 2:
        if (known != Known::nothing) call([&](auto& driver, auto now, auto& out) { driver.kill(now, job.key, out); });
        break;
      case 3:
        if (known == Known::running)
          call([&](auto& driver, auto now, auto& out) { driver.signal(now, job.key, "", out); });
        break;
      case 4:
        restart_agent();
        break;
      case 5:
        rig_.engine.is_up() ? rig_.engine.stop(rig_.now().instant) : rig_.engine.start(rig_.now().instant);
        break;
      default:
        loses_every_ = static_cast<unsigned>(which) + 3;
    }
    take_news();
    pass(std::chrono::milliseconds(time));
  }

  // Stops and removes all tasks, without faults.
  void close() {
    rig_.loses_answer = nullptr;
    rig_.engine.start(rig_.now().instant);
    pass(10min);
    for (const DockerJob& job : jobs_) call([&](auto& driver, auto now, auto& out) { driver.kill(now, job.key, out); });
    pass(10min);
    for (const auto& [key, known] : known_) RC_ASSERT(known == Known::nothing);
    for (const DockerJob& job : jobs_)
      call([&](auto& driver, auto now, auto& out) { driver.forget(now, job.key, out); });
    pass(1h);
    RC_ASSERT(rig_.engine.containers().size() == 0U);
    RC_ASSERT(rig_.driver().deadline().ns == core::Instant::never().ns);
  }

 private:
  template <class Call>
  void call(Call what) {
    rig_.with_driver([&](drivers::Driver& driver, core::Now now, drivers::Out& out) { what(driver, now, out); });
  }
  void pass(core::Duration time) {
    rig_.pass(time);
    take_news();
    std::map<std::string, int> running;
    for (const auto& [id, container] : rig_.engine.containers())
      if (container.state == io_sim::Engine::Container::State::running) ++running[container.name];
    for (const auto& [name, count] : running) RC_ASSERT(count == 1);
  }
  void restart_agent() {
    rig_.news.clear();
    rig_.restart_agent();
    for (auto& [key, known] : known_) {
      if (known == Known::nothing) continue;
      world::TaskHandle handle;
      if (known == Known::running) handle.container = containers_[key];
      known = Known::starting;
      call([&](auto& driver, auto now, auto& out) { driver.recover(now, key, handle, {}, out); });
    }
  }
  void take_news() {
    for (const drivers::News& news : std::exchange(rig_.news, {})) {
      if (const auto* started = core::base::get_if<world::TaskStarted>(&news)) {
        RC_ASSERT(known_[started->key] == Known::starting);
        known_[started->key] = Known::running;
        containers_[started->key] = started->handle.container;
      } else if (const auto* refused = core::base::get_if<drivers::NotStarted>(&news)) {
        RC_ASSERT(known_[refused->key] == Known::starting);
        known_[refused->key] = Known::nothing;
      } else if (const auto* exited = core::base::get_if<world::TaskExited>(&news)) {
        RC_ASSERT(known_[exited->key] != Known::nothing);
        known_[exited->key] = Known::nothing;
      } else if (const auto* lost = core::base::get_if<world::TaskLost>(&news)) {
        RC_ASSERT(known_[lost->key] != Known::nothing);
        known_[lost->key] = Known::nothing;
      }
    }
  }

  DockerRig rig_;
  std::vector<DockerJob> jobs_;
  std::map<world::TaskKey, Known> known_;
  std::map<world::TaskKey, std::string> containers_;
  unsigned answers_ = 0;
  unsigned loses_every_ = 1000;
};

RC_GTEST_PROP(DockerProperty, OneContainerATaskAndNothingLeft, ()) {
  World world;
  const auto steps = *rc::gen::container<std::vector<std::tuple<int, int, int>>>(
      rc::gen::tuple(rc::gen::inRange(0, 7), rc::gen::inRange(0, task_count), rc::gen::inRange(0, 5000)));
  for (const auto& [what, which, time] : steps) world.step(what, which, time);
  world.close();
}

}  // namespace
}  // namespace tests
