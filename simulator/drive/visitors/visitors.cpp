#include "simulator/drive/visitors/visitors.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/judging.hpp"

namespace simulator {

std::string never_served_text(const std::string& name, const VisitorPlan& plan) {
  const std::string task = plan.job.empty() ? "a task" : "a task of the job " + plan.job;
  const std::string caller =
      plan.via == "dns" ? task + " on a client with dns.enabled"
      : plan.via == "name"
          ? task + " in a network of its own, on a client with dns.enabled and private_services.enabled"
      : plan.via == "api" ? "a running agent"
                          : task + " whose template lists it";
  return fmt::format("the visitor {} was never served{}; it needs a working instance of the nomad service {}, and {}",
                     name, plan.from ? " after `from`" : "", plan.service, caller);
}

Visitors::Visitors(Cluster& cluster, const Scenario& scenario, std::function<const core::state::State&()> committed)
    : cluster_(cluster),
      world_(cluster.world()),
      plans_(scenario.visitors),
      committed_(std::move(committed)),
      conditions_(cluster),
      services_(cluster, conditions_, [this](const std::string& name) {
        return std::ranges::any_of(plans_, [&](const auto& one) { return is_named_by(one.second.service, name); });
      }) {
  world_.at(world_.now(), [this] { look(); });
  for (const auto& visitor : plans_) {
    visits_[visitor.first];
    world_.at(world_.now(), [this, &visitor] { visit(visitor); });
  }
}

void Visitors::look() {
  conditions_.look();
  services_.look(committed_());
  world_.at(world_.now() + checkers::MachineConditions::look_interval, [this] { look(); });
}

void Visitors::visit(const Plans::value_type& visitor) {
  const auto& [name, plan] = visitor;
  for (const auto& entry : services_.all()) {
    const checkers::VisitedService& service = entry.second;
    if (!is_named_by(plan.service, service.name)) continue;
    std::unique_ptr<VisitorWay>& way = ways_[{name, service.namespace_, service.name}].way;
    if (way == nullptr) {
      const auto make = plan.via == "dns" || plan.via == "name" ? way_by_dns
                        : plan.via == "template"                ? way_by_template
                        : plan.via == "balancer"                ? way_by_balancer
                                                                : way_by_api;
      way = make({cluster_, plan, conditions_, service, committed_,
                  [this, &visitor, &service](const checkers::ServiceCaller& caller, const Visit& made) {
                    report(visitor, service, caller, made);
                  }});
    }
    way->visit();
  }
  world_.at(world_.now() + plan.every, [this, &visitor] { visit(visitor); });
}

void Visitors::report(const Plans::value_type& visitor, const checkers::VisitedService& service,
                      const checkers::ServiceCaller& caller, const Visit& visit) {
  const auto& [name, plan] = visitor;
  const auto judge = [&] {
    if (visit.failure) return std::vector{*visit.failure};
    if (visit.list.empty()) return std::vector{checkers::judge_failure(cluster_, service, caller, visit.nothing_found)};
    return checkers::judge_requests(cluster_, service, caller, visit.list);
  };
  std::vector<checkers::FailedShare> failed = judge();
  // The last look may be too old to explain a failure.
  if (!failed.empty() && !visit.failure && world_.now() != conditions_.latest_look()) {
    conditions_.look();
    services_.look(committed_());
    failed = judge();
  }
  std::optional<std::string> wrong = checkers::second_copy_in(cluster_, service, visit.list);
  Judging::count("VISITOR", nullptr);
  for (const checkers::FailedShare& part : failed) {
    if (part.excuse != nullptr) Judging::count("VISITOR", part.excuse);
    if (part.excuse == nullptr) wrong = part.what;
  }
  if (wrong && !failure_)
    failure_ = fmt::format("the visitor {} of {} (via {} on {}) {}", name, service.name, plan.via,
                           cluster_.name(visit.node), *wrong);
  const bool is_served = failed.size() < visit.list.size();
  if (is_served) note_success(plan, service, visit);

  const core::Duration at = visit.at - TrueTime{};
  bool& is_counted = ways_.at({name, service.namespace_, service.name}).is_counted;
  is_counted = plan.from ? at >= *plan.from : is_counted || is_served;
  if (!is_counted) return;
  if (!failed.empty() && on_failure) on_failure({name, service, visit.node, plan.every});
  const auto part_of_round = [&](double share) {
    return std::chrono::round<core::Duration>(plan.every * (visit.weight * share));
  };
  Visits& visits = visits_.at(name);
  visits.visited += part_of_round(1);
  for (const checkers::FailedShare& part : failed) {
    coverage_.reached("a visitor's request failed");
    visits.failed += part_of_round(part.share);
    visits.first_failure = std::min(visits.first_failure.value_or(at), at);
    visits.last_failure = std::max(visits.last_failure.value_or(at), at);
    if (part.excuse != nullptr) visits.excuses[part.excuse] += part_of_round(part.share);
  }
}

void Visitors::note_success(const VisitorPlan& plan, const checkers::VisitedService& service, const Visit& visit) {
  if (plan.via == "dns") coverage_.reached("a visitor was served by way of DNS");
  if (plan.via == "name") coverage_.reached("a visitor was served by way of a short name");
  if (plan.via == "template") coverage_.reached("a visitor was served by way of a template");
  if (plan.via == "balancer") coverage_.reached("a visitor was served by way of a balancer");
  if (plan.via == "api") coverage_.reached("a visitor was served by way of the API");
  for (const checkers::VisitedInstance& instance : service.instances)
    if (instance.answers() && conditions_.is_in_grace(instance.node) &&
        std::ranges::count(visit.list, instance.address) > 0)
      coverage_.reached("a visitor was served by an instance whose agent was stopped");
}

void Visitors::handled(NodeId node, TrueTime, const core::world::Event& event, const core::world::Effects&) {
  if (const auto* const signal = core::base::get_if<core::world::Signalled>(&event))
    conditions_.signalled(node, *signal);
  const auto* const request = core::base::get_if<core::world::ApiRequested>(&event);
  if (request == nullptr || !(request->target.contains("/restart") || request->target.contains("/signal"))) return;
  for (const auto& [key, one] : ways_) one.way->restart_asked();
}

void Visitors::launching(NodeId node, TrueTime, const io_sim::Launch& launch) {
  services_.look(committed_());
  for (const auto& [key, one] : ways_) one.way->launching(node, launch.key);
}

void Visitors::signalled(NodeId node, TrueTime, const core::world::TaskKey& key, std::int32_t signal) {
  services_.look(committed_());
  for (const auto& [name, one] : ways_) one.way->signalled(node, key, signal);
}

}  // namespace simulator
