#include "core/migration/record_kinds.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/base/check.hpp"
#include "core/base/utf8.hpp"
#include "core/migration/go_struct.hpp"
#include "core/migration/msgpack_tree.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;

// Returns the items of the array at `key`, if any. Avoids operator[], which may move the members of `row` even if the
// key exists.
std::span<json::value> items_at(json::object& row, std::string_view key) {
  json::value* const member = row.if_contains(key);
  json::array* const items = member != nullptr ? member->if_array() : nullptr;
  return items != nullptr ? std::span(items->data(), items->size()) : std::span<json::value>();
}

// Nomad links to roles and policies with structs, while we store only the ID or name.
void links_to_strings(json::object& row, std::string_view list, std::string_view key) {
  for (json::value& link : items_at(row, list)) link = json::value(json::string(string_of(link, key)));
}
void strings_to_links(json::object& row, std::string_view list, std::string_view key) {
  for (json::value& link : items_at(row, list)) {
    json::object made;
    made[key] = link;
    link = std::move(made);
  }
}

void role_to_ours(json::object& row) { links_to_strings(row, "Policies", "Name"); }
void role_to_nomad(json::object& row) { strings_to_links(row, "Policies", "Name"); }
void token_to_ours(json::object& row) { links_to_strings(row, "Roles", "ID"); }
void token_to_nomad(json::object& row) {
  strings_to_links(row, "Roles", "ID");
  if (row["ExpirationTime"] == write_go(WallTime{})) row["ExpirationTime"] = nullptr;
}

void eval_to_ours(json::object& row) {
  if (row["TriggeredBy"] == "alloc-reschedule") row["TriggeredBy"] = "alloc-stop";
}

// Sets "Field" in each AllocStates entry. The changed field is always the client status, which Nomad identifies by
// number and we identify by name.
void set_changed_field(json::object& alloc, const json::value& field) {
  for (json::value& change : items_at(alloc, "AllocStates"))
    if (change.is_object()) change.get_object()["Field"] = field;
}
void alloc_to_ours(json::object& row) { set_changed_field(row, "ClientStatus"); }
void alloc_to_nomad(json::object& row) {
  set_changed_field(row, 0);
  if (row["Metrics"].is_null()) row["Metrics"].emplace_object();
}

// Merges Nomad's per-group lists of scaling events into our single list per job.
void events_to_ours(json::object& row) {
  std::vector<json::value> all;
  if (json::object* const groups = row["ScalingEvents"].if_object())
    for (auto& group : *groups)
      for (json::value& event : items_at(*groups, group.key())) {
        if (!member_of(event, "CreateIndex").is_int64()) continue;
        event.get_object()["TaskGroup"] = group.key();
        all.push_back(std::move(event));
      }
  std::ranges::stable_sort(all, std::greater{},
                           [](const json::value& event) { return member_of(event, "CreateIndex").get_int64(); });
  row.erase("ScalingEvents");
  row["Events"] = json::array(all.begin(), all.end());
}
void events_to_nomad(json::object& row) {
  json::object groups;
  for (json::value& event : items_at(row, "Events")) {
    if (string_of(event, "EvalID").empty()) event.get_object()["EvalID"] = nullptr;
    json::value& of_group = groups[string_of(event, "TaskGroup")];
    (of_group.is_null() ? of_group.emplace_array() : of_group.get_array()).push_back(event);
  }
  row.erase("Events");
  row["ScalingEvents"] = std::move(groups);
}

void variable_to_nomad(json::object& row) {
  if (string_of(row["Lock"], "ID").empty()) row["Lock"] = nullptr;
}

// Nomad signs a client assertion with its own copy of the client secret.
void auth_method_to_nomad(json::object& row) {
  json::value& config = row.at("Config");
  if (json::object* const assertion = config.at("OIDCClientAssertion").if_object())
    (*assertion)["ClientSecret"] = string_of(config, "OIDCClientSecret");
}

// An import recreates CSI claims from the allocations. The other fields removed below are derived from plugins and
// claims.
constexpr std::array claim_maps{"ReadAllocs", "WriteAllocs", "ReadClaims", "WriteClaims", "PastClaims"};
void csi_volume_to_ours(json::object& row) {
  for (const char* const key : claim_maps) row.erase(key);
  for (const char* const key :
       {"AccessMode", "AttachmentMode", "Schedulable", "Provider", "ProviderVersion", "ControllerRequired",
        "ControllersHealthy", "ControllersExpected", "NodesHealthy", "NodesExpected", "ResourceExhausted"})
    row.erase(key);
}
void csi_volume_to_nomad(json::object& row) {
  row.erase("Claims");
  for (const char* const key : claim_maps) row[key].emplace_object();
}

void pool_to_ours(json::object& row) {
  if (row["NodeIdentityTTL"] == json::value(0)) row.erase("NodeIdentityTTL");
}

