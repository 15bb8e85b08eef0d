#include "agent/config/audit.hpp"

#include "core/base/glob.hpp"
#include "core/base/text.hpp"

namespace agent::config {

std::optional<unsigned> audit_mode(const AuditSink& sink) {
  const auto mode = core::base::parse_number<unsigned>(sink.mode, 8);
  return mode && *mode <= 0777 ? mode : std::nullopt;
}

std::vector<std::string> check_audit(const AgentConfig& config) {
  std::vector<std::string> out;
  if (config.audit_.enabled != true) return out;
  const auto require = [&](bool holds, const char* error) {
    if (!holds) out.emplace_back(error);
  };
  const AuditSink sink = config.audit_.only_sink();
  require(config.audit_.sink.size() <= 1, "audit.sink may be given only once");
  require(sink.type == "file", R"(audit.sink.type must be "file")");
  require(sink.format == "json", R"(audit.sink.format must be "json")");
  require(sink.delivery_guarantee == "enforced" || sink.delivery_guarantee == "best-effort",
          R"(audit.sink.delivery_guarantee must be "enforced" or "best-effort")");
  require(!sink.path.ends_with('/'), "audit.sink.path must name a file");
  require(!sink.path.empty() || !config.data_dir.empty(), "audit.sink.path is required without data_dir");
  require(audit_mode(sink).has_value(), R"(audit.sink.mode must be octal permissions, such as "0600")");
  require(sink.rotate_duration.count() >= 0 && sink.rotate_bytes >= 0 && sink.rotate_max_files >= 0,
          "audit.sink has a negative rotation setting");
  for (const auto& [name, filter] : config.audit_.filter) {
    require(filter.type == "HTTPEvent", R"(audit.filter.type must be "HTTPEvent")");
    for (const std::string& stage : filter.stages)
      require(
          core::base::matches_glob(stage, "OperationReceived") || core::base::matches_glob(stage, "OperationComplete"),
          R"(audit.filter.stages must match "OperationReceived" or "OperationComplete")");
  }
  return out;
}

std::optional<core::agent::AuditSettings> audit_settings(const AuditConfig& audit, const core::Address& http) {
  if (audit.enabled != true) return std::nullopt;
  core::agent::AuditSettings out{audit.only_sink().delivery_guarantee == "enforced", http.text(), {}};
  for (const auto& [name, filter] : audit.filter)
    out.filters.push_back({filter.endpoints, filter.stages, filter.operations});
  return out;
}

}  // namespace agent::config
