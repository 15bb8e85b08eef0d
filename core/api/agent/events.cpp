#include "core/api/agent/events.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/acl/acl_shapes.hpp"
#include "core/api/routes.hpp"
#include "core/api/shape_builder.hpp"
#include "core/api/shapes.hpp"
#include "core/api/variables/variable_shape.hpp"
#include "core/api/volumes/shapes.hpp"
#include "core/describe/json.hpp"
#include "core/describe/json_text.hpp"
#include "core/model/run_result.hpp"
#include "core/model/serving.hpp"
#include "core/webhook/announcement.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::string_view everything_there_is = "*";

struct Told {
  std::string_view topic;
  std::string key;
  std::string namespace_;
  std::vector<std::string> related;  // additional keys that a subscription can match
};

Told about(const model::Node& node) { return {"Node", node.id, "", {}}; }
Told about(const model::Job& job) { return {"Job", job.id, job.namespace_, {}}; }
Told about(const model::Evaluation& eval) {
  return {"Evaluation", eval.id, eval.namespace_, {eval.job_id, eval.deployment_id}};
}
Told about(const model::Allocation& alloc) {
  return {"Allocation", alloc.id, alloc.namespace_, {alloc.job_id, alloc.deployment_id}};
}
Told about(const model::Deployment& deployment) {
  return {"Deployment", deployment.id, deployment.namespace_, {deployment.job_id}};
}

Told about(const model::AclPolicy& policy) { return {"ACLPolicy", policy.name, "", {}}; }
Told about(const model::AclToken& token) { return {"ACLToken", token.accessor_id, "", {}}; }
Told about(const model::AclRole& role) { return {"ACLRole", role.id, "", {role.name}}; }
Told about(const model::AuthMethod& method) { return {"ACLAuthMethod", method.name, "", {}}; }
Told about(const model::BindingRule& rule) { return {"ACLBindingRule", rule.id, "", {rule.auth_method}}; }
Told about(const model::NodePool& pool) { return {"NodePool", pool.name, "", {}}; }
Told about(const model::Variable& variable) { return {"Variable", variable.path, variable.namespace_, {}}; }
Told about(const model::DynamicHostVolume& volume) {
  return {"HostVolume", volume.id, volume.namespace_, {volume.id, volume.name, volume.plugin_id}};
}
Told about(const server::VolumeOfPlugin& row) {
  const model::CsiVolume& volume = *row.volume;
  return {"CSIVolume", volume.id, volume.namespace_, {volume.id, volume.name, volume.plugin_id}};
}
Told about(const state::CsiPlugin& plugin) { return {"CSIPlugin", plugin.id, "", {plugin.id}}; }
Told about(const server::OfferedService& service) {
  return {"Service", service.instance.id, service.alloc->namespace_, {service.alloc->job_id, service.instance.name}};
}
Told about(const state::ServingChange& change) {
  return {"Serving", change.alloc->id, change.alloc->namespace_, {change.alloc->job_id}};
}
Told about(const model::AnnouncedProblem& problem) {
  return {"Problem", problem.id, problem.namespace_, {problem.job_id.empty() ? problem.machine : problem.job_id}};
}

json::value shown(const model::AnnouncedProblem& problem) { return webhook::announcement_json(problem); }
json::value shown(const state::ServingChange& change) {
  const model::Allocation& alloc = *change.alloc;
  return json::object{{"AllocID", alloc.id},
                      {"JobID", alloc.job_id},
                      {"TaskGroup", alloc.task_group},
                      {"NodeID", alloc.node_id},
                      {"Status", describe::to_json(change.to)},
                      {"PreviousStatus", describe::to_json(change.from)},
                      {"UnhealthyChecks", describe::to_json(alloc.unhealthy_checks)}};
}
json::value shown(const server::OfferedService& service) {
  return service_json(*service.alloc, service.instance, service.datacenter);
}
json::value shown(const model::Node& node) { return node_json(node); }
json::value shown(const model::Job& job) { return job_json(job); }
json::value shown(const model::Evaluation& eval) { return eval_json(eval); }
json::value shown(const model::AclPolicy& policy) { return policy_json(policy, Shown::whole); }
json::value shown(const model::AclRole& role) { return role_json(role); }
json::value shown(const model::AuthMethod& method) { return auth_method_json(method, Shown::whole); }
json::value shown(const model::BindingRule& rule) { return binding_rule_json(rule, Shown::whole); }
json::value shown(const model::AclToken& token) {
  json::value out = describe::to_json(token);
  out.as_object()["SecretID"] = "";
  return out;
}
json::value shown(const model::NodePool& pool) { return describe::to_json(pool); }
json::value shown(const model::Deployment& deployment) { return describe::to_json(deployment); }

