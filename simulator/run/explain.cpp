#include "simulator/run/explain.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "simulator/run/hindrance.hpp"
#include "simulator/scenario/own_jobs.hpp"

namespace simulator {
namespace {

// A job that a violation is about.
struct Subject {
  std::string job;
  bool should_complete = false;
};

std::vector<Subject> subjects_of(const Expectation& expectation) {
  std::vector<Subject> out;
  const auto add = [&](const Happening& one) { out.push_back({one.name, one.kind == Happening::Kind::job_complete}); };
  core::base::visit(
      [&]<class T>(const T& one) {
        if constexpr (std::same_as<T, JobAtTheEnd>) {
          out.push_back({one.job, one.complete.has_value()});
        } else if constexpr (std::same_as<T, CountOf>) {
          add(one.happening);
        } else if constexpr (requires { one.condition; }) {
          for (const Comparison& comparison : one.condition.all) {
            const Quantity& quantity = comparison.quantity;
            if (quantity.kind == Quantity::Kind::count_of)
              add(quantity.of);
            else
              out.push_back({quantity.job, quantity.kind == Quantity::Kind::job_complete});
          }
        }
      },
      expectation.what);
  return out;
}

Hindrance why_it_does_not_run(const core::state::State& now, const core::model::Job& job) {
  for (const core::model::TaskGroup& group : job.task_groups)
    if (Hindrance trouble = hindrance_of_tasks(now, job, group.name); !trouble.text.empty()) return trouble;
  bool is_blocked = false;
  core::state::Ref<core::model::Evaluation> newest;
  now.evals_of_job(job.namespace_, job.id, [&](const core::state::Ref<core::model::Evaluation>& eval) {
    is_blocked = is_blocked || eval->status == core::model::EvalStatus::blocked;
    if (!eval->failed_tg_allocs.empty() && (!newest || eval->modify_index > newest->modify_index)) newest = eval;
    return true;
  });
  if (!is_blocked || !newest) return {};
  const auto& [group, metric] = *newest->failed_tg_allocs.begin();
  return hindrance_of_placement(&job, group, metric);
}

void explain_job(const core::state::State& now, const Scenario& scenario, const core::model::Job& job,
                 const Subject& subject, checkers::Violation& violation) {
  const bool is_count = violation.invariant == "COUNT";  // which has told the cause itself
  const Hindrance cause = why_it_does_not_run(now, job);
  if (!is_count && !cause.text.empty()) violation.what += "; " + cause.text;
  if (is_count || !cause.text.empty() || subject.should_complete)
    violation.what += advice(scenario, job, cause.symptoms);
}

struct AttributeKey {
  std::string_view prefix;
  std::string_view key;
};
constexpr AttributeKey attribute_keys[] = {
    {"cpu.reservablecores", "`cores` in `machine`"},
    {"cpu.", "`cpu_mhz` in `machine`"},
    {"driver.", "the driver's `plugin` block in `config`, or `docker`, `java` or `qemu` in `machine`"},
    {"plugins.cni.", "`networks` in `machine`"},
    {"consul.", "`consul` or `mesh` in `cluster`"},
    {"unique.consul.name", "`name` in the group"}};

std::string instead_of_attribute(std::string_view name) {
  for (const AttributeKey& row : attribute_keys)
    if (name.starts_with(row.prefix)) return fmt::format("; use {}", row.key);
  return "";
}

const MachinePlan& machine_plan_of(const ClusterPlan& cluster, const NodePlan& node) {
  const auto own = cluster.nodes.find(node.name);
  if (own != cluster.nodes.end() && own->second.machine) return *own->second.machine;
  return node.group != nullptr && node.group->machine ? *node.group->machine : cluster.machine;
}

}  // namespace

void explain_violations(const Cluster& cluster, const Scenario& scenario,
                        std::vector<checkers::Violation>& violations) {
  for (checkers::Violation& violation : violations) {
    if (!violation.expectation && violation.job.empty()) continue;
    const std::vector<Subject> subjects = violation.expectation
                                              ? subjects_of(scenario.expect.at(*violation.expectation))
                                              : std::vector{Subject{violation.job}};
    bool is_explained = false;
    for (std::size_t region = 0; region < cluster.regions().size() && !is_explained; ++region) {
      const auto leader = cluster.established_leader(region);
      if (!leader) continue;
      const core::state::State now = cluster.server(*leader)->state();
      now.jobs("*", "", [&](const core::state::Ref<core::model::Job>& job) {
        const auto subject = std::ranges::find(subjects, job->id, &Subject::job);
        is_explained = subject != subjects.end() && !is_generated(scenario, job->id);
        if (is_explained) explain_job(now, scenario, *job, *subject, violation);
        return !is_explained;
      });
    }
  }
}

std::string overwritten_attribute(const Cluster& cluster, const Scenario& scenario, bool has_settled) {
  for (const NodeId node : cluster.client_nodes()) {
    const MachinePlan& machine = machine_plan_of(scenario.cluster, cluster.plan(node));
    const core::agent::Agent* const agent = cluster.agent(node);
    if (machine.attribute_places.empty() || agent == nullptr || agent->client() == nullptr) continue;
    const auto& reported = agent->client()->node().attributes;
    const bool has_all =
        has_settled && cluster.counts(node) && !reported.empty() && machine.engine_starts_in.high == Duration{};
    for (const auto& [name, place] : machine.attribute_places) {
      const auto found = reported.find(name);
      if (found == reported.end() ? !has_all : found->second == machine.attributes.at(name)) continue;
      return fmt::format(
          "{}:{}: found the attribute \"{}\", which the agent of {} {}, expected one that a machine can state{}",
          scenario.line_of(place), place.column, name, cluster.name(node),
          found == reported.end() ? "removes" : fmt::format("sets to \"{}\"", found->second),
          instead_of_attribute(name));
    }
  }
  return "";
}

}  // namespace simulator
