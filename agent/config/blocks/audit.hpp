// The `audit` block.
#pragma once

#include <boost/describe/class.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include "core/base/time.hpp"

namespace agent::config {

struct AuditSink {
  std::string type = "file";
  std::string format = "json";
  std::string delivery_guarantee = "enforced";
  std::string path;
  std::string mode = "0600";
  core::Duration rotate_duration = std::chrono::hours(24);
  std::int64_t rotate_bytes = 0;
  std::int64_t rotate_max_files = 0;
};
BOOST_DESCRIBE_STRUCT(AuditSink, (),
                      (type, format, delivery_guarantee, path, mode, rotate_duration, rotate_bytes, rotate_max_files))

struct AuditFilterBlock {
  std::string type = "HTTPEvent";
  std::vector<std::string> endpoints;
  std::vector<std::string> stages;
  std::vector<std::string> operations;
};
BOOST_DESCRIBE_STRUCT(AuditFilterBlock, (), (type, endpoints, stages, operations))

struct AuditConfig {
  std::optional<bool> enabled;
  std::map<std::string, AuditSink> sink;
  std::map<std::string, AuditFilterBlock> filter;

  AuditSink only_sink() const { return sink.empty() ? AuditSink{} : sink.begin()->second; }
};
BOOST_DESCRIBE_STRUCT(AuditConfig, (), (enabled, sink, filter))

}  // namespace agent::config
