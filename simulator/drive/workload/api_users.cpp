#include "simulator/drive/workload/api_users.hpp"

#include "simulator/drive/api/users.hpp"

namespace simulator {

ApiWorkload::ApiWorkload(Cluster& cluster, const ApiPlan& plan, const FaultTimes& faults, Story& story,
                         io_sim::Choices& choices)
    : cluster_(cluster) {
  io_sim::World& world = cluster.world();
  io_sim::Stream chance = choices.stream("api");
  api_users::Plan drawn{.users = draw(chance, plan.users), .max_pause = plan.pause, .features = plan.features};
  const std::uint64_t steps = draw(chance, plan.steps);
  for (std::uint64_t step = 0; step < steps; ++step) drawn.steps.push_back(choices.stream("api", std::to_string(step)));
  const auto agents = [&cluster] {
    std::vector<NodeId> up;
    for (NodeId node = 0; node < cluster.size(); ++node)
      if (cluster.region_of(node) == 0 && cluster.counts(node)) up.push_back(node);
    return up;
  };
  const auto has_faults = [&] { return faults.felt(world.now()) || !cluster.established_leader(); };
  users_ = std::make_unique<api_users::Users>(
      api_users::Transport{world, agents, has_faults}, std::move(drawn),
      api_model::History{.root_secret = cluster.operator_token(),
                         .max_delay = std::chrono::seconds(2),
                         .token_cache_ttl = cluster.plan(cluster.size() - 1).config->acl.token_ttl},
      choices);
  if (story.is_told())
    users_->on_answer = [&story](const api_model::Exchange& done) {
      story.tell(done.answered, "sent at " + done.text());
    };
  world.at(TrueTime{} + plan.from, [this] { users_->begin(); });
}

ApiWorkload::~ApiWorkload() = default;

bool ApiWorkload::has_acls() const {
  const auto& acl = cluster_.plan(0).config->acl;
  return acl.enabled && !acl.replication_token.empty() && acl.token_min_expiration_ttl == std::chrono::seconds(5);
}

void ApiWorkload::end() { users_->end(); }

bool ApiWorkload::is_finished() const { return users_->is_finished(); }

std::optional<checkers::Violation> ApiWorkload::judge() {
  const api_model::Judgement judgement = api_model::judge(users_->history());
  is_judged_completely_ = judgement.is_complete;
  if (!judgement.finding) return std::nullopt;
  return checkers::Violation{judgement.finding->rule, cluster_.world().now(), judgement.finding->what};
}

coverage::Coverage ApiWorkload::coverage() const {
  coverage::Coverage out;
  for (const auto& [sentence, count] : api_users::situations_in(users_->history()))
    out.reached_at(coverage::find_point(sentence).value(), count);
  return out;
}

}  // namespace simulator
