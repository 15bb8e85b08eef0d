// The XML reader of core/cloud, for EC2 responses.
#pragma once

#include "core/cloud/xml.hpp"

namespace core::agent::clouds {

using cloud::xml_texts;

}  // namespace core::agent::clouds
