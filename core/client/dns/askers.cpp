#include "core/client/dns/askers.hpp"

#include <algorithm>

#include "core/base/text.hpp"
#include "core/client/dns/answers.hpp"
#include "core/client/dns/copy.hpp"
#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/one_off.hpp"
#include "core/world/dns_relay.hpp"

namespace core::client {
namespace {

world::ServiceCaller caller_of_job(const model::Allocation& alloc) {
  world::ServiceCaller out{alloc.job_id, alloc.namespace_};
  // A short name means the same to a one-off command as to the task that it copies.
  if (const auto listed = alloc.job->meta.find(model::parent_services_key);
      listed != alloc.job->meta.end() && model::is_one_off(*alloc.job)) {
    out.job = alloc.job->parent_id;
    for (const std::string_view name : base::split(listed->second, " "))
      out.own_services.push_back(folded_dns_service(alloc.namespace_, std::string(name)));
  }
  for (const model::TaskGroup& group : alloc.job->task_groups)
    has_service(group, [&](const model::Service& service) {
      if (service.provider == "nomad") out.own_services.push_back(folded_dns_service(alloc.namespace_, service.name));
      return false;
    });
  return out;
}

// Only an engine's default bridge is known to join its containers.
std::string bridge_of_container(const model::Task& task, const std::string& alloc_id) {
  const std::string mode = describe::LooseJson(task.config, "network_mode").text();
  if (!mode.empty() && mode != "bridge" && mode != "default") return alloc_id;
  return task.driver == "podman" ? "podman0" : docker_bridge;
}

}  // namespace

DnsAskers::DnsAskers(const Config& config, const Allocations& allocations)
    : config_(config), settings_(config.dns), allocations_(allocations), allowed_(allowed_dns_subnets(config.dns)) {}

void DnsAskers::on(Turn&, const ClientStarted&) {
  has_started_ = true;
  ++version_;
  for (const auto& [id, runner] : allocations_.all()) index(id);
}

DnsAskers::Entries DnsAskers::entries_of(const AllocRunner& runner) {
  const model::Allocation& alloc = runner.alloc();
  const model::TaskGroup& group = runner.tasks().place_of_group().group;
  const model::NetworkResource* const network = own_network(group);
  DnsOwner owner{.alloc_id = alloc.id, .namespace_ = alloc.namespace_};
  if (!group.networks.empty()) owner.options = group.networks.front().dns.value_or(model::DnsConfig{}).options;
  world::ServiceCaller of_group = config_.private_services.enabled ? caller_of_job(alloc) : world::ServiceCaller{};
  if (network != nullptr && network->mode != "none" && !runner.network_namespace().empty()) {
    of_group.network = runner.network_namespace();
    of_group.bridge = network->mode == "bridge" ? config_.bridge.name : alloc.id;
  }
  Entries out;
  const auto add_addresses = [&](const auto& own, base::FunctionRef<bool(const std::string&)> has_port) {
    const Address address = dns_address(own.address, 0);
    for (const Address& one : {address, dns_address(own.address_ipv6, 0)})
      if (one.is_set()) out.owners[one.ip_text()] = owner;
    if (!config_.private_services.enabled || owner.caller.bridge.empty() || address.ip.size() != 4) return;
    for (const model::AllocatedPort& port : alloc.allocated_resources.shared.ports)
      if (has_port(port.label))
        out.shortcuts[dns_address(port.host_ip, static_cast<std::uint16_t>(port.value)).text()] = {
            owner.caller.bridge, {address.ip, static_cast<std::uint16_t>(port.to > 0 ? port.to : port.value)}};
  };
  std::string group_engine;
  for (const auto& entry : runner.tasks().all()) {
    const Task& task = entry.second;
    const TaskPlace place = task.place();
    const std::string cgroup = '/' + alloc.id + '.' + entry.first;
    owner.engine = resolver_engine(place);
    owner.caller = of_group;
    if (group_engine.empty()) group_engine = owner.engine;
    if (place.files != drivers::Files::image) {
      out.owners[cgroup] = owner;
    } else if (place.handle != nullptr && (!place.handle->container.empty() || task.abilities().is_external)) {
      if (!place.handle->network_namespace.empty()) {
        // The namespace ends with its container, and the next run has another.
        owner.caller.network = task.is_idle() ? "" : place.handle->network_namespace;
        owner.caller.bridge = task.is_idle() ? "" : bridge_of_container(task.spec(), alloc.id);
      }
      if (task.abilities().is_external)
        out.owners[cgroup] = owner;
      else
        for (const char* const prefix : {"/", "/docker-", "/libpod-"})
          out.owners[prefix + place.handle->container] = owner;
      add_addresses(*place.handle, [&](const std::string& label) {
        return network != nullptr ||
               std::ranges::count(describe::LooseJson(task.spec().config, "ports").texts(), label) > 0;
      });
    } else if (!task.is_idle()) {
      starting_.insert(alloc.id);
    }
  }
  if (network != nullptr) {
    owner.engine = group_engine;
    owner.caller = of_group;
    owner.may_forward = network->mode != "none";  // it would be a channel to the outside
    out.owners[alloc.id] = owner;
    if (alloc.network_status && !runner.network_namespace().empty())
      add_addresses(*alloc.network_status, [](const std::string&) { return true; });
  }
  return out;
}

void DnsAskers::index(const std::string& alloc_id) {
  if (!settings_.enabled) return;
  ++version_;
  starting_.erase(alloc_id);
  auto known = entries_.extract(alloc_id);
  const Entries old = known ? std::move(known.mapped()) : Entries{};
  for (const auto& [mark, was] : old.owners)
    if (const auto owner = owners_.find(mark); owner != owners_.end() && owner->second.alloc_id == alloc_id)
      owners_.erase(owner);
  for (const auto& [port, was] : old.shortcuts)
    if (const auto shortcut = shortcuts_.find(port); shortcut != shortcuts_.end() && shortcut->second == was)
      shortcuts_.erase(shortcut);
  const AllocRunner* const runner = allocations_.find(alloc_id);
  if (runner == nullptr || runner->ended()) {
    owners_version_ += known ? 1 : 0;
    return;
  }
  const Entries& now = entries_[alloc_id] = entries_of(*runner);
  // An engine may reuse an address before the client has seen its previous container exit. The newer owner keeps it.
  for (const auto& [mark, owner] : now.owners)
    if (!old.owners.contains(mark) || !owners_.contains(mark)) owners_[mark] = owner;
  for (const auto& [port, shortcut] : now.shortcuts) shortcuts_[port] = shortcut;
  if (!known || old != now) ++owners_version_;
}

bool DnsAskers::may_be_new_task(const world::DnsQueried& query) const {
  constexpr std::size_t container_id_length = 64;  // a container's cgroup contains its ID
  const bool may_be_container = !query.is_local || query.cgroup.size() > container_id_length;
  return !has_started_ || (may_be_container && !starting_.empty());
}

DnsAskers::Asker DnsAskers::identify(const world::DnsQueried& query) const {
  const DnsOwner* const owner = world::find_dns_sender(owners_, query);
  if (const AllocRunner* const runner = owner != nullptr ? allocations_.find(owner->alloc_id) : nullptr)
    return {&runner->alloc(), true, owner->may_forward, owner};
  const DnsRights rights = rights_of_dns_stranger(query, settings_, allowed_);
  return {.may_resolve = rights.may_resolve, .may_forward = rights.may_forward};
}

}  // namespace core::client
