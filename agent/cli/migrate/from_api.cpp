#include "agent/cli/migrate/from_api.hpp"

#include <memory>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/migrate/cluster_check.hpp"
#include "agent/cli/migrate/import_check.hpp"
#include "agent/cli/migrate/job_check.hpp"
#include "core/acl/policy.hpp"
#include "core/base/check.hpp"
#include "core/base/function_ref.hpp"
#include "core/describe/json.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/restore.hpp"

namespace agent::cli::migrate {
namespace {

constexpr std::size_t items_per_page = 250;
constexpr std::size_t max_pages = 10'000;
constexpr std::uint16_t bad_request_status = 400;
constexpr std::uint16_t not_found_status = 404;

class ClusterReader {
 public:
  ClusterReader(Api& api, const core::cron::TimeZones& zones) : api_(api), zones_(zones) {
    core::state::SnapshotHead head;
    head.index = 1;
    head.table_indexes.assign(core::state::common_table_count, head.index);
    keep(head);
  }

  std::expected<Findings, std::string> read() && {
    if (auto known = read_token(); !known) return std::unexpected(std::move(known.error()));
    read_servers();
    read_settings();
    each_in("/v1/namespaces", {}, "Namespaces", [&](const Json& one) { cluster_.add_namespace(one); });
    each_in("/v1/node/pools", {}, "Node pools", [&](const Json& one) { cluster_.add_node_pool(one); });
    each_in("/v1/nodes", {{"resources", "true"}, {"os", "true"}}, "Nodes",
            [&](const Json& one) { cluster_.add_node(one); });
    if (cluster_.is_enterprise())
      each_in("/v1/sentinel/policies", {}, "Sentinel policies", [&](const Json& one) {
        cluster_.add(Severity::differs, "enterprise", "This agent does not enforce Sentinel policies",
                     text(one, "Name"));
      });
    each_in("/v1/jobs", {{"namespace", "*"}}, "Jobs", [&](const Json& stub) { read_job(stub); });
    each_in("/v1/deployments", {{"namespace", "*"}}, "Deployments", [&](const Json& one) { read_deployment(one); });
    each_in("/v1/vars", {{"namespace", "*"}}, "Locks", [&](const Json& stub) { read_lock(stub); });
    if (reads_policies_) each_in("/v1/acl/policies", {}, "ACL policies", [&](const Json& stub) { read_policy(stub); });
    const auto state = std::move(rows_).finish();
    if (!state) return std::unexpected(state.error());
    check_losses(*state, losses_, found_, cluster_);
    found_.cluster = cluster_.findings();
    return std::move(found_);
  }

  ClusterCheck read_only_servers() && {
    read_servers();
    read_settings();
    for (const std::string& what : found_.unread) cluster_.add(Severity::note, "unread", "Not checked: " + what);
    return std::move(cluster_);
  }

 private:
  // Checks that the token is a management token. With any other token, list endpoints silently omit the objects that
  // the token cannot read.
  std::expected<void, std::string> read_token() {
    const auto token = api_.get("/v1/acl/token/self");
    if (!token) {
      const bool has_no_acls =
          token.error().status == bad_request_status && token.error().body.contains("ACL support disabled");
      if (has_no_acls) return {};
      // Servers return 404 for a workload identity. Older servers also return it when no token is sent.
      if (token.error().status != not_found_status) return std::unexpected(token.error().text);
    }
    if (token && text(*token, "AccessorID") == "acls-disabled") return {};
    reads_policies_ = token && text(*token, "Type") == "management";
    if (!reads_policies_)
      found_.unread.emplace_back(
          "Namespaces and jobs that the token cannot read are omitted from Nomad's lists. Use a management token.");
    return {};
  }

  void read_servers() {
    const auto answer = get("/v1/agent/members", {}, "Servers");
    if (!answer) return;
    region_ = api_.options().region.empty() ? text(*answer, "ServerRegion") : api_.options().region;
    bool has_server = false;
    for (const Json& member : items(*answer, "Members")) {
      if (text(member, "Status") == "left") continue;
      const Json& tags = at(member, "Tags");
      const bool is_of_region = text(tags, "region") == region_;
      has_server = has_server || is_of_region;
      if (is_of_region)
        cluster_.add_server(text(member, "Name"), text(tags, "build"));
      else if (other_regions_.insert(text(tags, "region")).second)
        cluster_.add(Severity::note, "region", "Other regions must be checked separately", text(tags, "region"));
    }
    if (!has_server)
      found_.unread.push_back(fmt::format("Servers: the agent reports no servers in region \"{}\"", region_));
  }

