// Runs short-lived host programs for the driver: credential helpers, `systemctl`, and `cat` to read files outside
// allocation directories.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/drivers/engine/api.hpp"

namespace core::drivers::engine {

class Programs {
 public:
  using Then = std::function<void(Turn&, const world::ProgramRan&)>;

  explicit Programs(std::size_t engine) : last_{first_id(engine)} {}

  void run(Turn& turn, std::vector<std::string> argv, std::string input, Then then) {
    constexpr Duration patience = 1min;
    constexpr std::uint64_t output_limit = 4 * 1024 * 1024;
    const world::WorkToken token = ++last_;
    under_way_.emplace(token, std::move(then));
    turn.out.world.emplace_back(world::RunProgram{.token = token,
                                                  .argv = std::move(argv),
                                                  .env = {},
                                                  .input = std::move(input),
                                                  .inside = {},
                                                  .timeout = patience,
                                                  .output_limit = output_limit});
  }
  void handle(Turn& turn, const world::ProgramRan& ran) {
    if (auto found = under_way_.extract(ran.token)) found.mapped()(turn, ran);
  }

 private:
  world::WorkToken last_;
  std::map<world::WorkToken, Then> under_way_;
};

/// Returns the program's error, or "" on success.
inline std::string failure(const world::ProgramRan& ran) {
  if (!ran.error.empty()) return ran.error;
  if (ran.exit_code == 0) return "";
  return ran.errors.empty() ? "exit status " + std::to_string(ran.exit_code) : ran.errors;
}

}  // namespace core::drivers::engine
