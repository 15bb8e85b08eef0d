#include "simulator/tools/commands/mutant_option.hpp"

#include <fmt/format.h>

#include "simulator/mutants/known_bugs.hpp"

namespace simulator::commands {

void add_mutant_option(Options& options, std::string& name) {
  options.custom(
      "--mutant", "K", "inject this known bug (needs the `mutants` build preset)", [&name](const std::string& text) {
        name = text;
        return mutants::switch_on(text) ? "" : fmt::format("expects a known bug in this build, found \"{}\"", text);
      });
}

}  // namespace simulator::commands
