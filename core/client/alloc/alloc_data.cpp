#include "core/client/alloc/alloc_data.hpp"

#include <utility>

#include "core/client/node/local_node.hpp"
#include "core/model/acl.hpp"

namespace core::client {
namespace {

constexpr Duration migration_request_timeout = 2min;

struct MigrationStep final : world::Work {
  std::shared_ptr<Migration> migration;
  Instant now;
  world::HttpAnswered answer;
  Migration::Action next;

  void run() override { next = migration->on(now, answer); }
};

}  // namespace

DataMigration::DataMigration(Turn& turn, const Facilities& facilities, const Placement& placement,
                             const std::string& from_alloc, Then then)
    : facilities_(facilities), calls_(facilities.calls), then_(std::move(then)) {
  Migration::Plan plan{.from = from_alloc, .to = placement.alloc.id, .https = facilities.config.tls_enabled};
  for (const model::Task& task : placement.group->tasks) plan.tasks.push_back(task.name);
  migration_ = std::make_shared<Migration>(std::move(plan), turn.now.instant);
  act(turn, migration_->begin());
}

void DataMigration::act(Turn& turn, Migration::Action action) {
  if (auto* const get = base::get_if<Migration::Get>(&action)) {
    if (get->pause == Duration{}) return ask(turn, *get);
    paused_ = Paused{*get, turn.now.instant + get->pause};
  } else if (auto* const change = base::get_if<world::ChangeAllocFiles>(&action)) {
    std::string what = "the disk to write the migrated data of allocation " + change->alloc_id;
    send<world::TaskFileWritten>(turn, calls_, std::move(*change), std::move(what),
                                 [this](Turn& next, const world::TaskFileWritten& written) {
                                   act(next, migration_->on(next.now.instant, written));
                                 });
  } else {
    const std::string& error = base::get<Migration::Done>(action).error;
    const Then then = std::move(then_);  // the callback may destroy this object
    then(turn, error.empty() ? std::nullopt : std::optional(error));
  }
}

void DataMigration::wake(Turn& turn) {
  if (deadline() <= turn.now.instant) ask(turn, std::exchange(paused_, std::nullopt)->get);
}

void DataMigration::ask(Turn& turn, const Migration::Get& get) {
  const Config& config = facilities_.config;
  const model::Node& node = facilities_.node.get();
  world::CallHttp call{.url = (get.https ? "https://" : "http://") + config.http_address + get.target,
                       .headers = {{"X-Nomad-Token", {model::secret_of_node(node.id, node.secret_id)}}},
                       .tls = config.api_tls,
                       .timeout = migration_request_timeout};
  // Verify the certificate against the CA but skip the host name check, because the agent's certificate may not include
  // its local address.
  call.tls.server_name = "*";
  send<world::HttpAnswered>(turn, calls_, std::move(call), get.waits_for,
                            [this](Turn& next, const world::HttpAnswered& answer) { answered(next, answer); });
}

void DataMigration::answered(Turn& turn, const world::HttpAnswered& answer) {
  if (!migration_->is_costly(answer)) return act(turn, migration_->on(turn.now.instant, answer));
  const auto step = std::make_shared<MigrationStep>();
  step->migration = migration_;
  step->now = turn.now.instant;
  step->answer = answer;
  send<world::Computed>(turn, calls_, world::Compute{{}, "migration", step, world::Pool::templates},
                        "a large disk migration response to be parsed",
                        [this, step](Turn& next, const world::Computed&) { act(next, std::move(step->next)); });
}

}  // namespace core::client
