#include "core/client/task/steps/template_state.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"

namespace core::client {
namespace {

constexpr std::string_view pending_mark = "pending";
constexpr std::string_view written_once_mark = "once";

}  // namespace

TemplateState::TemplateState(Config config, const std::string& stored)
    : config_(config), needs_its_file_(config.once && stored == written_once_mark), keeps_file_(needs_its_file_) {}

TemplateState::TemplateState(Config config, const std::string& stored, Instant now, Rng& rng)
    : config_(config), needs_its_file_(true), keeps_file_(config.once) {
  if (stored == pending_mark)
    set_pending(now, rng);
  else
    known_digest_ = stored;
}

void TemplateState::leave_alone() {
  check(keeps_file_ && stage_ == Stage::idle, "only an idle `once` template with a kept file skips rendering");
  needs_its_file_ = lacks_inputs_ = false;
  has_rendered_ = true;
  render_at_ = Instant::never();
}

void TemplateState::input_changed(Instant now, bool at_once) {
  if (at_once || lacks_inputs_) latest_render_at_ = now;
  latest_render_at_ = std::min(latest_render_at_, now + config_.max_wait);
  render_at_ = std::min(now + config_.min_wait, latest_render_at_);
}

void TemplateState::begin_rendering() {
  check(stage_ == Stage::idle, "a template is rendered only after its previous output is written");
  stage_ = Stage::rendering;
  render_at_ = latest_render_at_ = Instant::never();
}

// The agent may have stopped after writing the file but before persisting the pending action.
void TemplateState::found(const std::string& digest, Instant now, Rng& rng) {
  needs_its_file_ = false;
  file_digest_ = digest;
  if (digest.empty() || is_pending_) return;
  if (known_digest_.empty()) known_digest_ = digest;  // earlier releases stored no digest
  if (known_digest_ != digest) set_pending(now, rng);
}

void TemplateState::lacks_inputs(Instant now) {
  check(stage_ == Stage::rendering, "lacks_inputs() requires the rendering stage");
  stage_ = Stage::idle;
  lacks_inputs_ = true;
  if (render_at_ != Instant::never()) input_changed(now, true);  // an input arrived during rendering
}

bool TemplateState::rendered(const std::string& digest) {
  check(stage_ == Stage::rendering && !needs_its_file_,
        "rendered() requires the rendering stage and a known file digest");
  has_rendered_ = true;
  lacks_inputs_ = false;
  if (config_.once) render_at_ = Instant::never();
  restores_file_ = file_digest_.empty() && digest == known_digest_;
  stage_ = std::exchange(file_digest_, digest) == digest ? Stage::idle : Stage::writing;
  return stage_ == Stage::writing;
}

void TemplateState::written(Instant now, Rng& rng) {
  check(stage_ == Stage::writing, "written() requires the writing stage");
  stage_ = Stage::idle;
  if (!restores_file_) set_pending(now, rng);
}

void TemplateState::set_pending(Instant now, Rng& rng) {
  if (!config_.acts || config_.once || std::exchange(is_pending_, true)) return;
  act_at_ = now + (config_.splay > Duration{} ? rng.between(Duration{}, config_.splay) : Duration{});
}

void TemplateState::acted() {
  check(stage_ != Stage::writing, "a task is notified only after the file is written");
  is_pending_ = false;
  act_at_ = Instant::never();
  known_digest_ = file_digest_;
}

std::string TemplateState::stored() const {
  if (config_.once) return keeps_file_ || (has_rendered_ && !is_writing()) ? std::string(written_once_mark) : "";
  if (!config_.acts) return "";
  return is_pending_ ? std::string(pending_mark) : known_digest_;
}

}  // namespace core::client
