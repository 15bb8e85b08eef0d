#include "core/plugins/channel.hpp"

#include <vector>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/describe/text.hpp"
#include "core/plugins/untrusted_text.hpp"

namespace core::plugins {
namespace {

Answer failure_after_exit(const std::string& error) {
  return {.done = true, .status = status::unavailable, .error = error, .plugin_ended = true};
}

Answer last_answer(const world::PluginAnswered& event) {
  Answer answer{.done = true, .status = event.status, .details = event.details};
  if (event.status != 0)
    answer.error = event.error.empty() ? fmt::format("gRPC status {}", event.status) : shortened(event.error);
  return answer;
}

}  // namespace

void ChannelBase::open(world::PluginId plugin) {
  check(!plugin_, "a channel is opened only after its previous plugin has ended");
  plugin_ = plugin;
}

world::PluginCallId ChannelBase::begin(world::Effects& out, world::CallPlugin effect, Call call) {
  const world::PluginCallId id = ++last_;
  call.method = effect.method.substr(effect.method.rfind('/') + 1);
  if (plugin_) {
    call.is_sent = true;
    effect.plugin = *plugin_;
    effect.call = id;
    out.emplace_back(std::move(effect));
  } else {
    call.deadline = Instant{};
  }
  if (call.deadline != Instant::never()) deadlines_.emplace(call.deadline, id);
  calls_.emplace(id, std::move(call));
  return id;
}

bool ChannelBase::is_sent(world::PluginCallId call) const {
  const auto found = calls_.find(call);
  return found != calls_.end() && found->second.is_sent;
}

void ChannelBase::send(world::Effects& out, world::PluginCallId call, std::string request) const {
  if (plugin_ && is_sent(call)) out.emplace_back(world::SendToPlugin{*plugin_, call, std::move(request)});
}

void ChannelBase::end_sending(world::Effects& out, world::PluginCallId call) const {
  if (plugin_ && is_sent(call)) out.emplace_back(world::SendToPlugin{*plugin_, call, "", true});
}

void ChannelBase::cancel(world::Effects& out, world::PluginCallId call) {
  if (plugin_ && is_sent(call)) out.emplace_back(world::EndPluginCall{*plugin_, call});
  take(call);
}

void ChannelBase::restart(world::Effects& out, const std::string& name, const std::string& reason) const {
  if (!plugin_) return;
  out.emplace_back(
      world::Logged{world::LogLevel::warn, "client.plugin", "killing plugin", {{"plugin", name}, {"reason", reason}}});
  out.emplace_back(world::StopPlugin{*plugin_, true});
}

std::optional<ChannelBase::Call> ChannelBase::take(world::PluginCallId call) {
  auto node = calls_.extract(call);
  if (!node) return std::nullopt;
  deadlines_.erase({node.mapped().deadline, call});
  return std::move(node.mapped());
}

void ChannelBase::answered(void* context, const world::PluginAnswered& event) {
  if (plugin_ != event.plugin) return;
  for (const std::string& message : event.messages) {
    const auto found = calls_.find(event.call);
    if (found == calls_.end()) return;
    Call& call = found->second;
    if (call.is_stream) {
      const Then then = call.then;  // it may cancel its own call
      then(context, Answer{.message = message});
    } else if (!call.message) {
      call.message = message;
    }
  }
  std::optional<Call> call = event.done ? take(event.call) : std::nullopt;
  if (!call) return;
  Answer answer = last_answer(event);
  if (call->message) {
    answer.message = std::move(*call->message);
  } else if (!call->is_stream && answer.status == 0) {
    answer.status = status::internal;
    answer.error = fmt::format("the plugin ended {} without a response", call->method);
  }
  call->then(context, answer);
}

bool ChannelBase::ended(void* context, const world::PluginEnded& event) {
  if (plugin_ != event.plugin) return false;
  plugin_.reset();
  std::vector<world::PluginCallId> pending;  // continuations may cancel calls and begin others
  pending.reserve(calls_.size());
  for (const auto& [id, call] : calls_) pending.push_back(id);
  const Answer answer = failure_after_exit("the plugin exited: " + shortened(event.error));
  for (const world::PluginCallId id : pending)
    if (const std::optional<Call> call = take(id)) call->then(context, answer);
  return true;
}

void ChannelBase::time_out(void* context, Instant now, world::Effects& out) {
  std::vector<world::PluginCallId> due;  // a continuation may retry, and that call can be due at once
  for (auto one = deadlines_.begin(); one != deadlines_.end() && one->first <= now; ++one) due.push_back(one->second);
  for (const world::PluginCallId id : due) {
    const std::optional<Call> call = take(id);
    if (!call) continue;
    if (!call->is_sent || !plugin_) {
      call->then(context, failure_after_exit("the plugin is not running"));
      continue;
    }
    out.emplace_back(world::EndPluginCall{*plugin_, id});
    call->then(context, {.done = true,
                         .status = status::deadline_exceeded,
                         .error = fmt::format("the plugin did not respond to {} within {}", call->method,
                                              describe::duration_text(call->timeout)),
                         .timed_out = true});
  }
}

}  // namespace core::plugins
