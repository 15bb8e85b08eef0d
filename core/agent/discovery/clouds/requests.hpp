// The helpers of core/cloud that providers use to build requests and read responses.
#pragma once

#include "core/agent/discovery/clouds/provider.hpp"
#include "core/cloud/requests.hpp"

namespace core::agent::clouds {

using cloud::access_token_of;
using cloud::api_get;
using cloud::form_post;
using cloud::Headers;
using cloud::json_of;
using cloud::link_local_metadata;
using cloud::list_at;
using cloud::metadata_get;
using cloud::object_at;
using cloud::text_at;

}  // namespace core::agent::clouds
