#include "core/drivers/engine/images.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace core::drivers::engine {
namespace {

constexpr Duration report_interval = 2min;  // Nomad's progress interval for slow pulls
constexpr Duration removal_pause = 3s;
constexpr unsigned max_removals = 3;

std::string failed_pull(const std::string& name, const std::string& why) {
  return fmt::format("Failed to pull `{}`: {}", name, why);
}

// Docker lists "docker.io/library/redis:7" as "redis:7".
std::string short_name(std::string_view name) {
  for (const std::string_view prefix : {"index.docker.io/", "docker.io/", "library/"})
    if (name.starts_with(prefix)) name.remove_prefix(prefix.size());
  return std::string(name);
}

}  // namespace

void Images::ask(Turn& turn, const world::TaskKey& key, world::CallEngine call, Step then) {
  asked_.emplace(api_.send(std::move(call), turn), std::pair{key, then});
}

void Images::look(Turn& turn, const world::TaskKey& key, const std::string& told, Step then) {
  ask(turn, key, dialect_.inspect_image(api_, told.empty() ? wishes_.at(key).name.text() : told), then);
}

void Images::want(Turn& turn, const world::TaskKey& key, ImageWish wish) {
  if (wishes_.insert_or_assign(key, std::move(wish)).first->second.fresh)
    bring(turn, key);
  else
    look(turn, key, "", &Images::on_looked);
}

void Images::on_looked(Turn& turn, const world::TaskKey& key, const Answer& answer) {
  if (succeeded(answer)) return ready(key, answer, false);
  if (broke(answer)) return refuse(key, reason(answer), true);
  bring(turn, key);
}

void Images::bring(Turn& turn, const world::TaskKey& key) {
  const ImageWish& wish = wishes_.at(key);
  if (wish.archive.empty()) return fetch(turn, key);
  world::CallEngine load = dialect_.load(api_, wish);
  load.headers["Content-Type"] = "application/x-tar";
  load.body_file = wish.archive;
  if (!wish.archive.starts_with('/')) load.task = key;
  ask(turn, key, std::move(load), &Images::on_loaded);
}

void Images::on_loaded(Turn& turn, const world::TaskKey& key, const Answer& answer) {
  // Archive errors are reported in the body of a successful response.
  PullProgress told{turn.now.instant};
  told.take(answer.body + '\n');
  if (!succeeded(answer)) return refuse(key, reason(answer), passes(answer));
  if (!told.error().empty()) return refuse(key, told.error(), cause_of(told.error()) == Cause::transient);
  look(turn, key, text_at(body_of(answer), "/Names/0"), &Images::on_fetched);
}

void Images::on_fetched(Turn&, const world::TaskKey& key, const Answer& answer) {
  if (succeeded(answer)) return ready(key, answer, true);
  refuse(key, reason(answer), broke(answer));
}

void Images::fetch(Turn& turn, const world::TaskKey& key) {
  const ImageWish& wish = wishes_.at(key);
  const ImageName name = wish.name;
  const std::uint64_t number = login_lookups_[key] = ++last_login_lookup_;
  credentials_.find(turn, name, wish.login,
                    [this, key, name, number](Turn& now, std::expected<std::string, std::string> header) {
                      // A credential helper may respond after the task was killed and restarted.
                      const auto lookup = login_lookups_.find(key);
                      if (lookup == login_lookups_.end() || lookup->second != number) return;
                      login_lookups_.erase(lookup);
                      const auto found = wishes_.find(key);
                      if (found == wishes_.end()) return;
                      if (!header && !found->second.login_may_fail)
                        return refuse(key,
                                      fmt::format("Failed to find {} auth for repo \"{}\": {}", settings_.driver,
                                                  name.repository, header.error()),
                                      false);
                      join_pull(now, key, header.value_or(""));
                    });
}

