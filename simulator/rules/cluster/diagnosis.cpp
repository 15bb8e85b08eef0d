#include "simulator/rules/cluster/diagnosis.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <map>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/model/one_off.hpp"
#include "simulator/rules/api/values.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::checkers {
namespace {

using api_model::items_at;
using api_model::number_at;
using api_model::text_at;
using Shown = boost::json::value;
using JobAllocs = std::vector<core::state::Ref<core::model::Allocation>>;

constexpr std::string_view health_question = "/v1/jobs/health?namespace=*";
constexpr std::string_view overview_question = "/v1/overview?namespace=*&all=true";
constexpr std::chrono::seconds settling_time{15};  // for a sound job to start, or for a scheduler to react
constexpr std::chrono::minutes lasting_time{3};    // longer than gossip and the grace of a start take

std::string injected(const core::model::Job& job, const char* key) {
  const auto found = job.meta.find(key);
  return found != job.meta.end() ? found->second : "";
}

JobAllocs allocs_in(const core::state::State& state, const core::model::Job& job) {
  JobAllocs out;
  state.allocs_of_job(job.namespace_, job.id, [&](const auto& alloc) {
    out.push_back(alloc);
    return true;
  });
  return out;
}

bool is_wanted_instance(const core::state::Ref<core::model::Allocation>& alloc) {
  return !alloc->server_terminal() && alloc->next_allocation.empty();
}

std::string diagnosis_text(const Shown& row) {
  std::string out = text_at(row, "Health");
  for (const Shown& problem : items_at(row, "Problems"))
    out += fmt::format(" [{}: {}]", text_at(problem, "Kind"), text_at(problem, "Cause"));
  return out;
}

/// Returns the row's problem that has one of the kinds and all of the fields, or null.
const Shown* find_problem(const Shown& row, std::string_view kinds, const Shown& fields) {
  for (const Shown& problem : items_at(row, "Problems"))
    if (api_model::has_word(kinds, text_at(problem, "Kind")) && api_model::difference(fields, problem).empty())
      return &problem;
  return nullptr;
}

class DiagnosisRule final : public Rule {
 public:
  DiagnosisRule(const Cluster& cluster, const KnownServing& known, const core::state::State& committed)
      : cluster_(cluster), known_(known), committed_(committed) {}

  std::optional<Violation> server_handled(const Handled& step) override {
    const auto* const request = core::base::get_if<core::world::ApiRequested>(&step.event);
    if (request != nullptr && (request->target == health_question || request->target == overview_question) &&
        !excused("the token may not see every job", has_other_token(*request))) {
      std::erase_if(open_, [&](const auto& one) { return life(std::get<0>(one.first)) != std::get<1>(one.first); });
      open_[{step.node, life(step.node), request->request}] = {request->target == health_question, step.at, committed_,
                                                               step.node};
    }
    if (open_.empty()) return std::nullopt;
    for (const core::world::Effect& effect : step.effects) {
      const auto* const answer = core::base::get_if<core::world::ApiAnswered>(&effect);
      if (answer == nullptr) continue;
      const auto open = open_.extract({step.node, life(step.node), answer->request});
      if (!open || answer->status != 200) continue;
      asked_ = open.mapped();
      const Shown body = api_model::parsed(answer->body);
      if (const Wrong wrong = asked_.is_health ? judge_list(body) : judge_overview(body))
        return Violation{"DIAGNOSIS", step.at, *wrong, step.node};
    }
    return std::nullopt;
  }

 private:
  struct Question {
    bool is_health = false;
    TrueTime at;
    core::state::State state;
    NodeId node = 0;
  };

  bool has_other_token(const core::world::ApiRequested& request) const {
    const std::string token = cluster_.operator_token();
    const auto shown = request.headers.find("x-nomad-token");
    return !token.empty() && (shown == request.headers.end() || shown->second != token);
  }

  std::uint64_t life(NodeId node) const { return cluster_.world().life(node); }
  core::Duration answer_time() const { return cluster_.world().now() - asked_.at; }
  /// The time from the first answer at which `fact` was noted until this question.
  core::Duration age_of(const std::string& fact) {
    return asked_.at - noted_.try_emplace(fact, cluster_.world().now()).first->second;
  }

