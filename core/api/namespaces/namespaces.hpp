// What a namespace allows of jobs. The folder's own.
#pragma once

#include <string>

#include "core/model/job.hpp"
#include "core/model/namespace.hpp"

namespace core::api {

/// Puts a job that names no node pool into the namespace's.
void take_default_pool(const model::Namespace& namespace_, model::Job& job);

/// Why a job may not be in it; "" when it may.
std::string refusal_of(const model::Job& job, const model::Namespace& namespace_);

}  // namespace core::api
