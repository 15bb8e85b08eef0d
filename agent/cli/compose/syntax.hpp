// Rewrites Compose's short forms as long ones, so that merging and translating each know only one form.
#pragma once

#include "agent/cli/compose/project.hpp"

namespace agent::cli::compose {

/// Afterwards, `command`, `entrypoint` and the health check's `test` are lists. `environment`, `labels`, `sysctls`,
/// `depends_on` and `networks` are maps. So are `ports`, `volumes`, `secrets`, `configs`, `devices` and `env_file`:
/// their keys are what makes an item unique, and a range of container ports has an entry for each.
void to_long_syntax(Project& project, Node& service);

/// Applies `over` to `base`, as a later file or a service with `extends` does. Nodes tagged `!reset` stay as marks.
void merge(Node& base, const Node& over);

}  // namespace agent::cli::compose
