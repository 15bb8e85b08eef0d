// Implements `nomad-sim rehearse`: captures the cluster, plans the events, simulates them and prints the result.
#include <algorithm>
#include <fstream>
#include <map>
#include <optional>

#include <fmt/format.h>

#include "agent/cli/connections/connections.hpp"
#include "agent/cli/files.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/api_json.hpp"
#include "core/jobspec/canonicalize.hpp"
#include "core/jobspec/connect.hpp"
#include "simulator/scenario/job_files.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/rehearse/answer.hpp"
#include "simulator/tools/rehearse/baseline.hpp"
#include "simulator/tools/rehearse/rehearsal.hpp"
#include "simulator/tools/rehearse/remedies.hpp"
#include "simulator/tools/rehearse/request.hpp"
#include "simulator/tools/rehearse/waiting_jobs.hpp"

namespace simulator::rehearse {
namespace {

using agent::cli::Call;

constexpr Duration usual_length = std::chrono::minutes(10);
constexpr Duration time_to_recover = std::chrono::minutes(5);  // how long a rehearsal continues after its scenario ends
constexpr Duration api_timeout = std::chrono::minutes(1);

std::expected<Capture, std::string> capture_of(Call& call, const std::string& from) {
  if (from.empty() || from.contains("://")) {
    if (!from.empty()) agent::cli::Connections(call.io()).redirect(call.api().options(), from);
    call.api().options().patience = api_timeout;
    return capture_from_api(call.api(), core::WallTime{call.io().now()});
  }
  const auto bytes = agent::cli::open_packed_file(call.io(), from);
  if (!bytes)
    return std::unexpected(fmt::format("cannot read {}: {}{}", from, bytes.error(),
                                       from.contains(':') ? ". An address must start with http:// or https://" : ""));
  auto capture = capture_from_archive(*bytes);
  if (!capture) return std::unexpected(fmt::format("{} is not a valid snapshot archive: {}", from, capture.error()));
  return capture;
}

// Adds the requested nodes and returns their IDs.
std::expected<std::vector<std::string>, std::string> add_nodes(Capture& capture, const Request& request) {
  std::vector<Member> members;
  for (const model::Node& node : capture.nodes)
    if (!request.additions.empty() && node.status != model::NodeStatus::down)
      members.push_back({node.name, node.name, node.datacenter, std::make_shared<const model::Node>(node)});
  std::vector<std::string> out;
  for (const Request::Addition& addition : request.additions) {
    Notes of_servers;
    const auto like = select(members, addition.like, of_servers);
    if (!like) return std::unexpected("-like: " + like.error());
    if (like->size() != 1)
      return std::unexpected(
          fmt::format("-like: \"{}\" matches {} nodes, but must match exactly one", addition.like, like->size()));
    for (std::uint64_t i = 0; i < addition.count; ++i) {
      capture.nodes.push_back(node_like(*members[*like->begin()].node, out.size() + 1));
      out.push_back(capture.nodes.back().id);
    }
  }
  return out;
}

// A timeline entry with options is read with those, and not with the command's flags.
std::expected<agent::cli::Json, std::string> submitted_json(Call& call, const Request& request, const RunJob& run) {
  if (!has_job_options(run)) return agent::cli::read_job(call, run.file, request.job_flags);
  model::Job job = *run.job;
  if (job.namespace_.empty()) job.namespace_ = call.asked_namespace();
  core::jobspec::canonicalize(job);
  return core::describe::to_json(job);
}

// Parses a job file as `nomad job run` does, and applies the server-side defaults.
std::expected<JobRef, std::string> job_in_file(Call& call, const Request& request, const RunJob& run,
                                               const std::string& region) {
  const std::string& file = run.file;
  auto json = submitted_json(call, request, run);
  if (!json) return std::unexpected(fmt::format("{}: {}", file, json.error()));
  if (const std::string wrong = agent::cli::text(agent::cli::validated_alone(*json), "Error"); !wrong.empty())
    return std::unexpected(fmt::format("{}: {}", file, wrong));
  auto job = core::jobspec::job_from_json(json->as_object());
  if (!job) return std::unexpected(fmt::format("{}: {}", file, job.error()));
  if (job->region.empty() || job->region == "global") job->region = region;
  if (job->region != region)
    return std::unexpected(
        fmt::format("{}: the job is for region {}, but the cluster's region is {}", file, job->region, region));
  if (agent::cli::text(*json, "Namespace").empty()) job->namespace_ = call.asked_namespace();
  core::jobspec::canonicalize(*job);
  core::jobspec::add_proxies(*job);
  core::jobspec::add_implied_constraints(*job);
  return std::make_shared<const model::Job>(std::move(*job));
}

// Adds the faults from -partition, -drain and -kill to the plot. Returns an error message, or an empty string on
// success.
std::string add_faults(Plot& plot, const Request& request, const std::vector<Member>& members, Notes& notes) {
  for (const std::string& words : request.partitions) {
    const auto sides = select_sides(members, words, notes);
    if (!sides) return "-partition: " + sides.error();
    Partition partition;
    for (const Selection& side : *sides) partition.sides.sides.push_back(selectors_of(members, side));
    plot.scenario.timeline.push_back(at_once(std::move(partition)));
  }
  for (const std::string& words : request.drains) {
    Notes of_servers;
    auto who = select(members, words, of_servers);
    if (!who) return "-drain: " + who.error();
    std::erase_if(*who, [&](std::size_t number) { return members[number].node == nullptr; });
    if (who->empty()) return fmt::format("-drain: \"{}\" is a server, and only clients can be drained", words);
    const Span deadline{request.drain_deadline, request.drain_deadline};
    plot.scenario.timeline.push_back(at_once(Drain{selectors_of(members, *who), deadline}));
  }
  for (const std::string& words : request.kills) {
    const auto who = select(members, words, notes);
    if (!who) return "-kill: " + who.error();
    plot.scenario.timeline.push_back(at_once(PowerLoss{selectors_of(members, *who)}));
  }
  return "";
}

// The job files that have been read. Each remedy needs a new plot, and a pipe can be read only once.
using JobFiles = std::map<std::string, JobRef>;

std::expected<Plot, std::string> plot_of(Call& call, const Request& request, JobFiles& job_files, Capture& capture,
                                         Replica& replica) {
  const auto stand_in = [&](const RunJob& run, bool fails = false) -> std::expected<JobRef, std::string> {
    const std::string& file = run.file;
    const bool is_kept = !has_job_options(run);
    auto job =
        is_kept && job_files.contains(file) ? job_files.at(file) : job_in_file(call, request, run, capture.region);
    if (!job) return job;
    if (is_kept) job_files.emplace(file, *job);
    if (!fails) capture.notes.assumptions.push_back(fmt::format("The tasks of {} start and pass their checks.", file));
    const JobRef submitted = as_submitted_to_nomad(*job, capture);
    return replica.stand_ins.of(std::make_shared<const model::Job>(*submitted), fails);
  };
  auto plot = request.scenario_file.empty() ? Plot{} : read_plot(request.scenario_file, capture, replica, stand_in);
  if (!plot) return plot;
  if (request.length && *request.length < plot->scenario.until)
    return std::unexpected(fmt::format("-for is shorter than the scenario in {}", request.scenario_file));
  plot->scenario.until = request.length.value_or(std::max(plot->scenario.until + time_to_recover, usual_length));
  plot->expectations = request.expectations;
  for (const Request::Run& run : request.runs) {
    const auto job = stand_in({.file = run.file}, run.fails);
    if (!job) return std::unexpected(job.error());
    plot->registrations.push_back({{}, *job});
  }
  if (std::string wrong = add_faults(*plot, request, replica.members, capture.notes); !wrong.empty())
    return std::unexpected(std::move(wrong));
  return plot;
}

std::vector<JobRef> submitted_in(const Plot& plot) {
  std::vector<JobRef> out;
  std::ranges::transform(plot.registrations, std::back_inserter(out), &Registration::job);
  return out;
}

std::expected<Baseline, std::string> baseline_in_file(Call& call, const std::string& file) {
  auto bytes = agent::cli::read_input(call.io(), file);
  if (!bytes) return std::unexpected("-baseline: " + bytes.error());
  const auto json =
      bytes->empty() ? std::unexpected(std::string("it is empty")) : agent::cli::parse_json_file(std::move(*bytes));
  auto baseline = json ? read_baseline(*json) : std::unexpected(json.error());
  if (baseline) return baseline;
  return std::unexpected(fmt::format("-baseline: {} is not the output of -survey -json: {}", file, baseline.error()));
}

// Fills in `answer` and `timeline`. Returns an error message, or an empty string on success.
std::string play_seeds(const Request& request, const Replica& replica, const Plot& plot, Answer& answer,
                       std::string& timeline) {
  for (std::uint64_t seed = request.seed; seed < request.seed + request.seeds; ++seed) {
    Rehearsal rehearsal(replica, plot, seed, !request.page_file.empty());
    if (std::string error = rehearsal.warm_up(); !error.empty()) return error;
    merge(answer.outcome, rehearsal.play());
    if (!answer.outcome.error.empty()) return answer.outcome.error;
    if (!request.page_file.empty() && answer.outcome.seed == seed) timeline = rehearsal.page();
  }
  return "";
}

// Fills in `answer`. Returns an error message, or an empty string on success.
std::string play_survey(const Request& request, RemedySearch search, Notes& notes, Answer& answer) {
  std::optional<Likeness> likeness;
  if (!request.exhaustive && Likeness::is_quiet(search.plot))
    search.likeness = &likeness.emplace(search.capture, search.replica, search.plot);
  auto losses =
      survey(search.replica, search.plot, request.rack_key, request.seed, request.seeds, notes, search.likeness);
  if (!losses) return losses.error();
  answer.survey = std::move(*losses);
  find_remedies(search, answer.survey);
  for (const SurveyedLoss& loss : answer.survey) {
    Outcome verdict{.runs = loss.outcome.runs,
                    .failed = loss.outcome.failed,
                    .assumptions = loss.outcome.assumptions,
                    .doubts = loss.outcome.doubts,
                    .doubt_scopes = loss.outcome.doubt_scopes,
                    .risks = loss.outcome.risks};
    for (FailedExpectation& failed : verdict.failed) failed.why += " after the loss of " + loss.what;
    merge(answer.outcome, std::move(verdict));
  }
  return "";
}

// The comparison counts as one more expectation.
void compare_with_baseline(const Baseline& baseline, const std::string& file, Notes& notes, Answer& answer) {
  const std::string expectation = "no weaker than " + file;
  answer.expectations.push_back(expectation);
  for (DoubtScope& scope : answer.outcome.doubt_scopes)
    if (scope.topic != DoubtTopic::start_time && touches_comparison(baseline, scope.doubt))
      scope.expectations.push_back(expectation);
  answer.weaker = weaker_than(baseline, answer.survey, answer.length, notes);
  if (answer.weaker.empty()) return;
  const std::string more = answer.weaker.size() == 1 ? "" : fmt::format(", and {} more", answer.weaker.size() - 1);
  answer.outcome.failed.push_back({expectation, answer.weaker.front() + more, 0});
}

// Also adds the nodes of -add, and returns their IDs in `added`.
std::expected<Capture, std::string> prepared_capture(Call& call, const Request& request,
                                                     std::vector<std::string>& added) {
  auto capture = capture_of(call, request.from);
  if (!capture) return capture;
  if (capture->servers.empty()) return std::unexpected("the cluster reports no servers");
  if (std::ranges::count(capture->nodes, model::NodeStatus::ready, &model::Node::status) == 0)
    return std::unexpected("the cluster has no ready nodes");
  // An archive does not record which server was the leader, so use the first server.
  if (std::ranges::none_of(capture->servers, &CapturedServer::leads)) capture->servers.front().leads = true;
  auto ids = add_nodes(*capture, request);
  if (!ids) return std::unexpected(ids.error());
  added = std::move(*ids);
  return capture;
}

std::expected<Answer, std::string> answer_to(Call& call, const Request& request) {
  const bool has_baseline = !request.baseline_file.empty();
  const auto baseline = has_baseline ? baseline_in_file(call, request.baseline_file) : Baseline{};
  if (!baseline) return std::unexpected(baseline.error());
  std::vector<std::string> added;
  auto capture = prepared_capture(call, request, added);
  if (!capture) return std::unexpected(capture.error());
  if (has_baseline && baseline->region != capture->region)
    return std::unexpected(fmt::format("-baseline: {} is a survey of the region {}, but the cluster's region is {}",
                                       request.baseline_file, baseline->region, capture->region));
  JobFiles job_files;
  const auto make_plot = [&](Capture& cluster, Replica& into) {
    auto plot = plot_of(call, request, job_files, cluster, into);
    if (plot) plot->added = added;
    return plot;
  };
  std::optional<Replica> copy;
  std::expected<Plot, std::string> plot;
  // Only the plot tells which finished jobs its job files depend on.
  do {
    plot = make_plot(*capture, copy.emplace(*capture, request.rack_key, !request.scenario_file.empty()));
    if (!plot) return std::unexpected(plot.error());
  } while (take_awaited_jobs(*capture, submitted_in(*plot)));
  const Replica& replica = *copy;
  Answer answer{capture->region,     capture->servers.size(), replica.cluster.clients.size() - added.size(),
                replica.live_allocs, plot->scenario.until,    request.seeds};
  answer.outcome.runs = 0;
  for (const Expected& expected : request.expectations) answer.expectations.push_back(expected.text);
  if (!plot->scenario.expect.empty()) answer.expectations.push_back(request.scenario_file);
  const RemedySearch search{*capture,         replica,      *plot,         make_plot,       nullptr,
                            request.rack_key, request.seed, request.seeds, request.remedies};
  std::string timeline;
  const std::string error = request.survey ? play_survey(request, search, capture->notes, answer)
                                           : play_seeds(request, replica, *plot, answer, timeline);
  if (!error.empty()) return std::unexpected(error);
  // Also list failures that do not come from -expect, such as a failed operator command in the scenario.
  for (const FailedExpectation& failed : answer.outcome.failed) add_new(answer.expectations, {failed.expectation});
  if (has_baseline) compare_with_baseline(*baseline, request.baseline_file, capture->notes, answer);
  add_new(answer.outcome.assumptions, capture->notes.assumptions);
  add_new(answer.outcome.doubts, capture->notes.doubts);
  if (!request.page_file.empty() && !(std::ofstream(request.page_file) << page_of(answer, timeline) << std::flush))
    return std::unexpected("cannot write " + request.page_file);
  return answer;
}

}  // namespace
}  // namespace simulator::rehearse

int simulator::commands::rehearse_story(const Invocation& invocation) {
  namespace cli = agent::cli;
  cli::Streams io = cli::real_streams();
  const cli::Command command{.name = "operator rehearse"};
  cli::Call call(command, invocation.arguments, io);
  cli::RehearseFlags flags;
  flags.add_to(call.flags);
  const auto is_help = [](std::string_view word) { return word == "--help" || word == "-help" || word == "-h"; };
  if (std::ranges::any_of(invocation.arguments, is_help)) {
    fmt::print(
        "Usage: nomad-sim rehearse [options] [SCENARIO]\n\n{}\nIt also accepts nomad's connection flags and "
        "environment variables, such as -token and NOMAD_CACERT.\n\nOptions\n{}",
        cli::rehearse_help, call.flags.usage());
    return exit_held;
  }
  if (!call.parse()) return exit_scenario;
  const auto request = rehearse::read_request(flags, call.args);
  const auto answer = request ? rehearse::answer_to(call, *request) : std::unexpected(request.error());
  if (!answer) {
    call.error("Error rehearsing: " + answer.error());
    return exit_scenario;
  }
  io.out(call.paint().finish(request->json ? json_of(*answer) : text_of(*answer, request->verbose)));
  return exit_code_of(*answer);
}
