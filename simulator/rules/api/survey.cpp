#include "simulator/rules/api/survey.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/api/filter.hpp"

namespace simulator::api_model {
namespace {

class SurveyJudge {
 public:
  std::optional<Finding> add(Call call) {
    const Exchange& exchange = call.exchange;
    if (exchange.target.starts_with("/v1/event/stream")) {
      add_events(exchange);
    } else if (exchange.user == operator_user) {
      has_lost_write_ = has_lost_write_ || exchange.has_unknown_outcome();
      if (exchange.target.starts_with("/v1/volumes/claim/"))
        claim_deleted_at_ = std::max(claim_deleted_at_, call.index);
      write_.emplace(std::move(call));
    } else if (exchange.target != index_target) {
      if (exchange.user == surveyor_user) add_list(call);
      if (!exchange.is_unavailable()) current_.reads.push_back(std::move(call));
    } else {
      current_.is_complete = current_.is_complete && call.succeeded();
      is_open_ = !is_open_;
      (is_open_ ? current_.first_index : current_.last_index) = number_at(call.response, "Index");
      if (is_open_) return std::nullopt;
      if (auto finding = judge_current(exchange)) return finding;
      previous_ = std::exchange(current_, {});
    }
    return std::nullopt;
  }

 private:
  void add_list(const Call& call) {
    const Exchange& exchange = call.exchange;
    current_.is_complete = current_.is_complete && !exchange.is_unavailable();
    json::object& lists = current_.lists.as_object();
    const auto* const list = std::ranges::find(survey_lists, std::string_view(exchange.target), &SurveyList::target);
    if (list == std::end(survey_lists)) {
      const char* const kind = exchange.target.starts_with("/v1/job/") ? "whole-job" : "whole-node";
      lists.emplace(kind, json::array()).first->value().as_array().push_back(call.response);
    } else if (!lists.emplace(list->kind, call.response).second && current_.is_complete) {
      current_.has_steady_health =
          lists[list->kind] == call.response && exchange.calm_since <= current_.reads.front().exchange.sent;
    }
  }

  static std::string version_of(const json::value& row) {
    return fmt::format("{} at index {}", text_at(row, "ID"), number_at(row, "ModifyIndex"));
  }

  void add_events(const Exchange& stream) {
    for (const Exchange::Line& line : stream.lines) {
      const json::value batch = parsed(line.text);
      for (const json::value& event : items_at(batch, "Events")) {
        const json::value& row = at(event, "Payload." + text_at(event, "Topic"));
        events_[version_of(row)] =
            only(row, "Namespace JobID NodeID CreateIndex Status ClientStatus DesiredStatus TaskGroups TriggeredBy");
      }
    }
  }

  std::optional<Finding> judge_current(const Exchange& last) {
    for (const char* const kind : {"allocation", "evaluation", "deployment", "node"})
      for (const json::value& row : current_.all(kind))
        if (const auto event = events_.extract(version_of(row)))
          if (const std::string why = difference(event.mapped(), row); !why.empty())
            return Finding{"STREAM", fmt::format("the {} {} differs from its event: row{}", kind, event.key(), why)};
    if (current_.is_one_state()) {
      for (Call& read : current_.reads)
        if (const std::string why = mismatch_of(expected_view(current_, read), read); !why.empty())
          return Finding{"READS", read.exchange.text() + ": " + why};
      if (const std::string why = judge_claims(); !why.empty()) return Finding{"WRITES", last.text() + ": " + why};
    }
    // A write without a response may undo any later one.
    if (!write_ || has_lost_write_ || write_->exchange.is_unavailable() || !current_.is_complete) return std::nullopt;
    const std::string why = judge_operation(previous_, *write_, current_);
    return why.empty() ? std::nullopt : std::optional(Finding{"WRITES", write_->exchange.text() + ": " + why});
  }

  std::string judge_claims() const {
    for (const json::value& claim : current_.all("claim"))
      if (current_.find("host", text_at(claim, "VolumeID")).is_null() ||
          current_.find("job", text_at(claim, "JobID")).is_null())
        return fmt::format("claim {} has outlived its volume or its job", text_at(claim, "ID"));
    for (const json::value& alloc : passing(current_.all("allocation"), "ClientStatus == running"))
      if (const char* const missing = missing_for(alloc))
        return fmt::format("allocation {} is running, but its {} is not listed", text_at(alloc, "ID"), missing);
    return "";
  }

