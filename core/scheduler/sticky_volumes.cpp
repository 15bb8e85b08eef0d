#include "core/scheduler/sticky_volumes.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/scheduler/batch_work.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/progress.hpp"
#include "core/scheduler/reschedule.hpp"

namespace core::scheduler {
namespace {

bool is_sticky_request(const model::VolumeRequest& request) { return request.sticky && request.type == "host"; }

bool is_shared_request(const model::VolumeRequest& request) {
  return request.read_only || request.access_mode == "single-node-multi-writer";
}

bool sticks_to(const model::Allocation& alloc, std::string_view name) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  return group != nullptr && std::ranges::any_of(group->volumes, [&](const auto& entry) {
           return is_sticky_request(entry.second) && entry.second.source == name;
         });
}

// Of an instance's allocations, the one with the highest rank has its data.
auto data_rank(const model::Allocation& alloc) {
  return std::tuple(!has_canary_mark(alloc), !alloc.server_terminal(), alloc.create_index);
}

std::string node_trouble(const model::Node* node) {
  if (node == nullptr) return ", which no longer exists";
  if (node->status != model::NodeStatus::ready) return fmt::format(", which is {}", describe::text_of(node->status));
  if (node->drain_strategy) return ", which is draining";
  return node->ready() ? "" : ", which is ineligible";
}

}  // namespace

bool has_sticky_volumes(const model::TaskGroup& group) {
  return std::ranges::any_of(group.volumes, [](const auto& entry) { return is_sticky_request(entry.second); });
}

bool has_per_alloc_volumes(const model::TaskGroup& group) {
  return std::ranges::any_of(group.volumes, [](const auto& entry) { return entry.second.per_alloc; });
}

bool has_sticky_disk(const model::TaskGroup& group) {
  return group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate);
}

void warn_of_missing_sticky_volumes(const state::State& state, const model::Job& job, std::vector<std::string>& out) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const auto& entry : group.volumes) {
      const model::VolumeRequest& request = entry.second;
      if (!job.is_service() || !is_sticky_request(request) || is_shared_request(request)) continue;
      std::int32_t found = 0;
      state.rows<state::HostVolumes>(state::pair_key(job.namespace_, ""), [&](const auto& volume) {
        return volume->name != request.source || ++found < group.count;
      });
      if (found > 0 && found < group.count)
        out.push_back(
            fmt::format("Group \"{}\" needs {} sticky volumes \"{}\", one for each instance, but has {}. The other "
                        "instances wait until more are created",
                        group.name, *group.count, request.source, found));
    }
}

bool claims_by_instance(const model::Job* job, const std::vector<model::Allocation>& placements) {
  return std::ranges::any_of(placements, [&](const model::Allocation& alloc) {
    const model::Job* const own = alloc.job != nullptr ? alloc.job.get() : job;
    return alloc.create_index == 0 && own != nullptr && std::ranges::any_of(own->task_groups, has_sticky_volumes) &&
           !own->is_per_node();
  });
}

bool identifies_claim(const state::State& state, const model::Allocation& alloc) {
  if (alloc.job == nullptr || alloc.job->is_per_node()) return false;
  return std::ranges::any_of(model::volume_uses(alloc, "host"), [&](const auto& use) {
    const auto volume = state.host_volume_on(alloc.node_id, use.first);
    if (volume == nullptr) return false;
    const model::HostVolumeClaim unnamed{"", alloc.namespace_, alloc.job_id, alloc.task_group, "", volume->id, ""};
    const auto claim = state.row<state::HostVolumeClaims>(state::HostVolumeClaims::key(unnamed));
    return claim != nullptr && claim->alloc_id == alloc.id;
  });
}

StickyVolumes::StickyVolumes(const state::State& snapshot, std::string_view namespace_, std::string_view job_id)
    : snapshot_(&snapshot), job_namespace_(namespace_), job_id_(job_id) {
  const auto job = snapshot.job(namespace_, job_id);
  is_per_node_ = job != nullptr && job->is_per_node();
}

