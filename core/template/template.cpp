#include "core/template/template.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "core/template/evaluator.hpp"
#include "core/template/function.hpp"
#include "core/template/parser.hpp"

namespace core::templates {

std::span<const std::string> default_denylist() {
  static const std::array<std::string, 3> names{"executeTemplate", "plugin", "writeToFile"};
  return names;
}

std::vector<std::string> lacking_functions(std::string_view text, std::string_view left_delimiter,
                                           std::string_view right_delimiter) {
  constexpr std::size_t maximum = 10;
  std::set<std::string> names;
  const auto note = [&](std::string_view name) {
    const bool works =
        name == "and" || name == "or" || (functions().contains(name) && name != "plugin" && name != "writeToFile");
    if (!works && names.size() < maximum) names.emplace(name);
    return true;
  };
  // Parsing stops at a syntax error, which the client reports later.
  std::ignore = parse({text, "", left_delimiter, right_delimiter, note});
  return {names.begin(), names.end()};
}

std::expected<std::variant<Rendered, Missing>, Error> render(const Request& request) {
  const auto is_function = [&](std::string_view name) {
    return name == "and" || name == "or" || functions(request).contains(name);
  };
  const auto definitions =
      parse({request.text, request.name, request.left_delimiter, request.right_delimiter, is_function});
  if (!definitions)
    return std::unexpected(Error{Error::Stage::parse, definitions.error().line, 0, definitions.error().message});
  Context context(request);
  auto text = evaluate(*definitions, context);
  if (request.steps_taken != nullptr) *request.steps_taken = request.limits.steps - context.steps_left();
  // A missing dependency evaluates to an empty value, which can cause an error. Report the missing dependencies instead
  // of that error, so that the caller fetches them and renders again.
  if (!context.missing.empty() && (text || !context.is_hopeless())) {
    return Missing{std::move(context.missing), std::move(context.used)};
  }
  if (!text) {
    text.error().message = context.redacted(std::move(text.error().message));
    return std::unexpected(std::move(text.error()));
  }
  return Rendered{std::move(*text), std::move(context.used)};
}

}  // namespace core::templates
