// The templates of a task: rendered before it starts, and again when what they read changes while it runs.
//
// A change is waited out (`wait`), written, and answered as the templates' `change_mode` says: by a restart, signals or
// scripts, up to `splay` later, once for all templates that changed meanwhile.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_templates_step(const StoredStep& stored);

}  // namespace core::client
