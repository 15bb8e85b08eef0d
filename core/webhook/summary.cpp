#include "core/webhook/summary.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/utf8.hpp"

namespace core::webhook {
namespace {

constexpr std::size_t max_subjects_in_line = 8;
constexpr std::size_t max_subject_bytes = 140;
constexpr std::string_view zero_width_space = "\u200b";

bool is_letter_or_digit(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9'); }

// UTF-8 sorts like its code points.
bool is_control(std::string_view character) {
  const auto is_between = [&](std::string_view low, std::string_view high) {
    return character >= low && character <= high;
  };
  return character < " " || is_between("\x7f", "\xc2\x9f") ||
         is_between("\xe2\x80\xa8", "\xe2\x80\xae") ||  // U+2028 to U+202E: separators, embeddings and overrides
         is_between("\xe2\x81\xa6", "\xe2\x81\xa9");    // U+2066 to U+2069: isolates
}

// Whether the character at `at` has a meaning together with those after it.
bool begins_markup(std::string_view text, std::size_t at) {
  const std::string_view rest = text.substr(at + 1);
  switch (text[at]) {
    case '@':  // Only Discord finds mentions inside a word, so "web@default" can stay as it is.
      return at == 0 || !is_letter_or_digit(text[at - 1]) || rest.starts_with("everyone") || rest.starts_with("here");
    case ']':
      return rest.starts_with('(');
    case '&': {  // Markdown decodes entities such as "&#64;".
      const auto end = std::ranges::find_if_not(rest, is_letter_or_digit);
      return end != rest.end() && (*end == ';' || *end == '#');
    }
    default:
      return false;
  }
}

std::string_view state_word(const model::AnnouncedProblem& problem) {
  return problem.resolved_at.is_set() ? "resolved" : problem.critical ? "critical" : "warning";
}

bool share_a_line(const model::AnnouncedProblem& one, const model::AnnouncedProblem& other) {
  return one.cause_id == other.cause_id && one.title == other.title && state_word(one) == state_word(other);
}

std::string line_of(std::span<const model::AnnouncedProblem> problems, std::string_view region) {
  const model::AnnouncedProblem& first = problems.front();
  std::string subjects;
  for (const model::AnnouncedProblem& one : problems.first(std::min(problems.size(), max_subjects_in_line)))
    subjects += (subjects.empty() ? "" : ", ") + subject_of(one, region);
  if (problems.size() > max_subjects_in_line)
    subjects += fmt::format(" and {} more", problems.size() - max_subjects_in_line);
  return fmt::format("[{}] {} ({}){}{}", state_word(first), disarmed(first.title), subjects,
                     first.cause.empty() ? "" : ": ", disarmed(first.cause));
}

}  // namespace

std::string single_line(std::string_view text) {
  const std::string valid = base::valid_utf8(std::string(text));
  std::string out;
  for (std::string_view rest = valid; !rest.empty();) {
    const std::string_view character = rest.substr(0, base::code_point_length(rest));
    out += is_control(character) ? " " : character;
    rest.remove_prefix(character.size());
  }
  return out;
}

std::string disarmed(std::string_view text) {
  const std::string line = single_line(text);
  std::string out;
  for (std::size_t at = 0; at < line.size(); ++at) {
    // Slack and Google Chat read anything between angle brackets as a mention or a link.
    out += line[at] == '<' ? std::string_view("\u2039") : std::string_view(&line[at], 1);
    if (begins_markup(line, at)) out += zero_width_space;
  }
  return out;
}

std::string shortened(std::string text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  std::size_t end = max_bytes - 3;
  while (end > 0 && (text[end] & 0xc0) == 0x80) --end;
  text.resize(end);
  return text + "...";
}

std::string subject_of(const model::AnnouncedProblem& problem, std::string_view region) {
  const std::string subject = problem.job_id.empty() ? problem.machine : problem.job_id + "@" + problem.namespace_;
  return shortened(disarmed(subject.empty() ? region : subject), max_subject_bytes);
}

std::vector<std::string> summary_lines(std::span<const model::AnnouncedProblem> problems, std::string_view region) {
  std::vector<std::string> out;
  while (!problems.empty()) {
    std::size_t count = 1;
    while (count < problems.size() && share_a_line(problems.front(), problems[count])) ++count;
    out.push_back(line_of(problems.first(count), region));
    problems = problems.subspan(count);
  }
  return out;
}

}  // namespace core::webhook
