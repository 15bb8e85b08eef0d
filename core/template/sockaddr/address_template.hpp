// Templates that choose addresses, with the functions of go-sockaddr: `{{ GetInterfaceIP "eth1" }}`.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/template/function.hpp"
#include "core/template/sockaddr/interfaces.hpp"

namespace core::templates {

inline bool is_address_template(std::string_view text) { return text.contains("{{"); }

/// The text for this host, without blanks around it. It is empty where no address fits.
std::expected<std::string, std::string> render_address_template(std::string_view text, const Interfaces& host);

/// Why it is no template on any host; empty: it is one.
std::string check_address_template(std::string_view text);

/// For the function `sockaddr` of task templates: `host` as a value, and what an expression without braces makes of it.
Value interfaces_value(const Interfaces& host);
Result evaluate_addresses(std::string_view expression, const Value& host, Context& outer);

}  // namespace core::templates
