#include "tests/simulator/rehearse/full_run.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "simulator/run/run.hpp"
#include "simulator/worlds/cluster/serving.hpp"
#include "simulator/worlds/cluster/terminal.hpp"

namespace tests::rehearse {
namespace {

using namespace std::chrono_literals;
using io_sim::TrueTime;

constexpr core::Duration count_interval = 50ms;
constexpr core::Duration time_to_capture = 1s;

double seconds_of(core::Duration span) { return std::chrono::duration<double>(span).count(); }

class Witness final : public simulator::Visitor {
 public:
  explicit Witness(const Trial& trial) : trial_(trial) {}

  void enter(const Inside& inside) override {
    cluster_ = &inside.cluster;
    inside.world.at(TrueTime{} + (story_begins - time_to_capture), [this] { begin_capture(); });
    inside.world.at(TrueTime{} + (story_begins - 1ms), [this] { count(); });
  }
  bool passed() override { return true; }
  void over(const simulator::RunResult&) override {
    out_.has_leader = cluster_->established_leader().has_value();
    out_.is_deployed = is_deployed();
    fiber_.reset();
  }

  std::expected<FullRun, std::string> result() && {
    if (!error_.empty()) return std::unexpected(error_);
    return std::move(out_);
  }

 private:
  void begin_capture() {
    terminal_.emplace(cluster_->world(), 0, 1min, [this] { fiber_->resume(); });
    fiber_.emplace([this] {
      agent::cli::Streams streams;
      streams.http = [this](const auto& call) { return terminal_->http(*fiber_, call); };
      agent::cli::Api api(streams, {});
      auto capture = simulator::rehearse::capture_from_api(api, cluster_->world().clock_reading(0).wall);
      error_ = capture ? "" : capture.error();
      if (capture) out_.capture = std::move(*capture);
    });
    fiber_->resume();
  }

  void count() {
    io_sim::World& world = cluster_->world();
    const std::uint64_t index = state_.index();
    if (const auto leader = cluster_->established_leader();
        leader && cluster_->server(*leader)->state().index() > index)
      state_ = cluster_->server(*leader)->state();
    if (first_index_ == 0) first_index_ = state_.index();
    if (state_.index() != index || simulator::may_have_changed(*cluster_, world.now() - count_interval))
      for (const auto& [id, file] : trial_.jobs) count(id);
    for (auto& [id, job] : out_.jobs) {
      // A peak must last for two counts, or a task that crashes as it starts would make one.
      job.highest = std::max(job.highest, std::min(job.last, std::exchange(counted_before_[id], job.last)));
      if (job.last < std::min(job.count, job.highest)) job.below_count_for += count_interval;
    }
    world.at(world.now() + count_interval, [this] { count(); });
  }

  void count(const std::string& id) {
    const auto spec = state_.job("default", id);
    if (spec == nullptr) return;
    const auto serving =
        static_cast<std::int64_t>(simulator::count_instances(*cluster_, state_, "default", id).serving);
    std::int64_t queued = 0;
    for (const auto& [name, group] : state_.job_summary("default", id)->summary) queued += group.queued;
    const auto [entry, is_new] = out_.jobs.try_emplace(id, JobTruth{.lowest = serving, .queued_before = queued});
    JobTruth& job = entry->second;
    if (is_new || serving != job.last)
      job.history += fmt::format("{}{} at {:.2f}s", is_new ? "" : ", ", serving,
                                 seconds_of(cluster_->world().now() - (TrueTime{} + story_begins)));
    job.type = spec->type;
    job.count = spec->type == "service" ? spec->task_groups.front().count.value_or(1) : 0;
    if (spec->type == "system") job.count = std::max(working_homes(id, is_new), std::min<std::int64_t>(job.highest, 1));
    job.last = serving;
    job.lowest = std::min(job.lowest, serving);
    if (is_new) job.highest = serving;
    job.lacked_room = job.lacked_room || queued > job.queued_before;
  }

