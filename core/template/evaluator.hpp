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

/// Returns the methods of a type (`$tags.Contains "x"`). The receiver is an implicit first argument that the table does
/// not list.
const Functions& methods_of(const Type& type);

}  // namespace core::templates
