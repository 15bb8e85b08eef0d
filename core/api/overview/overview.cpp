// Implements /v1/overview, /v1/jobs/health and /v1/status/index.
#include <algorithm>
#include <map>
#include <utility>

#include <boost/json/array.hpp>
#include <ranges>

#include "core/api/acl/hidden.hpp"
#include "core/api/overview/activity.hpp"
#include "core/api/overview/job_health.hpp"
#include "core/api/overview/job_survey.hpp"
#include "core/api/overview/machine_problems.hpp"
#include "core/api/overview/root_causes.hpp"
#include "core/api/overview/routes.hpp"
#include "core/api/overview/waits.hpp"
#include "core/server/leader/launches.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t max_problems_shown = 50;
constexpr model::HistoryTopic overview_topics[] = {model::HistoryTopic::job, model::HistoryTopic::node};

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

json::array problems_json(const std::vector<Problem>& problems) {
  json::array out;
  for (const Problem& problem : problems)
    if (out.size() < max_problems_shown) out.push_back(problem_json(problem));
  return out;
}

Answer overview_answer(const Call& call) {
  std::vector<Problem> problems;
  ClusterFacts cluster(call);
  RootCauses causes;
  ActivityFeed activity(call);
  std::map<std::string_view, std::int64_t> jobs;
  std::map<std::string_view, std::int64_t> allocs;
  std::map<std::string_view, std::int64_t> nodes;
  std::vector<state::Ref<model::Job>> owners;  // of the cold jobs that `causes` points to
  JobSurvey survey(call, cluster);
  survey.add_latest(ActivityFeed::most_entries);
  const state::JobCensus::Tally routine = survey.visit([&](const model::Job& job, state::Ref<model::Job> owner) {
    activity.add(job, owner);
    if (!is_listed_itself(call, job)) return true;
    JobHealth health =
        has_completed_cleanly(call, job) ? JobHealth{.health = "complete"} : job_health(call, job, cluster);
    if (!health.problems.empty()) owners.push_back(std::move(owner));
    causes.add(job, health);
    ++jobs[health.health];
    allocs["running"] += health.running;
    allocs["starting"] += health.starting;
    allocs["failing"] += health.failing;
    allocs["unplaced"] += health.unplaced;
    std::ranges::move(health.problems, std::back_inserter(problems));
    return true;
  });
  for (const auto& [health, count] :
       {std::pair{"stopped", routine.stopped}, {"complete", routine.complete}, {"healthy", routine.serving}})
    if (count > 0) jobs[health] += count;
  if (!jobs.empty()) allocs.insert({{"running", 0}, {"starting", 0}, {"failing", 0}, {"unplaced", 0}});
  if (routine.instances > 0) allocs["running"] += routine.instances;
  activity.add_versions();
  // Do not sort by time, because the list would keep reordering on screen.
  std::ranges::stable_partition(problems, &Problem::is_critical);
  const bool sees_nodes = cluster.may_read_nodes();
  if (sees_nodes) {
    const bool names_namespace = !call.query.get("namespace").empty() && call.namespace_() != "*";
    for (Problem& problem : machine_problems(call)) {
      if (!names_namespace) causes.add(problem);
      problems.push_back(std::move(problem));
    }
    call.state().nodes("", [&](const state::Ref<model::Node>& node) {
      activity.add(*node);
      ++nodes[node_condition(*node)];
      return spend_on_row(call.budget);
    });
    for (const Outage& outage : cluster.outages()) {
      causes.add(outage, names_namespace);
      for (const model::Node* node : outage.nodes)
        problems.emplace_back(node_problem(call.state(), *node)).root_key = outage.key;
    }
  }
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
                                        {"RootCauseCount", causes.size()},
                                        {"RootCauses", causes.json(call)},
                                        {"Activity", activity.json()},
                                        {"Hidden", hidden_from(call, overview_topics)}});
}