void Images::join_pull(Turn& turn, const world::TaskKey& key, const std::string& header) {
  const ImageWish& wish = wishes_.at(key);
  const std::string name = wish.name.text();
  if (!key.task.empty()) turn.out.news.emplace_back(Said{key, "Downloading image", {{"image", name}}});
  if (const auto found = pulls_.find(name + wish.pull_options); found != pulls_.end()) {
    found->second.waiting.insert(key);
    return;
  }
  world::CallEngine call = dialect_.pull(api_, wish);
  if (!header.empty()) call.headers["X-Registry-Auth"] = header;
  call.in_pieces = true;
  const Instant now = turn.now.instant;
  pulls_.emplace(name + wish.pull_options, Pull{.image = name,
                                                .call = api_.send(std::move(call), turn),
                                                .waiting = {key},
                                                .progress = PullProgress(now),
                                                .refusal = "",
                                                .gives_up = now + wish.pull_timeout,
                                                .reports = now + report_interval});
}

bool Images::on_pulling(Turn& turn, const Answer& answer) {
  const auto found = std::ranges::find_if(pulls_, [&](const auto& each) { return each.second.call == answer.call; });
  if (found == pulls_.end()) return false;
  const std::string which = found->first;
  Pull& pull = found->second;
  if (answer.status / 100 == 2)
    pull.progress.take(answer.body);
  else
    pull.refusal += answer.body;
  if (answer.more) return true;
  Answer whole = answer;
  whole.body = pull.refusal;
  if (!succeeded(answer)) {
    end_pull(which, reason(whole));
  } else if (!pull.progress.error().empty()) {
    end_pull(which, pull.progress.error());
  } else {
    const auto waiting = std::move(pull.waiting);
    const std::string id = pull.progress.image_id();
    pulls_.erase(found);
    for (const world::TaskKey& key : waiting) look(turn, key, id, &Images::on_fetched);
  }
  return true;
}

void Images::end_pull(const std::string& which, const std::string& why) {
  const auto ended = pulls_.extract(which);
  const std::string& name = ended.mapped().image;
  const bool recoverable = cause_of(why) != Cause::no_such_image;
  for (const world::TaskKey& key : ended.mapped().waiting) refuse(key, failed_pull(name, why), recoverable);
}

void Images::ready(const world::TaskKey& key, const Answer& answer, bool fetched) {
  const boost::json::value image = body_of(answer);
  const std::string id = text_at(image, "/Id");
  hold(key, id, fetched);
  const std::string name = wishes_.at(key).name.text();
  if (fetched) held_[id].names.insert(short_name(name));
  wishes_.erase(key);
  // Podman's own API has the health check at the top level.
  const std::string test = text_at(image, "/Config/Healthcheck/Test/0") + text_at(image, "/Healthcheck/Test/0");
  const bool is_checked = !test.empty() && !test.starts_with("NONE");
  results_.push_back(
      {key,
       {name, id, text_at(image, "/Config/StopSignal"), held_[id].fetched, is_checked, text_at(image, "/Architecture")},
       {}});
}

void Images::refuse(const world::TaskKey& key, std::string why, bool recoverable) {
  wishes_.erase(key);
  results_.push_back({key, {}, Refused{.error = std::move(why), .recoverable = recoverable}});
}

void Images::cancel(Turn& turn, const world::TaskKey& key) {
  wishes_.erase(key);
  login_lookups_.erase(key);
  std::erase_if(asked_, [&](const auto& each) { return each.second.first == key; });
  std::erase_if(results_, [&](const Result& result) { return result.key == key; });
  for (auto each = pulls_.begin(); each != pulls_.end();) {
    Pull& pull = each->second;
    const bool last = pull.waiting.erase(key) > 0 && pull.waiting.empty();
    if (last) turn.out.world.emplace_back(world::EndEngineCall{pull.call});  // this makes the engine abort the pull
    each = last ? pulls_.erase(each) : std::next(each);
  }
}

void Images::hold(const world::TaskKey& key, const std::string& id, bool fetched) {
  Held& held = held_[id];
  held.by.insert(key);
  held.fetched = held.fetched || fetched;
  held.removed_at = Instant::never();
  held.attempts = 0;
}

