#include "simulator/search/shards/attempt.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/search/build_id.hpp"
#include "simulator/search/shards/job.hpp"

namespace simulator::shards {
namespace {

namespace cli = agent::cli;

constexpr std::chrono::seconds look_every{3};
// How long to wait for a task's last output to reach its log after the task exits, and how long to tolerate an
// unreachable worker.
constexpr std::chrono::seconds output_delay{2};
constexpr std::chrono::seconds unreachable_limit{15};
constexpr std::size_t max_quoted_bytes = 400;

std::optional<Ending> ending(Ending::Kind kind, std::string why) { return Ending{kind, std::move(why), {}}; }

// Puts a worker's output on one line and removes control characters.
std::string one_line(std::string text) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  text.erase(text.find_last_not_of(' ') + 1);
  return text.size() > max_quoted_bytes ? text.substr(0, max_quoted_bytes) + "..." : text;
}

// Returns why the task ended, from its last event that gives a reason.
std::string end_of_task(const cli::Json& alloc) {
  constexpr std::string_view endings[] = {"Terminated",         "Driver Failure",           "Setup Failure",
                                          "Failed Validation",  "Failed Artifact Download", "Failed Restoring Task",
                                          "Sibling Task Failed"};
  std::string out = cli::text(alloc, "ClientDescription");
  for (const cli::Json& event : cli::items(cli::at(alloc, {"TaskStates", task_name, "Events"}))) {
    const std::string type = cli::text(event, "Type");
    if (std::ranges::count(endings, type) > 0) out = fmt::format("{}: {}", type, cli::text(event, "DisplayMessage"));
  }
  return one_line(out);
}

}  // namespace

Answer<std::optional<Ending>> Attempt::look(JobsApi& api, const std::string& job_id, const std::string& summary) {
  if (summary == summary_ && !ended_ && Clock::now() < next_look_) return std::nullopt;
  const auto alloc = api.allocation(job_id);
  if (!alloc) return std::unexpected(alloc.error());
  summary_ = summary;
  next_look_ = Clock::now() + look_every;
  if (alloc->is_null()) return is_placed() ? ending(Ending::Kind::lost, "its allocation was deleted") : std::nullopt;
  if (!is_placed()) progressed_ = Clock::now();
  node_id_ = cli::text(*alloc, "NodeID");
  node_name_ = one_line(cli::text(*alloc, "NodeName"));
  const std::string status = cli::text(*alloc, "ClientStatus");
  if (status == "lost" || status == "unknown") return ending(Ending::Kind::lost, "the node is down");
  if (cli::text(*alloc, "DesiredStatus") != "run")
    return ending(Ending::Kind::lost,
                  "the allocation was stopped: " + one_line(cli::text(*alloc, "DesiredDescription")));
  return status == "complete" || status == "failed" ? judge_ended(api, *alloc) : judge_running(api, *alloc);
}

Answer<std::optional<Ending>> Attempt::judge_running(JobsApi& api, const cli::Json& alloc) {
  const Clock::duration quiet = Clock::now() - progressed_;
  // Do not request the log if the shard was placed or made progress only recently.
  if (quiet < std::min<Clock::duration>(look_every / 2, timeout_)) return std::nullopt;
  const auto log = api.log(cli::text(alloc, "ID"), "stdout");
  if (!log && log.error().status == 403) return std::unexpected(log.error());
  const WorkerOutput output = parse_output(log.value_or(""));
  if (output.runs > runs_) {
    runs_ = output.runs;
    progressed_ = Clock::now();
    return std::nullopt;
  }
  if (quiet < timeout_) return std::nullopt;
  if (!log) return ending(Ending::Kind::lost, one_line(log.error().text));
  if (output.build.empty()) return ending(Ending::Kind::did_not_start, "nomad-sim did not start within --patience");
  return ending(Ending::Kind::failed, "no run finished within --patience");
}

Answer<std::optional<Ending>> Attempt::judge_ended(JobsApi& api, const cli::Json& alloc) {
  if (!ended_) ended_ = Clock::now();
  const Clock::duration waited = Clock::now() - *ended_;
  const std::string id = cli::text(alloc, "ID");
  // A task that never started has no log.
  const std::string started = cli::text(cli::at(alloc, {"TaskStates", task_name, "StartedAt"}));
  if (started.empty() || started.starts_with("0001-")) return ending(Ending::Kind::did_not_start, end_of_task(alloc));
  const auto log = api.log(id, "stdout");
  if (!log && log.error().status == 403) return std::unexpected(log.error());
  if (!log) return waited < unreachable_limit ? std::nullopt : ending(Ending::Kind::lost, one_line(log.error().text));
  WorkerOutput output = parse_output(*log);
  if (const std::string ours = search::build_id(); !output.build.empty() && output.build != ours)
    return ending(Ending::Kind::other_build, fmt::format("the worker runs nomad-sim build {}, but this is build {}",
                                                         one_line(output.build), ours));
  if (!output.build.empty() && output.result) return Ending{Ending::Kind::delivered, "", std::move(*output.result)};
  if (waited < output_delay) return std::nullopt;
  const std::string errors = one_line(api.log(id, "stderr").value_or(""));
  return ending(
      output.build.empty() ? Ending::Kind::did_not_start : Ending::Kind::failed,
      fmt::format("the worker printed no result ({}){}{}", end_of_task(alloc), errors.empty() ? "" : ": ", errors));
}

}  // namespace simulator::shards
