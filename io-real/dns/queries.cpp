#include "io-real/dns/queries.hpp"

#include <utility>

#include "io-real/dns/response.hpp"

namespace io_real::dns {
namespace {

// Core holds or forwards at most 2048. The limit is below loop::max_waiting_events, so a flood of queries does not stop
// the loop from reading its other sockets.
constexpr std::size_t max_open_queries = 3072;

}  // namespace

void Queries::receive(Sender sender, std::string_view bytes) {
  auto message = parser_.parse(bytes);
  // Answering a response could start an endless exchange with another server.
  if (!message || message->is_response()) return;
  const Rcode error = queries_.size() < max_open_queries ? message->rejection() : Rcode::server_failure;
  if (error != Rcode::no_error) return sender.reply(encode_error(*message, error));
  const core::world::ListenDns& at = sender.listener->wanted();
  const bool is_local = sender.listener->is_local(sender.address);
  report_(core::world::DnsQueried{
      .query = ++last_query_,
      .alloc_id = at.alloc_id,
      .from = sender.address,
      .is_local = is_local,
      .cgroup = is_local ? owners_.cgroup_of(sender.connection != nullptr, sender.address, at.address) : "",
      .labels = message->labels(),
      .type = message->type,
      .message_id = message->id});
  queries_.emplace(last_query_, Query{std::move(sender), std::move(*message), std::string(bytes)});
}

std::string Queries::listen(const core::world::ListenDns& wanted, std::vector<host::Fd> inherited) {
  auto listener =
      std::make_shared<Listener>(context_, wanted, handover_folder_,
                                 [this](Sender sender, std::string_view bytes) { receive(std::move(sender), bytes); });
  std::string error = listener->open(std::move(inherited));
  if (error.empty()) listeners_.emplace(wanted.alloc_id, std::move(listener));
  return error;
}

void Queries::close(const std::string& alloc_id) {
  if (const auto found = listeners_.extract(alloc_id)) found.mapped()->close();
}

void Queries::answer(const core::world::AnswerDns& answer) {
  const auto found = queries_.extract(answer.query);
  if (!found) return;
  const Query& query = found.mapped();
  const std::size_t limit = query.sender.connection ? max_message_bytes : datagram_limit(query.message);
  // Silence is passed on as silence, because glibc goes on with its search list after a SERVFAIL.
  if (query.sender.connection || query.failure != Exchange::Failure::silence)
    query.sender.reply(encode_response(query.message, answer, limit));
  if (!query.exchange) return;
  query.exchange->cancel();
  report_(core::world::DnsForwarded{query.token, "the query is no longer open"});
}

void Queries::forward(const core::world::ForwardDns& forward) {
  if (!queries_.contains(forward.query))
    return report_(core::world::DnsForwarded{forward.token, "the query is no longer open"});
  Query& query = queries_.at(forward.query);
  if (query.exchange) query.exchange->cancel();
  const auto exchange = std::make_shared<Exchange>(
      context_, parser_, query.message,
      [this, &query, id = forward.query](const std::expected<std::string, std::string>& response) {
        using enum Exchange::Failure;
        const auto failure = std::exchange(query.exchange, nullptr)->failure();
        if (failure > silence || query.failure == unreachable) query.failure = failure;
        report_(core::world::DnsForwarded{query.token, response ? "" : response.error(), query.failure == refusal});
        if (response) queries_.extract(id).mapped().sender.reply(*response);
      });
  query.token = forward.token;
  query.exchange = exchange;
  exchange->start(forward, query.sender.connection != nullptr, query.bytes);
}

void Queries::stop(const PassOn& pass_on) {
  for (const auto& [id, query] : std::exchange(queries_, {})) {
    if (query.exchange) query.exchange->cancel();
    if (pass_on && pass_on(query.sender, query.bytes)) continue;
    query.sender.reply(encode_error(query.message, Rcode::server_failure));
  }
  for (const auto& [alloc_id, listener] : std::exchange(listeners_, {})) listener->close();
}

}  // namespace io_real::dns
