#include "core/agent/rpc/regions.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "core/server/membership/membership.hpp"

namespace core::agent {
namespace {

// An agent-to-agent header that counts cross-region hops. Some writes are forwarded again to the authoritative region,
// which would loop if two regions each considered the other authoritative.
constexpr const char* regions_passed_header = "x-nomad-regions-passed";
constexpr std::uint32_t max_regions_passed = 2;
constexpr Duration avoided_for = 10s;
constexpr std::size_t max_tried = 3;
constexpr std::size_t max_avoided = 1024;

std::uint32_t regions_passed(const api::Request& request) {
  const auto found = request.headers.find(regions_passed_header);
  std::uint32_t out = 0;
  if (found != request.headers.end())
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), out);
  return out;
}

}  // namespace

std::optional<Address> RegionServers::next(const std::vector<Address>& alive, const std::vector<Address>& tried,
                                           Instant now) {
  std::vector<Address> left;
  for (const Address& one : alive)
    if (std::ranges::find(tried, one) == tried.end()) left.push_back(one);
  if (left.empty()) return std::nullopt;
  std::ranges::sort(left);
  std::ranges::rotate(left, left.begin() + static_cast<std::ptrdiff_t>(turn_++ % left.size()));
  const auto avoided_until = [&](const Address& one) {
    const auto avoided = avoid_until_.find(one);
    return avoided == avoid_until_.end() || avoided->second <= now ? Instant{} : avoided->second;
  };
  const Address& best = *std::ranges::min_element(left, {}, avoided_until);
  if (!tried.empty() && avoided_until(best) != Instant{}) return std::nullopt;
  return best;
}

void RegionServers::failed(const Address& server, Instant now) {
  if (avoid_until_.size() >= max_avoided) avoid_until_.clear();
  avoid_until_[server] = now + avoided_for;
}

std::vector<Address> Regions::servers_of(const std::string& region) const {
  std::vector<Address> out;
  if (server_->gossip() == nullptr) return out;
  for (const gossip::Member& member : server_->gossip()->members())
    if (const auto server = server::server_of(member); server && server->region == region && server->alive())
      out.push_back(server->rpc);
  return out;
}

void Regions::on(Turn& turn, const Routed<api::ToRegion>& routed) {
  ApiRequest& request = routed.request;
  const std::string& region = routed.what.region;
  request.region = region;
  if (!config_.credentials.empty())
    return replies_.fail(
        turn, request.caller, 400,
        fmt::format("this managed cluster is region \"{}\", and cannot federate with others", config_.region));
  if (!server_) {
    const auto to = known_servers_.at(0);
    if (!to || request.hops >= max_hops) return replies_.fail(turn, request.caller, 500, "No known servers");
    return next_hop_.to_server(turn, std::move(request), *to);
  }
  const std::uint32_t passed = regions_passed(request.request);
  if (passed >= max_regions_passed)
    return replies_.fail(
        turn, request.caller, 500,
        fmt::format(
            "forwarding loop between regions \"{}\" and \"{}\": set the same server.authoritative_region in both",
            config_.region, region));
  request.request.headers[regions_passed_header] = std::to_string(passed + 1);
  request.request.target = api::target_in_region(request.request.target, region);
  request.hops = 0;  // hops are counted per region
  ask_next(turn, std::move(request), {}, "No path to region");
}

void Regions::ask_next(Turn& turn, ApiRequest request, std::vector<Address> tried, const std::string& error) {
  const Instant now = turn.now.instant;
  const bool may_try = tried.size() < max_tried && (tried.empty() || now < request.asked + region_patience);
  const auto to = may_try ? turns_.next(servers_of(request.region), tried, now) : std::nullopt;
  if (!to) {
    failures_.log(turn,
                  {world::LogLevel::error,
                   "nomad.rpc",
                   "remote region is not responding",
                   {{"region", request.region}, {"servers-tried", std::to_string(tried.size())}, {"error", error}}});
    return replies_.fail(turn, request.caller, 500, error);
  }
  rpc_.expect_region(*to, request.region);
  tried.push_back(*to);
  const std::string region = request.region;
  auto failed = [this, tried = std::move(tried)](Turn& later, ApiRequest& unanswered,
                                                 const wire::rpc::Failure& failure) {
    turns_.failed(tried.back(), later.now.instant);
    if (!may_send_again(unanswered, failure)) return replies_.fail(later, unanswered.caller, 500, failure.message);
    ask_next(later, std::move(unanswered), tried, failure.message);
  };
  if (forwarder_.forward(turn, std::move(request), {.server = to}, std::move(failed))) ++forwarded_[region];
}

void Regions::add_metrics(Now, std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.rpc.region_failed", failures_.count()));
  for (const auto& [region, count] : forwarded_)
    out.push_back(base::Metric::counter_of("nomad.rpc.cross-region." + region, count));
}

}  // namespace core::agent