  /// Calls `judge` for the jobs that did not change while the question was open, until it finds something.
  template <class Judge>
  Wrong each_steady_job(const Judge& judge) {
    Wrong wrong;
    committed_.jobs("*", "", [&](const auto& job) {
      const JobAllocs allocs = allocs_in(committed_, *job);
      if (asked_.state.job(job->namespace_, job->id) == job && allocs_in(asked_.state, *job) == allocs)
        wrong = judge(*job, allocs);
      return !wrong;
    });
    return wrong;
  }

  Wrong judge_list(const Shown& rows) {
    const auto row_of = [&](const std::string& namespace_, const std::string& id) -> const Shown* {
      for (const Shown& row : items_at(rows, ""))
        if (text_at(row, "ID") == id && text_at(row, "Namespace") == namespace_) return &row;
      return nullptr;
    };
    note_whether_nodes_are_ready();
    shared_causes_.clear();
    return each_steady_job([&](const core::model::Job& job, const JobAllocs& allocs) -> Wrong {
      if (const Shown* const row = row_of(job.namespace_, job.id)) {
        const Wrong wrong = judge_job(job, allocs, *row);
        return wrong ? fmt::format("{} {}, but it is shown as {}", job.id, *wrong, diagnosis_text(*row)) : wrong;
      }
      if (core::model::is_one_off(job)) return std::nullopt;
      if (asked_.state.job(job.namespace_, job.parent_id) != committed_.job(job.namespace_, job.parent_id))
        return std::nullopt;
      const Shown* const parent = row_of(job.namespace_, job.parent_id);
      if (parent != nullptr && text_at(*parent, "Health") != "stopped") return judge_dispatch(job, allocs, *parent);
      if (job.status == core::model::JobStatus::dead || is_grandchild(job)) return std::nullopt;
      return fmt::format("{} has not ended, but the list of jobs has neither it nor a parent that is not stopped",
                         job.id);
    });
  }

  bool is_grandchild(const core::model::Job& job) const {
    const auto parent = committed_.job(job.namespace_, job.parent_id);
    return parent != nullptr && !parent->parent_id.empty();
  }

  static Wrong judge_dispatch(const core::model::Job& child, const JobAllocs& allocs, const Shown& parent) {
    const bool has_failed = injected(child, "sim_role") == "dispatches" && injected(child, "code") != "0" &&
                            child.status == core::model::JobStatus::dead && allocs.size() == 1 &&
                            allocs[0]->client_status == core::model::ClientStatus::failed &&
                            is_wanted_instance(allocs[0]);
    if (!has_failed || find_problem(parent, "task-failed", boost::json::object{{"Task", "main"}}) != nullptr)
      return std::nullopt;
    return fmt::format("{} has failed, but its parent is shown as {}", child.id, diagnosis_text(parent));
  }

  Wrong judge_job(const core::model::Job& job, const JobAllocs& allocs, const Shown& row) {
    if (text_at(row, "Health") == "healthy")
      if (Wrong wrong = lacks_serving_instances(job, allocs)) return wrong;
    const std::string role = injected(job, "sim_role");
    if (role == "broken") return judge_broken(job, allocs, row);
    if (role != "sound" && role != "pinned") return std::nullopt;
    if (job.version > 0) return judge_reverted(job, allocs, row);
    if (!is_settled(job, allocs, settling_time)) return std::nullopt;
    // A node that restarts takes the tasks with it, and may fail the deployment.
    const bool had_faults = allocs.size() != static_cast<std::size_t>(*job.task_groups[0].count) ||
                            !are_undisturbed(allocs, age_of("job " + job.id) + settling_time);
    // A deployment also fails while its allocations wait for a node.
    const bool is_late = find_problem(row, "deployment-failed", boost::json::object{}) != nullptr &&
                         std::ranges::any_of(allocs, [&](const auto& alloc) {
                           return core::Duration{alloc->create_time - job.submit_time} > settling_time;
                         });
    if (had_faults || is_late || (text_at(row, "Health") == "healthy" && items_at(row, "Problems").empty()))
      return std::nullopt;
    return "has no defect";
  }

