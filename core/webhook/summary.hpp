// Turns problems into lines for people. Job authors write much of that text, so it is disarmed first.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/announced_problem.hpp"

namespace core::webhook {

/// Returns valid UTF-8 without control characters, line ends or changes of the writing direction.
std::string single_line(std::string_view text);

/// Returns a single line that looks like `text`, in which no chat service finds a mention, a tag or a labelled link.
std::string disarmed(std::string_view text);

/// Cuts UTF-8 text to at most `max_bytes`, which include the "..." that marks the cut.
std::string shortened(std::string text, std::size_t max_bytes);

/// "JOB@NAMESPACE", the machine's name, or else the region. It is disarmed.
std::string subject_of(const model::AnnouncedProblem& problem, std::string_view region);

/// Returns lines such as "[critical] Crash loop (web@default): CAUSE". Neighbours with one root cause share a line.
std::vector<std::string> summary_lines(std::span<const model::AnnouncedProblem> problems, std::string_view region);

}  // namespace core::webhook
