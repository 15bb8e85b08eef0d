// Runs an agent component and a simulated Consul on one virtual clock.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "core/consul/consul.hpp"
#include "io-sim/consul.hpp"

namespace tests {

class Beside {
 public:
  explicit Beside(core::consul::Config config = {}) : config_(std::move(config)) { start(); }

  /// Starts the agent with no state from earlier runs.
  void start() {
    consul.emplace(config_, core::consul::Asker::client, core::Rng(1));
    consul->registry().set_mark("node-1", "10.0.0.1:4646");
    open_.clear();
  }
  void want(const std::string& owner, std::vector<core::consul::Registration> services) {
    consul->want(now, owner, std::move(services));
  }
  /// Advances time. Each request gets its response after a short delay.
  void run(core::Duration time) {
    const core::Instant end = now.instant + time;
    for (;;) {
      while (!open_.empty()) {
        const core::world::CallHttp call = std::move(open_.front());
        open_.erase(open_.begin());
        now.instant += core::Duration{1'000'000};
        core::world::Effects effects;
        last = consul->handle(now, answer(call), effects);
        take(effects);
      }
      if (consul->deadline() > end) break;
      now.instant = std::max(now.instant, consul->deadline());
      core::world::Effects effects;
      consul->wake(now, effects);
      take(effects);
    }
    now.instant = std::max(now.instant, end);
  }
  std::vector<std::string> listed() const {
    std::vector<std::string> out;
    for (const auto& [id, entry] : there.services()) out.emplace_back(id);
    return out;
  }

  core::Now now{{1'000'000'000}, {1'700'000'000'000'000'000}};
  io_sim::Consul there{"box"};
  std::optional<core::consul::Consul> consul;
  core::consul::Consul::News last;
  std::vector<std::string> asked;  // method and path
  std::vector<std::string> log;

 private:
  core::world::HttpAnswered answer(const core::world::CallHttp& call) {
    if (there.is_up()) return there.answer(call);
    return {.token = call.token, .status = 0, .headers = {}, .body = {}, .error = "connection refused"};
  }
  void take(core::world::Effects& effects) {
    for (core::world::Effect& effect : effects) {
      if (auto* call = core::base::get_if<core::world::CallHttp>(&effect)) {
        asked.push_back(call->method + " " + call->url.substr(call->url.find('/', 8)));
        open_.push_back(std::move(*call));
      } else if (const auto* line = core::base::get_if<core::world::Logged>(&effect)) {
        log.push_back(line->message);
      }
    }
  }

  core::consul::Config config_;
  std::vector<core::world::CallHttp> open_;
};

inline core::consul::Registration service(const std::string& id, std::int32_t port = 80) {
  core::consul::Registration out;
  out.id = "_nomad-task-" + id;
  out.name = "web";
  out.port = port;
  out.meta = {{core::consul::Registry::mark_key, "node-1@10.0.0.1:4646"}};
  core::consul::Check check{.name = "alive", .tcp = "10.0.0.1:80", .interval = std::chrono::seconds(10)};
  check.id = core::consul::check_id(out.id, check);
  out.checks.push_back(check);
  return out;
}

}  // namespace tests
