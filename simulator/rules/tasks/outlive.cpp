#include "simulator/rules/tasks/outlive.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "core/base/log_lines.hpp"
#include "core/client/services/check.hpp"
#include "core/model/event_reason.hpp"
#include "simulator/rules/checker.hpp"

namespace simulator::checkers {
namespace {

class Outlive final : public Rule {
 public:
  explicit Outlive(const Cluster& cluster) : cluster_(cluster) {}

  std::optional<Violation> client_handled(const Handled& step) override {
    Machine& machine = machines_[step.node];
    if (const std::uint64_t life = cluster_.world().life(step.node); machine.life != life) machine = {.life = life};
    if (!cannot_write(step.node))
      machine.broken_since = TrueTime::never();
    else
      machine.broken_since = std::min(machine.broken_since, step.at);
    const std::string trouble = own_trouble(step.event);
    Wrong wrong = judge_checks(step.node, machine, trouble);
    note_answer(machine, step.at, step.event);
    for (const core::world::Effect& effect : step.effects) {
      if (const auto* const write = core::base::get_if<core::world::WriteTaskFile>(&effect))
        note_write(step, machine, *write);
      const auto* const logged = core::base::get_if<core::world::Logged>(&effect);
      if (!wrong && logged != nullptr && logged->message == core::log_line::task_event)
        wrong = judge_event(step, machine, *logged, trouble);
    }
    if (!wrong) return std::nullopt;
    return Violation{"OUTLIVE", step.at, fmt::format("on {}: {}", cluster_.name(step.node), *wrong), step.node};
  }

  Wrong at_intervals(const Round& round) override {
    for (auto& [node, machine] : machines_) {
      if (machine.unwritten.empty() || machine.life != cluster_.world().life(node) || client_on(node) == nullptr)
        continue;
      std::erase_if(machine.unwritten,
                    [&](const auto& one) { return run_of(node, one.first.first) != one.second.run; });
      if (cluster_.world().is_paused(node)) continue;
      for (auto& [file, one] : machine.unwritten)
        if (Wrong wrong = judge_unwritten(round.at, node, one))
          return fmt::format("on {}: {} of allocation {} {}", cluster_.name(node), file.second, file.first.alloc_id,
                             *wrong);
    }
    return std::nullopt;
  }

 private:
  struct Unwritten {
    std::uint64_t run = 0;  // see run_of()
    TrueTime since;
    core::world::WorkToken attempt;
    std::optional<TrueTime> failed_at{};  // of the last attempt
    bool was_unreported = false;          // in the last round
  };
  struct Machine {
    std::uint64_t life = 0;
    TrueTime broken_since = TrueTime::never();
    std::map<core::world::TaskKey, TrueTime> tried_at{};  // the last trial write
    std::set<std::string> failing_checks{};               // by ID; kept only while the agent has no descriptors
    bool knows_checks = false;
    std::map<std::pair<core::world::TaskKey, std::string>, Unwritten> unwritten{};  // by task and path
  };
  static constexpr core::Duration time_to_report = std::chrono::seconds(15);
  static constexpr core::Duration time_to_retry = std::chrono::seconds(30);

  static std::string field_of(const core::world::Logged& logged, std::string_view name) {
    const auto found = std::ranges::find(logged.fields, name, &core::world::LogField::key);
    return found == logged.fields.end() ? "" : found->value;
  }

  // The error in an answer for which the agent's machine is to blame, or "".
  static std::string own_trouble(const core::world::Event& event) {
    using namespace core::world;
    if (const auto* const written = core::base::get_if<TaskFileWritten>(&event)) return written->error;
    const auto of = [](const auto* answer) {
      return answer != nullptr && answer->code == ErrorCode::no_resources ? answer->error : "";
    };
    return of(core::base::get_if<HttpAnswered>(&event)) + of(core::base::get_if<TcpConnected>(&event)) +
           of(core::base::get_if<ProgramRan>(&event));
  }

  const core::client::Client* client_on(NodeId node) const {
    const core::agent::Agent* const agent = cluster_.agent(node);
    return agent == nullptr ? nullptr : agent->client();
  }

  bool cannot_write(NodeId node) const {
    const io_sim::Disk& disk = cluster_.world().disk(node);
    const io_sim::DiskFaults& faults = disk.faults();
    return faults.is_frozen || faults.is_read_only || faults.no_descriptors ||
           (faults.capacity_bytes != io_sim::DiskFaults::no_end && disk.used_bytes() >= faults.capacity_bytes);
  }