  Wrong lacks_serving_instances(const core::model::Job& job, const JobAllocs& allocs) const {
    if (job.type != "service" && job.type != "system") return std::nullopt;
    std::map<std::string, std::int32_t> may_serve;
    for (const auto& alloc : allocs) {
      if (alloc->terminal()) continue;
      if (known_.serves(*alloc, answer_time()).value_or(true))
        ++may_serve[alloc->task_group];
      else if (job.type == "system")
        return fmt::format("has an instance on {} that does not serve", alloc->node_name);
    }
    for (const core::model::TaskGroup& group : job.task_groups)
      if (job.type == "service" ? may_serve[group.name] < group.count : may_serve.empty() && group.count > 0)
        return fmt::format("has at most {} serving instances of group {}", may_serve[group.name], group.name);
    return std::nullopt;
  }

  bool are_undisturbed(const JobAllocs& allocs, core::Duration span) const {
    return std::ranges::all_of(allocs, [&](const auto& alloc) {
      const auto host = cluster_.find(alloc->node_name);
      const auto node = committed_.node(alloc->node_id);
      return host && node != nullptr && node->ready() && known_.is_undisturbed(*host, span + answer_time());
    });
  }

  /// Whether all instances have been placed for `span`, on hosts without faults. Replacing a failed one changes
  /// nothing.
  bool is_settled(const core::model::Job& job, const JobAllocs& allocs, core::Duration span) {
    age_of("job " + job.id);
    bool is_old = true;
    for (const auto& alloc : allocs) {
      const auto before = committed_.alloc(alloc->previous_allocation);
      if (before == nullptr || before->client_status != core::model::ClientStatus::failed)
        is_old = age_of("allocation " + alloc->id) >= span && is_old;
    }
    return is_old && std::ranges::count_if(allocs, is_wanted_instance) == job.task_groups[0].count &&
           are_undisturbed(allocs, span);
  }

  // A placement that was tried without any ready node has that as its cause.
  void note_whether_nodes_are_ready() {
    bool has_ready_node = false;
    committed_.nodes("", [&](const auto& node) {
      const auto host = cluster_.find(node->name);
      has_ready_node = node->ready() && host && known_.is_undisturbed(*host, settling_time);
      return !has_ready_node;
    });
    if (!has_ready_node) without_nodes_at_ = cluster_.world().now();
  }

  // Other jobs can fill every node, and a replacement then has a second, real problem.
  bool are_nodes_full(const core::model::Job& job) const {
    bool has_room = false;
    asked_.state.nodes("", [&](const auto& node) {
      promises::Amount needed = promises::needs_of(job.task_groups[0], *node);
      for (const auto& other : promises::Outlook{asked_.state}.of_node(node->id))
        needed += promises::needs_of(promises::spec_of(*other), *node);
      has_room = node->ready() && needed.is_within(promises::capacity_of(*node));
      return !has_room;
    });
    return !has_room;
  }

  Wrong judge_broken(const core::model::Job& job, const JobAllocs& allocs, const Shown& row) {
    const std::string kinds = injected(job, "sim_kinds");
    const std::string fields = injected(job, "sim_fields");
    const std::chrono::seconds within(api_model::number_in(injected(job, "sim_within")));
    const core::Duration age = age_of("job " + job.id);
    const bool is_due = kinds == "unplaced" ? age >= within && without_nodes_at_ < asked_.at - age - settling_time
                                            : is_settled(job, allocs, within);
    if (!is_due) return std::nullopt;
    const std::string has = "has " + injected(job, "sim_defect");
    const Shown* const problem = find_problem(row, kinds, api_model::parsed(fields));
    if (judged(problem == nullptr)) return fmt::format("{}, so it needs a problem with {}", has, fields);
    const std::string cause = text_at(*problem, "CauseID");
    // An earlier fault of a node may have failed the deployment.
    for (const Shown& other : items_at(row, "Problems")) {
      const bool lacked_nodes =
          text_at(other, "Kind") == "unplaced" &&
          (without_nodes_at_ >= asked_.at - settling_time || (kinds != "unplaced" && are_nodes_full(job)));
      if (text_at(other, "CauseID") != cause && !lacked_nodes && are_undisturbed(allocs, age))
        return has + " and no other defect";
    }
    const std::uint64_t counted =
        number_at(row, "Running") + number_at(row, "Starting") + number_at(row, "Failing") + number_at(row, "Unplaced");
    if (judged(counted != number_at(row, "Desired")))
      return fmt::format("wants {} allocations, and {} are counted", number_at(row, "Desired"), counted);
    if (injected(job, "sim_shared").empty()) return std::nullopt;
    const auto& [first_job, first_cause] = shared_causes_.try_emplace(has, job.id, cause).first->second;
    return first_cause == cause ? Wrong() : fmt::format("{} like {}, so they need one root cause", has, first_job);
  }

