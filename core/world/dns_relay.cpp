#include "core/world/dns_relay.hpp"

#include <utility>

namespace core::world {
namespace {

// A resolver's timer starts before its query arrives.
constexpr Duration dns_timer_lead = std::chrono::milliseconds(100);

AnswerDns dns_failure(DnsQueryId query, DnsCode code = DnsCode::server_failure) {
  return {.query = query, .code = code, .recursion_available = true};
}

}  // namespace

DnsRelay::Next DnsRelay::start(Instant now, const DnsQueried& query, const std::string& alloc_id,
                               DnsUpstream upstream) {
  if (upstream.servers.empty())
    return {.answers = {dns_failure(query.query)}, .error = "no other name server is known; set client.dns.recursors"};
  if (open_.size() >= max_queries || counts_[alloc_id] >= max_queries_of_alloc)
    return {.answers = {dns_failure(query.query)}, .error = "too many concurrent queries"};
  std::string question = alloc_id + ' ' + std::to_string(query.type);
  for (const std::string& label : query.labels) question.append(1, '.').append(label);
  Open open{alloc_id, query.from, query.message_id, std::move(upstream)};
  if (open.upstream.rotate) open.first = rotation_++;
  Open* repeated = nullptr;
  for (auto [at, end] = questions_.equal_range(question); at != end; ++at) {
    Open& earlier = open_.at(at->second);
    // Go repeats a query with a new ID, so only the time tells that it has given up on a server. That counts once, or
    // one lost packet would send everybody to the next server.
    const bool is_overdue = earlier.awaits_repeat && now - earlier.asked_at >= open.upstream.timeout - dns_timer_lead;
    if (earlier.message_id == query.message_id || (is_overdue && repeated == nullptr)) repeated = &earlier;
  }
  if (repeated != nullptr) {
    repeated->awaits_repeat = false;
    open.first = repeated->first;
    open.attempt = (repeated->attempt + 1) % open.upstream.servers.size();
  }
  open.question = questions_.emplace(std::move(question), query.query);
  ++counts_[alloc_id];
  return ask(now, query.query, open_.emplace(query.query, std::move(open)).first->second);
}

DnsRelay::Next DnsRelay::ask(Instant now, DnsQueryId query, Open& open) {
  open.asked_at = now;
  const std::string& server = open.upstream.servers[(open.first + open.attempt) % open.upstream.servers.size()];
  const std::size_t percent = server.find('%');
  // The relay must outwait the resolver, and glibc gives its third server 4/3 of the timeout.
  return {ForwardDns{.token = {},
                     .query = query,
                     .to = Address::parse(server.substr(0, percent)).value_or(Address{}),
                     .timeout = open.upstream.timeout * 3 / 2,
                     .zone = percent == std::string::npos ? "" : server.substr(percent + 1)}};
}

DnsRelay::Next DnsRelay::forwarded(Instant now, DnsQueryId query, const DnsForwarded& result) {
  const auto found = open_.find(query);
  if (found == open_.end()) return {};
  Open& open = found->second;
  Next next;
  if (result.error.empty()) {
    // The socket has its response, so its copies of the query need not wait for silent servers.
    for (auto [at, end] = questions_.equal_range(open.question->first); at != end; ++at) {
      Open& other = open_.at(at->second);
      if (&other != &open && other.message_id == open.message_id && other.from == open.from)
        next.answers.push_back(dns_failure(at->second));
      if (other.first == open.first && other.attempt == open.attempt) other.awaits_repeat = false;  // its server works
    }
    close(query);
  } else if (++open.attempt < open.upstream.servers.size()) {
    return ask(now, query, open);
  } else {
    next.answers.push_back(dns_failure(query, result.is_refusal ? DnsCode::refused : DnsCode::server_failure));
    next.error = open.upstream.servers[(open.first + open.attempt - 1) % open.attempt] + ": " + result.error;
  }
  for (const AnswerDns& answer : next.answers) close(answer.query);
  return next;
}

void DnsRelay::close(DnsQueryId query) {
  const auto ended = open_.extract(query);
  questions_.erase(ended.mapped().question);
  if (--counts_[ended.mapped().alloc_id] == 0) counts_.erase(ended.mapped().alloc_id);
}

}  // namespace core::world