  const char* missing_for(const json::value& alloc) const {
    const std::string group = text_at(alloc, "TaskGroup");
    const bool is_wanted = at(alloc, "DesiredStatus") == "run";
    if (group == "disk" && is_wanted && at(current_.find("node", text_at(alloc, "NodeID")), "Status") == "ready" &&
        number_at(current_.find("csi", group), "CurrentWriters") == 0)
      return "claim on the CSI volume";
    if (group != "data" && group != "sticky") return nullptr;
    const json::array volumes = current_.where("host", {{"Name", group}, {"NodeID", at(alloc, "NodeID")}});
    if (volumes.empty()) return "host volume";
    const json::value& job = current_.find("job", text_at(alloc, "JobID"));
    const bool has_claim = group == "sticky" && is_wanted && !job.is_null() && !has_lost_write_ &&
                           number_at(alloc, "CreateIndex") > std::max(claim_deleted_at_, number_at(job, "CreateIndex"));
    const json::object claim{{"VolumeID", at(volumes[0], "ID")}, {"JobID", at(job, "ID")}, {"TaskGroupName", group}};
    return has_claim && current_.where("claim", claim).empty() ? "claim on the sticky volume" : nullptr;
  }

  Survey previous_{.is_complete = false};
  std::optional<Call> write_;  // between the two surveys
  Survey current_;
  bool is_open_ = false;
  bool has_lost_write_ = false;
  std::uint64_t claim_deleted_at_ = 0;
  std::map<std::string, json::value> events_;  // payloads by version_of()
};

}  // namespace

json::array Survey::where(std::string_view kind, const json::object& pattern) const {
  json::array out;
  for (const json::value& row : all(kind))
    if (std::ranges::all_of(pattern, [&](const auto& field) { return at(row, field.key()) == field.value(); }))
      out.push_back(row);
  return out;
}

json::array Survey::visible(std::string_view kind, const Call& call) const {
  const std::string in = call.exchange.secret == call.history.root_secret ? call.namespace_ : "prod";
  return in == "*" || kind == "node" ? all(kind) : where(kind, {{"Namespace", in}});
}

const json::value& Survey::find(std::string_view kind, std::string_view id, std::string_view namespace_) const {
  static const json::value missing;
  for (const json::value& row : all(kind))
    if (text_at(row, "ID") == id && (namespace_.empty() || text_at(row, "Namespace") == namespace_)) return row;
  return missing;
}

json::array Survey::of_job(std::string_view kind, const json::value& job) const {
  return where(kind, {{"JobID", at(job, "ID")}, {"Namespace", at(job, "Namespace")}});
}

json::value Survey::latest_deployment(const json::value& job) const {
  const json::array rows = of_job("deployment", job);
  return !rows.empty() && at(rows.back(), "JobCreateIndex") == at(job, "CreateIndex") ? rows.back() : json::value();
}

json::array Survey::users_of(const json::value& volume) const {
  return passing(where("allocation", {{"TaskGroup", at(volume, "Name")}, {"NodeID", at(volume, "NodeID")}}),
                 "ClientStatus == pending or ClientStatus == running or ClientStatus == unknown");
}

json::array passing(const json::array& rows, std::string_view filter) {
  json::array out;
  for (const json::value& row : rows)
    if (passes_filter(filter, row)) out.push_back(row);
  return out;
}

bool is_active(const json::value& deployment) {
  return !deployment.is_null() && !has_word("successful failed cancelled", text_at(deployment, "Status"));
}

std::uint64_t sum_of(const json::array& rows, std::string_view path) {
  std::uint64_t out = 0;
  for (const json::value& row : rows) out += number_at(row, path);
  return out;
}

std::optional<Finding> judge_surveys(const History& history) {
  SurveyJudge surveys;
  for (const Exchange& exchange : history.exchanges)
    if (auto finding = surveys.add(Call(history, exchange))) return finding;
  return std::nullopt;
}

}  // namespace simulator::api_model
