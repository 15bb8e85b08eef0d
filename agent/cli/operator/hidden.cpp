#include "agent/cli/operator/hidden.hpp"

#include <vector>

#include <fmt/format.h>

namespace agent::cli {
namespace {

std::string hidden_objects(const Json& hidden) {
  const std::string type = text(hidden, "Type");
  std::string objects = type == "acl" ? "ACL changes" : type == "dispatch" ? "dispatches" : type + "s";
  if (truth(hidden, "All")) return objects;
  return objects + (type == "variable" ? " on other paths" : " in other namespaces");
}

}  // namespace

std::string closed_namespace(const Call& call, const Json& response) {
  const std::string& asked = call.asked_namespace();
  if (asked.empty() || asked == "*") return "";
  for (const Json& hidden : items(response, "Hidden"))
    if (text(hidden, "Type") == "job" && truth(hidden, "All"))
      return fmt::format("Permission denied: this request needs {} in namespace {}", text(hidden, "Needs"),
                         quoted(asked));
  return "";
}

void warn_of_hidden(Call& call, const Json& response) {
  std::vector<std::string> parts;
  for (const Json& hidden : items(response, "Hidden"))
    parts.push_back(fmt::format("{} (needs {})", hidden_objects(hidden), text(hidden, "Needs")));
  if (!parts.empty()) call.warn("Hidden from your token: " + join(parts, ", "));
}

std::string nothing_found(const std::string& nothing, const Json& response) {
  return items(response, "Hidden").empty() ? nothing : nothing + " in the objects that your token can read";
}

}  // namespace agent::cli
