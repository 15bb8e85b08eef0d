// The feature "operations": one operator runs real jobs, and surveys the cluster after each write
// (rules/api/survey.hpp).
#include <algorithm>
#include <memory>
#include <utility>

#include "simulator/drive/api/users.hpp"
#include "simulator/drive/generated/dice.hpp"
#include "simulator/rules/api/survey.hpp"

namespace simulator::api_users {
namespace {

constexpr std::size_t steps_per_operation = 16;  // because a survey takes many requests
constexpr std::size_t views_per_survey = 14;

const Template& draw_of(std::string_view features, io_sim::Stream& chance) {
  const auto below = [&](std::uint64_t bound) { return chance.below(bound); };
  return generated::Dice(below).by_weight(
      operator_templates(), [&](const Template& one) { return api_model::has_word(features, one.feature); });
}

// The programs /bin/sim-api-succeeds and /bin/sim-api-fails exit after a moment.
void add_short_programs(io_sim::World& world) {
  world.script_task = [others = std::move(world.script_task)](io_sim::NodeId node, const io_sim::Launch& launch) {
    io_sim::TaskLife life = others ? others(node, launch) : io_sim::TaskLife{};
    if (launch.command.starts_with("/bin/sim-api-")) life.runs = std::chrono::seconds(1);
    if (launch.command == "/bin/sim-api-fails") life.exit_code = 1;
    return life;
  };
}

}  // namespace

void Users::begin_operations() {
  unread_.clear();
  add_short_programs(transport_.world);
  plan_.features = {setup_.chance(0.4) ? "storage" : "services"};
  if (history_.has_one_agent && setup_.chance(0.5)) plan_.features[0] += " maintenance";
  Exchange stream =
      draw_request("GET /v1/event/stream?namespace=*&topic=<Allocation|Deployment>&topic=<Evaluation|Node>", setup_);
  stream.user = api_model::viewer_user;
  send(std::move(stream), setup_, [](const Exchange&) {});
  ++open_requests_;  // until the last survey is over
  survey(setup_, [this] { operate("", setup_); });
}

void Users::operate(std::string_view script, io_sim::Stream& chance) {
  if (has_ended_ || (script.empty() && !has_steps_left())) {
    --open_requests_;
    return;
  }
  if (script.empty()) {
    io_sim::Stream& next = plan_.steps[steps_started_];
    steps_started_ += steps_per_operation;
    bindings_.clear();
    return operate(draw_of(plan_.features[0], next).text, next);
  }
  const std::string_view line = api_model::split(script, '\n')[0];
  script.remove_prefix(std::min(script.size(), line.size() + 1));
  std::erase_if(bindings_, [](const auto& one) { return !api_model::has_word("space store", one.first); });
  Exchange write = draw_request(line, chance);
  write.user = api_model::operator_user;
  send(
      std::move(write), chance,
      [this, script, &chance](const Exchange&) {
        constexpr int longest_pauses_ms[] = {100, 400, 4000, 4000, 12000};
        const std::chrono::milliseconds longest(longest_pauses_ms[chance.below(std::size(longest_pauses_ms))]);
        after(chance.between({}, longest),
              [this, script, &chance] { survey(chance, [this, script, &chance] { operate(script, chance); }); });
      },
      std::chrono::minutes(1));
}

void Users::survey(io_sim::Stream& chance, const std::function<void()>& then, SurveyStage stage) {
  if (stage == SurveyStage::done) return then();
  std::vector<Exchange> reads = survey_reads(stage, chance);
  const auto open = std::make_shared<std::size_t>(reads.size());
  const auto next = static_cast<SurveyStage>(std::to_underlying(stage) + 1);
  for (Exchange& read : reads)
    send(
        std::move(read), chance,
        [this, &chance, then, stage, next, open](const Exchange& done) {
          if (stage == SurveyStage::lists) learn_list(done);
          if (--*open == 0) survey(chance, then, next);
        },
        std::chrono::seconds(3));
}

std::vector<Users::Exchange> Users::survey_reads(SurveyStage stage, io_sim::Stream& chance) {
  std::vector<Exchange> out;
  const auto read = [&](std::string_view target) {
    out.emplace_back(draw_request("GET " + std::string(target), chance)).user = api_model::surveyor_user;
  };
  if (stage == SurveyStage::lists) {
    for (const api_model::SurveyList& list : api_model::survey_lists) read(list.target);
  } else if (stage == SurveyStage::views) {
    for (const std::string& target : std::exchange(learned_["single reads"], {})) read(target);
    const Bindings of_script = bindings_;
    for (std::size_t i = 0; i < views_per_survey; ++i) {
      bindings_.clear();
      const Template& chosen = draw_of("views", chance);
      Exchange& view = out.emplace_back(draw_request(chosen.text, chance));
      view.user = api_model::viewer_user;
      view.is_invalid = chosen.is_invalid;
      const bool lists_all = bindings_["spaces"] == "namespace=*" || bindings_.contains("all_spaces");
      if (lists_all && chance.chance(0.3)) view.secret = learned_.at("secret").back();
    }
    bindings_ = of_script;
  } else {
    read(stage == SurveyStage::health ? api_model::health_target : api_model::index_target);
  }
  return out;
}

void Users::learn_list(const Exchange& list) {
  using api_model::text_at;
  const std::string kind(
      std::ranges::find(api_model::survey_lists, std::string_view(list.target), &api_model::SurveyList::target)->kind);
  const boost::json::value rows = api_model::parsed(list.response);
  if (!api_model::items_at(rows, "").empty()) learned_.erase(kind);
  for (const boost::json::value& row : api_model::items_at(rows, "")) {
    const std::string id = text_at(row, "ID");
    // The CSI plugin is left alone.
    if (text_at(row, "TaskGroup") != "plugin") learned_[kind].push_back(id);
    if (kind == "node") learned_["single reads"].push_back("/v1/node/" + id);
    if (kind == "job") learned_["single reads"].push_back("/v1/job/" + id + "?namespace=" + text_at(row, "Namespace"));
  }
}

}  // namespace simulator::api_users
