// Judges the API for objects that the cluster itself changes, and that no model can therefore predict.
//
// One operator alternates between a write and a survey. A survey reads the state's index, the lists of all objects,
// some drawn views of them, and the index again. If the index is unchanged, all these responses describe one state.
// Then each view must agree with the lists (views.cpp, health.cpp). A write is judged by the surveys before and after
// it (operations.cpp).
#pragma once

#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {

/// The values of Exchange::user.
inline constexpr const char* operator_user = "operator";  // writes
inline constexpr const char* surveyor_user = "surveyor";  // reads the index, the lists, and each job and node
inline constexpr const char* viewer_user = "viewer";      // without the root token, sees only the namespace "prod"

inline constexpr std::string_view index_target = "/v1/status/index";
inline constexpr std::string_view health_target = "/v1/jobs/health?namespace=*";

struct SurveyList {
  std::string_view kind;
  std::string_view target;
};

inline constexpr SurveyList survey_lists[] = {
    {"job", "/v1/jobs?namespace=*"},
    {"node", "/v1/nodes?resources=true"},
    {"allocation", "/v1/allocations?namespace=*&resources=true"},
    {"evaluation", "/v1/evaluations?namespace=*"},
    {"deployment", "/v1/deployments?namespace=*"},
    {"host", "/v1/volumes?type=host&namespace=*"},
    {"csi", "/v1/volumes?type=csi&namespace=*"},
    {"claim", "/v1/volumes/claims?namespace=*"},
    {"health", health_target},
    {"scheduler", "/v1/operator/scheduler/configuration"},
};

/// The operator's groups are named after the volumes that they use.
struct Survey {
  json::value lists = json::object();  // by kind; "whole-job" and "whole-node" have the single reads
  std::vector<Call> reads;
  std::uint64_t first_index = 0;
  std::uint64_t last_index = 0;
  bool is_complete = true;
  bool has_steady_health = true;  // a job's health also depends on the time

  bool is_one_state() const { return is_complete && first_index == last_index; }
  const json::array& all(std::string_view kind) const { return items_at(lists, kind); }
  /// The rows that match a pattern.
  json::array where(std::string_view kind, const json::object& pattern) const;
  /// The rows in the call's namespace that its token may see.
  json::array visible(std::string_view kind, const Call& call) const;
  /// These return null if there is no such row.
  const json::value& find(std::string_view kind, std::string_view id, std::string_view namespace_ = "") const;
  const json::value& job(const Call& call) const { return find("whole-job", call.id, call.namespace_); }
  json::value latest_deployment(const json::value& job) const;
  /// The rows that name the job, including those of a purged job with its ID.
  json::array of_job(std::string_view kind, const json::value& job) const;
  /// The allocations that use a host volume and have not ended.
  json::array users_of(const json::value& volume) const;
};

/// The rows that pass a filter expression.
json::array passing(const json::array& rows, std::string_view filter);
bool is_active(const json::value& deployment);
std::uint64_t sum_of(const json::array& rows, std::string_view path);

Expected expected_view(const Survey& survey, Call& call);
Expected expected_health(const Survey& survey, const Call& call);
Expected expected_overview(const Survey& survey, const Call& call);
Expected expected_topology(const Survey& survey, const Call& call);
/// Describes what is wrong with a write's response or effect, or returns "".
std::string judge_operation(const Survey& before, Call& write, const Survey& after);
std::optional<Finding> judge_surveys(const History& history);

}  // namespace simulator::api_model
