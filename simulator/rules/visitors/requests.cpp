#include "simulator/rules/visitors/requests.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/model/stop_reason.hpp"

namespace simulator::checkers {
namespace {

bool visit_reaches(const Cluster& cluster, NodeId from, NodeId to) {
  return cluster.world().network().reaches(from, to) && cluster.world().network().reaches(to, from);
}

std::string visited_text(const Cluster& cluster, const VisitedInstance& instance) {
  constexpr const char* phases[] = {"has not run",           "has been starting", "has worked",
                                    "has failed its checks", "has been cut off",  "has been without its machine"};
  return fmt::format("{} on {}, which {} for {:.1f} s", instance.alloc->name, cluster.name(instance.node),
                     phases[static_cast<std::size_t>(instance.phase)],
                     std::chrono::duration<double>(cluster.world().now() - instance.since).count());
}

// Returns null if the caller must know of what was due at the deadline.
const char* excuse_for(const Cluster& cluster, const ServiceCaller& caller, const Deadline& due) {
  if (due.at <= caller.knows.at) return nullptr;
  return due.at > cluster.world().now() ? due.excuse : caller.knows.excuse;
}

// DNS keeps the last instance of a silent machine until it has a replacement. An update's replacement must have worked.
bool stays_in_dns(const VisitedService& service, const VisitedInstance& instance, const ServiceCaller& caller) {
  const core::model::Allocation& alloc = *instance.alloc;
  const auto is_no_rival = [&](const VisitedInstance& other) {
    return &other == &instance || !other.has_worked || (!other.answers() && other.known.at < instance.since);
  };
  const bool is_updated = core::model::stop_reason(alloc) == core::model::StopReason::update &&
                          !alloc.client_terminal() && instance.is_stopped_unheard;
  const bool is_wanted = core::model::is_lost_or_unknown(alloc) || !alloc.terminal();
  return caller.uses_dns && instance.is_unheard && !alloc.tasks_stopping &&
         (is_updated || (is_wanted && alloc.next_allocation.empty())) &&
         std::ranges::all_of(service.instances, is_no_rival);
}

}  // namespace

FailedShare judge_failure(const Cluster& cluster, const VisitedService& service, const ServiceCaller& caller,
                          const std::string& why) {
  const char* excuse = "no working instance can be reached";
  for (const VisitedInstance& instance : service.instances) {
    if (!instance.answers() || !visit_reaches(cluster, caller.node, instance.node)) continue;
    Deadline due = instance.known;
    if (!stays_in_dns(service, instance, caller)) due.extend(instance.doubted);
    excuse = instance.phase == VisitedInstance::Phase::cut_off ? "an agent is cut off from the servers"
                                                               : excuse_for(cluster, caller, due);
    if (excuse == nullptr)
      return {1, nullptr, fmt::format("{}, although it could reach {}", why, visited_text(cluster, instance))};
  }
  return {1, excuse};
}

std::vector<FailedShare> judge_requests(const Cluster& cluster, const VisitedService& service,
                                        const ServiceCaller& caller, const std::vector<core::Address>& list) {
  std::vector<FailedShare> out;
  for (const core::Address& address : list) {
    const VisitedInstance* named = nullptr;  // the one that answers there, or else the last that did
    for (const VisitedInstance& instance : service.instances)
      if (instance.address == address &&
          (named == nullptr || instance.answers() || (!named->answers() && instance.known.at > named->known.at)))
        named = &instance;
    if (named != nullptr && named->answers() && visit_reaches(cluster, caller.node, named->node)) continue;
    const char* excuse = nullptr;
    if (named != nullptr && named->phase == VisitedInstance::Phase::works) {
      excuse = "the link between the caller and the instance is cut";
    } else if (named != nullptr) {
      excuse = excuse_for(cluster, caller, named->known);
      if (excuse == nullptr && !caller.sees_only_serving && !named->spec.only_serving)
        excuse = excuse_for(cluster, caller, named->removed);
    }
    const std::string why = excuse != nullptr ? ""
                            : named != nullptr
                                ? "is sent to " + visited_text(cluster, *named)
                                : fmt::format("is sent to {}, where no instance ever ran", address.text());
    out.push_back(excuse != nullptr ? FailedShare{1, excuse} : judge_failure(cluster, service, caller, why));
    out.back().share = 1 / static_cast<double>(list.size());
  }
  return out;
}

std::optional<std::string> second_copy_in(const Cluster& cluster, const VisitedService& service,
                                          const std::vector<core::Address>& list) {
  for (const VisitedInstance& first : service.instances) {
    if (!first.is_abandoned) continue;
    for (const VisitedInstance& second : service.instances)
      if (second.alloc->previous_allocation == first.alloc->id && second.answers() &&
          std::ranges::count(list, second.address) > 0)
        return fmt::format(
            "is moved to a second copy of {} on {}, although the first worked on {}, whose agent was "
            "only stopped or cut from the leader",
            first.alloc->name, cluster.name(second.node), cluster.name(first.node));
  }
  return std::nullopt;
}

bool may_have_changed_since(const VisitedService& service, TrueTime time) {
  return std::ranges::any_of(service.instances, [&](const VisitedInstance& instance) {
    return instance.known.at > time || instance.doubted.at > time;
  });
}

}  // namespace simulator::checkers
