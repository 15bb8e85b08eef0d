#include "core/client/dns/reads.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "core/base/url.hpp"
#include "core/describe/loose_json.hpp"

namespace core::client {
namespace {

constexpr Duration dns_read_timeout = 10s;  // in addition to the wait
constexpr Duration dns_sign_retry = 2s;
constexpr Duration dns_warning_interval = 1min;

// Returns null unless the request succeeded.
boost::json::value dns_reply_json(const wire::rpc::Body& body) {
  const auto* const reply = base::get_if<wire::rpc::ApiReply>(&body);
  if (reply == nullptr || reply->status != 200 || reply->more) return nullptr;
  return describe::parse_or_null(reply->body.data);
}

bool is_dns_read_refused(const wire::rpc::Body& body) {
  const auto* const reply = base::get_if<wire::rpc::ApiReply>(&body);
  return reply != nullptr && reply->status == 403;
}

}  // namespace

void DnsReads::get(Turn& turn, const std::string& path, const std::string& namespace_, std::uint64_t index, Then then) {
  get(turn, path, namespace_, index, default_wait, std::move(then));
}

void DnsReads::get(Turn& turn, const std::string& path, const std::string& namespace_, std::uint64_t index,
                   Duration wait, Then then) {
  check(is_ready(), "a DNS read needs a server, and with ACLs an identity");
  wire::rpc::ApiForward request;
  request.method = "GET";
  request.target = fmt::format("{}?namespace={}&serving=true&last_known=true&index={}&wait={}s", path,
                               base::url_escaped(namespace_), index, wait / 1s);
  if (has_private_services_) request.target += "&short_name=true";
  if (!token_.empty()) request.headers["x-nomad-token"] = token_;
  const std::uint64_t id = ++last_read_;
  const parts::Ticket ticket =
      link_.send(turn, calls_, std::move(request),
                 {"a server to list services for DNS", dns_read_timeout + (index == 0 ? Duration{} : wait)},
                 [=, this, sent_token = token_](Turn& next, const wire::rpc::Body& body) {
                   Then resume = std::move(open_.extract(id).mapped().then);
                   // A blocking query can outlive the allocation whose identity it was sent with.
                   if (is_dns_read_refused(body) && sent_token != token_ && is_ready())
                     return get(next, path, namespace_, index, wait, std::move(resume));
                   resume(next, result_of(next, body));
                 });
  open_.emplace(id, Open{ticket, link_.current(), std::move(then)});
}

std::optional<DnsReads::Result> DnsReads::result_of(Turn& turn, const wire::rpc::Body& body) {
  const auto* const reply = base::get_if<wire::rpc::ApiReply>(&body);
  if (boost::json::value rows = dns_reply_json(body); reply != nullptr && rows.is_array()) {
    Result out{std::move(rows.get_array())};
    if (const auto index = reply->headers.find("X-Nomad-Index"); index != reply->headers.end())
      std::from_chars(index->second.data(), index->second.data() + index->second.size(), out.index);
    return out;
  }
  if (is_dns_read_refused(body) && settings_.acl_enabled) {
    // An identity ends with its allocation. The delay lets the other reads that used it fail first.
    if (!signing_.has_open()) sign_at_ = std::min(sign_at_, turn.now.instant + 100ms);
  } else if (warn_at_ <= turn.now.instant) {
    warn_at_ = turn.now.instant + dns_warning_interval;
    const auto* const failure = base::get_if<wire::rpc::Failure>(&body);
    const std::string error =
        failure != nullptr ? failure->message : fmt::format("HTTP status {}", reply != nullptr ? reply->status : 0);
    // Each restart of a server breaks a blocking query. Heartbeat reports servers that stay out of reach.
    const bool is_minor = reply == nullptr || code_of(*reply) != wire::rpc::FailureCode::unspecified;
    turn.log(is_minor ? world::LogLevel::info : world::LogLevel::warn,
             "failed to read services, answering from the last known state", {{"error", error}}, "client.dns");
  }
  return std::nullopt;
}

// A server that has lost power leaves blocking queries open. The heartbeat notices it first and changes the server.
void DnsReads::on(Turn& turn, const HeartbeatAnswered&) {
  for (auto read = open_.begin(); read != open_.end();) {
    const auto one = read++;
    if (one->second.server == link_.current()) continue;
    calls_.cancel(one->second.ticket);
    open_.extract(one).mapped().then(turn, std::nullopt);
  }
}

void DnsReads::on(Turn& turn, const AllocChanged& changed) {
  if (!(settings_.enabled || has_private_services_) || !settings_.acl_enabled) return;
  const AllocRunner* const signer = allocations_.find(signer_);
  const AllocRunner* const runner = allocations_.find(changed.alloc_id);
  const bool needs_another = signer == nullptr || !signer->is_running();
  if (needs_another && runner != nullptr && (runner == signer || runner->is_running())) sign_at_ = turn.now.instant;
}

// Allocations take turns, so one that the servers reject does not block the others. Stopping ones come last.
const AllocRunner* DnsReads::next_signer() const {
  const AllocRunner* best = nullptr;
  const auto rank = [&](const AllocRunner& one) { return std::pair(!one.is_running(), one.alloc().id <= signer_); };
  for (const auto& [id, runner] : allocations_.all())
    if (!runner->ended() && !runner->tasks().all().empty() && (best == nullptr || rank(*runner) < rank(*best)))
      best = runner.get();
  return best;
}

void DnsReads::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  sign_at_ = Instant::never();
  const AllocRunner* const signer = next_signer();
  if (signer == nullptr) return token_.clear();
  signer_ = signer->alloc().id;
  // This does not use Catalogue::identities, because a renewal there can restart the task.
  wire::rpc::ApiForward request =
      identities_request({signer_, signer->tasks().all().begin()->first}, link_.credential());
  link_.send(turn, signing_, std::move(request), {"a server to sign an identity for DNS", dns_read_timeout},
             [this](Turn& next, const wire::rpc::Body& body) {
               if (std::string token = default_identity_in(dns_reply_json(body)); !token.empty())
                 token_ = std::move(token);
               else
                 sign_at_ = std::min(sign_at_, next.now.instant + dns_sign_retry);
             });
}

}  // namespace core::client
