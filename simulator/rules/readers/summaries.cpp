// READS: objects, their stubs, and the routes that select or add up rows agree with the rows.
#include <algorithm>

#include <fmt/format.h>

#include "core/describe/json.hpp"
#include "simulator/rules/readers/probe.hpp"

namespace simulator::readers {
namespace {

using core::describe::to_json;
using model::Allocation;

template <class Test>
promises::Allocs allocs_where(const State& state, const Test& test) {
  promises::Allocs out;
  state.allocs("", [&](const Ref<Allocation>& alloc) {
    if (test(*alloc)) out.push_back(alloc);
    return true;
  });
  return out;
}

bool is_of_job(const Allocation& alloc, const model::Job& job) {
  return alloc.namespace_ == job.namespace_ && alloc.job_id == job.id;
}

// Where a list and a single read have the same member, they agree, unless it is one of the `others`.
void require_stub(Probe& probe, std::string_view list, std::string_view single, std::string_view others) {
  const json::value whole = probe.get(single).value();
  if (!whole.is_object()) return probe.require(false, "is no object");
  const json::value stubs = probe.get(list).value();
  json::object pattern;
  for (const auto& member : whole.as_object())
    if (at(stubs, "0").is_object() && at(stubs, "0").get_object().contains(member.key()) &&
        !api_model::has_word(others, member.key()))
      pattern[member.key()] = member.value();
  probe.require(!pattern.empty(), "lacks the row");
  probe.require_like(pattern, at(stubs, "0"));
}

// Responses are written by other code than to_json().
template <class Row>
void require_row(Probe& probe, std::string_view single, const Row& row, std::string_view hidden = "") {
  json::value pattern = to_json(row);
  for (const std::string_view name : api_model::split(hidden, ' ')) pattern.as_object()[name] = nullptr;
  probe.require_like(pattern, probe.get(single).value());
}

void objects_agree(Probe& probe) {
  const Subject& about = probe.subject;
  const std::uint64_t kind = probe.rng.below(4);
  if (kind == 0 && about.alloc)
    require_stub(probe, "/v1/allocations?resources=true&prefix={alloc}", "/v1/allocation/{alloc}", "");
  if (kind == 1 && about.node) {
    require_stub(probe, "/v1/nodes?resources=true&prefix={node}", "/v1/node/{node}", "LastDrain");
    require_row(probe, "/v1/node/{node}", *about.node, "SecretID ReportLife ReportNumber");
  }
  if (kind == 2) require_stub(probe, "/v1/jobs?meta=true&prefix={job}", "/v1/job/{job}", "Periodic ParameterizedJob");
  if (kind == 3 && about.eval) require_row(probe, "/v1/evaluation/{eval}", *about.eval);
  if (kind == 3 && about.deployment) require_row(probe, "/v1/deployment/{deployment}", *about.deployment);
}

template <class Test>
void require_allocs(Probe& probe, std::string_view route, const Test& test) {
  if (probe.target_of(route).empty()) return;
  json::array pattern;
  for (const auto& alloc : allocs_where(probe.rows, test))
    pattern.push_back(json::object{{"ID", alloc->id},
                                   {"ClientStatus", to_json(alloc->client_status)},
                                   {"JobVersion", alloc->job->version},
                                   {"NextAllocation", alloc->next_allocation}});
  const json::value found = probe.get(route).value();
  probe.require_like(api_model::ordered_like(found, std::move(pattern)), found);
}

void related_allocs_agree(Probe& probe) {
  const Subject& about = probe.subject;
  const std::uint64_t kind = probe.rng.below(3);
  if (kind == 0)
    require_allocs(probe, "/v1/job/{job}/allocations", [&](const Allocation& one) {
      return is_of_job(one, *about.job) && one.job->create_index == about.job->create_index;
    });
  if (kind == 1)
    require_allocs(probe, "/v1/evaluation/{eval}/allocations",
                   [&](const Allocation& one) { return one.eval_id == about.eval->id; });
  if (kind == 2)
    require_allocs(probe, "/v1/deployment/allocations/{deployment}",
                   [&](const Allocation& one) { return one.deployment_id == about.deployment->id; });
}

void evaluation_counts_agree(Probe& probe) {
  if (!probe.subject.eval) return;
  const model::Evaluation& some = *probe.subject.eval;
  const bool by_job = probe.rng.chance(0.5);
  const bool by_status = probe.rng.chance(0.5);
  std::uint64_t count = 0;
  probe.rows.evals("", [&](const Ref<model::Evaluation>& one) {
    if (one->namespace_ == some.namespace_ && (!by_job || one->job_id == some.job_id) &&
        (!by_status || one->status == some.status))
      ++count;
    return true;
  });
  const std::string target = fmt::format("/v1/evaluations/count?namespace={}&job={}&status={}", some.namespace_,
                                         by_job ? some.job_id : "", by_status ? text_at(to_json(some.status), "") : "");
  probe.require_like(json::object{{"Count", count}}, probe.send("GET", target).value());
}

void scale_status_agrees(Probe& probe) {
  const model::Job& job = *probe.subject.job;
  json::object groups;
  for (const model::TaskGroup& group : job.task_groups) {
    const promises::Allocs allocs = promises::group_in(probe.rows, job, group.name).allocs;
    const auto count = [&](const auto& test) {
      return std::ranges::count_if(allocs, [&](const auto& one) { return !one->terminal() && test(*one); });
    };
    groups[group.name] = json::object{
        {"Desired", group.count.value_or(1)},
        {"Placed", count([](const Allocation&) { return true; })},
        {"Running", count([](const Allocation& one) { return one.client_status == model::ClientStatus::running; })},
        {"Healthy", count([](const Allocation& one) { return promises::health_of(one) == true; })},
        {"Unhealthy", count([](const Allocation& one) { return promises::health_of(one) == false; })}};
  }
  probe.require_like(json::object{{"JobStopped", job.stop}, {"TaskGroups", std::move(groups)}},
                     probe.get("/v1/job/{job}/scale").value());
}

void instances_agree(Probe& probe) {
  const model::Job& job = *probe.subject.job;
  const json::value found = probe.get("/v1/job/{job}/instances").value();
  std::map<std::string, std::pair<const json::value*, std::string>> shown;  // the set and the node's name
  for (const json::value& set : items_at(found, "Sets"))
    for (const json::value& row : items_at(set, "Allocations")) {
      const std::string node = text_at(found, fmt::format("Nodes.{}", number_at(row, "2")));
      probe.require(shown.try_emplace(text_at(row, "0"), &set, node).second, "shows an allocation twice");
    }
  const auto is_current = [&](const Allocation& one) {
    return is_of_job(one, job) && promises::is_live(one) && one.next_allocation.empty() &&
           one.job->create_index == job.create_index;
  };
  if (job.is_periodic() || job.is_parameterized()) return;
  for (const auto& alloc : allocs_where(probe.rows, is_current)) {
    const auto [set, node] = shown[alloc->id];
    if (set == nullptr) return probe.require(false, "lacks " + promises::title_of(*alloc));
    probe.require_like(json::object{{"Group", alloc->task_group},
                                    {"Version", alloc->job->version},
                                    {"Canary", promises::is_canary(*alloc)},
                                    {"Count", items_at(*set, "Allocations").size()}},
                       *set);
    probe.require(node == alloc->node_name &&
                      (text_at(*set, "State") == "serving") == promises::is_reported_serving(probe.rows, *alloc),
                  fmt::format("shows {} as {} on {}", promises::title_of(*alloc), text_at(*set, "State"), node));
  }
}

void topology_agrees(Probe& probe) {
  const json::value found = probe.get("/v1/nodes/topology?namespace=*").value();
  for (const json::value& row : items_at(found, "")) {
    const auto node = probe.rows.node(text_at(row, "ID"));
    std::int64_t cpu = 0;
    std::int64_t memory_mb = 0;
    const auto allocs =
        allocs_where(probe.rows, [&](const Allocation& one) { return one.node_id == node->id && !one.terminal(); });
    for (const auto& alloc : allocs)
      for (const auto& [name, task] : alloc->allocated_resources.tasks) {
        cpu += task.cpu.cpu_shares;
        memory_mb += task.memory.memory_mb;
      }
    probe.require_like(
        json::object{{"Allocations", allocs.size()},
                     {"AllocatedCPU", cpu},
                     {"AllocatedMemoryMB", memory_mb},
                     {"CPU", node->node_resources.cpu.cpu_shares - node->reserved_resources.cpu.cpu_shares},
                     {"MemoryMB", node->node_resources.memory.memory_mb - node->reserved_resources.memory.memory_mb}},
        row);
  }
}

std::int64_t value_of_group_gauge(const State& state, const json::value& labels, std::string_view name) {
  const auto job = state.job(text_at(labels, "namespace"), text_at(labels, "job"));
  const std::string group = text_at(labels, "task_group");
  if (name == "serving")
    return std::ssize(allocs_where(state, [&](const Allocation& one) {
      return is_of_job(one, *job) && one.task_group == group && promises::is_reported_serving(state, one);
    }));
  const json::value counts = to_json(state.job_summary(job->namespace_, job->id)->summary.at(group));
  for (const auto& member : counts.as_object())
    if (api_model::lower_case(member.key()) == name) return member.value().to_number<std::int64_t>();
  return -1;
}

void gauges_agree(Probe& probe) {
  std::map<std::string, std::int64_t> jobs;
  probe.rows.jobs("*", "", [&](const auto& job) { return ++jobs[text_at(to_json(job->status), "")] > 0; });
  const json::value found = probe.get("/v1/metrics").value();
  for (const json::value& gauge : items_at(found, "Gauges")) {
    const std::string name = text_at(gauge, "Name");
    const std::string last = name.substr(name.rfind('.') + 1);
    if (!name.contains(".job_status.") && !name.contains(".job_summary.")) continue;
    const std::int64_t expected =
        name.contains(".job_status.") ? jobs[last] : value_of_group_gauge(probe.rows, at(gauge, "Labels"), last);
    const auto value = at(gauge, "Value").to_number<std::int64_t>();
    probe.require(value == expected,
                  fmt::format("has {} = {} for \"{}\", not {}", name, value, text_at(gauge, "Labels.job"), expected));
  }
}

}  // namespace

void probe_summary(Probe& probe) {
  constexpr void (*probes[])(Probe&) = {objects_agree,       objects_agree,   related_allocs_agree,
                                        scale_status_agrees, instances_agree, evaluation_counts_agree,
                                        topology_agrees,     gauges_agree};
  if (probe.subject.job) draw_from(probe.rng, probes)(probe);
}

}  // namespace simulator::readers
