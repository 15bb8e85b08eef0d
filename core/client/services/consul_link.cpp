#include "core/client/services/consul_link.hpp"

#include <algorithm>
#include <utility>

#include "core/client/node/node.hpp"

namespace core::client {
namespace {

// Returns only the path of a URL, for log messages, because the full URL may contain a password.
std::string path_in_url(const std::string& url) {
  const std::size_t path = std::min(url.find("/v1/"), url.size());
  return url.substr(path, url.find('?', path) - path);
}

}  // namespace

void ConsulLink::on(Turn& turn, const ClientStarted&) {
  if (!config_.consul) return;
  consul_ = std::make_unique<consul::Consul>(*config_.consul, consul::Asker::client, turn.rng.fork());
  consul_->connection().take_tokens_from([this] { return world::WorkToken{calls_.reserve().value}; });
  consul_->registry().set_mark(node_.get().id, config_.http_address);
  consul_->questions().set_retry(config_.templates.consul_retry);
}

void ConsulLink::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  request(turn, [&](world::Effects& effects) { consul_->wake(turn.now, effects); });
}

void ConsulLink::request(Turn& turn, base::FunctionRef<void(world::Effects&)> make) {
  check(consul_ != nullptr, "requests are sent only if Consul is configured");
  world::Effects effects;
  make(effects);
  for (world::Effect& effect : effects) {
    if (const auto* const end = base::get_if<world::EndWork>(&effect)) {
      calls_.cancel({end->token.value});
      continue;
    }
    if (auto* const call = base::get_if<world::CallHttp>(&effect)) {
      open_call<world::HttpAnswered>(
          turn, calls_, *call, "Consul to respond to " + call->method + ' ' + path_in_url(call->url),
          [this](Turn& next, const world::HttpAnswered& answer) { answered(next, answer); }, {call->token.value});
    }
    turn.out.push_back(std::move(effect));
  }
}

void ConsulLink::answered(Turn& turn, const world::HttpAnswered& answer) {
  consul::Consul::News news;
  const bool was_there = consul_->is_there();
  request(turn, [&](world::Effects& effects) { news = consul_->handle(turn.now, answer, effects); });
  if (news.attributes) news.attributes->emplace(model::proxies_attribute, "true");
  if (news.attributes) node_.change(turn, [&](model::Node& node) { set_consul(node, *news.attributes); });
  for (world::TaskKey& task : news.heard) turn.tell(TaskDataChanged{std::move(task)});
  has_answered_ = has_answered_ || consul_->is_there();
  if (!std::exchange(is_probed_, true)) turn.tell(ServiceProbed{});
  if (news.results || (was_there && !consul_->is_there())) turn.tell(ConsulChecksRead{});
}

}  // namespace core::client
