// Implements /v1/overview, /v1/jobs/health and /v1/status/index.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/overview/activity.hpp"
#include "core/api/overview/job_health.hpp"
#include "core/api/overview/routes.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t max_problems_shown = 50;

/// Serves a blocking query that wakes when any table changes.
Outcome read_whole_state(const Call& call, const std::function<Answer(std::uint64_t index)>& make) {
  std::uint64_t index = 0;
  std::vector<state::Touched> watched;
  for (std::size_t number = 0; number < state::table_count; ++number) {
    const auto table = static_cast<state::Table>(number);
    index = std::max(index, index_of(call, table));
    watched.push_back(everything(table));
  }
  return read(call, index, std::move(watched), [&] { return make(index); });
}

std::string_view node_condition(const model::Node& node) {
  if (node.status == model::NodeStatus::initializing) return "initializing";
  if (node.status != model::NodeStatus::ready) return "down";
  if (node.drain_strategy) return "draining";
  return node.ready() ? "ready" : "ineligible";
}

std::optional<Problem> node_problem(const model::Node& node) {
  const bool is_down = node.status == model::NodeStatus::down;
  if (!is_down && node.status != model::NodeStatus::disconnected) return std::nullopt;
  // Ignore ineligible nodes, because operators drain a node before a planned shutdown.
  if (node.scheduling_eligibility != model::Eligibility::eligible) return std::nullopt;
  return Problem{.kind = is_down ? "node-down" : "node-disconnected",
                 .title = is_down ? "Node is down" : "Node is disconnected",
                 .is_critical = is_down,
                 .cause = fmt::format("Node \"{}\" stopped sending heartbeats. Check its agent, and the network "
                                      "between it and the servers.",
                                      node.name),
                 .time = node.status_updated_at * 1'000'000'000,
                 .node_id = node.id,
                 .node_name = node.name};
}

json::array problems_json(const std::vector<Problem>& problems) {
  json::array out;
  for (const Problem& problem : problems)
    if (out.size() < max_problems_shown) out.push_back(problem_json(problem));
  return out;
}

Answer overview_answer(const Call& call) {
  std::vector<Problem> problems;
  ActivityFeed activity(call);
  std::map<std::string_view, std::int64_t> jobs;
  std::map<std::string_view, std::int64_t> allocs;
  std::map<std::string_view, std::int64_t> nodes;
  call.state().jobs(call.namespace_(), "", [&](const state::Ref<model::Job>& job) {
    if (!call.is_listed(job->namespace_)) return !call.budget.is_used_up();
    activity.add(*job);
    // A child job is reported through its parent, unless the parent is stopped or deleted.
    if (!job->parent_id.empty()) {
      const auto parent = call.state().job(job->namespace_, job->parent_id);
      if (parent != nullptr && !parent->stop) return true;
    }
    JobHealth health = job_health(call, *job);
    ++jobs[health.health];
    allocs["running"] += health.running;
    allocs["starting"] += health.starting;
    allocs["failing"] += health.failing;
    allocs["unplaced"] += health.unplaced;
    std::ranges::move(health.problems, std::back_inserter(problems));
    return true;
  });
  const bool sees_nodes = call.identity.rights->on_nodes().may("read");
  if (sees_nodes)
    call.state().nodes("", [&](const state::Ref<model::Node>& node) {
      activity.add(*node);
      ++nodes[node_condition(*node)];
      if (auto problem = node_problem(*node)) problems.push_back(std::move(*problem));
      return spend_on_row(call.budget);
    });
  // Do not sort by time, because the list would keep reordering on screen.
  std::ranges::stable_sort(problems, {},
                           [](const Problem& one) { return std::pair(!one.is_critical, !one.job_id.empty()); });
  const auto counts = [](const std::map<std::string_view, std::int64_t>& all) {
    json::object out;
    for (const auto& [name, count] : all) out[name] = count;
    return json::value(std::move(out));
  };
  return json_answer(call, json::object{{"Jobs", counts(jobs)},
                                        {"Allocations", counts(allocs)},
                                        {"Nodes", sees_nodes ? counts(nodes) : json::value()},
                                        {"ProblemCount", problems.size()},
                                        {"Problems", problems_json(problems)},
                                        {"Activity", activity.json()}});
}

