// Sends requests to a copy of a state, as if to a leader with ACLs, and collects what is wrong with the responses.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/api.hpp"
#include "simulator/rules/api/values.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/worlds/leader/leader_view.hpp"

namespace simulator::readers {

namespace json = boost::json;
namespace model = core::model;
using api_model::at;
using api_model::items_at;
using api_model::number_at;
using api_model::text_at;
using core::state::Ref;
using core::state::State;

/// Related rows that requests ask about. Any of them may be null.
struct Subject {
  Ref<model::Job> job;
  Ref<model::Allocation> alloc;
  Ref<model::Node> node;
  Ref<model::Evaluation> eval;
  Ref<model::Deployment> deployment;
  std::string namespace_ = "default";
};
/// Starts from one of the `touched` rows, if that is possible.
Subject draw_subject(const State& state, core::Rng& rng, const std::vector<core::state::Touched>& touched = {});

template <class Items>
auto draw_from(core::Rng& rng, const Items& items) {
  return std::empty(items) ? std::remove_cvref_t<decltype(items[0])>{} : items[rng.below(std::size(items))];
}

struct Reply {
  std::uint16_t status = 0;  // 0 if the request would have to wait or be forwarded
  std::string body;
  std::map<std::string, std::string> headers;
  std::vector<core::state::Touched> waits_for;

  json::value value() const { return api_model::parsed(body); }
  std::string header(const std::string& name) const { return headers.contains(name) ? headers.at(name) : ""; }
};

class Probe final : private quick::LeaderView {
 public:
  /// Writes change `copy`.
  Probe(State& copy, core::WallTime now, core::Rng& chance, Subject about);

  /// Fills in the subject's {job}, {alloc}, {node}, {eval}, {deployment} and {service}, some {csi} or {host} volume,
  /// {plugin} or {variable}, and the namespace unless one is named. Returns "" if there is no such row.
  std::string target_of(std::string_view pattern) const;
  Reply send(std::string method, const std::string& target, std::string body = "");
  Reply get(std::string_view pattern) { return send("GET", target_of(pattern)); }
  /// Notes a failure of the last request, unless `holds`.
  void require(bool holds, std::string_view otherwise);
  /// The same for a pattern of api_model::difference().
  void require_like(const json::value& pattern, const json::value& found);

  const State& rows;
  core::Rng& rng;
  const Subject subject;
  std::map<std::string, std::string> headers;  // without any, the caller may do everything
  std::string failure;                         // the first

 private:
  const core::api::AclSettings& acl() const override { return acl_; }
  std::optional<std::expected<core::api::Identity, std::string>> identity(const std::string& secret) const override;

  State& copy_;
  core::Now now_;
  core::api::AclSettings acl_{.enabled = true};
  std::string last_request_;
  // Until the next write, because verifying a signature costs more than most requests.
  mutable std::map<std::string, std::expected<core::api::Identity, std::string>> identities_;
};

std::string url_encoded(std::string_view text);

/// A GET route about the subject, for target_of().
std::string_view draw_route(core::Rng& rng);
/// Compares one route before and after a write that has touched these rows. The failure is noted in `after`.
void probe_wakeup(Probe& before, Probe& after, const std::vector<core::state::Touched>& touched);
void probe_list(Probe& probe);
void probe_summary(Probe& probe);
void probe_plan(Probe& probe);
void probe_rights(Probe& probe);

}  // namespace simulator::readers