  // Checks the server configuration. An agent reports only its own configuration, so the address must be that of a
  // server in the region.
  void read_settings() {
    const auto self = get("/v1/agent/self", {}, "The servers' keyring settings");
    if (!self) return;
    const Json& config = at(*self, "config");
    if (!truth(at(config, "Server"), "Enabled") || (!region_.empty() && text(config, "Region") != region_)) {
      found_.unread.emplace_back(
          "The servers' keyring settings: the address does not belong to a server in the region");
      return;
    }
    cluster_.set_heartbeat_grace(core::Duration(number(at(config, "Server"), "HeartbeatGrace")));
    cluster_.add_key_providers(at(config, "KEKProviders"));
    if (truth(at(config, "Audit"), "Enabled"))
      cluster_.add(Severity::differs, "enterprise",
                   "Audit logging is enabled, and this agent has its own audit log: compare their settings");
  }

  void read_job(const Json& stub) {
    JobFindings job{text(stub, "Namespace"), text(stub, "ID"), text(stub, "Type"), text(stub, "Status")};
    if (!text(stub, "ParentID").empty() && job.status == "dead") {
      ++found_.ended_launches;
      return;
    }
    const auto whole = api_.get("/v1/job/" + url_escaped(job.id), {{"namespace", job.name_space}});
    if (!whole && whole.error().status == not_found_status && whole.error().body.contains("job not found"))
      return;  // the job was purged after it was listed
    // If the job ID looks like "x/summary", Nomad treats the suffix as part of the API route and returns a different
    // object.
    if (!whole || text(*whole, "ID") != job.id) {
      found_.unread.push_back(fmt::format("Job \"{}\" in namespace \"{}\": {}", job.id, job.name_space,
                                          whole ? "the response does not contain this job" : whole.error().text));
      return;
    }
    CheckedJob checked = check_job_json(*whole, zones_);
    job.findings = std::move(checked.findings);
    if (checked.job != nullptr) {
      cluster_.add_job(*checked.job);
      const core::state::JobRecord record{checked.job};
      const std::string why_not = core::server::refusal_of_rows(core::state::PutRows{{{record}}, {}});
      if (why_not.empty())
        keep(record);
      else
        job.findings.push_back({Severity::blocked, "import", "The job cannot be imported: " + why_not});
    }
    found_.jobs.push_back(std::move(job));
  }

  void read_deployment(const Json& given) {
    auto read = core::describe::from_json<core::model::Deployment>(given);
    if (!read)
      return found_.unread.push_back(fmt::format("Deployment \"{}\": {}", text(given, "ID"), read.error().text()));
    keep(core::state::DeploymentRecord{std::make_shared<const core::model::Deployment>(std::move(*read))});
  }

  // Records the variable if it is locked. Only its metadata is kept, because the list response does not include the
  // items.
  void read_lock(const Json& stub) {
    core::model::Variable variable;
    variable.namespace_ = text(stub, "Namespace");
    variable.path = text(stub, "Path");
    variable.lock.id = text(at(stub, "Lock"), "ID");
    if (!variable.lock.id.empty())
      keep(core::state::VariableRecord{std::make_shared<const core::model::Variable>(std::move(variable))});
  }

  void read_policy(const Json& stub) {
    const std::string name = text(stub, "Name");
    const auto policy = get("/v1/acl/policy/" + url_escaped(name), {}, fmt::format("ACL policy \"{}\"", name));
    if (!policy) return;
    if (const auto rules = core::acl::parse(text(*policy, "Rules")); !rules)
      losses_.push_back({"records", fmt::format("ACLPolicy {}: {}", name, rules.error())});
  }

  void keep(const core::state::Record& record) {
    core::check(rows_.add(record).has_value(), "a row can be added after the snapshot header");
  }

  std::optional<Json> get(std::string_view path, const Query& query, std::string_view what) {
    auto answer = api_.get(path, query);
    if (answer) return std::move(*answer);
    found_.unread.push_back(fmt::format("{}: {}", what, answer.error().text));
    return std::nullopt;
  }

  void each_in(std::string_view path, Query query, std::string_view what,
               core::base::FunctionRef<void(const Json&)> visit) {
    query["per_page"] = std::to_string(items_per_page);
    std::set<std::string> tokens;
    while (const auto page = get(path, query, what)) {
      if (!page->is_array()) return found_.unread.push_back(fmt::format("{}: the response is not a list", what));
      const std::string next = api_.next_token();
      for (const Json& item : items(*page)) visit(item);
      if (next.empty()) return;
      if (!tokens.insert(next).second || tokens.size() == max_pages)
        return found_.unread.push_back(fmt::format("{}: pagination did not terminate", what));
      query["next_token"] = next;
    }
  }

  Api& api_;
  const core::cron::TimeZones& zones_;
  Findings found_;
  ClusterCheck cluster_;
  core::state::Restore rows_;  // the rows that check_losses() needs
  std::vector<core::migration::Loss> losses_;
  bool reads_policies_ = false;
  std::string region_;  // the region being checked; empty if unknown
  std::set<std::string> other_regions_;
};

}  // namespace

std::expected<Findings, std::string> check_cluster(Api& api, const core::cron::TimeZones& zones) {
  return ClusterReader(api, zones).read();
}

ClusterCheck check_servers(Api& api) { return ClusterReader(api, {}).read_only_servers(); }

}  // namespace agent::cli::migrate
