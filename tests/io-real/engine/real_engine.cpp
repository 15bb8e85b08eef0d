#include "tests/io-real/engine/real_engine.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <utility>

#include <gtest/gtest.h>
#include <boost/asio/io_context.hpp>
#include <boost/json/parse.hpp>

#include "core/drivers/docker/docker.hpp"
#include "io-real/engine/engine.hpp"
#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/system/files.hpp"
#include "tests/support/paths.hpp"

namespace tests {
namespace {

namespace drivers = core::drivers;
namespace world = core::world;

constexpr std::chrono::seconds patience{60};
const std::string alloc_id = "8a7f1c2e-0000-4000-8000-000000000001";

}  // namespace

RealEngine::RealEngine() {
  int to[2];
  int from[2];
  EXPECT_EQ(::pipe2(to, O_CLOEXEC), 0);
  EXPECT_EQ(::pipe2(from, O_CLOEXEC), 0);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, to[0], 0);
  ::posix_spawn_file_actions_adddup2(&files, from[1], 1);
  std::string python = "python3";
  std::string script = tests::source_dir() + "/tests/e2e/docker_engine.py";
  char* arguments[] = {python.data(), script.data(), nullptr};
  EXPECT_EQ(::posix_spawnp(&process_, "python3", &files, nullptr, arguments, environ), 0);
  ::posix_spawn_file_actions_destroy(&files);
  ::close(to[0]);
  ::close(from[1]);
  to_.reset(to[1]);
  from_ = ::fdopen(from[0], "r");
  boost::system::error_code error;
  const boost::json::value told = boost::json::parse(line(), error);
  const auto text = [&](std::string_view pointer) {
    boost::system::error_code none;
    const auto* const found = told.find_pointer(pointer, none);
    return found != nullptr && found->is_string() ? std::string(found->get_string()) : std::string{};
  };
  missing_ = text("/missing");
  endpoint = "unix://" + text("/socket");
  image = text("/image");
}

RealEngine::~RealEngine() {
  to_.reset();
  if (process_ > 0) ::waitpid(process_, nullptr, 0);
  if (from_ != nullptr) std::fclose(from_);
}

std::string RealEngine::line() {
  char text[4096];
  return std::fgets(text, sizeof text, from_) == nullptr ? "" : text;
}

void RealEngine::tell(const std::string& order) {
  EXPECT_TRUE(io_real::host::write_all(to_.get(), order + '\n'));
  EXPECT_EQ(line(), "done\n") << order;
}

struct DockerAgent::Parts {
  boost::asio::io_context loop{1};
  std::filesystem::path folder;
  std::unique_ptr<drivers::Driver> driver;
  std::vector<drivers::News> news;
  std::vector<std::string> told;
  std::unique_ptr<io_real::engine::Engine> engine;

  static core::Now now() {
    return {{std::chrono::steady_clock::now().time_since_epoch().count()},
            {std::chrono::system_clock::now().time_since_epoch().count()}};
  }
  template <class Call>
  void with_driver(Call call) {
    world::Effects effects;
    drivers::Out out{effects, news};
    call(*driver, now(), out);
    for (const world::Effect& effect : effects)
      core::base::visit(
          [&]<class T>(const T& what) {
            if constexpr (requires { engine->carry_out(what); }) engine->carry_out(what);
          },
          effect);
  }
};

DockerAgent::DockerAgent(const std::filesystem::path& folder, const std::string& endpoint)
    : parts_(std::make_unique<Parts>()) {
  Parts& parts = *parts_;
  parts.folder = folder;
  parts.driver = drivers::docker::make({.plugin = {{"endpoint", endpoint}},
                                        .options = {},
                                        .chroot_env = {},
                                        .alloc_dir = (folder / "allocs").string(),
                                        .node_name = "node"});
  parts.engine = std::make_unique<io_real::engine::Engine>(
      parts.loop, io_real::engine::Engine::Config{.alloc_dir = folder / "allocs", .state_dir = folder / "state"},
      [&parts](world::Event event) {
        const auto& answered = core::base::get<world::EngineAnswered>(event);
        parts.told.push_back(std::to_string(answered.status) + ' ' + answered.error + answered.body.substr(0, 200));
        parts.with_driver(
            [&](drivers::Driver& driver, core::Now now, drivers::Out& out) { driver.handle(now, answered, out); });
      });
  parts.with_driver([](drivers::Driver& driver, core::Now now, drivers::Out& out) {
    world::HostFingerprinted host;
    host.cpu_mhz = 4000;
    host.cpu_cores = 2;
    driver.begin(now, host, out);
  });
}

