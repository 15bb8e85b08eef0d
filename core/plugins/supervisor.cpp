#include "core/plugins/supervisor.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/plugins/log_line.hpp"
#include "core/plugins/schema.hpp"
#include "core/plugins/untrusted_text.hpp"

namespace core::plugins {
namespace {

// The channel of the plugin's driver or devices counts from 1.
constexpr world::PluginCallId last_call_of_owner{std::uint64_t{1} << 62};
constexpr const char* driver_shutdown_method = "/hashicorp.nomad.plugins.drivers.proto.Driver/Shutdown";
constexpr std::size_t max_explanation_bytes = 300;

void log_plugin(world::Effects& out, world::LogLevel level, std::string message, std::vector<world::LogField> fields) {
  out.emplace_back(world::Logged{level, "client.plugin", std::move(message), std::move(fields)});
}

}  // namespace

Supervisor::Supervisor(Program program, wire::plugin::NomadConfig agent)
    : program_(std::move(program)), agent_(std::move(agent)), channel_(last_call_of_owner) {}

std::optional<Plugin> Supervisor::plugin() const {
  if (state_ != State::ready) return std::nullopt;
  return Plugin{id_, program_.label, identity_.name, identity_.version, identity_.kind};
}

Instant Supervisor::deadline() const { return std::min(timer_, channel_.deadline()); }

void Supervisor::wake(Step& step) {
  channel_.wake(step, step.now, step.out);
  if (timer_ > step.now) return;
  timer_ = Instant::never();
  if (state_ == State::waiting)
    start(step);
  else if (state_ == State::starting)
    end_process(step, "no handshake received within " + describe::duration_text(handshake_timeout), true);
  else if (state_ == State::ready)
    call(step, "PluginInfo", "", &Supervisor::probed);
}

void Supervisor::start(Step& step) {
  state_ = State::starting;
  timer_ = step.now + handshake_timeout;
  id_ = ++step.last_id;
  ready_at_ = Instant::never();
  error_.clear();
  last_logged_error_.clear();
  plain_output_.clear();
  has_panicked_ = false;
  step.out.emplace_back(world::StartPlugin{id_, program_.label, program_.path, program_.args, program_.name_servers});
}

void Supervisor::handle(Step& step, const world::PluginStarted& event) {
  if (event.plugin != id_ || state_ != State::starting) return;
  state_ = State::configuring;
  timer_ = Instant::never();
  pid_ = event.pid;
  channel_.open(id_);
  call(step, "PluginInfo", "", &Supervisor::info_received);
}

void Supervisor::call(Step& step, const std::string& method, std::string request,
                      void (Supervisor::*then)(Step&, const Answer&)) {
  channel_.call(step.now, step.out, std::string(wire::plugin::base_service) + method, std::move(request), call_timeout,
                [this, then](Step& next, const Answer& answer) {
                  if (answer.plugin_ended || state_ == State::stopping) return;
                  if (answer.status == status::deadline_exceeded) return end_process(next, answer.error, true);
                  (this->*then)(next, answer);
                });
}

void Supervisor::info_received(Step& step, const Answer& answer) {
  const auto info = answer.read<wire::plugin::PluginInfoResponse>();
  if (!info) return end_process(step, "PluginInfo failed: " + info.error(), false);
  auto identity = identity_of(*info);
  if (!identity) return end_process(step, identity.error(), false);
  if (accepted_ && (accepted_->name != identity->name || accepted_->kind != identity->kind))
    return end_process(step,
                       fmt::format("the plugin changed its name or type (from \"{}\" to \"{}\"), which requires a "
                                   "restart of the agent",
                                   accepted_->name, identity->name),
                       false);
  identity_ = std::move(*identity);
  call(step, "ConfigSchema", "", &Supervisor::schema_received);
}

void Supervisor::schema_received(Step& step, const Answer& answer) {
  const auto response = answer.read<wire::plugin::SchemaResponse>();
  if (!response) return end_process(step, "ConfigSchema failed: " + response.error(), false);
  const auto schema = Schema::read(response->spec);
  if (!schema) return end_process(step, "the plugin's configuration schema is invalid: " + schema.error(), false);
  auto config = schema->encode(program_.config);
  if (!config) return end_process(step, "failed to parse config: " + config.error(), false);
  const wire::plugin::SetConfigRequest request{std::move(*config), agent_, identity_.api_version};
  call(step, "SetConfig", wire::protobuf::encode(request), &Supervisor::configured);
}

void Supervisor::configured(Step& step, const Answer& answer) {
  if (answer.status != 0) return end_process(step, "the plugin rejected its configuration: " + answer.error, false);
  state_ = State::ready;
  timer_ = step.now + probe_interval;
  ready_at_ = step.now;
  accepted_ = identity_;
  reported_error_.clear();
  plain_output_.clear();
  log_plugin(step.out, world::LogLevel::info, "started plugin",
             {{"plugin", program_.label},
              {"name", identity_.name},
              {"type", identity_.kind == Kind::driver ? "driver" : "device"},
              {"plugin_version", identity_.version},
              {"pid", std::to_string(pid_)}});
  step.news.emplace_back(Ready{program_.label});
}

// Any response shows that the plugin is alive, even an error.
void Supervisor::probed(Step& step, const Answer&) { timer_ = step.now + probe_interval; }

void Supervisor::end_process(Step& step, std::string error, bool kill) {
  state_ = State::stopping;
  timer_ = Instant::never();
  error_ = std::move(error);
  step.out.emplace_back(world::StopPlugin{id_, kill});
}

void Supervisor::stop(Step& step) {
  if (!std::exchange(restarts_, false) || state_ == State::stopping) return;
  timer_ = Instant::never();
  if (!has_process()) {
    state_ = State::stopped;
  } else if (state_ == State::ready && identity_.kind == Kind::driver) {
    state_ = State::stopping;
    channel_.call(step.now, step.out, driver_shutdown_method, "", driver_shutdown_timeout,
                  [this](Step& next, const Answer& answer) {
                    if (!answer.plugin_ended) end_process(next, "", false);
                  });
  } else {
    end_process(step, "", state_ == State::starting);
  }
}

void Supervisor::handle(Step& step, const world::PluginLogged& event) {
  if (event.plugin != id_) return;
  for (const std::string& text : event.lines) {
    LogLine line = read_log_line(program_.label, text);
    if (!line.has_level) {
      if (line.logged.message.empty()) continue;
      if (!has_panicked_) plain_output_ = shortened(line.logged.message, max_explanation_bytes);
      // Go prints the cause first, and then the stacks.
      has_panicked_ = has_panicked_ || text.starts_with("panic: ") || text.starts_with("fatal error: ");
      if (has_panicked_) line.logged.level = world::LogLevel::error;
    }
    if (line.has_level && line.logged.level == world::LogLevel::error) {
      std::string said = line.logged.message;
      for (const auto& [name, value] : line.logged.fields)
        if (name != "timestamp") said += value;
      if (said == std::exchange(last_logged_error_, said)) line.logged.level = world::LogLevel::debug;
    }
    step.out.emplace_back(std::move(line.logged));
  }
  if (event.dropped > 0)
    log_plugin(step.out, world::LogLevel::warn, "dropped log lines because the plugin writes too many",
               {{"plugin", program_.label}, {"lines", std::to_string(event.dropped)}});
}

void Supervisor::handle(Step& step, const world::PluginEnded& event) {
  if (event.plugin != id_ || !has_process()) return;
  channel_.handle(step, event);
  state_ = restarts_ ? State::waiting : State::stopped;
  timer_ = Instant::never();
  if (!restarts_) return;
  std::string error = error_;
  if (error.empty()) {
    error = event.error.empty() ? "the plugin exited" : shortened(event.error);
    // What a running plugin printed some time ago says nothing about its exit.
    if (!plain_output_.empty() && (has_panicked_ || ready_at_ == Instant::never())) error += ": " + plain_output_;
  }
  if (ready_at_ + stable_after <= step.now) failures_ = {};
  timer_ = failures_.add(step.now, error, false, restart_delay, step.rng);
  const bool is_news = error != std::exchange(reported_error_, error);
  std::vector<world::LogField> fields{{"plugin", program_.label}, {"error", error}, {"path", program_.path}};
  if (!program_.place.empty()) fields.push_back({"configured_at", program_.place});
  fields.push_back(
      {"retry_in", describe::duration_text(std::chrono::floor<std::chrono::milliseconds>(timer_ - step.now))});
  log_plugin(step.out, is_news ? world::LogLevel::error : world::LogLevel::debug,
             ready_at_ == Instant::never() ? "failed to start plugin" : "plugin exited", std::move(fields));
  if (is_news) step.news.emplace_back(Failed{program_.label, std::move(error)});
}

}  // namespace core::plugins
