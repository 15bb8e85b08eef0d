// Executes a parsed template.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "core/template/function.hpp"
#include "core/template/tree.hpp"

namespace core::templates {

/// Renders the template named `context.request.name` in `definitions`.
std::expected<std::string, Error> evaluate(const Definitions& definitions, Context& context);

/// Returns the methods of a type, such as Contains in `$tags.Contains "x"`. The receiver is passed as the first
/// argument, but is not listed in a method's parameters.
const Functions& methods_of(const Type& type);

}  // namespace core::templates
