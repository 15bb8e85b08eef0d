// Checks whether a cluster's servers, nodes, namespaces, node pools and key providers can be migrated. Arguments use
// the JSON format of Nomad's API.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "agent/cli/migrate/findings.hpp"
#include "core/model/job.hpp"

namespace agent::cli::migrate {

class ClusterCheck {
 public:
  /// `version` is a string such as "2.0.5" or "1.10.3+ent".
  void add_server(const std::string& name, const std::string& version);
  /// Accepts a full node, or a list entry fetched with `resources=true&os=true`.
  void add_node(const Json& node);
  void add_namespace(const Json& name_space);
  void add_node_pool(const Json& pool);
  void add_job(const core::model::Job& job);
  void set_heartbeat_grace(core::Duration grace) { heartbeat_grace_ = grace; }
  /// Checks a server's `keyring` blocks.
  void add_key_providers(const Json& providers);
  /// Adds a finding. Findings with the same severity, kind and message are merged into one that lists the affected
  /// names.
  void add(Severity severity, const std::string& kind, const std::string& message, const std::string& name = "");

  bool is_enterprise() const { return is_enterprise_; }
  /// Returns the findings, most severe first.
  std::vector<Finding> findings() const;

 private:
  void add_dropped(const char* what, const Json& given, const Json& kept);

  std::map<std::tuple<Severity, std::string, std::string>, std::vector<std::string>> names_;
  bool is_enterprise_ = false;
  bool deletes_services_ = false;  // of down nodes
  core::Duration heartbeat_grace_{};
  std::size_t nodes_ = 0;                     // that are not down
  std::vector<std::string> service_readers_;  // jobs whose templates list Nomad services
};

}  // namespace agent::cli::migrate
