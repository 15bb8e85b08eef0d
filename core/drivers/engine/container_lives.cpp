// Implements the container lifecycle after the container has started. containers.cpp covers creating and starting it.
#include <utility>

#include <fmt/format.h>

#include "core/drivers/engine/containers.hpp"
#include "core/model/event_details.hpp"

namespace core::drivers::engine {
namespace {

constexpr Duration engine_timeout = 5min;    // a task is lost if its state is unknown for this long
constexpr Duration engine_boot_time = 1min;  // how long the engine may take to start after a reboot
constexpr Duration inspect_interval = 5s;    // poll interval while the engine is unresponsive
constexpr Duration first_health_read = 5s;
constexpr Duration wait_pause = 100ms;
constexpr Duration kill_pause = 1s;
// Maximum time to wait for a task's logs to be written before its exit is reported.
constexpr Duration output_timeout = 5s;
constexpr Duration removal_timeout = 30s;
constexpr Duration removal_delay = 10s;

}  // namespace

// Returns the addresses in the first network that has assigned one. Podman's default bridge is named "podman".
world::TaskHandle Containers::addresses_of(const boost::json::value& container) const {
  const boost::json::value* const networks = value_at(container, "/NetworkSettings/Networks");
  if (networks == nullptr || !networks->is_object()) return {};
  for (const auto& [name, network] : networks->get_object()) {
    world::TaskHandle out;
    out.address = text_at(network, "/IPAddress");
    out.address_ipv6 = text_at(network, "/GlobalIPv6Address");
    // A remote engine's path means nothing here.
    if (api_.endpoint().starts_with("unix://"))
      out.network_namespace = text_at(container, "/NetworkSettings/SandboxKey");
    out.in_named_network = settings_.advertises_all_addresses || (name != "bridge" && name != "podman");
    if (!out.address.empty() || !out.address_ipv6.empty()) return out;
  }
  return {};
}

void Containers::run(Turn& turn, Life& life) {
  life.stage = Stage::runs;
  life.lost_at = Instant::never();
  life.said_waiting = false;
  if (!std::exchange(life.told, true)) {
    const Life* const holder = life.joins_network ? find({life.plan.key.alloc_id, ""}) : nullptr;
    world::TaskHandle handle = holder != nullptr && life.addresses.address.empty() ? holder->addresses : life.addresses;
    handle.container = life.id;
    // A reboot of this machine does not stop the containers of a remote engine.
    if (api_.endpoint().starts_with("unix://")) handle.boot_id = host_.boot_id;
    tell(turn, world::TaskStarted{life.plan.key, std::move(handle)});
  }
  if (life.image.has_health_check && !is_network(life)) life.health_due = turn.now.instant + first_health_read;
  collect(turn, life);
  wait(turn, life);
  for (const std::string& signal : std::exchange(life.signals, {})) send_signal(turn, life, signal);
  if (life.killed) kill_now(turn, life);
  // Tasks may have started waiting for this network while its state was unknown.
  if (is_network(life)) on_network(turn, life.plan.key.alloc_id);
}

void Containers::collect(Turn& turn, Life& life) {
  if (life.plan.logs.disabled || !settings_.collects_logs || life.collecting.value != 0 || life.collected) return;
  life.collecting = api_.next_call();
  turn.out.world.emplace_back(world::CollectContainerLogs{.call = life.collecting,
                                                          .key = life.plan.key,
                                                          .endpoint = api_.endpoint(),
                                                          .container = life.id,
                                                          .tty = life.plan.tty,
                                                          .log_max_files = life.plan.logs.max_files,
                                                          .log_max_file_bytes = life.plan.logs.max_file_bytes,
                                                          .tls = api_.tls()});
}

void Containers::wait(Turn& turn, Life& life) { ask(turn, life, api_.wait_request(life.id), &Containers::on_waited); }

void Containers::on_waited(Turn& turn, Life& life, const Answer& answer) {
  if (succeeded(answer)) life.exit_code = exit_code_of(answer);
  look(turn, life);
}

void Containers::look(Turn& turn, Life& life) {
  // The previous network container runs until it is removed, and must not be mistaken for the new one.
  if (is_network(life) && !life.told && removals_.is_removing(container_name(life.plan.key)))
    return again(turn, life, wait_pause, &Containers::look);
  ask(turn, life, api_.request("GET", target(life, "/json")), &Containers::on_looked);
}

void Containers::on_looked(Turn& turn, Life& life, const Answer& answer) {
  if (succeeded(answer)) return on_found(turn, life, body_of(answer));
  if (answer.code == world::ErrorCode::no_resources) {
    // The engine is not at fault, so the container is never lost for this. An exit is reported without its details.
    life.lost_at = Instant::never();
    if (!life.exit_code) return drift(turn, life, reason(answer));
  } else if (answer.code == world::ErrorCode::not_connected && life.exit_code.value_or(-1) >= 0) {
    return on_ended_without_engine(turn, life);
  } else if (answer.code == world::ErrorCode::not_connected && !life.told &&
             Epoch{life.addresses.boot_id, ""}.is_over(epoch()) &&
             life.lost_at <= turn.now.instant + (engine_timeout - engine_boot_time)) {
    return end(turn, life, world::TaskExited{life.plan.key, -1, 0, false, true});  // no container survives a reboot
  } else if (answer.status != 404 || broke(answer)) {
    return drift(turn, life, reason(answer));
  }
  if (!life.exit_code) return lose(turn, life, "the container no longer exists");
  end(turn, life, world::TaskExited{life.plan.key, *life.exit_code, 0, false});
}

void Containers::on_found(Turn& turn, Life& life, const boost::json::value& container) {
  // Podman reports "stopping" between the stop signal and the container's exit.
  const bool runs = flag_at(container, "/State/Running") || text_at(container, "/State/Status") == "stopping";
  if (!life.told) {  // a recovered container: fill in the state that a start would have set
    life.id = text_at(container, "/Id");
    life.image.stop_signal = text_at(container, "/Config/StopSignal");
    life.image.has_health_check = !text_at(container, "/State/Health/Status").empty();
    life.plan.tty = flag_at(container, "/Config/Tty");
    life.plan.cores = text_at(container, "/HostConfig/CpusetCpus");
    life.epoch = Epoch::parse(text_at(container, fmt::format("/Config/Labels/{}", epoch_label)));
    const bool fetched = value_at(container, fmt::format("/Config/Labels/{}", fetched_label)) != nullptr;
    images_.hold(life.plan.key, text_at(container, "/Image"), fetched);
    life.joins_network = text_at(container, "/HostConfig/NetworkMode").starts_with("container:");
    if (!life.joins_network) life.addresses = addresses_of(container);
  }
  if (text_at(container, "/State/Status") == "created") {
    removals_.remove(turn, std::exchange(life.id, {}));
    return lose(turn, life, "the agent stopped before the container was started");
  }
  if (!runs && is_network(life) && !life.told) return begin_network(turn, life);
  if (!runs)
    return on_found_ended(
        turn, life,
        world::TaskExited{life.plan.key, static_cast<std::int32_t>(number_at(container, "/State/ExitCode")), 0,
                          flag_at(container, "/State/OOMKilled")});
  life.exit_code.reset();
  if (watch_.is_current()) life.epoch = epoch();
  if (life.stage == Stage::adrift) return run(turn, life);
  if (life.killed) kill_now(turn, life);
  again(turn, life, wait_pause, &Containers::wait);
}

// Polls the engine until the container's state is known. The task is lost after a timeout.
void Containers::drift(Turn& turn, Life& life, const std::string& why) {
  life.stage = Stage::adrift;
  // At startup, the Podman driver inspects containers before it has connected to the engine.
  const bool is_first_look = api_.is_podman() && !life.told && life.lost_at == Instant::never();
  if (!is_network(life) && !is_first_look && !std::exchange(life.said_waiting, true))
    turn.out.news.emplace_back(Said{life.plan.key,
                                    "Waiting for the container engine to respond",
                                    {{"error", why}, {model::event_detail::engine_unreachable, "true"}}});
  if (life.lost_at == Instant::never()) life.lost_at = turn.now.instant + engine_timeout;
  again(turn, life, inspect_interval, &Containers::look);
}

void Containers::on_engine_up(Turn& turn) {
  removals_.on_engine_up(turn);
  for (auto& [key, life] : lives_) {
    if (life.stage == Stage::runs && life.epoch.boot.empty()) life.epoch = epoch();  // release 0.3.0 set no epoch label
    // A container that was recovered before the engine's facts arrived may have outlived the epoch in its label.
    if (life.stage != Stage::adrift && (life.stage != Stage::runs || !life.epoch.is_over(epoch()))) continue;
    life.due = Instant::never();
    look(turn, life);
  }
}

void Containers::recover(Turn& turn, const world::TaskKey& key, const world::TaskHandle& handle,
                         const LogLimits& logs) {
  removals_.stir(turn);
  Plan plan;
  plan.key = key;
  plan.logs = logs;
  Life& life = add(turn, std::move(plan));
  life.addresses = handle;     // the engine reports no address for a container that joins another container's network
  life.id = handle.container;  // if the ID was not saved, the container is found by name
  life.stage = Stage::adrift;
  life.lost_at = turn.now.instant + engine_timeout;
  look(turn, life);
}

// Force-kills the container. The kill is postponed by the time that the stop signal took to deliver, so that the task
// gets its full `kill_timeout`.
void Containers::kill_now(Turn& turn, Life& life) {
  life.kill_due = Instant::never();
  if (life.stage != Stage::runs || life.unanswered_signals > 0) return;
  if (const Instant due = life.killed_at + life.signal_delay; turn.now.instant < due) {
    life.kill_due = due;
    return;
  }
  ask_aside(turn, life, api_.request("POST", target(life, "/kill?signal=SIGKILL")), &Containers::on_killed);
}

void Containers::on_killed(Turn& turn, Life& life, const Answer& answer) {
  // any other response means the container is exiting or gone
  const bool again_later = broke(answer) || answer.status >= 500;
  if (again_later && life.stage == Stage::runs) again(turn, life, kill_pause, &Containers::look);
}

void Containers::send_signal(Turn& turn, Life& life, const std::string& signal) {
  const std::string usual = life.image.stop_signal.empty() ? "SIGTERM" : life.image.stop_signal;
  ++life.unanswered_signals;
  ask_aside(turn, life, api_.request("POST", target(life, "/kill?signal=" + escaped(signal.empty() ? usual : signal))),
            &Containers::on_signalled);
}

// A hung engine delivers the signal only when it recovers, so the response marks the time of delivery.
void Containers::on_signalled(Turn& turn, Life& life, const Answer&) {
  --life.unanswered_signals;
  life.signal_delay = turn.now.instant - life.signalled_at;
  if (life.killed) kill_now(turn, life);
}

Epoch Containers::epoch() const {
  return {host_.boot_id, watch_.is_current() ? dialect_.engine_run(watch_.facts()) : ""};
}

// The engine has reported the container's exit, and has stopped listening. An engine that shuts down does both.
void Containers::on_ended_without_engine(Turn& turn, Life& life) {
  world::TaskExited exit{life.plan.key, *life.exit_code, 0, false};
  const bool stops_containers = !watch_.facts().empty() && !dialect_.engine_run(watch_.facts()).empty();
  if (!stops_containers || life.killed || is_network(life)) return on_found_ended(turn, life, std::move(exit));
  turn.out.news.emplace_back(
      Said{life.plan.key, "The container engine has shut down", {{model::event_detail::engine_unreachable, "true"}}});
  exit.interrupted = true;
  end(turn, life, std::move(exit));
}

void Containers::on_found_ended(Turn& turn, Life& life, world::TaskExited exit) {
  if (life.killed || is_network(life)) return end(turn, life, std::move(exit));
  exit.interrupted = life.epoch.is_over(epoch());
  if (exit.interrupted) return end(turn, life, std::move(exit));
  // Podman recovers containers before it has the host's facts, so the current boot may be unknown too.
  const bool lacks_boot = !life.epoch.boot.empty() && host_.boot_id.empty();
  if ((lacks_boot || !life.epoch.engine.empty()) && !watch_.is_current())
    return again(turn, life, wait_pause, &Containers::look);
  if (!api_.is_podman() || !host_.has_systemd) return end(turn, life, std::move(exit));
  // Ask systemd whether the machine is shutting down. Each Podman container is a systemd unit, which a shutdown may
  // stop before it stops the agent.
  programs_.run(turn, {"systemctl", "is-system-running"}, "",
                [this, exit, number = life.number](Turn& now, const world::ProgramRan& ran) mutable {
                  Life* const found = find(exit.key);
                  if (found == nullptr || found->number != number || found->stage == Stage::ended) return;
                  exit.interrupted = ran.output.starts_with("stopping");
                  end(now, *found, std::move(exit));
                });
}

void Containers::end(Turn& turn, Life& life, world::TaskExited exit) {
  life.stage = Stage::ended;
  life.due = life.lost_at = Instant::never();
  life.exit = std::move(exit);
  removals_.stir(turn);
  // If the container had already exited when it was recovered, its last log output has not been collected yet.
  collect(turn, life);
  if (life.collecting.value == 0) return tell_end(turn, life);
  again(turn, life, output_timeout, &Containers::tell_end);
}

void Containers::tell_end(Turn& turn, Life& life) {
  if (std::exchange(life.exit_told, true)) return;
  // Delay the removal so that the client has time to persist the exit. If the agent crashes before that, it needs the
  // container to read the exit code again.
  again(turn, life, removal_delay, &Containers::remove);
  not_held(turn, life, "the network container exited");
  tell(turn, *life.exit);
}

void Containers::lose(Turn& turn, Life& life, const std::string& why) {
  if (is_network(life) && !life.told) return begin_network(turn, life);  // no network container exists yet
  const world::TaskKey key = life.plan.key;
  // Remove the container in case it is still running, so that it cannot run beside its replacement.
  if (!life.id.empty()) removals_.remove(turn, life.id);
  const bool joined = life.joins_network;
  not_held(turn, life, why);
  images_.release(turn, key);
  lives_.erase(key);
  tell(turn, world::TaskLost{key, why});
  leave_network(turn, key, joined);
}

void Containers::forget(Turn& turn, const world::TaskKey& key) {
  Life* const life = find(key);
  if (life == nullptr) {
    images_.release(turn, key);
    if (settings_.gc.container) removals_.remove_pending(turn, container_name(key));
    return;
  }
  if (life->stage == Stage::prepares) images_.cancel(turn, key);
  life->forgotten = true;
  if (life->stage == Stage::ended && life->collecting.value != 0)
    return again(turn, *life, removal_timeout, &Containers::remove);
  remove(turn, *life);
}

void Containers::abandon(Turn& turn, const world::TaskKey& key) {
  images_.release(turn, key);
  lives_.erase(key);
}

void Containers::remove(Turn& turn, Life& life) {
  const world::TaskKey key = life.plan.key;
  if (life.collecting.value != 0) turn.out.world.emplace_back(world::EndEngineCall{life.collecting});
  const bool runs = life.stage != Stage::ended;
  const bool may_exist = runs && life.stage != Stage::prepares;
  if (may_exist && life.id.empty())  // a create request may be in flight, so remove by name
    removals_.remove_pending(turn, container_name(key));
  else if (may_exist || (!life.id.empty() && settings_.gc.container))
    removals_.remove(turn, life.id, container_name(key));
  const bool joined = life.joins_network;
  // Keep the image if the task may still restart.
  if (life.forgotten || is_network(life)) images_.release(turn, key);
  lives_.erase(key);
  leave_network(turn, key, joined);
}

}  // namespace core::drivers::engine
