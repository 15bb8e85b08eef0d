#include "core/agent/discovery/clouds/search.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"

namespace core::agent::clouds {
namespace {

// Guards against endless pagination.
constexpr int max_provider_requests = 1000;

struct ProviderRow {
  std::string_view name;
  std::unique_ptr<Provider> (*make)(Settings);
};
constexpr ProviderRow provider_rows[] = {
    {"aws", make_aws},      {"azure", make_azure}, {"digitalocean", make_digitalocean},
    {"exec", make_program}, {"gce", make_gce},     {"srv", make_srv}};
static_assert(std::ranges::equal(provider_rows, base::discovery_providers, {}, &ProviderRow::name));

// Truncates an external error message and converts it to a single line.
std::string excerpt(std::string_view text) {
  constexpr std::size_t longest = 400;
  std::string out(text.substr(0, longest));
  std::ranges::replace_if(out, [](unsigned char c) { return c < ' '; }, ' ');
  return out.substr(0, out.find_last_not_of(' ') + 1);
}

}  // namespace

Search::Search(std::string query, Environment environment)
    : query_(std::move(query)), environment_(std::move(environment)) {}

Search::Action Search::begin(WallTime now) {
  base::check(provider_ == nullptr, "begin() is called only once");
  auto query = base::DiscoveryQuery::parse(query_);
  if (!query) return Found{{}, "discover: " + query.error()};
  provider_name_ = query->provider;
  const ProviderRow* const row = std::ranges::find(provider_rows, provider_name_, &ProviderRow::name);
  if (row == std::end(provider_rows)) return failure("this provider is not supported");
  provider_ = row->make({std::move(*query), std::move(environment_)});
  return follow(provider_->begin(now));
}

Search::Action Search::on(WallTime now, const world::HttpAnswered& answer) {
  if (answer.error.empty() && answer.status == 200) return follow(provider_->on(now, answer.body));
  const std::string why =
      answer.error.empty() ? fmt::format("status {}: {}", answer.status, excerpt(answer.body)) : answer.error;
  return follow(provider_->on(now, std::unexpected(asked_ + ": " + why)));
}

Search::Action Search::on(WallTime now, const world::ProgramRan& ran) {
  if (ran.error.empty() && ran.exit_code == 0) return follow(provider_->on(now, ran.output));
  const std::string why = ran.error.empty()
                              ? fmt::format("{} exited with code {}: {}", asked_, ran.exit_code, excerpt(ran.errors))
                              : ran.error;
  return follow(provider_->on(now, std::unexpected(why)));
}

Search::Action Search::on(WallTime now, const world::TaskFileRead& read) {
  return follow(provider_->on(now, read.error.empty() ? Text(read.bytes) : std::unexpected(read.error)));
}

Search::Action Search::on(WallTime /*now*/, const world::NameResolved& resolved) {
  if (!resolved.error.empty()) last_error_ = resolved.error;
  for (Address address : resolved.addresses) {
    if (port_ != 0) address.port = port_;
    addresses_.push_back(address);
  }
  return resolve_next();
}

Search::Action Search::follow(Next next) {
  if (const auto* failed = std::get_if<Failed>(&next)) return failure(failed->error);
  if (const auto* listed = std::get_if<Listed>(&next)) {
    hosts_.assign(listed->hosts.begin(), listed->hosts.end());
    return resolve_next();
  }
  if (++requests_ > max_provider_requests) return failure("the instance list has too many pages");
  if (auto* call = std::get_if<world::CallHttp>(&next)) {
    asked_ = call->url.substr(0, call->url.find('?'));
    return std::move(*call);
  }
  if (auto* program = std::get_if<world::RunProgram>(&next)) {
    asked_ = program->argv.front();
    return std::move(*program);
  }
  auto& read = std::get<world::ReadTaskFile>(next);
  asked_ = read.path;
  return std::move(read);
}

Search::Action Search::resolve_next() {
  while (!hosts_.empty()) {
    const std::string host = std::move(hosts_.front());
    hosts_.pop_front();
    if (host.empty()) continue;
    if (const auto address = Address::parse(host, 0)) {
      addresses_.push_back(*address);
      continue;
    }
    const std::size_t colon = std::min(host.find(':'), host.size());
    const auto with_port = Address::parse("0.0.0.0" + host.substr(colon), 0);
    // The system resolver would treat a bare number as an IPv4 address.
    if (!with_port || host.find_first_not_of("0123456789.") >= colon) {
      last_error_ = fmt::format("\"{:.64}\" is not a valid host[:port] address", host);
      continue;
    }
    asked_ = host.substr(0, colon);
    port_ = with_port->port;
    return world::ResolveName{.name = asked_};
  }
  return addresses_.empty() ? failure(last_error_) : Found{std::move(addresses_), ""};
}

Search::Found Search::failure(const std::string& why) const { return {{}, "discover-" + provider_name_ + ": " + why}; }

}  // namespace core::agent::clouds
