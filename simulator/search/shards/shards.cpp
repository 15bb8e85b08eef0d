#include "simulator/search/shards/shards.hpp"

#include <algorithm>
#include <filesystem>
#include <random>
#include <thread>

#include <fmt/format.h>

#include "simulator/search/shards/attempt.hpp"
#include "simulator/search/shards/job.hpp"

namespace simulator::shards {
namespace {

constexpr std::chrono::milliseconds poll_every{200};
constexpr std::chrono::seconds cleanup_limit{30};
constexpr int max_attempts = 5;  // per shard, not counting attempts on nodes that are then excluded

std::vector<std::string> names_of(const std::vector<Scenario>& scenarios) {
  std::vector<std::string> out;
  for (const Scenario& scenario : scenarios) out.push_back(scenario.name);
  return out;
}

// Returns a random job ID prefix, so that campaigns on the same cluster do not purge each other's jobs.
std::string new_job_prefix() {
  std::random_device random;
  return fmt::format("nomad-sim-{:08x}{:04x}-", random(), random() & 0xffffU);
}

// An error that ends the campaign.
std::unexpected<CallError> fatal(std::string text) { return std::unexpected(CallError{400, std::move(text)}); }

class Coordinator {
 public:
  Coordinator(const std::vector<Scenario>& scenarios, const search::HuntOptions& options, const std::string& mutant,
              const ClusterSettings& settings, const Listeners& listeners)
      : scenarios_(scenarios),
        options_(options),
        mutant_(mutant),
        settings_(settings),
        listeners_(listeners),
        api_(settings.addresses),
        ledger_(names_of(scenarios), options, listeners.found) {}

  search::Hunted run() {
    // If this first request fails, give up immediately. No job has been submitted yet, so there is nothing to clean up.
    Answer<void> outcome = check_nodes();
    if (outcome) {
      listeners_.note(fmt::format("running shards of {} seeds as jobs named {}*", options_.block, prefix_));
      outcome = run_shards();
      clean_up();
    }
    const bool complete = ledger_.is_complete();
    search::Hunted out = ledger_.finish();
    if (!outcome) {
      out.error = wrong_scenario_ ? outcome.error().text : "nomad-sim run --on: " + outcome.error().text;
      out.wrong_scenario = wrong_scenario_.value_or(0);
    } else if (!complete) {
      (is_interrupted() ? out.interrupted : out.time_over) = true;
    }
    out.wall_seconds = seconds();
    return out;
  }

 private:
  bool is_interrupted() const { return options_.interrupted != nullptr && *options_.interrupted; }
  bool must_end() const { return is_interrupted() || (options_.time && Clock::now() - began_ >= *options_.time); }
  double seconds() const { return std::chrono::duration<double>(Clock::now() - began_).count(); }

  Answer<void> run_shards() {
    std::optional<Clock::time_point> failing_since;
    while (!ledger_.is_complete() && !must_end()) {
      const Answer<void> done = step();
      if (done) {
        failing_since.reset();
      } else if (!done.error().is_temporary()) {
        return done;
      } else if (!failing_since) {
        failing_since = Clock::now();
        listeners_.note(done.error().text + "; retrying");
      } else if (Clock::now() - *failing_since >= settings_.patience) {
        return fatal("the cluster did not recover within --patience: " + done.error().text);
      }
      if (!done) busy_at_ = Clock::now();
      show_progress();
      std::this_thread::sleep_for(poll_every);
    }
    return {};
  }

  // Polls the attempts, purges obsolete jobs and submits new shards. After a temporary error, the next call continues
  // the work.
  Answer<void> step() {
    const auto jobs = api_.list(prefix_);
    if (!jobs) return std::unexpected(jobs.error());
    if (auto done = watch(*jobs); !done) return done;
    // Purge the jobs that belong to no current attempt, including jobs that were registered although their submission
    // returned an error.
    for (const auto& [id, summary] : *jobs)
      if (!attempts_.contains(id))
        if (auto done = api_.purge(id); !done) return done;
    if (auto done = submit(); !done) return done;
    return check_not_starved();
  }

  Answer<void> watch(const std::map<std::string, std::string>& jobs) {
    for (auto at = attempts_.begin(); at != attempts_.end() && !must_end();) {
      auto& [id, attempt] = *at;
      if (!ledger_.is_wanted(attempt.shard())) {
        ledger_.give_back(attempt.shard());
        at = attempts_.erase(at);
        continue;
      }
      Answer<std::optional<Ending>> seen = Ending{Ending::Kind::lost, "its job was purged", {}};
      if (const auto job = jobs.find(id); job != jobs.end()) seen = attempt.look(api_, id, job->second);
      if (!seen) return std::unexpected(seen.error());
      if (attempt.is_placed()) busy_at_ = Clock::now();
      if (!*seen) {
        ++at;
        continue;
      }
      const auto ended = attempts_.extract(at++);
      if (auto done = settle(ended.mapped(), std::move(**seen)); !done) return done;
    }
    return {};
  }

  Answer<void> settle(const Attempt& attempt, Ending end) {
    const Shard& shard = attempt.shard();
    if (end.kind == Ending::Kind::delivered) {
      if (!end.result.error.empty()) {
        wrong_scenario_ = shard.scenario;
        return fatal(end.result.error);
      }
      if (ledger_.is_plausible(shard, end.result)) {
        proven_nodes_.insert(attempt.node_id());
        setbacks_.erase(shard);
        ledger_.take(shard, std::move(end.result));
        return {};
      }
      end = {Ending::Kind::failed, "its result does not contain the requested runs", {}};
    }
    ledger_.give_back(shard);
    const bool never_worked = end.kind == Ending::Kind::did_not_start && !proven_nodes_.contains(attempt.node_id());
    if (never_worked || end.kind == Ending::Kind::other_build) return exclude(attempt, end.why);
    const std::uint64_t first_seed = options_.first_seed + shard.first_round;
    const std::string what =
        fmt::format("the shard of {} with seeds {} to {} {}{}: {}", scenarios_[shard.scenario].file, first_seed,
                    first_seed + shard.rounds - 1, end.kind == Ending::Kind::lost ? "was lost" : "failed",
                    attempt.is_placed() ? " on " + attempt.node_name() : "", end.why);
    if (++setbacks_[shard] >= max_attempts)
      return fatal(fmt::format("giving up after {} attempts: {}", max_attempts, what));
    listeners_.note(what + "; retrying");
    return {};
  }