template <class Row>
json::object event_payload(const Row& row, std::string_view topic, bool deleted) {
  json::object out{{topic == "ACLAuthMethod" ? "AuthMethod" : topic, shown(row)}};
  if (deleted && topic == "Job") out["Deleted"] = true;
  return out;
}
// Omits the variable's items, which are secret, and its lock, whose ID allows writing the variable.
json::object event_payload(const model::Variable& variable, std::string_view, bool deleted) {
  json::object metadata = variable_stub(variable);
  metadata.erase("Lock");
  return {{"Metadata", std::move(metadata)}, {"Deleted", deleted}};
}

json::object event_payload(const model::DynamicHostVolume& volume, std::string_view, bool) {
  return {{"Volume", volumes::volume_json(volume)}};
}
json::object event_payload(const server::VolumeOfPlugin& row, std::string_view, bool) {
  return {{"Volume", volumes::volume_json(*row.volume, row.plugin)}};
}
json::object event_payload(const state::CsiPlugin& plugin, std::string_view, bool) {
  return {{"Plugin", volumes::plugin_json(plugin)}};
}

template <class Row>
std::string payload_text(const Row& row, std::string_view topic, bool deleted) {
  return json_text(event_payload(row, topic, deleted), false);
}

// Omits the allocation's job, which is large.
describe::JsonShape make_event_alloc_shape() {
  describe::JsonShape out = alloc_shape();
  out.member("Job") = null_member("Job");
  return out;
}

// Most events are of allocations, so these are written without a JSON tree.
std::string payload_text(const model::Allocation& alloc, std::string_view /*topic*/, bool /*deleted*/) {
  describe::JsonWriter writer(false);
  writer.write({&made_once<make_event_alloc_shape>(), &alloc});
  return fmt::format(R"({{"Allocation":{}{}}})", writer.finish(),
                     model::has_timed_out(alloc)
                         ? fmt::format(R"(,"Timeout":true,"TimeoutReason":"{}")", model::timeout_description)
                         : "");
}

/// Returns the namespace capability that a topic requires.
acl::NamespaceCapability capability_for(std::string_view topic) {
  if (topic == "HostVolume") return "host-volume-read";
  if (topic == "CSIVolume") return "csi-read-volume";
  return "read-job";
}

// Problems are diagnosed with all rights, so their texts may name any node, variable or job.
bool needs_management(std::string_view topic) { return topic.starts_with("ACL") || topic == "Problem"; }

bool may_see(const Told& told, const acl::Rights& rights) {
  if (rights.is_management()) return true;
  if (told.topic == "Node") return rights.on_nodes().may("read");
  if (told.topic == "NodePool") return rights.in_node_pool(told.key).may("read");
  if (told.topic == "Variable") return rights.on_variable(told.namespace_, told.key, std::nullopt).may("list");
  if (told.topic == "CSIPlugin") return rights.in_namespace("*").may("read-job");
  if (needs_management(told.topic)) return false;
  return !told.namespace_.empty() && rights.in_namespace(told.namespace_).may(capability_for(told.topic));
}

