#include "agent/cli/jobs/gate_monitor.hpp"

#include <utility>

#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {

std::optional<int> GateMonitor::update(Call& call, const Json& eval) {
  const std::string status = text(eval, "Status");
  // Only the evaluation of a gate is pending with a description, or ends without a scheduler run.
  if (text(eval, "StatusDescription").empty() || number(eval, "SnapshotIndex") != 0) return std::nullopt;
  const auto line = [&](const std::string& words) { return "==> " + format_time(call.io().now()) + ": " + words; };
  if (status == "canceled" && !told_.empty()) return call.fail(line("Evaluation " + text(eval, "StatusDescription")));
  // Most waits end within moments, so the first reading is not reported.
  if (status == "pending" ? !std::exchange(has_waited_, true) : status != "failed") return std::nullopt;
  const auto gate =
      call.api().get("/v1/job/" + url_escaped(text(eval, "JobID")) + "/gate", {{"namespace", text(eval, "Namespace")}});
  if (!gate || text(*gate, "EvalID") != text(eval, "ID")) return std::nullopt;
  const std::string why = text(*gate, "Description");
  if (text(*gate, "Stage") == "failed") return call.fail(line(why));
  if (std::exchange(told_, why) != why) call.output(line(why));
  return text(eval, "Type").ends_with("batch") ? std::optional(0) : std::nullopt;
}

std::expected<Json, ApiError> GateMonitor::get(Call& call, const std::string& path) const {
  constexpr int max_retries = 60;
  for (int retries = 0;; ++retries, call.io().sleep(1'000'000'000)) {
    auto answer = call.api().get(path);
    if (answer || told_.empty() || retries == max_retries || answer.error().status / 100 == 4) return answer;
  }
}

}  // namespace agent::cli
