#include "core/agent/settings.hpp"

#include <utility>

#include <boost/json/parse.hpp>

#include "core/agent/world_calls.hpp"
#include "core/describe/compare.hpp"

namespace core::agent {

void Settings::on(Turn& turn, const Routed<api::ReloadAgent>& routed) {
  const Caller caller = routed.request.caller;
  ask(turn, replies_.calls_for(caller), world::ReloadConfig{}, host_timeout,
      [this, caller](Turn& later, const world::ReloadEnded& ended) {
        replies_.answer(later, caller, ended.error.empty() ? api::Answer{} : api::failure(500, ended.error));
      });
}

void Settings::on(Turn& turn, const world::Reloaded& event) {
  client_.set_api_tls(event.api_tls);
  if (server_)
    server_.feed(turn, server::SettingsChanged{event.raft_snapshot_threshold, event.raft_snapshot_interval,
                                               event.raft_trailing_logs});
  if (event.settings) replace(turn, *event.settings);
  if (client_) client_.feed(turn, client::LookAtHostAgain{});
  turn.log(world::LogLevel::info, "agent", "configuration reloaded");
}

void Settings::replace(Turn& turn, const world::ReloadedSettings& settings) {
  client_.set_configured_metadata(turn.now, settings.client_meta);
  // Apply the scheduler settings only if they changed in the configuration files, so that reloading a certificate does
  // not undo a value set through the API.
  const server::SchedulerWorkers schedulers{settings.scheduler_count, settings.enabled_schedulers};
  if (server_ && !describe::equal(schedulers, schedulers_.value_or(config_.server->schedulers))) {
    schedulers_ = schedulers;
    server_.feed(turn, server::SettingsChanged{.schedulers = schedulers});
  }
  telemetry_ = config_.telemetry;
  telemetry_->problem_webhook_url = settings.problem_webhook_url;
  telemetry_->problem_webhook_token = settings.problem_webhook_token;
  telemetry_->problem_webhook_format = settings.problem_webhook_format;
  telemetry_->problem_heartbeat_url = settings.problem_heartbeat_url;
  boost::system::error_code error;
  if (boost::json::value shown = boost::json::parse(settings.shown, error); !error) shown_ = std::move(shown);
}

}  // namespace core::agent
