#include "core/model/event_reason.hpp"

#include <gtest/gtest.h>

#include "core/client/task/task_event.hpp"

namespace core::client {
namespace {

using model::EventReason;

TEST(EventReasons, AreReadBackFromRestartsAndSignals) {
  for (std::size_t i = 0; i < model::event_phrases.size(); ++i) {
    const auto reason = static_cast<EventReason>(i);
    const std::string text = model::event_text(reason, "a: b");
    EXPECT_EQ(model::event_reason(task_event::restart_signaled(text).display_message), reason) << text;
    const model::TaskEvent signal = task_event::signaling("SIGHUP", text);
    const model::EventCause cause = model::event_cause(signal.display_message);
    EXPECT_EQ(cause.reason, reason) << text;
    EXPECT_EQ(cause.signal, "SIGHUP");
    EXPECT_EQ(model::event_text(reason, cause.subject), text);
  }
  EXPECT_EQ(model::event_reason(task_event::signaling("SIGHUP", "").display_message), EventReason::other);
}

TEST(EventReasons, DoNotDependOnNamesThatUsersChoose) {
  for (const char* name : {"network", "all tasks", "Template re-rendered"})
    EXPECT_EQ(model::event_reason(model::event_text(EventReason::check_failed, name)), EventReason::check_failed);
}

}  // namespace
}  // namespace core::client
