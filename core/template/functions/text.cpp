// String functions (case, trimming, splitting, replacing) and environment lookups.

#include <fmt/format.h>

#include "core/template/function.hpp"
#include "core/template/go_time.hpp"
#include "core/template/literal.hpp"
#include "core/template/regex.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

Result to_lower_case(Arguments arguments, Context&) { return Value(lower(arguments[0].text())); }
Result to_upper_case(Arguments arguments, Context&) { return Value(upper(arguments[0].text())); }
Result to_title_case(Arguments arguments, Context&) { return Value(title(arguments[0].text())); }

Result trim_set(Arguments arguments, Context&) {
  return Value(trim_any(arguments[1].text(), arguments[0].text(), true, true));
}
Result trim_start(Arguments arguments, Context&) {
  const auto& prefix = arguments[0].text();
  const auto& text = arguments[1].text();
  return Value(text.substr(text.starts_with(prefix) ? prefix.size() : 0));
}
Result trim_end(Arguments arguments, Context&) {
  const auto& suffix = arguments[0].text();
  const auto& text = arguments[1].text();
  return Value(text.substr(0, text.size() - (text.ends_with(suffix) ? suffix.size() : 0)));
}
Result trim_spaces(Arguments arguments, Context&) { return Value(trim_space(arguments[0].text())); }

Result split_text(Arguments arguments, Context& context) {
  const auto text = trim_space(arguments[1].text());
  if (text.empty()) return Value(types::texts, std::vector<Value>());
  if (!context.spend(text.size())) return Context::too_much();
  return Value::of_texts(split(text, arguments[0].text()));
}

Result split_to_map(Arguments arguments, Context& context) {
  const auto text = trim_space(arguments[2].text());
  Map out;
  if (!context.spend(text.size())) return Context::too_much();
  if (text.empty()) return Value(types::text_map, std::move(out));
  for (const auto& part : split(text, arguments[0].text())) {
    const auto at = part.find(arguments[1].text());
    if (at != std::string::npos) out.set(part.substr(0, at), Value(part.substr(at + arguments[1].text().size())));
  }
  return Value(types::text_map, std::move(out));
}

Result join(Arguments arguments, Context& context) {
  std::string out;
  for (const auto& element : arguments[1].list()) {
    if (&element != &arguments[1].list().front()) out += arguments[0].text();
    out += element.text();
    if (out.size() > context.room()) return Context::too_much();
  }
  return Value(std::move(out));
}

Result replace_texts(Arguments arguments, Context& context) {
  auto out = replace(arguments[2].text(), arguments[0].text(), arguments[1].text(), context.room());
  return Value(std::move(out));
}

Result replace_matches(Arguments arguments, Context& context) {
  if (!context.spend(arguments[2].text().size())) return Context::too_much();
  auto out = regex_replace(arguments[0].text(), arguments[2].text(), arguments[1].text(), false, context.room());
  if (!out) return Fault(out.error());
  return Value(std::move(*out));
}

Result matches(Arguments arguments, Context& context) {
  if (!context.spend(arguments[1].text().size())) return Context::too_much();
  const auto out = regex_match(arguments[0].text(), arguments[1].text());
  if (!out) return Fault(out.error());
  return Value(*out);
}

Result indent_lines(Arguments arguments, Context& context) {
  if (arguments[0].integer() < 0) return Fault("indent value must be a positive integer");
  const auto spaces = static_cast<std::uint64_t>(arguments[0].integer());
  std::string out;
  bool begins = true;
  for (const char c : arguments[1].text()) {
    if (begins && c != '\n') {
      if (spaces > context.room() || out.size() > context.room()) return Context::too_much();
      out.append(spaces, ' ');
    }
    out += c;
    begins = c == '\n';
  }
  return Value(std::move(out));
}

const std::string* variable(const Context& context, const std::string& name) {
  const auto* environment = context.request.environment;
  if (!environment) return nullptr;
  const auto found = environment->find(name);
  return found == environment->end() ? nullptr : &found->second;
}

Result env(Arguments arguments, Context& context) {
  const auto* value = variable(context, arguments[0].text());
  return Value(value ? *value : "");
}
Result must_env(Arguments arguments, Context& context) {
  const auto* value = variable(context, arguments[0].text());
  if (value && !value->empty()) return Value(*value);
  return Fault(fmt::format("required environment variable {} is empty", arguments[0].text()));
}
Result env_or_default(Arguments arguments, Context& context) {
  const auto* value = variable(context, arguments[0].text());
  return value ? Value(*value) : arguments[1];
}

Result timestamp(Arguments arguments, Context& context) {
  if (arguments.size() > 1) {
    return Fault(fmt::format("timestamp: wrong number of arguments, expected 0 or 1, but got {}", arguments.size()));
  }
  const auto now = context.request.now;
  if (arguments.empty()) return Value(format_time(now, rfc3339));
  if (arguments[0].text() != "unix") return Value(format_time(now, arguments[0].text()));
  constexpr std::int64_t second = 1'000'000'000;
  return Value(fmt::format("{}", now.is_set() ? now.unix_ns / second : 0));
}

}  // namespace

void add_text_functions(Functions& out) {
  const auto* text = &types::text;
  out["toLower"] = {{text}, nullptr, to_lower_case};
  out["toUpper"] = {{text}, nullptr, to_upper_case};
  out["toTitle"] = {{text}, nullptr, to_title_case};
  out["trim"] = {{text, text}, nullptr, trim_set};
  out["trimPrefix"] = {{text, text}, nullptr, trim_start};
  out["trimSuffix"] = {{text, text}, nullptr, trim_end};
  out["trimSpace"] = {{text}, nullptr, trim_spaces};
  out["split"] = {{text, text}, nullptr, split_text};
  out["splitToMap"] = {{text, text, text}, nullptr, split_to_map};
  out["join"] = {{text, &types::texts}, nullptr, join};
  out["replaceAll"] = {{text, text, text}, nullptr, replace_texts};
  out["regexReplaceAll"] = {{text, text, text}, nullptr, replace_matches};
  out["regexMatch"] = {{text, text}, nullptr, matches};
  out["indent"] = {{&types::integer, text}, nullptr, indent_lines};
  out["env"] = {{text}, nullptr, env};
  out["mustEnv"] = {{text}, nullptr, must_env};
  out["envOrDefault"] = {{text, text}, nullptr, env_or_default};
  out["timestamp"] = {{}, text, timestamp};
}

}  // namespace core::templates
