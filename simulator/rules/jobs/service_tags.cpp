// LISTED, for the provider `nomad`: an instance of a group's service has the tags of its job, or the canary tags while
// it is a canary, and its allocation's port. Both follow an update in place and a promotion.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class ServiceTags final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment&, const Process&) override {
    has_real_clients_ = true;
    return std::nullopt;
  }

  // A client knows an allocation that has never been updated as well as the servers do.
  Wrong changed(const Change& change) override {
    if (!has_real_clients_) return std::nullopt;
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr || after->alloc_modify_index != after->create_index || past_.is_inherited(*after)) continue;
      for (const model::ServiceInstance& instance : after->services)
        if (const char* const what = difference_of(*after, instance)) return text_of(*after, instance, what);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    if (!has_real_clients_) return;
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs)
        for (const model::ServiceInstance& instance : alloc->services)
          if (const char* const what = difference_of(*alloc, instance);
              what != nullptr && is_settled(moment.state, *alloc) &&
              moment.hosts.works(*moment.state.node(alloc->node_id)))
            debts.push_back(text_of(*alloc, instance, what));
  }

 private:
  static std::string text_of(const model::Allocation& alloc, const model::ServiceInstance& instance, const char* what) {
    return fmt::format("service {} of {} is listed with the wrong {}", instance.name, title_of(alloc), what);
  }

  static const char* difference_of(const model::Allocation& alloc, const model::ServiceInstance& instance) {
    const std::vector<model::Service>& services = spec_of(alloc).services;
    if (!instance.id.contains("-group-") || std::ranges::count(services, instance.name, &model::Service::name) != 1)
      return nullptr;
    const model::Service& service = *std::ranges::find(services, instance.name, &model::Service::name);
    const auto& tags = is_canary(alloc) && !service.canary_tags.empty() ? service.canary_tags : service.tags;
    const auto is_listed = [&](const std::string& tag) {
      return tag.contains("${") || std::ranges::count(instance.tags, tag) > 0;
    };
    if (judged(tags.size() != instance.tags.size() || !std::ranges::all_of(tags, is_listed))) return "tags";
    const auto& ports = alloc.allocated_resources.shared.ports;
    const auto port = std::ranges::find(ports, service.port_label, &model::AllocatedPort::label);
    const bool is_on_host = service.address_mode == "auto" || service.address_mode == "host";
    return is_on_host && port != ports.end() && port->value != instance.port ? "port" : nullptr;
  }

  bool has_real_clients_ = false;
};

}  // namespace

std::unique_ptr<Promise> make_service_tags(const Terms& terms, const Past& past) {
  return std::make_unique<ServiceTags>(terms, past);
}

}  // namespace simulator::promises
