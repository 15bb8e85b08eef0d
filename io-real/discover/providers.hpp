// The sources of servers' addresses, one to a file.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/base/discovery_query.hpp"

namespace io_real::discover {

using Query = core::base::DiscoveryQuery;
/// IP addresses or host names, with or without a port. Empty texts are skipped: machines without such an address.
using Listed = std::expected<std::vector<std::string>, std::string>;

Listed from_aws(const Query& query);
Listed from_azure(const Query& query);
Listed from_digitalocean(const Query& query);
Listed from_gce(const Query& query);
Listed from_program(const Query& query);

}  // namespace io_real::discover
