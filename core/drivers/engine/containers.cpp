// Creates and starts containers. The rest of the lifecycle is in container_lives.cpp.
#include "core/drivers/engine/containers.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/drivers/engine/error_text.hpp"

namespace core::drivers::engine {
namespace {

constexpr unsigned max_attempts = 5;
constexpr std::size_t max_signals = 64;

}  // namespace

Containers::Life* Containers::find(const world::TaskKey& key) {
  const auto found = lives_.find(key);
  return found == lives_.end() ? nullptr : &found->second;
}

Containers::Life& Containers::add(Turn& turn, Plan plan) {
  const world::TaskKey key = plan.key;
  removals_.reuse(container_name(key));
  Life& life = lives_[key];
  const std::string predecessor = life.id;
  // Podman may never close the log stream of a container that exited just as the stream was requested.
  if (api_.is_podman() && life.collecting.value != 0)
    turn.out.world.emplace_back(world::EndEngineCall{life.collecting});
  life = Life{};
  life.predecessor = predecessor;
  life.plan = std::move(plan);
  life.number = ++last_number_;
  return life;
}

void Containers::ask(Turn& turn, Life& life, world::CallEngine call, Step then) {
  if (asked_.erase(life.call) > 0) turn.out.world.emplace_back(world::EndEngineCall{life.call});
  ask_aside(turn, life, std::move(call), then);
  life.call = asked_.rbegin()->first;
}

void Containers::ask_aside(Turn& turn, Life& life, world::CallEngine call, Step then) {
  asked_.emplace(api_.send(std::move(call), turn), Asked{life.plan.key, life.number, then});
}

void Containers::again(Turn& turn, Life& life, Duration in, Next next) {
  life.due = turn.now.instant + in;
  life.next = next;
}

std::string Containers::target(const Life& life, std::string_view what) const {
  return fmt::format("/containers/{}{}", life.id.empty() ? container_name(life.plan.key) : life.id, what);
}

void Containers::start(Turn& turn, Plan plan) {
  removals_.stir(turn);
  prepare(turn, add(turn, std::move(plan)));
}

void Containers::prepare(Turn& turn, Life& life) {
  if (!life.plan.creation.profiles.empty()) return read_profile(turn, life);
  if (!life.plan.creation.sources.empty()) return test_source(turn, life);
  images_.want(turn, life.plan.key, life.plan.image);
}

// Attaches the mount paths for the host to verify. This is needed for both create and start requests, because the
// engine resolves the paths each time.
world::CallEngine Containers::with_paths(world::CallEngine call, const Life& life) {
  call.task = life.plan.key;
  call.paths = life.plan.creation.paths;
  call.rootless = life.plan.creation.rootless;
  return call;
}

void Containers::read_profile(Turn& turn, Life& life) {
  const std::string path = life.plan.creation.profiles.back();
  programs_.run(turn, {"cat", "--", path}, "",
                [this, path, key = life.plan.key, number = life.number](Turn& now, const auto& ran) {
                  Life* const found = find(key);
                  if (found == nullptr || found->number != number) return;
                  if (const std::string why = failure(ran); !why.empty())
                    return refuse(now, *found,
                                  fmt::format("failed to parse security_opt configuration: opening seccomp profile "
                                              "({}) failed: {}",
                                              path, why),
                                  false);
                  found->plan.creation.profiles.pop_back();
                  insert_profile(found->plan.creation.body, path, ran.output);
                  prepare(now, *found);
                });
}

void Containers::on_image(Turn& turn, const Images::Result& result) {
  Life* const life = find(result.key);
  if (life == nullptr || life->stage != Stage::prepares) return;
  if (result.refused) return refuse(turn, *life, result.refused->error, result.refused->recoverable);
  life->image = result.image;
  life->stage = Stage::creates;
  create(turn, *life);
}

void Containers::create(Turn& turn, Life& life) {
  if (!has_network(turn, life) || !has_joined_tasks(turn, life)) return;
  if (!life.predecessor.empty())
    return ask(turn, life, api_.remove_request(std::exchange(life.predecessor, {}), true),
               &Containers::on_predecessor_gone);
  life.epoch = epoch();
  life.plan.creation.body[dialect_.labels_key()].as_object()[epoch_label] = life.epoch.text();
  world::CallEngine call = dialect_.create(api_, container_name(life.plan.key), life.plan.creation.body, life.image);
  ask(turn, life, with_paths(std::move(call), life), &Containers::on_created);
}

// Ignore the result. If the name is still in use, the create request reports that.
void Containers::on_predecessor_gone(Turn& turn, Life& life, const Answer&) { create(turn, life); }

void Containers::on_created(Turn& turn, Life& life, const Answer& answer) {
  if (succeeded(answer)) {
    life.id = text_at(body_of(answer), "/Id");
    if (life.killed) return refuse(turn, life, "the task was killed before it started", false);
    life.attempts = 0;
    tell_missing_source(turn, life);
    tell_foreign_image(turn, life);
    return launch(turn, life);
  }
  if (life.killed) return refuse(turn, life, "the task was killed before it started", false);
  if (answer.status == world::path_refused) return refuse(turn, life, answer.body, false);
  const std::string why = reason(answer);
  // Podman reports a name conflict as an internal error.
  if (answer.status == 409 || cause_of(why) == Cause::name_in_use)
    return ask(turn, life, api_.request("GET", fmt::format("/containers/{}/json", container_name(life.plan.key))),
               &Containers::on_name_taken);
  if ((answer.status == 404 || cause_of(why) == Cause::image_gone) &&
      !life.image_again) {  // the image was removed after it was looked up
    life.image_again = true;
    life.stage = Stage::prepares;
    return images_.want(turn, life.plan.key, life.plan.image);
  }
  if (passes(answer) && life.attempts < max_attempts)
    return again(turn, life, backoff(++life.attempts), &Containers::create);
  // A duplicate mount error is recoverable, because the volume may still be attached to the task's previous node.
  const bool recoverable = passes(answer) || cause_of(why) == Cause::duplicate_mount;
  refuse(turn, life, cause_first("failed to create container: " + why), recoverable);
}

void Containers::on_name_taken(Turn& turn, Life& life, const Answer& answer) {
  const boost::json::value container = body_of(answer);
  const std::string alloc = text_at(container, fmt::format("/Config/Labels/{}", alloc_label));
  if (succeeded(answer) && alloc != life.plan.key.alloc_id)
    return refuse(
        turn, life,
        fmt::format("failed to create container: the name \"{}\" is used by a container that Nomad does not manage",
                    container_name(life.plan.key)),
        false);
  if (life.attempts >= life.plan.exists_attempts)
    return refuse(turn, life, "failed to create container: the name is still in use by a previous container", true);
  if (succeeded(answer)) life.predecessor = text_at(container, "/Id");
  again(turn, life, life.attempts == 0 ? Duration{} : backoff(life.attempts), &Containers::create);
  ++life.attempts;
}

void Containers::launch(Turn& turn, Life& life) {
  ask(turn, life, with_paths(api_.request("POST", target(life, "/start")), life), &Containers::on_launched);
}

void Containers::on_launched(Turn& turn, Life& life, const Answer& answer) {
  constexpr std::uint16_t runs_already = 304;
  if (succeeded(answer) || answer.status == runs_already) {
    life.attempts = 0;
    if (watch_.is_current()) life.epoch = epoch();
    return find_address(turn, life);
  }
  if (life.killed) return refuse(turn, life, "the task was killed before it started", false);
  if (answer.status == world::path_refused) return refuse(turn, life, answer.body, false);
  if (life.attempts < max_attempts && (answer.status == 409 || answer.status == 404)) {
    // The engine is removing or has removed the container. Creating a new one usually works.
    life.predecessor = std::exchange(life.id, {});
    return again(turn, life, backoff(++life.attempts), &Containers::create);
  }
  if (passes(answer) && life.attempts < max_attempts)
    return again(turn, life, backoff(++life.attempts), &Containers::launch);
  refuse(turn, life, cause_first(fmt::format("Failed to start container {:.12}: {}", life.id, reason(answer))),
         passes(answer));
}

// A container gets its address when it starts, unless it uses the network of the host or of another container.
void Containers::find_address(Turn& turn, Life& life) {
  if (life.killed || !dialect_.has_address(life.plan.creation.body)) return run(turn, life);
  ask(turn, life, api_.request("GET", target(life, "/json")), &Containers::on_address);
}

// The task counts as running even if the inspection fails. Without an address, its services use the host's ports.
void Containers::on_address(Turn& turn, Life& life, const Answer& answer) {
  if (succeeded(answer))
    life.addresses = addresses_of(body_of(answer));
  else if (passes(answer) && life.attempts < max_attempts)
    return again(turn, life, backoff(++life.attempts), &Containers::find_address);
  run(turn, life);
}

void Containers::refuse(Turn& turn, Life& life, std::string why, bool recoverable) {
  const world::TaskKey key = life.plan.key;
  for (const std::string& left : {life.id, life.predecessor})
    if (!left.empty()) removals_.remove(turn, left);
  const bool joined = life.joins_network;
  not_held(turn, life, why);
  images_.release(turn, key);
  lives_.erase(key);
  tell(turn, NotStarted{key, Refused{.error = std::move(why), .recoverable = recoverable}});
  leave_network(turn, key, joined);
}

void Containers::signal(Turn& turn, const world::TaskKey& key, const std::string& signal) {
  Life* const life = find(key);
  if (life == nullptr || life->stage == Stage::ended) return;
  // An earlier signal that is still on its way may be the stop signal, so the delay counts from that one.
  if (life->unanswered_signals == 0 && life->signals.empty()) {
    if (life->killed) return;
    life->signalled_at = turn.now.instant;
    life->signal_delay = {};
  }
  if (life->stage == Stage::runs) return send_signal(turn, *life, signal);
  if (life->signals.size() < max_signals) life->signals.push_back(signal);
}

void Containers::kill(Turn& turn, const world::TaskKey& key) {
  Life* const life = find(key);
  if (life == nullptr || life->stage == Stage::ended) return;
  if (!life->killed) life->killed_at = turn.now.instant;
  life->killed = true;
  if (life->stage == Stage::runs) return kill_now(turn, *life);
  const bool is_answered = life->stage == Stage::prepares || life->waits_for_network;
  if (!is_answered) return;  // wait for the pending response first
  images_.cancel(turn, key);
  refuse(turn, *life, "the task was killed before it started", false);
}

bool Containers::handle(Turn& turn, const Answer& answer) {
  for (auto& [key, life] : lives_) {
    if (life.collecting != answer.call || answer.call.value == 0) continue;
    life.collecting = {};
    life.collected = true;
    if (life.exit && !life.exit_told) tell_end(turn, life);
    if (life.forgotten) remove(turn, life);
    return true;
  }
  const auto asked = asked_.extract(answer.call);
  if (!asked) return false;
  const auto& [key, number, then] = asked.mapped();
  if (Life* const life = find(key); life != nullptr && life->number == number) (this->*then)(turn, *life, answer);
  return true;
}

void Containers::wake(Turn& turn) {
  std::vector<world::TaskKey> due;
  for (const auto& [key, life] : lives_)
    if (std::min({life.due, life.lost_at, life.kill_due, life.health_due}) <= turn.now.instant) due.push_back(key);
  for (const world::TaskKey& key : due) {
    Life* const life = find(key);
    if (life == nullptr) continue;
    if (life->lost_at <= turn.now.instant) {
      lose(turn, *life, fmt::format("the {} could not be reached", settings_.service));
      continue;
    }
    if (life->kill_due <= turn.now.instant) kill_now(turn, *life);
    if (life->health_due <= turn.now.instant) read_health(turn, *life);
    if (turn.now.instant < life->due) continue;
    life->due = Instant::never();
    (this->*life->next)(turn, *life);
  }
}

Instant Containers::deadline() const {
  Instant next = Instant::never();
  for (const auto& [key, life] : lives_)
    next = std::min({next, life.due, life.lost_at, life.kill_due, life.health_due});
  return next;
}

std::string Containers::running(const world::TaskKey& key) const {
  const auto found = lives_.find(key);
  return found != lives_.end() && found->second.stage == Stage::runs ? found->second.id : "";
}

std::optional<Containers::Started> Containers::started(const world::TaskKey& key) const {
  const auto found = lives_.find(key);
  if (found == lives_.end() || !found->second.told || found->second.stage == Stage::ended) return std::nullopt;
  return Started{found->second.id, found->second.plan.cores};
}

std::set<std::string> Containers::known() const {
  std::set<std::string> all;
  for (const auto& [key, life] : lives_) {
    all.insert(container_name(key));
    all.insert(container_name({key.alloc_id, ""}));
    if (!life.id.empty()) all.insert(life.id);
  }
  return all;
}

}  // namespace core::drivers::engine
