// A visitor from outside asks each machine that has a balancer, unless that machine is off, starting or cut off. A
// balancer has no checks or retries of its own. Its list is its template's file as of its last start or signal.
#include <algorithm>
#include <map>

#include "simulator/drive/visitors/rendered_list.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator {
namespace {

using namespace std::chrono_literals;

class WayByBalancer final : public VisitorWay {
 public:
  explicit WayByBalancer(VisitScene scene) : scene_(std::move(scene)), world_(scene_.cluster.world()) {
    for (const NodeId node : scene_.machines())
      for (const auto& [key, task] : world_.host(node).tasks())
        if (!task.ended) take_up(node, key);
  }

  void launching(NodeId node, const core::world::TaskKey& key) override {
    if (std::ranges::count(scene_.machines(), node) > 0) take_up(node, key);
  }

  void signalled(NodeId node, const core::world::TaskKey& key, std::int32_t signal) override {
    const auto found = balancers_.find(node);
    const io_sim::HostTask* const task = found != balancers_.end() ? process_of(found->second) : nullptr;
    if (task == nullptr || found->second.key != key || task->stops_since <= world_.now()) return;
    Balancer& balancer = found->second;
    if (!task->life.is_ended_by(signal)) return balancer.list.load(scene_);
    const char* const excuse = reason_to_stop(balancer);
    balancer.is_stopped = true;
    balancer.back = excuse != nullptr ? checkers::Deadline{world_.now() + time_to_start, excuse} : checkers::Deadline{};
  }

  void restart_asked() override { restart_asked_at_ = world_.now(); }

  void visit() override {
    std::erase_if(balancers_, [&](auto& one) { return !is_wanted(one.second); });
    std::vector<Balancer*> round;
    for (auto& [node, balancer] : balancers_) {
      follow(balancer);
      const bool is_due = balancer.has_worked || (balancer.is_stopped && balancer.back.at <= world_.now());
      if (is_due && is_reachable(scene_.cluster, node)) round.push_back(&balancer);
    }
    if (round.empty() && !balancers_.empty()) {
      const checkers::ServiceCaller& any = balancers_.begin()->second.caller;
      scene_.report(any, {any.node, world_.now(), 1, {}, {{1, "no machine with a balancer can be reached"}}});
    }
    for (Balancer* const balancer : round) {
      Visit visit{balancer->caller.node, world_.now(), 1 / static_cast<double>(round.size())};
      if (works(*balancer))
        visit.list = balancer->list.addresses();
      else if (balancer->back.at > world_.now())
        visit.failure = {1, balancer->back.excuse};
      else
        visit.nothing_found = balancer->back.at == TrueTime{} ? "finds its balancer stopped for no reason"
                                                              : "finds its balancer away for too long";
      scene_.report(balancer->caller, visit);
    }
    visited_at_ = world_.now();
  }

 private:
  static constexpr core::Duration time_to_start = 10s;

  struct Balancer {
    core::state::Ref<core::model::Allocation> alloc;
    core::world::TaskKey key;
    RenderedList list;
    checkers::ServiceCaller caller;
    checkers::Deadline back{};  // until when it may be away
    bool has_worked = false;    // some balancer, since its machine has started
    bool is_stopped = false;    // by a signal, or with its machine
  };

  void take_up(NodeId node, const core::world::TaskKey& key) {
    auto list = RenderedList::of(scene_, node, key);
    if (!list) return;
    list->load(scene_);
    Balancer next{scene_.caller_of(key), key, std::move(*list), {node}};
    if (const auto before = balancers_.find(node); before != balancers_.end()) {
      next.caller = before->second.caller;
      next.back = before->second.back;
      next.has_worked = before->second.has_worked;
    }
    balancers_.insert_or_assign(node, std::move(next));
  }

  const io_sim::HostTask* process_of(const Balancer& balancer) const {
    const auto& tasks = world_.host(balancer.caller.node).tasks();
    const auto found = tasks.find(balancer.key);
    return found == tasks.end() ? nullptr : &found->second;
  }

  bool works(const Balancer& balancer) const {
    const io_sim::HostTask* const task = process_of(balancer);
    return task != nullptr && scene_.is_at_work(*task);
  }

