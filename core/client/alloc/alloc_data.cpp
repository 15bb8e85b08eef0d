// The data of an ephemeral disk that follows its allocation to another node: `migrate`.
#include "core/client/alloc/alloc_runner.hpp"
#include "core/model/acl.hpp"

namespace core::client {
namespace {

constexpr Duration longest = 24h;
constexpr std::uint64_t error_bytes = 4096;

// The program finds out whether the API speaks TLS, which may have changed while it ran.
std::map<std::string, std::string> credentials(const Turn& turn) {
  const world::ClientTls& tls = turn.config.api_tls;
  std::map<std::string, std::string> out{{"NOMAD_TOKEN", model::secret_of_node(turn.node.id, turn.node.secret_id)}};
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) out.emplace(name, value);
  };
  add("NOMAD_CACERT", tls.ca_file);
  add("NOMAD_CLIENT_CERT", tls.cert_file);
  add("NOMAD_CLIENT_KEY", tls.key_file);
  return out;
}

}  // namespace

/// Where the one before runs on this node, the host moves its folders instead (`data_from_`).
bool AllocRunner::wants_data_of_another_node() const {
  return group_ != nullptr && group_->ephemeral_disk && group_->ephemeral_disk->migrate && data_from_.empty() &&
         !previous_.empty();
}

void AllocRunner::migrate(Turn& turn) {
  migration_ = turn.work.next({alloc_.id, ""});
  world::RunProgram copy{.token = *migration_,
                         .argv = {world::own_program, world::migrate_argument, turn.config.http_address,
                                  turn.config.alloc_dir, previous_, alloc_.id},
                         .env = credentials(turn),
                         .timeout = longest,
                         .output_limit = error_bytes};
  for (const auto& [name, task] : tasks_) {
    copy.argv.push_back(name);
    feed(turn, name, tasks_.at(name),
         TaskRunner::Noted{task_event::of_source("Migrating Data", "Waiting for the data of " + previous_)});
  }
  turn.out.emplace_back(std::move(copy));
}

// Without the data the tasks start all the same, as in Nomad: the node that had it may be gone for good.
void AllocRunner::migrated(Turn& turn, const world::ProgramRan& ran) {
  if (migration_ != ran.token) return;
  migration_.reset();
  if (ran.exit_code != 0 || !ran.error.empty()) {
    const std::string why = ran.error.empty() ? ran.errors : ran.error;
    for (auto& [name, task] : tasks_)
      if (!task.runner.dead())
        feed(turn, name, task,
             TaskRunner::Noted{task_event::of_source("Migrating Data", "The data has not come whole: " + why)});
  }
  set_up(turn, "");
}

void AllocRunner::stop_migrating(Turn& turn) {
  if (!migration_) return;
  turn.out.emplace_back(world::EndWork{*migration_});
  turn.work.forget(*migration_);
  migration_.reset();
}

}  // namespace core::client
