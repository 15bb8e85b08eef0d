#include "simulator/worlds/cluster/operator.hpp"

#include "core/api/namespaces/namespaces.hpp"

namespace simulator {
namespace {

// Nomad answers 500 to what a job file has wrong, too.
bool is_refusal(const std::string& body) {
  if (body.contains(core::api::pool_refusal)) return true;
  // Not our words: Nomad's API
  return body.contains("validation failed") || body.contains("rror parsing") || body.contains("error occurred");
}

}  // namespace

std::optional<NodeId> Operator::some_server(std::size_t region) {
  std::vector<NodeId> up;
  for (NodeId node = 0; node < cluster_.servers(); ++node)
    if (cluster_.region_of(node) == region && cluster_.counts(node)) up.push_back(node);
  if (up.empty()) return std::nullopt;
  return up[chance_.below(up.size())];
}

void Operator::request(std::string method, std::string target, std::string body, Done done, std::size_t region,
                       Done failed) {
  attempt(std::make_shared<Request>(Request{
      std::move(method), std::move(target), std::move(body), std::move(done), region, 0, 0, {}, std::move(failed)}));
}

std::map<std::string, std::string> Operator::headers() const {
  std::map<std::string, std::string> out;
  if (std::string token = cluster_.operator_token(); !token.empty()) out["x-nomad-token"] = std::move(token);
  return out;
}

void Operator::request_once(std::string method, std::string target, std::string body, Done done) {
  const auto server = some_server(0);
  if (!server) return done(Answer{});
  cluster_.world().ask(*server, {{}, std::move(method), std::move(target), headers(), std::move(body)},
                       [done = std::move(done)](std::optional<core::world::ApiAnswered> answer) {
                         done(answer ? Answer{answer->status, std::move(answer->body)} : Answer{});
                       });
}

void Operator::attempt(const std::shared_ptr<Request>& request) {
  io_sim::World& world = cluster_.world();
  if (++request->attempts > max_attempts) return request->done(Answer{});
  const std::uint64_t ask = ++request->ask;
  const auto again = [this, request](core::Duration after) {
    cluster_.world().at(cluster_.world().now() + after, [this, request] { attempt(request); });
  };
  const auto server = some_server(request->region);
  if (!server) return again(retry_interval);
  world.at(world.now() + answer_patience, [this, request, ask] {
    if (request->ask == ask) attempt(request);
  });
  world.ask(*server, {{}, request->method, request->target, headers(), request->body},
            [request, ask, again](std::optional<core::world::ApiAnswered> answer) {
              if (request->ask != ask) return;
              // 5xx: no leader, or the way to it is cut. That may change; what the job file says will not.
              request->last = answer ? Answer{answer->status, std::move(answer->body)} : Answer{};
              if (request->last.status == 0 || (request->last.status >= 500 && !is_refusal(request->last.body))) {
                ++request->ask;
                if (request->failed && request->last.status != 0) request->failed(request->last);
                return again(retry_interval);
              }
              request->ask = 0;
              request->done(request->last);
            });
}

void look_up_service(Cluster& cluster, NodeId agent, const std::string& service, const std::string& name_space) {
  for (const char* const query : {"", "?serving=true"}) {
    core::world::ApiRequested request{{}, "GET", "/v1/service/" + service + query, {}, ""};
    if (name_space != "default")
      request.target += (request.target.contains('?') ? "&namespace=" : "?namespace=") + name_space;
    if (!cluster.operator_token().empty()) request.headers["x-nomad-token"] = cluster.operator_token();
    cluster.world().ask(agent, std::move(request), [](const auto& /*answer*/) {});
  }
}

}  // namespace simulator
