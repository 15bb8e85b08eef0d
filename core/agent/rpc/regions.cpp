// Requests that another region answers (docs/federation.md). A server hands them to a server of that region, which
// gossip knows; a client to its own servers first.
#include "core/agent/rpc/regions.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "core/agent/impl.hpp"
#include "core/server/membership.hpp"

namespace core::agent {
namespace {

// Between agents: from how many regions a request was handed on. A server that is asked for what another region writes
// hands it on once more, and two regions that each take the other for the authoritative one would do so for ever.
constexpr const char* regions_passed_header = "x-nomad-regions-passed";
constexpr std::uint32_t most_regions_passed = 2;
constexpr Duration avoided_for = 10s;
constexpr std::size_t most_tried = 3;
constexpr std::size_t most_avoided = 1024;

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
  if (avoid_until_.size() >= most_avoided) avoid_until_.clear();
  avoid_until_[server] = now + avoided_for;
}

std::vector<Address> Agent::Impl::servers_of_region(const std::string& region) const {
  std::vector<Address> out;
  if (!server_ || server_->gossip() == nullptr) return out;
  for (const gossip::Member& member : server_->gossip()->members())
    if (const auto server = server::server_of(member); server && server->region == region && server->alive())
      out.push_back(server->rpc);
  return out;
}

void Agent::Impl::to_region(Now now, ApiRequest& request, const std::string& region, world::Effects& effects) {
  if (!server_) {
    const auto to = some_server(0);
    if (!to || request.hops >= max_hops) return answer(request.caller, api::failure(500, "No known servers"), effects);
    request.region = region;
    return forward(now, request, *to, false, effects);
  }
  const std::uint32_t passed = regions_passed(request.request);
  if (passed >= most_regions_passed)
    return answer(request.caller,
                  api::failure(500, fmt::format("region \"{}\" hands on to region \"{}\" what came from a region: they "
                                                "do not agree on server.authoritative_region",
                                                config_.region, region)),
                  effects);
  request.request.headers[regions_passed_header] = std::to_string(passed + 1);
  request.request.target = api::target_in_region(request.request.target, region);
  request.region = region;
  request.hops = 0;  // those of the other region are counted anew
  ask_region_server(now, std::move(request), {}, "No path to region", effects);
}

// `why`: what became of those that were tried.
void Agent::Impl::ask_region_server(Now now, ApiRequest request, std::vector<Address> tried, const std::string& why,
                                    world::Effects& effects) {
  const bool may_try = tried.size() < most_tried && (tried.empty() || now.instant < request.asked + region_patience);
  const auto to = may_try ? region_servers_.next(servers_of_region(request.region), tried, now.instant) : std::nullopt;
  if (!to) {
    tell_of(now, region_failures_, "nomad.rpc", "a region does not answer",
            {{"region", request.region}, {"servers-tried", std::to_string(tried.size())}, {"error", why}}, effects);
    return answer(request.caller, api::failure(500, why), effects);
  }
  transport_.expect_region(*to, request.region);
  if (too_large_to_forward(request, effects)) return;
  ++region_calls_[request.region];
  forward(now, request, *to, false, effects);
  tried.push_back(*to);
  std::get<OfRequest>(calls_.rbegin()->second).tried = std::move(tried);
}

// A write that may have been carried out is not sent twice.
void Agent::Impl::region_did_not_answer(Now now, OfRequest of, const std::string& why, world::Effects& effects) {
  region_servers_.failed(of.tried.back(), now.instant);
  const bool is_unsent = why.starts_with("rpc error: connect");
  if (of.request.request.method != "GET" && !is_unsent)
    return answer(of.request.caller, api::failure(500, why), effects);
  ask_region_server(now, std::move(of.request), std::move(of.tried), why, effects);
}

}  // namespace core::agent