  // The workload never submits a sound job again, so its third version is an automatic revert.
  Wrong judge_reverted(const core::model::Job& job, const JobAllocs& allocs, const Shown& row) {
    const auto broken = committed_.job_version(job.namespace_, job.id, 1);
    JobAllocs failed;
    for (const auto& alloc : allocs)
      if (alloc->job->version == 1 && committed_.deployment(alloc->deployment_id) != nullptr) failed.push_back(alloc);
    if (broken == nullptr || failed.empty()) return std::nullopt;
    // Faults may have failed the update before its defect did.
    constexpr std::chrono::seconds update_time{45};
    const bool is_due_to_defect = are_undisturbed(failed, age_of("revert " + job.id) + update_time);
    Shown fields = api_model::parsed(is_due_to_defect ? injected(*broken, "sim_fields") : "{}");
    fields.as_object()["FailedVersion"] = 1;
    if (text_at(row, "Health") != "healthy" && find_problem(row, "reverted", fields) != nullptr) return std::nullopt;
    return fmt::format("was reverted from a version with {}, so it needs a problem with {}",
                       injected(*broken, "sim_defect"), boost::json::serialize(fields));
  }

  /// Whether `holds` has been true at every overview for `lasting_time`.
  bool lasts(const std::string& fault, bool holds) {
    if (!holds) noted_.erase(fault);
    return holds && age_of(fault) >= lasting_time;
  }

  /// Returns what is wrong with the machine, if `leader` can know it.
  std::string_view fault_of(NodeId machine, NodeId leader) const {
    const io_sim::World& world = cluster_.world();
    if (cluster_.has_left(machine) || cluster_.plan(machine).spare ||
        cluster_.region_of(machine) != cluster_.region_of(leader))
      return "";
    if (!world.is_up(machine)) return cluster_.is_server(machine) ? "has been dead" : "";
    const io_sim::Disk& disk = world.disk(machine);
    return disk.used_bytes() >= disk.faults().capacity_bytes ? "has had a full disk" : "";
  }

  Wrong judge_machines(const Shown& overview) {
    const auto leader = cluster_.established_leader(cluster_.region_of(asked_.node));
    if (!leader || !cluster_.plan(*leader).config->telemetry.problem_interval) return std::nullopt;
    for (NodeId machine = 0; machine < cluster_.size(); ++machine) {
      const std::string& name = cluster_.world().name(machine);
      const std::string_view fault = fault_of(machine, *leader);
      const std::string key = fmt::format("machine {} {} {}", name, life(machine), *leader);
      if (!lasts(key, !fault.empty()) ||
          excused("the network has changed", cluster_.world().network().cuts_changed_at() + lasting_time > asked_.at))
        continue;
      const bool is_shown = std::ranges::any_of(items_at(overview, "Problems"), [&](const Shown& problem) {
        return text_at(problem, "Server") == name ||
               (text_at(problem, "NodeName") == name && text_at(problem, "JobID").empty());
      });
      const bool is_whole = items_at(overview, "Problems").size() == number_at(overview, "ProblemCount");
      if (judged(is_whole && !is_shown))
        return fmt::format("{} {} for minutes, but the overview omits it", name, fault);
      bool is_announced = false;
      committed_.rows<core::state::AnnouncedProblems>("", [&](const auto& row) {
        is_announced = row->machine == name && !row->resolved_at.is_set();
        return !is_announced;
      });
      if (judged(committed_.keeps_history() && !is_announced))
        return fmt::format("{} {} for minutes, but the leader has not announced it", name, fault);
    }
    return std::nullopt;
  }

