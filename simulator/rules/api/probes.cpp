// The routes of which the model knows only the required permission and the status. The users request them with the ID
// of an object that does not exist, and with an empty object as the body.
#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

template <int Status>
Expected status_only(Attempt&) {
  return {Status};
}

Expected refused_one_off(Attempt& attempt) { return {accepts_jobs(attempt) ? Expected::any_refusal : 403}; }

constexpr Handler allowed = status_only<Expected::not_denied>;
constexpr Handler refused = status_only<Expected::any_refusal>;
constexpr auto local = Route::Effect::local_read;

constexpr Route probe_table[] = {
    {"GET /v1/allocations", "", "namespace:read-job", status_only<200>},
    {"GET /v1/evaluations", "", "namespace:read-job", status_only<200>},
    {"GET /v1/evaluations/count", "", "namespace:read-job", status_only<200>},
    {"GET /v1/deployments", "", "namespace:read-job", status_only<200>},
    {"GET /v1/services", "", "namespace:read-job", status_only<200>},
    {"GET /v1/service/*", "", "namespace:read-job", status_only<200>},
    {"GET /v1/jobs/health", "", "namespace:read-job", status_only<200>},
    {"GET /v1/jobs/statuses", "", "namespace:read-job", status_only<200>},
    {"GET /v1/job/*/allocations", "", "namespace:read-job", status_only<200>},
    {"GET /v1/job/*/evaluations", "", "namespace:read-job", status_only<200>},
    {"GET /v1/job/*/deployments", "", "namespace:read-job", status_only<200>},
    {"GET /v1/job/*/deployment", "", "namespace:read-job", status_only<200>},
    {"GET /v1/evaluation/*/allocations", "", "namespace:read-job", status_only<200>},
    {"GET /v1/deployment/allocations/*", "", "namespace:read-job", status_only<200>},
    {"GET /v1/allocation/*", "", "namespace:read-job", status_only<404>},
    {"GET /v1/evaluation/*", "", "namespace:read-job", status_only<404>},
    {"GET /v1/deployment/*", "", "namespace:read-job", status_only<404>},
    {"GET /v1/job/*/actions", "", "namespace:read-job", status_only<404>},
    {"GET /v1/job/*/services", "", "namespace:read-job", allowed},
    {"GET /v1/allocation/*/services", "", "namespace:read-job", allowed},
    {"GET /v1/allocation/*/checks", "", "namespace:read-job", allowed, local},
    {"GET /v1/client/allocation/*/stats", "", "namespace:read-job", allowed, local},
    {"GET /v1/client/allocation/*/checks", "", "namespace:read-job", allowed, local},
    {"PUT /v1/job/*/evaluate", "", "namespace:evaluate-job", status_only<404>},
    {"PUT /v1/jobs/parse", "", "namespace:parse-job", status_only<400>, local},
    {"GET /v1/scaling/policy/*", "", "namespace:read-scaling-policy", status_only<404>},
    {"PUT /v1/job/*/periodic/force", "", "namespace:force-periodic-job", refused},
    {"PUT /v1/job/*/hold", "", "namespace:register-job", refused},
    {"PUT /v1/job/*/release", "", "namespace:register-job", refused},
    {"PUT /v1/allocation/*/stop", "", "namespace:alloc-lifecycle", refused},
    {"PUT /v1/client/allocation/*/restart", "", "namespace:alloc-lifecycle", refused, local},
    {"PUT /v1/client/allocation/*/signal", "", "namespace:alloc-lifecycle", refused, local},
    {"DELETE /v1/service/web/*", "", "namespace:delete-service-registration", refused},
    {"PUT /v1/deployment/fail/*", "", "namespace:fail-deployment", refused},
    {"PUT /v1/deployment/pause/*", "", "namespace:pause-deployment", refused},
    {"PUT /v1/deployment/promote/*", "", "namespace:promote-deployment", refused},
    {"PUT /v1/deployment/unblock/*", "", "namespace:unblock-deployment", refused},
    {"PUT /v1/deployment/allocation-health/*", "", "namespace:set-alloc-health-deployment", refused},
    {"GET /v1/client/fs/logs/*", "", "namespace:read-logs", refused, local},
    {"GET /v1/client/fs/cat/*", "", "namespace:read-fs", refused, local},
    {"GET /v1/client/fs/readat/*", "", "namespace:read-fs", refused, local},
    {"GET /v1/client/fs/ls/*", "", "namespace:read-fs", refused, local},
    {"GET /v1/client/fs/stat/*", "", "namespace:read-fs", refused, local},
    {"GET /v1/client/fs/stream/*", "", "namespace:read-fs", refused, local},
    {"GET /v1/client/allocation/*/exec", "", "namespace:alloc-exec", refused, local},
    {"PUT /v1/client/allocation/*/gc", "", "namespace:gc-allocation", refused, local},
    {"PUT /v1/client/allocation/*/pause", "", "namespace:pause-allocation", refused, local},
    {"DELETE /v1/volumes/claim/*", "", "namespace:host-volume-delete", refused},
    {"PUT /v1/volume/host/register", "", "namespace:host-volume-register", refused},
    {"DELETE /v1/volume/csi/*/delete", "", "namespace:csi-write-volume plugin:read", refused},
    {"DELETE /v1/volume/csi/*/detach", "", "namespace:csi-mount-volume plugin:read", refused},
    {"GET /v1/volumes/claims", "", "namespace:host-volume-read", status_only<200>},
    {"GET /v1/plugins?type=csi", "", "plugin:list", status_only<200>},
    {"GET /v1/plugin/csi/*", "", "plugin:read", status_only<404>},
    {"GET /v1/nodes", "", "node:read", status_only<200>},
    {"GET /v1/nodes/topology", "", "node:read", status_only<200>},
    {"GET /v1/agent/members", "", "node:read", status_only<200>, local},
    {"GET /v1/node/*/allocations", "", "node:read", status_only<200>},
    {"GET /v1/node/*", "", "node:read", status_only<404>},
    {"GET /v1/client/metadata", "", "node:read", allowed, local},
    {"PUT /v1/node/*/evaluate", "", "node:write", refused},
    {"PUT /v1/node/*/eligibility", "", "node:write", refused},
    {"PUT /v1/node/*/drain", "", "node:write", refused},
    {"PUT /v1/node/*/purge", "", "node:write", refused},
    {"GET /v1/node/pool/*/jobs", "", "node_pool:read", allowed},
    {"GET /v1/agent/self", "", "agent:read", status_only<200>, local},
    {"GET /v1/agent/waits", "", "agent:read", status_only<200>, local},
    {"GET /v1/agent/servers", "", "agent:read", allowed, local},
    {"GET /v1/agent/schedulers", "", "agent:read", allowed, local},
    {"GET /v1/agent/schedulers/config", "", "agent:read", allowed, local},
    {"PUT /v1/agent/join", "", "agent:write", refused, local},
    {"PUT /v1/agent/force-leave", "", "agent:write", refused, local},
    {"PUT /v1/agent/servers", "", "agent:write", refused, local},
    {"GET /v1/operator/upgrade-check/vault-workload-identity", "", "operator:read", status_only<200>},
    {"GET /v1/operator/raft/configuration", "", "management", status_only<200>},
    {"GET /v1/acl/replication", "", "management", status_only<200>},
    {"PUT /v1/system/reconcile/summaries", "", "management", status_only<200>},
    {"DELETE /v1/evaluations", "", "management", refused},
    {"DELETE /v1/operator/raft/peer", "", "management", refused},
    {"GET /v1/status/index", "", "token", status_only<200>},
    {"GET /v1/acl/capabilities", "", "token", status_only<200>},
    {"GET /v1/status/peers", "", "none", status_only<200>, local},
    {"GET /v1/regions", "", "none", status_only<200>, local},
    {"PUT /v1/acl/bootstrap", "", "none", status_only<400>},
    {"GET /v1/client/allocation/*/port-forward", "", "namespace:alloc-exec", refused, local},
    {"PUT /v1/job/*/exec", "", "namespace:alloc-exec", refused_one_off},
};

}  // namespace

std::span<const Route> probe_routes() { return probe_table; }

std::vector<std::string> permission_probes() {
  std::vector<std::string> out;
  for (const Route& route : probe_table) {
    std::string& request = out.emplace_back(route.pattern);
    if (request.contains('*')) request.replace(request.find('*'), 1, "00000000-0000-4000-8000-000000000000");
  }
  return out;
}

}  // namespace simulator::api_model