StickyVolumes::Ownership& StickyVolumes::ownership_of(const std::string& group, const std::string& name) {
  const auto [place, is_new] = ownerships_.try_emplace({group, name});
  if (!is_new || is_per_node_) return place->second;
  Claims claims;
  const std::string prefix = state::pair_key(state::job_key(job_namespace_, job_id_), state::pair_key(group, ""));
  snapshot_->rows<state::HostVolumeClaims>(prefix, [&](const auto& claim) {
    if (claim->volume_name == name) claims.push_back(claim);
    return true;
  });
  // Later claims override earlier ones, and those that name an instance override all others.
  std::ranges::stable_sort(
      claims, {}, [](const auto& claim) { return std::pair(!claim->alloc_name.empty(), claim->modify_index); });
  read_claims(claims, place->second);
  read_allocations(group, name, claims, place->second);
  Ownership& found = place->second;
  std::erase_if(found.earlier, [&](const auto& entry) { return found.claimed.contains(entry.first); });
  return place->second;
}

void StickyVolumes::read_claims(const Claims& claims, Ownership& out) const {
  out.is_ambiguous = claims.size() > 1;
  for (const auto& claim : claims) {
    const Volume volume = snapshot_->row<state::HostVolumes>(state::pair_key(job_namespace_, claim->volume_id));
    const auto alloc = claim->alloc_name.empty() ? snapshot_->alloc(claim->alloc_id) : nullptr;
    const std::string& instance = alloc != nullptr ? alloc->name : claim->alloc_name;
    if (claim->released || volume == nullptr) {
      out.claimed.erase(instance);
      out.earlier[instance] = volume;
    } else if (instance.empty()) {
      out.unassigned[volume->id] = volume;
    } else {
      out.claimed[instance] = volume;
      out.owners[volume->id].insert(instance);
    }
  }
}

// Returns null if the volume was deleted, even if the node has a newer one with this name.
StickyVolumes::Volume StickyVolumes::volume_used_by(const model::Allocation& alloc, const std::string& name) const {
  const Volume volume = snapshot_->host_volume_on(alloc.node_id, name);
  return volume != nullptr && volume->create_index <= alloc.create_index ? volume : nullptr;
}

// A claim without an instance refers only to the last allocation that was placed on its volume. That may be a canary,
// or one of several instances that share the volume. So an instance without a named claim follows its own allocations.
void StickyVolumes::read_allocations(const std::string& group, const std::string& name, const Claims& claims,
                                     Ownership& out) const {
  std::map<std::string_view, const model::Allocation*> latest;
  snapshot_->allocs_of_job(job_namespace_, job_id_, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->task_group != group || !model::volume_uses(*alloc, "host").contains(name)) return true;
    const model::Allocation*& best = latest[alloc->name];
    if (best == nullptr || data_rank(*best) < data_rank(*alloc)) best = alloc.get();
    if (!alloc->terminal() && sticks_to(*alloc, name))
      if (const Volume volume = volume_used_by(*alloc, name)) out.owners[volume->id].insert(alloc->name);
    return true;
  });
  // Batch work that will not run again lets the next instance have its volume.
  std::set<std::string_view> finished;
  const auto job = snapshot_->job(job_namespace_, job_id_);
  for (const auto& [instance, alloc] : latest)
    if (job != nullptr && job->is_batch() && alloc->client_terminal() && !is_older(*alloc, *job) &&
        (is_work_done(*alloc, *job) || (counts_as_failed(*alloc) && !reschedule_time(*alloc))))
      finished.insert(instance);
  std::map<std::string_view, std::uint64_t> claimed_since;  // by volume ID
  for (const auto& claim : claims) {
    latest.erase(claim->alloc_name);
    if (!claim->released) claimed_since.emplace(claim->volume_id, claim->create_index);
  }
  for (const auto& [instance, alloc] : latest) {
    const Volume volume = volume_used_by(*alloc, name);
    const auto since =
        volume != nullptr && sticks_to(*alloc, name) ? claimed_since.find(volume->id) : claimed_since.end();
    const bool is_covered =
        since != claimed_since.end() && (!alloc->terminal() || since->second <= alloc->create_index);
    if (is_covered) {
      out.claimed[alloc->name] = volume;
      out.owners[volume->id].insert(alloc->name);
      out.unassigned.erase(volume->id);
    } else if (!out.claimed.contains(alloc->name)) {
      out.earlier[alloc->name] = volume;
    }
  }
  std::erase_if(out.owners, [&](const auto& volume) { return std::ranges::includes(finished, volume.second); });
}