json::value job_health_json(const Call& call, const model::Job& job) {
  const JobHealth health = job_health(call, job);
  return json::object{{"ID", job.id},
                      {"Namespace", job.namespace_},
                      {"Name", job.name},
                      {"ParentID", job.parent_id},
                      {"Type", job.type},
                      {"Periodic", job.is_periodic()},
                      {"Parameterized", job.is_parameterized()},
                      {"NodePool", job.node_pool},
                      {"Version", job.version},
                      {"SubmitTime", job.submit_time},
                      {"CreateIndex", job.create_index},
                      {"Health", health.health},
                      {"Desired", health.desired},
                      {"Running", health.running},
                      {"Serving", health.serving},
                      {"Starting", health.starting},
                      {"Failing", health.failing},
                      {"Complete", health.complete},
                      {"Unplaced", health.unplaced},
                      {"Problems", problems_json(health.problems)}};
}

class JobSelection {
 public:
  explicit JobSelection(const Call& call)
      : call_(call),
        id_(call.query.get("job")),
        parent_(call.query.get("parent")),
        search_(call.query.get("search")),
        type_(call.query.get("type")),
        pool_(call.query.get("node_pool")),
        health_(call.query.all("health")) {}

  const std::string& id_prefix() const { return id_.empty() ? parent_ : id_; }

  bool contains(const model::Job& job) const {
    if (id_.empty() ? job.parent_id != parent_ : job.id != id_) return false;
    if (!pool_.empty() && job.node_pool != pool_) return false;
    if (!type_.empty() && job.type != type_ && !(type_ == "periodic" && job.is_periodic()) &&
        !(type_ == "parameterized" && job.is_parameterized()))
      return false;
    if (!search_.empty() && !matches(job.id) && !matches(job.name)) return false;
    return health_.empty() || (call_.budget.spend(health_.size()) &&
                               std::ranges::find(health_, job_health(call_, job).health) != health_.end());
  }

 private:
  bool matches(const std::string& name) const {
    const auto folded = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
    return search_.size() <= name.size() && call_.budget.spend(1 + name.size() * search_.size() / 8) &&
           !std::ranges::search(name, search_, {}, folded, folded).empty();
  }

  const Call& call_;
  std::string id_;
  std::string parent_;
  std::string search_;
  std::string type_;
  std::string pool_;
  std::vector<std::string> health_;
};

}  // namespace

Outcome cluster_overview(Call& call) {
  if (!call.may("read-job", call.namespace_()) && !call.identity.rights->on_nodes().may("read"))
    return permission_denied();
  return read_whole_state(call, [&](std::uint64_t /*index*/) { return overview_answer(call); });
}

Outcome jobs_health(Call& call) {
  const bool lists_children = !call.query.get("parent").empty();
  auto page = Page::of(call, lists_children ? Page::Order::newest_first : Page::Order::by_key);
  if (!page) return page.error();
  const JobSelection selection(call);
  return read_whole_state(call, [&](std::uint64_t /*index*/) {
    call.state().jobs_from(
        call.namespace_(), selection.id_prefix(),
        [&](const state::Ref<model::Job>& job) {
          // A comma sorts before every character allowed in a namespace name, so the page keys have the same order as
          // the jobs table.
          if (!call.is_listed(job->namespace_) || !selection.contains(*job)) return !call.budget.is_used_up();
          return page->add(*job, job->namespace_ + "," + job->id, job->create_index,
                           [&call, job] { return job_health_json(call, *job); });
        },
        page->first_key(','));
    return page->answer(call);
  });
}

Outcome state_index(Call& call) {
  return read_whole_state(call, [&](std::uint64_t index) { return json_answer(call, json::object{{"Index", index}}); });
}

}  // namespace core::api