  // A system job must go on serving where it served at the start, unless that node is dead, cut off or drained.
  std::int64_t working_homes(const std::string& id, bool is_start) {
    std::vector<io_sim::NodeId>& homes = homes_[id];
    if (is_start)
      state_.allocs_of_job("default", id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
        const simulator::ServingTruth truth = simulator::serving_truth(*cluster_, *alloc);
        if (truth.serves() && !alloc->terminal()) homes.push_back(*truth.host);
        return true;
      });
    return std::ranges::count_if(homes, [&](io_sim::NodeId host) {
      return cluster_->world().is_up(host) && simulator::is_reachable(*cluster_, host) &&
             cluster_->name(host) != trial_.drained.in_scenario;
    });
  }

  // The first deployment of the story is that of the update. A later one is a rollback.
  bool is_deployed() const {
    core::state::Ref<core::model::Deployment> first;
    state_.deployments_of_job("default", trial_.updated, [&](const core::state::Ref<core::model::Deployment>& one) {
      if (one->create_index > first_index_ && (first == nullptr || one->create_index < first->create_index))
        first = one;
      return true;
    });
    if (first != nullptr) return first->status == core::model::DeploymentStatus::successful;
    const auto job = out_.jobs.find(trial_.updated);
    return job != out_.jobs.end() && !trial_.update_fails && !job->second.lacked_room &&
           job->second.last >= job->second.count;
  }

  const Trial& trial_;
  simulator::Cluster* cluster_ = nullptr;
  std::optional<simulator::Terminal> terminal_;
  std::optional<simulator::Fiber> fiber_;
  core::state::State state_;  // of the latest leader
  std::uint64_t first_index_ = 0;
  std::map<std::string, std::vector<io_sim::NodeId>> homes_;  // by system job
  std::map<std::string, std::int64_t> counted_before_;        // by job
  FullRun out_;
  std::string error_ = "the capture did not finish";
};

bool breaks(const std::string& expectation, const std::string& id, const JobTruth& job) {
  if (expectation == "room") return job.lacked_room;
  if (expectation == "counts") return job.below_count_for > 0s;
  if (expectation == "recovered") return job.last < job.count;
  if (const std::string phrase = "recovered within "; expectation.starts_with(phrase))
    return job.last < job.count ||
           job.below_count_for > std::chrono::seconds(std::stoi(expectation.substr(phrase.size())));
  const std::string phrase = id + " >= ";
  return expectation.starts_with(phrase) && job.lowest < std::stoi(expectation.substr(phrase.size()));
}

}  // namespace

std::string FullRun::contradiction(const std::string& expectation) const {
  if (!has_leader && (expectation == "leader" || expectation == "room")) return "no leader remains";
  if (!is_deployed && expectation == "deployed") return "the update is not deployed";
  for (const auto& [id, job] : jobs)
    if (breaks(expectation, id, job))
      return fmt::format("{} (count {}){} is below its count for {:.2f}s and serves {}", id, job.count,
                         job.lacked_room ? " lacks room," : "", seconds_of(job.below_count_for), job.history);
  return "";
}

std::expected<FullRun, std::string> run_in_full(const Trial& trial) {
  simulator::Files::Texts texts{{"/trial/trial.yaml", scenario_text(trial)}, {"/trial/update.nomad", trial.update}};
  for (const auto& [id, file] : trial.jobs) texts[fmt::format("/trial/{}.nomad", id)] = file;
  simulator::Files files(std::move(texts));
  const auto scenario = simulator::load_scenario("/trial/trial.yaml", files);
  if (!scenario) return std::unexpected(scenario.error());
  Witness witness(trial);
  const simulator::RunResult result =
      simulator::run_once(*scenario, {.seed = trial.seed, .stop_at = story_begins + trial.length, .visitor = &witness});
  if (!result.error.empty()) return std::unexpected(result.error);
  if (!result.violations.empty())
    return std::unexpected(result.violations.front().invariant + ": " + result.violations.front().what);
  return std::move(witness).result();
}

}  // namespace tests::rehearse