void Images::release(Turn& turn, const world::TaskKey& key) {
  for (auto each = held_.begin(); each != held_.end();) {
    auto& [id, held] = *each;
    const bool last = held.by.erase(key) > 0 && held.by.empty();
    if (last && held.fetched && settings_.gc.image) held.removed_at = turn.now.instant + settings_.gc.image_delay;
    // Erase the entry only if this was its last reference and the image is not scheduled for removal. Other unused
    // entries must stay, because their removal request may be in flight.
    each = last && held.removed_at == Instant::never() ? held_.erase(each) : std::next(each);
  }
}

// The removal is not forced, so an image that is in use or has additional tags is kept.
void Images::remove(Turn& turn, const std::string& id, Held& held) {
  held.removed_at = Instant::never();
  ++held.attempts;
  removals_.emplace(api_.send(api_.request("DELETE", "/images/" + id), turn), id);
}

void Images::on_removed(Turn& turn, const std::string& id, const Answer& answer) {
  const auto held = held_.find(id);
  // A task may have requested the image again in the meantime.
  if (held == held_.end() || !held->second.by.empty()) return;
  constexpr int conflict = 409;
  if (answer.status == conflict && held->second.names.size() > 1)
    name_lookups_.emplace(api_.send(api_.request("GET", fmt::format("/images/{}/json", id)), turn), id);
  else if ((broke(answer) || answer.status >= 500) && held->second.attempts < max_removals)
    held->second.removed_at = turn.now.instant + removal_pause;
  else
    held_.erase(held);
}

// Removes the tags that this agent fetched, which deletes the image if no other tag is left. Only tags that still point
// to this image are removed, because a tag may have moved since the pull.
void Images::remove_names(Turn& turn, const std::string& id, const Answer& image) {
  const auto held = held_.find(id);
  if (held == held_.end() || !held->second.by.empty()) return;
  const boost::json::value body = body_of(image);
  if (const auto* const tags = value_at(body, "/RepoTags"); tags != nullptr && tags->is_array())
    for (const boost::json::value& tag : tags->get_array())
      if (tag.is_string() && held->second.names.contains(short_name(tag.get_string())))
        api_.send(api_.request("DELETE", "/images/" + std::string(tag.get_string())), turn);
  held_.erase(held);
}

bool Images::handle(Turn& turn, const Answer& answer) {
  if (on_pulling(turn, answer)) return true;
  if (const auto removal = removals_.extract(answer.call)) {
    on_removed(turn, removal.mapped(), answer);
    return true;
  }
  if (const auto lookup = name_lookups_.extract(answer.call)) {
    remove_names(turn, lookup.mapped(), answer);
    return true;
  }
  const auto asked = asked_.extract(answer.call);
  if (!asked) return false;
  const auto& [key, then] = asked.mapped();
  (this->*then)(turn, key, answer);
  return true;
}

void Images::wake(Turn& turn) {
  const Instant now = turn.now.instant;
  std::vector<std::string> late;
  for (auto& [which, pull] : pulls_) {
    if (pull.gives_up <= now) late.push_back(which);
    if (pull.reports > now) continue;
    pull.reports = now + report_interval;
    for (const world::TaskKey& key : pull.waiting)
      if (!key.task.empty())
        turn.out.news.emplace_back(
            Said{key,
                 fmt::format("{} image pull progress: {}", settings_.title, pull.progress.text(now)),
                 {{"image", pull.image}}});
  }
  for (const std::string& which : late) {
    turn.out.world.emplace_back(world::EndEngineCall{pulls_.at(which).call});
    end_pull(which, "context deadline exceeded");
  }
  for (auto& [id, held] : held_)
    if (held.removed_at <= now) remove(turn, id, held);
}

Instant Images::deadline() const {
  Instant next = Instant::never();
  for (const auto& [name, pull] : pulls_) next = std::min({next, pull.gives_up, pull.reports});
  for (const auto& [id, held] : held_) next = std::min(next, held.removed_at);
  return next;
}

}  // namespace core::drivers::engine
