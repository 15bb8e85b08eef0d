#include "io-real/dns/server.hpp"

#include <map>
#include <string>
#include <utility>

#include "io-real/dns/exchange.hpp"
#include "io-real/dns/listener.hpp"
#include "io-real/dns/response.hpp"
#include "io-real/dns/socket_owners.hpp"

namespace io_real::dns {
namespace {

// Core holds or forwards at most 2048. The limit is below loop::max_waiting_events, so a flood of queries does not stop
// the loop from reading its other sockets.
constexpr std::size_t max_open_queries = 3072;

}  // namespace

struct Server::State {
  struct Query {
    Sender sender;
    Message message;
    std::string bytes;
    std::shared_ptr<Exchange> exchange{};
  };

  explicit State(Parser loaded) : parser(loaded) {}

  void receive(Sender sender, std::string_view bytes, const net::Report& report) {
    auto message = parser.parse(bytes);
    // Answering a response could start an endless exchange with another server.
    if (!message || message->is_response()) return;
    const Rcode error = queries.size() < max_open_queries ? message->rejection() : Rcode::server_failure;
    if (error != Rcode::no_error) return sender.reply(encode_error(*message, error));
    const core::world::ListenDns& at = sender.listener->wanted();
    const bool is_local = sender.listener->is_local(sender.address);
    report(core::world::DnsQueried{
        .query = ++last_query,
        .alloc_id = at.alloc_id,
        .from = sender.address,
        .is_local = is_local,
        .cgroup = is_local ? owners.cgroup_of(sender.connection != nullptr, sender.address, at.address) : "",
        .labels = message->labels(),
        .type = message->type});
    queries.emplace(last_query, Query{std::move(sender), std::move(*message), std::string(bytes)});
  }

  Parser parser;
  SocketOwners owners;
  std::map<std::string, std::shared_ptr<Listener>> listeners;  // by allocation ID
  std::map<core::world::DnsQueryId, Query> queries;
  core::world::DnsQueryId last_query;
};

Server::Server(boost::asio::io_context& context, net::Report report) : context_(context), report_(std::move(report)) {}
Server::~Server() { stop(); }

void Server::stop() {
  if (!state_) return;
  for (const auto& [alloc_id, listener] : state_->listeners) listener->close();
  for (const auto& [id, query] : state_->queries)
    if (query.exchange) query.exchange->cancel();
  state_.reset();
}

void Server::carry_out(const core::world::ListenDns& listen) {
  const auto parser = Parser::load();
  if (!parser) return report_(core::world::DnsListening{listen.token, parser.error()});
  if (!state_) state_ = std::make_unique<State>(*parser);
  carry_out(core::world::CloseDns{listen.alloc_id});
  auto listener = std::make_shared<Listener>(context_, listen, [this](Sender sender, std::string_view bytes) {
    state_->receive(std::move(sender), bytes, report_);
  });
  std::string error = listener->open();
  if (error.empty()) state_->listeners.emplace(listen.alloc_id, std::move(listener));
  report_(core::world::DnsListening{listen.token, std::move(error)});
}

void Server::carry_out(const core::world::CloseDns& close) {
  if (!state_) return;
  if (const auto found = state_->listeners.extract(close.alloc_id)) found.mapped()->close();
}

void Server::carry_out(const core::world::AnswerDns& answer) {
  if (!state_) return;
  const auto found = state_->queries.extract(answer.query);
  if (!found) return;
  const State::Query& query = found.mapped();
  if (query.exchange) query.exchange->cancel();
  const std::size_t limit = query.sender.connection ? max_message_bytes : datagram_limit(query.message);
  query.sender.reply(encode_response(query.message, answer, limit));
}

void Server::carry_out(const core::world::ForwardDns& forward) {
  if (!state_ || !state_->queries.contains(forward.query))
    return report_(core::world::DnsForwarded{forward.token, "the query is no longer open"});
  State::Query& query = state_->queries.at(forward.query);
  if (query.exchange) query.exchange->cancel();
  query.exchange =
      std::make_shared<Exchange>(context_, state_->parser, query.message,
                                 [this, forward](const std::expected<std::string, std::string>& response) {
                                   if (response)
                                     state_->queries.extract(forward.query).mapped().sender.reply(*response);
                                   report_(core::world::DnsForwarded{forward.token, response ? "" : response.error()});
                                 });
  query.exchange->start(forward, query.sender.connection != nullptr, query.bytes);
}

}  // namespace io_real::dns
