#include "core/api/namespaces/other_regions.hpp"

#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace core::api {
namespace {

struct RegionalUse {
  std::string region;
  Deletion::Use use;
};

/// Runs the list queries in `open` one at a time, last first, and deletes the object if none of them finds a use.
Outcome ask_about_uses(Call& call, Deletion deletion, std::vector<RegionalUse> open) {
  if (open.empty()) return deletion.carry_out(call);
  RegionalUse asked = std::move(open.back());
  open.pop_back();
  std::string target = target_in_region(asked.use.list + "&per_page=1", asked.region);
  auto next = [deletion = std::move(deletion), open = std::move(open), asked = std::move(asked)](
                  Call& later, const std::expected<std::string, std::string>& list) -> Outcome {
    const std::uint16_t status = later.request.step_status;
    if (list && list->contains('{'))
      return failure(500, fmt::format("{} has {} in regions: [{}]", deletion.subject, asked.use.what, asked.region));
    if (list || status == 403 || status == 404) return ask_about_uses(later, deletion, open);
    return failure(500, fmt::format("failed to check whether region \"{}\" uses {}: {}", asked.region, deletion.subject,
                                    status == 500 ? list.error() : fmt::format("status {}", status)));
  };
  return ReadInRegion{std::move(target), secret_of(call.request),
                      std::make_shared<const NextStep>(NextStep{std::move(next)})};
}

}  // namespace

Outcome delete_unless_used_elsewhere(Call& call, Deletion deletion) {
  std::set<std::string> regions;
  for (const Member& member : call.view.members()) {
    const auto region = member.tags.find("region");
    if (region != member.tags.end() && member.status != "left") regions.insert(region->second);
  }
  regions.erase(std::string(call.view.region()));
  std::vector<RegionalUse> open;
  if (call.view.acl().enabled)
    for (const std::string& region : regions)
      for (const Deletion::Use& use : deletion.uses) open.insert(open.begin(), {region, use});
  return ask_about_uses(call, std::move(deletion), std::move(open));
}

}  // namespace core::api
