// Why a client has restarted, signalled, failed or held up a task. Nomad's task events tell that only in a sentence,
// and a client stores a restart that is due as that sentence. So these are a stored format, which only this file reads.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "core/base/phrase.hpp"

namespace core::model {

enum class EventReason {
  template_restart,
  template_signal,
  template_failed,  // subject: the error
  template_script_failed,
  rolling_restart_halted,  // subject: why
  vault_token_changed,
  vault_failed,      // subject: the error
  identity_changed,  // subject: the identity's name
  secrets_failed,    // subject: the error
  check_failed,      // subject: the check's name
  plugin_unhealthy,  // subject: the health timeout
  volume_awaited,    // subject: "ID: problem"
  network_lost,
  name_server_moved,  // subject: the new address
  user_restarts_all,
  user_restarts_running,
  user_restarts_task,
  other
};

/// In the order of EventReason. The first that matches a message counts.
inline constexpr std::array event_phrases{
    base::Phrase("Template with change_mode restart re-rendered"),
    base::Phrase("Template re-rendered"),
    base::Phrase("Template failed: {}"),
    base::Phrase("Template script failed, task is being killed"),
    base::Phrase("Rolling restart halted: {}"),
    base::Phrase("Vault: new Vault token acquired"),
    base::Phrase("Vault: {}"),
    base::Phrase("Identity[{}]: new token acquired"),
    base::Phrase("secrets: {}"),
    base::Phrase("healthcheck: check \"{}\" unhealthy"),
    base::Phrase("CSI plugin did not become healthy before configured {} health timeout"),
    base::Phrase("Waiting for volume {}"),
    base::Phrase("The group network was lost"),
    base::Phrase("The DNS server has moved to {}"),
    base::Phrase("User requested all tasks to restart"),
    base::Phrase("User requested running tasks to restart"),
    base::Phrase("User requested task to restart")};
static_assert(event_phrases.size() == static_cast<std::size_t>(EventReason::other));

/// The message of a "Signaling" event. The gap is "SIGNAL" or "SIGNAL: reason".
inline constexpr base::Phrase signal_sent{"Task being sent signal {}"};
/// The subject of `secrets_failed` if a provider's program has failed.
inline constexpr base::Phrase provider_failed{"failed executing plugin {}"};

inline std::string event_text(EventReason reason, std::string_view subject = {}) {
  return event_phrases.at(static_cast<std::size_t>(reason)).with(subject);
}

/// The views point into the message that was read.
struct EventCause {
  EventReason reason = EventReason::other;
  std::string_view subject{};
  std::string_view signal{};  // set if the task is sent a signal for that reason
};

/// Reads the display message of a task event.
constexpr EventCause event_cause(std::string_view message) {
  std::string_view signal;
  if (const auto sent = signal_sent.subject_in(message)) {
    signal = sent->substr(0, sent->find(": "));
    message = signal.size() == sent->size() ? std::string_view() : sent->substr(signal.size() + 2);
  }
  for (std::size_t i = 0; i < event_phrases.size(); ++i)
    if (const auto subject = event_phrases[i].subject_in(message))
      return {static_cast<EventReason>(i), *subject, signal};
  return {.signal = signal};
}

constexpr EventReason event_reason(std::string_view message) { return event_cause(message).reason; }

}  // namespace core::model
