// Templates in settings that are addresses, with the functions of go-sockaddr: `{{ GetInterfaceIP "eth1" }}`.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "agent/config/sockaddr/interfaces.hpp"

namespace agent::config {

inline bool is_address_template(std::string_view text) { return text.contains("{{"); }

/// The text for this host, without blanks around it. It is empty where no address fits.
std::expected<std::string, std::string> render_address_template(std::string_view text, const Interfaces& host);

/// Why it is no template on any host; empty: it is one.
std::string check_address_template(std::string_view text);

}  // namespace agent::config
