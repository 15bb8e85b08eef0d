#include "core/client/dns/askers.hpp"

#include <algorithm>

#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"

namespace core::client {

DnsAskers::DnsAskers(const Config& config, const Allocations& allocations)
    : settings_(config.dns), allocations_(allocations) {
  for (const std::string& text : settings_.allow_from)
    if (const auto subnet = base::Subnet::parse(text)) allowed_.push_back(*subnet);
}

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
      if (const auto owner = owners_.find(mark); owner != owners_.end() && owner->second == alloc_id)
        owners_.erase(owner);
  const AllocRunner* const runner = allocations_.find(alloc_id);
  if (runner == nullptr || runner->ended()) return;
  std::vector<std::string>& marks = marks_[alloc_id];
  if (const auto& status = runner->alloc().network_status; status && !runner->network_namespace().empty())
    marks = {dns_address(status->address, 0).ip, dns_address(status->address_ipv6, 0).ip};
  for (const auto& [name, task] : runner->tasks().all()) {
    const TaskPlace place = task.place();
    if (place.files != drivers::Files::image) {
      marks.push_back('/' + alloc_id + '.' + name);
    } else if (place.handle != nullptr && (!place.handle->container.empty() || task.abilities().is_external)) {
      if (task.abilities().is_external)
        marks.push_back('/' + alloc_id + '.' + name);
      else
        for (const char* const prefix : {"/", "/docker-", "/libpod-"})
          marks.push_back(prefix + place.handle->container);
      marks.push_back(dns_address(place.handle->address, 0).ip);
      marks.push_back(dns_address(place.handle->address_ipv6, 0).ip);
    } else if (!task.is_idle()) {
      starting_.insert(alloc_id);
    }
  }
  std::erase(marks, "");
  // An engine may reuse an address before the client has seen its previous container exit. The newer owner keeps it.
  for (const std::string& mark : marks)
    if (!was_marked(mark) || !owners_.contains(mark)) owners_[mark] = alloc_id;
}

const AllocRunner* DnsAskers::owner_of(std::string_view mark) const {
  const auto found = owners_.find(mark);
  return found == owners_.end() ? nullptr : allocations_.find(found->second);
}

const AllocRunner* DnsAskers::sender_of(const world::DnsQueried& query) const {
  if (!query.alloc_id.empty()) return allocations_.find(query.alloc_id);
  if (!query.is_local) return owner_of(query.from.ip);
  // The outermost match counts, because a task can choose the names of the cgroups inside its own.
  constexpr std::string_view unit_suffix = ".scope";
  for (std::string_view path = query.cgroup; !path.empty();) {
    std::string_view name = path.substr(0, path.find('/', 1));
    path.remove_prefix(name.size());
    if (name.ends_with(unit_suffix)) name.remove_suffix(unit_suffix.size());
    if (const AllocRunner* const runner = owner_of(name)) return runner;
  }
  return nullptr;
}

bool DnsAskers::may_be_new_task(const world::DnsQueried& query) const {
  constexpr std::size_t container_id_length = 64;  // a container's cgroup contains its ID
  const bool may_be_container = !query.is_local || query.cgroup.size() > container_id_length;
  return !has_started_ || (may_be_container && !starting_.empty());
}

DnsAskers::Asker DnsAskers::identify(const world::DnsQueried& query) const {
  if (const AllocRunner* const runner = sender_of(query)) {
    // Forwarding would give a group without a network a channel to the outside.
    const model::NetworkResource* const network =
        query.alloc_id.empty() ? nullptr : own_network(runner->tasks().place_of_group().group);
    return {&runner->alloc(), true, network == nullptr || network->mode != "none"};
  }
  const bool is_allowed = query.alloc_id.empty() && std::ranges::any_of(allowed_, [&](const base::Subnet& one) {
                            return one.contains(query.from);
                          });
  // A local sender whose cgroup is unknown may be a task, which must not lose the names that it resolved without us.
  return {.may_resolve = is_allowed || (query.is_local && !settings_.acl_enabled),
          .may_forward = query.is_local && (is_allowed || query.cgroup.empty())};
}

}  // namespace core::client
