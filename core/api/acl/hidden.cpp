#include "core/api/acl/hidden.hpp"

#include <algorithm>

#include <fmt/ranges.h>

#include "core/api/variables/variable_access.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

using Topic = model::HistoryTopic;

const char* right_for(Topic topic) {
  switch (topic) {
    case Topic::job:
    case Topic::dispatch:
      return "read-job";
    case Topic::node:
      return "node:read";
    case Topic::variable:
      return "variables:list";
    case Topic::login:
    case Topic::acl:
      break;
  }
  return "a management token";
}

bool sees_some(const Call& call, Topic topic) {
  const acl::Rights& rights = *call.identity.rights;
  if (topic == Topic::job || topic == Topic::dispatch) return call.may("read-job", call.namespace_());
  if (topic == Topic::node) return rights.on_nodes().may("read");
  if (topic == Topic::variable) return call.identity.workload || may_use_some_variable(call, "list", call.namespace_());
  return rights.is_management();
}

// For a caller that sees some. Rights to variables go by path, so only a management token is certain to see all.
bool sees_all(const Call& call, Topic topic) {
  if (call.identity.rights->is_management() || topic == Topic::node) return true;
  if (topic == Topic::variable) return false;
  if (call.namespace_() != "*") return true;
  for (const auto& [name, row] : call.state().namespaces())
    if (!spend_on_row(call.budget) || !call.may("read-job", name)) return false;
  return true;
}

}  // namespace

boost::json::array hidden_from(const Call& call, std::span<const Topic> topics) {
  boost::json::array out;
  for (const Topic topic : topics)
    if (const bool some = sees_some(call, topic); !some || !sees_all(call, topic))
      out.push_back(
          boost::json::object{{"Type", describe::text_of(topic)}, {"Needs", right_for(topic)}, {"All", !some}});
  return out;
}

std::optional<Answer> refusal_of_topics(const Call& call, std::span<const Topic> topics) {
  std::vector<std::string_view> rights;
  for (const Topic topic : topics) {
    if (sees_some(call, topic)) return std::nullopt;
    if (std::ranges::count(rights, std::string_view(right_for(topic))) == 0) rights.emplace_back(right_for(topic));
  }
  const auto is_in_namespace = [](Topic one) {
    return one == Topic::job || one == Topic::dispatch || one == Topic::variable;
  };
  return denied_without(fmt::format("{}", fmt::join(rights, " or ")),
                        std::ranges::all_of(topics, is_in_namespace) ? call.namespace_() : "*");
}

}  // namespace core::api