  // Identifies a run that the host and the client both know of, and that nobody is stopping. Otherwise returns 0.
  std::uint64_t run_of(NodeId node, const core::world::TaskKey& key) const {
    const auto& tasks = cluster_.world().host(node).tasks();
    const auto task = tasks.find(key);
    const core::model::Allocation* const alloc = client_on(node)->alloc(key.alloc_id);
    if (task == tasks.end() || task->second.stops_since != TrueTime::never() || alloc == nullptr) return 0;
    const auto state = alloc->task_states.find(key.task);
    const bool runs = state != alloc->task_states.end() && state->second.state == core::model::TaskRunState::running;
    return runs && !state->second.failed ? task->second.incarnation : 0;
  }

  void note_write(const Handled& step, Machine& machine, const core::world::WriteTaskFile& write) const {
    if (write.is_trial) machine.tried_at[write.key] = step.at;
    // The agent's own files in `secrets` only spare it work after a restart.
    if (write.is_trial || write.path.contains("/secrets/.nomad-")) return;
    const std::uint64_t run = run_of(step.node, write.key);
    if (run == 0) return;
    Unwritten& one = machine.unwritten[{write.key, write.path}];
    one = {run, one.run == run ? one.since : step.at, write.token};
  }

  static void note_answer(Machine& machine, TrueTime at, const core::world::Event& event) {
    const auto* const written = core::base::get_if<core::world::TaskFileWritten>(&event);
    if (written == nullptr) return;
    const auto found =
        std::ranges::find_if(machine.unwritten, [&](const auto& one) { return one.second.attempt == written->token; });
    if (found == machine.unwritten.end()) return;
    found->second.failed_at = at;
    if (written->error.empty()) machine.unwritten.erase(found);
  }

  Wrong judge_unwritten(TrueTime now, NodeId node, Unwritten& one) const {
    const auto age = [&](TrueTime since) { return now - std::max(since, cluster_.world().runs_since(node)); };
    if (one.failed_at && judged(age(*one.failed_at) > time_to_retry)) return "is not written again after an error";
    if (age(one.since) <= time_to_report) return std::nullopt;
    // A round may come between the agent's event that ends the write and client_handled(), so one round proves nothing.
    const bool is_unreported = !client_on(node)->node().attributes.contains("unique.nomad.warning.file_outdated");
    if (judged(std::exchange(one.was_unreported, is_unreported) && is_unreported))
      return "stays unwritten, and the node does not report it";
    return std::nullopt;
  }

  Wrong judge_event(const Handled& step, const Machine& machine, const core::world::Logged& logged,
                    const std::string& trouble) const {
    const core::world::TaskKey key{field_of(logged, "alloc_id"), field_of(logged, "task")};
    const std::string message = field_of(logged, "msg");
    const auto& tasks = cluster_.world().host(step.node).tasks();
    if (!tasks.contains(key) || tasks.at(key).ended) return std::nullopt;
    const auto wrong = [&](const char* what) {
      return fmt::format("task {} of allocation {} {}: {}", key.task, key.alloc_id, what, message);
    };
    if (!trouble.empty() && judged(field_of(logged, "failed") == "true")) return wrong("fails for its node's trouble");
    using enum core::model::EventReason;
    const core::model::EventReason reason = core::model::event_reason(message);
    const bool is_change = field_of(logged, "type") == "Restart Signaled" &&
                           (reason == template_restart || reason == vault_token_changed || reason == identity_changed);
    if (!is_change) return std::nullopt;
    const auto tried = machine.tried_at.find(key);
    const TrueTime decided_at =
        tried != machine.tried_at.end() && tried->second > tasks.at(key).runs_since ? tried->second : step.at;
    if (judged(machine.broken_since < decided_at)) return wrong("is restarted, although its node cannot write");
    return std::nullopt;
  }

  Wrong judge_checks(NodeId node, Machine& machine, const std::string& trouble) const {
    const bool knew_checks = std::exchange(machine.knows_checks, cluster_.world().disk(node).faults().no_descriptors);
    if (!machine.knows_checks || client_on(node) == nullptr) return std::nullopt;
    const std::set<std::string> before = std::exchange(machine.failing_checks, {});
    for (const core::model::Allocation* const alloc : client_on(node)->allocs())
      for (const core::client::CheckResult& check : client_on(node)->check_results(alloc->id)) {
        if (check.status == "failure") machine.failing_checks.insert(check.id);
        if (knew_checks && !trouble.empty() && check.output.contains(trouble) && !before.contains(check.id) &&
            judged(check.status == "failure"))
          return fmt::format("check \"{}\" of {} fails for its node's trouble: {}", check.check, alloc->name, trouble);
      }
    return std::nullopt;
  }

  const Cluster& cluster_;
  std::map<NodeId, Machine> machines_;
};

}  // namespace

std::unique_ptr<Rule> make_outlive(const Cluster& cluster) { return std::make_unique<Outlive>(cluster); }

}  // namespace simulator::checkers
