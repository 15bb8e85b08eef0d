#include "core/webhook/formats.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/text.hpp"
#include "core/webhook/announcement.hpp"
#include "core/webhook/summary.hpp"

namespace core::webhook {
namespace {

namespace json = boost::json;

std::string unescaped(char c) { return {c}; }
std::string escaped_for_slack(char c) { return c == '&' ? "&amp;" : c == '>' ? "&gt;" : unescaped(c); }
std::string escaped_for_discord(char c) { return (std::string_view("\\*_~|`").contains(c) ? "\\" : "") + unescaped(c); }

std::vector<std::string> lines_of(const Message& message, std::string (*escaped)(char)) {
  std::vector<std::string> out;
  for (const std::string& line : summary_lines(message.problems, message.region)) {
    std::string text;
    for (const char c : line) text += escaped(c);
    out.push_back(shortened(std::move(text), max_text_bytes - 1));
  }
  return out;
}

std::string chat_text(const Message& message, std::string (*escaped)(char) = unescaped) {
  std::string out;
  for (const std::string& line : lines_of(message, escaped)) out += line + '\n';
  return out;
}

Rendered with_text(const char* member, const std::string& text, const json::object& others = {}) {
  json::object body{{member, text}};
  for (const auto& [name, value] : others) body[name] = value;
  return {json::serialize(body), text.size()};
}

// A test lists no problem, because a program would wait for its end.
Rendered as_json(const Message& message) {
  json::array problems;
  if (!message.is_test)
    for (const model::AnnouncedProblem& problem : message.problems) problems.push_back(announcement_json(problem));
  return with_text("text", chat_text(message), {{"Region", message.region}, {"Problems", std::move(problems)}});
}

Rendered as_slack(const Message& message) {
  json::object options;
  options["mrkdwn"] = false;
  return with_text("text", chat_text(message, escaped_for_slack), options);
}

Rendered as_discord(const Message& message) {
  constexpr int suppress_embeds = 4;
  json::object options;
  options["allowed_mentions"].emplace_object()["parse"].emplace_array();
  options["flags"] = suppress_embeds;
  return with_text("content", chat_text(message, escaped_for_discord), options);
}

Rendered as_google_chat(const Message& message) { return with_text("text", chat_text(message)); }

json::array list_of(json::object one) {
  json::array out;
  out.push_back(std::move(one));
  return out;
}

// An Adaptive Card. Unlike a TextBlock, a TextRun is not read as Markdown.
Rendered as_teams(const Message& message) {
  json::array blocks;
  std::size_t text_bytes = 0;
  for (const std::string& line : lines_of(message, unescaped)) {
    blocks.push_back(
        json::object{{"type", "RichTextBlock"}, {"inlines", list_of({{"type", "TextRun"}, {"text", line}})}});
    text_bytes += line.size();
  }
  json::object card{{"$schema", "http://adaptivecards.io/schemas/adaptive-card.json"},
                    {"type", "AdaptiveCard"},
                    {"version", "1.2"},
                    {"body", std::move(blocks)}};
  json::object attachment{{"contentType", "application/vnd.microsoft.card.adaptive"}, {"content", std::move(card)}};
  return {json::serialize(json::object{{"type", "message"}, {"attachments", list_of(std::move(attachment))}}),
          text_bytes};
}

// The two X- headers are those of ntfy.
Rendered as_text(const Message& message) {
  const bool is_urgent = std::ranges::any_of(
      message.problems, [](const model::AnnouncedProblem& one) { return one.critical && !one.resolved_at.is_set(); });
  const std::string text = chat_text(message);
  return {text,
          text.size(),
          {{"Content-Type", {"text/plain; charset=utf-8"}},
           {"X-Title", {"Nomad (" + single_line(message.region) + ")"}},
           {"X-Priority", {is_urgent ? "high" : "default"}}}};
}

// The labels are an alert's identity, so they use only what stays the same until the problem is resolved.
json::object alert_of(const model::AnnouncedProblem& problem, const Message& message) {
  json::object labels;
  using Label = std::pair<const char*, std::string_view>;
  for (const auto& [name, value] :
       {Label{"alertname", "NomadProblem"}, Label{"severity", problem.critical ? "critical" : "warning"},
        Label{"kind", problem.kind}, Label{"region", message.region}, Label{"namespace", problem.namespace_},
        Label{"job", problem.job_id}, Label{"machine", problem.machine}, Label{"problem_id", problem.id},
        Label{"cause_id", problem.cause_id}})
    if (!value.empty()) labels[name] = disarmed(value);
  json::object annotations;
  annotations["summary"] = disarmed(problem.title) + " (" + subject_of(problem, message.region) + ")";
  if (!problem.cause.empty()) annotations["description"] = disarmed(problem.cause);
  if (!problem.advice.empty()) annotations["advice"] = disarmed(problem.advice);
  // The two times may come from the clocks of different leaders, and an end before the start is refused.
  const WallTime end = problem.resolved_at.is_set() ? problem.resolved_at : message.valid_until;
  return {{"labels", std::move(labels)},
          {"annotations", std::move(annotations)},
          {"startsAt", describe::wall_time_text(std::min(problem.opened_at, end))},
          {"endsAt", describe::wall_time_text(end)}};
}

Rendered as_alertmanager(const Message& message) {
  json::array alerts;
  for (const model::AnnouncedProblem& problem : message.problems) alerts.push_back(alert_of(problem, message));
  return {json::serialize(alerts)};
}

constexpr Format format_table[] = {
    {"json", as_json},
    {"slack", as_slack},
    {"discord", as_discord},
    {"teams", as_teams},
    {"google-chat", as_google_chat},
    {"text", as_text},
    {.name = "alertmanager", .render = as_alertmanager, .max_body_bytes = 200'000, .needs_repeats = true},
};

}  // namespace

std::span<const Format> formats() { return format_table; }

const Format* find_format(std::string_view name) {
  if (name.empty()) return &formats().front();
  const auto found = std::ranges::find(formats(), name, &Format::name);
  return found != formats().end() ? &*found : nullptr;
}

}  // namespace core::webhook