  bool has_successor(const core::model::Node& old) const {
    const bool has_unique_names = committed_.row<core::state::ClusterTrusts>("trust") != nullptr;
    bool found = false;
    committed_.nodes("", [&](const auto& other) {
      found = other->name == old.name && (has_unique_names || other->http_addr == old.http_addr) &&
              (other->status == core::model::NodeStatus::ready || other->status_updated_at > old.status_updated_at);
      return !found;
    });
    return found;
  }

  Wrong judge_overview(const Shown& overview) {
    if (Wrong wrong = judge_machines(overview)) return wrong;
    std::map<std::string, const Shown*> cause_of_node;
    for (const Shown& cause : items_at(overview, "RootCauses"))
      for (const Shown& node : items_at(cause, "Nodes"))
        // Each plugin of a node can fail for a reason of its own.
        if (text_at(cause, "Kind") != "plugin-unhealthy" && !cause_of_node.emplace(text_at(node, "ID"), &cause).second)
          return fmt::format("the overview has {} in two root causes", text_at(node, "Name"));
    std::vector<core::state::Ref<core::model::Node>> down;
    committed_.nodes("", [&](const auto& node) {
      if (node->status == core::model::NodeStatus::down && asked_.state.node(node->id) == node &&
          node->scheduling_eligibility == core::model::Eligibility::eligible &&
          (cause_of_node.contains(node->id) || !excused("its machine has registered again", has_successor(*node))))
        down.push_back(node);
      return true;
    });
    for (const auto& node : down)
      if (!cause_of_node.contains(node->id)) return fmt::format("{} is down, but the overview omits it", node->name);
    for (const auto& one : down)
      for (const auto& other : down)
        if (one->node_pool == other->node_pool && one->datacenter == other->datacenter &&
            std::abs(one->status_updated_at - other->status_updated_at) <= 60 &&
            cause_of_node.at(one->id) != cause_of_node.at(other->id))
          return fmt::format("{} and {} went down together, but are two root causes", one->name, other->name);
    return each_steady_job([&](const core::model::Job& job, const JobAllocs& allocs) -> Wrong {
      if (injected(job, "sim_role") != "pinned" || !job.stable || allocs.empty()) return std::nullopt;
      const auto node = std::ranges::find(down, allocs[0]->node_id, [](const auto& one) { return one->id; });
      return node != down.end() ? judge_stranded(job, allocs, **node, *cause_of_node.at((*node)->id)) : std::nullopt;
    });
  }

  // The job can run only on `node`, which is down.
  Wrong judge_stranded(const core::model::Job& job, const JobAllocs& allocs, const core::model::Node& node,
                       const Shown& cause) {
    const std::size_t count = *job.task_groups[0].count;
    const bool are_lost =
        allocs.size() == count && std::ranges::all_of(allocs, [&](const auto& alloc) {
          return alloc->node_id == node.id && (alloc->client_status == core::model::ClientStatus::lost ||
                                               alloc->client_status == core::model::ClientStatus::unknown);
        });
    if (!are_lost || age_of("loss " + job.id) < settling_time) return std::nullopt;
    for (const Shown& affected : items_at(cause, "Jobs"))
      if (text_at(affected, "ID") == job.id && number_at(affected, "AllocCount") == count) return std::nullopt;
    return fmt::format("{} lost {} allocations with {}, but the root cause of that node has the jobs {}", job.id, count,
                       node.name, boost::json::serialize(api_model::at(cause, "Jobs")));
  }

  const Cluster& cluster_;
  const KnownServing& known_;
  const core::state::State& committed_;
  std::map<std::tuple<NodeId, std::uint64_t, core::world::RequestId>, Question> open_;  // by node, life and number
  Question asked_;                                                                      // the one being judged
  std::map<std::string, TrueTime> noted_;
  TrueTime without_nodes_at_;
  std::map<std::string, std::pair<std::string, std::string>> shared_causes_;  // a job and its cause, by defect
};

}  // namespace

std::unique_ptr<Rule> make_diagnosis(const Cluster& cluster, const KnownServing& known,
                                     const core::state::State& committed) {
  return std::make_unique<DiagnosisRule>(cluster, known, committed);
}

}  // namespace simulator::checkers
