#include "io-real/host/programs/helper_programs.hpp"

namespace io_real::host {

void HelperPrograms::carry_out(const core::world::RunProgram& effect) {
  work_[effect.token] = 0;
  if (effect.inside) limit_start(effect.token);
  run(effect, [this](core::world::ProgramRan ran) {
    if (work_.erase(ran.token) > 0) deliver_(std::move(ran));
  });
}

// A start reads the task's record. If that hangs, core must not take it for a timeout of the program.
void HelperPrograms::limit_start(core::world::WorkToken token) {
  constexpr std::chrono::seconds longest_start{10};
  const auto& timer = start_timers_[token] = std::make_shared<boost::asio::steady_timer>(loop_, longest_start);
  timer->async_wait([this, token, weak = std::weak_ptr(timer)](const boost::system::error_code&) {
    if (weak.expired() || work_.erase(token) == 0) return;
    deliver_(core::world::ProgramRan{.token = token,
                                     .error = "the agent could not start the command in time",
                                     .code = core::world::ErrorCode::no_resources});
  });
}

void HelperPrograms::carry_out(const core::world::EndWork& effect) {
  const auto found = work_.find(effect.token);
  if (found == work_.end()) return;
  if (found->second != 0) programs_.end(found->second);
  work_.erase(found);
}

void HelperPrograms::run(const core::world::RunProgram& effect, Programs::Done done) {
  // A script must not wait behind a write of its allocation, which may hang.
  aside_(effect.inside ? effect.inside->alloc_id + "/programs" : "",
         [this, effect, done = std::move(done)]() mutable -> Then {
           return [this, effect, done = std::move(done),
                   program = start_program(pad_.state_dir, pad_.path, effect)]() mutable {
             start_timers_.erase(effect.token);
             if (!program)
               return done({.token = effect.token, .error = program.error().text, .code = program.error().code});
             started(effect, std::move(*program), std::move(done));
           };
         });
}

void HelperPrograms::started(const core::world::RunProgram& effect, StartedProgram program, Programs::Done done) {
  const std::uint64_t id = programs_.add(effect, std::move(program), std::move(done));
  if (effect.token == core::world::WorkToken{}) return;
  const auto work = work_.find(effect.token);
  if (work == work_.end()) return programs_.end(id);  // it was ended meanwhile
  work->second = id;
}

}  // namespace io_real::host