DockerAgent::~DockerAgent() = default;

bool DockerAgent::turn(core::Duration longest) {
  Parts& parts = *parts_;
  const core::Duration until_due = parts.driver->deadline() - Parts::now().instant;
  parts.loop.restart();
  parts.loop.run_one_for(std::clamp<core::Duration>(until_due, core::Duration{1}, longest));
  if (parts.driver->deadline() <= Parts::now().instant)
    parts.with_driver([](drivers::Driver& driver, core::Now now, drivers::Out& out) { driver.wake(now, out); });
  return true;
}

void DockerAgent::run_for(core::Duration time) {
  const auto until = std::chrono::steady_clock::now() + time;
  while (std::chrono::steady_clock::now() < until) turn(std::chrono::milliseconds(10));
}

std::vector<drivers::News>& DockerAgent::news() { return parts_->news; }

std::string DockerAgent::told() {
  std::string all;
  for (const std::string& each : parts_->told) all += each + '\n';
  for (const auto& each : parts_->news)
    if (const auto* refused = core::base::get_if<drivers::NotStarted>(&each)) all += refused->why.error + '\n';
  return all;
}

template <class Wanted>
Wanted DockerAgent::wait_for() {
  const auto until = std::chrono::steady_clock::now() + patience;
  while (std::chrono::steady_clock::now() < until) {
    for (auto each = news().begin(); each != news().end(); ++each)
      if (const auto* wanted = core::base::get_if<Wanted>(&*each)) {
        Wanted found = *wanted;
        news().erase(each);
        return found;
      }
    turn(std::chrono::seconds(1));
  }
  ADD_FAILURE() << "it did not come; what came: " << told();
  return {};
}
template drivers::Found DockerAgent::wait_for();
template drivers::NotStarted DockerAgent::wait_for();
template world::TaskStarted DockerAgent::wait_for();
template world::TaskExited DockerAgent::wait_for();
template world::TaskLost DockerAgent::wait_for();
template world::ProgramRan DockerAgent::wait_for();

void DockerAgent::start(const std::string& name, boost::json::value config) {
  io_real::host::make_alloc_dir(parts_->folder / "allocs", {.alloc_id = alloc_id, .tasks = {name}, .data_from = ""});
  core::model::Allocation alloc;
  alloc.id = alloc_id;
  core::model::TaskGroup group;
  core::model::Task task;
  task.name = name;
  world::TaskLimits limits;
  limits.cpu_mhz = 100;
  limits.memory_mb = 64;
  parts_->with_driver([&](drivers::Driver& driver, core::Now now, drivers::Out& out) {
    driver.start(now,
                 {.key = {alloc_id, name},
                  .alloc = alloc,
                  .group = group,
                  .task = task,
                  .config = std::move(config),
                  .env = {{"GREETING", "hello"}},
                  .alloc_dir = (parts_->folder / "allocs" / alloc_id).string(),
                  .mounts = {},
                  .limits = limits,
                  .logs = {}},
                 out);
  });
}
void DockerAgent::recover(const std::string& task, const std::string& container) {
  world::TaskHandle handle;
  handle.container = container;
  parts_->with_driver([&](drivers::Driver& driver, core::Now now, drivers::Out& out) {
    driver.recover(now, {alloc_id, task}, handle, {}, out);
  });
}
void DockerAgent::signal(const std::string& task, const std::string& name) {
  parts_->with_driver([&](drivers::Driver& driver, core::Now now, drivers::Out& out) {
    driver.signal(now, {alloc_id, task}, name, out);
  });
}
void DockerAgent::kill(const std::string& task) {
  parts_->with_driver(
      [&](drivers::Driver& driver, core::Now now, drivers::Out& out) { driver.kill(now, {alloc_id, task}, out); });
}
void DockerAgent::forget(const std::string& task) {
  parts_->with_driver(
      [&](drivers::Driver& driver, core::Now now, drivers::Out& out) { driver.forget(now, {alloc_id, task}, out); });
}
void DockerAgent::run(const std::string& task, std::vector<std::string> argv) {
  parts_->with_driver([&](drivers::Driver& driver, core::Now now, drivers::Out& out) {
    driver.run(now,
               {.token = {7},
                .argv = std::move(argv),
                .env = {{"MORE", "of it"}},
                .input = "",
                .inside = world::TaskKey{alloc_id, task},
                .timeout = patience,
                .output_limit = 1000},
               out);
  });
}

}  // namespace tests
