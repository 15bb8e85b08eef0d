#include <array>

#include "core/client/task/steps/api_socket.hpp"
#include "core/client/task/steps/artifacts.hpp"
#include "core/client/task/steps/csi_plugin.hpp"
#include "core/client/task/steps/identities.hpp"
#include "core/client/task/steps/name_files.hpp"
#include "core/client/task/steps/payload.hpp"
#include "core/client/task/steps/step.hpp"
#include "core/client/task/steps/templates.hpp"
#include "core/client/task/steps/vault_token.hpp"
#include "core/client/task/steps/volumes.hpp"

namespace core::client {

std::span<const StepRow> step_rows() {
  static constexpr std::array rows{
      StepRow{"api", [](const model::TaskGroup&, const model::Task&) { return true; }, &make_api_socket_step},
      StepRow{"volumes",
              [](const model::TaskGroup& group, const model::Task& task) {
                return !group.volumes.empty() || !task.volume_mounts.empty();
              },
              &make_volumes_step},
      StepRow{"csi_plugin",
              [](const model::TaskGroup&, const model::Task& task) { return task.csi_plugin_config.has_value(); },
              &make_csi_plugin_step},
      StepRow{"names", &wants_name_files, &make_name_files_step},
      StepRow{"identities", &wants_identities, &make_identities_step},
      // Before those who read secrets: they find its token in Prepared, and hear of each answer after it.
      StepRow{"vault", &wants_vault_token, &make_vault_token_step},
      StepRow{"payload", &wants_payload, &make_payload_step},
      StepRow{"artifacts", [](const model::TaskGroup&, const model::Task& task) { return !task.artifacts.empty(); },
              &make_artifacts_step},
      StepRow{"templates", [](const model::TaskGroup&, const model::Task& task) { return !task.templates.empty(); },
              &make_templates_step},
  };
  return rows;
}

}  // namespace core::client
