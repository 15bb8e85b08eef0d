#include "io-real/net/http/http_server.hpp"

#include <ctime>
#include <map>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "io-real/net/acceptor.hpp"
#include "io-real/net/endpoint.hpp"
#include "io-real/net/farewell.hpp"
#include "io-real/net/http/connection.hpp"
#include "io-real/net/http/response.hpp"
#include "io-real/net/http/task_listener.hpp"
#include "io-real/net/http/websocket.hpp"
#include "io-real/net/outbox.hpp"

namespace io_real::net::http {
namespace asio = boost::asio;
namespace world = core::world;
using asio::ip::tcp;

namespace {

/// Whether both ends of the connection are on this machine.
bool is_here(const tcp::socket& socket, const core::Address& peer) {
  boost::system::error_code gone;
  const auto ours = socket.local_endpoint(gone);
  return peer.is_loopback() || (!gone && net::address_of(ours.address(), 0).ip == peer.ip);
}

std::map<std::string, std::string> canonical(const std::map<std::string, std::string>& headers) {
  std::map<std::string, std::string> out;
  for (const auto& [name, value] : headers) out[canonical_name(name)] = value;
  return out;
}

}  // namespace

struct HttpServer::Impl {
  Impl(asio::io_context& loop, const Config& config, Report report)
      : limit(config.limits.connections_per_ip, config.limits.connections),
        health_limit(0, config.limits.health_connections),
        shop(std::make_shared<HttpShop>()),
        context(loop) {
    shop->report = std::move(report);
    shop->limits = config.limits;
    shop->response_headers = canonical(config.response_headers);
    shop->files = config.files;
    shop->rate = RequestRate(config.limits.requests_per_second);
  }

  void accept(tcp::socket socket, const core::Address& peer) {
    Peer who{.address = peer, .is_here = is_here(socket, peer)};
    auto place = limit.take(peer.ip);
    if (!place && who.is_here && !shop->limits.health_path.empty()) {
      place = health_limit.take(peer.ip);
      who.health_only = true;
    }
    if (place) return std::make_shared<Connection>(shop, std::move(socket), std::move(who), std::move(place))->begin();
    shop->report(world::ConnectionRefused{
        world::Listener::http, peer,
        "too many connections, in total or from this address (limits.http_max_conns_per_client)"});
    if (shop->tls) return;  // nothing can be said before a handshake, which is what is to be saved
    Outbox outbox;
    outbox.append(refusal(429, too_many_connections, std::time(nullptr)));
    int ignored = 0;
    outbox.write_to(socket.native_handle(), ignored);
    say_farewell(std::move(socket));
  }

  void accept(const world::TaskKey& task, TaskListener::Socket socket) {
    // A task that holds too many keeps nobody else out.
    auto place = limit.take("task " + task.alloc_id + '/' + task.task);
    if (place)
      std::make_shared<Connection>(shop, std::move(socket), Peer{.address = {}, .is_task = true}, std::move(place))
          ->begin();
  }

  ConnectionLimit limit;
  ConnectionLimit health_limit;  // for what comes past the other
  std::shared_ptr<HttpShop> shop;
  asio::io_context& context;
  std::vector<std::unique_ptr<Acceptor>> acceptors;
  std::map<world::TaskKey, std::shared_ptr<TaskListener>> tasks;
};

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

HttpServer::~HttpServer() { stop(); }

std::expected<std::unique_ptr<HttpServer>, std::string> HttpServer::open(asio::io_context& context, Config config,
                                                                         Report report) {
  auto impl = std::make_unique<Impl>(context, config, std::move(report));
  for (const auto& address : config.addresses) {
    auto acceptor = Acceptor::open(context, address, config.binds_absent);
    if (!acceptor) return std::unexpected(acceptor.error());
    impl->acceptors.push_back(std::move(*acceptor));
  }
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(impl)));
}

std::vector<core::Address> HttpServer::addresses() const {
  std::vector<core::Address> all;
  for (const auto& acceptor : impl_->acceptors) all.push_back(acceptor->address());
  return all;
}

void HttpServer::start() {
  for (const auto& acceptor : impl_->acceptors)
    acceptor->start([this](tcp::socket socket, const core::Address& peer) { impl_->accept(std::move(socket), peer); },
                    [this](std::string error) {
                      impl_->shop->report(world::ConnectionRefused{world::Listener::http, {}, std::move(error)});
                    });
}

void HttpServer::use(TlsContext tls) { impl_->shop->tls = std::move(tls); }

void HttpServer::listen_for(const world::TaskKey& task, int socket) {
  auto& listener = impl_->tasks[task];
  listener = std::make_shared<TaskListener>(impl_->context, socket, [this, task](TaskListener::Socket connected) {
    impl_->accept(task, std::move(connected));
  });
  listener->start();
}

void HttpServer::close_for(const world::TaskKey& task) { impl_->tasks.erase(task); }

void HttpServer::carry_out(world::ApiAnswered answer) {
  if (const auto websocket = impl_->shop->web_sockets.find(answer.request);
      websocket != impl_->shop->web_sockets.end()) {
    const auto kept = websocket->second;
    return kept->answer(answer);
  }
  const auto found = impl_->shop->waiting.find(answer.request);
  if (found == impl_->shop->waiting.end()) return;
  const auto connection = found->second;
  connection->answer(std::move(answer));
}

void HttpServer::carry_out(world::ApiStreamed streamed) {
  if (const auto websocket = impl_->shop->web_sockets.find(streamed.request);
      websocket != impl_->shop->web_sockets.end()) {
    const auto kept = websocket->second;
    return kept->stream(std::move(streamed));
  }
  const auto found = impl_->shop->waiting.find(streamed.request);
  if (found == impl_->shop->waiting.end()) return;
  const auto connection = found->second;
  connection->stream(std::move(streamed));
}

void HttpServer::stop() {
  impl_->shop->stopping = true;
  for (const auto& acceptor : impl_->acceptors) acceptor->stop();
  impl_->tasks.clear();
  const auto web_sockets = impl_->shop->web_sockets;
  for (const auto& [request, websocket] : web_sockets) websocket->stop();
  const auto connections = impl_->shop->connections;
  for (const auto& [address, weak] : connections)
    if (const auto connection = weak.lock()) connection->stop();
}

}  // namespace io_real::net::http
