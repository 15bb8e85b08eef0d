#include "core/migration/releases.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "core/base/text.hpp"

namespace core::migration {
namespace {

using Release = std::array<int, 3>;

// Indexed by OldBehaviour.
constexpr std::array<Release, 6> first_without{
    {{1, 10, 0}, {1, 10, 0}, {1, 10, 4}, {1, 11, 0}, {1, 11, 3}, {1, 11, 3}}};

constexpr std::pair<std::string_view, std::string_view> dispensable_fields[] = {
    {"AllocMetric", "NodePool"},
    {"AllocatedPort", "IgnoreCollision"},
    {"Allocation", "Resources SharedResources SignedIdentities SigningKeyID TaskResources"},
    {"ClientAssertion", "ClientSecret"},
    {"DesiredTransition", "MigrateDisablePlacement"},
    {"Evaluation", "LeaderACL MissingNonNodeResources PlanAnnotations RelatedEvals"},
    {"Node", "CgroupParent HostNetworks IdentitySigningKeyID Reserved Resources"},
    {"NodeResources", "Processors"},
    {"RescheduleTracker", "LastReschedule"},
    {"RootKey", "WrappedKeys"},
    {"Service", "Namespace"},
    {"TaskState", "Paused TaskHandle"},
    {"", "Allocations Hash RulesJSON"},  // of any type
};

Release release_of(std::string_view version) {
  const std::vector<std::string_view> parts = base::split(version, "v.+-");
  Release out{};
  for (std::size_t i = 0; i < std::min(parts.size(), out.size()); ++i)
    out.at(i) = base::parse_number<int>(parts[i]).value_or(0);
  return out;
}

}  // namespace

std::string refusal_of_release(std::string_view version) {
  const Release release = release_of(version);
  if (release >= Release{1, 9, 0} && release < Release{2, 2, 0}) return "";
  return fmt::format(
      "Nomad {} cannot be migrated, only versions {}. {}", version, supported_releases,
      release < Release{1, 9, 0} ? "Upgrade it to 1.9 or later first" : "Use a newer release of this program");
}

std::string warning_of_release(std::string_view version) {
  if (release_of(version) < Release{2, 1, 0} || !refusal_of_release(version).empty()) return "";
  return fmt::format(
      "A move from Nomad {} has not been tested with that program. Its state is read like that of 2.0, and any "
      "unknown record or field is refused by its name",
      version);
}

bool has_behaviour(std::string_view version, OldBehaviour behaviour) {
  return release_of(version) < first_without.at(std::to_underlying(behaviour));
}

bool is_dispensable_field(std::string_view type, std::string_view field) {
  return std::ranges::any_of(dispensable_fields, [&](const auto& row) {
    return (row.first.empty() || row.first == type) && std::ranges::count(base::split(row.second, " "), field) > 0;
  });
}

bool is_set(const boost::json::value& field) {
  if (const auto* const members = field.if_object())
    return std::ranges::any_of(
        *members, [](const auto& member) { return member.value() == boost::json::object() || is_set(member.value()); });
  if (field.is_array()) return !field.get_array().empty();
  return field.is_number() ? field.to_number<double>() != 0 : !field.is_null() && field != false && field != "";
}

}  // namespace core::migration
