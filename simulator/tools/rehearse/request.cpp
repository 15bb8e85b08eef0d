#include "simulator/tools/rehearse/request.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "simulator/scenario/values.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::uint64_t most_seeds = 10'000;
constexpr std::uint64_t max_added = 10'000;
constexpr std::uint64_t max_remedies = 10'000;

// These functions return an error message, or an empty string if the value is valid.

std::string take_number(std::uint64_t& into, const std::string& text, std::uint64_t minimum, std::uint64_t maximum) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), into);
  if (error == std::errc{} && end == text.data() + text.size() && into >= minimum && into <= maximum) return "";
  return fmt::format("found \"{}\", expected a number from {} to {}", text, minimum, maximum);
}

std::string take_duration(core::Duration& into, const std::string& text) {
  into = parse_duration(text).value_or(core::Duration{});
  return into > core::Duration{} ? "" : fmt::format("found \"{}\", expected a duration such as 30s or 5m", text);
}

std::string take_addition(Request& out, const std::string& text) {
  if (std::string wrong = take_number(out.additions.emplace_back().count, text, 1, max_added); !wrong.empty())
    return wrong;
  std::uint64_t total = 0;
  for (const Request::Addition& addition : out.additions) total += addition.count;
  return total <= max_added ? "" : fmt::format("cannot add {} nodes in total; the maximum is {}", total, max_added);
}

std::string take_story_flag(Request& out, const std::string& name, const std::string& value) {
  if (name == "kill") out.kills.push_back(value);
  if (name == "drain") out.drains.push_back(value);
  if (name == "partition") out.partitions.push_back(value);
  if (name == "run") out.runs.push_back({value});
  if (name == "deadline") return take_duration(out.drain_deadline, value);
  if (name == "add") return take_addition(out, value);
  if (name == "like") {
    if (out.additions.empty() || !out.additions.back().like.empty()) return "must follow an -add flag";
    out.additions.back().like = value;
  }
  if (name == "fails") {
    if (out.runs.empty()) return "must follow a -run flag";
    out.runs.back().fails = value == "true";
  }
  if (name == "var" || name == "var-file") {
    agent::config::Flags flags;
    out.job_flags.add_to(flags);
    if (const auto taken = flags.parse(std::vector{"-" + name, value}); !taken) return taken.error().message;
  }
  return "";
}

std::string take_flag(Request& out, const std::string& name, const std::string& value) {
  if (value.empty()) return "a value is required";
  if (name == "from") out.from = value;
  if (name == "survey") out.survey = value == "true";
  if (name == "rack") out.rack_key = value.starts_with("meta.") ? value.substr(value.find('.') + 1) : value;
  if (name == "json") out.json = value == "true";
  if (name == "verbose") out.verbose = value == "true";
  if (name == "html") out.page_file = value;
  if (name == "baseline") out.baseline_file = value;
  if (name == "exhaustive") out.exhaustive = value == "true";
  if (name == "remedies") return take_number(out.remedies, value, 0, max_remedies);
  if (name == "for") return take_duration(out.length.emplace(), value);
  if (name == "seed") return take_number(out.seed, value, 0, std::uint64_t{1} << 53);
  if (name == "seeds") return take_number(out.seeds, value, 1, most_seeds);
  if (name == "expect") {
    auto expected = parse_expected(value);
    if (!expected) return expected.error();
    out.expectations.push_back(std::move(*expected));
  }
  return take_story_flag(out, name, value);
}

}  // namespace

std::expected<Request, std::string> read_request(const agent::cli::RehearseFlags& flags,
                                                 const std::vector<std::string>& arguments) {
  Request out;
  for (const auto& [name, value] : flags.given)
    if (const std::string wrong = take_flag(out, name, value); !wrong.empty())
      return std::unexpected(fmt::format("-{}: {}", name, wrong));
  if (arguments.size() > 1)
    return std::unexpected(
        fmt::format("unexpected argument \"{}\" after the scenario file; put flags before the file", arguments[1]));
  if (!arguments.empty()) out.scenario_file = arguments.front();
  if (std::ranges::any_of(out.additions, [](const Request::Addition& one) { return one.like.empty(); }))
    return std::unexpected("-add needs -like, which names the node to copy");
  for (const auto& [name, value] : flags.given)
    if (!out.survey && (name == "baseline" || name == "remedies" || name == "exhaustive"))
      return std::unexpected(fmt::format("-{} needs -survey", name));
  if (out.kills.empty() && out.drains.empty() && out.partitions.empty() && out.runs.empty() && out.additions.empty() &&
      !out.survey && out.scenario_file.empty())
    return std::unexpected(
        "nothing to rehearse: give -kill, -drain, -run, -partition, -add, -survey or a scenario file");
  return out;
}

}  // namespace simulator::rehearse