  // A visitor is no longer sent to a machine whose balancer has been moved or taken away.
  bool is_wanted(const Balancer& balancer) const {
    if (works(balancer)) return true;
    const core::state::State& state = scene_.committed();
    const auto job = state.job(balancer.alloc->namespace_, balancer.alloc->job_id);
    const auto node = state.node(balancer.alloc->node_id);
    if (job == nullptr || job->stop || node == nullptr) return false;
    bool found = job->type == "system" && node->scheduling_eligibility == core::model::Eligibility::eligible;
    state.allocs_of_job(job->namespace_, job->id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
      found = found || (alloc->node_id == node->id && !alloc->server_terminal());
      return !found;
    });
    return found;
  }

  void follow(Balancer& balancer) {
    const NodeId node = balancer.caller.node;
    const core::model::Template& spec = balancer.list.spec();
    const core::model::TaskGroup& group = *balancer.alloc->job->find_group(balancer.alloc->task_group);
    core::Duration reloads_in = spec.splay;
    if (spec.change_mode == "script") balancer.list.load(scene_);
    if (spec.change_mode == "restart") reloads_in += group.find_task(balancer.key.task)->shutdown_delay;
    if (spec.max_parallel > 0)
      reloads_in += std::ssize(balancers_) * (time_to_start + (group.update ? group.update->min_healthy_time : 10s));
    balancer.list.follow(scene_, balancer.caller, reloads_in);
    balancer.has_worked = balancer.has_worked || works(balancer);
    if (works(balancer)) return;
    const io_sim::HostTask* const task = process_of(balancer);
    const TrueTime soon = world_.now() + time_to_start;
    if (!world_.has_power(node) || (task == nullptr && !balancer.is_stopped) ||
        (task && task->ended && task->ended->interrupted)) {
      balancer.has_worked = false;
      if (!std::exchange(balancer.is_stopped, true) || !world_.has_power(node))
        balancer.back = {soon, "the balancer's machine has just started"};
    } else if (!balancer.is_stopped && task->ended) {
      balancer.back = {soon, "the balancer has failed by itself"};
    } else if (task != nullptr && !task->ended && balancer.back.at > visited_at_) {
      balancer.back.at = soon;  // its process takes its time to start or to exit
    }
    balancer.back.postpone(visited_at_, scene_.conditions.disk_ready(node));
  }

  // Returns null if nothing has happened that explains a fatal signal.
  const char* reason_to_stop(const Balancer& balancer) const {
    const auto row = scene_.committed().alloc(balancer.key.alloc_id);
    if (row != nullptr && core::model::is_lost_or_unknown(*row))
      return scene_.conditions.suspected(balancer.caller.node).at > world_.now()
                 ? "no server has heard the balancer's agent"
                 : nullptr;
    if (row == nullptr || row->server_terminal()) return "the balancer is being replaced";
    if (restart_asked_at_ && world_.now() <= *restart_asked_at_ + time_to_start)
      return "an operator restarts the balancer";
    const core::model::TaskGroup& group = *row->job->find_group(row->task_group);
    const auto& templates = group.find_task(balancer.key.task)->templates;
    const auto restarting = std::ranges::count(templates, "restart", &core::model::Template::change_mode);
    const bool restarts = balancer.list.spec().change_mode == "restart";
    if (restarts && checkers::may_have_changed_since(scene_.service, balancer.caller.knows.at))
      return "the balancer restarts for a new list";
    const io_sim::HostTask& task = *process_of(balancer);
    const bool has_other_cause =
        restarting > (restarts ? 1 : 0) || group.tasks.size() > 1 || !task.is_healthy(world_.now());
    return has_other_cause ? "the balancer has other reasons to restart" : nullptr;
  }

  VisitScene scene_;
  io_sim::World& world_;
  std::map<NodeId, Balancer> balancers_;
  TrueTime visited_at_;
  std::optional<TrueTime> restart_asked_at_;
};

}  // namespace

std::unique_ptr<VisitorWay> way_by_balancer(VisitScene scene) {
  return std::make_unique<WayByBalancer>(std::move(scene));
}

}  // namespace simulator
