#include "core/client/task/steps/payload.hpp"

#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/base/snappy.hpp"
#include "core/client/task/task_event.hpp"

namespace core::client {
namespace {

constexpr std::size_t largest_payload = 16 * 1024 * 1024;  // far above what servers take

class Payload final : public Step {
 public:
  void begin(StepTurn& turn) override {
    token_.reset();
    const model::Job* const job = turn.place.alloc.job.get();
    if (job == nullptr || job->payload.data.empty()) {
      turn.news.emplace_back(StepDone{});
      return;
    }
    auto bytes = base::from_snappy_block(job->payload.data, largest_payload);
    if (!bytes) {
      turn.news.emplace_back(StepFailed{task_event::setup_failure("the payload of the job cannot be read", false)});
      return;
    }
    token_ = turn.work.next(turn.key());
    turn.out.emplace_back(world::WriteTaskFile{
        .token = *token_,
        .key = turn.key(),
        .path = fmt::format("{}/local/{}", turn.place.task.name, turn.place.task.dispatch_payload->file),
        .bytes = std::move(*bytes),
        .mode = 0777,
        .uid = {},
        .gid = {}});
  }

  void handle(StepTurn& turn, const WorkAnswer& answer) override {
    const auto* const written = std::get_if<world::TaskFileWritten>(&answer);
    if (written == nullptr || token_ != written->token) return;
    token_.reset();
    if (written->error.empty())
      turn.news.emplace_back(StepDone{});
    else
      turn.news.emplace_back(StepFailed{task_event::setup_failure(written->error, false), true});
  }

  void stop(StepTurn& turn) override {
    if (!token_) return;
    turn.work.forget(*token_);
    turn.out.emplace_back(world::EndWork{*std::exchange(token_, std::nullopt)});
  }

 private:
  std::optional<world::WorkToken> token_;
};

}  // namespace

bool wants_payload(const model::TaskGroup&, const model::Task& task) {
  return task.dispatch_payload && !task.dispatch_payload->file.empty();
}

std::unique_ptr<Step> make_payload_step() { return std::make_unique<Payload>(); }

}  // namespace core::client
