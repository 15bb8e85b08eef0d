// ACCESS: tasks and nodes read only what is theirs, and a token for one namespace learns nothing of another.
#include <fmt/format.h>

#include "core/crypto/token.hpp"
#include "core/state/holds.hpp"
#include "simulator/rules/readers/probe.hpp"

namespace simulator::readers {
namespace {

void require_access(Probe& probe, std::string_view caller, std::string_view route, bool is_allowed) {
  const std::uint16_t status = probe.get(route).status;
  probe.require((status != 403) == is_allowed, fmt::format("has status {} for {}", status, caller));
}

void put_policy(Probe& probe, std::string_view rules, std::string_view job_acl = "null") {
  const Reply reply = probe.send("PUT", "/v1/acl/policy/probe",
                                 fmt::format(R"({{"Name":"probe","Rules":"{}","JobACL":{}}})", rules, job_acl));
  probe.require(reply.status == 200, "fails: " + reply.body);
}

// Attaches a policy for the variable `shared` to some workloads. Returns whether the task is one of them.
bool attach_policy(Probe& probe, const std::array<std::string, 4>& task) {
  constexpr std::array names{"Namespace", "JobID", "Group", "Task"};
  const std::uint64_t levels = 1 + probe.rng.below(names.size());
  const std::uint64_t wrong_level = probe.rng.below(2 * levels);
  std::string job_acl;
  for (std::size_t level = 0; level < levels; ++level)
    job_acl += fmt::format(R"({}"{}":"{}")", level == 0 ? "" : ",", names[level],
                           level == wrong_level ? "other" : task[level]);
  put_policy(probe, R"(namespace \"*\" { variables { path \"shared\" { capabilities = [\"read\"] } } })",
             "{" + job_acl + "}");
  return wrong_level >= levels;
}

std::string token_of_task(Probe& probe, const std::string& task) {
  const std::string target = probe.target_of("/v1/allocation/{alloc}/identities");
  probe.headers = {{"x-nomad-task", task}, {"x-nomad-node-secret", "00000000-0000-4000-8000-000000000000"}};
  probe.require(probe.send("PUT", target).status == 403, "signs an identity for another node");
  probe.headers["x-nomad-node-secret"] = probe.subject.node->secret_id;
  return text_at(probe.send("PUT", target).value(), "Tokens.default");
}

void read_as_task(Probe& probe) {
  const model::Allocation& alloc = *probe.subject.alloc;
  const auto& tasks = promises::spec_of(alloc).tasks;
  const std::string& task = tasks[probe.rng.below(tasks.size())].name;
  const std::string& job = alloc.job->parent_id.empty() ? alloc.job_id : alloc.job->parent_id;
  const bool has_policy = attach_policy(probe, {alloc.namespace_, job, alloc.task_group, task});
  const std::string secret = token_of_task(probe, task);
  const auto token = core::crypto::parse_token(secret);
  if (excused("the root key is not ready", !token)) return;
  probe.require_like(json::object{{"nomad_namespace", alloc.namespace_},
                                  {"nomad_job_id", job},
                                  {"nomad_allocation_id", alloc.id},
                                  {"nomad_task", task}},
                     token->claims);
  if (excused("the allocation may still run in the cluster that was imported",
              alloc.client_description == core::state::alloc_not_moved))
    return;
  probe.headers = {{"x-nomad-token", secret}};
  const std::string caller = fmt::format("task {} of {}", task, promises::title_of(alloc));
  const bool is_valid = !alloc.client_terminal();
  std::string path = "/v1/var/nomad";
  for (const std::string& part : {std::string("jobs"), job, alloc.task_group, task}) {
    path += "/" + part;
    require_access(probe, caller, path, is_valid);
    require_access(probe, caller, path + (probe.rng.chance(0.5) ? "?namespace=other" : "/other"), false);
  }
  require_access(probe, caller, path + "s", false);
  require_access(probe, caller, "/v1/var/shared", is_valid && has_policy);
  require_access(probe, caller, "/v1/services", is_valid);
  require_access(probe, caller, "/v1/nodes/addresses", is_valid);
  require_access(probe, caller, "/v1/allocation/{alloc}", false);
  const char* const write = probe.rng.chance(0.5) ? "PUT" : "DELETE";
  probe.require(probe.send(write, probe.target_of(path), R"({"Items":{"a":"b"}})").status == 403,
                "is open to " + caller);
}

void read_as_node(Probe& probe) {
  const model::Allocation& alloc = *probe.subject.alloc;
  const auto successor = probe.rows.alloc(alloc.next_allocation);
  const auto node = successor ? probe.rows.node(successor->node_id) : draw_subject(probe.rows, probe.rng).node;
  if (!node) return;
  bool uses_namespace = false;
  bool migrates = false;
  probe.rows.allocs_of_node(node->id, [&](const Ref<model::Allocation>& own) {
    const auto& disk = promises::spec_of(*own).ephemeral_disk;
    const std::string& source = own->handover ? own->handover->from : own->previous_allocation;
    uses_namespace = uses_namespace || own->namespace_ == alloc.namespace_;
    migrates = migrates || (source == alloc.id && !own->terminal() && disk && disk->migrate);
    return true;
  });
  probe.headers = {{"x-nomad-token", node->id + "/" + node->secret_id}};
  require_access(probe, node->name, "/v1/services", uses_namespace);
  require_access(probe, node->name, "/v1/services?namespace=other", false);
  require_access(probe, node->name, "/v1/allocation/{alloc}", migrates);
  require_access(probe, node->name, "/v1/client/fs/ls/{alloc}?path=alloc/data", migrates);
  require_access(probe, node->name, "/v1/client/fs/ls/{alloc}?path=main/secrets", false);
  require_access(probe, node->name, "/v1/var/nomad/jobs", false);
  probe.headers = {{"x-nomad-token", node->id + "/" + node->id}};
  require_access(probe, "a wrong node secret", "/v1/nodes/addresses", false);
}

void read_from_other_namespace(Probe& probe) {
  constexpr int routes = 12;
  put_policy(probe, R"(namespace \"other\" { policy = \"write\" }\nnode { policy = \"read\" })");
  const json::value token = probe.send("PUT", "/v1/acl/token", R"({"Type":"client","Policies":["probe"]})").value();
  probe.headers = {{"x-nomad-token", text_at(token, "SecretID")}};
  require_access(probe, "a token of that namespace", "/v1/jobs?namespace=other", true);
  for (int i = 0; i < routes; ++i) {
    std::string route(i == 0 ? "/v1/overview?all=true" : draw_route(probe.rng));
    constexpr std::string_view asked[] = {"*", "*", "other", ""};
    if (const std::string_view name = draw_from(probe.rng, asked); !name.empty() && !route.contains("namespace="))
      route += fmt::format("{}namespace={}", route.contains('?') ? '&' : '?', name);
    if (probe.target_of(route).empty()) continue;
    const Reply reply = probe.get(route);
    const std::string& job = probe.subject.alloc->job_id;
    const bool shows_job =
        reply.body.contains(R"("JobID":")" + job + '"') || reply.body.contains(R"("ID":")" + job + '"');
    probe.require(reply.status != 200 || !shows_job, "shows the job " + job + " to a token of another namespace");
  }
}

}  // namespace

void probe_rights(Probe& probe) {
  constexpr void (*probes[])(Probe&) = {read_as_task, read_as_node, read_from_other_namespace};
  const Subject& about = probe.subject;
  if (about.alloc && about.node && about.node->id == about.alloc->node_id) draw_from(probe.rng, probes)(probe);
}

}  // namespace simulator::readers
