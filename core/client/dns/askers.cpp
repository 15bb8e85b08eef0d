#include "core/client/dns/askers.hpp"

#include <algorithm>

#include "core/client/dns/answers.hpp"
#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"
#include "core/world/dns_relay.hpp"

namespace core::client {

DnsAskers::DnsAskers(const Config& config, const Allocations& allocations)
    : settings_(config.dns), allocations_(allocations), allowed_(allowed_dns_subnets(config.dns)) {}

void DnsAskers::on(Turn&, const ClientStarted&) {
  has_started_ = true;
  ++version_;
  for (const auto& [id, runner] : allocations_.all()) index(id);
}

void DnsAskers::index(const std::string& alloc_id) {
  if (!settings_.enabled) return;
  ++version_;
  starting_.erase(alloc_id);
  const auto old = marks_.extract(alloc_id);
  const auto was_marked = [&](const std::string& mark) { return old && std::ranges::count(old.mapped(), mark) > 0; };
  if (old)
    for (const std::string& mark : old.mapped())
      if (const auto owner = owners_.find(mark); owner != owners_.end() && owner->second.alloc_id == alloc_id)
        owners_.erase(owner);
  const AllocRunner* const runner = allocations_.find(alloc_id);
  if (runner == nullptr || runner->ended()) {
    owners_version_ += old ? 1 : 0;
    return;
  }
  std::vector<std::string>& marks = marks_[alloc_id];
  const model::TaskGroup& group = runner->tasks().place_of_group().group;
  DnsOwner owner{.alloc_id = alloc_id, .namespace_ = runner->alloc().namespace_};
  if (!group.networks.empty()) owner.options = group.networks.front().dns.value_or(model::DnsConfig{}).options;
  const auto add = [&](const std::string& mark) {
    marks.push_back(mark);
    // An engine may reuse an address before the client has seen its previous container exit. The newer owner keeps it.
    if (!was_marked(mark) || !owners_.contains(mark)) owners_[mark] = owner;
  };
  const auto add_addresses = [&](const auto& network) {
    for (const Address& one : {dns_address(network.address, 0), dns_address(network.address_ipv6, 0)})
      if (one.is_set()) add(one.ip_text());
  };
  std::string group_engine;
  for (const auto& [name, task] : runner->tasks().all()) {
    const TaskPlace place = task.place();
    owner.engine = resolver_engine(place);
    if (group_engine.empty()) group_engine = owner.engine;
    if (place.files != drivers::Files::image) {
      add('/' + alloc_id + '.' + name);
    } else if (place.handle != nullptr && (!place.handle->container.empty() || task.abilities().is_external)) {
      if (task.abilities().is_external)
        add('/' + alloc_id + '.' + name);
      else
        for (const char* const prefix : {"/", "/docker-", "/libpod-"}) add(prefix + place.handle->container);
      add_addresses(*place.handle);
    } else if (!task.is_idle()) {
      starting_.insert(alloc_id);
    }
  }
  if (const model::NetworkResource* const network = own_network(group)) {
    owner.engine = group_engine;
    owner.may_forward = network->mode != "none";  // it would be a channel to the outside
    add(alloc_id);
    if (const auto& status = runner->alloc().network_status; status && !runner->network_namespace().empty())
      add_addresses(*status);
  }
  if (!old || old.mapped() != marks) ++owners_version_;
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
