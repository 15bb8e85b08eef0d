#include "core/trust/generation.hpp"

#include <fmt/format.h>
#include "core/base/text.hpp"

namespace core::trust {
namespace {

constexpr std::string_view generation_prefix = "generation ";

}  // namespace

Seniority seniority(const model::ClusterGeneration& one, const model::ClusterGeneration& other) {
  if (one.number != other.number) return one.number < other.number ? Seniority::older : Seniority::newer;
  return one.id.empty() || other.id.empty() || one.id == other.id ? Seniority::same : Seniority::rival;
}

std::string generation_text(const model::ClusterGeneration& generation) {
  return generation.number == 0 ? "" : fmt::format("{}{} {}", generation_prefix, generation.number, generation.id);
}

model::ClusterGeneration parse_generation(std::string_view organization) {
  if (!organization.starts_with(generation_prefix)) return {};
  organization.remove_prefix(generation_prefix.size());
  const std::size_t space = organization.find(' ');
  const auto number = base::parse_number<std::uint64_t>(organization.substr(0, space));
  if (!number || space == std::string_view::npos) return {};
  return {*number, std::string(organization.substr(space + 1))};
}

std::string generation_name(const model::ClusterGeneration& generation) {
  if (generation.id.empty()) return fmt::format("generation {}", generation.number);
  return fmt::format("generation {} ({})", generation.number, generation.id.substr(0, 8));
}

}  // namespace core::trust
