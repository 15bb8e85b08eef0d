#include "core/drivers/engine/removals.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/drivers/engine/creation.hpp"

namespace core::drivers::engine {
namespace {

constexpr unsigned tries_for_pending = 2;
constexpr Duration pending_pause = 10s;

std::int64_t seconds(WallTime at) { return at.is_set() ? at.unix_ns / 1'000'000'000 : 0; }

// True if the container's labels show that this agent and this driver created it. Both are checked, because several
// agents may share an engine and Docker's socket may be a link to Podman's.
bool is_of(const boost::json::value& container, const Settings& settings) {
  const std::string alloc = text_at(container, fmt::format("/Labels/{}", alloc_label));
  return !alloc.empty() && text_at(container, fmt::format("/Labels/{}", driver_label)) == settings.mark &&
         text_at(container, fmt::format("/Labels/{}", folder_label)) == fmt::format("{}/{}", settings.alloc_dir, alloc);
}

}  // namespace

void Removals::remove(Turn& turn, const std::string& container, const std::string& name) {
  removals_[container].name = name;
  send(turn, container, removals_[container]);
}

bool Removals::is_removing(const std::string& name) const {
  return std::ranges::any_of(
      removals_, [&](const auto& each) { return each.second.name == name && each.second.again == Instant::never(); });
}

void Removals::remove_pending(Turn& turn, const std::string& name) {
  remove(turn, name, name);
  removals_.at(name).later_tries = tries_for_pending;
}

void Removals::reuse(const std::string& name) {
  const auto found = removals_.find(name);
  if (found == removals_.end()) return;
  found->second.later_tries = 0;
  if (found->second.was_absent) removals_.erase(found);
}

void Removals::send(Turn& turn, const std::string& container, Removal& removal) {
  ++removal.attempts;
  removal.again = Instant::never();
  removal.call = api_.send(api_.remove_request(container, false), turn);
}

void Removals::stir(Turn& turn) {
  if (!config_.dangling_containers.enabled || look_at_ != Instant::never()) return;
  look_at_ =
      turn.now.instant + std::max(config_.dangling_containers.period, config_.dangling_containers.creation_grace);
}

void Removals::on_engine_up(Turn& turn) {
  stir(turn);
  for (auto& [container, removal] : removals_)
    if (removal.again != Instant::never()) send(turn, container, removal);
}

bool Removals::handle(Turn& turn, const Answer& answer, const Known& known) {
  if (answer.call == listing_ && listing_.value != 0) {
    listing_ = {};
    on_listed(turn, answer, known());
    return true;
  }
  const auto found = std::ranges::find_if(removals_, [&](const auto& each) { return each.second.call == answer.call; });
  if (found == removals_.end()) return false;
  Removal& removal = found->second;
  removal.was_absent = answer.status == 404;
  if (broke(answer) || answer.status >= 500) {
    removal.again = turn.now.instant + backoff(removal.attempts + 3);
  } else if (removal.was_absent && removal.later_tries > 0) {
    --removal.later_tries;
    removal.again = turn.now.instant + pending_pause;
  } else {
    removals_.erase(found);
  }
  return true;
}

void Removals::on_listed(Turn& turn, const Answer& answer, const std::set<std::string>& known) {
  const boost::json::value list = body_of(answer);
  if (!succeeded(answer) || !list.is_array()) return stir(turn);
  const std::int64_t old = seconds(turn.now.wall) - config_.dangling_containers.creation_grace / 1s;
  for (const boost::json::value& container : list.get_array()) {
    const std::string id = text_at(container, "/Id");
    std::string name = text_at(container, "/Names/0");
    if (name.starts_with('/')) name.erase(0, 1);
    if (text_at(container, "/State") == "exited" && !config_.container) continue;
    if (known.contains(id) || known.contains(name) || !is_of(container, settings_)) continue;
    if (number_at(container, "/Created") > old) {
      stir(turn);
      continue;
    }
    turn.out.world.emplace_back(world::Logged{
        .level = world::LogLevel::info,
        .module = fmt::format("client.driver_mgr.{}", settings_.driver),
        .message = config_.dangling_containers.dry_run ? "detected untracked container" : "removed untracked container",
        .fields = {{"container_id", id}}});
    if (!config_.dangling_containers.dry_run) remove(turn, id);
  }
}

void Removals::wake(Turn& turn, bool engine_is_up) {
  const Instant now = turn.now.instant;
  for (auto& [container, removal] : removals_)
    if (removal.again <= now) send(turn, container, removal);
  if (look_at_ > now) return;
  look_at_ = Instant::never();
  if (!engine_is_up) return;  // the scan runs when the engine is back
  const std::string filters = fmt::format(R"({{"label":["{}"]}})", alloc_label);
  listing_ = api_.send(api_.request("GET", "/containers/json?all=1&filters=" + escaped(filters)), turn);
}

Instant Removals::deadline() const {
  Instant next = look_at_;
  for (const auto& [container, removal] : removals_) next = std::min(next, removal.again);
  return next;
}

}  // namespace core::drivers::engine
