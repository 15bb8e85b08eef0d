#include "simulator/run/run.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/describe/text.hpp"
#include "simulator/drive/expect/expectations.hpp"
#include "simulator/drive/faults/director.hpp"
#include "simulator/drive/visitors/visitors.hpp"
#include "simulator/drive/workload/api_users.hpp"
#include "simulator/drive/workload/dns_queries.hpp"
#include "simulator/drive/workload/enrolments.hpp"
#include "simulator/drive/workload/generated.hpp"
#include "simulator/drive/workload/registers.hpp"
#include "simulator/drive/workload/uptime.hpp"
#include "simulator/report/narrator.hpp"
#include "simulator/report/recorder.hpp"
#include "simulator/report/trace.hpp"
#include "simulator/rules/watch/promise_watch.hpp"
#include "simulator/run/drawn_settings.hpp"
#include "simulator/run/explain.hpp"
#include "simulator/run/recorders.hpp"
#include "simulator/run/scripts.hpp"
#include "simulator/run/unplaced.hpp"
#include "simulator/run/user.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/lacks.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/scenario/swarm.hpp"

namespace simulator {
namespace {

constexpr core::Duration ending_interval{500'000'000};      // how often the ending is looked at
constexpr core::Duration fingerprint_time{60'000'000'000};  // after a fault, drivers are found again within this time
constexpr std::size_t most_violations = 10;
constexpr std::uint64_t most_steps_at_moment = 1'000'000;  // and for each node some more:
constexpr std::uint64_t most_steps_of_node = 100;

io_sim::Choices choices_of(const RunOptions& options) {
  io_sim::Choices out =
      options.script == nullptr ? io_sim::Choices(lineage_of(options)) : io_sim::Choices(*options.script);
  if (options.record) out.record();
  out.set_filter(options.keeps_choice);
  return out;
}

class Run {
 public:
  Run(const Scenario& scenario, const RunOptions& options)
      : options_(options),
        choices_(choices_of(options)),
        turned_(drawn(scenario, choices_)),
        scenario_(turned_ ? *turned_ : scenario),
        story_(options.story, options.timeline == nullptr && options.log == nullptr ? nullptr : &story_lines_),
        world_(choices_, timings_of(scenario_.disks, scenario_.hosts, choices_.stream("world", "disks"))),
        cluster_(world_, scenario_, options.limit, choices_, options.remembers),
        operator_(cluster_, choices_),
        watch_(cluster_, scenario_, faults_),
        unplaced_(cluster_, scenario_),
        happenings_(cluster_),
        expectations_(cluster_, scenario_, happenings_) {
    const io_sim::DiskFaults faults = faults_of(scenario_.disks, choices_.stream("world", "disk faults"));
    for (NodeId node = 0; node < cluster_.size(); ++node) world_.disk(node).faults() = faults;
    if (scenario_.registers) registers_.emplace(cluster_, *scenario_.registers, choices_);
    if (scenario_.uptime) uptime_.emplace(cluster_, *scenario_.uptime, operator_, faults_, choices_);
    if (!scenario_.visitors.empty()) {
      visitors_.emplace(cluster_, scenario_, [this]() -> const auto& { return watch_.jobs().promises().state(); });
      visitors_->on_failure = [this](const checkers::FailedVisit& visit) { watch_.visit_failed(visit); };
      expectations_.set_visits(visitors_->visits());
    }
    if (scenario_.api) api_users_.emplace(cluster_, *scenario_.api, faults_, story_, choices_);
    if (scenario_.cluster.managed) {
      life_.emplace(cluster_, *scenario_.cluster.managed, faults_, story_, choices_);
      enrolments_.emplace(cluster_, *life_, operator_, choices_);
    }
    director_.emplace(Stage{cluster_, operator_, story_, scenario_, happenings_, expectations_, watch_.health(),
                            faults_, choices_, options.only, life_ ? &*life_ : nullptr});
    if (!scenario_.workload) return;
    const bool in_all_regions = std::ranges::count(scenario_.workload->with, "regions") > 0;
    for (std::size_t region = 0; region < (in_all_regions ? cluster_.regions().size() : 1); ++region)
      generated_.emplace_back(cluster_, scenario_, operator_, story_, watch_.jobs(region), faults_, choices_,
                              options.only, region);
  }

  RunResult carry_out() {
    RunResult result;
    const auto began = std::chrono::steady_clock::now();
    Judging::take();
    watch_world(result);
    prepare_trial();
    if (enrolments_ && cluster_.regions().size() > 1)
      result.error = scenario_.file + ": a managed cluster cannot federate";
    if (api_users_ && !api_users_->has_acls())
      result.error =
          scenario_.file +
          ": `api` needs the agent settings acl.enabled, acl.replication_token and acl.token_min_expiration_ttl = 5s";
    if (result.error.empty()) {
      try {
        play(result);
        if (result.error.empty()) result.error = overwritten_attribute(cluster_, scenario_, has_settled_);
        extend_for_user(result);
        explain_violations(cluster_, scenario_, result.violations);
      } catch (const core::base::CheckFailed& failed) {
        result.violations.push_back({"CHECK", world_.now(), failed.what()});
      } catch (const std::exception& thrown) {
        // Core throws nothing of its own: what comes here was let through by a mistake.
        result.violations.push_back({"CHECK", world_.now(), fmt::format("uncaught exception: {}", thrown.what())});
      }
    }
    if (narrator_) narrator_->finish(world_.now());
    result.wall_seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
    if (!result.error.empty())
      result.verdict = Verdict::scenario_wrong;
    else if (!result.violations.empty())
      result.verdict = Verdict::fell;
    else if (stopped_)
      result.verdict = Verdict::stopped;
    result.judgements = Judging::take();
    if (visitors_) result.visits = visitors_->visits();
    result.seed = options_.seed;
    result.lineage = lineage_of(options_);
    if (until_ < scenario_.until) result.until = until_;
    result.trace_hash = world_.trace_hash();
    result.events = world_.events();
    result.servers = cluster_.servers();
    result.clients = cluster_.clients();
    result.virtual_time = world_.now() - TrueTime{};
    result.coverage = coverage_so_far();
    result.coverage_until = coverage_until_.value_or(result.coverage);
    result.operations = director_->carried_out();
    for (const GeneratedSteps& steps : generated_)
      std::ranges::copy(steps.carried_out(), std::back_inserter(result.operations));
    result.unasked = choices_.unasked();
    result.user = user_.recorded();
    if (options_.record) {
      result.choices = choices_.recorded();
      result.choices_too_long = choices_.too_long();
    }
    if (options_.log != nullptr) options_.log->story = story_lines_;
    if (recorder_) *options_.timeline = recorder_->finish(std::move(story_lines_), result.violations);
    if (options_.visitor != nullptr) options_.visitor->over(result);
    return result;
  }

 private:
  void watch_world(RunResult& result) {
    if (story_.is_told()) {
      cluster_events_.emplace(cluster_);
      world_.watch(&narrator_.emplace(cluster_, story_));
    }
    watch_.on_command = [this](const checkers::Commit& commit) { committed(commit); };
    if (cluster_events_) watch_.on_generation = [this](const auto& state) { cluster_events_->begin_generation(state); };
    world_.watch(&watch_);
    world_.watch(&happenings_);
    world_.watch(&expectations_);
    if (visitors_) world_.watch(&*visitors_);
    if (options_.timeline != nullptr) world_.watch(&recorder_.emplace(cluster_));
    if (options_.visitor != nullptr) options_.visitor->enter({world_, cluster_, choices_, watch_, &user_});
    if (options_.marks != nullptr) world_.watch(&marker_.emplace(world_, *options_.marks));
    if (!options_.trace_file.empty()) world_.watch(&trace_.emplace(world_, options_.trace_file, result.error));
  }

  void prepare_trial() {
    director_->keeps = options_.keeps_operation;
    if (options_.log != nullptr) director_->keeps = step_log_.filter(options_.keeps_operation);
    for (GeneratedSteps& steps : generated_) steps.keeps = director_->keeps;
    if (options_.judged_expectations) expectations_.judge_only(*options_.judged_expectations);
    if (!options_.other_timing) return;
    const auto vary = [this] { choices_.vary_timing(options_.other_timing->number); };
    if (options_.other_timing->from == core::Duration{}) return vary();  // before the first agent starts
    world_.at(TrueTime{} + options_.other_timing->from, vary);
  }

  void committed(const checkers::Commit& commit) {
    unplaced_.committed(commit);
    if (!narrator_) return;
    const std::vector<report::ClusterEvent> events = cluster_events_->read(commit);
    narrator_->tell(commit.sight.at, events);
    if (recorder_) recorder_->committed(commit, events, cluster_events_->state(cluster_.region_of(commit.sight.node)));
  }

  coverage::Coverage coverage_so_far() const {
    coverage::Coverage out = watch_.coverage();
    if (life_) out.add(life_->coverage());
    if (api_users_) out.add(api_users_->coverage());
    if (registers_) out.add(registers_->coverage());
    if (visitors_) out.add(visitors_->coverage());
    return out;
  }

  std::string advice_for(const std::string& job_file) const {
    std::string out;
    each_action(scenario_, [&](Place, const Action& action) {
      const auto* const run = core::base::get_if<RunJob>(&action);
      if (out.empty() && run != nullptr && run->file == job_file && run->job) out = advice(scenario_, *run->job);
    });
    return out;
  }

  void judge_placements(RunResult& result) const {
    checkers::UnplacedJobs::Judged judged = unplaced_.judge();
    for (std::string& what : judged.failed_expectations)
      if (result.violations.size() < most_violations && !options_.judged_expectations)
        result.violations.push_back({"EXPECT", world_.now(), std::move(what)});
    for (const auto& [file, why] : director_->submitted_files()) {
      const std::string key = "file " + file;
      if (why.empty())
        judged.placements.placed.insert(key);
      else
        judged.placements.unplaced.push_back(
            {key, fmt::format("the job in {} was never registered: {}{}", file, why, advice_for(file))});
    }
    if (scenario_.workload && scenario_.workload->steps.high > 0) {
      if (watch_.jobs().has_seen_a_placement())
        judged.placements.placed.insert("workload");
      else
        judged.placements.unplaced.push_back({"workload",
                                              "the workload placed no allocations; it needs a ready client and at "
                                              "least one step between `from` and `until`"});
    }
    if (api_users_ && api_users_->is_judged_completely())
      judged.placements.placed.insert("api users");
    else if (api_users_)
      judged.placements.unplaced.push_back({"api users", "too many API writes had unknown outcomes to judge the run"});
    for (const auto& [name, plan] : scenario_.visitors) {
      const Visits& visits = visitors_->visits().at(name);
      if (visits.failed < visits.visited)
        judged.placements.placed.insert("visitor " + name);
      else if (!plan.service.ends_with('*') && !(scenario_.uptime && name == uptime_service))
        judged.placements.unplaced.push_back({"visitor " + name, never_served_text(name, plan)});
    }
    if (result.violations.empty()) result.placements = std::move(judged.placements);
  }

  void offer_branch(RunResult& result) {
    if (result.future || coverage_until_ || std::exchange(offered_event_, world_.events()) == world_.events()) return;
    result.future = options_.branch(world_, watch_.coverage());
    if (!result.future) return;
    choices_.branch(io_sim::mixed(world_.trace_hash(), result.future->number));
    if (result.future->until)
      until_ = std::clamp<core::Duration>(*result.future->until, world_.now() - TrueTime{}, until_);
  }

  // While faults last, a future can move their end forward.
  TrueTime in_this_phase(TrueTime time) const { return coverage_until_ ? time : std::min(time, TrueTime{} + until_); }

  // The rules that a workload or the scenario judges. The text is null while they hold.
  std::pair<const char*, const std::string*> failure_of_drivers() const {
    if (registers_ && registers_->fallen()) return {"LIN", &*registers_->fallen()};
    if (uptime_ && uptime_->failure()) return {"UPTIME", &*uptime_->failure()};
    if (visitors_ && visitors_->failure()) return {"VISITOR", &*visitors_->failure()};
    if (life_ && life_->violation()) return {life_->violation()->invariant.c_str(), &life_->violation()->what};
    if (enrolments_ && enrolments_->failure()) return {"MEMBERS", &*enrolments_->failure()};
    if (expectations_.fallen()) return {"EXPECT", &*expectations_.fallen()};
    if (director_->failed_command()) return {"COMMAND", &*director_->failed_command()};
    return {};
  }

  // False when the run is over before that.
  bool play_until(TrueTime until, RunResult& result) {
    constexpr std::uint64_t steps_between_looks = 256;  // at the real clock
    while (world_.next() <= in_this_phase(until)) {
      world_.step();
      step_log_.end_step();
      if (!time_passes(result)) return false;
      if (options_.visitor != nullptr && !options_.visitor->passed()) {
        stopped_ = true;
        return false;
      }
      if (++steps_ % steps_between_looks == 0 && is_given_up()) {
        stopped_ = true;
        return false;
      }
      if (watch_.violation()) {
        result.violations.push_back(*watch_.violation());
        return false;
      }
      if (const auto [rule, what] = failure_of_drivers(); what != nullptr) {
        result.violations.push_back({rule, world_.now(), *what});
        if (result.violations.back().invariant == "EXPECT")
          result.violations.back().expectation = expectations_.fallen_entry();
        return false;
      }
      if (!director_->scenario_error().empty()) {
        result.error = director_->scenario_error();
        result.has_rejected_job = director_->has_rejected_job();
        return false;
      }
      if (options_.branch) offer_branch(result);
    }
    world_.run_until(in_this_phase(until));
    return true;
  }

  bool is_given_up() const {
    if (options_.give_up != nullptr && *options_.give_up) return true;
    return options_.deadline && std::chrono::steady_clock::now() > *options_.deadline;
  }

  // Whether the run gets on: a scenario that asks for ever more at one moment would never end.
  bool time_passes(RunResult& result) {
    const TrueTime now = world_.now();
    steps_at_moment_ = now == moment_ ? steps_at_moment_ + 1 : 0;
    moment_ = now;
    const std::uint64_t most = most_steps_at_moment + most_steps_of_node * cluster_.size();
    if (steps_at_moment_ < most) return true;
    result.error = fmt::format("{}: more than {} events occurred at {} without virtual time advancing", scenario_.file,
                               most, time_text(now));
    return false;
  }

  void play(RunResult& result) {
    cluster_.start_all();
    director_->begin();
    if (registers_) registers_->begin();
    for (GeneratedSteps& steps : generated_) steps.begin();
    const core::Duration until = options_.stop_at.value_or(until_);
    if (!play_until(TrueTime{} + until, result)) return;
    stopped_ = until < until_;
    if (stopped_) return;
    coverage_until_ = coverage_so_far();
    for (GeneratedSteps& steps : generated_) steps.end();
    director_->end_faults();
    if (api_users_) api_users_->end();
    if (registers_) registers_->end();
    if (uptime_) uptime_->end();
    if (life_) life_->end();
    if (enrolments_) enrolments_->end();
    for (std::size_t region = 0; region < written_.size(); ++region) write_something(region);
    const TrueTime rested = world_.now() + (scenario_.workload ? scenario_.workload->rest : core::Duration{});
    const TrueTime patience = rested + scenario_.settle;
    const TrueTime end = std::min(patience, TrueTime{} + options_.stop_at.value_or(patience - TrueTime{}));
    if (scenario_.workload && !play_until(std::min(rested, end), result)) return;
    std::vector<checkers::Violation> unwell = not_yet_well();
    // Only in the first half of the time, so that what a late client gets has time to start.
    const auto awaits_clients = [&] {
      return world_.now() < patience - scenario_.settle / 2 && (unplaced_.awaits_clients() || unplaced_.awaits_tasks());
    };
    while ((!unwell.empty() || director_->awaits_command() || awaits_clients()) && world_.now() < end) {
      if (!play_until(world_.now() + ending_interval, result)) return;
      unwell = not_yet_well();
      const bool is_late = !generated_.empty() && world_.now() >= patience - scenario_.settle / 2;
      if (is_late && !keep_lasting(unwell, result)) return;
    }
    stopped_ = end < rested || (end < patience && !unwell.empty());
    if (stopped_) return;
    has_settled_ = !faults_.felt(world_.now() - fingerprint_time);
    for (const checkers::Violation& one : unwell) {
      if (result.violations.size() == most_violations) break;
      result.violations.push_back(one);
    }
    if (!unwell.empty() || (generated_.empty() && !await_pending_work(result))) return;
    if (narrator_) narrator_->finish(world_.now());
    story_.tell(world_.now(), "the cluster has recovered");
    if (api_users_)
      if (auto violation = api_users_->judge()) result.violations.push_back(std::move(*violation));
    judge_placements(result);
    if (auto violation = result.violations.empty() ? watch_.after_all() : std::nullopt)
      result.violations.push_back(std::move(*violation));
  }

  void extend_for_user(RunResult& result) {
    while (!stopped_ && result.error.empty() && result.violations.empty() && user_.extends_run()) {
      stopped_ = options_.stop_at && world_.now() >= TrueTime{} + *options_.stop_at;
      if (!stopped_) play_until(world_.now() + ending_interval, result);
    }
  }

  // A generated job may fail and be replaced for ever, so that some work is pending at every moment. If nothing else
  // was found, this waits for the time that pending work may take, and keeps only what is still there. Returns false
  // if the run is over.
  bool keep_lasting(std::vector<checkers::Violation>& found, RunResult& result) {
    const auto cleanups = std::ranges::count_if(
        found, [](const checkers::Violation& one) { return one.invariant == "LEFTOVER" || one.invariant == "ORPHAN"; });
    if (found.empty() || std::ssize(found) > cleanups + std::ssize(pending_work())) return true;
    if (!play_until(world_.now() + scenario_.workload->within, result)) return false;
    const std::vector<checkers::Violation> later = not_yet_well();
    std::erase_if(found, [&](const checkers::Violation& one) {
      return std::ranges::count(later, one.what, &checkers::Violation::what) == 0;
    });
    return true;
  }

  std::vector<checkers::Violation> pending_work() {
    std::vector<checkers::Violation> out;
    if (!scenario_.converges || scenario_.liveness) return out;
    for (std::size_t region = 0; region < cluster_.regions().size(); ++region)
      std::ranges::move(watch_.jobs(region).pending(), std::back_inserter(out));
    return out;
  }

  // Without a workload, `settle` may be shorter than the time that the job rules allow. So the run goes on until the
  // pending work is done or a rule has had the time to fail. Returns false if the run is over.
  bool await_pending_work(RunResult& result) {
    const TrueTime limit = world_.now() + 2 * FaultTimes::aftermath + WorkloadPlan{}.within;
    while (world_.now() < limit && !pending_work().empty()) {
      stopped_ = options_.stop_at && world_.now() >= TrueTime{} + *options_.stop_at;
      if (stopped_ || !play_until(world_.now() + ending_interval, result)) return false;
    }
    return true;
  }

  std::vector<checkers::Violation> not_yet_well() {
    std::vector<checkers::Violation> out = watch_.at_end(written_);
    if (life_) life_->at_end(out);
    if (enrolments_) enrolments_->at_end(out);
    if (api_users_ && !api_users_->is_finished())
      out.push_back({"HEAL", world_.now(), "the final reads of the API users have not been answered"});
    if (registers_ && scenario_.converges)
      if (auto unread = registers_->unread()) out.push_back({"HEAL", world_.now(), std::move(*unread)});
    if (!generated_.empty()) std::ranges::move(pending_work(), std::back_inserter(out));
    for (auto& [entry, what] : expectations_.missing_entries())
      out.push_back({.invariant = "EXPECT", .at = world_.now(), .what = std::move(what), .expectation = entry});
    return out;
  }

  // An empty job: a write like any other, which places nothing.
  void write_something(std::size_t region) {
    const std::string job =
        fmt::format(R"({{"Job":{{"ID":"{0}","Name":"{0}","Region":"{1}","Type":"service","Datacenters":["*"],)"
                    R"("TaskGroups":[{{"Name":"none","Count":0,"Tasks":[{{"Name":"none","Driver":"raw_exec",)"
                    R"("Config":{{"command":"/bin/true"}}}}]}}]}}}})",
                    heal_job, cluster_.region_name(cluster_.regions()[region]));
    const auto done = [this, region](const Operator::Answer& answer) { written_[region] = answer.status == 200; };
    operator_.request("PUT", "/v1/jobs", job, done, region);
  }

  const RunOptions& options_;
  io_sim::Choices choices_;
  const std::optional<Scenario> turned_;  // by the dials of its swarm
  const Scenario& scenario_;
  std::vector<StoryLine> story_lines_;
  Story story_;
  io_sim::World world_;
  StepLog step_log_{options_.log, world_, story_lines_};
  Cluster cluster_;
  Operator operator_;
  FaultTimes faults_;
  checkers::Watch watch_;
  checkers::UnplacedJobs unplaced_;
  Happenings happenings_;
  Expectations expectations_;
  Scripts scripts_{cluster_, scenario_, choices_};
  DnsQueries dns_queries_{cluster_, choices_};
  User user_{cluster_, story_, options_.user};
  std::vector<bool> written_ = std::vector<bool>(cluster_.regions().size());  // by region: write_something() succeeded
  std::optional<Director> director_;
  std::optional<ApiWorkload> api_users_;
  std::optional<ManagedLife> life_;
  std::optional<Enrolments> enrolments_;
  std::optional<Registers> registers_;
  std::optional<Uptime> uptime_;
  std::optional<Visitors> visitors_;
  std::deque<GeneratedSteps> generated_;  // by region
  core::Duration until_ = std::min(scenario_.until, options_.until.value_or(scenario_.until));
  std::uint64_t offered_event_ = 0;
  std::uint64_t steps_ = 0;
  TrueTime moment_;
  std::uint64_t steps_at_moment_ = 0;
  bool stopped_ = false;
  bool has_settled_ = false;  // the run has ended, and no recent fault affects the clients
  std::optional<coverage::Coverage> coverage_until_;
  std::optional<report::ClusterEventReader> cluster_events_;  // this and the narrator only when the story is told
  std::optional<report::Narrator> narrator_;
  std::optional<report::TimelineRecorder> recorder_;
  std::optional<Marker> marker_;
  std::optional<Trace> trace_;
};

}  // namespace

RunResult run_once(const Scenario& scenario, const RunOptions& options) { return Run(scenario, options).carry_out(); }

io_sim::Lineage lineage_of(const RunOptions& options) {
  io_sim::Lineage out{options.seed};
  out.insert(out.end(), options.descent.begin(), options.descent.end());
  return out;
}

std::string text_of(const io_sim::Lineage& lineage) {
  std::string out;
  for (const std::uint64_t seed : lineage) out += fmt::format("{}{}", out.empty() ? "" : "+", seed);
  return out;
}

std::string event_name(std::uint32_t kind) {
  const auto& events = core::describe::type_of<core::world::Event>().alternatives;
  return kind < events.size() ? std::string(events[kind]().name) : "?";
}

}  // namespace simulator
