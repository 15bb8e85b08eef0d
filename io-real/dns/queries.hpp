// The listeners of one process, and the queries that they have received and that are not answered yet.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "io-real/dns/exchange.hpp"
#include "io-real/dns/listener.hpp"
#include "io-real/dns/server.hpp"
#include "io-real/dns/socket_owners.hpp"

namespace io_real::dns {

class Queries {
 public:
  using Listeners = std::map<std::string, std::shared_ptr<Listener>>;  // by allocation ID

  /// `report` gets DnsQueried and DnsForwarded. It must not call back.
  Queries(boost::asio::io_context& context, Parser parser, std::filesystem::path handover_folder, net::Report report)
      : context_(context), parser_(parser), handover_folder_(std::move(handover_folder)), report_(std::move(report)) {}

  /// Returns the error, or "".
  std::string listen(const core::world::ListenDns& wanted, std::vector<host::Fd> inherited);
  void close(const std::string& alloc_id);
  void answer(const core::world::AnswerDns& answer);
  void forward(const core::world::ForwardDns& forward);
  /// Returns false if nobody else will answer the query.
  using PassOn = std::function<bool(const Sender& sender, const std::string& bytes)>;
  /// Closes everything. Open queries that are not passed on get SERVFAIL, so that their senders ask again at once.
  void stop(const PassOn& pass_on = nullptr);
  /// Takes a query in, as the listeners do.
  void receive(Sender sender, std::string_view bytes);
  const Listeners& listeners() const { return listeners_; }
  const SocketOwners& owners() const { return owners_; }

 private:
  struct Query {
    Sender sender;
    Message message;
    std::string bytes;
    std::shared_ptr<Exchange> exchange{};
    core::world::WorkToken token{};  // of the exchange
    Exchange::Failure failure{};     // the last error response, or else whether a server was silent
  };

  boost::asio::io_context& context_;
  Parser parser_;
  std::filesystem::path handover_folder_;
  net::Report report_;
  SocketOwners owners_;
  Listeners listeners_;
  std::map<core::world::DnsQueryId, Query> queries_;
  core::world::DnsQueryId last_query_;
};

}  // namespace io_real::dns