// Finds the data that the group's instances left without a claim, for example when the job was purged.
void StickyVolumes::search_volumes(const std::string& group, const std::string& name, Ownership& out) const {
  if (std::exchange(out.has_searched_volumes, true) || is_per_node_) return;
  const std::string of_group = fmt::format("{}.{}[", job_id_, group);
  std::map<std::string, Volume> found;
  snapshot_->rows<state::HostVolumes>(state::pair_key(job_namespace_, ""), [&](const Volume& volume) {
    if (volume->name != name || !volume->last_claimed_by.starts_with(of_group)) return true;
    Volume& newest = found[volume->last_claimed_by];
    if (newest == nullptr || newest->modify_index < volume->modify_index) newest = volume;
    if (!out.owners.contains(volume->id)) out.abandoned.emplace(volume->id, volume->last_claimed_by);
    return true;
  });
  std::erase_if(found, [&](const auto& entry) { return out.claimed.contains(entry.first); });
  out.earlier.merge(found);
  for (const auto& [instance, volume] : out.earlier)
    if (volume != nullptr && !out.owners.contains(volume->id)) out.abandoned.emplace(volume->id, instance);
}

void StickyVolumes::begin(const model::TaskGroup& group, std::string_view alloc_name) {
  wanted_.clear();
  for (const auto& [alias, request] : group.volumes) {
    if (!is_sticky_request(request)) continue;
    instance_ = alloc_name;
    const bool is_shared = is_shared_request(request);
    if (const auto same = std::ranges::find(wanted_, request.source, &Wanted::name); same != wanted_.end()) {
      same->is_shared = same->is_shared && is_shared;
      continue;
    }
    Ownership& ownership = ownership_of(group.name, request.source);
    wanted_.push_back({request.source, is_shared, &ownership});
    if (const auto own = ownership.claimed.find(instance_); own != ownership.claimed.end())
      wanted_.back().claimed = own->second;
    else
      search_volumes(group.name, request.source, ownership);
  }
}

bool StickyVolumes::is_bound() const {
  return std::ranges::any_of(wanted_, [](const Wanted& wanted) { return wanted.claimed != nullptr; });
}

std::string_view StickyVolumes::home() const {
  std::string_view node_id;
  for (const Wanted& wanted : wanted_) {
    if (wanted.claimed != nullptr) return wanted.claimed->node_id;
    const auto earlier = wanted.ownership->earlier.find(instance_);
    if (earlier != wanted.ownership->earlier.end() && earlier->second != nullptr) node_id = earlier->second->node_id;
  }
  return node_id;
}

bool StickyVolumes::has_abandoned_data() const {
  return std::ranges::any_of(wanted_, [](const Wanted& wanted) {
    return wanted.claimed == nullptr && !wanted.is_shared && !wanted.ownership->abandoned.empty();
  });
}

// An instance of which nothing is known may be the owner of a claim whose allocation is gone.
bool StickyVolumes::must_take_unassigned(const Wanted& wanted) const {
  return !wanted.ownership->unassigned.empty() && !wanted.ownership->earlier.contains(instance_) && !is_bound();
}

