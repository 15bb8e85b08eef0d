#include "core/drivers/engine/engine_driver.hpp"

#include <algorithm>
#include <utility>

namespace core::drivers::engine {

EngineDriver::EngineDriver(std::unique_ptr<Dialect> dialect, Settings settings, std::size_t number)
    : dialect_(std::move(dialect)),
      settings_(std::move(settings)),
      api_(number, settings_.call_timeout),
      programs_(number),
      images_(api_, *dialect_, settings_, programs_),
      removals_(api_, settings_),
      watch_(api_, *dialect_),
      containers_(api_, *dialect_, settings_, host_, watch_, images_, removals_, programs_),
      pins_(api_, *dialect_),
      execs_(api_),
      sessions_(api_) {}

void EngineDriver::connect(Now now, const world::HostFingerprinted& host, std::string endpoint, bool is_podman,
                           Out& out) {
  host_ = facts_of(host);
  api_.set_endpoint(std::move(endpoint));
  api_.set_podman(is_podman);
  Turn turn{now, out};
  watch_.begin(turn);
}

void EngineDriver::launch(Now now, Containers::Plan plan, Out& out) {
  Turn turn{now, out};
  // A second pull could fail, and the old allocation is stopped by now.
  if (end_early_pulls(turn, plan.key) && plan.image.archive.empty()) plan.image.fresh = false;
  if (plan.key.task.empty())
    containers_.hold_network(turn, std::move(plan));
  else
    containers_.start(turn, std::move(plan));
  settle(turn);
}

void EngineDriver::pull_early(Now now, const world::TaskKey& key, std::expected<std::vector<ImageWish>, Refused> images,
                              Out& out) {
  if (!images) {
    out.news.emplace_back(Prefetched{key, std::move(images.error())});
    return;
  }
  std::erase_if(*images, [](const ImageWish& image) { return !image.archive.empty(); });
  early_pulls_[key] = std::move(*images);
  Turn turn{now, out};
  pull_next(turn, key);
  settle(turn);
}

void EngineDriver::pull_next(Turn& turn, const world::TaskKey& key) {
  const std::vector<ImageWish>& missing = early_pulls_.at(key);
  if (missing.empty())
    turn.out.news.emplace_back(Prefetched{key});
  else
    images_.want(turn, key, missing.front());
}

bool EngineDriver::end_early_pulls(Turn& turn, const world::TaskKey& key) {
  const auto missing = early_pulls_.extract(key);
  if (!missing) return false;
  images_.cancel(turn, key);
  return missing.mapped().empty();
}

void EngineDriver::recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
                           Out& out) {
  Turn turn{now, out};
  containers_.recover(turn, key, handle, logs);
}

void EngineDriver::signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) {
  Turn turn{now, out};
  containers_.signal(turn, key, signal);
}

void EngineDriver::kill(Now now, const world::TaskKey& key, Out& out) {
  Turn turn{now, out};
  containers_.kill(turn, key);
}

// Only the cpuset is updated; the engine maintains the other limits. The engine treats an empty cpuset as "no change",
// so all cores are listed explicitly instead.
void EngineDriver::adjust(Now now, world::AdjustTask wanted, Out& out) {
  Turn turn{now, out};
  const auto started = containers_.started(wanted.key);
  if (!started) return;
  const auto or_all = [this](const std::string& cores) { return cores.empty() ? host_.all_cores : cores; };
  pins_.pin(turn, wanted.key, started->container, or_all(started->cores), or_all(cores_of(wanted.limits)));
}

void EngineDriver::run(Now now, world::RunProgram program, Out& out) {
  Turn turn{now, out};
  const std::string container = program.inside ? containers_.running(*program.inside) : "";
  if (container.empty())
    out.news.emplace_back(world::ProgramRan{.token = program.token, .error = "the task is not running"});
  else
    execs_.run(turn, container, std::move(program));
}

void EngineDriver::open_session(Now now, const world::OpenSession& session, Out& out) {
  Turn turn{now, out};
  const std::string container = containers_.running(session.inside);
  if (container.empty())
    out.news.emplace_back(world::SessionEnded{session.session, 0, "the task is not running"});
  else
    sessions_.open(turn, container, session);
}

void EngineDriver::tell_session(Now now, const SessionWord& word, Out& out) {
  Turn turn{now, out};
  sessions_.tell(turn, word);
}

void EngineDriver::measure(Now now, const world::MeasureTask& what, Out& out) {
  Turn turn{now, out};
  const std::string container = containers_.running(what.key);
  if (container.empty())
    out.news.emplace_back(world::TaskMeasured{.token = what.token, .error = "the task is not running"});
  else
    sessions_.measure(turn, container, what);
}

void EngineDriver::test_port(Now now, const world::TaskKey& key, std::int32_t port, Out& out) {
  Turn turn{now, out};
  containers_.test_port(turn, key, port);
}

void EngineDriver::forget(Now now, const world::TaskKey& key, Out& out) {
  Turn turn{now, out};
  end_early_pulls(turn, key);
  containers_.forget(turn, key);
  pins_.forget(key);
}

void EngineDriver::abandon(Now now, const world::TaskKey& key, Out& out) {
  Turn turn{now, out};
  containers_.abandon(turn, key);
}

void EngineDriver::release_network(Now now, const std::string& alloc_id, Out& out) {
  Turn turn{now, out};
  containers_.release_network(turn, alloc_id);
}

void EngineDriver::handle(Now now, const world::EngineAnswered& event, Out& out) {
  Turn turn{now, out};
  api_.heard(event);
  const bool was_up = watch_.is_up();
  const bool is_of_watch = watch_.handle(turn, event);
  if (!is_of_watch && event.code == world::ErrorCode::not_connected) watch_.on_not_connected(turn);
  if (is_of_watch) {
    if (watch_.take_change()) out.news.emplace_back(found());
    if (watch_.is_up() && !was_up) containers_.on_engine_up(turn);
  } else if (!images_.handle(turn, event) && !containers_.handle(turn, event) && !execs_.handle(turn, event) &&
             !sessions_.handle(turn, event) && !pins_.handle(turn, event)) {
    removals_.handle(turn, event, [this] { return tracked_containers(); });
  }
  settle(turn);
}

void EngineDriver::handle(Now now, const world::ProgramRan& event, Out& out) {
  Turn turn{now, out};
  programs_.handle(turn, event);
  settle(turn);
}

void EngineDriver::wake(Now now, Out& out) {
  Turn turn{now, out};
  watch_.wake(turn);
  images_.wake(turn);
  containers_.wake(turn);
  execs_.wake(turn);
  pins_.wake(turn);
  removals_.wake(turn, watch_.is_up());
  settle(turn);
}

Instant EngineDriver::deadline() const {
  return std::min({images_.deadline(), containers_.deadline(), removals_.deadline(), watch_.deadline(),
                   execs_.deadline(), pins_.deadline()});
}

void EngineDriver::settle(Turn& turn) {
  for (const Images::Result& result : images_.take_results()) {
    const auto early = early_pulls_.find(result.key);
    if (early == early_pulls_.end()) {
      containers_.on_image(turn, result);
    } else if (result.refused) {
      early_pulls_.erase(early);
      turn.out.news.emplace_back(Prefetched{result.key, *result.refused});
    } else {
      early->second.erase(early->second.begin());
      pull_next(turn, result.key);
      settle(turn);
    }
  }
}

}  // namespace core::drivers::engine
