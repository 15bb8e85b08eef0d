// Renders address templates, which select host addresses with go-sockaddr's functions, such as `{{ GetInterfaceIP
// "eth1" }}`.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/template/function.hpp"
#include "core/template/sockaddr/interfaces.hpp"

namespace core::templates {

inline bool is_address_template(std::string_view text) { return text.contains("{{"); }

/// Renders the template for this host and trims whitespace. The result is empty if no address matches.
std::expected<std::string, std::string> render_address_template(std::string_view text, const Interfaces& host);

/// Returns an error if the template is invalid regardless of the host, or "" if it is valid.
std::string check_address_template(std::string_view text);

/// These functions implement `sockaddr` in task templates. interfaces_value() converts the host's interfaces to a
/// template value, and evaluate_addresses() evaluates an expression (without braces) on that value.
Value interfaces_value(const Interfaces& host);
Result evaluate_addresses(std::string_view expression, const Value& host, Context& outer);

}  // namespace core::templates
