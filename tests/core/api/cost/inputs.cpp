#include "tests/core/api/cost/inputs.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/cron/cron.hpp"
#include "core/state/limits.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::api::tests {
namespace {

const std::string meta_pairs = R"({<<,"key#": "value">>})";
const std::string unread_members = R"({<<,"Unread#": [1, "two"]>>})";
const std::string kibibytes = "<<" + std::string(1024, 'x') + ">>";
const std::string nested_lists = "<<[>>1<<]>>";
const std::string filter_of_terms = "filter=<<CreateIndex+!%3D+#+and+>>CreateIndex+!%3D+0";
const std::string exec_task = R"("Driver": "exec", "Config": {"command": "/bin/true"})";

// Maps a path prefix to the ID to substitute into the path. The first matching prefix is used.
constexpr std::pair<std::string_view, std::string_view> ids_in_paths[] = {
    {"/v1/job/:id/dispatch", "batch"},
    {"/v1/job/:id/hold", "nightly"},
    {"/v1/job/:id/periodic", "nightly"},
    {"/v1/job/:id/scale", "wide"},
    {"/v1/job/", "web"},
    {"/v1/node/pool/:id/", "default"},
    {"/v1/node/pool/", "gpu"},
    {"/v1/node/", "$NODE"},
    {"/v1/allocation/", "$ALLOC"},
    {"/v1/client/", "$ALLOC"},
    {"/v1/service/", "web"},
    {"/v1/evaluation/", "$EVAL"},
    {"/v1/deployment/", "$DEPLOYMENT"},
    {"/v1/agent/keyring/", "list"},
    {"/v1/agent/pprof/", "cmdline"},
    {"/v1/scaling/policy/", "$SCALING"},
    {"/v1/namespace/", "other"},
    {"/v1/var/", "app/db"},
    {"/v1/operator/keyring/key/", "$KEY"},
    {"/v1/acl/policy/", "reader"},
    {"/v1/acl/token/", "$TOKEN"},
    {"/v1/acl/role/name/", "readers"},
    {"/v1/acl/role/", "$ROLE"},
    {"/v1/acl/auth-method/", "ci"},
    {"/v1/acl/binding-rule/", "$RULE"},
    {"/v1/plugin/", "disks"},
    {"/v1/volume/csi/", "data"},
    {"/v1/volume", "$VOLUME"},
    {"/ui/", "jobs"},
};

// Maps each route that reads no body to the query string it needs. GET routes that need no query string can be omitted.
const std::map<std::string, std::string, std::less<>> routes_without_body{
    {"GET /v1/job/:id/submission", "version=0"},
    {"GET /v1/job/:id/versions", "diffs=true"},
    {"GET /v1/job/:id/action", "action=a&allocID=$ALLOC&task=t&group=g"},
    {"GET /v1/client/fs/logs/:uuid", "task=t&type=stdout"},
    {"GET /v1/client/fs/cat/:uuid", "path=alloc/a"},
    {"GET /v1/client/fs/stat/:uuid", "path=alloc/a"},
    {"GET /v1/client/fs/readat/:uuid", "path=alloc/a&offset=0&limit=9"},
    {"GET /v1/client/fs/stream/:uuid", "path=alloc/a"},
    {"GET /v1/client/allocation/:uuid/exec", "task=t&command=%5B%22sh%22%5D"},
    {"GET /v1/client/allocation/:uuid/port-forward", "port=http"},
    {"GET /v1/agent/monitor/export", "on_disk=true"},
    {"GET /v1/volumes", "type=csi"},
    {"GET /v1/volumes/external", "plugin_id=disks"},
    {"GET /v1/volumes/snapshot", "plugin_id=disks"},
    {"GET /v1/plugins", "type=csi"},
    {"PUT /v1/job/:id/periodic/force", ""},
    {"PUT /v1/job/:id/hold", ""},
    {"PUT /v1/job/:id/release", ""},
    {"PUT /v1/job/:id/redeploy", ""},
    {"PUT /v1/job/:id/retry", ""},
    {"PUT /v1/job/:id/exec", ""},
    {"PUT /v1/node/:uuid/evaluate", ""},
    {"PUT /v1/node/:uuid/purge", ""},
    {"PUT /v1/allocation/:uuid/stop", ""},
    {"PUT /v1/allocation/:uuid/identities", ""},
    {"PUT /v1/deployment/fail/:uuid", ""},
    {"PUT /v1/client/allocation/:uuid/gc", ""},
    {"PUT /v1/client/gc", ""},
    {"PUT /v1/client/identity/renew", ""},
    {"PUT /v1/agent/keyring/:id", ""},
    {"PUT /v1/agent/force-leave", "node=other.global"},
    {"PUT /v1/agent/reload", ""},
    {"PUT /v1/system/gc", ""},
    {"PUT /v1/cluster/ca/rotate", ""},
    {"DELETE /v1/cluster/member/:id", ""},
    {"DELETE /v1/cluster/token/:id", ""},
    {"PUT /v1/history/start", ""},
    {"PUT /v1/operator/webhook/test", ""},
    {"PUT /v1/system/reconcile/summaries", ""},
    {"PUT /v1/operator/raft/transfer-leadership", "id=id-2"},
    {"PUT /v1/operator/license", ""},
    {"PUT /v1/operator/keyring/rotate", ""},
    {"PUT /v1/acl/bootstrap", ""},
    {"PUT /v1/acl/token/onetime", ""},
    {"DELETE /v1/job/:id/versions/:tag/tag", ""},
    {"DELETE /v1/job/:id", "purge=true"},
    {"DELETE /v1/node/pool/:id", ""},
    {"DELETE /v1/service/:id", ""},
    {"DELETE /v1/operator/raft/peer", "id=id-2"},
    {"DELETE /v1/operator/rebalance", ""},
    {"DELETE /v1/namespace/:id", ""},
    {"DELETE /v1/var/:id", ""},
    {"DELETE /v1/operator/keyring/key/:uuid", "force=true"},
    {"DELETE /v1/acl/policy/:id", ""},
    {"DELETE /v1/acl/token/:uuid", ""},
    {"DELETE /v1/acl/role/:uuid", ""},
    {"DELETE /v1/acl/auth-method/:id", ""},
    {"DELETE /v1/acl/binding-rule/:uuid", ""},
    {"DELETE /v1/volumes/claim/:uuid", ""},
    {"DELETE /v1/volumes/snapshot", "plugin_id=disks&snapshot_id=a"},
    {"DELETE /v1/volume/host/:uuid", ""},
    {"DELETE /v1/volume/csi/:id/delete", ""},
    {"DELETE /v1/volume/csi/:id/detach", "node=$NODE"},
    {"DELETE /v1/volume/csi/:id", ""},
};

const std::map<std::string_view, std::string_view> refusals_of_routes{
    // These routes always return an error.
    {"GET /v1/var/", "missing variable path"},
    {"PUT /v1/deployment/unblock/:uuid", "can't unblock"},
    {"GET /v1/client/allocation/:uuid/pause", "Enterprise only"},
    {"PUT /v1/client/allocation/:uuid/pause", "Enterprise only"},
    {"PUT /v1/operator/license", "Enterprise only"},
    // The cluster is not managed.
    {"GET /v1/cluster/ca", "cluster init"},
    {"PUT /v1/cluster/ca/rotate", "cluster init"},
    {"PUT /v1/cluster/join", "cluster init"},
    {"PUT /v1/cluster/readmit", "cluster init"},
    {"GET /v1/cluster/credentials/:id", "cluster init"},
    {"GET /v1/cluster/members", "cluster init"},
    {"DELETE /v1/cluster/member/:id", "cluster init"},
    {"GET /v1/cluster/tokens", "cluster init"},
    {"PUT /v1/cluster/tokens", "cluster init"},
    {"DELETE /v1/cluster/token/:id", "cluster init"},
    // The server has no webhook.
    {"PUT /v1/operator/webhook/test", "problem_webhook_url"},
    // The cluster has nothing to rebalance.
    {"GET /v1/operator/rebalance", "no rebalance"},
    {"DELETE /v1/operator/rebalance", "no rebalance"},
    // These routes need something that the cluster lacks: a WebSocket, a client caller, a canary, a claim, a failed
    // run or a CSI controller.
    {"PUT /v1/job/:id/retry", "cannot be retried"},
    {"GET /v1/job/:id/action", "websocket"},
    {"GET /v1/client/allocation/:uuid/exec", "websocket"},
    {"PUT /v1/allocation/:uuid/identities", "Permission denied"},
    {"PUT /v1/deployment/promote/:uuid", "healthy allocations"},
    {"DELETE /v1/volumes/claim/:uuid", "does not exist"},
    {"GET /v1/volumes/external", "no controller"},
    {"GET /v1/volumes/snapshot", "no controller"},
    {"PUT /v1/volumes/snapshot", "no controller"},
    {"DELETE /v1/volumes/snapshot", "no controller"},
    {"DELETE /v1/volume/csi/:id/delete", "no controller"},
};

std::string job_of_groups(std::string_view id, std::string_view groups) {
  return fmt::format(R"({{"Diff": true, "Job": {{"ID": "{}", "TaskGroups": [{}]}}}})", id, groups);
}

void add_jobs(std::vector<Input>& out, const std::string& route) {
  const auto add = [&](const char* what, std::string body, std::size_t size = 100) {
    out.push_back({route, what, std::move(body), "", size});
  };
  const std::string constraints = R"("Constraints": [<<,{"LTarget": "${meta.k#}", "Operand": "!=", "RTarget": "a"}>>])";
  const std::string ports = R"("Networks": [{"DynamicPorts": [<<,{"Label": "p#"}>>]}])";
  const std::string one_port = R"("Networks": [{"DynamicPorts": [{"Label": "p"}]}])";
  add("meta", job_body("web", R"("Meta": )" + meta_pairs));
  add("groups", job_of_groups("web", R"(<<,{"Name": "g#", "Tasks": [{"Name": "t", )" + exec_task + "}]}>>"), 10);
  add("tasks", job_of_groups("web", R"({"Name": "g", "Tasks": [<<,{"Name": "t#", )" + exec_task + "}>>]}"), 10);
  add("services", job_body("web", "", R"("Services": [<<,{"Name": "s#", "Provider": "nomad"}>>])"), 20);
  add("ports", job_body("web", "", ports));
  add("services with ports",
      job_body("web", "", ports, R"("Services": [<<,{"Name": "s#", "Provider": "nomad", "PortLabel": "p#"}>>])"), 20);
  add("checks",
      job_body("web", "", one_port + R"(, "Services": [{"Name": "s", "Provider": "nomad", "PortLabel": "p", "Checks": [
                   <<,{"Name": "c#", "Type": "tcp", "Interval": 5000000000, "Timeout": 1000000000}>>]}])"),
      20);
  add("tags", job_body("web", "", R"("Services": [{"Name": "s", "Provider": "nomad", "Tags": [<<,"t#">>]}])"));
  add("constraints", job_body("web", constraints, constraints, constraints), 20);
  add("affinities",
      job_body("web", R"("Affinities": [<<,{"LTarget": "${meta.k#}", "Operand": "=", "RTarget": "a", "Weight": 1}>>])"),
      20);
  add("spreads", job_body("web", R"("Spreads": [<<,{"Attribute": "${meta.k#}", "Weight": 1}>>])"), 20);
  add("datacenters", job_body("web", R"("Datacenters": ["dc1", <<,"dc#">>])"));
  add("templates", job_body("web", "", "", R"("Templates": [<<,{"DestPath": "local/#", "EmbeddedTmpl": "a"}>>])"), 20);
  add("template text",
      job_body("web", "", "", R"("Templates": [{"DestPath": "local/a", "EmbeddedTmpl": "<<{{ env \"A#\" }}\n>>"}])"));
  add("artifacts", job_body("web", "", "", R"("Artifacts": [<<,{"GetterSource": "https://files.example/#"}>>])"), 20);
  add("environment", job_body("web", "", "", R"("Env": )" + meta_pairs));
  add("volumes",
      job_body("web", "", R"("Volumes": {<<,"v#": {"Name": "v#", "Type": "host", "Source": "s#"}>>})",
               R"("VolumeMounts": [<<,{"Volume": "v#", "Destination": "/v#"}>>])"),
      20);
  add("spread targets",
      job_body("web",
               R"("Spreads": [{"Attribute": "${meta.a}", "Weight": 1, "SpreadTarget": [<<,{"Value": "v#"}>>]}])"));
  add("signals", job_body("web", "", constraints, R"("Templates": [
      <<,{"DestPath": "local/#", "EmbeddedTmpl": "a", "ChangeMode": "signal", "ChangeSignal": "SIGHUP"}>>])"),
      20);
  add("tasks and ports",
      job_of_groups("web", R"({"Name": "g", )" + ports + R"(, "Tasks": [<<,{"Name": "t#", )" + exec_task + "}>>]}"),
      20);
  add("cron specs", job_body("web", R"("Type": "batch", "Periodic": {"Specs": [<<,"0 0 29 2 *">>]})"), 20);
  // The stored job is a service, and a job cannot change its type.
  if (route == "PUT /v1/job/:id" || route == "PUT /v1/job/:id/plan")
    out.pop_back();
  else
    out.back().body.replace(out.back().body.find("web"), 3, "new");
}

void add_job_files(std::vector<Input>& out) {
  const auto add = [&](const char* what, const std::string& before, const std::string& in_job, std::size_t size) {
    const std::string text = before + "\njob \"web\" {\n" + in_job + "\n}\n";
    const std::string quoted = boost::json::serialize(boost::json::string_view(text));
    out.push_back({"PUT /v1/jobs/parse", what, R"({"Canonicalize": true, "JobHCL": )" + quoted + "}", "", size});
  };
  const std::string task = "{\ndriver = \"exec\"\nconfig {\ncommand = \"a\"\n}\n}\n";
  const std::string group = "group \"g\" {\ntask \"t\" " + task + "}\n";
  add("attributes", "", group + "meta {\n<<k# = \"v\"\n>>}", 100);
  add("locals", "locals {\n<<l# = \"v\"\n>>}", group + "meta {\n<<k# = local.l#\n>>}", 100);
  add("chained locals", "locals {\nl999999 = 0\n<<l# = local.l^ + 1\n>>}", group, 100);
  add("blocks of locals", "<<locals {\nl# = 1\n}\n>>", group, 100);
  add("variables", "<<variable \"v#\" {\ndefault = \"a\"\n}\n>>", group + "meta {\n<<k# = var.v#\n>>}", 100);
  add("groups", "", "<<group \"g#\" {\ntask \"t\" " + task + "}\n>>", 10);
  add("tasks", "", "group \"g\" {\n<<task \"t#\" " + task + ">>}", 10);
  add("constraints", "", group + "<<constraint {\nattribute = \"a#\"\nvalue = \"b\"\n}\n>>", 100);
  add("ports", "", "group \"g\" {\nnetwork {\n<<port \"p#\" {}\n>>}\ntask \"t\" " + task + "}", 100);
  add("dynamic blocks", "",
      group + "dynamic \"constraint\" {\nfor_each = [<<,\"a#\">>]\ncontent {\nattribute = constraint.value\n}\n}", 100);
}

std::string csi_volume_body(std::string_view members) {
  return fmt::format(R"({{"Volumes": [{{"ID": "data", "Name": "data", "PluginID": "disks", "RequestedCapabilities": [
      {{"AccessMode": "single-node-writer", "AttachmentMode": "file-system"}}], {}}}]}})",
                     members);
}

std::string auth_method_body(std::string_view name, std::string_view config) {
  return fmt::format(R"({{"Name": "{}", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "1h",
      "Config": {{"JWKSURL": "https://issuer.example/keys", {}}}}})",
                     name, config);
}

std::vector<Input> listed_inputs() {
  const std::string unread = R"("Unread": )" + unread_members + "}";
  const std::string selector = R"("AuthMethod": "ci", "BindType": "policy", "BindName": "reader",
      "Selector": "<<value.a != v# and >>value.a != b"})";
  const std::string host_volume = R"({"Volume": {"Name": "new", "PluginID": "mkdir", "Parameters": )" + meta_pairs;
  const std::string named_other = R"({"Name": "other", "Meta": )" + meta_pairs + "}";
  const std::string named_gpu = R"({"Name": "gpu", "Meta": )" + meta_pairs + "}";
  const std::string policy_links = R"("Policies": [<<,{"Name": "reader"}>>]})";
  const std::string audiences = R"("BoundAudiences": [<<,"a#">>])";
  std::vector<Input> out{
      {"PUT /v1/jobs/statuses", "jobs", R"({"Jobs": [{"ID": "web"}, <<,{"ID": "job-#"}>>]})"},
      {"GET /v1/jobs/statuses", "filter", "", filter_of_terms, 5},
      {"PUT /v1/deployment/unblock/:uuid", "members", R"({"DeploymentID": "$DEPLOYMENT", )" + unread},
      {"PUT /v1/client/allocation/:uuid/pause", "members", R"({"ScheduleState": "pause", )" + unread},
      {"PUT /v1/job/:id/evaluate", "members", R"({"JobID": "web", )" + unread},
      {"PUT /v1/job/:id/scale", "meta", R"({"Target": {"Group": "g1000000"}, "Count": 2, "Meta": )" + meta_pairs + "}",
       "", 50},
      {"PUT /v1/job/:id/dispatch", "payload", R"({"Payload": "<<YWJj>>"})"},
      {"PUT /v1/job/:id/dispatch/payload", "payload", "<<payload >>"},
      {"PUT /v1/job/:id/revert", "members", R"({"JobID": "web", "JobVersion": 0, )" + unread},
      {"PUT /v1/job/:id/stable", "members", R"({"JobID": "web", "JobVersion": 0, "Stable": true, )" + unread},
      {"PUT /v1/job/:id/versions/:tag/tag", "description", R"({"Version": 0, "Description": "<<words >>"})"},
      {"PUT /v1/node/pools", "meta", named_gpu},
      {"PUT /v1/node/pool/:id", "meta", named_gpu},
      {"PUT /v1/node/:uuid/eligibility", "members", R"({"Eligibility": "ineligible", )" + unread},
      {"PUT /v1/node/:uuid/drain", "meta", R"({"DrainSpec": {"Deadline": 1000000000}, "Meta": )" + meta_pairs + "}"},
      {"DELETE /v1/evaluations", "IDs", R"({"EvalIDs": [<<,"$ORPHAN">>]})"},
      {"DELETE /v1/evaluations", "filter", R"({"Filter": "<<JobID != j# and >>JobID != web"})", "", 10},
      {"PUT /v1/deployment/pause/:uuid", "members", R"({"DeploymentID": "$DEPLOYMENT", "Pause": true, )" + unread},
      {"PUT /v1/deployment/promote/:uuid", "groups", R"({"DeploymentID": "$DEPLOYMENT", "Groups": [<<,"g">>]})"},
      {"PUT /v1/deployment/allocation-health/:uuid", "IDs",
       R"({"DeploymentID": "$DEPLOYMENT", "HealthyAllocationIDs": [<<,"$ALLOC">>]})"},
      {"PUT /v1/client/allocation/:uuid/restart", "members", R"({"TaskName": "t", )" + unread},
      {"PUT /v1/client/allocation/:uuid/signal", "members", R"({"Signal": "SIGHUP", "Task": "t", )" + unread},
      {"PUT /v1/client/metadata", "meta", R"({"Meta": )" + meta_pairs + "}"},
      {"PUT /v1/agent/join", "addresses", "", "<<address=s#.example&>>", 10},
      {"PUT /v1/agent/servers", "addresses", "", "<<address=s#.example:4647&>>", 10},
      {"PUT /v1/agent/schedulers/config", "types",
       R"({"num_schedulers": 0, "enabled_schedulers": ["_core", <<,"batch">>]})"},
      {"GET /v1/event/stream", "topics", "", "<<topic=Job:j#&>>"},
      {"PUT /v1/operator/snapshot", "bytes", "<<archive >>"},
      {"PUT /v1/operator/autopilot/configuration", "blanks", R"({"CleanupDeadServers": true<< >>})"},
      {"PUT /v1/operator/scheduler/configuration", "members", R"({"SchedulerAlgorithm": "spread", )" + unread},
      {"PUT /v1/jobs/plan", "allocations",
       R"({"Changes": [{"JobID": "web", "Action": "stop-allocations", "AllocIDs": [<<,"$ALLOC">>]}]})"},
      {"PUT /v1/jobs/plan", "jobs", R"({"Changes": [<<,{"JobID": "j#", "Action": "stop"}>>]})"},
      {"PUT /v1/nodes/drain/plan", "nodes", R"({"NodeIDs": [<<,"$NODE">>]})"},
      {"PUT /v1/cluster/join", "blanks", "{<< >>}"},
      {"PUT /v1/cluster/readmit", "blanks", "{<< >>}"},
      {"PUT /v1/cluster/hint", "blanks", "{<< >>}"},
      {"PUT /v1/cluster/tokens", "blanks", "{<< >>}"},
      {"PUT /v1/operator/rebalance/plan", "blanks", "{<< >>}"},
      {"PUT /v1/operator/rebalance", "jobs", R"({"Jobs": [<<,"web">>]})"},
      {"PUT /v1/search", "prefix", R"({"Context": "all", "Prefix": "<<j>>"})", "", 3},
      {"PUT /v1/search/fuzzy", "text", R"({"Context": "all", "Text": "<<0>>"})", "", 3},
      {"PUT /v1/namespaces", "meta", named_other},
      {"PUT /v1/namespace", "meta", named_other},
      {"PUT /v1/namespace/:id", "meta", named_other},
      {"PUT /v1/var/:id", "items", R"({"Items": )" + meta_pairs + "}"},
      {"PUT /v1/acl/policy/:id", "namespaces",
       R"({"Name": "reader", "Rules": "<<namespace \"n#-*\" { policy = \"read\" }\n>>"})", "", 20},
      {"PUT /v1/acl/policy/:id", "paths",
       R"({"Name": "reader", "Rules": "namespace \"a\" { variables { <<path \"p#/*\" { capabilities = [\"read\"] }\n>> } }"})",
       "", 20},
      {"PUT /v1/acl/token", "policies", R"({"Type": "client", "Policies": [<<,"p#">>]})"},
      {"PUT /v1/acl/token", "roles", R"({"Type": "client", "Roles": [<<,{"Name": "readers"}>>]})"},
      {"PUT /v1/acl/token/:uuid", "policies", R"({"AccessorID": "$TOKEN", "Type": "client", "Policies": [<<,"p#">>]})"},
      {"PUT /v1/acl/token/onetime/exchange", "members", R"({"OneTimeSecretID": "$ONCE", )" + unread},
      {"PUT /v1/acl/role", "policies", R"({"Name": "new", )" + policy_links},
      {"PUT /v1/acl/role/:uuid", "policies", R"({"ID": "$ROLE", "Name": "readers", )" + policy_links},
      {"PUT /v1/acl/auth-method", "audiences", auth_method_body("new", audiences)},
      {"PUT /v1/acl/auth-method/:id", "claims", auth_method_body("ci", R"("ClaimMappings": {<<,"c#": "n#">>})")},
      {"PUT /v1/acl/login", "token", R"({"AuthMethodName": "ci", "LoginToken": "eyJhbGciOiJSUzI1NiJ9.e30.<<AAAA>>"})"},
      {"PUT /v1/acl/oidc/auth-url", "nonce",
       R"({"AuthMethodName": "sso", "RedirectURI": "https://ui.example/", "ClientNonce": "<<n>>"})", "", 10},
      {"PUT /v1/acl/oidc/complete-auth", "code",
       R"({"AuthMethodName": "sso", "RedirectURI": "https://ui.example/", "ClientNonce": "n", "State": "s", "Code": "<<c>>"})"},
      {"PUT /v1/acl/identity/client-introduction-token", "name", R"({"NodeName": "<<n>>"})"},
      {"PUT /v1/acl/binding-rule", "selector", "{" + selector, "", 20},
      {"PUT /v1/acl/binding-rule/:uuid", "selector", R"({"ID": "$RULE", )" + selector, "", 20},
      {"PUT /v1/volumes", "volumes", R"({"Volumes": [<<,{"ID": "new#", "PluginID": "disks", "RequestedCapabilities": [
           {"AccessMode": "single-node-writer", "AttachmentMode": "file-system"}]}>>]})",
       "", 10},
      {"PUT /v1/volumes/snapshot", "snapshots", R"({"Snapshots": [<<,{"SourceVolumeID": "data", "Name": "s#"}>>]})"},
      {"PUT /v1/volume/host/create", "parameters", host_volume + "}}"},
      {"PUT /v1/volume/host/register", "parameters", host_volume + R"(, "NodeID": "$NODE", "HostPath": "/srv"}})"},
      {"PUT /v1/volume/csi/:id/create", "context", csi_volume_body(R"("Context": )" + meta_pairs)},
      {"PUT /v1/volume/csi/:id", "context", csi_volume_body(R"("Context": )" + meta_pairs)},
  };
  for (const char* route : {"PUT /v1/jobs", "PUT /v1/job/:id", "PUT /v1/job/:id/plan", "PUT /v1/validate/job"})
    add_jobs(out, route);
  add_job_files(out);
  return out;
}

std::vector<Edge> listed_edges() {
  std::vector<Edge> out;
  const auto bytes = [&](const char* route, const char* what, std::string body) {
    out.push_back({{route, what, std::move(body), "", state::max_row_bytes / 1024}, state::max_row_bytes});
  };
  const auto items = [&](const char* route, const char* what, std::string body) {
    out.push_back({{route, what, std::move(body), "", state::max_row_items}, state::max_row_items});
  };
  const auto levels = [&](const char* route, const char* what, std::string body) {
    out.push_back({{route, what, std::move(body), "", wire::protobuf::max_json_depth}, wire::protobuf::max_json_depth});
  };
  const std::string large = '"' + kibibytes + '"';
  const std::string large_meta = R"("Meta": {"a": )" + large + "}";
  const std::string scale = R"({"Target": {"Group": "g1000000"}, "Count": 2, )";
  bytes("PUT /v1/jobs", "bytes of meta", job_body("edge", large_meta));
  bytes("PUT /v1/job/:id", "bytes of a template",
        job_body("web", "", "", R"("Templates": [{"DestPath": "local/a", "EmbeddedTmpl": )" + large + "}]"));
  bytes("PUT /v1/job/:id/versions/:tag/tag", "bytes of a description",
        R"({"Version": 1, "Description": )" + large + "}");
  bytes("PUT /v1/namespace/:id", "bytes of meta", R"({"Name": "other", )" + large_meta + "}");
  bytes("PUT /v1/node/pool/:id", "bytes of meta", R"({"Name": "gpu", )" + large_meta + "}");
  bytes("PUT /v1/node/:uuid/drain", "bytes of meta", R"({"DrainSpec": {"Deadline": 1000000000}, )" + large_meta + "}");
  bytes("PUT /v1/acl/auth-method", "bytes of an audience",
        auth_method_body("edge", R"("BoundAudiences": [)" + large + "]"));
  bytes("PUT /v1/volume/csi/:id", "bytes of context", csi_volume_body(R"("Context": {"a": )" + large + "}"));
  bytes("PUT /v1/volume/host/create", "bytes of parameters",
        R"({"Volume": {"Name": "edge", "PluginID": "mkdir", "Parameters": {"a": )" + large + "}}}");
  items("PUT /v1/jobs", "datacenters", job_body("edge", R"("Datacenters": [<<,"d#">>])"));
  items("PUT /v1/namespace/:id", "items of meta", R"({"Name": "other", "Meta": )" + meta_pairs + "}");
  items("PUT /v1/acl/auth-method", "audiences", auth_method_body("edge", R"("BoundAudiences": [<<,"a">>])"));
  levels("PUT /v1/jobs", "levels of a scaling policy",
         job_body("edge", "", R"("Scaling": {"Min": 1, "Max": 3, "Policy": {"a": )" + nested_lists + "}}"));
  levels("PUT /v1/jobs", "levels of a driver's configuration",
         job_of_groups("edge", R"({"Name": "g", "Tasks": [{"Name": "t", "Driver": "other", "Config": {"a": )" +
                                   nested_lists + "}}]}"));
  levels("PUT /v1/job/:id/scale", "levels of meta", scale + R"("Meta": {"a": )" + nested_lists + "}}");
  levels("PUT /v1/job/:id/scale", "levels of meta, without a count",
         R"({"Target": {"Group": "g1000000"}, "Meta": {"a": )" + nested_lists + "}}");
  out.push_back({{"PUT /v1/job/:id/scale", "bytes of a message", scale + R"("Message": "<<m>>"})", "",
                  state::max_scaling_event_bytes},
                 state::max_scaling_event_bytes});
  out.push_back({{"PUT /v1/jobs", "cron specs",
                  job_body("cron", R"("Type": "batch", "Periodic": {"Specs": [<<,"@daily">>]})"), "", cron::max_specs},
                 cron::max_specs});
  out.push_back({{"PUT /v1/jobs", "bytes of an ID", job_body("<<j>>"), "", 1024}, 1024});
  // The limit is the same as in Nomad.
  out.push_back({{"PUT /v1/job/:id/dispatch/payload", "bytes of a payload", "<<p>>", "", 16'384}, 16'384});
  out.push_back({{"PUT /v1/var/:id", "bytes of an item", R"({"Items": {"a": )" + large + "}}", "", 64}, 64});
  return out;
}

}  // namespace

std::string expand(std::string_view pattern, std::size_t size, Rng& rng) {
  std::string out;
  std::vector<std::size_t> numbers;
  for (auto open = pattern.find("<<"); open != std::string_view::npos; open = pattern.find("<<")) {
    const auto close = pattern.find(">>", open);
    std::string_view text = pattern.substr(open + 2, close - open - 2);
    out += pattern.substr(0, open);
    pattern.remove_prefix(close + 2);
    const bool commas = text.starts_with(',');
    if (commas) text.remove_prefix(1);
    const bool is_numbered = text.contains('#');
    if (is_numbered && numbers.empty()) {
      numbers.resize(size);
      std::iota(numbers.begin(), numbers.end(), 1'000'000);
      rng.shuffle(numbers);
    }
    for (std::size_t at = 0; at < size; ++at) {
      if (commas && at > 0) out += ',';
      std::string_view rest = text;
      for (std::size_t mark = 0; is_numbered && (mark = rest.find_first_of("#^")) != std::string_view::npos;) {
        out += rest.substr(0, mark);
        out += std::to_string(numbers[at] - (rest[mark] == '^' ? 1 : 0));
        rest.remove_prefix(mark + 1);
      }
      out += rest;
    }
  }
  out += pattern;
  return out;
}

std::string job_body(std::string_view id, std::string_view of_job, std::string_view of_group,
                     std::string_view of_task) {
  const auto more = [](std::string_view members) { return members.empty() ? "" : ", " + std::string(members); };
  return fmt::format(
      R"({{"Diff": true, "Job": {{"ID": "{}"{}, "TaskGroups": [{{"Name": "g"{}, "Tasks": [{{"Name": "t", {}{}}}]}}]}}}})",
      id, more(of_job), more(of_group), exec_task, more(of_task));
}

std::string name_of_route(const Route& route) {
  const char* const method = route.method == Method::get ? "GET" : route.method == Method::put ? "PUT" : "DELETE";
  return fmt::format("{} {}", method, route.path);
}

std::string path_of_route(std::string_view route) {
  std::string path(route.substr(route.find(' ') + 1));
  const auto* const id =
      std::ranges::find_if(ids_in_paths, [&](const auto& one) { return path.starts_with(one.first); });
  for (const std::string_view name : {":id", ":uuid"})
    if (const auto at = path.find(name); at != std::string::npos)
      path.replace(at, name.size(), id != std::end(ids_in_paths) ? id->second : "unknown");
  if (const auto at = path.find(":tag"); at != std::string::npos)
    path.replace(at, 4, route.starts_with("DELETE") ? "first" : "golden");
  if (route == "DELETE /v1/service/:id") path += "/$ALLOC";
  return path;
}

std::vector<Input> inputs_of(const Route& route) {
  static const std::vector<Input> listed = listed_inputs();
  const std::string name = name_of_route(route);
  std::vector<Input> out;
  std::ranges::copy_if(listed, std::back_inserter(out), [&](const Input& one) { return one.route == name; });
  const auto plain = routes_without_body.find(name);
  if (!out.empty() || (plain == routes_without_body.end() && route.method != Method::get)) return out;
  const std::string query = plain != routes_without_body.end() ? plain->second + "&" : "";
  out.push_back({name, "parameters", "", query + "<<unread#=1&>>"});
  out.push_back({name, "members", unread_members, query});
  if (route.method == Method::get) out.push_back({name, "filter", "", query + filter_of_terms, 5});
  return out;
}

std::string_view expected_refusal(std::string_view route) {
  const auto found = refusals_of_routes.find(route);
  return found == refusals_of_routes.end() ? "" : found->second;
}

const std::vector<Edge>& edges() {
  static const std::vector<Edge> all = listed_edges();
  return all;
}

}  // namespace core::api::tests
