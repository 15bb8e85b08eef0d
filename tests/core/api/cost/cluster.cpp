#include "tests/core/api/cost/cluster.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/api/admission.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/state/limits.hpp"

namespace core::api::tests {
namespace {

std::string string_at(const boost::json::value& value, std::string_view pointer) {
  boost::system::error_code error;
  const boost::json::value* const found = value.find_pointer(pointer, error);
  if (found != nullptr && found->is_string()) return std::string(found->get_string());
  ADD_FAILURE() << "no string at " << pointer;
  return "";
}

}  // namespace

std::expected<std::shared_ptr<const state::Command>, std::string> through_log(const state::Command& command) {
  const auto encoded = server::encode_command({command}, server::known_level(0), server::Wish::of_a_user, "test");
  if (!encoded) return std::unexpected("not encoded: " + encoded.error());
  if (encoded->payload->size() > state::max_entry_bytes)
    return std::unexpected(fmt::format("an entry of {} bytes", encoded->payload->size()));
  const auto decoded = server::decode_command({{1}, {1}, encoded->kind, encoded->payload});
  if (!decoded) return std::unexpected("not decoded: " + decoded.error().error);
  return decoded->command;
}

Cluster::Cluster(std::size_t rows) {
  view_.settings.enabled = true;
  view_.wall = now_.wall;
  view_.health.healthy = true;
  view_.peers.push_back({"id-2", "node-2.global", "127.0.0.2:4647", false, true});
  token_ = string_at(must("PUT", "/v1/acl/bootstrap"), "/SecretID");
  add_nodes(rows);
  for (std::size_t row = 1; row < rows; ++row) add_named_rows(fmt::format("-{}", 1'000'000 + row));
  add_named_rows("");
  for (const int maximum : {3, 4}) {
    std::string body = job_body("web", "", fmt::format(R"("Scaling": {{"Min": 1, "Max": {}}})", maximum),
                                R"("Actions": [{"Name": "a", "Command": "/bin/true"}])");
    body.insert(1, R"("Submission": {"Source": "job", "Format": "hcl2"}, )");
    ids_["$EVAL"] = string_at(must("PUT", "/v1/jobs", body), "/EvalID");
  }
  must("PUT", "/v1/job/web/versions/first/tag", R"({"Version": 0})");
  must("PUT", "/v1/jobs", job_body("batch", R"("Type": "batch", "ParameterizedJob": {})"));
  must("PUT", "/v1/jobs", job_body("nightly", R"("Type": "batch", "Periodic": {"Spec": "@daily"})"));
  must("PUT", "/v1/jobs",
       expand(R"({"Job": {"ID": "wide", "TaskGroups": [<<,{"Name": "g#", "Tasks": [
      {"Name": "t", "Driver": "exec", "Config": {"command": "/bin/true"}}]}>>]}})",
              wide_groups, rng_));
  add_allocations(rows);
  must("PUT", "/v1/acl/auth-method", R"({"Name": "sso", "Type": "OIDC", "TokenLocality": "local", "MaxTokenTTL": "1h",
      "Config": {"OIDCDiscoveryURL": "https://issuer.example", "OIDCClientID": "nomad",
                 "AllowedRedirectURIs": ["https://ui.example/"]}})");
  must("PUT", "/v1/operator/scheduler/configuration", R"({"PauseEvalBroker": true})");  // lets evaluations be deleted
  ids_["$ONCE"] = string_at(must("PUT", "/v1/acl/token/onetime"), "/OneTimeToken/OneTimeSecretID");
  ids_["$SCALING"] = string_at(must("GET", "/v1/scaling/policies?job=web"), "/0/ID");
  ids_["$KEY"] = string_at(must("GET", "/v1/operator/keyring/keys"), "/0/KeyID");
  ids_["$VOLUME"] = string_at(must("GET", "/v1/volumes?type=host"), "/0/ID");
  must("PUT", "/v1/operator/keyring/rotate");
}

