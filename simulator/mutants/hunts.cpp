#include "simulator/mutants/hunts.hpp"

namespace simulator::mutants {
namespace {

constexpr Hunt all_hunts[] = {
#include "hunts.inc"
};

}  // namespace

std::vector<Hunt> hunts_in(Suite suite) {
  std::vector<Hunt> out;
  for (const Hunt& hunt : all_hunts)
    if (hunt.suite == suite) out.push_back(hunt);
  return out;
}

std::vector<std::string> bugs_hunted_in(Suite suite) {
  std::vector<std::string> out;
  for (const Hunt& hunt : hunts_in(suite)) out.emplace_back(hunt.bug);
  return out;
}

}  // namespace simulator::mutants