bool is_wanted(const Told& told, const FollowEvents& wanted) {
  if (wanted.rights != nullptr && !may_see(told, *wanted.rights)) return false;
  if (wanted.namespace_ != everything_there_is && !told.namespace_.empty() && told.namespace_ != wanted.namespace_)
    return false;
  return std::ranges::any_of(wanted.topics, [&](const auto& one) {
    const auto& [topic, key] = one;
    // Nomad lacks these two topics, so only subscribers that name them receive them.
    if (topic != told.topic && (topic != everything_there_is || told.topic == "Serving" || told.topic == "Problem"))
      return false;
    return key == everything_there_is || key == told.key || std::ranges::find(told.related, key) != told.related.end();
  });
}

}  // namespace

bool may_follow(const FollowEvents& wanted) {
  const acl::Rights& rights = *wanted.rights;
  if (rights.is_management()) return true;
  return std::ranges::all_of(wanted.topics, [&](const auto& one) {
    const std::string& topic = one.first;
    if (topic == "Node") return rights.on_nodes().may("read");
    if (topic == "NodePool") return rights.in_node_pool("*").may("read");
    if (topic == "Variable") return true;  // access is checked later for each variable's path
    if (topic == "Operator") return rights.as_operator().may("read");
    if (needs_management(topic)) return false;
    return rights.in_namespace(wanted.namespace_).may(capability_for(topic));
  });
}

server::Changes wanted_of(const server::Changes& changes, const FollowEvents& wanted) {
  server::Changes out{changes.index, changes.type, {}};
  for (const server::Change& change : changes.rows)
    if (base::visit([&](const auto& row) { return is_wanted(about(*row), wanted); }, change.row))
      out.rows.push_back(change);
  return out;
}

std::string line_of(const server::Changes& changes, const FollowEvents& wanted) {
  // A single command completes an evaluation and creates its follow-up evaluations. Emit one line for each, because
  // Nomad does and its clients expect that.
  const std::string line_start = fmt::format(R"({{"Index":{},"Events":[)", changes.index);
  const std::string between = changes.type == "EvaluationUpdated" ? "]}\n" + line_start : ",";
  std::string out;
  for (const server::Change& change : changes.rows)
    base::visit(
        [&](const auto& row) {
          const Told told = about(*row);
          if (!is_wanted(told, wanted)) return;
          json::value related;
          if (!told.related.empty()) related = json::array(told.related.begin(), told.related.end());
          out += out.empty() ? line_start : between;
          out += json_text(json::object{{"Topic", told.topic},
                                        {"Type", change.type.empty() ? changes.type : change.type},
                                        {"Key", told.key},
                                        {"Namespace", told.namespace_},
                                        {"FilterKeys", std::move(related)},
                                        {"Index", changes.index}},
                           false);
          out.back() = ',';
          out.append(R"("Payload":)").append(payload_text(*row, told.topic, change.deleted)).append("}");
        },
        change.row);
  return out.empty() ? out : std::move(out) + "]}\n";
}

// Serves the event stream. Topics are selected with query parameters, such as topic=Node&topic=Allocation:web.
Outcome event_stream(Call& call) {
  const auto index = call.query.number("index", 0);
  if (!index) return failure(400, fmt::format("Unable to parse index: \"{}\"", index.error()));
  FollowEvents out{.index = *index,
                   .topics = {},
                   .namespace_ = call.namespace_(),
                   .rights = call.identity.rights,
                   .secret = secret_of(call.request)};
  for (const std::string& topic : call.query.all("topic")) {
    const auto colon = topic.find(':');
    const std::string key = colon == std::string::npos ? std::string(everything_there_is) : topic.substr(colon + 1);
    if (colon == 0 || key.empty() || topic.empty() || key.find(':') != std::string::npos)
      return failure(400, fmt::format("Invalid topic query: error parsing topics: Invalid key value pair for topic, "
                                      "topic: {}",
                                      topic));
    out.topics.emplace_back(topic.substr(0, colon), key);
  }
  if (out.topics.empty()) out.topics.emplace_back(everything_there_is, everything_there_is);
  if (!may_follow(out)) return denied_without("read access to each of its topics");
  return out;
}

}  // namespace core::api
