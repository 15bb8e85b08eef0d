// The checkers that earlier releases had for jobs. Each runs the rule that has taken over its checks.
#pragma once

#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/promises.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/watch/rest_watch.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

class RetiredChecker : public Checker, private promises::Hosts {
 public:
  // These checkers are told neither the clocks nor the requests, so they assume the worst of both.
  RetiredChecker(std::string_view name, std::string_view successor)
      : name_(name),
        rule_({.clock_error = std::chrono::years(100),
               .decision_age = std::chrono::seconds(70),
               .has_older_servers = true},
              *this, successor) {
    rule_.past().assume_all_requests();
  }

  std::string_view invariant() const override { return name_; }
  Wrong committed(const Commit& commit) override {
    if (commit.command == nullptr) return std::nullopt;
    if (commit.before != nullptr && commit.before->index() > rule_.state().index())
      rule_.restart(wall_at(commit.sight.at), *commit.before);
    rule_.committed(wall_at(commit.sight.at), commit.entry.index.value, *commit.command);
    return rule_.broken() ? Wrong(rule_.broken()->what) : Wrong();
  }

 protected:
  Wrong look(const Round& round, std::size_t region) {
    leader_.reset();
    if (const auto node = round.cluster.established_leader(region)) {
      const core::server::Server& server = *round.cluster.server(*node);
      leader_ = Leader{server.raft()->term().value, round.cluster.world().clock_reading(*node).wall};
      constexpr auto table = core::state::Table::deployments;
      if (server.state().table_index(table) > rule_.state().table_index(table))
        rule_.restart(wall_at(round.at), server.state());
    }
    rule_.look_sparsely(wall_at(round.at), false, {});
    return rule_.broken() ? Wrong(rule_.broken()->what) : Wrong();
  }

 private:
  static core::WallTime wall_at(TrueTime at) { return {io_sim::world_began_unix_ns + at.ns}; }
  bool works(const core::model::Node&) const override { return false; }
  std::optional<std::vector<promises::Process>> processes() const override { return std::nullopt; }
  std::optional<Leader> leader() const override { return leader_; }

  std::string_view name_;
  promises::Promises rule_;
  std::optional<Leader> leader_;
};

struct Cap final : RetiredChecker {
  Cap() : RetiredChecker("CAP", "PLACE") {}
};
struct Collected final : RetiredChecker {
  Collected() : RetiredChecker("COLLECT", "GARBAGE") {}

  // GARBAGE must assume that each job and node was purged on request. But only garbage collection removes them with
  // DeleteEvals.
  Wrong committed(const Commit& commit) override {
    if (Wrong wrong = RetiredChecker::committed(commit)) return wrong;
    if (commit.command == nullptr || commit.before == nullptr) return std::nullopt;
    const auto* const garbage = core::base::get_if<core::state::DeleteEvals>(commit.command);
    if (garbage == nullptr) return std::nullopt;
    const core::state::State& after = commit.sight.state;
    for (const auto& [namespace_, id] : garbage->jobs)
      if (const auto job = commit.before->job(namespace_, id);
          job != nullptr && job->status != core::model::JobStatus::dead && after.job(namespace_, id) == nullptr)
        return "job " + id + " is garbage collected before it has ended";
    for (const std::string& id : garbage->node_ids)
      if (const auto node = commit.before->node(id);
          node != nullptr && node->status != core::model::NodeStatus::down && after.node(id) == nullptr)
        return node->name + " is garbage collected but is not down";
    return std::nullopt;
  }
};
struct Drained final : RetiredChecker {
  Drained() : RetiredChecker("DRAINED", "DRAIN") {}
};
struct EnoughHealthy final : RetiredChecker {
  EnoughHealthy() : RetiredChecker("HEALTHY", "UPDATE") {}
  static constexpr core::Duration age_of_plans{10'000'000'000};
};
struct LaunchedOnce final : RetiredChecker {
  LaunchedOnce() : RetiredChecker("LAUNCH", "LAUNCHES") {}
};
struct Rollout final : RetiredChecker {
  Rollout() : RetiredChecker("ROLLOUT", "UPDATE") {}
};

class Overdue final : public RetiredChecker {
 public:
  explicit Overdue(std::size_t region) : RetiredChecker("DEADLINE", "DEPLOYMENT"), region_(region) {}
  Wrong at_intervals(const Round& round) override { return look(round, region_); }
  static constexpr core::Duration patience{30'000'000'000};

 private:
  std::size_t region_;
};

class Woken final : public Checker {
 public:
  explicit Woken(std::size_t region) : rule_(make_rest(region)) {}
  std::string_view invariant() const override { return "EVALEND"; }
  Wrong committed(const Commit& commit) override { return rule_->committed(commit); }
  Wrong at_intervals(const Round& round) override { return rule_->at_intervals(round); }

  static constexpr core::Duration patience{1'500'000'000};
  static constexpr core::Duration refused_patience{150'000'000'000};
  static constexpr std::size_t max_looked_at = 16;

 private:
  std::shared_ptr<Rule> rule_;  // the released class can be copied
};

inline std::optional<std::string> over_capacity(const core::state::State& state, const std::string& node_id) {
  const auto node = state.node(node_id);
  promises::Allocs live = promises::Outlook{state}.of_node(node_id);
  std::erase_if(live, [](const promises::Alloc& alloc) { return alloc->terminal(); });
  return node == nullptr ? std::nullopt : promises::overcommitment(*node, live);
}

}  // namespace simulator::checkers
