#include "simulator/rules/readers/probe.hpp"

#include <fmt/format.h>

namespace simulator::readers {
namespace {

// A visitor that leaves each row in `drawn` with the same chance.
template <class Row>
auto drawing(core::Rng& rng, Ref<Row>& drawn) {
  return [&rng, &drawn, seen = std::make_shared<std::uint64_t>(0)](const Ref<Row>& row) {
    if (rng.below(++*seen) == 0) drawn = row;
    return true;
  };
}

void take_row(const State& state, const core::state::Touched& row, Subject& out) {
  using core::state::Table;
  if (row.table == Table::allocs) out.alloc = state.alloc(row.key);
  if (row.table == Table::evals) out.eval = state.eval(row.key);
  if (row.table == Table::deployments) out.deployment = state.deployment(row.key);
  if (row.table == Table::nodes) out.node = state.node(row.key);
  if (row.table == Table::jobs) out.job = state.row<core::state::Jobs>(row.key);
}

template <class Table, class Name>
std::string name_in(const State& state, core::Rng& rng, Name name) {
  Ref<typename Table::Value> row;
  state.rows<Table>("", drawing(rng, row));
  return row != nullptr ? (*row).*name : "";
}

}  // namespace

Subject draw_subject(const State& state, core::Rng& rng, const std::vector<core::state::Touched>& touched) {
  Subject out;
  for (std::size_t tries = 0; tries < touched.size(); ++tries) {
    take_row(state, touched[rng.below(touched.size())], out);
    if (out.alloc || out.eval || out.deployment || out.node || out.job) break;
  }
  if (out.node) state.allocs_of_node(out.node->id, drawing(rng, out.alloc));
  if (out.alloc) out.job = state.job(out.alloc->namespace_, out.alloc->job_id);
  if (out.eval) out.job = state.job(out.eval->namespace_, out.eval->job_id);
  if (out.deployment) out.job = state.job(out.deployment->namespace_, out.deployment->job_id);
  if (!out.job && !out.alloc) state.jobs("*", "", drawing(rng, out.job));
  if (out.job) {
    out.namespace_ = out.job->namespace_;
    if (!out.alloc) state.allocs_of_job(out.namespace_, out.job->id, drawing(rng, out.alloc));
    if (!out.eval) state.evals_of_job(out.namespace_, out.job->id, drawing(rng, out.eval));
    if (!out.deployment) out.deployment = state.latest_deployment(out.namespace_, out.job->id);
    if (!out.job->parent_id.empty() && rng.chance(0.5)) out.job = state.job(out.namespace_, out.job->parent_id);
  }
  if (out.alloc) out.namespace_ = out.alloc->namespace_;
  if (out.alloc && !out.node) out.node = state.node(out.alloc->node_id);
  if (!out.node) state.nodes("", drawing(rng, out.node));
  return out;
}

std::string url_encoded(std::string_view text) {
  std::string out;
  for (const char letter : text)
    out += letter > ',' && letter != '=' ? std::string(1, letter) : fmt::format("%{:02X}", static_cast<int>(letter));
  return out;
}

Probe::Probe(State& copy, core::WallTime now, core::Rng& chance, Subject about)
    : LeaderView(copy), rows(copy), rng(chance), subject(std::move(about)), copy_(copy), now_{{}, now} {}

std::string Probe::target_of(std::string_view pattern) const {
  namespace state = core::state;
  const auto id_of = [](const auto& row) { return row != nullptr ? row->id : ""; };
  const auto value_of = [&](std::string_view name) -> std::string {
    if (name == "job") return id_of(subject.job);
    if (name == "alloc") return id_of(subject.alloc);
    if (name == "node") return id_of(subject.node);
    if (name == "eval") return id_of(subject.eval);
    if (name == "deployment") return id_of(subject.deployment);
    if (name == "csi") return name_in<state::CsiVolumes>(rows, rng, &model::CsiVolume::id);
    if (name == "plugin") return name_in<state::CsiVolumes>(rows, rng, &model::CsiVolume::plugin_id);
    if (name == "host") return name_in<state::HostVolumes>(rows, rng, &model::DynamicHostVolume::id);
    if (name == "variable") return name_in<state::Variables>(rows, rng, &model::Variable::path);
    core::check(name == "service", "a route's pattern names a known kind of row");
    return subject.alloc && !subject.alloc->services.empty() ? subject.alloc->services.front().name : "";
  };
  std::string out(pattern);
  if (const std::size_t open = out.find('{'); open != std::string::npos) {
    const std::size_t length = out.find('}') - open;
    const std::string value = value_of(pattern.substr(open + 1, length - 1));
    if (value.empty()) return "";
    out.replace(open, length + 1, value);
  }
  if (!out.contains("namespace=")) out += (out.contains('?') ? "&namespace=" : "?namespace=") + subject.namespace_;
  return out;
}

Reply Probe::send(std::string method, const std::string& target, std::string body) {
  namespace api = core::api;
  last_request_ = fmt::format("{} {} {:.200}", method, target, body);
  api::Request request{.method = std::move(method), .target = target, .headers = headers, .body = std::move(body)};
  request.trusted = headers.empty();
  api::Outcome outcome = api::route(*this, request, now_, now_.instant, false, rng);
  api::Answer answer{0, {}, ""};
  if (auto* const wait = core::base::get_if<api::Wait>(&outcome)) return {0, "", {}, std::move(wait->on)};
  if (auto* const given = core::base::get_if<api::Answer>(&outcome)) answer = std::move(*given);
  if (const auto* const measure = core::base::get_if<api::Measure>(&outcome)) answer = measure->answer({});
  if (const auto* const write = core::base::get_if<api::Write>(&outcome); write != nullptr && write->answer) {
    const core::state::Applied applied = copy_.apply(copy_.log_index() + 1, write->command);
    answer = write->answer(copy_.index(), applied, copy_);
    identities_.clear();
  }
  if (request.method == "GET" && answer.status >= 500) require(false, "fails: " + answer.body);
  return {answer.status, std::move(answer.body), std::move(answer.headers), {}};
}

std::optional<std::expected<core::api::Identity, std::string>> Probe::identity(const std::string& secret) const {
  if (!identities_.contains(secret)) identities_.emplace(secret, core::api::Identities().of(rows, secret, now_.wall));
  return identities_.at(secret);
}

void Probe::require(bool holds, std::string_view otherwise) {
  if (!judged(holds) && failure.empty())
    failure = fmt::format("at index {}, {} {}", rows.index(), last_request_, otherwise);
}

void Probe::require_like(const json::value& pattern, const json::value& found) {
  const std::string why = api_model::difference(pattern, found);
  require(why.empty(), "is wrong: response" + why);
}

}  // namespace simulator::readers
