#include "core/api/acl/audit_facts.hpp"

#include <concepts>

#include <boost/json/array.hpp>

#include "core/crypto/token.hpp"
#include "core/describe/loose_json.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t max_audited_objects = 32;

/// Lists what a command changes. It takes only IDs and names that it knows to be no secrets.
class ChangedObjects {
 public:
  explicit ChangedObjects(const state::State& state) : state_(state) {}
  json::array take() { return std::move(objects_); }

  void operator()(const state::RegisterJob& command) { add("job", command.job.id, command.job.namespace_); }
  void operator()(const state::LaunchJob& command) {
    add("job", command.child ? command.child->id : command.job_id, command.namespace_);
  }
  void operator()(const state::UpdateDesiredTransition& command) {
    for (const auto& [id, transition] : command.transitions) add("allocation", id);
  }
  void operator()(const state::DeregisterNodes& command) {
    for (const std::string& id : command.node_ids) add("node", id);
  }
  void operator()(const state::DeleteEvals& command) {
    for (const std::string& id : command.eval_ids) add("evaluation", id);
  }
  void operator()(const state::ChangeVariable& command) {
    add("variable", command.variable.path, command.variable.namespace_);
  }
  void operator()(const state::PutNodePool& command) { add("node_pool", command.pool.name); }
  void operator()(const state::DeleteNodePool& command) { add("node_pool", command.name); }
  void operator()(const state::PutHostVolume& command) {
    add("host_volume", command.volume.id, command.volume.namespace_, command.volume.name);
  }
  void operator()(const state::DeleteHostVolume& command) { add("host_volume", command.id, command.namespace_); }
  void operator()(const state::PutCsiVolume& command) {
    add("csi_volume", command.volume.id, command.volume.namespace_, command.volume.name);
  }
  void operator()(const state::DeleteCsiVolume& command) { add("csi_volume", command.id, command.namespace_); }
  void operator()(const state::AddMember& command) { add("machine", command.member.key_id, "", command.member.name); }
  void operator()(const state::RemoveMember& command) { add("machine", command.key_id); }
  void operator()(const state::BootstrapAcl& command) {
    add("token", command.token.accessor_id, "", command.token.name);
  }

  template <class Command>
  void operator()(const Command& command) {
    if constexpr (std::same_as<Command, state::PutRows> || std::same_as<Command, state::DeleteRows>) {
      for (const state::SnapshotEntry& row : command.rows)
        add_row(row.record, std::same_as<Command, state::DeleteRows>);
    } else if constexpr (requires { command.job_id; }) {
      add("job", command.job_id, command.namespace_);
    } else if constexpr (requires { command.node_id; }) {
      add("node", command.node_id);
    } else if constexpr (requires { command.deployment_id; }) {
      add("deployment", command.deployment_id);
      if (const auto of = state_.deployment(command.deployment_id)) add("job", of->job_id, of->namespace_);
    }
  }

 private:
  void add_row(const state::Record& record, bool is_deleted) {
    const auto add_of = [&]<class Table>(Table, const char* type) {
      const auto* const held = base::get_if<typename Table::Record>(&record);
      if (held == nullptr) return;
      const auto& [given] = *held;
      // A deletion holds only the key.
      const auto stored = is_deleted ? state_.row<Table>(Table::key(*given)) : nullptr;
      std::string name;
      if constexpr (requires { given->name; }) name = (stored != nullptr ? stored : given)->name;
      add(type, Table::key(*given), "", name);
    };
    add_of(state::AclTokens{}, "token");
    add_of(state::AclPolicies{}, "policy");
    add_of(state::AclRoles{}, "role");
    add_of(state::AuthMethods{}, "auth_method");
    add_of(state::BindingRules{}, "binding_rule");
    add_of(state::Namespaces{}, "namespace");
    add_of(state::RootKeys{}, "root_key");
    add_of(state::JoinTokens{}, "join_token");
    // The key of a one-time token is its secret. It is known by the token that it stands for.
    if (const auto* const held = base::get_if<state::OneTimeTokenRecord>(&record)) {
      const auto& [one_time] = *held;
      add("one_time_token", one_time->accessor_id);
    }
  }

  void add(const char* type, const std::string& id, const std::string& namespace_ = "", const std::string& name = "") {
    if (objects_.size() >= max_audited_objects) return;
    json::object object{{"type", type}, {"id", id}};
    if (!namespace_.empty()) object["namespace"] = namespace_;
    if (!name.empty() && name != id) object["name"] = name;
    objects_.push_back(std::move(object));
  }

  const state::State& state_;
  json::array objects_;
};

// A server has verified the signature. Its answer to a client does not name the task, but the claims do.
json::object audited_workload(const std::string& secret) {
  const auto token = crypto::parse_token(secret);
  const auto claim = [&](const char* name) { return token ? describe::LooseJson(token->claims, name).text() : ""; };
  return {{"accessor_id", "workload"},
          {"name", claim("nomad_namespace") + "/" + claim("nomad_job_id")},
          {"allocation_id", claim("nomad_allocation_id")},
          {"task", claim("nomad_task")}};
}

}  // namespace

json::object audited_caller(const Identity& caller, const std::string& secret) {
  if (!caller.node_id.empty()) return {{"accessor_id", "node"}, {"name", caller.node_id}};
  if (caller.token == nullptr) return audited_workload(secret);
  const model::AclToken& token = *caller.token;
  json::object out{{"accessor_id", token.accessor_id},
                   {"name", token.name},
                   {"create_time", describe::wall_time_text(token.create_time)}};
  if (token.global) out["global"] = true;
  if (!token.policies.empty()) out["policies"] = json::array(token.policies.begin(), token.policies.end());
  if (!token.roles.empty()) out["roles"] = json::array(token.roles.begin(), token.roles.end());
  return out;
}

void set_audit_facts(const Call& call, Outcome& outcome) {
  auto* const write = base::get_if<Write>(&outcome);
  if (write == nullptr || call.view.state() == nullptr || !call.request.headers.contains(audit_header)) return;
  ChangedObjects objects(call.state());
  base::visit([&](const auto& command) { objects(command); }, std::as_const(write->command));
  json::object facts{{"objects", objects.take()}};
  const Identity& caller = call.identity;
  if (caller.token != nullptr || caller.workload || !caller.node_id.empty()) {
    json::object auth = audited_caller(caller, secret_of(call.request));
    const std::string subject = caller.token != nullptr ? call.state().login_subject(caller.token->accessor_id) : "";
    if (!subject.empty()) auth["subject"] = subject;
    facts["auth"] = std::move(auth);
  }
  if (const auto* const login = base::get_if<state::PutRows>(&write->command); login != nullptr && login->author)
    facts["login"] = json::object{{"subject", login->author->subject}, {"accessor_id", login->author->accessor_id}};
  write->audit_facts = json_text(facts, false);
}

}  // namespace core::api