json::value job_health_json(const Call& call, const model::Job& job, ClusterFacts& cluster) {
  const JobHealth health = job_health(call, job, cluster);
  const auto next = server::next_launch(job, call.now.wall, call.view.job_limits().time_zones.get());
  const FinishedRun& last = health.last_run;
  json::object meta;
  for (const auto& [key, value] : job.meta) meta[key] = value;
  json::object out{{"ID", job.id},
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
                   {"Problems", problems_json(health.problems)},
                   {"Label", health.label},
                   {"Rank", urgency_rank(health)},
                   {"NextLaunch", next && health.health != "held" ? json::value(next->unix_ns) : json::value()},
                   {"LastRunID", last.job_id},
                   {"LastRunResult", last.result},
                   {"LastRunTime", last.job_id.empty() ? json::value() : json::value(last.time)},
                   {"FailedRuns", health.failed_runs},
                   {"Datacenters", json::array(job.datacenters.begin(), job.datacenters.end())},
                   {"Meta", std::move(meta)}};
  if (!call.query.flag("waits")) return out;
  json::array& waits = out["Waits"].emplace_array();
  for (const GroupWait& wait : waits_of(call.state(), job, read_current_allocs(call, job)))
    waits.push_back(
        json::object{{"Group", wait.alloc->task_group}, {"AllocID", wait.alloc->id}, {"Reason", wait.text}});
  return out;
}

/// Stands in for job_health_json() while a list is filtered and sorted, if that reads no other fields.
class BriefJob {
 public:
  BriefJob(const Call& call, const Page& page) {
    const auto has = [&](std::string_view field) {
      needs_health_ = needs_health_ || field == "Health";
      return row_.get_object().contains(field);
    };
    is_enough_ = page.is_sorted_with_only([&](const Filter::Expression& one) { return has(one.selector.front()); });
    const std::string sort = call.query.get("sort");
    for (const auto part : std::views::split(sort, ',')) {
      const std::string_view term(part.begin(), part.end());
      is_enough_ = is_enough_ && has(term.substr(term.starts_with('-') ? 1 : 0));
    }
  }

  bool is_enough() const { return is_enough_; }
  /// Valid until the next call.
  const json::value& of(const Call& call, const model::Job& job, ClusterFacts& cluster) {
    json::object& row = row_.get_object();
    row["ID"] = job.id;
    row["CreateIndex"] = job.create_index;
    row["SubmitTime"] = job.submit_time;
    if (needs_health_) row["Health"] = health_word(call, job, cluster);
    return row_;
  }

 private:
  json::value row_ = json::object{{"ID", ""}, {"CreateIndex", 0}, {"SubmitTime", 0}, {"Health", ""}};
  bool is_enough_ = false;
  bool needs_health_ = false;
};

bool is_of_problem(std::string_view health) { return health == "failing" || health == "degraded"; }

/// Whether the request wants a page on which routine jobs are in the order of their IDs, as the web UI does.
bool wants_page_by_id(const Call& call, const Page& page) {
  return call.query.get("sort") == "ID" && !call.query.has("filter") && page.ends_within(~std::uint64_t{0}) &&
         page.is_sorted_with_only([](const Filter::Expression& one) {
           return one.selector.front() == "Health" && one.op == FilterOperator::equal && is_of_problem(one.value);
         });
}

class JobSelection {
 public:
  JobSelection(const Call& call, ClusterFacts& cluster)
      : call_(call),
        cluster_(cluster),
        id_(call.query.get("job")),
        parent_(call.query.get("parent")),
        search_(call.query.get("search")),
        type_(call.query.get("type")),
        pool_(call.query.get("node_pool")),
        cause_(call.query.get("cause")),
        health_(call.query.all("health")) {}

  const std::string& id_prefix() const { return id_.empty() ? parent_ : id_; }

  /// Whether it contains no job that is routine.
  bool wants_only_problems() const {
    return id_prefix().empty() &&
           (!cause_.empty() || (!health_.empty() && std::ranges::all_of(health_, is_of_problem)));
  }
  bool wants_all() const {
    return id_prefix().empty() && search_.empty() && type_.empty() && pool_.empty() && cause_.empty() &&
           health_.empty();
  }

