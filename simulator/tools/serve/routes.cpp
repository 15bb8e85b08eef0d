#include "simulator/tools/serve/routes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/api.hpp"
#include "core/api/query.hpp"
#include "core/base/address.hpp"
#include "core/describe/text.hpp"

namespace simulator::serve {
namespace {

// Whether the path is `before`, an ID and `after`.
bool has_form(std::string_view path, std::string_view before, std::string_view after) {
  return path.size() > before.size() + after.size() && path.starts_with(before) && path.ends_with(after);
}

// These routes use PUT or POST only because they take a body.
bool changes_nothing(std::string_view path) {
  constexpr std::string_view paths[] = {"/v1/jobs/parse",       "/v1/jobs/plan",   "/v1/jobs/statuses",
                                        "/v1/nodes/drain/plan", "/v1/search",      "/v1/operator/rebalance/plan",
                                        "/v1/search/fuzzy",     "/v1/validate/job"};
  return std::ranges::count(paths, path) > 0 || has_form(path, "/v1/job/", "/plan");
}

}  // namespace

Addressed split_agent(std::string_view target, const std::vector<std::string>& agents) {
  const std::size_t end = std::min(target.find_first_of("/?", 1), target.size());
  const std::string_view name = target.empty() ? target : target.substr(1, end - 1);
  const std::string_view rest = target.substr(end);
  const bool is_agent = rest.starts_with("/v1/") || rest.starts_with("/ui/") || std::ranges::count(agents, name) > 0;
  if (name == "v1" || name == "ui" || !is_agent) return {"", std::string(target)};
  return {std::string(name), (rest.starts_with('/') ? "" : "/") + std::string(rest)};
}

RequestKind kind_of(const UserRequest& request) {
  const auto query = core::api::Query::parse(request.target);
  if (!query) return RequestKind::read;  // the agent refuses it
  const std::string& path = query->raw_path();
  if (has_form(path, "/v1/client/allocation/", "/exec") || has_form(path, "/v1/job/", "/action") ||
      has_form(path, "/v1/job/", "/exec"))
    return RequestKind::enters_task;
  if (request.method == "PUT" || request.method == "POST")
    return changes_nothing(path) ? RequestKind::read : RequestKind::write;
  if (request.method == "DELETE" || path == "/v1/client/gc" || has_form(path, "/v1/client/allocation/", "/gc"))
    return RequestKind::write;
  if (path == "/v1/event/stream") return RequestKind::event_stream;
  if (path == "/v1/agent/monitor" || path.starts_with("/v1/client/fs/stream/") || query->flag("follow"))
    return RequestKind::endless_stream;
  const bool can_wait =
      core::api::waits({.method = request.method, .target = request.target}) == core::api::Waits::for_a_change;
  return can_wait && blocking_of(request.target).index > 0 ? RequestKind::blocking_query : RequestKind::read;
}

Blocking blocking_of(std::string_view target) {
  const auto query = core::api::Query::parse(target);
  if (!query) return {};
  const std::string text = query->get("wait");
  const auto wait = text.empty() ? std::optional(core::Duration{}) : core::describe::parse_duration(text);
  if (!wait || *wait < core::Duration{}) return {};
  return {query->number("index", 0).value_or(0),
          *wait == core::Duration{} ? core::api::default_wait : std::min(*wait, core::api::longest_wait)};
}

std::string with_index(std::string_view target, std::uint64_t index) {
  const std::size_t mark = std::min(target.find('?'), target.size());
  std::string out = fmt::format("{}?index={}", target.substr(0, mark), index);
  for (std::string_view left = target.substr(mark); !left.empty();) {
    const std::string_view parameter = left.substr(1, left.find('&', 1) - 1);
    left.remove_prefix(1 + parameter.size());
    if (!parameter.starts_with("index=")) out += fmt::format("&{}", parameter);
  }
  return out;
}

bool is_loopback_host(std::string_view host) {
  if (host.empty() || host == "localhost" || host.starts_with("localhost:")) return true;
  const auto address = core::Address::parse(host, std::uint16_t{80});
  return address && address->is_loopback();
}

}  // namespace simulator::serve
