// What operators ask of the process as a whole: to read its configuration again, to leave, to end.
#include <utility>

#include <boost/json/parse.hpp>

#include "core/agent/impl.hpp"
#include "core/describe/compare.hpp"

namespace core::agent {

void Agent::Impl::request_reload(const Caller& caller, world::Effects& effects) {
  const world::HostToken token =
      ask_host<world::ReloadEnded>(caller, [this, caller](Now, const world::ReloadEnded& ended, world::Effects& out) {
        answer(caller, ended.error.empty() ? api::Answer{} : api::failure(500, ended.error), out);
      });
  effects.push_back(world::ReloadConfig{token});
}

void Agent::Impl::reloaded(Now now, const world::Reloaded& what, world::Effects& effects) {
  config_.log_level = what.log_level;
  certificate_.change(what.certificate_ends);
  if (client_) client_->set_api_tls(what.api_tls);
  std::vector<Transport::Output> out;
  transport_.set_tls(now, what.rpc_tls, out, effects);
  for (auto& output : out) transport_outputs_.push_back(std::move(output));
  if (server_)
    feed_server(
        now,
        server::SettingsChanged{what.raft_snapshot_threshold, what.raft_snapshot_interval, what.raft_trailing_logs},
        effects);
  if (what.settings) replace_settings(now, *what.settings, effects);
  if (client_) feed_client(now, client::VolumePluginsChanged{}, effects);
  log(effects, world::LogLevel::info, "agent", "configuration reloaded");
}

void Agent::Impl::replace_settings(Now now, const world::ReloadedSettings& settings, world::Effects& effects) {
  if (client_) client_->set_configured_metadata(now, settings.client_meta);
  // Only a change of the files counts: renewing a certificate must not undo what an operator has set by the API.
  const server::SchedulerWorkers schedulers{settings.scheduler_count, settings.enabled_schedulers};
  if (server_ && !describe::equal(schedulers, config_.server->schedulers)) {
    config_.server->schedulers = schedulers;
    feed_server(now, server::SettingsChanged{.schedulers = schedulers}, effects);
  }
  boost::system::error_code error;
  if (boost::json::value shown = boost::json::parse(settings.shown, error); !error) config_.shown = std::move(shown);
}

void Agent::Impl::signalled(Now now, world::Signal signal, world::Effects& effects) {
  if (signal == world::Signal::hangup) return;
  const bool leave = signal == world::Signal::interrupt ? config_.leave_on_interrupt : config_.leave_on_terminate;
  if (going_ != Going::no) return shut_down(1, "forced by a second signal", effects);
  if (!leave) {
    // Tasks outlive the agent, except in dev mode, where the client ends them first.
    if (client_ && config_.dev) {
      going_ = Going::shutting_down;
      return feed_client(now, client::ShutdownRequested{}, effects);
    }
    return shut_down(1, "signal", effects);
  }
  going_ = Going::leaving;
  log(effects, world::LogLevel::info, "agent", "requesting shutdown");
  if (client_)
    feed_client(now, client::LeaveRequested{}, effects);
  else if (server_)
    feed_server(now, server::LeaveRequested{}, effects);
}

void Agent::Impl::shut_down(std::int32_t code, std::string reason, world::Effects& effects) {
  if (exiting_ || say_farewell(code, reason, effects)) return;
  exiting_ = true;
  log(effects, world::LogLevel::info, "agent", "shutdown complete");
  end_streams(effects);
  effects.push_back(world::Exited{code, std::move(reason)});
}

}  // namespace core::agent
