#include "core/client/alloc/holdings.hpp"

#include "core/model/host_ports.hpp"
#include "core/model/volume_use.hpp"

namespace core::client {
namespace {

// Two allocations can conflict over a resource only if they have one of these strings in common.
std::vector<std::string> exclusive_claims_of(const model::Allocation& alloc) {
  std::vector<std::string> out;
  for (const model::HostPort& port : model::host_ports_of(alloc.allocated_resources))
    out.push_back("port " + std::to_string(port.number));
  for (const auto& [name, task] : alloc.allocated_resources.tasks) {
    for (const std::uint16_t core : task.cpu.reserved_cores) out.push_back("core " + std::to_string(core));
    if (!task.devices.empty()) out.emplace_back("device");
  }
  if (!model::volume_uses(alloc, "host").empty()) out.emplace_back("volume");
  return out;
}

}  // namespace

void Holdings::update(const AllocRunner& runner) {
  const model::Allocation& alloc = runner.alloc();
  const bool holds = !runner.is_waiting() && !(runner.ended() && runner.durable());
  if (!holds && !by_alloc_.contains(alloc.id)) return;
  const auto [found, is_new] = by_alloc_.try_emplace(alloc.id);
  Held& held = found->second;
  used_ -= held.used;
  if (held.is_ending) --ending_;
  if (!holds) {
    set_claims(alloc.id, held, {});
    by_alloc_.erase(found);
    return;
  }
  if (std::exchange(held.modify_index, alloc.alloc_modify_index) != alloc.alloc_modify_index || is_new)
    set_claims(alloc.id, held, exclusive_claims_of(alloc));
  held.used = runner.ended() ? model::Capacity{} : model::used_by(alloc.allocated_resources);
  held.is_ending = !runner.ended() && (runner.is_told_to_stop() || alloc.client_terminal());
  used_ += held.used;
  if (held.is_ending) ++ending_;
}

void Holdings::set_claims(const std::string& id, Held& held, std::vector<std::string> claims) {
  for (const std::string& claim : held.claims) by_claim_.erase({claim, id});
  held.claims = std::move(claims);
  for (const std::string& claim : held.claims) by_claim_.emplace(claim, id);
}

std::set<std::string> Holdings::rivals_of(const model::Allocation& alloc) const {
  std::set<std::string> out;
  for (const std::string& claim : exclusive_claims_of(alloc))
    for (auto one = by_claim_.lower_bound({claim, ""}); one != by_claim_.end() && one->first == claim; ++one)
      out.insert(one->second);
  return out;
}

}  // namespace core::client
