// Pages of other sites, and what they may do by the browser of somebody who reaches the agent.
#pragma once

#include <optional>
#include <string_view>

#include "core/api/api.hpp"

namespace core::api {

/// Whether a page of another site has made the request. Programs send none of the headers that tell, and are no page.
/// Pages of `allowed_origin` ("*": all) are welcome.
bool is_cross_site(const Request& request, std::string_view allowed_origin);

/// The answer to a page of another site that would change something; nothing: the request may go on. Who shows a token
/// knows it: no browser adds one by itself.
std::optional<Answer> refused_as_cross_site(const Request& request, std::string_view allowed_origin);
/// The same for a request that changes something whatever its method is.
std::optional<Answer> refused_as_cross_site_write(const Request& request, std::string_view allowed_origin);

}  // namespace core::api
