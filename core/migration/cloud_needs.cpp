#include "core/migration/cloud_needs.hpp"

#include <string_view>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/artifact/source.hpp"
#include "core/cloud/metadata.hpp"
#include "core/describe/json.hpp"

namespace core::migration {
namespace {

std::string_view cloud_signing_for(const model::Artifact& artifact) {
  const auto source = artifact::parse_source(artifact.getter_source, artifact.getter_options, "any");
  if (!source) {  // `${...}` references can make the rest unreadable
    const std::string& text = artifact.getter_source;
    if (text.starts_with("gcs::")) return "gce";
    return text.starts_with("s3::") && !artifact.getter_options.contains("aws_access_key_id") ? "aws" : "";
  }
  if (source->kind == artifact::Source::Kind::gcs) return "gce";
  const artifact::ObjectLocation& object = source->object;
  const bool has_keys = !object.access_key_id.empty() || !object.profile.empty();
  return source->kind == artifact::Source::Kind::s3 && !has_keys && object.endpoint.empty() ? "aws" : "";
}

}  // namespace

std::set<std::string> clouds_read_by(const model::Job& job) {
  const std::string text = boost::json::serialize(describe::to_json(job));
  std::set<std::string> out;
  for (const cloud::CloudRow& row : cloud::cloud_rows)
    if (text.contains(fmt::format("attr.platform.{}.", row.name)) ||
        text.contains(fmt::format("attr.unique.platform.{}.", row.name)))
      out.emplace(row.name);
  return out;
}

std::set<std::string> clouds_signing_for(const model::Job& job) {
  std::set<std::string> out;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks)
      for (const model::Artifact& artifact : task.artifacts) out.emplace(cloud_signing_for(artifact));
  out.erase("");
  return out;
}

std::string cloud_of_node(const std::map<std::string, std::string>& attributes) {
  for (const auto& [name, value] : attributes)
    if (const std::string_view found = cloud::cloud_of_attribute(name); !found.empty()) return std::string(found);
  return "";
}

}  // namespace core::migration
