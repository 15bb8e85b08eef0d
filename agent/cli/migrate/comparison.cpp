#include "agent/cli/migrate/comparison.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/migrate/old_cluster.hpp"
#include "core/state/holds.hpp"

namespace agent::cli::migrate {
namespace {

using SavedKeys = std::set<std::string>;

// A type of object that operators write. Its key is the `id` field of a list item, after the namespace if it has one.
struct ObjectType {
  std::string_view name;
  std::string_view path;
  std::string_view id;
  bool has_namespace;
  SavedKeys (*saved)(const core::state::State&);
};

template <class Table>
SavedKeys saved_keys_of(const core::state::State& saved) {
  SavedKeys keys;
  saved.rows<Table>("", [&](const auto& row) { return keys.insert(Table::key(*row)).second; });
  return keys;
}

constexpr ObjectType compared_types[] = {
    {"ACL token", "/v1/acl/tokens", "AccessorID", false, saved_keys_of<core::state::AclTokens>},
    {"ACL policy", "/v1/acl/policies", "Name", false, saved_keys_of<core::state::AclPolicies>},
    {"ACL role", "/v1/acl/roles", "ID", false, saved_keys_of<core::state::AclRoles>},
    {"ACL auth method", "/v1/acl/auth-methods", "Name", false, saved_keys_of<core::state::AuthMethods>},
    {"ACL binding rule", "/v1/acl/binding-rules", "ID", false, saved_keys_of<core::state::BindingRules>},
    {"namespace", "/v1/namespaces", "Name", false, saved_keys_of<core::state::Namespaces>},
    {"node pool", "/v1/node/pools", "Name", false, saved_keys_of<core::state::NodePools>},
    {"variable", "/v1/vars", "Path", true, saved_keys_of<core::state::Variables>},
};

bool is_after_save(const Json& item, std::string_view index, const core::state::State& saved) {
  return std::cmp_greater(number(item, index), saved.index());
}

std::string shown_key(std::string key) {
  std::ranges::replace(key, '\0', '/');
  return key;
}

std::string job_key_of(const Json& item, std::string_view id = "ID") {
  return core::state::job_key(text(item, "Namespace"), text(item, id));
}

std::expected<void, std::string> compare_objects(Api& old, const core::state::State& saved, const ObjectType& type,
                                                 std::vector<OldChange>& changes) {
  const auto listed = list_all(old, type.path);
  if (!listed && listed.error().text.contains("ACL support disabled")) return {};
  if (!listed) return std::unexpected(listed.error().text);
  SavedKeys missing = type.saved(saved);
  for (const Json& item : *listed) {
    const std::string key = type.has_namespace ? job_key_of(item, type.id) : text(item, type.id);
    const bool was_saved = missing.erase(key) > 0;
    if (is_after_save(item, "ModifyIndex", saved))
      changes.push_back({std::string(type.name), shown_key(key), was_saved ? "changed" : "added"});
  }
  for (const std::string& key : missing) changes.push_back({std::string(type.name), shown_key(key), "deleted"});
  return {};
}

void compare_work(const core::state::State& saved, OldCluster& old) {
  SavedKeys missing;
  saved.jobs("*", "", [&](const core::state::Ref<core::model::Job>& job) {
    // Batch work ends and is collected without an operator.
    if (job->status != core::model::JobStatus::dead && job->parent_id.empty())
      missing.insert(core::state::Jobs::key(*job));
    return true;
  });
  for (const Json& job : old.listing.jobs) {
    missing.erase(job_key_of(job));
    const bool never_runs = old.is_paused && is_periodic_launch(job) && text(job, "Status") == "pending";
    if (!is_after_save(job, "JobModifyIndex", saved) || never_runs) continue;
    const bool is_new = is_after_save(job, "CreateIndex", saved);
    old.changes.push_back({"job", shown_key(job_key_of(job)),
                           truth(job, "Stop") ? "stopped"
                           : is_new           ? "added"
                                              : "changed"});
  }
  for (const std::string& key : missing) old.changes.push_back({"job", shown_key(key), "deleted"});
  for (const Json& node : old.listing.nodes)
    if (saved.node(text(node, "ID")) == nullptr) old.changes.push_back({"node", text(node, "Name"), "added"});
  for (const Json& alloc : old.listing.allocs)
    if (is_live_alloc(alloc) && is_after_save(alloc, "CreateIndex", saved))
      old.changes.push_back({"allocation", text(alloc, "Name"), "placed on " + text(alloc, "NodeName")});
}

// What the old cluster has done with a job since the save.
struct OldJob {
  const Json* stub = nullptr;
  std::vector<const Json*> new_allocs;
  std::optional<core::WallTime> last_launch;
};

std::map<std::string, OldJob> old_jobs_of(const core::state::State& saved, const Listing& old) {
  std::map<std::string, OldJob> jobs;
  for (const Json& job : old.jobs) {
    jobs[job_key_of(job)].stub = &job;
    if (!is_periodic_launch(job) || text(job, "Status") == "pending") continue;
    const std::string id = text(job, "ID");
    std::uint32_t seconds = 0;
    std::from_chars(id.data() + id.rfind('-') + 1, id.data() + id.size(), seconds);
    std::optional<core::WallTime>& last = jobs[job_key_of(job, "ParentID")].last_launch;
    last = std::max(last, std::optional(core::WallTime{std::int64_t{seconds} * 1'000'000'000}));
  }
  for (const Json& alloc : old.allocs)
    if (is_after_save(alloc, "CreateIndex", saved)) jobs[job_key_of(alloc, "JobID")].new_allocs.push_back(&alloc);
  return jobs;
}

// Returns the action and its reason. `moved` has the IDs of the nodes that no longer belong to the old cluster.
std::pair<std::string, std::string> verdict_on_held(const OldJob& job, bool is_paused,
                                                    const std::set<std::string>& moved) {
  if (job.stub == nullptr) return {"stop", "the old cluster no longer has it"};
  if (truth(*job.stub, "Stop")) return {"stop", "it was stopped in the old cluster"};
  if (text(*job.stub, "Status") == "dead") return {"stop", "it has ended in the old cluster"};
  if (!is_paused) return {"wait", "the old cluster is not paused"};
  for (const Json* const alloc : job.new_allocs) {
    if (is_live_alloc(*alloc) && !moved.contains(text(*alloc, "NodeID")))
      return {"wait", fmt::format("the old cluster runs it on {}", text(*alloc, "NodeName"))};
    if (text(*alloc, "ClientStatus") == "complete" && text(*job.stub, "Type").ends_with("batch"))
      return {"wait", "a part of it has completed in the old cluster: stop or release it yourself"};
  }
  return {"release", "the old cluster will not run it"};
}

bool is_waited_for(const Json& node) { return text(node, "StatusDescription") == core::state::node_not_moved; }

}  // namespace

std::expected<Listing, std::string> read_listing(Api& api) {
  Listing listing;
  for (const auto& [path, into] : {std::pair{"/v1/nodes", &listing.nodes}, std::pair{"/v1/jobs", &listing.jobs},
                                   std::pair{"/v1/allocations", &listing.allocs}}) {
    auto listed = list_all(api, path);
    if (!listed) return std::unexpected(listed.error().text);
    *into = std::move(*listed);
  }
  return listing;
}

std::expected<OldCluster, std::string> read_old_cluster(Api& old, const core::state::State& saved) {
  OldCluster out;
  // Only a management token may list tokens, so no other token gets past the first type.
  for (const ObjectType& type : compared_types)
    if (const auto done = compare_objects(old, saved, type, out.changes); !done) return std::unexpected(done.error());
  const auto paused = is_paused(old);
  if (!paused) return std::unexpected(paused.error());
  auto listing = read_listing(old);
  if (!listing) return std::unexpected(listing.error());
  out.is_paused = *paused;
  out.listing = std::move(*listing);
  compare_work(saved, out);
  return out;
}

std::vector<MachineStatus> machines_of(const core::state::State& saved, const Listing& here, const OldCluster* old) {
  std::map<std::string, MachineStatus> by_id;
  saved.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    by_id[node->id] = {node->id, node->name, "abandoned", ""};
    return true;
  });
  for (const Json& node : here.nodes)
    if (const auto found = by_id.find(text(node, "ID")); found != by_id.end())
      found->second.here = text(node, "Status") == "down" ? "down" : is_waited_for(node) ? "waiting" : "moved";
  for (const Json& alloc : here.allocs)
    if (const auto found = by_id.find(text(alloc, "NodeID")); found != by_id.end() && is_live_alloc(alloc))
      ++found->second.allocs;
  for (const Json& node : old != nullptr ? std::span<const Json>(old->listing.nodes) : std::span<const Json>())
    if (const auto found = by_id.find(text(node, "ID")); found != by_id.end())
      found->second.there = text(node, "Status");
  std::vector<MachineStatus> machines;
  machines.reserve(by_id.size());
  for (auto& [id, machine] : by_id) machines.push_back(std::move(machine));
  std::ranges::stable_sort(machines, {}, &MachineStatus::name);
  return machines;
}

std::vector<HeldJob> held_jobs_of(const core::state::State& saved, const Listing& here, const OldCluster* old) {
  std::set<std::string> moved;
  for (const Json& node : here.nodes)
    if (!is_waited_for(node)) moved.insert(text(node, "ID"));
  auto old_jobs = old != nullptr ? old_jobs_of(saved, old->listing) : std::map<std::string, OldJob>();
  std::vector<HeldJob> held;
  for (const Json& job : here.jobs) {
    if (!truth(at(job, {"JobSummary", "Held"}))) continue;
    HeldJob one{text(job, "Namespace"), text(job, "ID"), "wait", "the old cluster cannot be read"};
    if (saved.job(one.name_space, one.id) == nullptr) {
      one.why = "it was not imported";
    } else if (old != nullptr) {
      const OldJob& there = old_jobs[job_key_of(job)];
      std::tie(one.action, one.why) = verdict_on_held(there, old->is_paused, moved);
      one.last_launch = there.last_launch;
    }
    held.push_back(std::move(one));
  }
  return held;
}

}  // namespace agent::cli::migrate
