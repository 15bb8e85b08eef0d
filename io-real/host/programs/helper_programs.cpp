#include "io-real/host/programs/helper_programs.hpp"

namespace io_real::host {

void HelperPrograms::carry_out(const core::world::RunProgram& effect) {
  work_[effect.token] = 0;
  run(effect, [this](core::world::ProgramRan ran) {
    if (work_.erase(ran.token) > 0) deliver_(std::move(ran));
  });
}

void HelperPrograms::carry_out(const core::world::EndWork& effect) {
  const auto found = work_.find(effect.token);
  if (found == work_.end()) return;
  if (found->second != 0) programs_.end(found->second);
  work_.erase(found);
}

void HelperPrograms::run(const core::world::RunProgram& effect, Programs::Done done) {
  aside_(effect.inside ? effect.inside->alloc_id : "", [this, effect, done = std::move(done)]() mutable -> Then {
    return
        [this, effect, done = std::move(done), program = start_program(pad_.state_dir, pad_.path, effect)]() mutable {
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
