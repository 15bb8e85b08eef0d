#include "core/drivers/docker/engine_watch.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace core::drivers::docker {
namespace {

constexpr Duration answer_patience = 1min;
constexpr Duration longest_pause = 30s;  // Nomad looks this often

}  // namespace

void EngineWatch::begin(Turn& turn) {
  if (!config_.tls.cert.empty() || !config_.tls.key.empty() || !config_.tls.ca.empty()) {
    state_ = State::down;
    turn.out.news.emplace_back(
        Found{.driver = "docker",
              .detected = false,
              .healthy = false,
              .health_description = "TLS to the docker daemon is not supported: use its Unix socket",
              .attributes = {}});
    return;
  }
  look(turn, false);
}

void EngineWatch::ask(Turn& turn, world::CallEngine call, Step then) {
  call_ = api_.send(std::move(call), turn);
  then_ = then;
}

void EngineWatch::look(Turn& turn, bool when_there) {
  look_at_ = Instant::never();
  api_.forget_waits();
  // Without a level of the API: which ones there are is what is asked.
  world::CallEngine call = api_.request("GET", "/version");
  call.target = "/version";
  call.patience = answer_patience;
  call.when_there = when_there;
  ask(turn, std::move(call), &EngineWatch::on_version);
}

bool EngineWatch::handle(Turn& turn, const Answer& answer) {
  if (then_ == nullptr || answer.call != call_) return false;
  (this->*then_)(turn, answer);
  return true;
}

void EngineWatch::on_version(Turn& turn, const Answer& answer) {
  if (!succeeded(answer)) return gone(turn, answer);
  const boost::json::value version = body_of(answer);
  api_.agree(text_at(version, "/ApiVersion"), text_at(version, "/MinAPIVersion"));
  podman_ = text_at(version, "/Components/0/Name").starts_with("Podman");
  attributes_ = {{"driver.docker", "1"}, {"driver.docker.version", text_at(version, "/Version")}};
  if (config_.allow_privileged) attributes_["driver.docker.privileged.enabled"] = "true";
  if (config_.volumes.enabled) attributes_["driver.docker.volumes.enabled"] = "true";
  if (config_.pids_limit > 0) attributes_["driver.docker.pids.limit"] = std::to_string(config_.pids_limit);
  ask(turn, api_.request("GET", "/info"), &EngineWatch::on_info);
}

void EngineWatch::on_info(Turn& turn, const Answer& answer) {
  if (broke(answer)) return gone(turn, answer);
  const boost::json::value info = body_of(answer);
  if (std::string type = text_at(info, "/OSType"); !type.empty())
    attributes_["driver.docker.os_type"] = std::move(type);
  if (const auto* runtimes = value_at(info, "/Runtimes"); runtimes != nullptr && runtimes->is_object()) {
    std::vector<std::string> names;
    for (const auto& [name, what] : runtimes->get_object()) names.emplace_back(name);
    std::ranges::sort(names);
    attributes_["driver.docker.runtimes"] = fmt::format("{}", fmt::join(names, ","));
  }
  ask(turn, api_.request("GET", podman_ ? "/networks/podman" : "/networks/bridge"), &EngineWatch::on_bridge);
}

void EngineWatch::on_bridge(Turn& turn, const Answer& answer) {
  if (broke(answer)) return gone(turn, answer);
  if (std::string ip = text_at(body_of(answer), "/IPAM/Config/0/Gateway"); !ip.empty())
    attributes_["driver.docker.bridge_ip"] = std::move(ip);
  state_ = State::up;
  detected_ = true;
  failures_ = 0;
  turn.out.news.emplace_back(Found{.driver = "docker",
                                   .detected = true,
                                   .healthy = true,
                                   .health_description = "Healthy",
                                   .attributes = attributes_});
  watch(turn);
}

void EngineWatch::watch(Turn& turn) {
  // Docker tells that its configuration was read again, which may have changed its runtimes; Podman has no such event.
  const std::string filters = podman_ ? R"({"type":["system"]})" : R"({"type":["daemon"],"event":["reload"]})";
  world::CallEngine call = api_.request("GET", "/events?filters=" + escaped(filters));
  call.in_pieces = true;
  call.patience = {};
  ask(turn, std::move(call), &EngineWatch::on_event);
}

void EngineWatch::on_event(Turn& turn, const Answer& answer) {
  if (answer.more && answer.status / 100 == 2) {
    turn.out.world.emplace_back(world::EndEngineCall{answer.call});
    return look(turn, false);
  }
  if (answer.more) return;
  if (answer.status / 100 == 2 || broke(answer)) return look(turn, false);
  // It has no such stream: then it is looked at as often as Nomad does.
  look_at_ = turn.now.instant + longest_pause;
}

void EngineWatch::gone(Turn& turn, const Answer& answer) {
  if (state_ != State::down)
    turn.out.news.emplace_back(Found{.driver = "docker",
                                     .detected = detected_,
                                     .healthy = false,
                                     .health_description = "Failed to connect to docker daemon",
                                     .attributes = {}});
  state_ = State::down;
  // Nobody listens: the shell waits for that to change. Who listens and does not answer is asked again, ever later.
  if (answer.code == world::ErrorCode::not_connected) return look(turn, true);
  look_at_ = turn.now.instant + std::min(backoff(++failures_ + 3), longest_pause);
}

void EngineWatch::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (look_at_ == Instant::never()) turn.out.world.emplace_back(world::EndEngineCall{call_});
  look(turn, false);
}

Instant EngineWatch::deadline() const {
  const bool holds_stream = then_ == &EngineWatch::on_event && look_at_ == Instant::never();
  return holds_stream ? api_.waits_since() + longest_pause : look_at_;
}

}  // namespace core::drivers::docker