void Cluster::add_nodes(std::size_t rows) {
  boost::json::value described = json_of("node");
  described.as_object()["CSINodePlugins"] =
      boost::json::parse(R"({"disks": {"PluginID": "disks", "Healthy": true, "NodeInfo": {"ID": "n"}}})");
  auto node = describe::from_json<model::Node>(described);
  ASSERT_TRUE(node) << node.error().text();
  node->attributes["plugins.host_volume.mkdir.version"] = "1.0.0";
  for (std::size_t row = 0; row < rows; ++row) {
    node->id = rng_.uuid();
    node->secret_id = rng_.uuid();
    apply(state::RegisterNode{*node, {}, now_.wall});
  }
  view_.own_node = *node;
  ids_["$NODE"] = node->id;
}

void Cluster::add_named_rows(const std::string& suffix) {
  const auto put = [&](std::string target, std::string body) {
    for (std::string* text : {&target, &body})
      for (auto at = text->find('~'); at != std::string::npos; at = text->find('~')) text->replace(at, 1, suffix);
    return must("PUT", target, body);
  };
  const std::string scaled = job_body("job~", "", R"("Scaling": {"Min": 1, "Max": 3})");
  ids_["$ORPHAN"] = string_at(put("/v1/jobs", scaled), "/EvalID");  // this evaluation has no allocations
  put("/v1/namespace/other~", R"({"Name": "other~"})");
  put("/v1/node/pool/gpu~", R"({"Name": "gpu~"})");
  put("/v1/var/app/db~", R"({"Items": {"user": "a"}})");
  put("/v1/acl/policy/reader~", R"({"Name": "reader~", "Rules": "node { policy = \"read\" }"})");
  ids_["$ROLE"] = string_at(put("/v1/acl/role", R"({"Name": "readers~", "Policies": [{"Name": "reader~"}]})"), "/ID");
  ids_["$TOKEN"] = string_at(put("/v1/acl/token", R"({"Type": "client", "Policies": ["reader~"]})"), "/AccessorID");
  put("/v1/acl/auth-method", R"({"Name": "ci~", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "1h",
      "Config": {"JWKSURL": "https://issuer.example/keys"}})");
  ids_["$RULE"] =
      string_at(put("/v1/acl/binding-rule", R"({"AuthMethod": "ci~", "BindType": "policy", "BindName": "a"})"), "/ID");
  model::CsiVolume volume;
  volume.id = volume.name = "data" + suffix;
  volume.namespace_ = "default";
  volume.plugin_id = "disks";
  apply(state::PutCsiVolume{volume, now_.wall});
  model::DynamicHostVolume on_host;
  on_host.id = rng_.uuid();
  on_host.name = "scratch" + suffix;
  on_host.namespace_ = "default";
  on_host.node_id = ids_.at("$NODE");
  apply(state::PutHostVolume{on_host, now_.wall});
}

void Cluster::add_allocations(std::size_t rows) {
  auto alloc = describe::from_json<model::Allocation>(json_of("allocation"));
  ASSERT_TRUE(alloc) << alloc.error().text();
  model::Deployment deployment;
  deployment.id = rng_.uuid();
  deployment.namespace_ = alloc->namespace_ = "default";
  deployment.job_id = alloc->job_id = "web";
  deployment.task_groups["g"].desired_canaries = 1;
  alloc->task_group = "g";
  alloc->node_id = ids_.at("$NODE");
  alloc->eval_id = ids_.at("$EVAL");
  alloc->deployment_id = deployment.id;
  alloc->desired_status = model::DesiredStatus::run;
  alloc->client_status = model::ClientStatus::running;
  alloc->task_states = {{"t", {}}};
  alloc->job = nullptr;
  state::ApplyPlanResult plan{.eval_id = alloc->eval_id, .job = state().job("default", "web"), .time = now_.wall};
  plan.deployment = std::make_shared<const model::Deployment>(deployment);
  state::UpdateAllocsFromClient reports{{}, {}, now_.wall};
  for (std::size_t row = 0; row < rows; ++row) {
    alloc->id = rng_.uuid();
    alloc->name = fmt::format("web.g[{}]", row);
    plan.placements.push_back(*alloc);
    reports.allocs.push_back(*alloc);
    reports.allocs.back().services = {{alloc->id, "web", {}, "10.0.0.1", 80}};
  }
  apply(plan);
  apply(reports);
  ids_["$ALLOC"] = alloc->id;
  ids_["$DEPLOYMENT"] = deployment.id;
}

