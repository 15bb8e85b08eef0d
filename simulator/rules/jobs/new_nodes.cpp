// NEWNODE: no service or batch allocation is placed on a node that has become available before the system jobs have
// been evaluated for it. The promise lapses while system jobs keep the scheduler busy for five seconds without a break.
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

constexpr Duration max_precedence = 5s;

class NewNodes final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::erase_if(new_since_, [&](const auto& node) { return is_over(change.now, node.second, max_precedence); });
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && !is_per_node(*after->job) && new_since_.contains(after->node_id))
        if (Wrong wrong = judge(change, *after)) return wrong;
    if (pending_.empty()) busy_since_ = change.now;
    for (const auto& [before, after] : change.evals) {
      const model::Evaluation& eval = after != nullptr ? *after : *before;
      if (!eval.type.starts_with("sys")) continue;
      if (after == nullptr || eval.status != model::EvalStatus::pending) {
        pending_.erase(eval.id);
        by_node_.erase({eval.node_id, eval.id});
      } else if (before == nullptr && !eval.wait_until.is_set()) {
        pending_.insert(eval.id);
        if (!is_available(change.after, eval.node_id)) continue;
        by_node_.emplace(eval.node_id, eval.id);
        new_since_[eval.node_id] = change.now;
      }
    }
    return std::nullopt;
  }

 private:
  static bool is_available(const State& state, const std::string& node_id) {
    const auto node = state.node(node_id);
    return node != nullptr && node->ready();
  }

  Wrong judge(const Change& change, const model::Allocation& alloc) const {
    for (auto one = by_node_.lower_bound({alloc.node_id, ""});
         judged(one != by_node_.end() && one->first == alloc.node_id); ++one) {
      const auto is_earlier = [&](const State& state) {
        return is_available(state, alloc.node_id) && state.eval(one->second) == nullptr;
      };
      if (!may_be_over(change.now, busy_since_, max_precedence) && !change.was_right(is_earlier))
        return fmt::format("{} is placed on {} before system job {} has been evaluated for that node", title_of(alloc),
                           alloc.node_name, change.before.eval(one->second)->job_id);
    }
    return std::nullopt;
  }

  std::set<std::string> pending_;                          // evaluations of system and sysbatch jobs
  std::set<std::pair<std::string, std::string>> by_node_;  // node and ID of those that an available node caused
  std::map<std::string, WallTime> new_since_;              // nodes that have just caused one
  WallTime busy_since_;
};

}  // namespace

std::unique_ptr<Promise> make_new_nodes(const Terms& terms, const Past& past) {
  return std::make_unique<NewNodes>(terms, past);
}

}  // namespace simulator::promises