  bool contains(const model::Job& job) const {
    if (!is_in_scope(job)) return false;
    if (!pool_.empty() && job.node_pool != pool_) return false;
    if (!type_.empty() && job.type != type_ && !(type_ == "periodic" && job.is_periodic()) &&
        !(type_ == "parameterized" && job.is_parameterized()))
      return false;
    if (!search_.empty() && !matches(job.id) && !matches(job.name)) return false;
    if (health_.empty() && cause_.empty()) return true;
    const JobHealth health =
        cause_.empty() ? JobHealth{.health = health_word(call_, job, cluster_)} : job_health(call_, job, cluster_);
    const auto has_cause = [&](const Problem& problem) { return cause_id(problem.root_key) == cause_; };
    if (!cause_.empty() && std::ranges::none_of(health.problems, has_cause)) return false;
    return health_.empty() ||
           (call_.budget.spend(health_.size()) && std::ranges::find(health_, health.health) != health_.end());
  }

 private:
  bool is_in_scope(const model::Job& job) const {
    if (!id_.empty()) return job.id == id_;
    return parent_.empty() ? is_listed_itself(call_, job) : job.parent_id == parent_;
  }

  bool matches(const std::string& name) const {
    const auto folded = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
    return search_.size() <= name.size() && call_.budget.spend(1 + name.size() * search_.size() / 8) &&
           !std::ranges::search(name, search_, {}, folded, folded).empty();
  }

  const Call& call_;
  ClusterFacts& cluster_;
  std::string id_;
  std::string parent_;
  std::string search_;
  std::string type_;
  std::string pool_;
  std::string cause_;
  std::vector<std::string> health_;
};

}  // namespace

Outcome cluster_overview(Call& call) {
  if (auto refused = refusal_of_topics(call, overview_topics)) return std::move(*refused);
  return read_whole_state(call, [&](std::uint64_t /*index*/) { return overview_answer(call); });
}

Outcome jobs_health(Call& call) {
  const bool lists_children = !call.query.get("parent").empty();
  auto page = Page::of(call, lists_children ? Page::Order::newest_first : Page::Order::by_key);
  if (!page) return page.error();
  ClusterFacts cluster(call);
  const JobSelection selection(call, cluster);
  BriefJob brief(call, *page);
  return read_whole_state(call, [&](std::uint64_t /*index*/) {
    const auto offer = [&](const state::Ref<model::Job>& job) {
      if (!call.is_listed(job->namespace_) || !selection.contains(*job)) return !call.budget.is_used_up();
      // A comma sorts before every character allowed in a namespace name, so the page keys have the same order as the
      // jobs table.
      const std::string key = job->namespace_ + "," + job->id;
      const auto make = [&call, &cluster, job] { return job_health_json(call, *job, cluster); };
      if (!brief.is_enough()) return page->add(*job, key, job->create_index, make);
      return page->add_brief(*job, key, job->create_index, brief.of(call, *job, cluster), make);
    };
    const bool counts_routine = selection.wants_all() && wants_page_by_id(call, *page);
    if (counts_routine || selection.wants_only_problems()) {
      JobSurvey survey(call, cluster);
      if (counts_routine) survey.add_first(*page);
      const state::JobCensus::Tally routine =
          survey.visit([&](const model::Job& job, const state::Ref<model::Job>& owner) {
            return offer(state::Ref<model::Job>(owner, &job));
          });
      if (counts_routine) page->add_to_total(static_cast<std::uint64_t>(routine.jobs()));
    } else {
      call.state().jobs_from(call.namespace_(), selection.id_prefix(), offer, page->first_key(','));
    }
    return page->answer(call);
  });
}

Outcome state_index(Call& call) {
  return read_whole_state(call, [&](std::uint64_t index) { return json_answer(call, json::object{{"Index", index}}); });
}

}  // namespace core::api
