// Tests HTTP authorization: calls each route as each kind of caller and compares the results with rights.txt.
// UPDATE_SCRIPTS=1 regenerates that file; review the diff. tests/interop/rights_test.py runs the same requests against
// a real Nomad.
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/api/route.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/root_keys.hpp"
#include "tests/core/api/fixture.hpp"
#include "tests/support/paths.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

const std::string table_path = ::tests::source_dir() + "/tests/core/api/rights.txt";

// Policies by name. Each gets a token that has only that policy.
const std::vector<std::pair<std::string, std::string>> policies{
    {"reads-default", R"(namespace "default" { policy = "read" })"},
    {"writes-default", R"(namespace "default" { policy = "write" })"},
    {"scales-default", R"(namespace "default" { policy = "scale" })"},
    {"writes-other", R"(namespace "other" { policy = "write" })"},
    {"denied", R"(namespace "*" { policy = "write" } namespace "default" { policy = "deny" })"},
    {"lists", R"(namespace "default" { capabilities = ["list-jobs"] })"},
    {"submits", R"(namespace "default" { capabilities = ["submit-job"] })"},
    {"logs", R"(namespace "default" { capabilities = ["read-logs"] })"},
    {"files", R"(namespace "default" { capabilities = ["read-fs"] })"},
    {"execs", R"(namespace "default" { capabilities = ["alloc-exec"] })"},
    {"lifecycle", R"(namespace "default" { capabilities = ["alloc-lifecycle"] })"},
    {"dispatches", R"(namespace "default" { capabilities = ["dispatch-job"] })"},
    {"reads-variables", R"(namespace "default" { variables { path "app/*" { capabilities = ["read", "list"] } } })"},
    {"writes-variables", R"(namespace "default" { variables { path "app/*" { capabilities = ["write"] } } })"},
    {"reads-nodes", R"(node { policy = "read" })"},
    {"writes-nodes", R"(node { policy = "write" })"},
    {"reads-agents", R"(agent { policy = "read" })"},
    {"writes-agents", R"(agent { policy = "write" })"},
    {"reads-operator", R"(operator { policy = "read" })"},
    {"writes-operator", R"(operator { policy = "write" })"},
    {"reads-pools", R"(node_pool "*" { policy = "read" })"},
    {"writes-pools", R"(node_pool "*" { policy = "write" })"},
};

struct Caller {
  std::string name;
  std::string what;
  std::string secret;
};

struct Probe {
  std::string target;
  std::string body{};
};

class Region : public TestView {
 public:
  model::RootKey make_root_key(std::string key_id, WallTime at) const override {
    return keyring::make_root_key("secret", std::move(key_id), at);
  }
  // This agent also acts as the client that runs the allocations.
  const model::Allocation* alloc(const std::string& id) const override { return held.alloc(id).get(); }
  std::optional<json::value> checks(const std::string& /*alloc_id*/) const override { return json::object{}; }
  std::string issuer() const override { return "https://nomad.example"; }
};

