// Routes for dynamic node metadata.
#include <fmt/format.h>

#include "core/api/routes.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_changes = 4096;

}  // namespace

Outcome client_metadata(Call& call) {
  if (auto there = other_node(call, stored_id(call.query.get("node_id")))) return std::move(*there);
  return json_answer(call, call.view.metadata());
}

Outcome client_change_metadata(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto node = text_member(*body, "NodeID");
  if (!node) return node.error();
  const boost::json::value* const meta = member(*body, "Meta");
  if (meta == nullptr || !meta->is_object() || meta->as_object().empty())
    return failure(400, "missing required Meta object");
  if (meta->as_object().size() > max_changes)
    return failure(400, fmt::format("cannot change more than {} metadata keys in one request", max_changes));
  ChangeMetadata out;
  for (const auto& [key, value] : meta->as_object()) {
    if (key.empty()) return failure(400, "metadata keys must not be empty");
    if (!value.is_string() && !value.is_null())
      return failure(400,
                     fmt::format("the value of metadata key \"{}\" must be a string or null", std::string_view(key)));
    out.values[std::string(key)] =
        value.is_null() ? std::nullopt : std::optional<std::string>(std::string(value.as_string()));
  }
  const std::string in_query = call.query.get("node_id");
  if (auto there = other_node(call, in_query.empty() ? *node : in_query)) return std::move(*there);
  const bool pretty = call.query.pretty();
  out.answer = [pretty](const boost::json::value& metadata) { return json_answer(metadata, pretty); };
  return out;
}

}  // namespace core::api
