#include "io-real/dns/server.hpp"

#include <set>

#include "io-real/dns/queries.hpp"
#include "io-real/dns/standby_link.hpp"
#include "io-real/host/plugins/plugin_socket.hpp"

namespace io_real::dns {

struct Server::State {
  State(boost::asio::io_context& context, Parser parser, const std::filesystem::path& folder, const net::Report& report)
      : queries(context, parser, folder, report),
        standby(std::make_shared<StandbyLink>(context, queries.listeners(), folder.string())) {
    host::remove_dead_sockets(folder);
  }
  Queries queries;
  std::shared_ptr<StandbyLink> standby;
  // By allocation ID. Whoever has the abstract name can hold up the loop for seconds, so each is asked only once.
  std::set<std::string> asked_abstract;
  bool has_inherited = false;  // a standby's copy of the services
};

Server::Server(boost::asio::io_context& context, std::filesystem::path handover_folder, net::Report report, Log log)
    : context_(context),
      handover_folder_(std::move(handover_folder)),
      report_(std::move(report)),
      log_(std::move(log)) {}
Server::~Server() { stop(); }

void Server::stop() {
  if (state_) state_->queries.stop(std::bind_front(&StandbyLink::pass_on, state_->standby));
  state_.reset();
}

void Server::carry_out(const core::world::ListenDns& listen) {
  const auto parser = Parser::load();
  if (!parser) return report_(core::world::DnsListening{listen.token, parser.error()});
  if (!state_) state_ = std::make_unique<State>(context_, *parser, handover_folder_, report_);
  if (state_->queries.listeners().contains(listen.alloc_id)) carry_out(core::world::CloseDns{listen.alloc_id});
  core::world::DnsListening result{listen.token, ""};
  result.error = open(listen, state_->has_inherited ? nullptr : &result.services);
  if (!result.services.empty()) state_->has_inherited = true;
  if (result.error.empty() && listen.alloc_id.empty()) {
    result.lacks_cgroups = !state_->queries.owners().is_supported(listen.address);
    // A loopback address may only stand in until the network is up again.
    if (!listen.address.is_loopback()) abandon_other_addresses(handover_folder_, listen);
  }
  report_(std::move(result));
  state_->standby->listener_changed(listen.alloc_id);
}

std::string Server::open(const core::world::ListenDns& listen, std::string* services) {
  Queries& queries = state_->queries;
  std::string error = queries.listen(listen, take_over(handover_path(handover_folder_, listen), services));
  if (!error.empty() && state_->asked_abstract.insert(listen.alloc_id).second)
    error = queries.listen(listen, take_over_from_abstract(listen));
  if (!error.empty()) return error;
  if (const std::string why = queries.listeners().at(listen.alloc_id)->prepare_handover(); !why.empty())
    log_({core::world::LogLevel::warn,
          "client.dns",
          "queries to this address will not be forwarded while the agent is stopped",
          {{"address", listen.address.text()}, {"alloc_id", listen.alloc_id}, {"error", why}}});
  return "";
}

void Server::carry_out(const core::world::CloseDns& close) {
  if (!state_) return;
  if (const auto found = state_->queries.listeners().find(close.alloc_id); found != state_->queries.listeners().end())
    ::unlink(found->second->handover_file().c_str());
  state_->asked_abstract.erase(close.alloc_id);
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

void Server::carry_out(const core::world::UpdateDnsCopy& update) {
  if (state_) state_->standby->update(update);
}

}  // namespace io_real::dns