  Answer<void> exclude(const Attempt& attempt, const std::string& why) {
    const std::string sentence = fmt::format("node {} is excluded: {}", attempt.node_name(), why);
    if (!excluded_.emplace(attempt.node_id(), sentence).second) return {};
    listeners_.note(sentence);
    return check_nodes();
  }

  Answer<void> submit() {
    while (attempts_.size() < settings_.parallel && !must_end()) {
      const auto shard = ledger_.next();
      if (!shard) break;
      const std::string id = prefix_ + fmt::to_string(++submitted_);
      if (auto done = api_.submit(job_of(id, *shard)); !done) {
        ledger_.give_back(*shard);
        return done;
      }
      attempts_.emplace(id, Attempt(*shard, settings_.patience));
    }
    return {};
  }

  agent::cli::Json job_of(const std::string& id, const Shard& shard) const {
    const Scenario& scenario = scenarios_[shard.scenario];
    const ShardRequest request{.scenario = scenario.file,
                               .files = scenario.files,
                               .first_seed = options_.first_seed + shard.first_round,
                               .seeds = shard.rounds,
                               .threads = options_.jobs,
                               .guided = options_.guided,
                               .check_determinism = options_.check_determinism,
                               .keep_going = options_.keep_going,
                               .mutant = mutant_};
    return shard_job(id, request, settings_, excluded_);
  }

  Answer<Prospect> plan() { return api_.plan(job_of(prefix_ + "plan", {.rounds = 1})); }

  Answer<void> check_nodes() {
    const auto prospect = plan();
    if (!prospect) return std::unexpected(prospect.error());
    if (prospect->may_come) return {};
    std::string text = "no node can run a shard:\n" + prospect->obstacles;
    for (const auto& [node, why] : excluded_) text += "\n  * " + why;
    if (!excluded_.empty()) text += fmt::format("\nThe workers run {}; use --worker to change this.", settings_.worker);
    return fatal(text);
  }

  Answer<void> check_not_starved() {
    if (Clock::now() - busy_at_ < settings_.patience) return {};
    const auto prospect = plan();
    const std::string obstacles = prospect ? prospect->obstacles : prospect.error().text;
    return fatal(fmt::format("no shard was placed within --patience{}{}", obstacles.empty() ? "" : ":\n", obstacles));
  }

  void show_progress() const {
    search::Hunted so_far = ledger_.so_far();
    std::size_t placed = 0;
    for (const auto& [id, attempt] : attempts_) {
      placed += attempt.is_placed() ? 1 : 0;
      so_far.tallies[attempt.shard().scenario].held += attempt.runs();  // only used to display the run count
    }
    so_far.wall_seconds = seconds();
    listeners_.progress(so_far, fmt::format("shards: {} running, {} queued", placed, attempts_.size() - placed));
  }

  // Purges the campaign's jobs. Returns true if there were none left to purge.
  Answer<bool> purge_all() {
    const auto jobs = api_.list(prefix_);
    if (!jobs) return std::unexpected(jobs.error());
    for (const auto& [id, summary] : *jobs)
      if (const auto done = api_.purge(id); !done) return std::unexpected(done.error());
    return jobs->empty();
  }

  void clean_up() {
    if (submitted_ == 0) return;
    const auto deadline = Clock::now() + std::min<Clock::duration>(cleanup_limit, settings_.patience);
    Answer<bool> clean = purge_all();
    while (!clean.value_or(false) && (clean || clean.error().is_temporary()) && Clock::now() < deadline) {
      if (!clean) std::this_thread::sleep_for(poll_every);
      clean = purge_all();
    }
    if (!clean)
      listeners_.note(fmt::format("could not purge the jobs {}*; let them finish or run `nomad job stop -purge`: {}",
                                  prefix_, clean.error().text));
  }

  const std::vector<Scenario>& scenarios_;
  const search::HuntOptions& options_;
  const std::string& mutant_;
  const ClusterSettings& settings_;
  const Listeners& listeners_;
  const std::string prefix_ = new_job_prefix();
  const Clock::time_point began_ = Clock::now();
  JobsApi api_;
  Ledger ledger_;
  std::map<std::string, Attempt> attempts_;  // keyed by job ID
  std::uint64_t submitted_ = 0;
  std::map<Shard, int> setbacks_;
  std::set<std::string> proven_nodes_;  // nodes that have delivered a result
  ExcludedNodes excluded_;
  Clock::time_point busy_at_ = began_;  // when a shard was last seen on a node, or the API last failed
  std::optional<std::size_t> wrong_scenario_;
};

}  // namespace

search::Hunted hunt(const std::vector<Scenario>& scenarios, const search::HuntOptions& options,
                    const std::string& mutant, ClusterSettings settings, const Listeners& listeners) {
  std::error_code ignored;  // on error, the job is rejected for its empty command
  if (settings.worker.empty()) settings.worker = std::filesystem::read_symlink("/proc/self/exe", ignored).string();
  return Coordinator(scenarios, options, mutant, settings, listeners).run();
}

}  // namespace simulator::shards
