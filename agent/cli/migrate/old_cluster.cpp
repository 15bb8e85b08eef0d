#include "agent/cli/migrate/old_cluster.hpp"
#include "agent/cli/connections/connections.hpp"

#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>

namespace agent::cli::migrate {
namespace {

constexpr const char* scheduler_route = "/v1/operator/scheduler/configuration";
constexpr core::Duration old_cluster_timeout = std::chrono::seconds(60);  // per request
constexpr std::uint16_t forbidden_status = 403;
constexpr std::size_t max_list_pages = 10'000;

std::string with_token_hint(const ApiError& error) {
  if (error.status != forbidden_status) return error.text;
  return error.text + ". The token needs `operator { policy = \"write\" }`: use a management token";
}

Query query_of_reads(Reads reads) { return reads == Reads::stale ? Query{{"stale", "true"}} : Query{}; }

std::expected<Json, std::string> scheduler_config_of(Api& old, Reads reads) {
  const auto answer = old.get(scheduler_route, query_of_reads(reads));
  if (!answer) return std::unexpected(with_token_hint(answer.error()));
  const Json& config = at(*answer, "SchedulerConfig");
  if (!config.is_object()) return std::unexpected("the response has no scheduler configuration");
  return config;
}

std::expected<void, std::string> set_cluster_paused(Api& old, bool paused) {
  auto config = scheduler_config_of(old, Reads::consistent);
  if (!config) return std::unexpected(config.error());
  if (truth(*config, "PauseEvalBroker") == paused && truth(*config, "RejectJobRegistration") == paused) return {};
  config->get_object()["PauseEvalBroker"] = paused;
  config->get_object()["RejectJobRegistration"] = paused;
  const auto answer = old.put(scheduler_route, {{"cas", std::to_string(number(*config, "ModifyIndex"))}}, &*config);
  if (!answer) return std::unexpected(with_token_hint(answer.error()));
  if (!truth(*answer, "Updated"))
    return std::unexpected("the scheduler configuration was changed meanwhile: try again");
  return {};
}

}  // namespace

std::expected<Api, std::string> connect_to_old_cluster(Call& call, const std::string& address) {
  if (!address.contains("://"))
    return std::unexpected(
        fmt::format("found {}, expected an address that begins with http:// or https://", quoted(address)));
  ApiOptions options = call.api().options();
  Connections(call.io()).redirect(options, address);
  options.name_space.clear();
  options.patience = old_cluster_timeout;
  Api old(call.io(), std::move(options));
  const auto self = old.get("/v1/agent/self");
  if (!self && self.error().status == forbidden_status)
    return std::unexpected(self.error().text + ". Use a management token");
  if (!self) return std::unexpected(self.error().text);
  if (text(at(*self, {"config", "Version", "Revision"})).starts_with("cpp-"))
    return std::unexpected(
        fmt::format("the agent at {} is not HashiCorp's: name a machine that has not moved", address));
  return old;
}

std::expected<bool, std::string> is_paused(Api& old, Reads reads) {
  const auto config = scheduler_config_of(old, reads);
  if (!config) return std::unexpected(config.error());
  return truth(*config, "PauseEvalBroker");
}

std::expected<void, std::string> pause_old_cluster(Api& old) { return set_cluster_paused(old, true); }
std::expected<void, std::string> resume_old_cluster(Api& old) { return set_cluster_paused(old, false); }

std::expected<std::vector<Json>, ApiError> list_all(Api& api, std::string_view path, Reads reads) {
  Query query = query_of_reads(reads);
  query.insert({{"namespace", "*"}, {"per_page", "500"}});
  std::vector<Json> all;
  std::set<std::string> tokens;
  const auto failure = [&](std::uint16_t status, std::string_view why) {
    return std::unexpected(ApiError{status, fmt::format("{}: {}", path, why)});
  };
  while (true) {
    const auto page = api.get(path, query);
    if (!page) return failure(page.error().status, page.error().text);
    if (!page->is_array() && !page->is_null()) return failure(0, "the response is not a list");
    all.insert(all.end(), items(*page).begin(), items(*page).end());
    if (api.next_token().empty()) return all;
    if (!tokens.insert(api.next_token()).second || tokens.size() == max_list_pages)
      return failure(0, "pagination did not terminate");
    query["next_token"] = api.next_token();
  }
}

bool is_live_alloc(const Json& alloc) {
  const std::string status = text(alloc, "ClientStatus");
  return status == "pending" || status == "running" || status == "unknown";
}

bool is_periodic_launch(const Json& job) {
  const std::string parent = text(job, "ParentID");
  return !parent.empty() && text(job, "ID").starts_with(parent + "/periodic-");
}

}  // namespace agent::cli::migrate
