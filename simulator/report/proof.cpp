#include "simulator/report/proof.hpp"

#include <fmt/format.h>

#include "simulator/report/story.hpp"

namespace simulator::report {
namespace {

constexpr std::size_t max_listed_steps = 12;

std::vector<ProofLine> first_steps(std::vector<ProofLine> steps) {
  if (steps.size() <= max_listed_steps + 1) return steps;
  steps[max_listed_steps] = {steps[max_listed_steps].at, fmt::format("and {} more", steps.size() - max_listed_steps)};
  steps.resize(max_listed_steps + 1);
  return steps;
}

std::string sufficiency_text(const ProvedCause& cause, bool is_first) {
  const char* const subject = cause.steps.size() == 1 ? "This alone makes" : "These alone make";
  const std::string start = fmt::format("{} {} fail{}", subject, cause.invariant, is_first ? "" : ", too");
  if (!cause.is_minimal) return start + ", but fewer may be enough:";
  const bool is_rare = cause.timings.size() == 1 && cause.steps.size() > 1;
  return fmt::format("{}, in {} of {} timings{}:", start, cause.timings.size(), Proof::timings,
                     is_rare ? ", so some of them may only shift the timing" : "");
}

std::string result_text(const Proof& proof) {
  const std::string trials = counted(proof.trials, "trial run");
  if (proof.result == Proof::Result::not_tried) return fmt::format("The cause was not searched for: {}.", proof.remark);
  if (proof.result == Proof::Result::no_fault)
    return fmt::format("No fault is the cause: {} ({}).", proof.remark, trials);
  if (proof.result != Proof::Result::proved)
    return fmt::format("The cause is not proved after {}: {}.", trials, proof.remark);
  std::size_t steps = 0;
  for (const ProvedCause& cause : proof.causes) steps += cause.steps.size();
  return fmt::format("The cause is {} of the run's {} faults and steps. Without {}, it holds in all {} timings ({}).",
                     steps, proof.operations, steps == 1 ? "that" : "those", Proof::timings, trials);
}

}  // namespace

std::string_view name(Proof::Result result) {
  static constexpr std::string_view names[] = {"not-tried", "proved", "no-fault", "unproved", "incomplete"};
  return names[static_cast<std::size_t>(result)];
}

std::vector<ProofParagraph> paragraphs_of(const Proof& proof) {
  std::vector<ProofParagraph> out{{result_text(proof)}};
  for (const ProvedCause& cause : proof.causes)
    out.push_back({sufficiency_text(cause, &cause == &proof.causes.front()), first_steps(cause.steps)});
  if (!proof.kept.empty()) out.push_back({"Every trial kept:", first_steps(proof.kept)});
  if (proof.omits_expectations) out.push_back({"The trials judged no expectation that held in this run."});
  if (!proof.chain.empty())
    out.push_back(
        {fmt::format("In the trial with only the {}cause:", proof.causes.size() > 1 ? "first " : ""), proof.chain});
  return out;
}

std::string proof_text(const Proof& proof, std::string_view indent) {
  std::string out;
  for (const ProofParagraph& paragraph : paragraphs_of(proof)) {
    out += fmt::format("{}{}\n", indent, paragraph.text);
    for (const ProofLine& line : paragraph.lines)
      out += fmt::format("{}{:>12}  {}{}\n", indent, time_text(io_sim::TrueTime{} + line.at), line.what,
                         line.place.empty() ? "" : fmt::format(" ({})", line.place));
  }
  return out;
}

}  // namespace simulator::report