bool StickyVolumes::allows(const model::DynamicHostVolume& volume) const {
  const auto wanted = std::ranges::find(wanted_, volume.name, &Wanted::name);
  if (wanted == wanted_.end()) return true;
  if (wanted->claimed != nullptr) return wanted->claimed->id == volume.id;
  const Ownership& ownership = *wanted->ownership;
  if (must_take_unassigned(*wanted)) return ownership.unassigned.contains(volume.id);
  if (wanted->is_shared) return true;
  const auto owners = ownership.owners.find(volume.id);
  if (owners != ownership.owners.end()) return owners->second.contains(instance_);
  const auto abandoned = ownership.abandoned.find(volume.id);
  return !avoids_ || abandoned == ownership.abandoned.end() || abandoned->second == instance_;
}

std::string StickyVolumes::place_of(const model::DynamicHostVolume& volume) const {
  const auto node = snapshot_->node(volume.node_id);
  return fmt::format("volume \"{}\" ({}) on node {}{}", volume.name, volume.id,
                     node != nullptr ? node->name : volume.node_id, node_trouble(node.get()));
}

std::vector<std::string> StickyVolumes::waits() const {
  std::vector<std::string> out;
  for (const Wanted& wanted : wanted_) {
    if (wanted.claimed != nullptr)
      out.push_back(fmt::format("{} waits for its sticky {}", instance_, place_of(*wanted.claimed)));
    else if (must_take_unassigned(wanted))
      out.push_back(fmt::format("{} waits for its group's sticky {}", instance_,
                                place_of(*wanted.ownership->unassigned.begin()->second)));
    else if (!wanted.is_shared && !wanted.ownership->owners.empty())
      out.push_back(fmt::format("{} needs a volume \"{}\" that no other instance has claimed", instance_, wanted.name));
  }
  return out;
}

std::vector<std::string> StickyVolumes::warnings(const model::Node& node, const model::Allocation* previous) const {
  std::vector<std::string> out;
  for (const Wanted& wanted : wanted_) {
    const Volume volume = snapshot_->host_volume_on(node.id, wanted.name);
    // An instance has both a claim and an earlier volume if this plan made the claim, as for its canary.
    if (volume == nullptr || (wanted.claimed != nullptr && !wanted.ownership->earlier.contains(instance_))) continue;
    const auto warn = [&](std::string_view text) {
      out.push_back(fmt::format("Sticky volume \"{}\" {}", wanted.name, text));
    };
    const Ownership& ownership = *wanted.ownership;
    const auto earlier = ownership.earlier.find(instance_);
    const bool is_deleted = earlier != ownership.earlier.end()
                                ? earlier->second == nullptr
                                : previous != nullptr && sticks_to(*previous, wanted.name) &&
                                      volume_used_by(*previous, wanted.name) == nullptr;
    if (is_deleted)
      warn("does not have this instance's data: its earlier volume was deleted");
    else if (earlier != ownership.earlier.end() && earlier->second->id != volume->id)
      warn("does not have this instance's data, which is in " + place_of(*earlier->second));
    if (wanted.is_shared) continue;
    const auto abandoned = ownership.abandoned.find(volume->id);
    const std::string& user = abandoned != ownership.abandoned.end() ? abandoned->second : volume->last_claimed_by;
    if (!user.empty() && user != instance_)
      warn("has the data of " + user);
    else if (ownership.is_ambiguous && ownership.unassigned.contains(volume->id))
      warn("may have the data of another instance: its claim does not name one");
  }
  return out;
}

void StickyVolumes::place(const std::string& node_id, const model::TaskGroup& group, std::string_view alloc_name) {
  if (is_per_node_) return;
  for (const auto& [alias, request] : group.volumes) {
    const Volume volume = is_sticky_request(request) ? snapshot_->host_volume_on(node_id, request.source) : nullptr;
    if (volume == nullptr) continue;
    Ownership& ownership = ownership_of(group.name, request.source);
    ownership.claimed.emplace(alloc_name, volume);
    ownership.owners[volume->id].emplace(alloc_name);
    ownership.unassigned.erase(volume->id);
    ownership.abandoned.erase(volume->id);
  }
}

}  // namespace core::scheduler