constexpr RecordKind all_record_kinds[] = {
    {0, "Node", "nodes", "NodeRecord", true},
    {1, "Job", "jobs", "JobRecord"},
    {index_record, "Index"},
    {3, "Eval", "evals", "EvalRecord", true, eval_to_ours},
    {alloc_record, "Alloc", "allocs", "AllocRecord", true, alloc_to_ours, alloc_to_nomad},
    {5, "TimeTable"},
    {6, "PeriodicLaunch", "periodic_launch", "PeriodicLaunchRecord"},
    {7, "JobSummary", "job_summary", "JobSummaryRecord", true},
    {.type = 8,
     .name = "VaultAccessor",
     .loss = "Vault tokens that Nomad's servers derived will not be revoked after the import"},
    {9, "JobVersion", "job_version", "JobVersionRecord", true},
    {10, "Deployment", "deployment", "DeploymentRecord", true},
    {11, "ACLPolicy", "acl_policy", "AclPolicyRecord"},
    {12, "ACLToken", "acl_token", "AclTokenRecord", false, token_to_ours, token_to_nomad},
    {13, "SchedulerConfig", "scheduler_config", "SchedulerConfigRecord"},
    {cluster_record, "ClusterMetadata"},
    {.type = 15,
     .name = "ServiceIdentityTokenAccessor",
     .loss = "Consul tokens that Nomad's servers derived will not be revoked after the import"},
    {scaling_policy_record, "ScalingPolicy", "scaling_policy"},
    {17, "CSIPlugin", "csi_plugins"},
    {18, "CSIVolume", "csi_volumes", "CsiVolumeRecord", false, csi_volume_to_ours, csi_volume_to_nomad},
    {19, "ScalingEvents", "scaling_event", "ScalingEventsRecord", true, events_to_ours, events_to_nomad},
    {service_record, "ServiceRegistration", "service_registrations"},
    {22, "Variables", "variables", "VariableRecord", false, nullptr, variable_to_nomad},
    {23, "VariablesQuota"},
    {root_key_meta_record, "RootKeyMeta"},
    {25, "ACLRole", "acl_roles", "AclRoleRecord", false, role_to_ours, role_to_nomad},
    {26, "ACLAuthMethod", "acl_auth_methods", "AuthMethodRecord", false, nullptr, auth_method_to_nomad},
    {27, "ACLBindingRule", "acl_binding_rules", "BindingRuleRecord"},
    {28, "NodePool", "node_pools", "NodePoolRecord", false, pool_to_ours},
    {29, "JobSubmission", "job_submission", "JobSourceRecord"},
    {root_key_record, "WrappedRootKeys", "root_keys", "RootKeyRecord", true},
    {31, "HostVolume", "host_volumes", "HostVolumeRecord"},
    {last_open_record, "Namespace", "namespaces", "NamespaceRecord"},
};

const describe::Type& any_record() { return describe::type_of<state::SnapshotEntry>().fields.front().type(); }

}  // namespace

std::span<const RecordKind> record_kinds() { return all_record_kinds; }

const RecordKind* kind_of_type(std::uint64_t type) {
  const auto* const found = std::ranges::find(all_record_kinds, type, &RecordKind::type);
  return found != std::end(all_record_kinds) ? found : nullptr;
}

const RecordKind* kind_of_record(const state::Record& record) {
  const std::string_view name = any_record().alternatives[record.index()]().name;
  const auto* const found = std::ranges::find(all_record_kinds, name, &RecordKind::record);
  return found != std::end(all_record_kinds) ? found : nullptr;
}

std::string title_of(const RecordKind& kind, const json::value& tree) {
  const std::string_view in = string_of(tree, "Namespace");
  for (const char* const key : {"AccessorID", "Path", "ID", "JobID", "KeyID", "Name"})
    if (const std::string_view name = string_of(tree, key); !name.empty())
      return base::valid_utf8(
          fmt::format("{} {}{}{}", kind.name, in.substr(0, 128), in.empty() ? "" : "/", name.substr(0, 256)));
  return std::string(kind.name);
}

RowAt row_in(const state::Record& record) {
  const describe::Field& holder = any_record().alternatives[record.index()]().fields.front();
  return {holder.type().element(), holder.type().get(holder.in(any_record().alternative(&record)))};
}

std::pair<const describe::Type&, void*> make_record(const RecordKind& kind, state::SnapshotEntry& entry) {
  const std::vector<describe::TypeRef>& all = any_record().alternatives;
  const auto found = std::ranges::find_if(all, [&](describe::TypeRef one) { return one().name == kind.record; });
  check(found != all.end(), "the table names records that exist");
  const describe::Field& holder = (*found)().fields.front();
  return {holder.type(), holder.in(any_record().emplace_alternative(&entry.record, found - all.begin()))};
}

}  // namespace core::migration