void Cluster::add_ended_jobs(std::size_t count) {
  model::Job job = *state().job("default", "web");
  model::Evaluation eval = *state().eval(ids_.at("$EVAL"));
  model::Allocation alloc = *state().alloc(ids_.at("$ALLOC"));
  job.type = eval.type = "batch";
  for (model::TaskGroup& group : job.task_groups) group.scaling.reset();
  eval.status = model::EvalStatus::complete;
  alloc.job = nullptr;
  alloc.deployment_id.clear();
  alloc.services.clear();
  for (std::size_t number = 0; number < count; ++number) {
    job.id = job.name = eval.job_id = alloc.job_id = fmt::format("ended-{}", number);
    eval.id = alloc.eval_id = rng_.uuid();
    alloc.id = rng_.uuid();
    alloc.name = job.id + ".g[0]";
    alloc.client_status = model::ClientStatus::running;
    apply(state::RegisterJob{job, {}, {}, now_.wall});
    apply(state::UpdateEvals{{eval}, now_.wall});
    state::ApplyPlanResult plan{.eval_id = eval.id, .job = state().job("default", job.id), .time = now_.wall};
    plan.placements = {alloc};
    apply(plan);
    alloc.client_status = model::ClientStatus::complete;
    apply(state::UpdateAllocsFromClient{{alloc}, {}, now_.wall});
    ASSERT_EQ(state().job("default", job.id)->status, model::JobStatus::dead);
  }
}

void Cluster::apply(const state::Command& command) {
  EXPECT_EQ(view_.held.apply(state().log_index() + 1, command).error, "");
}

boost::json::value Cluster::must(const std::string& method, const std::string& target, const std::string& body) {
  const Served served = serve(Request{method, target, {{"x-nomad-token", token_}}, body});
  EXPECT_EQ(served.answer.status, 200) << target << ": " << served.answer.body << served.broken;
  boost::system::error_code ignored;
  return boost::json::parse(served.answer.body, ignored);
}

std::string Cluster::with_ids(std::string text) const {
  for (const auto& [word, id] : ids_)
    for (auto at = text.find(word); at != std::string::npos; at = text.find(word, at))
      text.replace(at, word.size(), id);
  return text;
}

Request Cluster::request_of(const Input& input, std::size_t size) {
  std::string target = with_ids(path_of_route(input.route));
  if (!input.query.empty()) target += '?' + expand(with_ids(input.query), size, rng_);
  return {input.route.substr(0, input.route.find(' ')),
          std::move(target),
          {{"x-nomad-token", token_}},
          expand(with_ids(input.body), size, rng_)};
}

Outcome Cluster::step(const Request& request, base::Cost limit, base::Cost& spent) {
  auto admitted = admit(view_, request, now_, now_.instant);
  if (!admitted) return std::move(admitted.error());
  const auto count = [&](const base::Budget& budget) {
    spent.steps += budget.spent().steps;
    spent.bytes += budget.spent().bytes;
  };
  const Occasion occasion{now_, now_.instant};
  if (admitted->is_computed) {
    Computation work(view_, request, std::move(*admitted), occasion, rng_.fork(), limit);
    work.run();
    count(work.budget(0));
    return std::move(*work.take_outcome(0));
  }
  base::Budget budget(limit);
  Outcome outcome = api::serve(view_, request, *admitted, occasion, rng_, budget);
  count(budget);
  return outcome;
}

Served Cluster::serve(Request request, base::Cost limit) {
  Served out;
  request.verified = true;
  reset_heap_use();
  while (true) {
    Outcome outcome = step(request, limit, out.spent);
    if (auto* const answer = core::base::get_if<Answer>(&outcome)) out.answer = std::move(*answer);
    const auto* const write = core::base::get_if<Write>(&outcome);
    if (write == nullptr) break;
    const auto command = through_log(write->command);
    if (!command) {
      out.broken = command.error();
      break;
    }
    const std::uint64_t index = state().log_index() + 1;
    const state::Applied applied = view_.held.apply(index, **command);
    if (write->next != nullptr) {
      request.next = write->next;
      request.step_result = "";
      if (!applied.error.empty()) request.step_result = std::unexpected(applied.error);
    } else if (!write->then_again || !applied.error.empty()) {
      out.answer = write->answer ? write->answer(index, applied, state()) : failure(500, applied.error);
      break;
    }
  }
  out.heap = heap_use();
  return out;
}

}  // namespace core::api::tests
