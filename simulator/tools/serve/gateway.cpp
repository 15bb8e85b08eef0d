#include "simulator/tools/serve/gateway.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "io-sim/clock.hpp"
#include "simulator/report/story.hpp"

namespace simulator::serve {
namespace {

namespace world = core::world;

// A simulation that is slower than `speed` falls behind instead of taking ever longer steps.
constexpr std::chrono::milliseconds longest_tick{250};
// An error that took longer than this is the end of a wait, such as for a leader.
constexpr core::Duration long_read = std::chrono::milliseconds(500);

std::uint64_t leading_number(std::string_view text) {
  return core::base::parse_number<std::uint64_t>(text.substr(0, text.find(','))).value_or(0);
}

// Writes are saved in replay files, so cookies and the tokens of other clusters stay out where possible.
bool is_passed_on(std::string_view header, bool has_acls) {
  if (header == "x-nomad-token" || header == "authorization") return has_acls;
  constexpr std::string_view names[] = {"accept", "content-type", "host", "origin", "sec-fetch-site"};
  return header.starts_with("x-nomad-") || std::ranges::count(names, header) > 0;
}

void say(std::string_view line) {
  fmt::print("{}\n", line);
  std::fflush(stdout);
}

}  // namespace

void Gateway::handle(const world::Event& event) {
  if (const auto* const request = core::base::get_if<world::ApiRequested>(&event)) begin(*request);
  if (const auto* const cancelled = core::base::get_if<world::ApiCancelled>(&event)) open_.erase(cancelled->request);
}

void Gateway::begin(const world::ApiRequested& request) {
  last_request_ = Wall::now();
  Addressed to = split_agent(request.target, config_.agents);
  if (!to.agent.empty() && std::ranges::count(config_.agents, to.agent) == 0)
    return respond(request.request, debug::simulator_error(404, "this run has no agent " + to.agent));
  Open open{.request = {.agent = to.agent.empty() ? config_.default_agent : to.agent,
                        .method = request.method,
                        .target = std::move(to.target),
                        .body = request.body}};
  for (const auto& header : request.headers)
    if (is_passed_on(header.first, config_.has_acls)) open.request.headers.insert(header);
  open.kind = kind_of(open.request);
  if (open.kind == RequestKind::enters_task || request.headers.contains("sec-websocket-key"))
    return respond(request.request,
                   debug::simulator_error(501, "cannot enter a simulated task, because it runs no program"));
  if (open.kind == RequestKind::write) {
    std::string news;
    const auto written = session_.write_api(open.request, news);
    if (!news.empty()) say(news);
    if (!written) return respond(request.request, debug::simulator_error(502, written.error()));
    const UserRequest& sent = open.request = *written;
    say(fmt::format("{}  {}: {} {}", time_text(sent.at), sent.agent, sent.method, sent.target));
    if (clock_ == Clock::paused) clock_ = Clock::follows_requests;
    open_.emplace(request.request, std::move(open));
    return;
  }
  if (open.kind == RequestKind::blocking_query) {
    const Blocking blocking = blocking_of(open.request.target);
    open.index = blocking.index;
    open.timeout = Wall::now() + blocking.wait;
    open.request.target = with_index(open.request.target, 0);
  }
  if (!read(request.request, open)) open_.emplace(request.request, std::move(open));
}

bool Gateway::read(world::RequestId id, Open& open) {
  if (open.kind == RequestKind::endless_stream && open.has_sent_head) {
    server_.carry_out(world::ApiStreamed{id, "", false});  // what it has sent is no longer current
    return true;
  }
  const bool is_endless = open.kind == RequestKind::event_stream || open.kind == RequestKind::endless_stream;
  debug::ApiResponse response = session_.read_api(open.request, is_endless);
  if (open.kind == RequestKind::event_stream && (response.is_open || open.has_sent_head))
    return send_events(id, open, std::move(response));
  // The copy cannot elect a leader, but the run may do so in the time that the agent would have waited.
  if (response.status >= 500 && response.took_ns > long_read.count() && is_running()) {
    if (!open.retry_until_ns) open.retry_until_ns = response.sent_ns + response.took_ns;
    if (response.sent_ns < *open.retry_until_ns) return false;
  }
  open.retry_until_ns.reset();
  const auto index = response.headers.find("X-Nomad-Index");
  if (open.kind == RequestKind::blocking_query && Wall::now() < open.timeout && index != response.headers.end() &&
      leading_number(index->second) <= open.index)
    return false;
  open.has_sent_head = response.is_open;
  respond(id, std::move(response));
  return !open.has_sent_head;
}

// Each look opens a new stream behind the last event that was sent.
bool Gateway::send_events(world::RequestId id, Open& open, debug::ApiResponse response) {
  constexpr std::string_view line_start = R"({"Index":)";
  std::string lines;
  std::uint64_t newest = std::max(open.index, response.index);
  for (std::string_view left = response.body; left.contains('\n');) {
    const std::string_view line = left.substr(0, left.find('\n') + 1);
    left.remove_prefix(line.size());
    const std::uint64_t index = line.starts_with(line_start) ? leading_number(line.substr(line_start.size())) : 0;
    if (index > open.index || !open.has_sent_head) lines += line;
    newest = std::max(newest, index);
  }
  const bool is_open = response.is_open;
  open.index = newest;
  open.request.target = with_index(open.request.target, newest + 1);
  response.body = std::move(lines);
  if (!std::exchange(open.has_sent_head, true))
    respond(id, std::move(response));
  else if (!is_open || !response.body.empty())
    server_.carry_out(world::ApiStreamed{id, std::move(response.body), is_open});
  return !is_open;
}

void Gateway::respond(world::RequestId id, debug::ApiResponse response) {
  // The web UI shows ages relative to this time.
  response.headers["X-Nomad-Simulated-Time"] =
      std::to_string((io_sim::world_began_unix_ns + session_.time().ns) / 1'000'000);
  server_.carry_out(world::ApiAnswered{id, static_cast<std::uint16_t>(response.status), std::move(response.headers),
                                       std::move(response.body), response.is_open});
}

void Gateway::respond_to_writes() {
  for (debug::ApiResponse& response : session_.take_write_responses()) {
    const auto write = std::ranges::find_if(open_, [&](const auto& one) {
      return one.second.kind == RequestKind::write && one.second.request.at.ns == response.sent_ns;
    });
    if (write == open_.end()) continue;
    respond(write->first, std::move(response));
    open_.erase(write);
  }
}

bool Gateway::is_running() const {
  if (clock_ != Clock::follows_requests) return clock_ == Clock::playing;
  return !open_.empty() || Wall::now() < last_request_ + idle_timeout;
}

void Gateway::announce_clock() {
  if (is_running() == was_running_) return;
  was_running_ = !was_running_;
  say(fmt::format("{}  time {}", time_text(session_.time()), was_running_ ? "runs" : "stands still"));
}

void Gateway::advance(Wall::duration elapsed) {
  const std::string news = session_.pass_until(session_.time() + elapsed * static_cast<std::int64_t>(config_.speed));
  if (!news.empty()) say(news);
  if (session_.is_lost()) {
    clock_ = Clock::paused;
    return end_open_requests();
  }
  respond_to_writes();
}

void Gateway::tick() {
  const Wall::time_point now = Wall::now();
  if (!open_.empty()) last_request_ = now;
  if (now < last_tick_ + tick_interval) return;
  const Wall::duration elapsed = std::min<Wall::duration>(now - std::exchange(last_tick_, now), longest_tick);
  announce_clock();
  const bool has_moved = was_running_;
  if (has_moved) advance(elapsed);
  for (auto open = open_.begin(); open != open_.end();) {
    const bool is_due = has_moved || now >= open->second.timeout || open->second.retry_until_ns;
    const bool is_finished = open->second.kind != RequestKind::write && is_due && read(open->first, open->second);
    open = is_finished ? open_.erase(open) : std::next(open);
  }
}

// After a jump, indexes may be lower than before, and events are missing. Callers must start again.
void Gateway::end_open_requests() {
  respond_to_writes();
  for (auto& [id, open] : std::exchange(open_, {})) {
    open.timeout = {};
    if (open.kind == RequestKind::write)
      respond(id, debug::simulator_error(503, "the run was moved before the agent responded"));
    else if (open.has_sent_head || !read(id, open))
      server_.carry_out(world::ApiStreamed{id, "", false});
  }
}

debug::Session::Outcome Gateway::carry_out(const std::string& line) {
  const std::vector<std::string> words = debug::words(line);
  if (words.size() == 1 && (words[0] == "play" || words[0] == "pause")) {
    clock_ = words[0] == "play" ? Clock::playing : Clock::paused;
    was_running_ = !is_running();
    announce_clock();
    return {};
  }
  const std::string before = session_.where();
  debug::Session::Outcome outcome = session_.carry_out(line);
  if (session_.where() != before) {
    clock_ = Clock::paused;
    was_running_ = false;
    end_open_requests();
  }
  return outcome;
}

}  // namespace simulator::serve
