// Orders the generations of a managed cluster (README.md). Every certificate names the one that has issued it.
#pragma once

#include <string>
#include <string_view>

#include "core/model/trust.hpp"

namespace core::trust {

/// In the server's folder. While it exists, the agent runs without its server. It contains the reason.
inline constexpr const char* superseded_file = "superseded";

/// What a generation is to another one. Rivals have the same number, and different IDs.
enum class Seniority { older, same, rival, newer };
/// An empty ID stands for any generation with that number.
Seniority seniority(const model::ClusterGeneration& one, const model::ClusterGeneration& other);

/// The organization in a certificate's subject. It is empty for the first generation.
std::string generation_text(const model::ClusterGeneration& generation);
/// Any other text means the first generation.
model::ClusterGeneration parse_generation(std::string_view organization);
/// For people: "generation 2 (9f3c1a7e)".
std::string generation_name(const model::ClusterGeneration& generation);

}  // namespace core::trust
