#include "io-real/dns/server.hpp"

#include "io-real/dns/queries.hpp"
#include "io-real/dns/standby_link.hpp"

namespace io_real::dns {

struct Server::State {
  State(boost::asio::io_context& context, Parser parser, const net::Report& report)
      : queries(context, parser, report), standby(std::make_shared<StandbyLink>(context, queries.listeners())) {}
  Queries queries;
  std::shared_ptr<StandbyLink> standby;
};

Server::Server(boost::asio::io_context& context, net::Report report) : context_(context), report_(std::move(report)) {}
Server::~Server() { stop(); }

void Server::stop() {
  if (state_) state_->queries.stop();
  state_.reset();
}

void Server::carry_out(const core::world::ListenDns& listen) {
  const auto parser = Parser::load();
  if (!parser) return report_(core::world::DnsListening{listen.token, parser.error()});
  if (!state_) state_ = std::make_unique<State>(context_, *parser, report_);
  carry_out(core::world::CloseDns{listen.alloc_id});
  report_(core::world::DnsListening{listen.token, state_->queries.listen(listen, take_over(listen))});
  state_->standby->listener_changed(listen.alloc_id);
}

void Server::carry_out(const core::world::CloseDns& close) {
  if (!state_) return;
  state_->queries.close(close.alloc_id);
  state_->standby->listener_changed(close.alloc_id);
}

void Server::carry_out(const core::world::AnswerDns& answer) {
  if (state_) state_->queries.answer(answer);
}

void Server::carry_out(const core::world::ForwardDns& forward) {
  if (state_) state_->queries.forward(forward);
}

void Server::carry_out(const core::world::SetDnsFallback& fallback) {
  if (state_) state_->standby->set(fallback);
}

}  // namespace io_real::dns