class Rights : public testing::Test {
 protected:
  Region view;
  Rng rng{7};
  Now now{{1'000'000'000}, {1'795'349'799'000'000'000}};
  std::string root;  // a management token
  std::vector<Caller> callers;
  std::map<std::string, std::string> ids;  // object IDs, keyed by their placeholders in probes

  Outcome ask(const std::string& secret, const std::string& method, const Probe& probe) {
    Request request{method, probe.target, {{"x-nomad-token", secret}}, probe.body};
    return route(view, request, now, now.instant, false, rng);
  }
  json::value write(const std::string& method, const std::string& target, const json::object& body) {
    for (int tries = 0; tries < 4; ++tries) {
      Outcome outcome = ask(root, method, {target, json::serialize(body)});
      auto* const wanted = core::base::get_if<Write>(&outcome);
      if (wanted == nullptr) {
        const auto* const answer = core::base::get_if<Answer>(&outcome);
        ADD_FAILURE() << target << ": " << (answer != nullptr ? answer->body : "no write");
        return {};
      }
      const std::uint64_t index = view.held.log_index() + 1;
      const state::Applied applied = view.held.apply(index, wanted->command);
      EXPECT_EQ(applied.error, "") << target;
      if (wanted->then_again) continue;
      const Answer answer = wanted->answer(index, applied, view.held);
      EXPECT_EQ(answer.status, 200) << target << ": " << answer.body;
      return answer.body.empty() ? json::value() : json::parse(answer.body);
    }
    return {};
  }
  static std::string text(const json::value& from, const char* key) { return std::string(from.at(key).as_string()); }

  static json::object job(const char* id, const char* in, int count) {
    const json::object task{{"Name", "t"}, {"Driver", "raw_exec"}, {"Config", {{"command", "/bin/true"}}}};
    const json::object group{
        {"Name", "g"}, {"Count", count}, {"Tasks", json::array{task}}, {"Scaling", {{"Min", 1}, {"Max", 3}}}};
    return {{"ID", id}, {"Namespace", in}, {"Datacenters", json::array{"dc1"}}, {"TaskGroups", json::array{group}}};
  }

  void SetUp() override {
    view.settings.enabled = true;
    view.wall = now.wall;
    root = text(write("PUT", "/v1/acl/bootstrap", {}), "SecretID");
    for (const char* name : {"other", "empty"}) write("PUT", std::string("/v1/namespace/") + name, {{"Name", name}});
    write("PUT", "/v1/node/pool/gpu", {{"Name", "gpu"}});
    for (const char* in : {"default", "other"}) {
      for (const int count : {1, 2}) write("PUT", "/v1/jobs", {{"Job", job("web", in, count)}});
      write("PUT", std::string("/v1/var/app/db?namespace=") + in, {{"Items", {{"user", "a"}}}});
    }
    const json::object task{{"Name", "t"}, {"Driver", "raw_exec"}, {"Config", {{"command", "/bin/true"}}}};
    const json::array groups{json::object{{"Name", "g"}, {"Tasks", json::array{task}}}};
    for (const char* kind : {"ParameterizedJob", "Periodic"}) {
      json::object started{{"ID", kind}, {"Type", "batch"}, {"Datacenters", json::array{"*"}}, {"TaskGroups", groups}};
      started[kind] = kind == std::string("Periodic") ? json::object{{"Spec", "@daily"}} : json::object{};
      write("PUT", "/v1/jobs", {{"Job", started}});
    }
    run_job();
    make_callers();
    make_acls();
  }

  void make_acls() {
    ids["POLICY"] = "lists";
    ids["ONCE"] = text(write("PUT", "/v1/acl/token/onetime", {}).at("OneTimeToken"), "OneTimeSecretID");
    write("PUT", "/v1/job/web/versions/t/tag", {{"Version", 0}});
    write("PUT", "/v1/operator/keyring/rotate", {});
    ids["ROLE"] =
        text(write("PUT", "/v1/acl/role", {{"Name", "r"}, {"Policies", json::array{json::object{{"Name", "lists"}}}}}),
             "ID");
    const json::object config{{"JWKSURL", "https://issuer.example/keys"}, {"BoundAudiences", json::array{"nomad"}}};
    write("PUT", "/v1/acl/auth-method",
          {{"Name", "ci"}, {"Type", "JWT"}, {"TokenLocality", "local"}, {"MaxTokenTTL", "1h"}, {"Config", config}});
    ids["RULE"] = text(
        write("PUT", "/v1/acl/binding-rule", {{"AuthMethod", "ci"}, {"BindType", "policy"}, {"BindName", "lists"}}),
        "ID");
  }

  /// Runs the default namespace's job on a node, with a deployment.
  void run_job() {
    auto node = describe::from_json<model::Node>(json_of("node"));
    ASSERT_TRUE(node);
    node->secret_id = "secret-of-the-node";
    const auto apply = [&](const state::Command& command) {
      EXPECT_EQ(view.held.apply(view.held.log_index() + 1, command).error, "");
    };
    apply(state::RegisterNode{*node, {}, now.wall});
    view.own_node = *node;
    const auto running = view.held.job("default", "web");
    const auto eval = view.held.eval(text(write("PUT", "/v1/job/web/evaluate", {{"JobID", "web"}}), "EvalID"));
    ASSERT_TRUE(eval);
    model::Deployment deployment;
    deployment.id = "9b1fe5b2-ce09-8b94-7827-ba605bdb03dd";
    deployment.namespace_ = "default";
    deployment.job_id = "web";
    deployment.task_groups["g"].desired_canaries = 1;
    auto alloc = describe::from_json<model::Allocation>(json_of("allocation"));
    ASSERT_TRUE(alloc);
    alloc->job_id = "web";
    alloc->namespace_ = "default";
    alloc->task_group = "g";
    alloc->node_id = node->id;
    alloc->eval_id = eval->id;
    alloc->deployment_id = deployment.id;
    alloc->desired_status = model::DesiredStatus::run;
    alloc->client_status = model::ClientStatus::running;
    alloc->task_states = {{"t", {}}};
    alloc->job = nullptr;
    state::ApplyPlanResult plan{.eval_id = eval->id,
                                .job = running,
                                .stops = {},
                                .placements = {*alloc},
                                .preemption_evals = {},
                                .time = now.wall};
    plan.deployment = std::make_shared<const model::Deployment>(deployment);
    apply(plan);
    alloc->services = {{"web-1", "web", {}, "10.0.0.1", 80}};
    apply(state::UpdateAllocsFromClient{{*alloc}, {}, now.wall});
    ids["NODE"] = node->id;
    ids["EVAL"] = eval->id;
    ids["ALLOC"] = alloc->id;
    ids["DEPLOYMENT"] = deployment.id;
    Outcome scaling = ask(root, "GET", {"/v1/scaling/policies?namespace=default"});
    ids["SCALING"] = text(json::parse(core::base::get<Answer>(scaling).body).at(0), "ID");
    Outcome keys = ask(root, "GET", {"/v1/operator/keyring/keys"});
    ids["KEY"] = text(json::parse(core::base::get<Answer>(keys).body).at(0), "KeyID");
  }

  void make_callers() {
    callers = {{"management", "a management token", root},
               {"nobody", "no token, and there is no policy \"anonymous\"", ""},
               {"unknown", "a token that the servers do not know", "00000000-1111-2222-3333-444444444444"}};
    const json::value expired = write("PUT", "/v1/acl/token", {{"Type", "management"}, {"ExpirationTTL", "1m"}});
    callers.push_back({"expired", "a management token whose time is over", text(expired, "SecretID")});
    view.wall.unix_ns += std::int64_t{120} * 1'000'000'000;
    now.wall = view.wall;
    const auto alloc = view.held.alloc(ids.at("ALLOC"));
    const auto claims = keyring::claims_of(*alloc, *view.held.job("default", "web"), "t", {},
                                           {.region = "global", .url = ""}, ids.at("EVAL"), now.wall);
    callers.push_back(
        {"task", "the workload identity of a task of job \"web\"", keyring::sign_claims(view.held, claims)});
    callers.push_back({"node", "a client node that asks for its tasks",
                       model::secret_of_node(view.own_node->id, view.own_node->secret_id)});
    for (const auto& [name, rules] : policies) {
      write("PUT", "/v1/acl/policy/" + name, {{"Name", name}, {"Rules", rules}});
      const json::value made =
          write("PUT", "/v1/acl/token", {{"Type", "client"}, {"Policies", json::array{json::string(name)}}});
      callers.push_back({name, rules, text(made, "SecretID")});
      if (name == "lists") ids["TOKEN"] = text(made, "AccessorID");
    }
  }

  std::vector<Probe> probes_of(const std::string& method, const std::string& path) const;
  std::string answer_of(const Caller& caller, const std::string& method, const Probe& probe);
  /// Formats `names` as a list, or lists the callers that are not in `names` if that is shorter.
  std::string listed(const std::vector<std::string>& names) const;
  std::string table();
};

// The ID to substitute into each path. The first match wins.
constexpr std::pair<std::string_view, std::string_view> things[] = {
    {"/v1/job/", "web"},
    {"/v1/node/pool/", "gpu"},
    {"/v1/cluster/credentials/", "a"},
    {"/v1/cluster/member/", "a"},
    {"/v1/cluster/token/", "a"},
    {"/v1/node/", "NODE"},
    {"/v1/allocation/", "ALLOC"},
    {"/v1/client/", "ALLOC"},
    {"/v1/service/", "web"},
    {"/v1/evaluation/", "EVAL"},
    {"/v1/deployment/", "DEPLOYMENT"},
    {"/v1/agent/keyring/", "list"},
    {"/v1/scaling/policy/", "SCALING"},
    {"/v1/namespace/", "other"},
    {"/v1/var/", "app/db"},
    {"/v1/operator/keyring/key/", "KEY"},
    {"/v1/acl/policy/", "POLICY"},
    {"/v1/acl/token/", "TOKEN"},
    {"/v1/acl/role/name/", "r"},
    {"/v1/acl/role/", "ROLE"},
    {"/v1/acl/auth-method/", "ci"},
    {"/v1/acl/binding-rule/", "RULE"},
    {"/v1/plugin/", "none"},
    {"/v1/volume", "00000000-0000-0000-0000-000000000000"},
    {"/v1/agent/pprof/", "cmdline"},
    {"/ui/", "jobs"},
};

// Routes whose authorization depends on the body or query have several probes, one per output row. For other routes,
// the probe supplies the input that the request needs to succeed.
const std::multimap<std::string, Probe>& special_probes() {
  static const auto all = [] {
    const std::string job = R"({"Job": {"ID": "web", "Datacenters": ["dc1"], "TaskGroups": [{"Name": "g", "Tasks": )"
                            R"([{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})";
    std::multimap<std::string, Probe> out{
        {"GET /v1/jobs", {"/v1/jobs"}},
        {"GET /v1/jobs", {"/v1/jobs?namespace=*"}},
        {"PUT /v1/jobs", {"/v1/jobs", job}},
        {"PUT /v1/jobs", {"/v1/jobs?namespace=other", job}},
        {"PUT /v1/job/:id", {"/v1/job/web", job}},
        {"PUT /v1/job/:id/plan", {"/v1/job/web/plan", job}},
        {"PUT /v1/validate/job", {"/v1/validate/job", job}},
        {"PUT /v1/jobs/parse",
         {"/v1/jobs/parse", R"({"JobHCL": "job \"x\" { group \"g\" { task \"t\" { driver = \"exec\" } } }"})"}},
        {"PUT /v1/job/:id/dispatch", {"/v1/job/ParameterizedJob/dispatch", "{}"}},
        {"PUT /v1/job/:id/dispatch/payload", {"/v1/job/ParameterizedJob/dispatch/payload"}},
        {"PUT /v1/jobs/statuses", {"/v1/jobs/statuses", R"({"Jobs": [{"ID": "web"}]})"}},
        {"PUT /v1/job/:id/periodic/force", {"/v1/job/Periodic/periodic/force", "{}"}},
        {"PUT /v1/job/:id/hold", {"/v1/job/Periodic/hold"}},
        {"PUT /v1/job/:id/evaluate", {"/v1/job/web/evaluate", R"({"JobID": "web"})"}},
        {"PUT /v1/job/:id/revert", {"/v1/job/web/revert", R"({"JobID": "web", "JobVersion": 0})"}},
        {"PUT /v1/job/:id/stable", {"/v1/job/web/stable", R"({"JobID": "web", "JobVersion": 0, "Stable": true})"}},
        {"PUT /v1/job/:id/scale", {"/v1/job/web/scale", R"({"Target": {"Group": "g"}, "Count": 2})"}},
        {"PUT /v1/job/:id/versions/:tag/tag", {"/v1/job/web/versions/t/tag", R"({"Version": 0})"}},
        {"DELETE /v1/job/:id/versions/:tag/tag", {"/v1/job/web/versions/t/tag", ""}},
        {"PUT /v1/node/:uuid/eligibility", {"/v1/node/NODE/eligibility", R"({"Eligibility": "eligible"})"}},
        {"PUT /v1/node/:uuid/drain", {"/v1/node/NODE/drain", R"({"DrainSpec": {"Deadline": 1000000000}})"}},
        {"PUT /v1/nodes/drain/plan", {"/v1/nodes/drain/plan", R"({"NodeIDs": ["NODE"]})"}},
        {"PUT /v1/jobs/plan", {"/v1/jobs/plan", R"({"Changes": [{"JobID": "web", "Action": "stop"}]})"}},
        {"PUT /v1/node/pools", {"/v1/node/pools", R"({"Name": "gpu"})"}},
        {"PUT /v1/node/pool/:id", {"/v1/node/pool/gpu", R"({"Name": "gpu"})"}},
        {"GET /v1/allocations", {"/v1/allocations"}},
        {"GET /v1/allocations", {"/v1/allocations?namespace=*"}},
        {"DELETE /v1/service/:id", {"/v1/service/web/web-1"}},
        {"GET /v1/event/stream", {"/v1/event/stream"}},
        {"GET /v1/event/stream", {"/v1/event/stream?topic=Job"}},
        {"GET /v1/event/stream", {"/v1/event/stream?topic=Node"}},
        {"GET /v1/event/stream", {"/v1/event/stream?topic=ACLToken"}},
        {"PUT /v1/deployment/pause/:uuid",
         {"/v1/deployment/pause/DEPLOYMENT", R"({"DeploymentID": "DEPLOYMENT", "Pause": true})"}},
        {"PUT /v1/deployment/promote/:uuid",
         {"/v1/deployment/promote/DEPLOYMENT", R"({"DeploymentID": "DEPLOYMENT", "All": true})"}},
        {"PUT /v1/deployment/allocation-health/:uuid",
         {"/v1/deployment/allocation-health/DEPLOYMENT",
          R"({"DeploymentID": "DEPLOYMENT", "HealthyAllocationIDs": ["ALLOC"]})"}},
        {"GET /v1/client/fs/logs/:uuid", {"/v1/client/fs/logs/ALLOC?task=t&type=stdout"}},
        {"GET /v1/client/fs/cat/:uuid", {"/v1/client/fs/cat/ALLOC?path=alloc/a"}},
        {"GET /v1/client/fs/cat/:uuid", {"/v1/client/fs/cat/ALLOC?path=t/secrets/a"}},
        {"GET /v1/client/fs/stat/:uuid", {"/v1/client/fs/stat/ALLOC?path=alloc/a"}},
        {"GET /v1/client/fs/readat/:uuid", {"/v1/client/fs/readat/ALLOC?path=alloc/a&offset=0&limit=9"}},
        {"GET /v1/client/fs/stream/:uuid", {"/v1/client/fs/stream/ALLOC?path=alloc/a"}},
        {"PUT /v1/client/allocation/:uuid/signal",
         {"/v1/client/allocation/ALLOC/signal", R"({"Signal": "SIGHUP", "Task": "t"})"}},
        {"PUT /v1/client/allocation/:uuid/restart", {"/v1/client/allocation/ALLOC/restart", R"({"TaskName": "t"})"}},
        {"GET /v1/client/allocation/:uuid/exec", {"/v1/client/allocation/ALLOC/exec?task=t&command=%5B%22sh%22%5D"}},
        {"GET /v1/client/allocation/:uuid/port-forward", {"/v1/client/allocation/ALLOC/port-forward?port=http"}},
        {"PUT /v1/agent/join", {"/v1/agent/join?address=10.0.0.2"}},
        {"PUT /v1/agent/force-leave", {"/v1/agent/force-leave?node=other.global"}},
        {"PUT /v1/agent/keyring/:id",
         {"/v1/agent/keyring/install", R"({"Key": "c2VjcmV0LXNlY3JldC1zZWNyZXQtc2VjcmV0LTMyISE="})"}},
        {"DELETE /v1/operator/raft/peer", {"/v1/operator/raft/peer?id=id-1"}},
        {"PUT /v1/operator/raft/transfer-leadership", {"/v1/operator/raft/transfer-leadership?id=id-1"}},
        {"PUT /v1/operator/autopilot/configuration",
         {"/v1/operator/autopilot/configuration", R"({"CleanupDeadServers": true})"}},
        {"PUT /v1/operator/scheduler/configuration",
         {"/v1/operator/scheduler/configuration", R"({"SchedulerAlgorithm": "spread"})"}},
        {"GET /v1/job/:id/submission", {"/v1/job/web/submission?version=0"}},
        {"GET /v1/job/:id/action", {"/v1/job/web/action?action=a&allocID=ALLOC&task=t&group=g"}},
        {"DELETE /v1/evaluations", {"/v1/evaluations", R"({"EvalIDs": ["EVAL"]})"}},
        {"PUT /v1/client/metadata", {"/v1/client/metadata", R"({"NodeID": "NODE", "Meta": {"a": "b"}})"}},
        {"PUT /v1/agent/servers", {"/v1/agent/servers?address=10.0.0.2:4647"}},
        {"PUT /v1/search/fuzzy", {"/v1/search/fuzzy", R"({"Text": "web", "Context": "jobs"})"}},
        {"PUT /v1/search", {"/v1/search", R"({"Prefix": "w", "Context": "jobs"})"}},
        {"PUT /v1/search", {"/v1/search?", R"({"Prefix": "", "Context": "nodes"})"}},
        {"PUT /v1/namespaces", {"/v1/namespaces", R"({"Name": "other"})"}},
        {"PUT /v1/namespace", {"/v1/namespace", R"({"Name": "other"})"}},
        {"GET /v1/namespace/:id", {"/v1/namespace/default"}},
        {"GET /v1/namespace/:id", {"/v1/namespace/other"}},
        {"DELETE /v1/namespace/:id", {"/v1/namespace/empty"}},
        {"PUT /v1/namespace/:id", {"/v1/namespace/other", R"({"Name": "other"})"}},
        {"PUT /v1/var/:id", {"/v1/var/app/db", R"({"Items": {"user": "b"}})"}},
        {"GET /v1/var/", {"/v1/var/"}},
        {"PUT /v1/acl/policy/:id",
         {"/v1/acl/policy/lists", R"({"Name": "lists", "Rules": "node { policy = \"read\" }"})"}},
        {"PUT /v1/acl/token", {"/v1/acl/token", R"({"Type": "client", "Policies": ["lists"]})"}},
        {"PUT /v1/acl/token/:uuid",
         {"/v1/acl/token/TOKEN", R"({"AccessorID": "TOKEN", "Type": "client", "Policies": ["lists"]})"}},
        {"PUT /v1/acl/token/onetime/exchange", {"/v1/acl/token/onetime/exchange", R"({"OneTimeSecretID": "ONCE"})"}},
        {"PUT /v1/acl/role", {"/v1/acl/role", R"({"Name": "s", "Policies": [{"Name": "lists"}]})"}},
        {"PUT /v1/acl/role/:uuid",
         {"/v1/acl/role/ROLE", R"({"ID": "ROLE", "Name": "r", "Policies": [{"Name": "lists"}]})"}},
        {"PUT /v1/acl/auth-method",
         {"/v1/acl/auth-method",
          R"({"Name": "x", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "1h", "Config": {"JWKSURL": "https://issuer.example/keys"}})"}},
        {"PUT /v1/acl/auth-method/:id", {"/v1/acl/auth-method/ci", R"({"Name": "ci", "MaxTokenTTL": "2h"})"}},
        {"PUT /v1/acl/binding-rule",
         {"/v1/acl/binding-rule", R"({"AuthMethod": "ci", "BindType": "policy", "BindName": "lists"})"}},
        {"PUT /v1/acl/binding-rule/:uuid",
         {"/v1/acl/binding-rule/RULE",
          R"({"ID": "RULE", "AuthMethod": "ci", "BindType": "policy", "BindName": "lists"})"}},
    };
    return out;
  }();
  return all;
}

std::vector<Probe> Rights::probes_of(const std::string& method, const std::string& path) const {
  std::vector<Probe> out;
  const auto [first, last] = special_probes().equal_range(method + ' ' + path);
  for (auto one = first; one != last; ++one) out.push_back(one->second);
  if (out.empty()) {
    std::string target = path;
    if (const auto colon = path.find(':'); colon != std::string::npos) {
      const auto* const thing =
          std::ranges::find_if(things, [&](const auto& one) { return path.starts_with(one.first); });
      if (thing == std::end(things)) return {};
      target.replace(colon, std::min(path.find('/', colon), path.size()) - colon, thing->second);
    }
    out.push_back({target, method == "PUT" ? "{}" : ""});
  }
  return out;
}

// Describes the response to a request: a denial or a result. For a list, the number of items also depends on the
// caller's permissions.
std::string Rights::answer_of(const Caller& caller, const std::string& method, const Probe& probe) {
  Probe real = probe;
  for (const auto& [word, id] : ids)
    for (std::string* text : {&real.target, &real.body})
      for (auto at = text->find(word); at != std::string::npos; at = text->find(word, at + id.size()))
        text->replace(at, word.size(), id);
  const Outcome outcome = ask(caller.secret, method, real);
  const auto* const answer = core::base::get_if<Answer>(&outcome);
  if (answer == nullptr) return "allowed";
  if (answer->status == 403) return "refused";
  if (answer->status >= 400) return std::to_string(answer->status);
  const auto shown = answer->body.starts_with('[') ? json::parse(answer->body) : json::value();
  return shown.is_array() ? fmt::format("shown {}", shown.as_array().size()) : "allowed";
}

std::string Rights::listed(const std::vector<std::string>& names) const {
  if (names.size() == callers.size()) return "everybody";
  if (2 * names.size() <= callers.size()) return fmt::format("{}", fmt::join(names, " "));
  std::vector<std::string> others;
  for (const Caller& caller : callers)
    if (std::ranges::find(names, caller.name) == names.end()) others.push_back(caller.name);
  return fmt::format("all but {}", fmt::join(others, " "));
}

std::string Rights::table() {
  std::string out =
      "# Who may do what: each route, and what callers of every kind are answered. \"shown 2\" is a list of two. Who "
      "is in no\n"
      "# line of a route is refused (403). Compared and written by tests/core/api/rights_test.cpp: UPDATE_SCRIPTS=1 "
      "writes\n"
      "# it anew.\n\nCallers\n";
  for (const Caller& caller : callers) out += fmt::format("  {:<17} {}\n", caller.name, caller.what);
  for (const Route& row : routes()) {
    const std::string method = row.method == Method::get ? "GET" : row.method == Method::put ? "PUT" : "DELETE";
    const auto probes = probes_of(method, std::string(row.path));
    EXPECT_FALSE(probes.empty()) << method << ' ' << row.path << ": say in `things` what its ID names";
    for (const Probe& probe : probes) {
      std::map<std::string, std::vector<std::string>> by_answer;
      for (const Caller& caller : callers) by_answer[answer_of(caller, method, probe)].push_back(caller.name);
      out += fmt::format("\n{} {}\n", method, probe.target);
      if (probes.size() > 1 && !probe.body.empty() && probe.body.size() < 60) out += fmt::format("  {}\n", probe.body);
      for (const auto& [answer, names] : by_answer) {
        if (answer == "refused") continue;
        out += fmt::format("  {}: {}\n", answer, listed(names));
      }
    }
  }
  return out;
}

TEST_F(Rights, ARebalanceCoversOnlyJobsThatTheCallerMayRead) {
  write("PUT", "/v1/acl/policy/both",
        {{"Name", "both"}, {"Rules", R"(operator { policy = "read" } namespace "other" { policy = "read" })"}});
  const std::string secret(write("PUT", "/v1/acl/token", {{"Type", "client"}, {"Policies", json::array(1, "both")}})
                               .at("SecretID")
                               .as_string());
  view.held.apply(view.held.log_index() + 1,
                  state::StartRebalance{{.id = "r", .moves = {{.namespace_ = "default"}}}, now.wall});
  const auto answer = [&](const std::string& as, const std::string& method, const std::string& rest) {
    return core::base::get<Answer>(ask(as, method, {"/v1/operator/rebalance" + rest}));
  };
  for (const auto& [method, rest] : {std::pair("PUT", "/plan?namespace=*"), std::pair("GET", "")}) {
    EXPECT_TRUE(answer(root, method, rest).body.contains("default"));
    EXPECT_EQ(answer(secret, method, rest).status, 200);
    EXPECT_FALSE(answer(secret, method, rest).body.contains("default"));
  }
  EXPECT_EQ(answer(secret, "PUT", "?namespace=other").status, 403);
}

TEST_F(Rights, AreThoseOfTheTable) {
  const std::string found = table();
  if (std::getenv("UPDATE_SCRIPTS") != nullptr) {
    std::ofstream(table_path) << found;
    return;
  }
  std::ifstream file(table_path);
  std::stringstream expected;
  expected << file.rdbuf();
  EXPECT_EQ(expected.str(), found) << "(UPDATE_SCRIPTS=1 writes " << table_path << " anew; review the difference)";
}

}  // namespace
}  // namespace core::api::tests
