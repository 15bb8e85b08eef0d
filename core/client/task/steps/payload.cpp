#include "core/client/task/steps/payload.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/base/snappy.hpp"
#include "core/client/task/task_event.hpp"

namespace core::client {
namespace {

constexpr std::size_t largest_payload = 16 * 1024 * 1024;  // well above the servers' limit

class Payload final : public Step {
 public:
  void begin(StepTurn& turn) override {
    calls_.cancel_all();
    const model::Job* const job = turn.place.alloc.job.get();
    if (job == nullptr || job->payload.data.empty()) {
      turn.news.emplace_back(StepDone{});
      return;
    }
    auto bytes = base::from_snappy_block(job->payload.data, largest_payload);
    if (!bytes) {
      turn.news.emplace_back(StepFailed{task_event::setup_failure("failed to decode the dispatch payload", false)});
      return;
    }
    const std::string path = fmt::format("{}/local/{}", turn.place.task.name, turn.place.task.dispatch_payload->file);
    calls_.send<world::TaskFileWritten>(
        turn, world::WriteTaskFile{.key = turn.key(), .path = path, .bytes = std::move(*bytes), .mode = 0777},
        "the disk to write " + path, [](StepTurn& next, const world::TaskFileWritten& written) {
          if (written.error.empty())
            next.news.emplace_back(StepDone{});
          else
            next.news.emplace_back(StepFailed{task_event::setup_failure(written.error, false), true});
        });
  }

  void stop(StepTurn&) override { calls_.cancel_all(); }

 private:
  StepCalls calls_;
};

}  // namespace

bool wants_payload(const model::TaskGroup&, const model::Task& task) {
  return task.dispatch_payload && !task.dispatch_payload->file.empty();
}

std::unique_ptr<Step> make_payload_step(const StoredStep&) { return std::make_unique<Payload>(); }

}  // namespace core::client
